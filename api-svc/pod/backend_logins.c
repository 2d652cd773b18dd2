#include "api-svc/pod/backend_logins.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "gateway/core/contract/login.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* The pod annotation that triggers a rollout when a Secret changes. */
#define ANNOTATION_LOGINS "apim.wso2.com/backend-secrets"

enum {
	/* The first version of the gateway's settings format with logins other than passwords. */
	HEADER_AND_TLS_STAGE_VERSION = 3,
	HASH_DIGITS = 16,
};

static const struct json *secret_of(const struct inputs *in, const char *name)
{
	return world_get(in->world, KIND_SECRET, in->ns, name);
}

static bool login_of(const struct inputs *in, const char *name, struct login *ret, struct err *err)
{
	const struct json *secret = secret_of(in, name);
	const char *entries[LOGIN_ENTRIES];

	for (size_t i = 0; i < LOGIN_ENTRIES; i++)
		entries[i] = data_entry(in->arena, secret, login_entry_names[i], NULL);
	return login_read(in->arena, entries, ret, err);
}

/* Returns whether the first line of the Secret's entry "api" is this API's name. */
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
			"--from-literal=api=%s --from-literal=backends=URL --from-literal=username=NAME --from-file=password=FILE "
			"(or with the entries header and value, or tls.crt and tls.key)",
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
	else if (login.header || login.certificate)
		stage_need_raise(&in->scan.need, HEADER_AND_TLS_STAGE_VERSION,
			arena_printf(in->arena, "the entry %s of Secret \"%s\"",
				login.header ? "header" : "tls.crt", name));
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

/* Returns the value of ANNOTATION_LOGINS, a hash of the Secrets' data. Readers of the pod cannot
 * read the uids that salt the hash, so they cannot test a guessed password. */
static const char *secrets_hash(const struct inputs *in)
{
	const struct json *deployment = world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name);
	const char *live =
		meta_annotation(json_path(deployment, "spec", "template", NULL), ANNOTATION_LOGINS);
	struct arena *a = in->arena;
	struct json *contents = json_array(a);
	const char *versions = NULL;

	vec_foreach (const char *, name, &in->api.backend_secrets) {
		const struct json *secret = secret_of(in, name);

		json_add(contents,
			json_format(a, "[%s,%j]", meta_uid(secret), json_get(secret, "data")));
		versions = versions ? arena_printf(a, "%s,%s", versions, meta_version(secret))
				    : meta_version(secret);
	}
	/* Earlier releases wrote the resourceVersions. Keep them while they are current, so that an
	 * upgrade restarts no pod. */
	if (live && str_eq(live, versions))
		return live;
	return arena_dupn(a, json_sha256(a, contents), HASH_DIGITS);
}

/* Adds a variable that refers to each entry of each Secret, unless the image gets no
 * credentials. */
void logins_fill(const struct inputs *in, struct pod *pod)
{
	struct arena *a = in->arena;

	if (in->no_credentials || in->api.backend_secrets.n == 0)
		return;
	for (size_t i = 0; i < in->api.backend_secrets.n; i++) {
		const char *name = in->api.backend_secrets.at[i];

		for (size_t k = 0; k < LOGIN_ENTRIES; k++)
			if (data_entry(a, secret_of(in, name), login_entry_names[k], NULL))
				json_add(pod->env,
					json_format(a,
						"{'name':%s,'valueFrom':{'secretKeyRef':{'name':%s,'key':%s}}}",
						login_variable(a, i, login_entry_names[k]), name,
						login_entry_names[k]));
	}
	json_set_str(a, pod->annotations, ANNOTATION_LOGINS, secrets_hash(in));
}

/* A valid Secret of spec.backendSecrets. */
struct named_login {
	const char *name;
	struct login login;
};

/* Returns the last Secret that applies to the endpoint and sets the same credential as `rival`, or
 * NULL. The last such Secret is the one that the gateway uses. */
static const struct named_login *winner_find(struct arena *a, const struct vec *logins,
	const struct contract_endpoint *e, const struct login *rival)
{
	const struct named_login *last = NULL;

	vec_foreach (const struct named_login *, l, logins)
		if (logins_overlap(rival, &l->login) && login_is_for(a, &l->login, e))
			last = l;
	return last;
}

static void secret_note_unused(struct inputs *in, const struct vec *logins,
	const struct named_login *l, const struct contract *c)
{
	const char *winner = NULL;

	/* Stop at the first endpoint where this Secret wins. `winner` remains NULL if the Secret
	 * applies to no endpoint. */
	for (size_t i = 0; i < c->n_endpoints && !str_eq(winner, l->name); i++)
		if (login_is_for(in->arena, &l->login, &c->endpoints[i]))
			winner = winner_find(in->arena, logins, &c->endpoints[i], &l->login)->name;
	if (!winner)
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"no backend gets Secret \"%s\": list all URLs of an endpoint in its entry backends",
			l->name);
	else if (!str_eq(winner, l->name))
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"Secret \"%s\" replaces Secret \"%s\", because it lists the same backends; remove one of them",
			winner, l->name);
}

/* Returns false if a mount or "$(NAME)" may supply a password that is not known here. */
static bool variables_are_known(const struct inputs *in)
{
	vec_foreach (const struct conf_mount *, m, &in->conf.mounts)
		if (!m->path && !m->kaniko) /* a mount without a path supplies variables */
			return false;
	vec_foreach (const struct api_env *, e, &in->api.env)
		if (strstr(e->value, "$("))
			return false;
	return true;
}

/* Warns if a Secret replaces the endpoint's own user name or password, or if its password is
 * missing. */
static void endpoint_note_login(
	struct inputs *in, const struct vec *logins, const struct contract_endpoint *e)
{
	const struct named_login *secret =
		winner_find(in->arena, logins, e, &(struct login){ .header = "Authorization" });

	if (secret &&
		(e->password || (e->username && !str_eq(e->username, secret->login.username))))
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"Secret \"%s\" replaces the user name or password that a document or variable sets for endpoint %.100s; remove one of them",
			secret->name, e->name);
	else if (!secret && e->username && !e->password && variables_are_known(in))
		finding_add(&in->findings, FINDING_ADJUSTED, "spec.backendSecrets",
			"endpoint %.100s has a user name but no password, so an empty one is sent; add a Secret for it",
			e->name);
}

void logins_note_unused(struct inputs *in, const struct contract *contract)
{
	struct vec logins = { 0 };
	struct err ignored;

	vec_foreach (const char *, name, &in->api.backend_secrets) {
		struct named_login *l = arena_alloc(in->arena, sizeof(*l));

		l->name = name;
		if (login_of(in, name, &l->login, &ignored))
			vec_add(in->arena, &logins, l);
	}
	vec_foreach (const struct named_login *, l, &logins)
		secret_note_unused(in, &logins, l, contract);
	for (size_t i = 0; i < contract->n_endpoints; i++)
		endpoint_note_login(in, &logins, &contract->endpoints[i]);
}

/* Describes the source of the endpoint's Authorization header, or returns NULL if it has none. */
static const char *authorization_source(const struct inputs *in, const struct contract_endpoint *e)
{
	struct login login;
	struct err ignored;

	vec_foreach (const char *, name, &in->api.backend_secrets)
		if (login_of(in, name, &login, &ignored) && login_is_for(in->arena, &login, e) &&
			login_sets_header(&login, span_of("authorization")))
			return arena_printf(
				in->arena, "Secret \"%s\" of spec.backendSecrets", name);
	return e->username ? "a user name in spec.environmentVariables" : NULL;
}

bool logins_check_forward_token(
	struct inputs *in, const struct contract *compiled, const struct contract *final)
{
	if (!in->scan.forwards_token)
		return true;
	for (size_t i = 0; i < final->n_endpoints; i++) {
		const char *source = authorization_source(in, &final->endpoints[i]);

		if (!source || !endpoint_needs_token(compiled, i))
			continue;
		inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_FIELD,
			"forwardToken needs the header Authorization, which %s sets too; remove one of them, or send the backend's login in another header",
			source);
		return false;
	}
	return true;
}
