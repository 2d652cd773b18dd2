/* The JSON format of a contract's top level, its APIs and their operations. */
#include "gateway/core/contract/format.h"

#include <string.h>

#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/contract/format_rows.h"
#include "gateway/core/contract/method.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/source_ranges.h"
#include "gateway/core/mcp/tool.h"
#include "gateway/core/mock.h"
#include "gateway/core/validate/body.h"
#include "gateway/core/validate/parameter.h"
#include "gateway/schema/schema.h"
#include "lib/api/host.h"
#include "lib/json/json.h"

enum {
	MAX_ENDPOINTS = 2 * CONTRACT_MAX_OPERATIONS,
	MAX_KEY_LOCATIONS = CONTRACT_MAX_APIS * CONTRACT_MAX_KEY_LOCATIONS,
};

static const char *const methods[] = { [METHOD_GET] = "GET",
	[METHOD_HEAD] = "HEAD",
	[METHOD_POST] = "POST",
	[METHOD_PUT] = "PUT",
	[METHOD_DELETE] = "DELETE",
	[METHOD_PATCH] = "PATCH",
	[METHOD_OPTIONS] = "OPTIONS",
	[METHOD_QUERY] = "QUERY" };
/* The names of enum values in JSON. Each array is indexed by its enum. A value without a name is
 * written by omitting the field. */
static const char *const transports[] = { NULL, "http", "https" };
static const char *const validation_levels[] = { NULL, "report", "enforce" };
static const char *const read_only_modes[] = { NULL, "refuse", "allow" };
static const char *const client_certs[] = { NULL, "optional", "mandatory" };
static const char *const error_formats[] = { NULL, "problem" };
static const char *const sign_ins[] = { NULL, "required", "skipped" };
static const char *const redirect_rewritings[] = { NULL, "all", "none" };
static const char *const cost_places[] = { NULL, "llm", "header" };

const char *method_name(enum method m)
{
	return m < METHOD_OTHER && methods[m] ? methods[m] : "OTHER";
}

enum method method_parse(const char *name, size_t n)
{
	/* Each method is one bit. */
	unsigned int m = METHOD_GET;

	while (m < METHOD_OTHER && !span_is((struct span){ name, n }, methods[m]))
		m <<= 1;
	return (enum method)m;
}

static bool operation_has_usual_method(const void *object)
{
	return !method_is_other(((const struct contract_operation *)object)->method);
}

static bool text_is_method(const char *text)
{
	return method_is_forwardable(span_of(text));
}

static bool text_is_list_item(const char *text)
{
	return *text && span_is_printable(span_of(text)) && !strchr(text, ',');
}

static bool operation_lists_requirements(const void *object)
{
	const struct contract_operation *op = object;

	return op->n_requirements > 0 && !op->has_derived_requirements;
}

static bool traffic_has_own_cors(const void *object)
{
	const struct contract_traffic *t = object;

	return t->replaces_cors && t->cors;
}

static bool contract_has_hooks(const void *c)
{
	return ((const struct contract *)c)->scripts.n > 0;
}

static bool contract_has_limits(const void *c)
{
	return ((const struct contract *)c)->limits.given;
}

static_assert(offsetof(struct contract_script, text) == 0, "a script is read as a text");
static_assert(offsetof(struct tier, name) == 0, "a tier is read as a text");

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses,bugprone-sizeof-expression): arguments name members */
#define OF struct contract_scripts
static const struct row scripts_rows[] = {
	{ "milliseconds", ROW_NUMBER, ONE(ms), REQUIRED, RANGE(SCRIPT_MIN_MS, SCRIPT_MAX_MS) },
	{ "kilobytes", ROW_NUMBER, ONE(kilobytes), REQUIRED,
		RANGE(SCRIPT_MIN_KILOBYTES, SCRIPT_MAX_KILOBYTES) },
	{ "scripts", ROW_TEXT, LIST(at, n, SCRIPT_MAX), REQUIRED, .max = SCRIPT_MAX_BYTES },
	{ 0 } };
static const struct form scripts_form = { scripts_rows, sizeof(OF), scripts_finish };
#undef OF

#define OF struct contract_operation
static const struct row operation_rows[] = {
	{ "method", ROW_WORD, ONE(method), WORDS(methods, "the name of an HTTP method"),
		.is_written = operation_has_usual_method },
	{ "otherMethod", ROW_NUMBER, ONE(other_method), RANGE(METHOD_OTHER << 1, METHOD_ALL) },
	{ "needsListing", ROW_FLAG, ONE(needs_listing) },
	{ "id", ROW_TEXT, ONE(id), REQUIRED },
	{ "route", ROW_TEXT, ONE(route) },
	{ "backends", ROW_TEXT, ALL(backends, 2 * CONTRACT_MAX_TARGETS) },
	{ "secured", ROW_FLAG, ONE(secured), REQUIRED },
	{ "refused", ROW_FLAG, ONE(is_refused) },
	{ "reachesStricterMethod", ROW_FLAG, ONE(reaches_stricter_method) },
	{ "identifyCallers", ROW_FLAG, ONE(identifies_callers) },
	{ "signIn", ROW_WORD, ONE(sign_in), WORDS(sign_ins, "required or skipped") },
	{ "ending", ROW_NUMBER, ONE(ending), RANGE(1, PATH_ENDS_BARE | PATH_ENDS_IN_SLASH) },
	{ "optional", ROW_FLAG, ONE(optional) },
	{ "issuers", ROW_INDEX, ISSUERS, REQUIRED },
	{ "schemes", ROW_INDEX, SCHEMES },
	{ "ruleSecurity", ROW_FLAG, ONE(has_rule_security) },
	{ "keyLocations", ROW_INDEX, LIST(key_locations, n_key_locations, CONTRACT_MAX_KEY_LOCATIONS),
		INDEX(key_locations, n_key_locations, "key location") },
	{ "sourceRanges", ROW_REFERENCE, ONE(source_ranges),
		INTO(operation_ranges, n_operation_ranges, "set of ranges") },
	{ "respond", ROW_REFERENCE, ONE(fixed_response),
		INTO(fixed_responses, n_fixed_responses, "fixed response") },
	{ "redirectTemplate", ROW_TEXT, ONE(redirect_template) },
	{ "keyToo", ROW_FLAG, ONE(key_too) },
	{ "scopes", ROW_TEXT, LIST(scopes, n_scopes, CONTRACT_MAX_SCOPES), REQUIRED,
		VALID(text_is_scope, "words") },
	{ "allScopes", ROW_FLAG, ONE(all_scopes) },
	{ "ruleScopes", ROW_FLAG, ONE(has_rule_scopes) },
	{ "claims", ROW_OBJECT, CLAIMS },
	{ "security", ROW_OBJECT, LIST(requirements, n_requirements, CONTRACT_MAX_REQUIREMENTS),
		.form = &requirement_form, .is_written = operation_lists_requirements },
	{ "endpoint", ROW_INDEX, ONE(endpoint), INDEX(endpoints, n_endpoints, "endpoint") },
	{ "sandbox", ROW_INDEX, ONE(sandbox), INDEX(endpoints, n_endpoints, "endpoint") },
	{ "tier", ROW_TEXT, ONE(tier.name) },
	{ "rateLimits", ROW_TEXT, ALL(rate_limits, LIMITS_MAX_LISTED) },
	{ "requestHook", ROW_REFERENCE, ONE(hooks.request), A_SCRIPT },
	{ "responseHook", ROW_REFERENCE, ONE(hooks.response), A_SCRIPT },
	{ "requestValidation", ROW_WORD, ONE(validation.requests),
		WORDS(validation_levels, "report or enforce") },
	{ "responseValidation", ROW_WORD, ONE(validation.responses),
		WORDS(validation_levels, "report or enforce") },
	{ "readOnly", ROW_WORD, ONE(validation.read_only),
		WORDS(read_only_modes, "refuse or allow") },
	{ "parameters", ROW_OBJECT, LIST(parameters, n_parameters, PARAMETERS_MAX),
		.form = &parameter_form, SHARED },
	{ "request", ROW_POINTER, ONE(request), .form = &request_form, SHARED },
	{ "responses", ROW_OBJECT, LIST(answers, n_answers, BODY_MAX_ANSWERS),
		.form = &response_form, SHARED },
	{ "examples", ROW_OBJECT, LIST(examples, n_examples, MOCK_MAX_EXAMPLES), .not_empty = true,
		.form = &example_form, SHARED },
	{ "timeoutMs", ROW_NUMBER, ONE(timeout_ms), RANGE(1, DAY_MS) },
	{ "attempts", ROW_NUMBER, ONE(attempts), RANGE(1, CONTRACT_MAX_RETRIES + 1) },
	{ "maxBodyBytes", ROW_NUMBER, ONE(max_body_bytes), RANGE(1, 1LL << 50) },
	{ "backendPath", ROW_POINTER, ONE(backend_path), .form = &backend_path_form },
	{ "rivals", ROW_POINTER, ONE(rivals), .form = &rivals_form },
	{ "traffic", ROW_REFERENCE, ONE(own_traffic),
		INTO(operation_traffic, n_operation_traffic, "set of traffic settings") },
	{ 0 } };
const struct form operation_form = { operation_rows, sizeof(OF), operation_finish };
#undef OF

#define OF struct contract_fallback
static const struct row fallback_rows[] = {
	{ "path", ROW_NUMBER, ONE(path), REQUIRED, RANGE(0, UINT32_MAX) },
	{ "methods", ROW_NUMBER, ONE(methods), REQUIRED, RANGE(1, METHOD_ALL) },
	{ 0 } };
static const struct form fallback_form = { fallback_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_path
static const struct row path_rows[] = {
	{ "template", ROW_TEXT, ONE(template), REQUIRED },
	{ "ending", ROW_NUMBER, ONE(ending), RANGE(1, PATH_ENDS_BARE | PATH_ENDS_IN_SLASH) },
	{ "spanning", ROW_NUMBER, ONE(spanning), RANGE(1, CONTRACT_MAX_SEGMENTS) },
	{ "matrix", ROW_NUMBER, ONE(matrix), RANGE(1, UINT32_MAX) },
	{ "operations", ROW_OBJECT, LIST(operations, n_operations, CONTRACT_MAX_OPERATIONS),
		REQUIRED, .form = &operation_form },
	{ "hidden", ROW_NUMBER, ONE(hidden), RANGE(1, METHOD_ALL) },
	{ "route", ROW_FLAG, ONE(is_route) },
	{ "bareMethods", ROW_NUMBER, ONE(bare_methods), RANGE(1, METHOD_ALL) },
	{ "othersAreLike", ROW_NUMBER, ONE(others_are_like), RANGE(1, METHOD_QUERY) },
	{ "fallbacks", ROW_OBJECT, LIST(fallbacks, n_fallbacks, CONTRACT_MAX_ROUTES), .form = &fallback_form },
	{ "backends", ROW_TEXT, ALL(backends, MAX_ENDPOINTS) },
	{ 0 } };
static const struct form path_form = { path_rows, sizeof(OF), path_finish };
#undef OF

#define A_LIST_ITEM .max = 512, VALID(text_is_list_item, "strings without spaces and commas")
#define OF struct contract_cors
static const struct row cors_rows[] = {
	{ "origins", ROW_TEXT, ALL(origins, CONTRACT_MAX_CORS), NOT_EMPTY, A_LIST_ITEM },
	{ "methods", ROW_TEXT, ALL(methods, CONTRACT_MAX_CORS), NOT_EMPTY, A_LIST_ITEM },
	{ "headers", ROW_TEXT, ALL(headers, CONTRACT_MAX_CORS), NOT_EMPTY, A_LIST_ITEM },
	{ "declaredHeaders", ROW_TEXT, ALL(declared, PARAMETERS_MAX), A_LIST_ITEM },
	{ "credentials", ROW_FLAG, ONE(credentials), REQUIRED },
	{ "exposed", ROW_TEXT, ALL(exposed, CONTRACT_MAX_CORS), A_LIST_ITEM },
	{ "maxAgeSeconds", ROW_NUMBER, ONE(max_age_s), RANGE(0, CONTRACT_MAX_CORS_AGE_S), .absent = -1 },
	{ 0 } };
static const struct form cors_form = { cors_rows, sizeof(OF), cors_finish };
#undef OF

/* An API has these rows among its own, so `in` leads to its struct contract_traffic. */
#define TRAFFIC_ROWS(in) \
	{ "requestHeaders", ROW_POINTER, ONE(in request_headers), .form = &request_headers_form }, \
	{ "responseHeaders", ROW_POINTER, ONE(in response_headers), .form = &response_headers_form }, \
	{ "cacheSeconds", ROW_NUMBER, ONE(in cache_s), RANGE(1, CONTRACT_MAX_CACHE_SECONDS) }, \
	{ "bufferRequests", ROW_TOGGLE, ONE(in buffer_requests) }, \
	{ "compression", ROW_FLAG, ONE(in compresses) }, \
	{ "rewriteRedirects", ROW_WORD, ONE(in redirects), WORDS(redirect_rewritings, "all or none") }, \
	{ "forwardToken", ROW_FLAG, ONE(in forwards_token) }, \
	{ "preserveHost", ROW_TOGGLE, ONE(in preserve_host) }, \
	{ "rewriteCookiePaths", ROW_FLAG, ONE(in rewrites_cookie_paths) }

#define OF struct contract_traffic
static const struct row traffic_rows[] = {
	TRAFFIC_ROWS(),
	{ "replacesCors", ROW_FLAG, ONE(replaces_cors) },
	{ "cors", ROW_POINTER, ONE(cors), .form = &cors_form, .is_written = traffic_has_own_cors },
	{ "retryCodes", ROW_NUMBER, ALL(retry_codes, CONTRACT_MAX_CODES), RANGE(100, 599) },
	{ 0 } };
const struct form traffic_form = { traffic_rows, sizeof(OF), traffic_finish };
#undef OF

#define OF struct contract_api
static const struct row api_rows[] = {
	{ "title", ROW_TEXT, ONE(title), REQUIRED },
	{ "version", ROW_TEXT, ONE(version), REQUIRED },
	{ "basePath", ROW_TEXT, ONE(base_path), REQUIRED },
	{ "hosts", ROW_TEXT, ALL(hosts, MAX_HOSTS), .max = MAX_HOST_BYTES },
	{ "authHeader", ROW_TEXT, ONE(auth_header), REQUIRED, .max = 128, A_HEADER },
	{ "authScheme", ROW_TEXT, ONE(auth_scheme), .max = 128 },
	{ "tokenCookie", ROW_TEXT, ONE(token_cookie), .max = 128 },
	{ "tokenQuery", ROW_TEXT, ONE(token_query), .max = 128 },
	{ "otherMethods", ROW_TEXT, ALL(other_methods, CONTRACT_MAX_OTHER_METHODS),
		VALID(text_is_method, "names of methods") },
	{ "backendKeys", ROW_OBJECT, LIST(backend_keys, n_backend_keys, CONTRACT_MAX_OPERATIONS),
		.form = &key_location_form },
	{ "forwarded", ROW_TEXT, ALL(forwarded, CONTRACT_MAX_ISSUERS + CONTRACT_MAX_SCHEMES) },
	{ "authorization", ROW_POINTER, ONE(authorization), .form = &authorization_form },
	{ "secondAuthorization", ROW_POINTER, ONE(second_authorization), .form = &authorization_form },
	{ "cors", ROW_POINTER, ONE(traffic.cors), .form = &cors_form },
	{ "tier", ROW_TEXT, ONE(tier.name) },
	{ "rateLimits", ROW_TEXT, ALL(rate_limits, LIMITS_MAX_OF_API) },
	{ "replacesDefaultLimits", ROW_FLAG, ONE(replaces_default_limits) },
	{ "skipsCallerLimit", ROW_FLAG, ONE(skips_caller_limit) },
	{ "skipsAddressLimit", ROW_FLAG, ONE(skips_address_limit) },
	{ "hasOnlyRoutes", ROW_FLAG, ONE(has_only_routes) },
	{ "hasPartialDocument", ROW_FLAG, ONE(has_partial_document) },
	{ "forwardsHealth", ROW_FLAG, ONE(forwards_health) },
	{ "cost", ROW_WORD, ONE(cost), WORDS(cost_places, "llm or header") },
	{ "costHeader", ROW_TEXT, ONE(cost_header), .max = 128, A_HEADER },
	{ "transports", ROW_WORD, ONE(transport.only), WORDS(transports, "http or https") },
	{ "mutualSsl", ROW_WORD, ONE(transport.client_cert),
		WORDS(client_certs, "optional or mandatory") },
	{ "requestHook", ROW_REFERENCE, ONE(hooks.request), A_SCRIPT },
	{ "responseHook", ROW_REFERENCE, ONE(hooks.response), A_SCRIPT },
	{ "requestValidation", ROW_WORD, ONE(validation.requests),
		WORDS(validation_levels, "report or enforce") },
	{ "responseValidation", ROW_WORD, ONE(validation.responses),
		WORDS(validation_levels, "report or enforce") },
	{ "readOnly", ROW_WORD, ONE(validation.read_only),
		WORDS(read_only_modes, "refuse or allow") },
	{ "sourceRanges", ROW_POINTER, ONE(source_ranges), .form = &source_ranges_form },
	{ "errors", ROW_WORD, ONE(errors), WORDS(error_formats, "problem") },
	{ "errorBody", ROW_TEXT, ONE(error_body) },
	{ "encodedSlashes", ROW_FLAG, ONE(allows_encoded_slashes) },
	{ "noSlashesForServices", ROW_FLAG, ONE(has_slashes_by_default) },
	{ "encodedSemicolons", ROW_FLAG, ONE(allows_encoded_semicolons) },
	{ "mergeSlashes", ROW_FLAG, ONE(merges_slashes) },
	TRAFFIC_ROWS(traffic.),
	{ "mcp", ROW_POINTER, ONE(mcp), .form = &mcp_form },
	{ "paths", ROW_OBJECT, LIST(paths, n_paths, CONTRACT_MAX_OPERATIONS), NOT_EMPTY,
		.form = &path_form },
	{ 0 } };
static const struct form api_form = { api_rows, sizeof(OF), api_finish };
#undef OF

#define OF struct contract
static const struct row settings_rows[] = {
	{ "clockSkewSeconds", ROW_NUMBER, ONE(clock_skew_s), REQUIRED, RANGE(0, 3600) },
	{ "removeAuthHeader", ROW_FLAG, ONE(remove_auth_header), REQUIRED },
	{ "verifyHostname", ROW_FLAG, ONE(verify_hostname), REQUIRED },
	{ "jwtHeader", ROW_TEXT, ONE(jwt_header), REQUIRED },
	{ "maxUriBytes", ROW_NUMBER, ONE(max_uri_bytes), REQUIRED, RANGE(64, 1 << 20) },
	{ "maxHeaderBytes", ROW_NUMBER, ONE(max_header_bytes), REQUIRED, RANGE(1024, 1 << 20) },
	{ "maxBodyBytes", ROW_NUMBER, ONE(max_body_bytes), REQUIRED, RANGE(-1, 1LL << 50) },
	{ "tokenCacheEntries", ROW_NUMBER, ONE(token_cache_entries), REQUIRED, RANGE(0, 1 << 20) },
	{ "httpPort", ROW_NUMBER, ONE(http_port), REQUIRED, RANGE(1, UINT16_MAX) },
	{ "httpsPort", ROW_NUMBER, ONE(https_port), REQUIRED, RANGE(1, UINT16_MAX) },
	{ "metricsPort", ROW_NUMBER, ONE(metrics_port), REQUIRED, RANGE(1, UINT16_MAX) },
	{ "tokenPort", ROW_NUMBER, ONE(token_port), RANGE(1, UINT16_MAX) },
	{ "http2", ROW_FLAG, ONE(http2), REQUIRED },
	{ "limitHeaders", ROW_FLAG, ONE(limit_headers) },
	{ "tokenCacheSeconds", ROW_NUMBER, ONE(token_cache_s), RANGE(0, DAY_S),
		.absent = TOKEN_CACHE_S },
	{ 0 } };
static const struct form settings_form = { settings_rows, sizeof(OF), NULL };
#undef OF

/* The top level of a contract. Rows are read in order, so a list must come before the rows that
 * refer to its elements. */
#define OF struct contract
static const struct row contract_rows[] = {
	{ "version", ROW_NUMBER, ONE(version), REQUIRED,
		RANGE(CONTRACT_VERSION, CONTRACT_VERSION) },
	{ "settings", ROW_OBJECT, REQUIRED, .form = &settings_form },
	{ "issuers", ROW_OBJECT, LIST(issuers, n_issuers, CONTRACT_MAX_ISSUERS), REQUIRED,
		.form = &issuer_form },
	{ "schemes", ROW_OBJECT, LIST(schemes, n_schemes, CONTRACT_MAX_SCHEMES),
		.form = &scheme_form },
	{ "endpoints", ROW_OBJECT, LIST(endpoints, n_endpoints, MAX_ENDPOINTS), REQUIRED,
		.form = &endpoint_form },
	{ "keyLocations", ROW_OBJECT, LIST(key_locations, n_key_locations, MAX_KEY_LOCATIONS),
		.form = &key_location_form },
	{ "operationRanges", ROW_OBJECT,
		LIST(operation_ranges, n_operation_ranges, CONTRACT_MAX_OPERATIONS),
		.form = &source_ranges_form },
	{ "fixedResponses", ROW_OBJECT,
		LIST(fixed_responses, n_fixed_responses, CONTRACT_MAX_OPERATIONS),
		.form = &example_form },
	{ "operationTraffic", ROW_OBJECT,
		LIST(operation_traffic, n_operation_traffic, CONTRACT_MAX_OPERATIONS),
		.form = &traffic_form },
	{ "trust", ROW_TEXT, ALL(trust, CONTRACT_MAX_TRUST), .max = JSON_MAX_TEXT },
	{ "hooks", ROW_OBJECT, ONE(scripts), .form = &scripts_form,
		.is_written = contract_has_hooks },
	{ "schemas", ROW_CUSTOM, LIST(schemas, n_schemas, SCHEMA_MAX_ENTRIES),
		.read = body_schema_read, .write = body_schema_write, SHARED },
	{ "backendJwt", ROW_POINTER, ONE(assertion), .form = &assertion_form },
	{ "limits", ROW_OBJECT, ONE(limits), .form = &limits_form,
		.is_written = contract_has_limits },
	{ "apis", ROW_OBJECT, LIST(apis, n_apis, CONTRACT_MAX_APIS), REQUIRED, .form = &api_form },
	{ 0 } };
const struct form contract_form = { contract_rows, sizeof(OF), contract_finish };
#undef OF

/* NOLINTEND(bugprone-macro-parentheses,bugprone-sizeof-expression) */
/* clang-format on */
