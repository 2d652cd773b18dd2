#include "api-svc/image/known_faults.h"

#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/portal_issuer.h"
#include "api-svc/inputs/stage_version.h"
#include "compiler/policy/policy.h"
#include "gateway/core/contract/cache_control.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

enum {
	MAX_EFFECTS_BYTES = 1024,
};

/* An operation that the pinned image serves. */
struct served_operation {
	const struct inputs *in;
	const struct contract *contract;
	const struct contract_api *api;
	const struct contract_path *path;
	const struct contract_operation *op;
};

struct known_fault {
	int fixed_in; /* a stage version */
	bool (*affects)(const struct served_operation *s);
	const char *effect;
};

/* Returns whether a hook asks for the body. It parses the script's text, because only the gateway's
 * loader sets script->body. */
static bool hook_reads_body(const struct contract_script *script)
{
	struct err ignored;
	size_t bytes;

	return script && script_asks(script->text, SCRIPT_MAX_KILOBYTES, &bytes, &ignored) &&
	       bytes > 0;
}

/* Returns whether the gateway buffers the request's body. Mode "report" streams a body of unknown
 * length, so it is not affected. */
static bool request_is_buffered(const struct served_operation *s)
{
	return (s->op->request && s->op->applied_validation.requests != VALIDATION_REPORT) ||
	       hook_reads_body(s->api->hooks.request) || hook_reads_body(s->op->hooks.request);
}

/* The compiler records a path's ending only for forward authentication. */
static bool forward_service_is_asked(const struct served_operation *s)
{
	return s->op->ending != 0;
}

static bool response_is_cached(const struct served_operation *s)
{
	return s->op->traffic->cache_s > 0 && s->op->method == METHOD_GET;
}

static bool cached_response_is_inspected(const struct served_operation *s)
{
	return response_is_cached(s) &&
	       (s->op->n_answers > 0 || hook_reads_body(s->api->hooks.response) ||
		       hook_reads_body(s->op->hooks.response));
}

/* Returns the operation's first scheme of that type, or NULL. */
static const struct contract_scheme *scheme_find(
	const struct served_operation *s, enum scheme_type type)
{
	for (size_t i = 0; i < s->op->n_schemes; i++)
		if (s->contract->schemes[s->op->schemes[i]].type == type)
			return &s->contract->schemes[s->op->schemes[i]];
	return NULL;
}

static bool scopes_can_be_bypassed(const struct served_operation *s)
{
	return s->op->has_rule_scopes || s->op->had_unchecked_scopes;
}

static bool certificate_skips_checks(const struct served_operation *s)
{
	return s->op->optional && (scheme_find(s, SCHEME_API_KEY) || portal_issuer_get(s->in));
}

/* The deny lists that the portal's credentials can bypass are covered by portal_is_accepted. */
static bool deny_list_can_be_bypassed(const struct served_operation *s)
{
	const struct contract_scheme *oauth = scheme_find(s, SCHEME_OAUTH);

	if (!oauth || (!oauth->is_soap && s->op->n_issuers == 0))
		return false;
	for (size_t i = 0; i < s->op->n_issuers; i++)
		if (s->contract->issuers[s->op->issuers[i]].needs_deny_list)
			return true;
	for (size_t i = 0; i < s->in->n_securities; i++)
		if (str_eq(s->in->securities[i].name, oauth->security))
			return s->in->securities[i].has_deny;
	return false;
}

static bool portal_is_accepted(const struct served_operation *s)
{
	const char *issuer = portal_issuer_get(s->in);

	return issuer && operation_accepts_portal(s->contract, s->op, issuer);
}

static bool block_can_be_missed(const struct served_operation *s)
{
	return s->contract->n_apis > 1 && !operation_is_open(s->op) && portal_issuer_get(s->in);
}

static bool key_has_further_location(const struct served_operation *s)
{
	return s->op->n_key_locations > 0;
}

static bool proxy_can_hide_plain_http(const struct served_operation *s)
{
	return s->api->transport.only == TRANSPORT_HTTPS && serving_pods(s->in).trusts_proxy;
}

static bool api_has_cache(const struct served_operation *s)
{
	return s->op->traffic->cache_s > 0;
}

static bool contract_has_backend_path(const struct contract *c)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (size_t i = 0; i < api->n_paths; i++)
			for (size_t k = 0; k < api->paths[i].n_operations; k++)
				if (api->paths[i].operations[k].backend_path)
					return true;
	return false;
}

/* Older images know only the rivals that a backendPath causes. */
static bool endpoint_can_bypass_guard(const struct served_operation *s)
{
	return s->op->rivals && !contract_has_backend_path(s->contract);
}

/* Returns whether several backends share the operation's calls by weight. */
static bool calls_are_weighted(const struct served_operation *s)
{
	size_t n_balanced = 0;

	if (s->op->endpoint == SIZE_MAX)
		return false;
	const struct contract_endpoint *e = &s->contract->endpoints[s->op->endpoint];

	for (size_t i = 0; i < e->n_weights; i++)
		n_balanced += e->weights[i] > 0;
	return n_balanced > 1;
}

static bool status_can_flood_canary(const struct served_operation *s)
{
	return calls_are_weighted(s) && s->op->attempts > 1 &&
	       s->contract->endpoints[s->op->endpoint].retry_codes.n > 0;
}

static bool redirect_uses_parameter(const struct served_operation *s)
{
	return s->op->redirect_template != NULL;
}

static bool cache_overlooks_key(const struct served_operation *s)
{
	return response_is_cached(s) && !s->op->secured && s->api->n_backend_keys > 0;
}

static bool cache_overlooks_session(const struct served_operation *s)
{
	return response_is_cached(s) && s->op->route;
}

static bool cache_overlooks_rule(const struct served_operation *s)
{
	return response_is_cached(s) && traffic_forbids_caching(s->op->traffic);
}

/* Under such an override, only the API's own value can leave the cache off. */
static bool override_can_turn_cache_on(const struct served_operation *s)
{
	if (s->op->method != METHOD_GET || response_is_cached(s))
		return false;
	vec_foreach (const struct selected_policy *, p, &s->in->api_policies)
		if (!p->spec.is_report && json_get_int(json_get(p->spec.overrides, "responseCache"),
						  "maxSeconds", 0) > 0)
			return true;
	return false;
}

static bool prefix_replaces_guard(const struct served_operation *s)
{
	return s->op->had_replaced_guard;
}

static bool closed_route_can_be_bypassed(const struct served_operation *s)
{
	return s->op->had_unknown_rival;
}

static bool claim_header_can_be_forged(const struct served_operation *s)
{
	return s->op->had_forgeable_header;
}

static bool redirect_adds_slash(const struct served_operation *s)
{
	return s->path->bare_methods != 0;
}

static bool semicolon_can_pass_parameter(const struct served_operation *s)
{
	return s->api->allows_encoded_semicolons && s->api->n_paths > 1 &&
	       strchr(s->path->template, '{') &&
	       (!operation_is_open(s->op) || s->op->source_ranges || s->op->fixed_response);
}

/* Sorted by fixed_in. */
static const struct known_fault faults[] = {
	{ STAGE_VERSION_TRANSPARENT, request_is_buffered,
		"an HTTP/2 body can reach the backend as an unchecked request" },
	{ STAGE_VERSION_TRANSPARENT, response_is_cached,
		"the cache can give one caller another's response" },
	{ STAGE_VERSION_TRANSPARENT, cached_response_is_inspected,
		"a range request can get a corrupt response" },
	{ STAGE_VERSION_PERMISSIONS, scopes_can_be_bypassed,
		"some credentials pass without the required scopes" },
	{ STAGE_VERSION_PERMISSIONS, certificate_skips_checks,
		"a client certificate skips the checks of API keys and of a blocked API" },
	{ STAGE_VERSION_PERMISSIONS, deny_list_can_be_bypassed,
		"a denied caller can get in with another kind of token" },
	{ STAGE_VERSION_PERMISSIONS, portal_is_accepted,
		"a credential that the portal issued for another API can get in" },
	{ STAGE_VERSION_SIGN_IN, forward_service_is_asked,
		"a last slash can bypass a rule of the forward service" },
	{ STAGE_VERSION_DOCUMENTS, block_can_be_missed,
		"a document that the portal has blocked or retired is served until all are" },
	{ STAGE_VERSION_DOCUMENTS, portal_is_accepted,
		"the portal's credentials from another title or version are refused" },
	{ STAGE_VERSION_KEY_MARK, portal_is_accepted,
		"the portal's signing keys for tokens and API keys are interchangeable" },
	{ STAGE_VERSION_KEY_LOCATIONS, key_has_further_location,
		"API keys are accepted only in the header api_key" },
	{ STAGE_VERSION_CALLERS_SCHEME, proxy_can_hide_plain_http,
		"a caller who reaches the proxy over plain HTTP can get in" },
	{ STAGE_VERSION_EARLY_REFUSALS, api_has_cache,
		"a malformed request or TRACE can crash a worker" },
	{ STAGE_VERSION_ENDPOINT_PATHS, endpoint_can_bypass_guard,
		"the path in an operation's own endpoint can bypass another operation's guard" },
	{ STAGE_VERSION_RETRIED_STATUS, status_can_flood_canary,
		"one status in retryOn sends all calls to the other backends for five seconds" },
	{ STAGE_VERSION_REDIRECTS, redirect_uses_parameter,
		"a redirect has the names of parameters instead of their values" },
	{ STAGE_VERSION_BACKEND_KEYS, cache_overlooks_key,
		"the cache can share a response to an API key that only the backend checks" },
	{ STAGE_VERSION_PRIVATE_PAGES, cache_overlooks_session,
		"the cache can share a route's response to a session cookie" },
	{ STAGE_VERSION_PRIVATE_PAGES, cache_overlooks_rule,
		"the cache ignores a rule that marks responses as private" },
	{ STAGE_VERSION_PRIVATE_PAGES, override_can_turn_cache_on,
		"an APIPolicy can turn on a cache that the API has turned off" },
	{ STAGE_VERSION_FAILED_CALLS, calls_are_weighted,
		"one timeout sends all calls to the other backends for five seconds" },
	{ STAGE_VERSION_ROUTE_GUARDS, prefix_replaces_guard,
		"a rule for a prefix replaces the scopes or claims of a route" },
	{ STAGE_VERSION_ROUTE_GUARDS, closed_route_can_be_bypassed,
		"calls can reach the backend path of a route that is hidden or has respond" },
	{ STAGE_VERSION_ROUTE_GUARDS, claim_header_can_be_forged,
		"a caller can forge the claim headers of a rule that matches nothing" },
	{ STAGE_VERSION_LAST_SLASH, redirect_adds_slash, "a redirect that adds a slash loops" },
	{ STAGE_VERSION_SEMICOLONS, semicolon_can_pass_parameter,
		"a path with %3B can bypass the guards of a path with a parameter" },
};

static bool contract_is_affected(
	const struct inputs *in, const struct contract *c, const struct known_fault *fault)
{
	struct served_operation s = { .in = in, .contract = c };

	if (in->image_stage_version >= fault->fixed_in)
		return false;
	for (s.api = c->apis; s.api < c->apis + c->n_apis; s.api++)
		for (size_t i = 0; i < s.api->n_paths; i++)
			for (size_t k = 0; k < s.api->paths[i].n_operations; k++) {
				s.path = &s.api->paths[i];
				s.op = &s.path->operations[k];
				if (fault->affects(&s))
					return true;
			}
	return false;
}

struct check known_faults_check(const struct inputs *in, const struct contract *contract)
{
	struct str effects;
	int fixed_in = 0;

	if (!contract)
		return CHECK_NONE;
	str_init(&effects, in->arena, MAX_EFFECTS_BYTES);
	for (size_t i = 0; i < ARRAY_LEN(faults); i++)
		if (contract_is_affected(in, contract, &faults[i])) {
			str_addf(&effects, "%s%s", effects.len > 0 ? ", and " : "",
				faults[i].effect);
			fixed_in = faults[i].fixed_in;
		}
	if (effects.len == 0)
		return CHECK_NONE;
	return check_failed(in->arena, COND_IMAGE_OUTDATED, REASON_KNOWN_FAULTS, PATIENCE_NONE,
		"the image of %s is not known to have stageVersion %d, so with this API's settings %s; %s",
		in->rollback.entry ? "spec.rollbackTo" : "spec.image", fixed_in, effects.ptr,
		in->rollback.entry
			? "restore its documents and end the rollback"
			: "build the image again with this operator, and set spec.imageStageVersion");
}
