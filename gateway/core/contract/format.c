/* Defines the JSON format of a contract, the gateway's compiled configuration. A `form` describes
 * one struct, and each of its rows maps a JSON field to a member. The same tables are used for
 * reading and for writing. */
#include "gateway/core/contract/format.h"

#include <string.h>

#include "gateway/core/auth/authorization.h"
#include "gateway/core/auth/backend_jwt.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/source_ranges.h"
#include "gateway/core/mcp/tool.h"
#include "gateway/core/mock.h"
#include "gateway/core/validate/body.h"
#include "gateway/core/validate/parameter.h"
#include "gateway/schema/schema.h"
#include "lib/json/json.h"

enum {
	MAX_PEM = 16 * 1024,
	MAX_ENDPOINTS = 2 * CONTRACT_MAX_OPERATIONS,
	MAX_KEY_LOCATIONS = CONTRACT_MAX_APIS * CONTRACT_MAX_KEY_LOCATIONS,
	DAY_S = 24 * 3600,
	DAY_MS = DAY_S * 1000,
	YEAR_S = 365 * DAY_S,
};
#define YEAR_9999 INT64_C(253402300799)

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
static const char *const scheme_types[] = { "basic", "oauth", "apikey" };
static const char *const key_places[] = { NULL, "header", "query", "cookie" };
static const char *const transports[] = { NULL, "http", "https" };
static const char *const validation_levels[] = { NULL, "report", "enforce" };
static const char *const read_only_modes[] = { NULL, "refuse", "allow" };
static const char *const client_certs[] = { NULL, "optional", "mandatory" };
static const char *const error_formats[] = { NULL, "problem" };
static const char *const authorization_protocols[] = { NULL, "forward" };
static const char *const sign_ins[] = { NULL, "required", "skipped" };
static const char *const mcp_outputs[] = { NULL, "object", "wrapped" };
static const char *const limit_pers[] = { NULL, "claim", "header", "address" };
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

const char *scheme_type_name(enum scheme_type t)
{
	return scheme_types[t];
}

static bool text_is_file_name(const char *name)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._";

	return *name && *name != '.' && name[strspn(name, letters)] == '\0';
}

static bool text_is_scope(const char *text)
{
	return *text && !strchr(text, ' ');
}

static bool text_is_list_item(const char *text)
{
	return *text && span_is_printable(span_of(text)) && !strchr(text, ',');
}

static bool text_is_header_value(const char *text)
{
	return header_value_is_exact(span_of(text));
}

static bool limit_has_addresses(const void *limit)
{
	return ((const struct limit *)limit)->address_first != NULL;
}

static bool operation_lists_requirements(const void *object)
{
	const struct contract_operation *op = object;

	return op->n_requirements > 0 && !op->has_derived_requirements;
}

static bool contract_has_hooks(const void *c)
{
	return ((const struct contract *)c)->scripts.n > 0;
}

static bool contract_has_limits(const void *c)
{
	return ((const struct contract *)c)->limits.given;
}

_Static_assert(offsetof(struct contract_script, text) == 0, "a script is read as a text");
_Static_assert(offsetof(struct tier, name) == 0, "a tier is read as a text");

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses,bugprone-sizeof-expression): arguments name members */
/* Each table defines OF as the struct that its rows describe. A row has the JSON key, the type, and
 * then these macros:
 *
 * ONE names the member that stores a single value. LIST names an array, its count and its maximum
 * length, and ALL does the same for a struct with `at` and `n`.
 *
 * RANGE, WORDS and VALID restrict a number, an enum and a text. INTO and INDEX mark a number that
 * refers to an element of a top-level list. SHARED lets several loaded contracts use one copy of an
 * equal value. */
#define ONE(member) .offset = offsetof(OF, member), .size = sizeof(((OF *)0)->member)
#define LIST(member, count, limit) .offset = offsetof(OF, member), \
	.size = sizeof(*((OF *)0)->member), .most = (limit), .count_offset = offsetof(OF, count)
#define ALL(member, limit) LIST(member.at, member.n, limit)
#define REQUIRED .required = true
#define SHARED .is_shared = true
#define NOT_EMPTY REQUIRED, .not_empty = true
#define RANGE(least, greatest) .min = (least), .max = (greatest)
#define WORDS(list, text) .words = (list), .max = ARRAY_LEN(list), .expected = (text)
#define VALID(function, text) .is_valid = (function), .expected = (text)
#define INTO(list, count, what) .list_offset = offsetof(struct contract, list), \
	.list_count_offset = offsetof(struct contract, count), \
	.list_size = sizeof(*((struct contract *)0)->list), \
	.expected = "the number of an existing " what
#define INDEX(list, count, what) INTO(list, count, what), .absent = -1
#define POLICIES(which) LIST(lists[which], n[which], LIMITS_MAX), .form = &limit_form
#define ISSUERS LIST(issuers, n_issuers, CONTRACT_MAX_ISSUERS), INDEX(issuers, n_issuers, "issuer")
#define SCHEMES LIST(schemes, n_schemes, CONTRACT_MAX_SCHEMES), INDEX(schemes, n_schemes, "scheme")
#define CLAIMS ALL(claims, CLAIM_RULES_MAX), .form = &claim_rule_form
#define A_SCRIPT INTO(scripts.at, scripts.n, "script")
#define A_HEADER VALID(header_name_is_lower, "a header name in lower case")
#define A_LIST_ITEM .max = 512, VALID(text_is_list_item, "strings without spaces and commas")

#define OF struct contract_key
static const struct row key_rows[] = {
	{ "id", ROW_TEXT, ONE(id), REQUIRED },
	{ "pem", ROW_TEXT, ONE(pem), REQUIRED, .max = MAX_PEM },
	{ "notBefore", ROW_NUMBER, ONE(not_before), REQUIRED, RANGE(-YEAR_9999, YEAR_9999) },
	{ "notAfter", ROW_NUMBER, ONE(not_after), REQUIRED, RANGE(-YEAR_9999, YEAR_9999) },
	{ 0 } };
static const struct form key_form = { key_rows, sizeof(OF), key_finish };
#undef OF

#define OF struct contract_issuer
static const struct row issuer_rows[] = {
	{ "keys", ROW_OBJECT, LIST(keys, n_keys, CONTRACT_MAX_KEYS), REQUIRED, .form = &key_form },
	{ "security", ROW_TEXT, ONE(security), REQUIRED },
	{ "issuer", ROW_TEXT, ONE(issuer), REQUIRED },
	{ "audience", ROW_TEXT, ONE(audience) },
	{ "validateSubscription", ROW_FLAG, ONE(validate_subscription), REQUIRED },
	{ "jwksUrl", ROW_TEXT, ONE(jwks_url) },
	{ "discovery", ROW_FLAG, ONE(uses_discovery) },
	{ "jwksCa", ROW_TEXT, ONE(jwks_ca), .max = MAX_PEM },
	{ "claims", ROW_OBJECT, CLAIMS },
	{ "scopePrefix", ROW_TEXT, ONE(scope_prefix), VALID(text_is_scope, "a word") },
	{ "deny", ROW_FLAG, ONE(needs_deny_list) },
	{ "onlyInRules", ROW_FLAG, ONE(is_only_in_rules) },
	{ 0 } };
static const struct form issuer_form = { issuer_rows, sizeof(OF), issuer_finish };
#undef OF

#define OF struct contract_scheme
static const struct row scheme_rows[] = {
	{ "type", ROW_WORD, ONE(type), REQUIRED, WORDS(scheme_types, "basic, oauth or apikey") },
	{ "security", ROW_TEXT, ONE(security), REQUIRED, .max = 253,
		VALID(text_is_file_name, "a name of letters, digits, \"-\", \"_\" and \".\"") },
	{ "url", ROW_TEXT, ONE(key_manager.url) },
	{ "exactUrl", ROW_FLAG, ONE(has_exact_url) },
	{ "soap", ROW_FLAG, ONE(is_soap) },
	{ "audience", ROW_TEXT, ONE(audience) },
	{ "in", ROW_WORD, ONE(in), WORDS(key_places, "header, query or cookie") },
	{ "name", ROW_TEXT, ONE(name), .max = 128 },
	{ "cookie", ROW_TEXT, ONE(cookie), .max = 128 },
	{ "consumers", ROW_FLAG, ONE(has_consumers) },
	{ "onlyInRules", ROW_FLAG, ONE(is_only_in_rules) },
	{ 0 } };
static const struct form scheme_form = { scheme_rows, sizeof(OF), scheme_finish };
#undef OF

#define OF struct key_location
static const struct row key_location_rows[] = {
	{ "in", ROW_WORD, ONE(in), REQUIRED, WORDS(key_places, "header, query or cookie") },
	{ "name", ROW_TEXT, ONE(name), REQUIRED, .max = 128 },
	{ "cookie", ROW_TEXT, ONE(cookie), .max = 128 },
	{ 0 } };
static const struct form key_location_form = { key_location_rows, sizeof(OF), key_location_finish };
#undef OF

#define OF struct contract_breaker
static const struct row breaker_rows[] = {
	{ "windowMs", ROW_NUMBER, ONE(window_ms), REQUIRED, RANGE(1, DAY_MS) },
	{ "bucketMs", ROW_NUMBER, ONE(bucket_ms), REQUIRED, RANGE(1, DAY_MS) },
	{ "volume", ROW_NUMBER, ONE(volume), REQUIRED, RANGE(1, 1000000) },
	{ "percent", ROW_NUMBER, ONE(percent), REQUIRED, RANGE(0, 100) },
	{ "resetMs", ROW_NUMBER, ONE(reset_ms), REQUIRED, RANGE(1, DAY_MS) },
	{ "codes", ROW_NUMBER, ALL(codes, CONTRACT_MAX_CODES), RANGE(100, 599) },
	{ 0 } };
static const struct form breaker_form = { breaker_rows, sizeof(OF), breaker_finish };
#undef OF

#define OF struct contract_ejection
static const struct row ejection_rows[] = {
	{ "failures", ROW_NUMBER, ONE(failures), REQUIRED, RANGE(1, CONTRACT_MAX_FAILURES) },
	{ "seconds", ROW_NUMBER, ONE(seconds), REQUIRED, RANGE(1, CONTRACT_MAX_EJECTION_S) },
	{ 0 } };
static const struct form ejection_form = { ejection_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_affinity
static const struct row affinity_rows[] = {
	{ "per", ROW_WORD, ONE(per), WORDS(limit_pers, "claim, header or address") },
	{ "name", ROW_TEXT, ONE(name) },
	{ "list", ROW_TEXT, ONE(list), REQUIRED },
	{ 0 } };
static const struct form affinity_form = { affinity_rows, sizeof(OF), affinity_finish };
#undef OF

#define OF struct contract_when
static const struct row when_rows[] = {
	{ "url", ROW_NUMBER, ONE(url), REQUIRED, RANGE(0, CONTRACT_MAX_TARGETS - 1) },
	{ "header", ROW_TEXT, ONE(header), REQUIRED, A_HEADER },
	{ "value", ROW_TEXT, ONE(value) },
	{ 0 } };
static const struct form when_form = { when_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_endpoint
static const struct row endpoint_rows[] = {
	{ "name", ROW_TEXT, ONE(name) },
	{ "url", ROW_TEXT, ONE(first_url), REQUIRED },
	{ "further", ROW_TEXT, ALL(further_urls, CONTRACT_MAX_TARGETS - 1) },
	{ "weights", ROW_NUMBER, LIST(weights, n_weights, CONTRACT_MAX_TARGETS),
		RANGE(0, CONTRACT_MAX_WEIGHT) },
	{ "when", ROW_OBJECT, LIST(whens, n_whens, CONTRACT_MAX_TARGETS), .form = &when_form },
	{ "failover", ROW_FLAG, ONE(failover) },
	{ "timeoutMs", ROW_NUMBER, ONE(timeout_ms), RANGE(1, DAY_MS) },
	{ "retries", ROW_NUMBER, ONE(retries), RANGE(0, CONTRACT_MAX_RETRIES) },
	{ "retryCodes", ROW_NUMBER, ALL(retry_codes, CONTRACT_MAX_CODES), RANGE(100, 599) },
	{ "breaker", ROW_POINTER, ONE(breaker), .form = &breaker_form },
	{ "ejection", ROW_POINTER, ONE(ejection), .form = &ejection_form },
	{ "affinity", ROW_POINTER, ONE(affinity), .form = &affinity_form },
	{ "username", ROW_TEXT, ONE(username) },
	{ "password", ROW_TEXT, ONE(password) },
	{ "scheme", ROW_REFERENCE, ONE(key_manager), INTO(schemes, n_schemes, "scheme") },
	{ 0 } };
const struct form endpoint_form = { endpoint_rows, sizeof(OF), endpoint_finish };
#undef OF

#define OF struct contract_scripts
static const struct row scripts_rows[] = {
	{ "milliseconds", ROW_NUMBER, ONE(ms), REQUIRED, RANGE(SCRIPT_MIN_MS, SCRIPT_MAX_MS) },
	{ "kilobytes", ROW_NUMBER, ONE(kilobytes), REQUIRED,
		RANGE(SCRIPT_MIN_KILOBYTES, SCRIPT_MAX_KILOBYTES) },
	{ "scripts", ROW_TEXT, LIST(at, n, SCRIPT_MAX), REQUIRED, .max = SCRIPT_MAX_BYTES },
	{ 0 } };
static const struct form scripts_form = { scripts_rows, sizeof(OF), scripts_finish };
#undef OF

#define OF struct contract_assertion
static const struct row assertion_rows[] = {
	{ "issuer", ROW_TEXT, ONE(issuer), REQUIRED },
	{ "audience", ROW_TEXT, ALL(audience, ASSERTION_MAX_WORDS), REQUIRED },
	{ "dialect", ROW_TEXT, ONE(dialect), REQUIRED },
	{ "restricted", ROW_TEXT, ALL(restricted, ASSERTION_MAX_WORDS), REQUIRED },
	{ "seconds", ROW_NUMBER, ONE(lifetime_s), REQUIRED,
		RANGE(ASSERTION_MIN_S, ASSERTION_MAX_S) },
	{ 0 } };
const struct form assertion_form = { assertion_rows, sizeof(OF), NULL };
#undef OF

#define OF struct limit_override
static const struct row override_rows[] = {
	{ "value", ROW_TEXT, ONE(value), REQUIRED },
	{ "count", ROW_NUMBER, ONE(count), REQUIRED, RANGE(1, INT64_MAX) },
	{ "cost", ROW_NUMBER, ONE(cost), RANGE(1, INT64_MAX) },
	{ 0 } };
static const struct form override_form = { override_rows, sizeof(OF), NULL };
#undef OF

#define OF struct limit
static const struct row limit_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "count", ROW_NUMBER, ONE(count), REQUIRED, RANGE(1, INT64_MAX) },
	{ "unitSeconds", ROW_NUMBER, ONE(unit_s), REQUIRED, RANGE(1, YEAR_S) },
	{ "units", ROW_NUMBER, ONE(units), REQUIRED, RANGE(1, INT32_MAX) },
	{ "overQuota", ROW_FLAG, ONE(over_quota), REQUIRED },
	{ "bytes", ROW_NUMBER, ONE(bytes), RANGE(1, INT64_MAX) },
	{ "countsCost", ROW_FLAG, ONE(counts_cost) },
	{ "header", ROW_TEXT, ONE(header), A_HEADER },
	{ "headerValue", ROW_TEXT, ONE(header_value) },
	{ "addressFirst", ROW_TEXT, ONE(address_first) },
	{ "addressLast", ROW_TEXT, ONE(address_last) },
	{ "addressNot", ROW_FLAG, ONE(address_not), .is_written = limit_has_addresses },
	{ "claim", ROW_TEXT, ONE(claim) },
	{ "claimValue", ROW_TEXT, ONE(claim_value) },
	{ "per", ROW_WORD, ONE(per), WORDS(limit_pers, "claim, header or address") },
	{ "perName", ROW_TEXT, ONE(per_name) },
	{ "overrides", ROW_OBJECT, LIST(overrides, n_overrides, LIMIT_MAX_OVERRIDES),
		.form = &override_form },
	{ 0 } };
static const struct form limit_form = { limit_rows, sizeof(OF), limit_finish };
#undef OF

#define OF struct limits
static const struct row limits_rows[] = {
	{ "resource", ROW_OBJECT, POLICIES(LIMIT_RESOURCE), REQUIRED },
	{ "application", ROW_OBJECT, POLICIES(LIMIT_APPLICATION), REQUIRED },
	{ "subscription", ROW_OBJECT, POLICIES(LIMIT_SUBSCRIPTION), REQUIRED },
	{ 0 } };
static const struct form limits_form = { limits_rows, sizeof(OF), limits_finish };
#undef OF

#define OF struct contract_parameter
static const struct row parameter_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "in", ROW_WORD, ONE(in), REQUIRED, WORDS(parameter_in_names, "a location") },
	{ "style", ROW_WORD, ONE(style), REQUIRED, WORDS(style_names, "a style") },
	{ "explode", ROW_FLAG, ONE(explode) },
	{ "required", ROW_FLAG, ONE(required) },
	{ "allowEmpty", ROW_FLAG, ONE(allows_empty) },
	{ "schema", ROW_INDEX, ONE(schema), INDEX(schemas, n_schemas, "schema") },
	{ "segment", ROW_NUMBER, ONE(segment), RANGE(0, CONTRACT_MAX_SEGMENTS) },
	{ "slot", ROW_NUMBER, ONE(slot), RANGE(0, CONTRACT_MAX_TEXT) },
	{ "parts", ROW_NUMBER, ONE(n_parts), RANGE(0, PARAMETERS_MAX_ADJACENT) },
	{ "part", ROW_NUMBER, ONE(part), RANGE(0, PARAMETERS_MAX_ADJACENT - 1) },
	{ "variant", ROW_NUMBER, ONE(variant), RANGE(0, CONTRACT_MAX_OPERATIONS) },
	{ 0 } };
static const struct form parameter_form = { parameter_rows, sizeof(OF), parameter_finish };
#undef OF

#define OF struct contract_encoding
static const struct row encoding_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "style", ROW_WORD, ONE(style), WORDS(style_names, "a style") },
	{ "explode", ROW_FLAG, ONE(explode) },
	{ "allowEmpty", ROW_FLAG, ONE(allows_empty) },
	{ "contentType", ROW_TEXT, ONE(types) },
	{ 0 } };
static const struct form encoding_form = { encoding_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_media
static const struct row media_rows[] = {
	{ "type", ROW_TEXT, ONE(type), REQUIRED,
		VALID(body_type_ok, "a media type in lower case, without parameters") },
	{ "schema", ROW_INDEX, ONE(schema), INDEX(schemas, n_schemas, "schema") },
	{ "json", ROW_FLAG, ONE(is_json) },
	{ "encodings", ROW_OBJECT, LIST(encodings, n_encodings, MEDIA_MAX_ENCODINGS),
		.form = &encoding_form },
	{ 0 } };
static const struct form media_form = { media_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_body
static const struct row request_rows[] = {
	{ "required", ROW_FLAG, ONE(required), REQUIRED },
	{ "types", ROW_OBJECT, LIST(types, n_types, BODY_MAX_TYPES), REQUIRED,
		.form = &media_form },
	{ 0 } };
static const struct form request_form = { request_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_body
static const struct row response_rows[] = {
	/* The status 0 means "default", and 4 means the range 4XX. */
	{ "status", ROW_NUMBER, ONE(status), REQUIRED, RANGE(0, 599) },
	{ "types", ROW_OBJECT, LIST(types, n_types, BODY_MAX_TYPES), REQUIRED,
		.form = &media_form },
	{ 0 } };
static const struct form response_form = { response_rows, sizeof(OF), response_finish };
#undef OF

#define OF struct answer_header
static const struct row header_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "value", ROW_TEXT, ONE(value), REQUIRED },
	{ 0 } };
static const struct form header_form = { header_rows, sizeof(OF), NULL };
#undef OF

#define OF struct header_rules
static const struct row header_rules_rows[] = {
	{ "set", ROW_OBJECT, LIST(set, n_set, HEADER_RULES_MAX), .form = &header_form },
	{ "fromClaims", ROW_OBJECT, LIST(from_claims, n_from_claims, HEADER_RULES_MAX),
		.form = &header_form },
	{ "remove", ROW_TEXT, ALL(remove, HEADER_RULES_MAX) },
	/* A locked name may come from any of the three lists above. */
	{ "locked", ROW_TEXT, ALL(locked, 3 * (size_t)HEADER_RULES_MAX) },
	{ "locksService", ROW_FLAG, ONE(locks_service) },
	{ 0 } };
static const struct form request_headers_form = { header_rules_rows, sizeof(OF),
	request_headers_finish };
static const struct form response_headers_form = { header_rules_rows, sizeof(OF),
	response_headers_finish };
#undef OF

#define OF struct source_ranges
static const struct row source_ranges_rows[] = {
	{ "allow", ROW_TEXT, ALL(allow.texts, SOURCE_RANGES_MAX) },
	{ "deny", ROW_TEXT, ALL(deny.texts, SOURCE_RANGES_MAX) },
	{ 0 } };
static const struct form source_ranges_form = { source_ranges_rows, sizeof(OF),
	source_ranges_finish };
#undef OF

#define OF struct contract_example
static const struct row example_rows[] = {
	{ "status", ROW_NUMBER, ONE(status), REQUIRED, RANGE(2, 599) },
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "type", ROW_TEXT, ONE(type), REQUIRED },
	{ "body", ROW_TEXT, ONE(body), REQUIRED, .max = MOCK_MAX_BYTES },
	{ "headers", ROW_OBJECT, LIST(headers, n_headers, MOCK_MAX_HEADERS), .form = &header_form },
	{ 0 } };
static const struct form example_form = { example_rows, sizeof(OF), example_finish };
#undef OF

#define OF struct contract_requirement
static const struct row requirement_rows[] = {
	{ "entry", ROW_NUMBER, ONE(entry), REQUIRED, RANGE(0, INT32_MAX) },
	{ "issuers", ROW_INDEX, ISSUERS },
	{ "schemes", ROW_INDEX, SCHEMES },
	{ "scopes", ROW_TEXT, ALL(scopes, CONTRACT_MAX_SCOPES), VALID(text_is_scope, "words") },
	{ 0 } };
static const struct form requirement_form = { requirement_rows, sizeof(OF), requirement_finish };
#undef OF

#define OF struct backend_path
static const struct row backend_path_rows[] = {
	{ "template", ROW_TEXT, ONE(template), REQUIRED },
	{ "lastSlash", ROW_FLAG, ONE(has_last_slash) },
	{ "sources", ROW_NUMBER, LIST(sources, n_sources, CONTRACT_MAX_SEGMENTS),
		RANGE(1, CONTRACT_MAX_SEGMENTS) },
	{ 0 } };
static const struct form backend_path_form = { backend_path_rows, sizeof(OF), backend_path_finish };
#undef OF

#define OF struct contract_path
static const struct row rival_rows[] = {
	{ "template", ROW_TEXT, ONE(template), REQUIRED },
	{ "spanning", ROW_NUMBER, ONE(spanning), RANGE(1, CONTRACT_MAX_SEGMENTS) },
	{ 0 } };
static const struct form rival_form = { rival_rows, sizeof(OF), NULL };
#undef OF

#define OF struct backend_rivals
static const struct row rivals_rows[] = {
	{ "prefix", ROW_TEXT, ONE(prefix), REQUIRED },
	{ "paths", ROW_OBJECT, LIST(paths, n_paths, BACKEND_MAX_RIVALS), NOT_EMPTY,
		.form = &rival_form },
	{ 0 } };
static const struct form rivals_form = { rivals_rows, sizeof(OF), backend_rivals_finish };
#undef OF

#define OF struct contract_operation
static const struct row operation_rows[] = {
	{ "method", ROW_WORD, ONE(method), REQUIRED, WORDS(methods, "the name of an HTTP method") },
	{ "id", ROW_TEXT, ONE(id), REQUIRED },
	{ "secured", ROW_FLAG, ONE(secured), REQUIRED },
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
	{ 0 } };
static const struct form operation_form = { operation_rows, sizeof(OF), operation_finish };
#undef OF

#define OF struct contract_path
static const struct row path_rows[] = {
	{ "template", ROW_TEXT, ONE(template), REQUIRED },
	{ "ending", ROW_NUMBER, ONE(ending), RANGE(1, PATH_ENDS_BARE | PATH_ENDS_IN_SLASH) },
	{ "spanning", ROW_NUMBER, ONE(spanning), RANGE(1, CONTRACT_MAX_SEGMENTS) },
	{ "matrix", ROW_NUMBER, ONE(matrix), RANGE(1, UINT32_MAX) },
	{ "operations", ROW_OBJECT, LIST(operations, n_operations, CONTRACT_MAX_OPERATIONS),
		REQUIRED, .form = &operation_form },
	{ "hidden", ROW_NUMBER, ONE(hidden), RANGE(1, METHOD_OTHER - 1) },
	{ 0 } };
static const struct form path_form = { path_rows, sizeof(OF), path_finish };
#undef OF

#define OF struct contract_cors
static const struct row cors_rows[] = {
	{ "origins", ROW_TEXT, ALL(origins, CONTRACT_MAX_CORS), NOT_EMPTY, A_LIST_ITEM },
	{ "methods", ROW_TEXT, ALL(methods, CONTRACT_MAX_CORS), NOT_EMPTY, A_LIST_ITEM },
	{ "headers", ROW_TEXT, ALL(headers, CONTRACT_MAX_CORS), NOT_EMPTY, A_LIST_ITEM },
	{ "credentials", ROW_FLAG, ONE(credentials), REQUIRED },
	{ "exposed", ROW_TEXT, ALL(exposed, CONTRACT_MAX_CORS), A_LIST_ITEM },
	{ "maxAgeSeconds", ROW_NUMBER, ONE(max_age_s), RANGE(0, CONTRACT_MAX_CORS_AGE_S), .absent = -1 },
	{ 0 } };
static const struct form cors_form = { cors_rows, sizeof(OF), cors_finish };
#undef OF

#define OF struct contract_authorization
static const struct row authorization_rows[] = {
	{ "url", ROW_TEXT, ONE(url), REQUIRED },
	{ "timeoutMs", ROW_NUMBER, ONE(timeout_ms), REQUIRED, RANGE(1, AUTHORIZATION_MAX_MS) },
	{ "headers", ROW_TEXT, ALL(headers, AUTHORIZATION_MAX_HEADERS), A_HEADER },
	{ "protocol", ROW_WORD, ONE(protocol), WORDS(authorization_protocols, "forward") },
	{ "responseHeaders", ROW_TEXT, ALL(response_headers, AUTHORIZATION_MAX_HEADERS), A_HEADER },
	{ "signInUrl", ROW_TEXT, ONE(sign_in_url) },
	{ 0 } };
static const struct form authorization_form = { authorization_rows, sizeof(OF),
	authorization_finish };
#undef OF

#define OF struct mcp_argument
static const struct row argument_rows[] = {
	{ "key", ROW_TEXT, ONE(key), REQUIRED, VALID(mcp_name_is_valid, "a plain name") },
	{ "name", ROW_TEXT, ONE(name), REQUIRED },
	{ "in", ROW_WORD, ONE(in), REQUIRED, WORDS(parameter_in_names, "a location") },
	{ "style", ROW_WORD, ONE(style), REQUIRED, WORDS(style_names, "a style") },
	{ "explode", ROW_FLAG, ONE(explode) },
	{ "required", ROW_FLAG, ONE(required) },
	{ "list", ROW_FLAG, ONE(takes_list) },
	{ "object", ROW_FLAG, ONE(takes_object) },
	{ 0 } };
static const struct form argument_form = { argument_rows, sizeof(OF), NULL };
#undef OF

#define OF struct mcp_tool
static const struct row tool_rows[] = {
	{ "name", ROW_TEXT, ONE(name), REQUIRED, VALID(mcp_name_is_valid, "a plain name") },
	{ "operation", ROW_TEXT, ONE(operation_id), REQUIRED },
	{ "template", ROW_TEXT, ONE(template), REQUIRED },
	{ "definition", ROW_TEXT, ONE(definition), REQUIRED, SHARED,
		.max = 2 * (int64_t)MCP_MAX_LIST_BYTES },
	{ "bodyType", ROW_TEXT, ONE(body_type), VALID(text_is_header_value, "a media type") },
	{ "accept", ROW_TEXT, ONE(accept), VALID(text_is_header_value, "a media type") },
	{ "lastSlash", ROW_FLAG, ONE(has_last_slash) },
	{ "encodings", ROW_OBJECT, LIST(encodings, n_encodings, MEDIA_MAX_ENCODINGS),
		.form = &encoding_form },
	{ "output", ROW_WORD, ONE(output), WORDS(mcp_outputs, "object or wrapped") },
	{ "arguments", ROW_OBJECT, LIST(arguments, n_arguments, MCP_MAX_ARGUMENTS),
		.form = &argument_form, SHARED },
	{ 0 } };
static const struct form tool_form = { tool_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_mcp
static const struct row mcp_rows[] = {
	{ "path", ROW_TEXT, ONE(path), VALID(mcp_path_is_valid, "a plain path") },
	{ "instructions", ROW_TEXT, ONE(instructions) },
	{ "backend", ROW_FLAG, ONE(is_backend) },
	{ "maxResultBytes", ROW_NUMBER, ONE(max_result_bytes), REQUIRED,
		RANGE(MCP_MIN_RESULT_BYTES, MCP_MAX_RESULT_BYTES) },
	{ "tools", ROW_OBJECT, LIST(tools, n_tools, MCP_MAX_TOOLS), REQUIRED, .form = &tool_form },
	{ 0 } };
static const struct form mcp_form = { mcp_rows, sizeof(OF), NULL };
#undef OF

#define OF struct contract_api
static const struct row api_rows[] = {
	{ "title", ROW_TEXT, ONE(title), REQUIRED },
	{ "version", ROW_TEXT, ONE(version), REQUIRED },
	{ "basePath", ROW_TEXT, ONE(base_path), REQUIRED },
	{ "authHeader", ROW_TEXT, ONE(auth_header), REQUIRED, .max = 128, A_HEADER },
	{ "authScheme", ROW_TEXT, ONE(auth_scheme), .max = 128 },
	{ "tokenCookie", ROW_TEXT, ONE(token_cookie), .max = 128 },
	{ "tokenQuery", ROW_TEXT, ONE(token_query), .max = 128 },
	{ "forwardToken", ROW_FLAG, ONE(forwards_token) },
	{ "forwarded", ROW_TEXT, ALL(forwarded, CONTRACT_MAX_ISSUERS + CONTRACT_MAX_SCHEMES) },
	{ "authorization", ROW_POINTER, ONE(authorization), .form = &authorization_form },
	{ "secondAuthorization", ROW_POINTER, ONE(second_authorization), .form = &authorization_form },
	{ "cors", ROW_POINTER, ONE(cors), .form = &cors_form },
	{ "tier", ROW_TEXT, ONE(tier.name) },
	{ "rateLimits", ROW_TEXT, ALL(rate_limits, LIMITS_MAX_OF_API) },
	{ "replacesDefaultLimits", ROW_FLAG, ONE(replaces_default_limits) },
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
	{ "cacheSeconds", ROW_NUMBER, ONE(cache_s), RANGE(1, CONTRACT_MAX_CACHE_SECONDS) },
	{ "sourceRanges", ROW_POINTER, ONE(source_ranges), .form = &source_ranges_form },
	{ "requestHeaders", ROW_POINTER, ONE(request_headers), .form = &request_headers_form },
	{ "responseHeaders", ROW_POINTER, ONE(response_headers), .form = &response_headers_form },
	{ "errors", ROW_WORD, ONE(errors), WORDS(error_formats, "problem") },
	{ "errorBody", ROW_TEXT, ONE(error_body) },
	{ "compression", ROW_FLAG, ONE(compresses) },
	{ "encodedSlashes", ROW_FLAG, ONE(allows_encoded_slashes) },
	{ "encodedSemicolons", ROW_FLAG, ONE(allows_encoded_semicolons) },
	{ "mergeSlashes", ROW_FLAG, ONE(merges_slashes) },
	{ "preserveHost", ROW_FLAG, ONE(preserves_host) },
	{ "rewriteCookiePaths", ROW_FLAG, ONE(rewrites_cookie_paths) },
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
