/* Settings for tokens and passwords that do not suit the API's Securities. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define ROUTE(settings) "routes: [{path: /*}, {path: /a/*, " settings "}], "
#define KEYS "security: [jobs], "
#define MOVED "authHeader: {name: X-Key}"

/* Each case has the API's fields, and the warning or "". */
static void cases_check(const char *const cases[][2], size_t n)
{
	for (size_t i = 0; i < n; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_inputs in = inputs_of(a, "", NULL, cases[i][0]);
		struct toolkit_diagnostics compiled = { 0 };
		struct toolkit_scan scan;

		toolkit_check_inputs(a, &in, &scan);
		assert_reported(a, &scan.diagnostics, cases[i][0], cases[i][1]);
		assert_non_null(toolkit_compile(a, &in, &compiled));
		assert_reported(a, &compiled, cases[i][0], cases[i][1]);
	}
}

/* clang-format off */
static void token_settings_need_a_security_for_tokens(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ KEYS ROUTE("") "forwardToken: true", "warning: spec.forwardToken: forwards only verified tokens" },
		{ KEYS ROUTE("forwardToken: true"), "warning: spec.routes[1].forwardToken: forwards only" },
		{ KEYS ROUTE("") "tokenFrom: {query: key}", "warning: spec.tokenFrom: finds only tokens" },
		{ "security: [partner], " ROUTE("") "tokenFrom: {cookie: id}", "warning: spec.tokenFrom: finds only tokens" },
		{ KEYS ROUTE("") "forwardToken: false", "" },
		{ KEYS ROUTE("") "apiPolicies: [{name: p, defaults: {forwardToken: true}}]", "" },
		{ KEYS ROUTE("security: [users]") "forwardToken: true, tokenFrom: {query: t}", "" },
		{ "security: [jobs, users], " ROUTE("") "forwardToken: true, tokenFrom: {query: t}", "" },
	};

	cases_check(cases, ARRAY_LEN(cases));
}

static void a_browser_cannot_send_a_password_in_another_header(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ KEYS ROUTE("security: [partner]") MOVED, "warning: spec.authHeader: also moves the passwords of Security \"partner\" to the header X-Key" },
		{ KEYS ROUTE("") MOVED, "" },
		{ KEYS ROUTE("security: [partner]") "authHeader: {scheme: token}", "" },
		{ KEYS ROUTE("security: [partner]") "authHeader: {name: AUTHORIZATION}", "" },
	};

	cases_check(cases, ARRAY_LEN(cases));
}
/* clang-format on */

static void a_security_that_the_inputs_lack_may_accept_tokens(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs in =
		inputs_of(a, "", NULL, "security: [jobs, absent], " ROUTE("") "forwardToken: true");
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	assert_reported(a, &scan.diagnostics, "an absent Security", "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(token_settings_need_a_security_for_tokens),
		cmocka_unit_test(a_browser_cannot_send_a_password_in_another_header),
		cmocka_unit_test(a_security_that_the_inputs_lack_may_accept_tokens),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
