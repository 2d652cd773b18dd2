#include "gateway/core/core.h"

#include <openssl/evp.h>

#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/challenge.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/auth/jwt/token_cache.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/auth/subscription.h"
#include "gateway/core/bad_path.h"
#include "gateway/core/contract/login.h"
#include "gateway/core/cors.h"
#include "gateway/core/decision.h"
#include "gateway/core/encoded_slash.h"
#include "gateway/core/fault.h"
#include "gateway/core/forward.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/location.h"
#include "gateway/core/http/public_path.h"
#include "gateway/core/http/reading.h"
#include "gateway/core/http/settled.h"
#include "gateway/core/http/slashes.h"
#include "gateway/core/limit/throttle.h"
#include "gateway/core/mcp/endpoint.h"
#include "gateway/core/method_override.h"
#include "gateway/core/mock.h"
#include "gateway/core/upstream/affinity.h"
#include "gateway/core/validate/body.h"
#include "gateway/core/validate/parameter.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

struct core *core_new(const struct contract *c, const struct core_options *options)
{
	struct core *core = calloc(1, sizeof(*core));
	size_t entries = options ? options->token_cache_entries : 0;

	if (!core)
		abort();
	core->contract = c;
	core->arena = arena_new();
	core->routes = route_table_new(core->arena, c);
	core->public_paths = public_paths_new(core->arena, c, core->routes);
	core->documents = arena_alloc(core->arena, c->n_apis * sizeof(*core->documents));
	if (entries == 0)
		entries = c->token_cache_entries;
	core->cache = cache_new(entries);
	core->active = cache_new(entries);
	core->inactive = cache_new(entries);
	core->keys = cache_new(entries);
	core->jwks = jwks_new(c);
	core->throttle = throttle_new(c, options ? options->counters : NULL);
	deny_lists_update(core);
	return core;
}

void core_free(struct core *core)
{
	if (!core)
		return;
	throttle_free(core->throttle);
	cache_free(core->cache);
	jwks_free(core->jwks);
	cache_free(core->active);
	cache_free(core->inactive);
	cache_free(core->keys);
	arena_free(core->arena);
	free(core);
}

void core_join_gateway(struct core *core, struct cache_budget *budget)
{
	core->is_member = true;
	cache_join(core->cache, budget);
	cache_join(core->active, budget);
	cache_join(core->inactive, budget);
	cache_join(core->keys, budget);
}

size_t core_bytes(const struct core *core)
{
	return arena_used(core->arena);
}

void core_retire(struct core *core)
{
	cache_disable(core->cache);
	cache_disable(core->active);
	cache_disable(core->inactive);
	cache_disable(core->keys);
}

void core_set_revoked(struct core *core, const struct revoked *revoked)
{
	core->revoked = revoked;
}

void core_set_live(struct core *core, const struct revoked *live)
{
	core->live = live;
	for (size_t i = 0; i < core->contract->n_apis; i++)
		core->documents[i] = revoked_document(live, core->contract->apis[i].base_path);
	cache_clear(core->inactive); /* a suspension may have ended */
}

void core_set_credentials(struct core *core, const struct credentials *credentials)
{
	core->credentials = credentials;
	cache_clear(core->keys);
	deny_lists_update(core);
}

bool core_take_keys(struct core *core, size_t issuer, const char *text, size_t n, struct err *err)
{
	if (!jwks_take(core->jwks, issuer, text, n, err))
		return false;
	/* Entries point to the keys that signed. */
	cache_clear(core->cache);
	return true;
}

void core_share_keys(struct core *core, size_t issuer, const struct core *from, size_t from_issuer)
{
	if (jwks_share(core->jwks, issuer, from->jwks, from_issuer))
		cache_clear(core->cache);
}

bool core_set_portal(struct core *core, const char *issuer, const char *keys, struct err *err)
{
	if (!jwks_read(core->arena, keys, strlen(keys), &core->portal.keys, err))
		return false;
	core->portal.issuer = arena_dup(core->arena, issuer);
	return true;
}

void core_stats(const struct core *core, struct core_stats *ret)
{
	*ret = (struct core_stats){
		.token_cache_hits = core->hits,
		.token_cache_misses = core->misses,
		.token_cache_entries = cache_entries(core->cache) + cache_entries(core->active) +
				       cache_entries(core->inactive) + cache_entries(core->keys),
	};
}

/* ---- steps ---- */

static bool target_is_clear(struct decision *d)
{
	enum method method = d->request->method;
	const struct path_refusal *refusal;
	const char *why;

	if (d->request->target.n > d->core->contract->max_uri_bytes) {
		fault_set(d->a, REFUSAL_TARGET_TOO_LONG, d->verdict);
		return false;
	}
	if (!target_read(d->a, d->request->target, &d->target, &why))
		return bad_path_refuse_malformed(d, why);
	route_find(d->core->routes, &d->target, &d->route);
	if (!d->route.path)
		route_merge_slashes(
			d->a, d->core->routes, d->core->is_member, &d->target, &d->route);
	d->verdict->routed_path = d->target.sent;
	if (method == METHOD_OTHER && d->route.api)
		method = api_find_method(d->route.api, d->request->method_name);
	d->method = method;
	if (method == METHOD_OPTIONS)
		method = preflight_route(d);
	if (d->route.path && path_may_be_skipped(d->route.path) && !d->answers_preflight)
		route_fall_through(d->core->routes, &d->target, method, &d->route);
	refusal = route_refusal(d->a, d->core->routes, &d->route, &d->target, method);
	/* Only an address that may call the API learns about its settings. */
	if (refusal)
		return bad_path_refuse(d, refusal,
			d->route.api && decision_passes_ranges(d, d->route.api->source_ranges));
	/* A proxy that decodes twice would have routed this path as another member's. The path of a
	 * tool call has passed no proxy. */
	if (d->core->is_member && !d->mcp && target_hides_dot_segment(d->a, &d->target))
		return bad_path_refuse_malformed(d, "dot segment in the path");
	return true;
}

static bool health_handle(struct decision *d)
{
	static const char body[] = "{\"status\":\"healthy\"}";

	if (!route_is_health(&d->route, &d->target))
		return false;
	d->verdict->kind = VERDICT_HEALTH;
	d->verdict->status = 200;
	d->verdict->content_type = "application/json";
	d->verdict->body = (struct span){ body, sizeof(body) - 1 };
	return true;
}

/* The endpoints for API keys and tokens belong to no API. They serve the addresses of all. */
static bool source_is_allowed(struct decision *d)
{
	const struct contract *c = d->core->contract;
	const struct contract_api *api = d->route.api;

	if ((api && decision_passes_ranges(d, api->source_ranges)) ||
		route_is_health(&d->route, &d->target))
		return true;
	if (c->n_apis == 0)
		return true;
	for (size_t i = 0; !api && i < c->n_apis; i++)
		if (decision_passes_ranges(d, c->apis[i].source_ranges))
			return true;
	d->verdict->api = api;
	if (api)
		cors_simple(operation_cors(api, NULL), d->request, &d->verdict->cors);
	return decision_refuse(d, REFUSAL_SOURCE_ADDRESS);
}

/* The path stays in the route table, so that "/{id}" does not take the call. */
static bool operation_is_hidden(const struct decision *d)
{
	const struct contract_path *p = d->route.path;
	unsigned int method = d->method;

	if (!p || !p->hidden)
		return false;
	if (method == METHOD_HEAD && !(p->methods & METHOD_HEAD))
		method |= METHOD_GET;
	return p->n_operations == 0 || (p->hidden & method && !d->answers_preflight);
}

static bool path_exists(struct decision *d)
{
	struct span sent = d->target.sent;
	struct span method = d->request->method_name;

	if (d->route.api && !decision_reaches(d, d->route.api))
		d->route = (struct route){ 0 };
	const bool is_hidden = operation_is_hidden(d);

	if (is_hidden)
		d->route.path = NULL;
	d->verdict->api = d->route.api;
	d->verdict->path = d->route.path;
	if (d->route.api && operation_cors(d->route.api, d->announced))
		cors_simple(
			operation_cors(d->route.api, d->announced), d->request, &d->verdict->cors);
	if (d->route.path)
		return true;
	if (relay_handle(d))
		return false;
	fault_set(d->a, d->route.api ? REFUSAL_NO_PATH : REFUSAL_NO_BASE_PATH, d->verdict);
	if (is_hidden)
		d->verdict->detail = "hidden";
	d->verdict->body = span_of(
		d->route.api ? arena_printf(d->a,
				       "no matching resource found for path : %.*s , method : %.*s",
				       (int)sent.n, sent.at, (int)method.n, method.at)
			     : arena_printf(d->a, "no matching service found for path : %.*s",
				       (int)sent.n, sent.at));
	return false;
}

static struct span allowed(struct arena *a, const struct contract_api *api, unsigned int methods)
{
	struct str s;

	str_init(&s, a, 128 + api->other_methods.n * (CONTRACT_MAX_METHOD_BYTES + 2));
	for (unsigned int m = METHOD_GET; m < api_methods_end(api); m <<= 1)
		if ((methods | METHOD_OPTIONS) & m && m != METHOD_OTHER)
			str_addf(&s, "%s%s", s.len ? ", " : "",
				api_method_name(api, (enum method)m));
	return (struct span){ s.ptr, s.len };
}

static bool method_exists(struct decision *d)
{
	const enum method method = d->method;
	const struct contract_operation *op =
		d->answers_preflight ? NULL : path_operation(d->route.path, method);

	d->verdict->operation = op;
	/* A preflight keeps the CORS of the call that it announces, and a tool call that of the MCP
	 * endpoint. */
	if (op && op->traffic->replaces_cors && !d->announced && !d->mcp)
		cors_simple(operation_cors(d->route.api, op), d->request, &d->verdict->cors);
	if (op)
		return true;
	const unsigned int methods = route_methods(d->core->routes, &d->target);

	if (method == METHOD_OPTIONS) {
		fault_text(200, "", d->verdict);
		preflight_answer(d, methods);
	} else {
		fault_set(d->a, REFUSAL_NO_METHOD, d->verdict);
		if (method >= METHOD_QUERY && d->route.path->is_route)
			d->verdict->detail =
				"to forward this method, list it in the methods of a route";
	}
	d->verdict->allow = allowed(d->a, d->route.api, methods);
	return false;
}

static bool backend_path_is_clear(struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;
	const char *rival = op->rivals ? backend_path_find_rival(d->a, op, &d->route) : NULL;

	if (rival)
		return bad_path_refuse_at_backend(d, rival);
	if (d->route.has_empty_segment &&
		backend_path_names_host(d->a, d->core->contract, op, &d->route))
		return bad_path_refuse_host(d);
	return true;
}

static bool operation_has_its_guards(struct decision *d)
{
	return !d->verdict->operation->is_refused || decision_refuse(d, REFUSAL_LOST_GUARD);
}

static bool source_may_call_operation(struct decision *d)
{
	return decision_passes_ranges(d, d->verdict->operation->source_ranges) ||
	       decision_refuse(d, REFUSAL_SOURCE_ADDRESS);
}

/* Refuses the encoded slashes that need an explicit encodedSlashes. A service may read
 * "/admin%2Fusers" as one segment, which the backend then splits. */
static bool encoded_slashes_are_clear(struct decision *d)
{
	static const struct path_refusal refusal = { .ambiguity = AMBIGUITY_ENCODED_SLASH,
		.obstacle = PATH_NEEDS_SETTING };

	if (!d->target.has_encoded_slash || !d->route.api->has_slashes_by_default)
		return true;
	const struct routed_call call = decision_call(d);

	if (operation_asks_service(d->route.api, call.operation) ||
		encoded_slash_leaves_routes(&call))
		return bad_path_refuse(d, &refusal, true);
	return true;
}

/* Returns the index of the endpoint for the caller's type of key, or SIZE_MAX if there is none. */
static size_t endpoint_index(const struct verdict *v)
{
	return v->sandbox ? v->operation->sandbox : v->operation->endpoint;
}

static bool key_type_is_served(struct decision *d)
{
	const struct verdict *v = d->verdict;

	if (v->operation->fixed_response || v->operation->n_examples > 0 ||
		endpoint_index(v) != SIZE_MAX)
		return true;
	return decision_refuse(
		d, v->sandbox ? REFUSAL_NO_SANDBOX_ENDPOINT : REFUSAL_NO_PRODUCTION_ENDPOINT);
}

static bool is_within_limits(struct decision *d)
{
	const struct token *t = d->token;
	struct caller who = { .is_known = t != NULL, .token = t };

	if (who.is_known) {
		const char *tier = subscription_resolve(d);

		who.has_claims = d->verdict->token.n > 0 || d->is_opaque || t->is_consumer;
		who.user = t->subject;
		who.issuer = t->issuer;
		if (str_empty(t->issuer))
			who.security = d->core->contract->schemes[d->scheme].security;
		who.application = t->application_id;
		who.has_application = t->has_application;
		who.application_tier = t->application_tier;
		who.api_tier = t->api_tier;
		who.over_quota = t->over_quota;
		who.subscription_tier = *tier ? tier : "Default";
		if (d->key_security && !str_empty(d->key.plan))
			who.consumer = (struct planned_consumer){ d->key_security, d->key.subject,
				d->key.plan };
		if (d->verdict->key_id.n > 0)
			d->verdict->plan = arena_dup(d->a, tier);
	}
	return throttle_admit(d->core->throttle, d->a, d->request, &who, d->verdict);
}

static const struct contract_when *when_find(
	const struct decision *d, const struct contract_endpoint *e)
{
	for (size_t i = 0; i < e->n_whens; i++) {
		const struct contract_when *w = &e->whens[i];
		const char *claim = header_claim(d->verdict, span_of(w->header));
		struct span value;

		if (claim && w->value && claim_has(d->token, claim, w->value))
			return w;
		if (decision_header(d, w->header, &value) > 0 &&
			(!w->value || span_is(value, w->value)))
			return w;
	}
	return NULL;
}

/* Returns the Authorization header with the caller's verified token, or NULL if the backend must
 * not get it. MCP forbids a server to pass its clients' tokens on. */
static const char *bearer_for_backend(const struct decision *d)
{
	const struct span name = span_of("authorization");
	const struct verdict *v = d->verdict;
	const struct header_rules *rules = v->operation->traffic->request_headers;
	const char *security;

	if (d->mcp || (!d->issuer && !d->is_opaque))
		return NULL;
	security = d->issuer ? d->issuer->security : d->core->contract->schemes[d->scheme].security;
	/* A token from the query was decoded, and may contain a line break. */
	if (!api_forwards_tokens_of(v->api, security) || !span_is_printable(d->credentials))
		return NULL;
	if (v->endpoint->username || endpoint_has_secret_header(v->endpoint, name))
		return NULL;
	if (rules && header_rules_replace(rules, name))
		return NULL;
	return arena_printf(d->a, "Bearer %.*s", (int)d->credentials.n, d->credentials.at);
}

static void forward(struct decision *d)
{
	const struct contract *c = d->core->contract;
	struct verdict *v = d->verdict;

	if (v->operation->fixed_response) {
		example_answer(v->operation->fixed_response, v);
		location_complete(d->a, &d->route,
			place_strip_declared(d->a, c, v->api, KEY_IN_QUERY, d->target.query), v);
		return;
	}
	if (v->operation->n_examples > 0) {
		mock_answer(v->operation, d->request, d->a, v);
		return;
	}
	v->kind = VERDICT_FORWARD;
	v->endpoint = &c->endpoints[endpoint_index(v)];
	v->when = when_find(d, v->endpoint);
	if (v->endpoint->affinity)
		v->session = affinity_value(d->a, v->endpoint->affinity, d->request, d->token);
	verdict_set_forward(d->a, c, &d->route, d->target.query, v);
	if (v->operation->traffic->forwards_token)
		v->bearer = bearer_for_backend(d);
	if (d->request->method == METHOD_POST && d->request->body_length != 0) {
		const struct routed_call call = decision_call(d);

		v->body_overrides = method_overrides_in_body(&call);
	}
}

static bool path_is_no_endpoint_of_ours(struct decision *d)
{
	return !health_handle(d) && !issue_handle(d) &&
	       !(d->core->contract->serves_mcp && mcp_handle(d));
}

/* This step comes early, so that a call that is shed costs neither a login nor the caller's quota.
 */
static bool gateway_has_room(struct decision *d)
{
	const struct core_request *r = d->request;

	return !r->admit || r->admit(r->arg, d->verdict->operation) ||
	       decision_refuse(d, REFUSAL_OVERLOADED);
}

static bool caller_is_admitted(struct decision *d)
{
	const struct contract_api *api = d->route.api;

	if (!caller_is_authorized(d))
		return false;
	if (d->verdict->operation->traffic->request_headers || api->authorization) {
		header_values_find(d);
		d->request = request_settle(d->a, d->request, d->verdict);
	}
	return !api->authorization || services_admit_call(d);
}

/* A body of unknown length is counted while the module reads it. */
static bool declared_length_fits(struct decision *d)
{
	const int64_t most = d->verdict->operation->max_body_bytes;

	return most == 0 || d->request->content_length <= most ||
	       decision_refuse(d, REFUSAL_BODY_TOO_LARGE);
}

/* Parameters are checked once the body is there, so that one response lists all violations. */
static bool request_is_valid(struct decision *d)
{
	const struct verdict *v = d->verdict;
	const bool ok = body_is_admitted(d->a, d->core->contract, d->request, d->verdict);

	if (v->operation->n_parameters == 0 || (!ok && v->refusal != REFUSAL_BODY_INVALID))
		return ok;
	return parameters_are_admitted(d) && ok;
}

/* All steps are repeated after a wait. So the limits come last: they count the request. */
static bool (*const steps[])(struct decision *d) = {
	target_is_clear,
	source_is_allowed,
	scheme_is_allowed,
	path_is_no_endpoint_of_ours,
	path_exists,
	method_exists,
	backend_path_is_clear,
	source_may_call_operation,
	encoded_slashes_are_clear,
	operation_has_its_guards,
	method_override_is_safe,
	gateway_has_room,
	client_is_known,
	sign_in_is_possible,
	caller_is_admitted,
	declared_length_fits,
	request_is_valid,
	key_type_is_served,
	is_within_limits,
};

static bool steps_pass(struct decision *d)
{
	/* Unrolled, the loop calls each step directly. */
#pragma GCC unroll 64
	for (size_t i = 0; i < ARRAY_LEN(steps); i++)
		if (!steps[i](d))
			return false;
	return true;
}

void core_decide(
	struct core *core, struct arena *a, const struct core_request *r, struct verdict *ret)
{
	struct decision d = { .core = core, .a = a, .request = r, .mcp = r->mcp, .verdict = ret };

	*ret = (struct verdict){ 0 };
	if (steps_pass(&d))
		forward(&d);
	else if (!ret->authorization) /* the service's denial has its own challenges */
		challenges_add(&d);
	if (d.mcp)
		mcp_conclude(&d);
	else if (core->contract->serves_mcp)
		mcp_challenge_for_backend(&d);
}

void core_cors_unrouted(
	const struct core *core, struct arena *a, const struct core_request *r, struct cors *ret)
{
	const struct contract_api *api = route_find_api(a, core->routes, r->target);

	if (api)
		cors_simple(operation_cors(api, NULL), r, ret);
}

const struct deprecation *core_deprecation(const struct core *core, const struct contract_api *api)
{
	return revoked_deprecation(core->live, api->base_path);
}

void core_charge(
	struct core *core, const struct verdict *v, int64_t bytes, int64_t cost, int64_t now_s)
{
	throttle_charge(core->throttle, v, bytes, cost, now_s);
}

void core_refund(struct core *core, struct verdict *v, bool backend_got_call, int64_t now_s)
{
	throttle_refund(core->throttle, v, backend_got_call, now_s);
}
