#include "api-svc/pod/backend_logins.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "gateway/core/contract/endpoint.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* On pods. Versions and not a hash of the contents, against which passwords could be guessed. */
#define ANNOTATION_LOGINS "apim.wso2.com/backend-secrets"

static const struct json *secret_of(const struct inputs *in, const char *name)
{
	return world_get(in->world, KIND_SECRET, in->ns, name);
}

static bool login_of(const struct inputs *in, const char *name, struct login *ret, struct err *err)
{
	const struct json *secret = secret_of(in, name);

	return login_read(in->arena, data_entry(in->arena, secret, "backends", NULL),
		data_entry(in->arena, secret, "username", NULL),
		data_entry(in->arena, secret, "password", NULL), ret, err);
}

static bool secret_names_api(const struct inputs *in, const struct json *secret)
{
	const char *api = data_entry(in->arena, secret, "api", NULL);

	return api && str_eq(arena_dupn(in->arena, api, strcspn(api, "\r\n")), in->name);
}

static void check_secret(struct inputs *in, const char *name)
{
	const struct object *o = world_find(in->world, KIND_SECRET, in->ns, name);
	struct login login;
	struct err err;

	if (!o)
		return;
	if (!o->json)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_SECRET_NOT_FOUND,
			"Secret \"%s\" of spec.backendSecrets not found; create it: kubectl create secret generic %s -n %s "
			"--from-literal=api=%s --from-literal=backends=URL --from-literal=username=NAME --from-file=password=FILE",
			name, name, in->ns, in->name);
	else if (!secret_names_api(in, o->json))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED,
			"Secret \"%s\" of spec.backendSecrets is not meant for this API; set its entry api to \"%s\"",
			name, in->name);
	else if (!login_of(in, name, &login, &err))
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_INVALID_SECRET,
			"Secret \"%s\" of spec.backendSecrets, entry %s", name, err.msg);
	else if (in->no_credentials)
		inputs_withhold(in, "Secret", name);
}

void logins_read(struct inputs *in)
{
	vec_foreach (const char *, name, &in->api.backend_secrets)
		check_secret(in, name);
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (str_starts(e->name, LOGIN_VARIABLE))
			finding_add(&in->findings, FINDING_INVALID_ENV, "spec.environmentVariables",
				"%.100s is set by the operator: remove it, and use spec.backendSecrets",
				e->name);
}

void logins_need(const struct inputs *in, struct needs *n)
{
	vec_foreach (const char *, name, &in->api.backend_secrets)
		need_input(n, KIND_SECRET, in->ns, name);
}

void logins_fill(const struct inputs *in, struct pod *pod)
{
	static const char *const entries[] = { "backends", "username", "password" };
	struct arena *a = in->arena;
	const char *versions = NULL;

	for (size_t i = 0; i < in->api.backend_secrets.n && !in->no_credentials; i++) {
		const char *name = in->api.backend_secrets.at[i];
		const char *version =
			json_get_str(json_get(secret_of(in, name), "metadata"), "resourceVersion");

		for (size_t k = 0; k < ARRAY_LEN(entries); k++)
			json_add(pod->env,
				json_format(a,
					"{'name':%s,'valueFrom':{'secretKeyRef':{'name':%s,'key':%s}}}",
					login_variable(a, i, entries[k]), name, entries[k]));
		versions = versions ? arena_printf(a, "%s,%s", versions, version) : version;
	}
	json_set_str(a, pod->annotations, ANNOTATION_LOGINS, versions);
}

/* The last Secret that lists an endpoint's URLs wins. NULL: none does. */
static const char *endpoint_secret(const struct inputs *in, const struct contract_endpoint *e)
{
	const char *last = NULL;
	struct login login;
	struct err err;

	vec_foreach (const char *, name, &in->api.backend_secrets)
		if (login_of(in, name, &login, &err) && login_is_for(in->arena, &login, e))
			last = name;
	return last;
}

static void secret_note_unused(struct inputs *in, const char *name, const struct contract *c)
{
	const char *winner = NULL;
	struct login login;
	struct err err;

	if (!login_of(in, name, &login, &err))
		return;
	for (size_t i = 0; i < c->n_endpoints && !str_eq(winner, name); i++)
		if (login_is_for(in->arena, &login, &c->endpoints[i]))
			winner = endpoint_secret(in, &c->endpoints[i]);
	if (!winner)
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"no backend gets Secret \"%s\": list all URLs of an endpoint in its entry backends",
			name);
	else if (!str_eq(winner, name))
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"Secret \"%s\" replaces Secret \"%s\", because it lists the same backends; remove one of them",
			winner, name);
}

/* A mount or "$(NAME)" may supply a password that is not known here. */
static bool variables_are_known(const struct inputs *in)
{
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		if (!m->path && !m->kaniko)
			return false;
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (strstr(e->value, "$("))
			return false;
	return true;
}

static void endpoint_note_login(struct inputs *in, const struct contract_endpoint *e)
{
	const char *secret = endpoint_secret(in, e);
	struct login login;
	struct err err;

	if (secret && login_of(in, secret, &login, &err) &&
		(e->password || (e->username && !str_eq(e->username, login.username))))
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"Secret \"%s\" replaces the user name or password that a document or variable sets for endpoint %.100s; remove one of them",
			secret, e->name);
	else if (!secret && e->username && !e->password && variables_are_known(in))
		finding_add(&in->findings, FINDING_ADJUSTED, "spec.backendSecrets",
			"endpoint %.100s has a user name but no password, so an empty one is sent; add a Secret for it",
			e->name);
}

void logins_note_unused(struct inputs *in, const struct contract *contract)
{
	vec_foreach (const char *, name, &in->api.backend_secrets)
		secret_note_unused(in, name, contract);
	for (size_t i = 0; i < contract->n_endpoints; i++)
		endpoint_note_login(in, &contract->endpoints[i]);
}
