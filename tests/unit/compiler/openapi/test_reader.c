#include "compiler/openapi/reader.h"
#include "lib/base/arena.h"
#include "tests/support/unit.h"

static struct toolkit_diagnostics edit_refused(struct arena *a, bool is_accepted_revision)
{
	struct toolkit_diagnostics found = { 0 };
	struct reader r = { .a = a,
		.diagnostics = &found,
		.document = "",
		.is_accepted_revision = is_accepted_revision };

	/* The second report at a place must not change the first. */
	for (int i = 0; i < 2; i++)
		reader_refuse_edit(&r, "GuardDropped", (struct place){ .path = "spec.routes[0]" },
			"the gateway refuses its calls", "lacks %s; add it", "a scope");
	assert_int_equal(found.list.n, 1);
	assert_true(((const struct toolkit_diagnostic *)found.list.at[0])->refuses_edits);
	return found;
}

static void a_new_error_refuses_an_edit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_diagnostics found = edit_refused(a, false);

	assert_int_equal(found.errors, 1);
	assert_string_equal(toolkit_diagnostic_text(a, found.list.at[0]),
		"spec.routes[0]: lacks a scope; add it");
}

static void an_accepted_revision_gets_a_warning_with_the_consequence(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_diagnostics found = edit_refused(a, true);

	assert_int_equal(found.errors, 0);
	assert_string_equal(toolkit_diagnostic_text(a, found.list.at[0]),
		"warning: spec.routes[0]: lacks a scope; add it; until then, the gateway refuses its calls");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_new_error_refuses_an_edit),
		cmocka_unit_test(an_accepted_revision_gets_a_warning_with_the_consequence),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
