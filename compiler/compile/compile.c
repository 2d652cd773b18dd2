#include "compiler/compile/compile.h"

#include "compiler/compile/advice/credential_places.h"
#include "compiler/compile/advice/unmet_guards.h"
#include "compiler/compile/body.h"
#include "compiler/compile/conflicts.h"
#include "compiler/compile/declared_keys.h"
#include "compiler/compile/forward_token.h"
#include "compiler/compile/issuer.h"
#include "compiler/compile/limit.h"
#include "compiler/compile/scripts.h"
#include "compiler/compile/shared_values.h"
#include "compiler/compile/trust.h"
#include "compiler/document/openapi.h"
#include "compiler/guard/prefix.h"
#include "compiler/guard/rivals.h"
#include "compiler/guard/routes.h"
#include "compiler/guard/trusted_headers.h"
#include "compiler/mcp/tools.h"
#include "compiler/openapi/cors.h"
#include "compiler/openapi/model.h"
#include "compiler/route/health.h"
#include "compiler/route/put.h"
#include "compiler/route/unlisted.h"
#include "compiler/setting/headers.h"
#include "compiler/setting/traffic.h"
#include "gateway/core/auth/backend_jwt.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/mock.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct compiler {
	struct arena *a;
	const struct toolkit_inputs *in;
	struct toolkit_diagnostics *diagnostics;
	struct reader whole; /* for what belongs to no document */
	struct vec models;   /* struct model * */
	struct issuers *issuers;
	struct limits limits;
	struct contract_scripts scripts;
	const struct contract_endpoint **endpoints; /* each once */
	size_t n_endpoints;
	const char **trust;
	size_t n_trust;
	struct bodies *bodies;
	struct shared_values *shared;
};

struct toolkit_settings toolkit_settings_default(void)
{
	return (struct toolkit_settings){
		.default_security = "default-security-jwt",
		.auth_header = "Authorization",
		.remove_auth_header = true,
		.jwt_header = "X-JWT-Assertion",
		.verify_hostname = true,
		.clock_skew_s = 60,
		.token_cache_entries = 10000,
		.token_cache_s = TOKEN_CACHE_S,
		.max_uri_bytes = 8192,
		.max_header_bytes = 32768,
		.max_body_bytes = -1,
		.http_port = 9090,
		.https_port = 9095,
		.metrics_port = 9797,
		.token_port = 9096,
		.http2 = true,
		.hook_ms = SCRIPT_DEFAULT_MS,
		.hook_kilobytes = SCRIPT_DEFAULT_KILOBYTES,
	};
}

/* ---- documents together ---- */

static int by_base_path(const void *x, const void *y)
{
	const struct model *const *a = x;
	const struct model *const *b = y;
	int order = strcmp((*a)->base_path, (*b)->base_path);

	return order ? order : strcmp((*a)->reader.document, (*b)->reader.document);
}

/* Exactly that path is the gateway's own while it issues keys. */
static void check_key_path(struct compiler *k, const struct contract *c)
{
	bool issues = false;

	for (size_t i = 0; i < c->n_schemes; i++)
		issues = issues || c->schemes[i].type == SCHEME_API_KEY;
	vec_foreach (struct model *, m, &k->models)
		if (issues && m->base_path && str_eq(m->base_path, "/apikey"))
			reader_warn(&m->reader, "InvalidBasePath", m->base_path_place,
				"the gateway issues API keys at \"/apikey\", so only the paths below it reach this API; choose another base path");
}

/* ---- endpoints ---- */

static const char *url_of(const struct compiler *k, const char *name)
{
	for (size_t i = 0; i < k->in->n_endpoints; i++)
		if (str_eq(k->in->endpoints[i].name, name))
			return k->in->endpoints[i].url;
	return NULL;
}

static void resolve_target(struct compiler *k, struct model *m, struct model_target *t)
{
	struct contract_target parsed;
	struct err err;

	if (t->url)
		return;
	t->url = url_of(k, t->name);
	if (!t->url)
		reader_refuse(&m->reader, "TargetEndpointNotFound", t->place,
			"there is no TargetEndpoint \"%.200s\"; create it or write a URL", t->name);
	else if (!contract_target_parse(k->a, t->url, &parsed, &err))
		reader_refuse(&m->reader, "InvalidEndpoint", t->place,
			"TargetEndpoint \"%.200s\": %s", t->name, err.msg);
}

static void mark_used(struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		vec_foreach (const struct model_operation *, op, &p->operations) {
			if (op->production)
				op->production->is_used = true;
			if (op->sandbox)
				op->sandbox->is_used = true;
		}
	}
}

/* An endpoint as the contract has it, and its text: equal ones are one. */
struct numbered {
	const char *text;
	struct model_endpoint *endpoint;
};

static int by_name(const void *x, const void *y)
{
	const struct numbered *a = x;
	const struct numbered *b = y;
	int order = strcmp(a->endpoint->contract.name, b->endpoint->contract.name);

	return order ? order : strcmp(a->text, b->text);
}

static void put_urls(struct compiler *k, struct model_endpoint *e)
{
	struct contract_endpoint *c = &e->contract;

	c->urls = arena_alloc(k->a, (e->targets.n + 1) * sizeof(*c->urls));
	c->n_urls = 0;
	vec_foreach (const struct model_target *, t, &e->targets)
		c->urls[c->n_urls++] = t->url;
	c->first_url = c->urls[0];
	c->further_urls = (struct contract_words){ c->urls + 1, c->n_urls - 1 };
}

static void collect_endpoints(struct compiler *k, struct numbered *all, size_t *ret_n)
{
	vec_foreach (struct model *, m, &k->models) {
		mark_used(m);
		vec_foreach (struct model_endpoint *, e, &m->endpoints) {
			if (!e->is_used)
				continue;
			put_urls(k, e);
			all[(*ret_n)++] = (struct numbered){
				json_canonical(k->a, endpoint_json(k->a, &e->contract)), e
			};
		}
	}
}

static void number_endpoints(struct compiler *k)
{
	struct numbered *all;
	size_t most = 0;
	size_t n = 0;

	vec_foreach (const struct model *, m, &k->models)
		most += m->endpoints.n;
	all = arena_alloc(k->a, (most + 1) * sizeof(*all));
	k->endpoints = arena_alloc(k->a, (most + 1) * sizeof(*k->endpoints));
	collect_endpoints(k, all, &n);
	if (n > 1)
		qsort(all, n, sizeof(*all), by_name);
	for (size_t i = 0; i < n; i++) {
		if (i == 0 || !str_eq(all[i - 1].text, all[i].text))
			k->endpoints[k->n_endpoints++] = &all[i].endpoint->contract;
		all[i].endpoint->number = k->n_endpoints - 1;
	}
}

static void check_hostnames(struct compiler *k)
{
	bool https = false;

	for (size_t i = 0; i < k->n_endpoints; i++)
		for (size_t u = 0; u < k->endpoints[i]->n_urls; u++)
			https = https || strncasecmp(k->endpoints[i]->urls[u], "https:", 6) == 0;
	if (https && !k->in->settings.verify_hostname)
		reader_warn(&k->whole, "HostnameNotVerified",
			(struct place){ .path = "verifyHostname" },
			"host names of https backends are not verified; set verifyHostname to true");
}

static void resolve_endpoints(struct compiler *k)
{
	vec_foreach (struct model *, m, &k->models) {
		vec_foreach (struct model_target *, t, &m->targets)
			resolve_target(k, m, t);
	}
	if (k->diagnostics->errors > 0)
		return; /* URLs may be missing */
	number_endpoints(k);
	check_hostnames(k);
}

/* ---- settings ---- */

static void check_backend_jwt(struct compiler *k)
{
	const struct contract_assertion *s = k->in->backend_jwt;

	if (s && (s->lifetime_s < ASSERTION_MIN_S || s->lifetime_s > ASSERTION_MAX_S))
		reader_refuse(&k->whole, "LimitExceeded",
			(struct place){ .path = "backendJwt.seconds" }, "is %u, expected %d to %d",
			s->lifetime_s, ASSERTION_MIN_S, ASSERTION_MAX_S);
}

static void put_settings(const struct toolkit_settings *s, struct contract *c)
{
	c->clock_skew_s = s->clock_skew_s;
	c->remove_auth_header = s->remove_auth_header;
	c->verify_hostname = s->verify_hostname;
	c->jwt_header = s->jwt_header;
	c->max_uri_bytes = s->max_uri_bytes;
	c->max_header_bytes = s->max_header_bytes;
	c->max_body_bytes = s->max_body_bytes;
	c->token_cache_entries = s->token_cache_entries;
	c->http_port = s->http_port;
	c->https_port = s->https_port;
	c->metrics_port = s->metrics_port;
	c->http2 = s->http2;
	c->limit_headers = s->limit_headers;
}

/* ---- emitting ---- */

static bool operation_is_refused(const struct model_operation *op)
{
	bool is_refused =
		op->contract.is_refused ||
		(model_checks_credentials(op) && op->security && op->security->is_refused);

	vec_foreach (const struct model_operation *, twin, &op->twins)
		is_refused |= twin->contract.is_refused;
	return is_refused;
}

static void put_operation(
	struct compiler *k, const struct model_operation *from, struct contract_operation *to)
{
	*to = from->contract;
	to->is_refused = operation_is_refused(from);
	to->method = from->method;
	to->id = from->id;
	to->route = from->route ? from->route->name : NULL;
	to->secured = from->secured;
	to->optional = from->optional;
	to->endpoint = from->production ? from->production->number : SIZE_MAX;
	to->sandbox = from->sandbox ? from->sandbox->number : SIZE_MAX;
	to->tier = limits_tier(&k->limits, &from->tier);
	limits_resolve(&k->limits, &to->rate_limits);
	to->hooks = scripts_placed(&from->hooks);
	bodies_put(k->bodies, from, to);
	to->examples = arena_alloc(k->a, (from->examples.n + 1) * sizeof(*to->examples));
	vec_foreach (const struct contract_example *, e, &from->examples)
		to->examples[to->n_examples++] = *e;
	to->all_scopes = false;
	if (!model_checks_credentials(from))
		return;
	to->n_scopes = from->scopes->n;
	to->scopes = arena_alloc(k->a, (to->n_scopes + 1) * sizeof(*to->scopes));
	for (size_t i = 0; i < to->n_scopes; i++)
		to->scopes[i] = from->scopes->at[i];
	issuers_accepted(k->issuers, from, to);
	/* Alternatives with one scope each are shown as "a or b". */
	to->all_scopes = from->contract.all_scopes &&
			 (from->required_scopes || operation_combines_scopes(to));
}

/* Returns how the document ends the operation's path (enum path_ending). */
static uint32_t operation_ending(const struct model_operation *op)
{
	uint32_t ending = op->has_last_slash ? PATH_ENDS_IN_SLASH : PATH_ENDS_BARE;

	vec_foreach (const struct model_operation *, twin, &op->twins)
		ending |= operation_ending(twin);
	return ending;
}

static void put_path(struct compiler *k, const struct contract_api *api,
	const struct model_path *from, struct contract_path *to)
{
	to->spanning = from->spanning;
	to->matrix = from->matrix;
	to->hidden = from->hidden;
	to->is_route = from->is_route;
	to->template = from->template;
	to->operations = arena_alloc(k->a, from->operations.n * sizeof(*to->operations));
	vec_foreach (const struct model_operation *, op, &from->operations) {
		struct contract_operation *compiled = &to->operations[to->n_operations++];

		put_operation(k, op, compiled);
		compiled->other_method = method_is_other(op->method) ? op->method : 0;
		shared_values_put(k->shared, api, op, compiled);
		operation_inherit(api, compiled);
		if (api_uses_forward_auth(api))
			compiled->ending = operation_ending(op);
		to->methods |= op->method;
	}
}

/* Only a rest takes a path with the other ending. Each request for "/" is forwarded alike. */
static void put_endings(const struct model *from, struct contract_api *to)
{
	struct contract_path *path = to->paths;
	bool has_rest = false;

	vec_foreach (const struct model_path *, p, &from->paths)
		has_rest |= contract_template_takes_rest(p->template, p->spanning);
	vec_foreach (const struct model_path *, p, &from->paths) {
		if (has_rest && !contract_template_takes_rest(p->template, p->spanning) &&
			!str_eq(p->template, "/"))
			path->ending = p->ending;
		path++;
	}
}

static void put_api(struct compiler *k, struct model *from, struct contract_api *to)
{
	*to = from->contract;
	to->validation = bodies_levels(from->contract.validation);
	limits_drop_built_in(k->a, k->in->policies, from, to);
	to->title = from->title;
	to->version = from->version;
	to->base_path = from->base_path;
	to->auth_header =
		str_lower(k->a, to->auth_header ? to->auth_header : k->in->settings.auth_header);
	/* This comes first, because the operations of all documents share equal settings. */
	cors_allow_credentials_in(from, to->auth_header);
	to->tier = limits_tier(&k->limits, &from->tier);
	limits_resolve(&k->limits, &to->rate_limits);
	to->hooks = scripts_placed(&from->hooks);
	to->paths = arena_alloc(k->a, from->paths.n * sizeof(*to->paths));
	vec_foreach (const struct model_path *, p, &from->paths)
		put_path(k, to, p, &to->paths[to->n_paths++]);
	put_endings(from, to);
	routes_put(from, to);
}

/* Others are not built anew when the setting changes. */
static bool asks_a_key_manager(const struct contract *c)
{
	for (size_t i = 0; i < c->n_schemes; i++)
		if (c->schemes[i].type == SCHEME_OAUTH)
			return true;
	return false;
}

/* Its endpoints are on the https port as well, so that one that is taken by others is no error. */
static void put_token_port(struct compiler *k, struct contract *c)
{
	uint32_t port = k->in->settings.token_port;

	if (port > 0 && port <= UINT16_MAX && port != c->http_port && port != c->https_port &&
		port != c->metrics_port)
		c->token_port = (uint16_t)port;
	else
		reader_warn(&k->whole, "PortTaken", (struct place){ .path = "tokenPort" },
			"the port for the key manager's /token, /authorize, /revoke and /userinfo is in use; they are served on port %u only",
			c->https_port);
}

static void put_endpoints(struct compiler *k, struct contract *c)
{
	c->endpoints = arena_alloc(k->a, (k->n_endpoints + 1) * sizeof(*c->endpoints));
	for (; c->n_endpoints < k->n_endpoints; c->n_endpoints++)
		c->endpoints[c->n_endpoints] = *k->endpoints[c->n_endpoints];
	if (!issuers_key_manager(k->issuers, &c->endpoints[c->n_endpoints]))
		return;
	c->n_endpoints++;
	put_token_port(k, c);
}

static void put_cors_headers(const struct contract *c, struct model *m)
{
	struct key_location k;

	for (size_t i = 0; contract_key_location(c, i, &k); i++)
		if (k.in == KEY_IN_HEADER)
			cors_allow_credentials_in(m, k.name);
}

static struct contract *emit(struct compiler *k)
{
	struct contract *c = arena_alloc(k->a, sizeof(*c));

	c->version = CONTRACT_VERSION;
	put_settings(&k->in->settings, c);
	c->limits = k->limits;
	c->scripts = k->scripts;
	c->assertion = (struct contract_assertion *)(uintptr_t)k->in->backend_jwt;
	c->issuers = issuers_list(k->issuers, &c->n_issuers);
	c->schemes = issuers_schemes(k->issuers, &c->n_schemes);
	c->token_cache_s = TOKEN_CACHE_S;
	if (asks_a_key_manager(c))
		c->token_cache_s = k->in->settings.token_cache_s;
	c->schemas = bodies_schemas(k->bodies, &c->n_schemas);
	c->trust = (struct contract_words){ k->trust, k->n_trust };
	check_key_path(k, c);
	put_endpoints(k, c);
	if (k->models.n > 1)
		qsort(k->models.at, k->models.n, sizeof(void *), by_base_path);
	routes_check(&k->models);
	prefixes_check(&k->models);
	rivals_find(&k->whole, &k->models, &k->in->settings);
	trusted_headers_withhold(&k->whole, &k->models);
	vec_foreach (struct model *, m, &k->models)
		unlisted_methods_decide(m);
	k->shared = shared_values_new(k->a, &k->models, c);
	c->apis = arena_alloc(k->a, k->models.n * sizeof(*c->apis));
	vec_foreach (struct model *, m, &k->models)
		put_api(k, m, &c->apis[m_i]);
	/* CORS and tools need the key locations of all documents. */
	vec_foreach (struct model *, m, &k->models) {
		credential_places_warn(k->in, m);
		unmet_guards_warn(k->in, m, c, &c->apis[c->n_apis]);
		c->apis[c->n_apis].forwards_health =
			k->in->settings.forwards_health && !*m->base_path;
		put_cors_headers(c, m);
		declared_keys_put(m, c, &c->apis[c->n_apis]);
		forward_token_put(k->in, m, c, &c->apis[c->n_apis]);
		tools_put(m, c, &c->apis[c->n_apis++]);
	}
	forward_token_check_logins(&k->whole, c);
	limits_check_plans(&k->whole, k->in, c);
	return c;
}

/* What a gateway would refuse at its start must not leave the compiler. */
static struct contract *checked(struct compiler *k, struct contract *c)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct err err = { .msg = "no contract" };
	const char *text;

	if (c) {
		text = toolkit_contract_text(tmp, c);
		if (contract_load(tmp, text, strlen(text), &err))
			return c;
	}
	reader_refuse(&k->whole, "Internal", (struct place){ .path = "" },
		"internal error, please report it: the gateway rejects the compiled contract: %s",
		err.msg);
	return NULL;
}

static void read_documents(struct compiler *k)
{
	if (k->in->n_documents == 0 || k->in->n_documents > TOOLKIT_MAX_DOCUMENTS) {
		reader_refuse(&k->whole, "LimitExceeded", (struct place){ .path = "" },
			"%zu OpenAPI documents, expected 1 to %d", k->in->n_documents,
			TOOLKIT_MAX_DOCUMENTS);
		return;
	}
	for (size_t i = 0; i < k->in->n_documents; i++) {
		struct model *m = openapi_read(k->a, &k->in->documents[i], k->in, k->diagnostics);

		if (m)
			vec_add(k->a, &k->models, m);
	}
}

struct contract *toolkit_compile(
	struct arena *a, const struct toolkit_inputs *in, struct toolkit_diagnostics *ret)
{
	struct compiler k = { .a = a, .in = in, .diagnostics = ret };
	struct contract *c;

	k.whole = (struct reader){ .a = a,
		.diagnostics = ret,
		.document = "",
		.is_accepted_revision = in->is_accepted_revision };
	read_documents(&k);
	compile_check_fields(&k.whole, &k.models);
	compile_check_models(&k.whole, &k.models);
	vec_foreach (struct model *, m, &k.models) {
		health_check_coverage(&in->settings, m);
		headers_check_jwt(m, in->settings.jwt_header);
		traffic_check_body_sizes(m, in->settings.max_body_bytes);
	}
	check_backend_jwt(&k);
	resolve_endpoints(&k);
	k.trust = trust_read(&k.whole, in, &k.n_trust);
	k.scripts = scripts_compile(&k.whole, &k.models, in);
	k.bodies = bodies_read(a, &in->settings, &k.models);
	k.issuers = issuers_new(a, in, &k.whole, &k.models);
	k.limits = limits_compile(a, &k.models, in->policies, issuers_name_tiers(k.issuers));
	if (ret->errors > 0)
		return NULL;
	c = emit(&k);
	return ret->errors > 0 ? NULL : checked(&k, c);
}

struct contract *compile_listeners(struct arena *a, const struct toolkit_settings *settings)
{
	struct contract *c = arena_alloc(a, sizeof(*c));

	c->version = CONTRACT_VERSION;
	put_settings(settings, c);
	return c;
}

char *toolkit_contract_text(struct arena *a, const struct contract *c)
{
	AUTO(arena_auto) struct arena *tmp = arena_new(); /* the tree is ten times the text */

	return arena_dup(a, json_canonical(tmp, contract_json(tmp, c)));
}
