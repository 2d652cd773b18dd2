/* CORS in a rule or route: what the compiler reports, explains and compares. */
#include "compiler/diff/diff.h"
#include "compiler/explain/explain.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define ALLOWS(origins) "cors: {allowOrigins: [" origins "]}, "
#define TRUSTS(origins) "cors: {allowOrigins: [" origins "], allowCredentials: true}, "
#define COOKIE "tokenFrom: {cookie: id}, "
#define NONE "cors: {}, "
#define SHOP "'https://shop.test'"
#define WIDGET "'https://widget.test'"
#define ROUTE(settings) "routes: [{path: /a/*, " settings "}], "
#define ROUTES(wide, narrow) "routes: [{path: /a/*, " wide "}, {path: /a/b/*, " narrow "}], "

static struct toolkit_inputs api_of(struct arena *a, const char *fields)
{
	return inputs_of(a, "", NULL, arena_printf(a, "security: [users], %s", fields));
}

static struct toolkit_scan checked(struct arena *a, const char *fields)
{
	const struct toolkit_inputs in = api_of(a, fields);
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	return scan;
}

/* clang-format off */
static void mistakes_are_reported_at_the_route(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ ROUTE(NONE), "" },
		{ ROUTE(ALLOWS("'http://localhost:*', 'https://*.shop.test:*', 'http://[::1]:*'")), "" },
		{ NONE ROUTE(""), "spec.cors.allowOrigins: is missing" },
		{ ROUTE("cors: {allowCredentials: true}"), "spec.routes[0].cors.allowOrigins: is missing" },
		{ ROUTE("cors: false"), "spec.routes[0].cors: " },
		{ ROUTE(TRUSTS("'*'")), "spec.routes[0].cors: credentials for every origin" },
		{ ROUTE(ALLOWS("'http://*:*'")), "is compared literally" },
		{ ROUTE(ALLOWS("'http://localhost:3*'")), "is compared literally" },
		{ ROUTE(ALLOWS("'http://localhost:80:*'")), "write scheme://host[:port]" },
		{ ROUTE(ALLOWS("'localhost:*'")), "write scheme://host[:port]" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_scan scan = checked(a, cases[i][0]);

		assert_reported(a, &scan.diagnostics, cases[i][0], cases[i][1]);
	}
}

static void a_narrower_route_keeps_the_origins_of_the_cookie(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ COOKIE TRUSTS(SHOP) ROUTES(NONE, ""), "spec.routes[1]: lacks the ban on cookies from \"https://shop.test\" of the route /a/*" },
		{ COOKIE TRUSTS(SHOP) ROUTES(TRUSTS(WIDGET), ""), "lacks the ban on cookies" },
		{ COOKIE TRUSTS(SHOP) ROUTES(NONE, NONE), "" },
		{ COOKIE TRUSTS(SHOP) ROUTES(NONE, TRUSTS(SHOP)), "" },
		{ COOKIE TRUSTS(SHOP) ROUTES(NONE, "open: true"), "" },
		{ COOKIE TRUSTS(SHOP) ROUTES(TRUSTS("'https://shop.test:*'"), ""), "" },
		{ COOKIE ALLOWS(SHOP) ROUTES(NONE, ""), "" },
		{ TRUSTS(SHOP) ROUTES(NONE, ""), "" },
		{ "authorization: {url: 'http://login', protocol: forward}, encodedSlashes: false, " ROUTES(NONE "signIn: true", "signIn: true")
			"apiPolicies: [{name: p, defaults: {" TRUSTS(SHOP) "}}]", "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_scan scan = checked(a, cases[i][0]);

		assert_reported(a, &scan.diagnostics, cases[i][0], cases[i][1]);
	}
}

static void diff_compares_the_cors_that_an_operation_gets(void **state UNUSED)
{
	/* The old fields, the new ones, and a finding or "". */
	static const char *const cases[][3] = {
		{ ALLOWS(SHOP) ROUTE(""), ROUTE(ALLOWS(SHOP)), "" },
		{ ROUTE(ALLOWS(SHOP)), ALLOWS(SHOP) ROUTE(ALLOWS(SHOP ", " WIDGET)), "" },
		{ ALLOWS(SHOP) ROUTE(""), ALLOWS(SHOP) ROUTE(NONE), "spec.routes[0].cors: browsers lose" },
		{ ALLOWS(SHOP) ROUTE(ALLOWS(WIDGET)), ALLOWS(SHOP) ROUTE(""), "spec.routes[0].cors: browsers lose" },
		{ ROUTE(NONE), ROUTE(ALLOWS(SHOP)), "spec.routes[0].cors: is new" },
		{ ROUTE(ALLOWS("'http://localhost:3000', 'http://localhost'")), ROUTE(ALLOWS("'http://localhost:*'")), "" },
		{ ROUTE(ALLOWS("'https://*.a.shop.test:*'")), ROUTE(ALLOWS("'https://*.shop.test:*'")), "" },
		{ ROUTE(ALLOWS("'http://localhost:*'")), ROUTE(ALLOWS("'http://localhost'")), "browsers lose" },
		{ ALLOWS(SHOP) ROUTE(""), TRUSTS(SHOP) ROUTE(""), "warning: spec.cors: pages on \"https://shop.test\" can now call with" },
		{ TRUSTS(SHOP) ROUTE(""), TRUSTS(SHOP) ROUTE(TRUSTS(SHOP ", " WIDGET)), "spec.routes[0].cors: pages on \"https://widget.test\"" },
		{ TRUSTS(SHOP) ROUTE(NONE), TRUSTS(SHOP) ROUTE(""), "pages on \"https://shop.test\"" },
		{ TRUSTS("'http://localhost:80'") ROUTE(""), TRUSTS("'http://localhost:*'") ROUTE(""), "pages on \"http://localhost:*\"" },
		{ ROUTE(""), "routes: [{path: /a/*}, {path: /b/*, " TRUSTS(WIDGET) "}]", "spec.routes[1].cors: pages on" },
		{ ROUTE(TRUSTS(WIDGET)), ROUTES(TRUSTS(WIDGET), TRUSTS(WIDGET)), "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_inputs old = api_of(a, cases[i][0]);
		const struct toolkit_inputs fresh = api_of(a, cases[i][1]);
		struct toolkit_diagnostics found = { 0 };

		toolkit_diff(a, &old, &fresh, &found, NULL);
		assert_reported(a, &found, cases[i][1], cases[i][2]);
	}
}
/* clang-format on */

static void a_note_names_the_route_that_preflights_need(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct vec notes = checked(a, ROUTE(NONE)).diagnostics.notes;

	assert_int_equal(notes.n, 1);
	assert_non_null(strstr(notes.at[0], "{path: /a/*, methods: [OPTIONS], open: true}"));
	assert_int_equal(checked(a, ROUTE(NONE "open: true")).diagnostics.notes.n, 0);
	assert_int_equal(checked(a, ROUTE(ALLOWS(SHOP))).diagnostics.notes.n, 0);
}

static const char *variable_is_unset(const void *self UNUSED, const char *name UNUSED)
{
	return NULL;
}

/* Returns the values and sources that `explain` shows for the first operation's `cors`. */
static const char *explained(struct arena *a, const char *fields)
{
	static const struct policies no_limits;
	const struct toolkit_inputs in = api_of(a, fields);
	const struct explain_question all = { .limits = &no_limits,
		.variables.get = variable_is_unset };
	const struct json *answer =
		toolkit_explain(a, &in, &all, &(struct toolkit_diagnostics){ 0 });
	const char *text = "";

	json_foreach (line, json_get(json_first(json_get(answer, "operations")), "settings"))
		if (str_eq(json_get_str(line, "name"), "cors"))
			text = arena_printf(a, "%s%s (%s)\n", text, json_get_str(line, "value"),
				json_get_str(line, "source"));
	return text;
}

static void explain_shows_only_the_value_that_applies(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(explained(a, ALLOWS(SHOP) ROUTE("")),
		"allowOrigins: https://shop.test (spec.cors)\n");
	assert_string_equal(explained(a, TRUSTS(SHOP) ROUTE(ALLOWS(WIDGET))),
		"allowOrigins: https://widget.test (spec.routes[0])\n");
	assert_string_equal(explained(a, TRUSTS(SHOP) ROUTE(NONE)), "{} (spec.routes[0])\n");
	assert_string_equal(
		explained(a, ROUTE(NONE) "apiPolicies: [{name: p, overrides: {" ALLOWS(SHOP) "}}]"),
		"allowOrigins: https://shop.test (APIPolicy p, override)\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(mistakes_are_reported_at_the_route),
		cmocka_unit_test(a_narrower_route_keeps_the_origins_of_the_cookie),
		cmocka_unit_test(diff_compares_the_cors_that_an_operation_gets),
		cmocka_unit_test(a_note_names_the_route_that_preflights_need),
		cmocka_unit_test(explain_shows_only_the_value_that_applies),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
