/* A declared HEAD beside a guarded GET, in `check`, the status, `diff` and a fetched release. */
#include "compiler/diff/diff.h"
#include "compiler/diff/lost_guard.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

/* With these two paths, the rule for "*" and spec.security always have an effect. */
#define OTHERS ", /y: {get: {}}, /z: {get: {}}"
#define ONLY_GET "/x: {get: {}}" OTHERS
#define WITH_HEAD "/x: {get: {}, head: {}}" OTHERS

/* The settings of every operation, of GET, and of an exception for HEAD. */
static const char *const guards[][3] = {
	{ "open: true", "open: false", "open: true" },
	{ "open: true", "signIn: true", "signIn: false" },
	{ "open: false", "security: [partner]", "security: [users]" },
	{ "open: false", "sourceRanges: {allow: [10.0.0.0/8]}",
		"sourceRanges: {allow: [0.0.0.0/0]}" },
	{ "open: false", "respond: {status: 410}", "respond: {}" },
	{ "open: false", "hidden: true", "hidden: false" },
	{ "open: false", "scopes: [a]", "scopes: []" },
	{ "open: false", "claims: {role: [a]}", "claims: {}" },
	{ "open: false", "validation: {requests: enforce}", "validation: {requests: none}" },
};

/* Returns the API's fields for a row of `guards`. `head` has the settings for HEAD, or is NULL. */
static const char *fields_of(struct arena *a, size_t i, const char *head)
{
	return arena_printf(a,
		"security: [users], %s"
		"operations: [{match: '*', %s}, {match: GET /z, open: false}, {match: GET /x, %s}, %s]",
		strstr(guards[i][1], "signIn")
			? "authorization: {url: 'http://login', protocol: forward}, "
			: "",
		guards[i][0], guards[i][1],
		head ? arena_printf(a, "{match: HEAD /x, optional: true, %s}", head) : "");
}

static void assert_check(struct arena *a, const char *fields, const char *expected)
{
	const struct toolkit_inputs in = inputs_of(a, "", WITH_HEAD, fields);
	struct toolkit_diagnostics compiled = { 0 };
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	assert_reported(a, &scan.diagnostics, fields, expected);
	assert_non_null(toolkit_compile(a, &in, &compiled));
	assert_reported(a, &compiled, fields, expected);
}

static void a_head_without_a_guard_of_its_get_gets_a_warning(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(guards); i++) {
		assert_check(a, fields_of(a, i, NULL), "warning: paths./x.head: lacks the ");
		assert_check(a, fields_of(a, i, guards[i][1]), "");
		assert_check(a, fields_of(a, i, guards[i][2]), "");
	}
	assert_check(a,
		"security: [users], operations: [{match: GET /x, maxBodySize: 1Ki, validation: {responses: enforce}}]",
		"");
}

static void a_new_head_is_compared_with_the_get_that_served_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < 2 * ARRAY_LEN(guards); i++) {
		const bool is_guarded = i % 2;
		const char *fields = fields_of(a, i / 2, is_guarded ? guards[i / 2][1] : NULL);
		const struct toolkit_inputs old = inputs_of(a, "", ONLY_GET, fields);
		const struct toolkit_inputs fresh = inputs_of(a, "", WITH_HEAD, fields);
		struct toolkit_diagnostics changes = { 0 }, lost = { 0 };

		toolkit_diff(a, &old, &fresh, &changes, NULL);
		assert_reported(a, &changes, fields, is_guarded ? "" : "warning: paths./x.head: ");
		toolkit_find_lost_guards(a, &old, &fresh, &lost);
		assert_reported(a, &lost, fields, is_guarded ? "" : "an optional rule that sets");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_head_without_a_guard_of_its_get_gets_a_warning),
		cmocka_unit_test(a_new_head_is_compared_with_the_get_that_served_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
