/* The warnings about settings in rules that have no effect, in `check` and in the status. */
#include "compiler/extension.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define PATHS(x) "/x: {get: {tags: [t], " x "}}, /y: {get: {tags: [t]}}, /z: {get: {}}"
#define MOCKED "x-wso2-endpoint-implementation-type: MOCKED_OAS, responses: {204: {}}"
#define RULES(rules) "operations: [" rules "]"
#define X(settings) "{match: GET /x, " settings "}, "
#define TAG(settings) "{match: 'tag:t', " settings "}, "
#define ALL(settings) "{match: '*', " settings "}, "
#define BACKENDS "backends: [url: 'http://other/']"
#define ALLOW(range) "sourceRanges: {allow: [" range "]}"

/* Returns the warnings of this check, one on each line. */
static const char *warnings_text(struct arena *a, const struct toolkit_diagnostics *found)
{
	const char *text = "";

	vec_foreach (const struct toolkit_diagnostic *, d, &found->list)
		if (d->severity == TOOLKIT_WARNING && str_eq(d->code, "InvalidRule"))
			text = arena_printf(a, "%s%s: %s\n", text, d->path, d->message);
	return text;
}

/* Expects exactly one warning that begins with `prefix` and `expected`, or none if that is
 * empty. The status must have the same, although its compiler gets the resolved rules. */
static void assert_warning_at(
	const char *paths, const char *fields, const char *prefix, const char *expected)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_inputs in =
		inputs_of(a, "", paths, arena_printf(a, "security: [users], %s", fields));
	struct toolkit_diagnostics compiled = { 0 };
	struct toolkit_scan scan;

	toolkit_scan(a, &in, &scan);
	if (scan.diagnostics.errors > 0)
		assert_reported(a, &scan.diagnostics, fields, "");
	const char *text = warnings_text(a, &scan.diagnostics);
	const bool is_right =
		*expected ? str_starts(text, arena_printf(a, "%s%s", prefix, expected)) &&
				    !strchr(text, '\n')[1]
			  : !*text;

	if (!is_right)
		fail_msg("%s: expected \"%s\", got: %s", fields, expected, text);
	in.fields = scan.fields;
	/* The inputs have no RateLimitings. */
	assert_true(toolkit_compile(a, &in, &compiled) || strstr(fields, "rateLimits"));
	assert_string_equal(warnings_text(a, &compiled), text);
}

static void assert_warns(const char *paths, const char *fields, const char *expected)
{
	assert_warning_at(paths, fields, "spec.operations", expected);
}

/* Two values of each field of a rule, and what the field needs beside it. */
static const char *const values[][4] = {
	{ "security", "[partner]", "[jobs]", "" },
	{ "scopes", "[a]", "[b]", "" },
	{ "claims", "{role: [a]}", "{role: [b]}", "" },
	{ "backends", "[url: 'http://a/']", "[url: 'http://b/']", "" },
	{ "backendPath", "/a", "/b", "" },
	{ "sourceRanges", "{allow: [10.1.0.0/16]}", "{allow: [10.0.0.0/8]}", "" },
	{ "respond", "{status: 410}", "{status: 503}", "" },
	{ "timeoutSeconds", "1", "2", "" },
	{ "retries", "1", "2", "" },
	{ "retryOn", "[502]", "[503]", "" },
	{ "headers", "{request: {set: {A: a}}}", "{request: {set: {A: b}}}", "" },
	{ "cors", "{allowOrigins: ['*']}", "{}", "" },
	{ "responseCache", "{maxSeconds: 1}", "{maxSeconds: 2}", "" },
	{ "compression", "true", "false", "" },
	{ "forwardToken", "true", "false", "" },
	{ "preserveHost", "true", "false", "" },
	{ "rewriteRedirects", "true", "false", "" },
	{ "rewriteCookiePaths", "true", "false", "" },
	{ "bufferRequests", "true", "false", "" },
	{ "maxBodySize", "1Ki", "2Ki", "" },
	{ "hidden", "true", "false", "" },
	{ "rateLimits", "[a]", "[b]", "" },
	{ "tool", "{name: a}", "{name: b}", "" },
	{ "open", "true", "false", "" },
	{ "identifyCallers", "false", "true", "open: true" },
	{ "signIn", "true", "false", "" },
	{ "validation", "{requests: enforce}", "{requests: none}", "" },
};

static void a_setting_that_later_rules_replace_gets_a_warning(void **state UNUSED)
{
	static const char format[] =
		"mcp: {enabled: true}, retries: 1, operations: [{match: GET /x, %s: %s}, "
		"{match: GET %s, %s: %s, %s}]";
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(values); i++) {
		const char *const *v = values[i];

		assert_warns(PATHS(""), arena_printf(a, format, v[0], v[1], "/x", v[0], v[2], v[3]),
			arena_printf(a,
				"[0].%s: has no effect, because later rules such as spec.operations[1] ",
				v[0]));
		assert_warns(
			PATHS(""), arena_printf(a, format, v[0], v[1], "/y", v[0], v[2], v[3]), "");
		assert_warns(
			PATHS(""), arena_printf(a, format, v[0], v[2], "/x", v[0], v[2], v[3]), "");
	}
}

static void each_field_of_a_rule_has_its_values_in_this_file(void **state UNUSED)
{
	struct model m = { 0 };

	extensions_attach(&m);
	for (const struct setting_row *row = m.settings; row < m.settings + m.n_settings; row++) {
		bool is_known =
			!row->field || !setting_has_field(&m, row->field, EXTENSION_AT_OPERATION);

		for (size_t i = 0; i < ARRAY_LEN(values); i++)
			is_known |= str_eq(values[i][0], row->field);
		if (!is_known)
			fail_msg("add %s to `values`", row->field);
	}
}

static void a_setting_needs_only_one_operation_on_which_it_has_an_effect(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ X(ALLOW("10.0.0.0/8")) TAG(ALLOW("10.1.0.0/16")), "[0].sourceRanges: has no" },
		{ TAG(ALLOW("10.0.0.0/8")) X(ALLOW("10.1.0.0/16")), "" },
		{ TAG("retries: 1") X("retries: 2") TAG("retries: 3") "{match: GET /y, retries: 1}",
			"[1].retries: has no" },
		{ TAG("retries: 1") X("retries: 2") "{match: GET /y, retries: 1}", "" },
		{ X("retries: 1") ALL("retries: 2"),
			"[0].retries: is replaced by a later rule for \"*\"" },
		{ X("respond: {}") ALL("respond: {status: 503}"), "[0].respond: is replaced" },
		{ X("scopes: []") ALL("scopes: [a]"), "[0].scopes: is replaced" },
		{ X("headers: {response: {set: {A: a}}}") TAG("headers: {response: {set: {B: b}}}"),
			"" },
		{ X("headers: {response: {set: {A: a, B: b}}}")
				TAG("headers: {response: {remove: [b]}}"),
			"[0].headers.response.set.B: has no" },
		{ X("headers: {response: {remove: [A, B]}}")
				TAG("headers: {response: {set: {B: b}}}"),
			"[0].headers.response.remove[1]: has no" },
		{ X("headers: {request: {remove: [A, B]}, response: {}}")
				TAG("headers: {request: {remove: [B]}}"),
			"" },
		{ X("claims: {a: [b]}") TAG("claims: {a: [b], c: [d]}"), "" },
		{ X("validation: {requests: enforce}") TAG("validation: {responses: none}"), "" },
		{ X("validation: {requests: enforce, responses: none}") TAG(
			  "validation: {requests: none}") ALL("validation: {readOnly: allow}"),
			"[0].validation.requests: has no effect, because later rules such as spec.operations[1] " },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_warns(PATHS(""), arena_printf(a, RULES("%s"), cases[i][0]), cases[i][1]);
}

static void a_default_for_later_operations_survives_narrower_rules(void **state UNUSED)
{
#define RULE(match, settings) "{match: '" match "', " settings "}, "
#define EACH(settings) RULE("GET /a/b/x", settings) RULE("GET /a/b/y", settings)
#define SETS(name, value) "headers: {response: {set: {" name ": " value "}}}"
	static const char paths[] = "/a/b/x: {get: {tags: [t]}}, /a/b/y: {get: {tags: [t]}}";
	static const char *const cases[][2] = {
		{ ALL("tool: {enabled: false}") EACH("tool: {enabled: true}"), "" },
		{ ALL("hidden: true") EACH("hidden: false"), "" },
		{ ALL("scopes: [admin]") EACH("scopes: [read]"), "" },
		{ ALL("retries: 1") TAG("retries: 2"), "" },
		{ ALL("retries: 1") RULE("/a/*", "retries: 2"), "" },
		{ TAG("retries: 1") EACH("retries: 2"), "" },
		{ RULE("/a/*", "retries: 1") EACH("retries: 2"), "" },
		{ RULE("/a/*", "retries: 1") TAG("retries: 2"), "" },
		{ RULE("/a/*", "retries: 1") RULE("/a/b/*", "retries: 2"), "" },
		{ ALL(SETS("A", "a")) ALL(SETS("B", "b")) EACH(SETS("A", "c")), "" },
		{ ALL("retries: 1") ALL("retries: 2") EACH("retries: 3"),
			"[0].retries: is replaced by a later rule for \"*\"" },
		{ TAG("retries: 1") TAG("retries: 2") EACH("retries: 3"),
			"[0].retries: has no effect, because later rules such as spec.operations[1] " },
		{ TAG("retries: 1") RULE("/a/*", "retries: 2"), "[0].retries: has no" },
		{ RULE("/a/b/*", "retries: 1") RULE("/a/*", "retries: 2"), "[0].retries: has no" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_warns(paths,
			arena_printf(a, "mcp: {enabled: true}, " RULES("%s"), cases[i][0]),
			cases[i][1]);
}

static void a_setting_that_meets_an_obstacle_gets_a_warning(void **state UNUSED)
{
#define BECAUSE ": has no effect, because "
	static const char *const cases[][3] = {
		{ PATHS(MOCKED), RULES(X(BACKENDS)), "[0].backends" BECAUSE "GET /x is mocked" },
		{ PATHS(MOCKED), RULES(X("timeoutSeconds: 1")), "[0].timeoutSeconds" BECAUSE },
		{ PATHS(MOCKED), RULES(TAG(BACKENDS)), "" },
		{ PATHS(MOCKED), RULES(TAG("retries: 1") "{match: GET /y, retries: 2}"), "" },
		{ "/x: {post: {}, patch: {}}", RULES(ALL("retries: 1, retryOn: [503]")),
			"[0].retryOn" BECAUSE "POST and PATCH are never retried" },
		{ "/x: {post: {}, put: {}}", RULES(ALL("retries: 1, retryOn: [503]")), "" },
		{ PATHS(""), RULES(X("backendPath: /a, respond: {status: 410}")),
			"[0].backendPath" BECAUSE "GET /x has a fixed response" },
		{ PATHS(""), RULES(X("scopes: [a]") TAG("hidden: true")),
			"[0].scopes" BECAUSE "GET /x is hidden" },
		{ PATHS(""), RULES(X("identifyCallers: true")), "[0].identifyCallers" BECAUSE },
		{ PATHS(""), RULES(X("tool: {enabled: true}")),
			"[0].tool" BECAUSE "the API has no MCP" },
		{ "/x: {put: {}, get: {}}",
			"mcp: {enabled: true}, " RULES("{match: PUT /x, tool: {name: a}}"),
			"[0].tool" BECAUSE "PUT /x is not a tool" },
		{ PATHS(MOCKED), RULES(X("headers: {request: {set: {A: a}}}")),
			"[0].headers" BECAUSE },
		{ PATHS(MOCKED), RULES(X("headers: {response: {set: {A: a}}}")), "" },
		{ "/x: {put: {}}", RULES(ALL("responseCache: {maxSeconds: 9}")),
			"[0].responseCache" BECAUSE "only responses to GET" },
		{ "/x: {put: {}}", RULES(ALL("responseCache: {maxSeconds: 0}")), "" },
		{ "/x: {put: {}, get: {}}", RULES(ALL("responseCache: {maxSeconds: 9}")), "" },
		{ PATHS(MOCKED), RULES(X("preserveHost: true")), "[0].preserveHost" BECAUSE },
		{ PATHS(""), RULES(ALL("headers: {response: {set: {A: a}}}") X("headers: {}")),
			"[1].headers" BECAUSE "it names no header" },
		{ PATHS(""), RULES(X("open: true, forwardToken: true")),
			"[0].forwardToken" BECAUSE },
		{ PATHS(""), RULES(X("validation: {}")), "[0].validation" BECAUSE },
		{ PATHS(""), "rateLimits: [a], " RULES(X("open: true, rateLimits: []")),
			"[0].rateLimits" BECAUSE
			"it clears no limit of an earlier rule, and the API's limit still applies" },
		{ PATHS(""), RULES(X("rateLimits: [Unlimited]") "{match: GET /y, rateLimits: [a]}"),
			"[0].rateLimits" BECAUSE },
		{ PATHS(""), ALLOW("10.0.0.0/8") ", " RULES(X(ALLOW("0.0.0.0/0"))),
			"[0].sourceRanges" BECAUSE "the API's ranges are narrower" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_warns(cases[i][0], cases[i][1], cases[i][2]);
}

static void the_idioms_of_the_manual_get_no_warning(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ PATHS(""),
			RULES("{match: later, optional: true, retries: 1}, " ALL("retries: 2")) },
		{ PATHS(""), RULES(ALL("open: true") X("open: false")) },
		{ PATHS(""), RULES(ALL("rateLimits: [a]") X("rateLimits: []")) },
		{ PATHS("x-apim-rate-limits: [a]"), RULES(TAG("rateLimits: []")) },
		{ PATHS("x-apim-claims: {a: [b]}"),
			RULES(X("claims: {}") ALL("claims: {c: [d]}")) },
		{ PATHS("security: [o: [a]]"), RULES(X("scopes: []") ALL("scopes: [b]")) },
		{ PATHS(""), RULES(X("security: [partner], scopes: [], claims: {}, respond: {}")) },
		{ PATHS(""), RULES(ALL("respond: {status: 503}") X(BACKENDS)) },
		{ PATHS(""), RULES(X("scopes: [a], hidden: true")) },
		{ PATHS(""), RULES(X("backendPath: /a") TAG("hidden: true")) },
		{ PATHS(""), RULES(ALL("tool: {enabled: false}")) },
		{ "'/f/{p}': {get: {}}, /f/*: {get: {}}",
			RULES("{match: 'GET /f/{p}', headers: {request: {set: {A: a}}}}, "
			      "{match: GET /f/*, headers: {request: {}}}") },
		{ PATHS(""), ALLOW("10.0.0.0/8") ", " RULES(
				     TAG(ALLOW("10.1.0.0/16")) X(ALLOW("0.0.0.0/0"))) },
		{ "/x: {get: {}, head: {}}",
			RULES(X("rateLimits: [a]") "{match: HEAD /x, rateLimits: []}") },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_warns(cases[i][0], cases[i][1], "");
}

static void the_fields_of_routes_are_checked_like_rules(void **state UNUSED)
{
#define ROUTES(routes) "routes: [" routes "], "
#define A(settings) "{path: /a/*, " settings "}, "
#define B(settings) "{path: /b/*, " settings "}, "
#define BELOW_A(settings) "{path: /a/b/*, " settings "}, "
	static const char *const cases[][2] = {
		{ ROUTES(A("") B("open: false")) RULES(ALL("open: true")), "" },
		{ ROUTES(A("open: true") B("scopes: [a]")) RULES(ALL("open: true")), "" },
		{ ROUTES(A("retries: 1") B("")) RULES(ALL("retries: 2")), "" },
		{ ROUTES(A("respond: {status: 410}")) RULES(ALL("respond: {status: 503}")), "" },
		{ ROUTES(A("respond: {status: 410}, " BACKENDS) B("")),
			"routes[0].backends: has no effect, because the route /a/* has a fixed" },
		{ ROUTES(A("respond: {status: 410}, " BACKENDS) BELOW_A("respond: {}, " BACKENDS)),
			"" },
		{ ROUTES(A("retryOn: [503], retries: 1, methods: [POST]")), "routes[0].retryOn: " },
		{ ROUTES(A("rateLimits: [a]") BELOW_A("rateLimits: []")), "" },
		{ ROUTES(A("rateLimits: [a]") B("rateLimits: [], backendPath: /a/b/*")), "" },
		{ ROUTES(A("validation: {requests: none}")), "" },
		{ ROUTES(A("headers: {request: {set: {A: a}}}") BELOW_A("headers: {}")), "" },
		{ ROUTES(A("retryOn: [503], retries: 1")), "" },
		{ ROUTES(A("retryOn: [503]")), "routes[0].retryOn: " },
		{ ROUTES(A("retries: 1")) RULES(ALL("retries: 2")),
			"operations[0].retries: has no effect, because the own fields of routes" },
		{ ROUTES(A("scopes: [a]")) RULES(ALL("open: true")),
			"operations[0].open: has no effect, because the routes decide" },
		{ ROUTES(A("retries: 1")) RULES("{match: /a/*, retries: 2}"),
			"routes[0].retries: has no effect, because the rule spec.operations[0] " },
		{ ROUTES(A("hidden: false") B("")) RULES(ALL("hidden: true")),
			"routes[0].hidden: " },
		{ ROUTES(A("rateLimits: []") BELOW_A("rateLimits: [a]")),
			"routes[0].rateLimits: " },
		{ ROUTES(A("rateLimits: [a]") B("rateLimits: []")), "routes[1].rateLimits: " },
		{ ROUTES(A("respond: {status: 410}, retries: 1")),
			"routes[0].retries: has no effect, because the route /a/* has a fixed" },
		{ ROUTES(A("validation: {requests: enforce}")), "routes[0].validation: " },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_warning_at(NULL, cases[i][0], "spec.", cases[i][1]);
	/* Without its own backend, this route would be refused. */
	assert_warns("/a/x: {get: {}}", ROUTES(A("respond: {status: 410}, " BACKENDS)), "");
}

static void an_effect_in_any_document_counts(void **state UNUSED)
{
	static const char other[] = "{openapi: 3.0.0, info: {title: u, version: v1}, "
				    "servers: [url: 'http://t/u'], paths: {/x: {get: {}}}}";
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_inputs in = inputs_of(a, "", PATHS(MOCKED), RULES(X(BACKENDS)));
	const struct toolkit_document documents[] = { in.documents[0],
		{ .name = "other", .text = other, .n = strlen(other) } };
	struct toolkit_scan scan;

	in.documents = documents;
	in.n_documents = ARRAY_LEN(documents);
	toolkit_scan(a, &in, &scan);
	assert_reported(a, &scan.diagnostics, "two documents", "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_setting_that_later_rules_replace_gets_a_warning),
		cmocka_unit_test(each_field_of_a_rule_has_its_values_in_this_file),
		cmocka_unit_test(a_setting_needs_only_one_operation_on_which_it_has_an_effect),
		cmocka_unit_test(a_default_for_later_operations_survives_narrower_rules),
		cmocka_unit_test(a_setting_that_meets_an_obstacle_gets_a_warning),
		cmocka_unit_test(the_idioms_of_the_manual_get_no_warning),
		cmocka_unit_test(the_fields_of_routes_are_checked_like_rules),
		cmocka_unit_test(an_effect_in_any_document_counts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
