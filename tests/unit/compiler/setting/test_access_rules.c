/* What `check` and `diff` report about security, sourceRanges and respond in rules. */
#include "compiler/diff/diff.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define PLAIN "/x: {get: {tags: [t]}}"
#define X_AND_Y(x, y) "/x: {get: {security: [" x "]}}, /y: {get: {security: [" y "]}}"
#define RULE(settings) "operations: [{match: GET /x, " settings "}]"
#define USERS "security: [users], "
#define BOTH "security: [users, jobs], "
#define RANGE(range) "sourceRanges: {allow: [" range "]}"
#define KEY_SCHEME "Key: {type: apiKey, in: header, name: X-Key}, "
#define SCHEMES                                                                                    \
	KEY_SCHEME                                                                                 \
	"Sig: {type: apiKey, in: header, name: X-Sig}, Token: {type: http, scheme: bearer}, "      \
	"Basic: {type: http, scheme: basic}, Old: {type: apiKey, in: header, name: Authorization}"

static void assert_check(const char *paths, const char *fields, const char *expected)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs in = inputs_of(a, SCHEMES, paths, fields);
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	assert_reported(a, &scan.diagnostics, fields, expected);
}

static void invalid_rules_are_refused_with_a_remedy(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "operations: [{match: 'tag:t', security: [jobs]}]",
			"security: cannot be used with a tag" },
		{ RULE("security: [jobs], open: true"), "GET /x, which is open; set open: false" },
		{ RULE("security: [jobs], open: true, identifyCallers: true"), "which is open" },
		{ RULE("security: [jobs], signIn: true"), "needs a sign-in; set signIn: false" },
		{ RULE("security: []"), "1 to 16 Securities" },
		{ RULE("security: [policy_company]"), "is not the name of a Security" },
		{ RULE("sourceRanges: {}"), "has neither allow nor deny" },
		{ RULE(RANGE("")), "spec.operations[0].sourceRanges.allow: " },
		{ RULE(RANGE("10.0.0.0/33")), "spec.operations[0].sourceRanges.allow[0]: " },
		{ RULE("respond: 503"), "spec.operations[0].respond: " },
		{ RULE("respond: {body: x}"), "respond.status: is missing" },
		{ RULE("respond: {status: 101}"), "respond.status: is 101" },
		{ RULE("respond: {status: 301}"), "add headers: {Location: URL}" },
		{ RULE("respond: {status: 204, body: x}"), "cannot be sent with status 204" },
		{ RULE("respond: {status: 410, body: {a: b}}"), "expected a string" },
		{ RULE("respond: {status: 410, headers: [a]}"), "expected a map" },
		{ RULE("respond: {status: 410, headers: {Content-Length: '1'}}"),
			"sets this header itself" },
		{ RULE("respond: {status: 410, headers: {A: b, a: c}}"), "is already set" },
		{ RULE("respond: {status: 410, headers: {Content-Type: \"a\\nb: c\"}}"),
			"invalid character" },
		{ "operations: [{match: 'tag:t', respond: {status: 410}, " RANGE("10.0.0.0/8") "}]",
			"" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_check(PLAIN, cases[i][0], cases[i][1]);
	assert_check("/x: {get: {operationId: a}, put: {operationId: a}}",
		"operations: [{match: a, security: [jobs]}]",
		"the operationId of several operations");
	assert_check("/x: {get: {x-apim-security: [jobs]}}", "", "is ignored here");
}

static void a_wildcard_needs_the_rules_of_its_sibling(void **state UNUSED)
{
	static const char paths[] =
		"'/f/{p}': {get: {}}, /f/*: {get: {tags: [t]}}, /y: {get: {tags: [t]}}";
	static const char refused[] = "d:1: paths./f/*.get: lacks";
	/* The settings of the sibling, a further rule, and the result. */
	static const char *const cases[][3] = {
		{ "security: [jobs]", "", refused },
		{ "security: [jobs]", "{match: GET /f/*, open: false}", refused },
		{ "security: [jobs]", "{match: GET /f/*, security: [jobs]}", "" },
		{ "security: [jobs]", "{match: GET /f/*, security: [users]}", "" },
		{ "security: [jobs]", "{match: GET /f/*, open: true}", "" },
		{ "security: [jobs]", "{match: GET /f/*, respond: {status: 404}}", "" },
		{ "retries: 0", "{match: GET /f/*, security: [jobs]}", "" },
		{ RANGE("10.0.0.0/8"), "", refused },
		{ RANGE("10.0.0.0/8"), "{match: GET /f/*, open: true}", refused },
		{ RANGE("10.0.0.0/8"), "{match: 'tag:t', " RANGE("10.0.0.0/9") "}", "" },
		{ RANGE("10.0.0.0/8"), "{match: 'tag:t', " RANGE("10.0.0.0/7") "}", refused },
		{ RANGE("10.0.0.0/8"), "{match: GET /f/*, " RANGE("10.0.0.0/7") "}", "" },
		{ "respond: {status: 410}", "", refused },
		{ "respond: {status: 410}", "{match: GET /f/*, respond: {}}", "" },
		{ "respond: {status: 410}, scopes: [a]", "{match: GET /f/*, respond: {}}",
			refused },
		{ "scopes: [a]", "{match: GET /f/*, scopes: []}", "" },
		{ "scopes: [a]", "{match: 'tag:t', scopes: []}", refused },
		{ "claims: {a: [b]}", "{match: GET /f/*, claims: {}}", "" },
		{ "rateLimits: [a]", "{match: GET /f/*, rateLimits: []}", "" },
		{ "respond: {status: 410}, hidden: true", "", refused },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_check(paths,
			arena_printf(a, USERS "operations: [{match: 'GET /f/{p}', %s}, %s]",
				cases[i][0], cases[i][1]),
			cases[i][2]);
		assert_check(
			paths, arena_printf(a, "operations: [{match: '*', %s}]", cases[i][0]), "");
	}
	assert_check(paths,
		USERS
		"operations: [{match: '*', open: true}, {match: 'GET /f/{p}', open: false, security: [jobs]}]",
		"exception with open: true");
}

static void only_the_operation_that_moves_to_a_guarded_path_is_refused(void **state UNUSED)
{
	static const char paths[] = "/x: {get: {}}, /api/x: {get: {}}";
	static const char refused[] = "d:1: paths./x.get: lacks the source ranges of GET /api/x";
#define GUARDED(path) "{match: GET " path ", " RANGE("10.0.0.0/8") "}"
	static const char *const cases[][2] = {
		{ GUARDED("/api/x") ", {match: GET /x, backendPath: /api/x}", refused },
		{ GUARDED("/api/x") ", {match: GET /x, backends: [url: 'http://t/t/api']}",
			refused },
		{ GUARDED("/api/x") ", {match: GET /x, backends: [url: 'http://other/t/api']}",
			"" },
		{ GUARDED("/x") ", {match: GET /x, backendPath: /api/x}", "" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_check(paths, arena_printf(a, "operations: [%s]", cases[i][0]), cases[i][1]);
}

static void a_contract_has_the_values_of_a_rule_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs in = inputs_of(a, "", "/x: {get: {}, put: {}}",
		USERS
		"operations: [{match: '*', respond: {status: 503}, " RANGE("10.0.0.0/8") "}]");
	const struct contract *c = toolkit_compile(a, &in, &(struct toolkit_diagnostics){ 0 });

	assert_true(c && c->n_operation_ranges == 1 && c->n_fixed_responses == 1);
}

static void assert_diff(struct arena *a, struct toolkit_inputs before, struct toolkit_inputs after,
	const char *expected)
{
	struct toolkit_diagnostics found = { 0 };

	toolkit_diff(a, &before, &after, &found, NULL);
	assert_reported(a, &found, "diff", expected);
}

static void diff_reports_who_gains_and_who_loses_access(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ USERS, BOTH, "warning: paths./x.get: accepts further credentials" },
		{ USERS, "security: [users, staff]", "" },
		{ RULE("security: [staff]"), "security: [users, staff]",
			"accepts further credentials" },
		{ USERS, USERS RULE("security: [users, partner]"), "accepts further credentials" },
		{ USERS, USERS RULE("security: [users, staff]"), "accepts further credentials" },
		{ BOTH RULE("security: [jobs]"), BOTH, "accepts further credentials" },
		{ USERS, USERS RULE("security: [partner]"), "needs other credentials" },
		{ BOTH, USERS RULE("security: [jobs, users]"), "" },
		{ "", RULE(RANGE("10.0.0.0/8")), "get 403 now" },
		{ RULE(RANGE("10.0.0.0/9")), RULE(RANGE("10.0.0.0/8")),
			"more addresses can call it" },
		{ RANGE("10.0.0.0/9"), RANGE("10.0.0.0/9") ", " RULE(RANGE("10.0.0.0/8")), "" },
		{ "", RULE("respond: {status: 410}"), "a fixed response with status 410" },
		{ RULE("respond: {status: 410}"), "", "no fixed response any more" },
		{ RULE("respond: {status: 410}"), RULE("respond: {status: 503}"),
			"respond: changed" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct toolkit_inputs after = inputs_of(a, "", PLAIN, cases[i][1]);

		assert_diff(a, inputs_of(a, "", PLAIN, cases[i][0]), after, cases[i][2]);
		assert_diff(a, after, after, "");
	}
}

static void diff_knows_each_location_of_a_key(void **state UNUSED)
{
	static const char fields[] = "security: [jobs], cors: {allowOrigins: ['*']}";
	static const char paths[] = X_AND_Y("Key: []", "Key: []");
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs one = inputs_of(a, KEY_SCHEME, paths, fields);
	const struct toolkit_inputs several = inputs_of(a, SCHEMES, paths, fields);

	assert_diff(a, one, several, "");
	assert_diff(a, several, one, "needs other credentials"); /* api_key no longer works */
	assert_diff(a, several, inputs_of(a, SCHEMES, X_AND_Y("Key: []", "Sig: []"), fields),
		"paths./y.get: needs other credentials");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(invalid_rules_are_refused_with_a_remedy),
		cmocka_unit_test(a_wildcard_needs_the_rules_of_its_sibling),
		cmocka_unit_test(only_the_operation_that_moves_to_a_guarded_path_is_refused),
		cmocka_unit_test(a_contract_has_the_values_of_a_rule_once),
		cmocka_unit_test(diff_reports_who_gains_and_who_loses_access),
		cmocka_unit_test(diff_knows_each_location_of_a_key),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
