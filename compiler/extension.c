#include "compiler/extension.h"

#include <strings.h>

#include "compiler/diff/cors.h"
#include "compiler/diff/security.h"
#include "compiler/diff/traffic.h"
#include "compiler/document/stub.h"
#include "compiler/explain/settings.h"
#include "compiler/guard/table.h"
#include "compiler/levels.h"
#include "compiler/lint/obstacle.h"
#include "compiler/openapi/cors.h"
#include "compiler/openapi/model.h"
#include "compiler/openapi/spelling.h"
#include "compiler/policy/precedence.h"
#include "compiler/setting/access.h"
#include "compiler/setting/affinity.h"
#include "compiler/setting/auth_header.h"
#include "compiler/setting/authorization.h"
#include "compiler/setting/backend_path.h"
#include "compiler/setting/backends.h"
#include "compiler/setting/claims.h"
#include "compiler/setting/headers.h"
#include "compiler/setting/mcp.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/rate_limits.h"
#include "compiler/setting/respond.h"
#include "compiler/setting/traffic.h"
#include "compiler/setting/validation.h"
#include "lib/api/mode.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	ROOT = 1 << EXTENSION_AT_ROOT,
	OPERATION = 1 << EXTENSION_AT_OPERATION,
	POLICY = SETTING_IN_POLICY,
	OBJECTS = SETTING_NAMES_OBJECTS,
	IF_HIDDEN = SETTING_APPLIES_IF_HIDDEN,
	CREDENTIALS = SETTING_NEEDS_CREDENTIALS,
	TRAFFIC = SETTING_OF_TRAFFIC,
};

static void interceptor_refuse(const struct setting *f)
{
	f->m->has_interceptors = true;
	reader_refuse(f->r, "InterceptorNotSupported", f->p,
		"Ballerina and Java interceptors cannot run here; write the same in Lua as %s instead",
		str_eq(json_key(f->p.at), "x-wso2-request-interceptor") ? "x-apim-request-hook"
									: "x-apim-response-hook");
}

static void tier_check(const struct setting *f)
{
	if (!reader_text(f->r, f->p.at))
		reader_refuse(f->r, "InvalidDocument", f->p, "%s, expected the name of a policy",
			json_type_name(f->p.at));
	else if (str_eq(json_str(f->p.at), "") &&
		 !reader_has_reported_at(f->r, "PolicyNotFound", f->p.key))
		reader_warn(f->r, "PolicyNotFound", f->p,
			"is empty; write the name of a RateLimiting, or Unlimited");
}

/* A warning, because the operator reads the mode only of an API's only document. */
static void mode_check(const struct setting *f)
{
	if (!json_is_str(f->p.at) || mode_parse(json_str(f->p.at)) == MODE_UNKNOWN)
		reader_warn(f->r, "UnknownValue", f->p,
			"is not a mode; write privateJet, sidecar, shared or serverless");
}

/* Scripts of prototypes: code from a document is not run here. */
static void script_warn(const struct setting *f)
{
	reader_warn(f->r, "NotSupported", f->p,
		"mock scripts are not supported; add examples and set x-wso2-endpoint-implementation-type: MOCKED_OAS");
}

static void scopes_read(const struct setting *f)
{
	const char *word = json_str(f->p.at);

	if (!str_eq(word, "all") && !str_eq(word, "any"))
		reader_refuse(f->r, "InvalidSecurity", f->p, "expected all or any");
	(f->op ? &f->op->contract : &f->m->inherited)->all_scopes = str_eq(word, "all");
}

#define FLAG(member) .flag = offsetof(struct contract_api, member)
#define TRAFFIC_FLAG(member) .traffic_flag = offsetof(struct contract_traffic, member)

/* The reasons for missing levels that several rows share. */
#define BEFORE_ROUTING "it applies before a call is matched to an operation"
#define OF_BACKENDS "it applies to a list of backends, which operations share"
#define OF_OPERATIONS "it describes single operations"
#define ONE_FOR_CALLERS "callers expect it to be the same for all operations"
#define BY_AUTHOR "only the API's author knows the right value"
#define ONLY_IN_RULES .not_in_api = OF_OPERATIONS, .not_in_policy = OF_OPERATIONS
#define HAS_FIELD(name) .no_field = "the field " name " does the same"
#define OF_DOCUMENT .no_field = "it belongs to the document, where an overlay can set it"
#define UNSUPPORTED .no_field = "the gateway does not support it"

/* Those without a reader depend on each other and are read with their subject, or have no meaning
 * for the gateway. */
/* clang-format off */
static const struct setting_row extensions[] = {
	{ "x-wso2-scopes", ROOT | OPERATION, DIFF_COMPARES, .read = scopes_read, OF_DOCUMENT },
	{ "x-wso2-basePath", ROOT, DIFF_COMPARES, .field = "basePath",
	  .describe = describe_elsewhere,
	  .not_in_rule = BEFORE_ROUTING, .not_in_policy = BY_AUTHOR },
	{ "x-apim-published-version", ROOT, DIFF_COMPARES, .field = "publishedVersion",
	  .describe = describe_elsewhere,
	  .not_in_rule = "it names the whole API", .not_in_policy = BY_AUTHOR },
	{ "x-apim-security", ROOT | OPERATION | POLICY | OBJECTS | CREDENTIALS | SETTING_OPENS, DIFF_COMPARES, .field = "security", .read = access_read_securities,
	  .is_root_extension = true, .describe = describe_elsewhere },
	{ "x-apim-scopes", OPERATION | CREDENTIALS | SETTING_JOINS_ROUTE, DIFF_COMPARES, .field = "scopes", .read = access_read_scopes,
	  .describe = describe_elsewhere, ONLY_IN_RULES },
	{ "x-apim-claims", OPERATION | CREDENTIALS | SETTING_JOINS_ROUTE, DIFF_COMPARES, .field = "claims", .read = claims_read_setting, ONLY_IN_RULES },
	{ "x-apim-backends", ROOT | OPERATION | IF_HIDDEN, DIFF_COMPARES, .field = "backends", .read = backends_read,
	  .is_root_extension = true, .describe = describe_elsewhere, .compare_operations = diff_backends,
	  .find_obstacle = obstacle_of_backend_setting,
	  .not_in_policy = BY_AUTHOR },
	{ "x-apim-backend-path", OPERATION | IF_HIDDEN | SETTING_FOR_ONE_PATH, DIFF_WARNS, .field = "backendPath", .read = backend_path_read,
	  .find_obstacle = obstacle_of_backend_setting, ONLY_IN_RULES },
	{ "x-apim-ejection", ROOT | POLICY, DIFF_IGNORES, .field = "ejection", .read = backends_read_ejection,
	  .not_in_rule = OF_BACKENDS },
	{ "x-apim-circuit-breaker", ROOT | POLICY | TRAFFIC, DIFF_WARNS, .field = "circuitBreaker", .read = backends_read_breaker,
	  .describe = describe_breaker, .not_in_rule = OF_BACKENDS },
	{ "x-apim-session-affinity", ROOT, DIFF_WARNS, .field = "sessionAffinity", .read = affinity_read_setting,
	  .not_in_rule = OF_BACKENDS, .not_in_policy = BY_AUTHOR },
	{ "x-apim-authorization", ROOT | POLICY, DIFF_WARNS, .field = "authorization", .read = authorization_read_setting,
	  .remainder = authorization_remainder,
	  .find_adding_policy = precedence_find_first_service, .describe = describe_authorization,
	  .not_in_rule = "the service receives the operation's name, and can base its decision on it" },
	{ "x-apim-source-ranges", ROOT | OPERATION | POLICY | TRAFFIC, DIFF_COMPARES, .field = "sourceRanges", .read = traffic_read_source_ranges,
	  .is_root_extension = true, .merge_policies = precedence_merge_at_root,
	  .describe = describe_both_levels, .compare = diff_source_ranges, .compare_operations = diff_operation_ranges,
	  .find_obstacle = obstacle_of_ranges },
	{ "x-apim-respond", OPERATION | SETTING_CLOSES | TRAFFIC, DIFF_COMPARES, .field = "respond", .read = respond_read,
	  .compare_operations = diff_fixed_response, ONLY_IN_RULES },
	{ "x-apim-cost", ROOT | POLICY, DIFF_WARNS, .field = "cost", .read = rate_limits_read_cost,
	  .remainder = merge_keep_nothing,
	  .not_in_rule = "the costs of all operations add up to one bill" },
	{ "x-apim-headers", ROOT | OPERATION | POLICY | TRAFFIC, DIFF_WARNS, .field = "headers", .read = headers_read, .merge = MERGE_BY_NAME,
	  .remainder = headers_remainder, .as_field = headers_as_field, .merge_policies = precedence_merge_headers,
	  .is_root_extension = true, .share = headers_share, .describe = describe_headers, .find_obstacle = obstacle_of_headers },
	{ "x-apim-compression", ROOT | OPERATION | POLICY | TRAFFIC, DIFF_COMPARES, .field = "compression", TRAFFIC_FLAG(compresses),
	  .is_root_extension = true, .compare_operations = diff_compression },
	{ "x-apim-errors", ROOT | POLICY, DIFF_COMPARES, .field = "errors", .read = traffic_read_errors,
	  .defaults = { "wso2", "problem" },
	  .not_in_rule = ONE_FOR_CALLERS },
	{ "x-apim-error-body", ROOT | POLICY, DIFF_COMPARES, .field = "errorBody", .read = traffic_read_error_body,
	  .merge_policies = precedence_merge_error_body, .compare = diff_error_format,
	  .not_in_rule = ONE_FOR_CALLERS },
	{ "x-apim-encoded-slashes", ROOT | POLICY, DIFF_COMPARES, .field = "encodedSlashes", FLAG(allows_encoded_slashes),
	  .defaults = { "false", "true" },
	  .if_turned_off = "path parameters with an encoded slash get 400 now",
	  .not_in_rule = BEFORE_ROUTING },
	{ "x-apim-encoded-semicolons", ROOT | POLICY, DIFF_COMPARES, .field = "encodedSemicolons", FLAG(allows_encoded_semicolons),
	  .defaults = { "false", "true" },
	  .if_turned_off = "path parameters with an encoded semicolon get 400 now",
	  .not_in_rule = BEFORE_ROUTING },
	{ "x-apim-merge-slashes", ROOT | POLICY | TRAFFIC, DIFF_COMPARES, .field = "mergeSlashes", FLAG(merges_slashes),
	  .if_turned_off = "paths with repeated slashes get 404 now",
	  .not_in_rule = BEFORE_ROUTING },
	{ "x-apim-preserve-host", ROOT | OPERATION | TRAFFIC, DIFF_WARNS, .field = "preserveHost", .read = traffic_read_preserve_host,
	  .is_root_extension = true, .not_in_policy = BY_AUTHOR, .find_obstacle = obstacle_of_backend_setting },
	{ "x-apim-rewrite-redirects", ROOT | OPERATION | TRAFFIC, DIFF_WARNS, .field = "rewriteRedirects", .read = traffic_read_redirects,
	  .not_in_policy = BY_AUTHOR, .find_obstacle = obstacle_of_backend_setting },
	{ "x-apim-rewrite-cookie-paths", ROOT | OPERATION | TRAFFIC, DIFF_WARNS, .field = "rewriteCookiePaths", TRAFFIC_FLAG(rewrites_cookie_paths),
	  .is_root_extension = true, .not_in_policy = BY_AUTHOR, .find_obstacle = obstacle_of_backend_setting },
	{ "x-apim-timeout-seconds", ROOT | OPERATION | POLICY, DIFF_WARNS, .field = "timeoutSeconds", .read = traffic_read_timeout,
	  .yield_to_backend = traffic_yield_timeout, .describe = describe_timeout, .find_obstacle = obstacle_of_backend_setting },
	{ "x-apim-retries", ROOT | OPERATION | POLICY | TRAFFIC, DIFF_IGNORES, .field = "retries", .read = traffic_read_retries,
	  .yield_to_backend = traffic_yield_retries, .describe = describe_retries, .find_obstacle = obstacle_of_backend_setting },
	{ "x-apim-retry-on", ROOT | OPERATION | POLICY | TRAFFIC, DIFF_WARNS, .field = "retryOn", .read = backends_read_retry_on,
	  .is_root_extension = true, .describe = describe_retry_on, .find_obstacle = obstacle_of_retry_on },
	{ "x-apim-max-body-size", ROOT | OPERATION | POLICY, DIFF_COMPARES, .field = "maxBodySize", .read = traffic_read_body_size,
	  .compare_operations = diff_body_size },
	{ "x-apim-buffer-requests", ROOT | OPERATION | TRAFFIC, DIFF_WARNS, .field = "bufferRequests", .read = traffic_read_buffer_requests,
	  .not_in_policy = BY_AUTHOR, .find_obstacle = obstacle_of_backend_setting },
	{ "x-apim-hidden", OPERATION | SETTING_CLOSES, DIFF_COMPARES, .field = "hidden", .read = access_read_hidden,
	  .describe = describe_elsewhere, ONLY_IN_RULES },
	{ "x-apim-removed", ROOT, DIFF_COMPARES,
	  .no_field = "it records what an overlay has removed" },
	{ "x-apim-stub", ROOT, DIFF_COMPARES, .read = stub_read,
	  .no_field = "the operator writes it for an API without a document" },
	{ "x-apim-rate-limits", ROOT | OPERATION | POLICY | OBJECTS, DIFF_WARNS, .field = "rateLimits", .read = rate_limits_read, .merge = MERGE_ADDS,
	  .defaults = { "the built-in limit", "no limit", rate_limits_skip_built_in },
	  .describe = describe_limits, .describe_entry = describe_limit, .find_obstacle = obstacle_of_limits },
	{ "x-apim-mcp", ROOT | POLICY, DIFF_COMPARES, .field = "mcp", .read = mcp_read_setting,
	  .not_in_rule = "an API has one MCP endpoint, and the field tool configures an operation" },
	{ "x-apim-tool", OPERATION | SETTING_NOT_IN_ROUTE, DIFF_COMPARES, .field = "tool", .merge = MERGE_MEMBERS,
	  .find_obstacle = obstacle_of_tool, ONLY_IN_RULES },
	{ "x-wso2-mode", ROOT, DIFF_IGNORES, .read = mode_check, HAS_FIELD("mode") },
	{ "x-wso2-owner", ROOT, DIFF_IGNORES, OF_DOCUMENT },
	{ "x-wso2-auth-header", ROOT, DIFF_COMPARES, .field = "authHeader", .read = auth_header_read,
	  .not_in_rule = ONE_FOR_CALLERS, .not_in_policy = BY_AUTHOR },
	{ "x-apim-token-from", ROOT, DIFF_COMPARES, .field = "tokenFrom", .read = auth_header_read_token_from,
	  .not_in_rule = ONE_FOR_CALLERS, .not_in_policy = BY_AUTHOR },
	{ "x-apim-forward-token", ROOT | OPERATION | POLICY | TRAFFIC, DIFF_WARNS, .field = "forwardToken", TRAFFIC_FLAG(forwards_token),
	  .is_root_extension = true, .describe = describe_forward_token, .find_obstacle = obstacle_of_forward_token },
	{ "x-wso2-endpoints", ROOT, DIFF_IGNORES, HAS_FIELD("backends") },
	{ "x-wso2-production-endpoints", ROOT | OPERATION, DIFF_COMPARES, HAS_FIELD("backends") },
	{ "x-wso2-sandbox-endpoints", ROOT | OPERATION, DIFF_COMPARES, OF_DOCUMENT },
	{ "x-wso2-disable-security", ROOT | OPERATION | SETTING_OPENS_IF_TRUE, DIFF_COMPARES, .field = "open",
	  .describe = describe_elsewhere,
	  .not_in_api = "opening all operations takes a rule for \"*\"", .not_in_policy = "only the API's author may open an operation" },
	{ "x-apim-identify-callers", OPERATION, DIFF_COMPARES, .field = "identifyCallers", .read = access_read_identify_callers,
	  .describe = describe_elsewhere, .find_obstacle = obstacle_of_identification, ONLY_IN_RULES },
	{ "x-apim-sign-in", OPERATION | SETTING_OPENS, DIFF_COMPARES, .field = "signIn",
	  .describe = describe_sign_in, ONLY_IN_RULES },
	{ "x-wso2-application-security", ROOT | OPERATION, DIFF_COMPARES, OF_DOCUMENT },
	{ "x-auth-type", OPERATION, DIFF_COMPARES, HAS_FIELD("open") },
	{ "x-scope", OPERATION, DIFF_COMPARES, HAS_FIELD("scopes") },
	{ "x-wso2-throttling-tier", ROOT | OPERATION, DIFF_WARNS, .read = tier_check, HAS_FIELD("rateLimits") },
	{ "x-throttling-tier", OPERATION, DIFF_WARNS, .read = tier_check, HAS_FIELD("rateLimits") },
	{ "x-wso2-request-interceptor", ROOT | OPERATION, DIFF_IGNORES, .read = interceptor_refuse, UNSUPPORTED },
	{ "x-wso2-response-interceptor", ROOT | OPERATION, DIFF_IGNORES, .read = interceptor_refuse, UNSUPPORTED },
	{ "x-apim-request-hook", ROOT | OPERATION, DIFF_WARNS, OF_DOCUMENT },
	{ "x-apim-response-hook", ROOT | OPERATION, DIFF_WARNS, OF_DOCUMENT },
	{ "x-apim-validation", ROOT | OPERATION | POLICY, DIFF_WARNS, .field = "validation", .read = validation_read, .merge = MERGE_MEMBERS,
	  .remainder = validation_remainder, .find_obstacle = obstacle_of_validation, .describe = describe_validation },
	{ "x-apim-json-types", OPERATION, DIFF_WARNS, .read = validation_check_json_types, OF_DOCUMENT },
	{ "x-wso2-cors", ROOT | OPERATION | POLICY | SETTING_MERGES_TO_FIELD | TRAFFIC, DIFF_COMPARES, .field = "cors", .read = traffic_read_cors, .merge = MERGE_WHOLE_DEFAULT,
	  .is_root_extension = true, .as_field = cors_as_field, .describe = describe_nearest_level,
	  .compare = diff_cors, .compare_operations = diff_operation_cors },
	{ "x-wso2-response-cache", ROOT | OPERATION | POLICY | SETTING_MERGES_TO_FIELD | TRAFFIC, DIFF_WARNS, .field = "responseCache", .read = traffic_read_cache,
	  .is_root_extension = true, .as_field = traffic_cache_as_field, .merge_policies = precedence_merge_cache,
	  .describe = describe_cache, .find_obstacle = obstacle_of_cache },
	{ "x-wso2-endpoint-implementation-type", ROOT | OPERATION, DIFF_COMPARES, OF_DOCUMENT },
	{ "x-mediation-script", OPERATION, DIFF_IGNORES, .read = script_warn, UNSUPPORTED },
	{ "x-wso2-transports", ROOT, DIFF_COMPARES, OF_DOCUMENT },
	{ "x-wso2-mutual-ssl", ROOT, DIFF_COMPARES, OF_DOCUMENT },
};
/* clang-format on */

static const struct setting_row *extension_find(
	const char *name, bool (*matches)(const char *, const char *))
{
	for (size_t i = 0; i < ARRAY_LEN(extensions); i++)
		if (matches(name, extensions[i].name))
			return &extensions[i];
	return NULL;
}

void extensions_attach(struct model *m)
{
	m->settings = extensions;
	m->n_settings = ARRAY_LEN(extensions);
	m->inherited.traffic = &m->contract.traffic;
	m->inherited.all_scopes = true;
}

static bool name_has_our_prefix(const char *name)
{
	return strncasecmp(name, "x-wso2-", 7) == 0 || strncasecmp(name, "x-apim-", 7) == 0;
}

bool extension_is_ours(const char *name)
{
	return key_is_extension(name) &&
	       (name_has_our_prefix(name) || extension_find(name, str_eq));
}

bool extension_is_of_traffic(const char *name)
{
	for (const struct setting_row *e = extensions; e < extensions + ARRAY_LEN(extensions); e++)
		if (str_eq(name, e->name) || str_eq(name, e->field))
			return e->levels & SETTING_OF_TRAFFIC;
	return false;
}

bool extension_restricts(const char *name, const struct json *value)
{
	for (const struct setting_row *e = extensions; e < extensions + ARRAY_LEN(extensions); e++)
		if (str_eq(name, e->name) || str_eq(name, e->field))
			return setting_is_guard(e, value);
	return false;
}

const char *extension_locate(struct arena *a, const char *name)
{
	const struct setting_row *e = extension_find(name, str_eq);

	return e ? levels_locate_extension(a, e, NULL) : "move it to the root or the operation";
}

static void extension_report_unknown(struct reader *r, struct place p)
{
	const char *name = json_key(p.at);
	const struct setting_row *meant = extension_find(name, word_is_close);
	const bool is_guard = meant && setting_is_guard(meant, p.at);

	if ((!meant && !name_has_our_prefix(name)) ||
		(!is_guard && reader_has_reported_at(r, "UnknownExtension", name)))
		return;
	field_report_ignored(r, "UnknownExtension", p, is_guard,
		meant ? arena_printf(
				r->a, "unknown extension, ignored; did you mean %s?", meant->name)
		      : "unknown extension, ignored; check its spelling");
}

static void extension_read(const struct setting *f, enum extension_level level)
{
	const struct setting_row *e = extension_find(json_key(f->p.at), str_eq);

	if (!e)
		extension_report_unknown(f->r, f->p);
	else if (!levels_allow_extension(e, level))
		field_report_ignored(f->r, "ExtensionIgnored", f->p, setting_is_guard(e, f->p.at),
			arena_printf(f->r->a, "is ignored here; %s",
				levels_locate_extension(f->r->a, e, f->op)));
	else if (setting_source(f->m, f->op, e).at == f->p.at)
		setting_read(e, f);
}

void extensions_read(
	struct model *m, struct model_operation *op, struct place p, enum extension_level level)
{
	json_foreach (v, p.at)
		if (key_is_extension(json_key(v)))
			extension_read(&(struct setting){ &m->reader, m, op,
					       .p = place_member(&m->reader, p, v) },
				level);
	if (level != EXTENSION_AT_PATH)
		settings_read_fields(m, op);
}

bool extensions_are_equal(const struct json *x, const struct json *y)
{
	for (size_t i = 0; i < ARRAY_LEN(extensions); i++) {
		const struct json *a = json_get(x, extensions[i].name);
		const struct json *b = json_get(y, extensions[i].name);

		if (a != b && !json_equal(a, b))
			return false;
	}
	return true;
}

struct vec extensions_with_diff_warning(struct arena *a)
{
	struct vec names = { 0 };

	for (size_t i = 0; i < ARRAY_LEN(extensions); i++)
		if (extensions[i].diff == DIFF_WARNS)
			vec_add(a, &names, arena_dup(a, extensions[i].name));
	return names;
}

static void tiers_compare(struct reader *r, struct place operation)
{
	const char *used = reader_text(r, json_get(operation.at, "x-throttling-tier"));
	const struct place p = place_get(r, operation, "x-wso2-throttling-tier");

	if (used && p.at && !str_eq(used, reader_text(r, p.at)) &&
		!reader_has_reported_at(r, "TierDropped", p.key))
		reader_warn(r, "TierDropped", p,
			"is ignored, because the operation has x-throttling-tier \"%.100s\"; remove one of them",
			used);
}

struct model_tier extension_tier_of(struct reader *r, const struct model *m, struct place p)
{
	static const char *const names[] = { "x-throttling-tier", "x-wso2-throttling-tier" };

	if (m && !m->tier.name)
		tiers_compare(r, p);
	for (size_t i = !m; i < ARRAY_LEN(names); i++) {
		const char *name = reader_text(r, json_get(p.at, names[i]));

		if (!name)
			continue;
		if (!m || !m->tier.name)
			return (struct model_tier){ name, place_get(r, p, names[i]) };
		reader_warn(r, "TierDropped", place_get(r, p, names[i]),
			"is ignored, because the throttling tier at the root applies to the whole API; remove one of them");
		break;
	}
	return (struct model_tier){ 0 };
}

static struct model_script *script_of(struct reader *r, struct place p, const char *key)
{
	struct place at = place_get(r, p, key);
	struct model_script *s;

	if (!at.at)
		return NULL;
	if (!json_is_str(at.at) || str_empty(json_str(at.at))) {
		reader_refuse(r, "InvalidHook", at,
			"expected a Lua script, or the name of one such as \"tenant.lua\"");
		return NULL;
	}
	s = arena_alloc(r->a, sizeof(*s));
	s->place = at;
	s->text = json_str(at.at);
	return s;
}

struct model_hooks extension_hooks_of(struct reader *r, struct place p)
{
	return (struct model_hooks){ script_of(r, p, "x-apim-request-hook"),
		script_of(r, p, "x-apim-response-hook") };
}
