/* The methods that routes may list, and the guards that such routes must keep. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

static void fields_check(const char *fields, const char *expected)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs in =
		inputs_of(a, "", NULL, arena_printf(a, "security: [users], %s", fields));
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	assert_reported(a, &scan.diagnostics, fields, expected);
}

/* clang-format off */
static void a_route_may_list_any_method_that_can_be_forwarded(void **state UNUSED)
{
	fields_check("routes: [{path: /*, methods: [PUSH, PURGE, LOCK, COPY, VERSION-CONTROL]}]", "");
	fields_check("routes: [{path: /*, methods: [GET, TRACE]}]", "methods[1]: is \"TRACE\", expected GET, POST or another method");
	fields_check("routes: [{path: /*, methods: [CONNECT]}]", "CONNECT and TRACE cannot be forwarded");
	fields_check("routes: [{path: /*, methods: [propfind]}]", "capital letters");
	fields_check("routes: [{path: /*, methods: ['*']}]", "capital letters");
	fields_check("routes: [{path: /*, methods: [DELTE]}]", "write DELETE if you mean that");
	fields_check("routes: [{path: /*, methods: [ANY]}]", "ANY means only a method of that name");
	fields_check("routes: [{path: /*, methods: [A, B, C, D, E, F, G, H, I, J, K, L, M, N, O, P, Q, R, S, T, U, V]}]", "");
	fields_check("routes: [{path: /*, methods: [A, B, C, D, E, F, G, H, I, J, K, L, M, N, O, P, Q, R, S, T, U, V, W]}]", "more than 22 methods");
	fields_check("routes: [{path: /*, methods: [MOVE]}, {path: /*, methods: [MOVE]}]", "takes the same calls as spec.routes[0] (MOVE /*)");
}

static void a_listed_method_keeps_the_guards_of_routes_without_methods(void **state UNUSED)
{
	fields_check("routes: [{path: /*, scopes: [a]}, {path: /dav/*, methods: [MOVE]}]", "lacks the scope \"a\"");
	fields_check("routes: [{path: /*, scopes: [a]}, {path: /*, methods: [MOVE]}]", "lacks the scope \"a\"");
	fields_check("routes: [{path: /*, scopes: [a]}, {path: /*, methods: [MOVE], scopes: []}]", "");
	fields_check("routes: [{path: /a/*, scopes: [a]}, {path: /b/*, methods: [MOVE], backendPath: /a/*}]", "lacks the scope \"a\"");
	fields_check("routes: [{path: /*, methods: [MOVE], scopes: [a]}, {path: /b/*, backends: [url: 'http://b']}]", "lacks the scope \"a\"");
}

static void a_rule_can_name_only_a_listed_method(void **state UNUSED)
{
	fields_check("routes: [{path: /*, methods: [MOVE]}], operations: [{match: MOVE /*, scopes: [a]}]", "");
	fields_check("routes: [{path: /*}], operations: [{match: MOVE /*, scopes: [a]}]", "spec.operations[0].match");
	fields_check("routes: [{path: /*}], operations: [{match: MOVE /a, optional: true, hidden: true}]", "no route lists the method of \"MOVE /a\"");
}
/* clang-format on */

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_route_may_list_any_method_that_can_be_forwarded),
		cmocka_unit_test(a_listed_method_keeps_the_guards_of_routes_without_methods),
		cmocka_unit_test(a_rule_can_name_only_a_listed_method),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
