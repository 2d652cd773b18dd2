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
	MAX_URLS_BYTES = 300,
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
	struct arena *a = in->arena;
	struct json *contents = json_array(a);

	vec_foreach (const char *, name, &in->api.backend_secrets) {
		const struct json *secret = secret_of(in, name);

		json_add(contents,
			json_format(a, "[%s,%j]", meta_uid(secret), json_get(secret, "data")));
	}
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

/* Returns whether the API's gateway applies the login to any URL of the endpoint. */
static bool login_is_for(const struct login *l, const struct contract_endpoint *e)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	return login_count_urls(scratch, l, e) > 0;
}

/* Returns the last Secret that applies to this URL and sets the same credential as
 * `rival`, or NULL. The last such Secret is the one that the gateway uses. */
static const struct named_login *winner_find(const struct inputs *in, const struct vec *logins,
	const char *url, const struct login *rival)
{
	const struct named_login *last = NULL;

	vec_foreach (const struct named_login *, l, logins)
		if (logins_overlap(rival, &l->login) && login_lists_url(in->arena, &l->login, url))
			last = l;
	return last;
}

/* Returns the Secret that the backends of l get for its credential: l itself if it wins at any of
 * them, or NULL if it applies to none. */
static const struct named_login *secret_find_effective(const struct inputs *in,
	const struct vec *logins, const struct named_login *l, const struct contract *c)
{
	const struct named_login *winner = NULL;

	for (const struct contract_endpoint *e = c->endpoints; e < c->endpoints + c->n_endpoints;
		e++) {
		for (size_t i = 0; i < e->n_urls && winner != l; i++)
			if (login_lists_url(in->arena, &l->login, e->urls[i]))
				winner = winner_find(in, logins, e->urls[i], &l->login);
	}
	return winner;
}

/* Returns whether a Secret lists this URL but not the whole endpoint, so that the backend has
 * evidently been given credentials of its own. */
static bool url_has_own_secret(struct arena *a, const struct vec *logins,
	const struct contract_endpoint *e, const char *url)
{
	vec_foreach (const struct named_login *, l, logins)
		if (login_lists_url(a, &l->login, url) &&
			login_count_urls(a, &l->login, e) < e->n_urls)
			return true;
	return false;
}

/* Lists the backends that go without the Secret, as its entry `backends` would name them. For a
 * Secret that is used, only the endpoints that use it count. */
static const char *unlisted_backends(const struct inputs *in, const struct vec *logins,
	const struct login *l, const struct contract *c, bool is_used)
{
	struct arena *a = in->arena;
	struct json *origins = json_object(a);
	struct str text;

	for (const struct contract_endpoint *e = c->endpoints; e < c->endpoints + c->n_endpoints;
		e++) {
		if (e->key_manager || (is_used && !login_is_for(l, e)))
			continue;
		for (size_t i = 0; i < e->n_urls; i++) {
			struct contract_target t;
			struct err ignored;

			if (!winner_find(in, logins, e->urls[i], l) &&
				!url_has_own_secret(a, logins, e, e->urls[i]) &&
				contract_target_parse(a, e->urls[i], &t, &ignored))
				json_set_bool(a, origins,
					arena_printf(a, "%s://%s", t.tls ? "https" : "http",
						t.authority),
					true);
		}
	}
	str_init(&text, a, MAX_URLS_BYTES);
	json_foreach (origin, origins)
		str_addf(&text, "%s%s", text.len > 0 ? ", " : "", json_key(origin));
	return text.ptr;
}

static void secret_note_unused(struct inputs *in, const struct vec *logins,
	const struct named_login *l, const struct contract *c)
{
	const struct named_login *winner = secret_find_effective(in, logins, l, c);
	const char *unlisted = unlisted_backends(in, logins, &l->login, c, winner != NULL);

	if (!winner)
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"no backend gets Secret \"%s\": its entry backends does not list %s; correct the entry, or remove the Secret",
			l->name, *unlisted ? unlisted : "any backend of the API");
	else if (winner != l)
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"Secret \"%s\" replaces Secret \"%s\", because it lists the same backends; remove one of them",
			winner->name, l->name);
	else if (*unlisted)
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"calls to %s go without Secret \"%s\"; add each backend that needs it to its entry backends",
			unlisted, l->name);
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
 * missing at this URL. Returns whether it has warned. */
static bool url_note_login(struct inputs *in, const struct vec *logins,
	const struct contract_endpoint *e, const char *url)
{
	const struct named_login *secret =
		winner_find(in, logins, url, &(struct login){ .header = "Authorization" });

	if (secret &&
		(e->password || (e->username && !str_eq(e->username, secret->login.username))))
		finding_add(&in->findings, FINDING_UNUSED, "spec.backendSecrets",
			"Secret \"%s\" replaces the user name or password that a document or variable sets for endpoint %.100s; remove one of them",
			secret->name, e->name);
	else if (!secret && e->username && !e->password && variables_are_known(in))
		finding_add(&in->findings, FINDING_ADJUSTED, "spec.backendSecrets",
			"endpoint %.100s has a user name but no password, so an empty one is sent; add a Secret for it",
			e->name);
	else
		return false;
	return true;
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
		for (size_t k = 0; k < contract->endpoints[i].n_urls; k++)
			if (url_note_login(in, &logins, &contract->endpoints[i],
				    contract->endpoints[i].urls[k]))
				break;
}

/* Describes the source of the endpoint's Authorization header, or returns NULL if it has none. */
static const char *authorization_source(const struct inputs *in, const struct contract_endpoint *e)
{
	struct login login;
	struct err ignored;

	vec_foreach (const char *, name, &in->api.backend_secrets)
		if (login_of(in, name, &login, &ignored) && login_is_for(&login, e) &&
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
