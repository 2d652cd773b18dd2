/* Settings of the API in a rule and in a policy: what the compiler stores, reports and explains. */
#include "compiler/bundle.h"
#include "compiler/diff/diff.h"
#include "compiler/explain/explain.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/http/header_rules.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define PATHS "/x: {get: {tags: [t]}}, /y: {get: {tags: [t]}}, /z: {get: {}}"
#define RULE(settings) "operations: [{match: GET /x, " settings "}], "
#define POLICY(part, settings) "apiPolicies: [{name: p, " part ": {" settings "}}], "
#define SETS(direction, headers) "headers: {" direction ": {set: {" headers "}}}"
#define WITH_CONFIG(config)                                                                            \
	"/x: {get: {x-wso2-production-endpoints: {urls: ['http://x'], advanceEndpointConfig: {" config \
	"}}}}"

static struct toolkit_inputs api_of(struct arena *a, const char *paths, const char *fields)
{
	return inputs_of(a, "", paths, arena_printf(a, "security: [users], %s", fields));
}

static struct toolkit_scan assert_check(
	struct arena *a, const char *paths, const char *fields, const char *expected)
{
	const struct toolkit_inputs in = api_of(a, paths, fields);
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	assert_reported(a, &scan.diagnostics, fields, expected);
	return scan;
}

static const struct contract *compiled(struct arena *a, const char *paths, const char *fields)
{
	const struct toolkit_inputs in = api_of(a, paths, fields);
	struct toolkit_diagnostics found = { 0 };
	const struct contract *c = toolkit_compile(a, &in, &found);

	if (!c)
		assert_reported(a, &found, fields, "");
	return c;
}

static const char *variable_is_unset(const void *self UNUSED, const char *name UNUSED)
{
	return NULL;
}

/* Returns the values and sources that `explain` shows for one setting of GET /x. */
static const char *explained(
	struct arena *a, const char *paths, const char *fields, const char *name)
{
	static const struct policies no_limits;
	const struct toolkit_inputs in = api_of(a, paths, fields);
	const struct explain_question all = { .limits = &no_limits,
		.variables.get = variable_is_unset };
	const struct json *answer =
		toolkit_explain(a, &in, &all, &(struct toolkit_diagnostics){ 0 });
	const char *text = "";

	assert_non_null(answer);
	json_foreach (line, json_get(json_first(json_get(answer, "operations")), "settings"))
		if (str_eq(json_get_str(line, "name"), name))
			text = arena_printf(a, "%s%s (%s)\n", text, json_get_str(line, "value"),
				json_get_str(line, "source"));
	return text;
}

static void a_setting_in_a_rule_shows_in_explain_and_diff(void **state)
{
	/* The field, its value, the value in `explain`, and what `diff` reports. */
	static const char *const cases[][4] = {
		{ "preserveHost", "true", "true", "[0].preserveHost: changed" },
		{ "rewriteCookiePaths", "true", "true", "[0].rewriteCookiePaths: changed" },
		{ "forwardToken", "true", "true", "[0].forwardToken: changed" },
		{ "compression", "true", "true", "[0].compression: responses are compressed now" },
		{ "responseCache", "{maxSeconds: 5}", "maxSeconds: 5",
			"[0].responseCache: changed" },
		{ "retryOn", "[503]", "503", "[0].retryOn: changed" },
		{ "headers", "{request: {set: {A: b}}}", "request.set.A: b",
			"[0].headers: changed" },
	};
	struct arena *a = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *const *c = cases[i];
		const char *fields = arena_printf(a, "retries: 1, " RULE("%s: %s"), c[0], c[1]);
		const struct toolkit_inputs old = api_of(a, PATHS, "retries: 1");
		const struct toolkit_inputs fresh = api_of(a, PATHS, fields);
		struct toolkit_diagnostics found = { 0 };

		assert_check(a, PATHS, fields, "");
		assert_string_equal(explained(a, PATHS, fields, c[0]),
			arena_printf(a, "%s (spec.operations[0], GET /x)\n", c[2]));
		toolkit_diff(a, &old, &fresh, &found, NULL);
		assert_reported(a, &found, fields, c[3]);
	}
}

static void rewrite_redirects_shows_in_explain_and_diff(void **state)
{
	static const char *const cases[][2] = { { "rewriteRedirects: false",
							"false (spec.rewriteRedirects)\n" },
		{ RULE("rewriteRedirects: true"), "true (spec.operations[0], GET /x)\n" } };
	struct arena *a = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *fields = cases[i][0];
		const struct toolkit_inputs old = api_of(a, PATHS, "retries: 0");
		const struct toolkit_inputs fresh = api_of(a, PATHS, fields);
		struct toolkit_diagnostics found = { 0 };

		assert_check(a, PATHS, fields, "");
		assert_string_equal(explained(a, PATHS, fields, "rewriteRedirects"), cases[i][1]);
		toolkit_diff(a, &old, &fresh, &found, NULL);
		assert_reported(a, &found, fields, ".rewriteRedirects: changed");
	}
	assert_check(a, PATHS, "rewriteRedirects: all", "spec.rewriteRedirects: ");
}

static void settings_for_requests_show_in_explain_and_diff(void **state)
{
	/* The field, its value, and the value in `explain`. */
	static const char *const cases[][3] = {
		{ "bufferRequests", "true", "true" },
		{ "headers", "{request: {fromRequest: {A: url}}}", "request.fromRequest.A: url" },
		{ "headers", "{request: {remove: [X-Real-IP]}}", "X-Real-IP" },
		{ "headers", "{request: {remove: [X-Forwarded-Port]}}", "X-Forwarded-Port" },
	};
	struct arena *a = *state;

	for (size_t i = 0; i < 2 * ARRAY_LEN(cases); i++) {
		const char *const *c = cases[i / 2];
		const char *fields = i % 2 ? arena_printf(a, RULE("%s: %s"), c[0], c[1])
					   : arena_printf(a, "%s: %s", c[0], c[1]);
		const struct toolkit_inputs old = api_of(a, PATHS, "");
		const struct toolkit_inputs fresh = api_of(a, PATHS, fields);
		struct toolkit_diagnostics found = { 0 };

		assert_check(a, PATHS, fields, "");
		assert_non_null(strstr(explained(a, PATHS, fields, c[0]), c[2]));
		toolkit_diff(a, &old, &fresh, &found, NULL);
		assert_reported(a, &found, fields, arena_printf(a, "%s: changed", c[0]));
	}
}

static void a_header_from_the_request_needs_a_known_value_and_a_free_name(void **state)
{
	static const char *const cases[][2] = {
		{ "fromRequest: {X-Forwarded-For: address, X-Forwarded-Prefix: prefix}", "" },
		{ "fromRequest: {A: $remote_addr}",
			"expected address, uri, url, prefix or requestId" },
		{ "fromRequest: {A: 1}", "fromRequest.A: is 1, expected address" },
		{ "fromRequest: [A]", "expected a map such as {X-Forwarded-For: address}" },
		{ "fromRequest: {X_Forwarded_For: requestId}", "can only have the value address" },
		{ "fromRequest: {X-Forwarded-Prefix: uri}", "can only have the value prefix" },
		{ "fromRequest: {X-Original-URL: url}", "is reserved" },
		{ "fromRequest: {Authorization: requestId}", "carries a secret" },
		{ "fromRequest: {a: uri}, fromClaims: {A: sub}", "is already set" },
		{ "set: {X-Forwarded-For: a}", "write fromRequest: {X-Forwarded-For: address}" },
		{ "set: {X-Real-IP: a}", "already sends the client's address" },
		{ "fromRequest: {x-real-ip: address}", "already sends the client's address" },
		{ "set: {Host: minio}", "write the name in that URL, or set preserveHost: true" },
		{ "remove: [Host]", "is reserved for the gateway; remove this entry" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_check(*state, PATHS,
			arena_printf(*state, "headers: {request: {%s}}", cases[i][0]), cases[i][1]);
	assert_check(
		*state, PATHS, "headers: {response: {fromRequest: {A: uri}}}", "unknown field");
}

static void equal_settings_are_stored_once(void **state)
{
	const struct contract *c = compiled(*state, PATHS,
		"operations: [{match: GET /x, compression: true, preserveHost: true}, "
		"{match: GET /y, preserveHost: true}, {match: 'tag:t', compression: true}, "
		"{match: GET /z, compression: false}]");

	assert_int_equal(c->n_operation_traffic, 1);
	assert_ptr_equal(c->apis->paths[0].operations->traffic, c->operation_traffic);
	assert_ptr_equal(c->apis->paths[1].operations->traffic, c->operation_traffic);
	assert_ptr_equal(c->apis->paths[2].operations->traffic, &c->apis->traffic);
}

static void mistakes_are_reported_at_the_rule(void **state)
{
	static const char *const cases[][2] = {
		{ RULE("responseCache: {}"), "[0].responseCache.maxSeconds: is missing" },
		{ RULE("responseCache: {enabled: true}"),
			"[0].responseCache.enabled: unknown field" },
		{ RULE("preserveHost: 1"), "spec.operations[0].preserveHost: " },
		{ RULE("retryOn: [503]"),
			"[0].retryOn: has no effect, because none of the rule's" },
		{ RULE("retryOn: [503]") POLICY("overrides", "retries: 0"), "" },
		{ RULE(SETS("request", "Host: a")),
			"[0].headers.request.set.Host: \"Host\" is reserved" },
		{ RULE(SETS("request", "A: b")) POLICY("overrides", SETS("request", "A: c")),
			"GET /x, headers.request.set.A: c instead of b" },
		{ RULE(SETS("request", "A: b")) POLICY("overrides", SETS("request", "B: c")), "" },
		{ RULE(SETS("response", "Access-Control-Allow-Origin: '*'"))
				POLICY("overrides", "cors: {allowOrigins: ['https://a']}"),
			"Access-Control-Allow-Origin: dropped" },
		{ "operations: [{match: GET /x, " SETS("request", "A: b") "}, {match: '*', " SETS(
			  "request", "B: b") "}]",
			"" },
		{ "operations: [{match: GET /x, " SETS("request", "A: b") "}, {match: '*', " SETS(
			  "request", "a: c") "}]",
			"[0].headers: is replaced by a later rule" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_check(*state, PATHS, cases[i][0], cases[i][1]);
}

static void the_limits_of_headers_apply_to_their_sum(void **state)
{
	struct arena *a = *state;
	struct toolkit_inputs in = api_of(a, PATHS, RULE(SETS("request", "X-JWT-Assertion: a")));
	struct toolkit_diagnostics found = { 0 };
	const char *many = "";

	assert_null(toolkit_compile(a, &in, &found));
	assert_reported(a, &found, "", "spec.operations[0].headers.request: \"X-JWT-Assertion\"");
	for (int i = 0; i < 64; i++)
		many = arena_printf(a, "%sH%d: v, ", many, i);
	assert_check(a, PATHS,
		arena_printf(a, RULE(SETS("response", "H0: w")) SETS("response", "%s"), many), "");
	assert_check(a, PATHS,
		arena_printf(a, RULE(SETS("response", "A: w")) SETS("response", "%s"), many),
		"spec.operations[0].headers.response: has more than 64 headers");
}

static void the_headers_of_a_rule_are_merged_once_for_all_its_operations(void **state)
{
	AUTO(arena_auto) struct arena *plain = arena_new();
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char format[] = "operations: [{match: '*', %s}], " POLICY(
		"overrides", SETS("request", "A: policy"));
	const size_t n = 200;
	struct str paths;

	str_init(&paths, *state, JSON_MAX_TEXT);
	for (size_t i = 0; i < n; i++)
		str_addf(&paths, "/p%zu: {get: {}}, ", i);
	(void)compiled(plain, paths.ptr, arena_printf(plain, format, "compression: true"));
	const struct contract *c = compiled(
		a, paths.ptr, arena_printf(a, format, SETS("request", "A: rule, B: rule")));
	const struct header_rules *last =
		c->apis->paths[n - 1].operations->traffic->request_headers;

	assert_int_equal(last->n_set, 2);
	assert_string_equal(last->set[0].value, "policy");
	assert_true(arena_used(a) < arena_used(plain) + n * 1024);
}

static void explain_names_the_source_of_each_header(void **state)
{
	assert_string_equal(
		explained(*state, PATHS,
			RULE("headers: {response: {set: {b: rule, D: rule}, remove: [E]}}") POLICY(
				"overrides",
				SETS("response",
					"D: policy")) "headers: {response: {set: {A: api, B: api}, remove: [C]}}",
			"headers"),
		"response.remove: C (spec.headers)\n"
		"response.remove: E (spec.operations[0], GET /x)\n"
		"response.set.A: api (spec.headers)\n"
		"response.set.b: rule (spec.operations[0], GET /x)\n"
		"response.set.D: policy (APIPolicy p, override)\n");
}

static void explain_shows_a_header_that_is_withheld(void **state)
{
	static const char format[] =
		"backends: [url: 'http://orders.shop.svc:80/'], operations: [{match: GET /y, "
		"backends: [url: '%s'], headers: {request: {fromClaims: {X-User: sub}}}}]";
	struct arena *a = *state;

	assert_string_equal(
		explained(a, PATHS, arena_printf(a, format, "http://orders/"), "headers"),
		"request.remove: X-User (filled by the gateway on another operation of the backend)\n");
	assert_string_equal(
		explained(a, PATHS, arena_printf(a, format, "http://orders:81/"), "headers"), "");
}

static void a_header_stays_withheld_if_its_operation_is_not_forwarded(void **state)
{
	static const char format[] =
		"backends: [url: 'http://orders/'], %s, headers: {request: {fromClaims: {X-User: sub}}}}]";
	static const char mocked[] =
		"/x: {get: {}}, /y: {get: {x-wso2-endpoint-implementation-type: MOCKED_OAS, responses: {204: {}}}}";
	static const char *const cases[][2] = {
		{ PATHS, "operations: [{match: GET /y, hidden: true" },
		{ PATHS, "operations: [{match: GET /y, hidden: true}, {match: GET /y" },
		{ PATHS, "routes: [{path: /zz/*, hidden: true" },
		{ PATHS, "routes: [{path: /zz/*, hidden: true, backends: [url: 'http://orders']" },
		{ PATHS, "routes: [{path: /zz/*, respond: {status: 503}" },
		{ PATHS, "operations: [{match: GET /y, respond: {status: 503}" },
		{ mocked, "operations: [{match: GET /y" },
	};
	struct arena *a = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *fields = arena_printf(a, format, cases[i][1]);

		(void)compiled(a, cases[i][0], fields);
		if (!strstr(explained(a, cases[i][0], fields, "headers"), "request.remove: X-User"))
			fail_msg("the header is not withheld with %s", cases[i][1]);
	}
}

static void a_wildcard_needs_the_request_headers_of_its_sibling(void **state)
{
	static const char paths[] = "'/f/{p}': {get: {}}, /f/*: {get: {}}";
	static const char refused[] =
		"d:1: paths./f/*.get: lacks the rule for the request header \"A\"";
	/* The headers of the sibling, those of the wildcard, and the result. */
	static const char *const cases[][3] = {
		{ SETS("request", "A: b"), "retries: 1", refused },
		{ "headers: {request: {remove: [A]}}", "retries: 1", refused },
		{ "headers: {request: {fromClaims: {A: sub}}}", SETS("response", "A: b"), refused },
		{ SETS("request", "A: b"), SETS("request", "a: b"), "" },
		{ SETS("request", "A: b"), "headers: {request: {}}", "" },
		{ SETS("request", "A: b"), SETS("request", "B: b"), "" },
		{ SETS("response", "A: b"), "retries: 1", "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_check(*state, paths,
			arena_printf(*state,
				"operations: [{match: 'GET /f/{p}', %s}, {match: GET /f/*, %s}]",
				cases[i][0], cases[i][1]),
			cases[i][2]);
}

static void joined_operations_need_the_same_headers(void **state)
{
	assert_check(*state, "/x: {get: {tags: [t]}}, /x/: {get: {}}",
		"operations: [{match: 'tag:t', " SETS("request", "A: b") "}, {match: '*', " SETS(
			"request", "B: b") "}]",
		"differs in its rules");
}

static void the_extension_for_the_cache_is_a_source_of_the_field(void **state)
{
	/* The paths end early, so that the extension is at the document's root. */
	static const char paths[] = "/x: {get: {}}}, x-wso2-response-cache: {enabled: true";
	static const struct {
		const char *fields;
		uint32_t seconds;
		bool is_from_extension;
	} cases[] = {
		{ "", 900, true },
		{ POLICY("defaults", "responseCache: {maxSeconds: 5}"), 900, true },
		{ POLICY("overrides", "responseCache: {maxSeconds: 5}"), 5, false },
		{ "responseCache: {maxSeconds: 0}", 0, false },
		{ RULE("responseCache: {maxSeconds: 7}"), 7, false },
	};
	struct arena *a = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct contract *c = compiled(a, paths, cases[i].fields);
		const bool is_from_extension = cases[i].is_from_extension;

		assert_int_equal(c->apis->paths->operations->traffic->cache_s, cases[i].seconds);
		assert_int_equal(
			*explained(a, paths, cases[i].fields, "x-wso2-response-cache") != '\0',
			is_from_extension);
		assert_int_equal(*explained(a, paths, cases[i].fields, "responseCache") == '\0',
			is_from_extension);
	}
}

#define FAILURES "retryOn: [502], circuitBreaker: {seconds: 7}"

static void a_default_for_failures_yields_to_the_backends_own_value(void **state)
{
	static const char own[] = WITH_CONFIG(
		"retryConfig: {count: 1, statusCodes: [503]}, circuitBreaker: {resetTimeInMillis: 1000}");
	static const char none[] = WITH_CONFIG("retryConfig: {count: 1}");
	static const struct {
		const char *paths;
		const char *policy;
		bool applies;
	} cases[] = {
		{ own, POLICY("defaults", FAILURES), false },
		{ own, POLICY("overrides", FAILURES), true },
		{ none, POLICY("defaults", FAILURES), true },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *paths = cases[i].paths, *policy = cases[i].policy;
		const struct contract_endpoint *e = compiled(*state, paths, policy)->endpoints;
		const bool applies = cases[i].applies;

		assert_int_equal(e->retry_codes.at[0], applies ? 502 : 503);
		assert_int_equal(e->breaker->reset_ms, applies ? 7000 : 1000);
		assert_int_equal(*explained(*state, paths, policy, "retryOn") != '\0', applies);
		assert_int_equal(
			*explained(*state, paths, policy, "circuitBreaker") != '\0', applies);
	}
}

static void a_policy_for_failures_needs_no_retries(void **state)
{
	static const char *const policies[] = { POLICY("defaults", "retryOn: [502]"),
		POLICY("overrides", "retryOn: [502]"), POLICY("defaults", "circuitBreaker: {}") };

	for (size_t i = 0; i < ARRAY_LEN(policies); i++)
		assert_check(*state, PATHS, policies[i], "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_setting_in_a_rule_shows_in_explain_and_diff),
		WITH_ARENA(rewrite_redirects_shows_in_explain_and_diff),
		WITH_ARENA(settings_for_requests_show_in_explain_and_diff),
		WITH_ARENA(a_header_from_the_request_needs_a_known_value_and_a_free_name),
		WITH_ARENA(equal_settings_are_stored_once),
		WITH_ARENA(mistakes_are_reported_at_the_rule),
		WITH_ARENA(the_limits_of_headers_apply_to_their_sum),
		WITH_ARENA(the_headers_of_a_rule_are_merged_once_for_all_its_operations),
		WITH_ARENA(explain_names_the_source_of_each_header),
		WITH_ARENA(explain_shows_a_header_that_is_withheld),
		WITH_ARENA(a_header_stays_withheld_if_its_operation_is_not_forwarded),
		WITH_ARENA(a_wildcard_needs_the_request_headers_of_its_sibling),
		WITH_ARENA(joined_operations_need_the_same_headers),
		WITH_ARENA(the_extension_for_the_cache_is_a_source_of_the_field),
		WITH_ARENA(a_default_for_failures_yields_to_the_backends_own_value),
		WITH_ARENA(a_policy_for_failures_needs_no_retries),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
