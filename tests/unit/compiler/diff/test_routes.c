/* What `toolkit diff` reports when routes are removed or added. */
#include "compiler/diff/diff.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define SITE "{path: /s/*, open: true}"
#define DAV(settings) "{path: /s/*, backends: [url: 'http://dav'], " settings "}"
#define GUARDED SITE ", {path: /s/api/*}"

static struct toolkit_inputs version_of(struct arena *a, const char *paths, const char *routes)
{
	return inputs_of(a, "", paths, arena_printf(a, "security: [users], routes: [%s]", routes));
}

/* Each change has the old routes, the new ones, and the text of the only finding or "". */
static void changes_check(const char *const changes[][3], size_t n)
{
	for (size_t i = 0; i < n; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_inputs old = version_of(a, "/x: {get: {}}", changes[i][0]);
		const struct toolkit_inputs fresh = version_of(a, "/x: {get: {}}", changes[i][1]);
		struct toolkit_diagnostics found = { 0 };

		toolkit_diff(a, &old, &fresh, &found, NULL);
		assert_reported(a, &found, changes[i][0], changes[i][2]);
		if (found.list.n > 1)
			assert_reported(a, &found, changes[i][0], "");
	}
}

/* clang-format off */
static void the_calls_of_a_removed_route_are_followed(void **state UNUSED)
{
	static const char *const changes[][3] = {
		{ GUARDED, SITE, "spec.routes[1]: the route /s/api/* was removed, so its calls go to the route /s/*, which lacks the credentials" },
		{ GUARDED ", {path: /s/api/a/*, scopes: [a]}", GUARDED, "go to the route /s/api/*, which lacks the scope \"a\"" },
		{ GUARDED ", {path: /s/api/*, methods: [PUT], scopes: [a]}", GUARDED, "the route PUT /s/api/* was removed, so its calls go to the route /s/api/*, which lacks" },
		{ SITE ", {path: /s/old/*, hidden: true}", SITE, "which lacks the setting hidden" },
		{ SITE ", {path: '/s/{t}/admin/*'}, {path: /s/a/admin/*}", SITE ", {path: '/s/{t}/admin/*'}", "warning: spec.routes[2]: the route /s/a/admin/* was removed, so its calls go to the route /s/{t}/admin/*;" },
		{ SITE ", {path: /t/*}", SITE, "spec.routes[1]: the route /t/* was removed" },
		/* DELETE gets 405 now, and does not reach the open route. */
		{ GUARDED, SITE ", {path: /s/api/*, methods: [GET]}", "the route /s/api/* was removed" },
	};

	changes_check(changes, ARRAY_LEN(changes));
}

static void an_added_route_is_compared_with_the_one_that_had_its_calls(void **state UNUSED)
{
	static const char *const changes[][3] = {
		{ GUARDED, "{path: /s/api/*}, " SITE, "" },
		{ GUARDED, GUARDED ", {path: /s/api/a/*}", "" },
		{ GUARDED, GUARDED ", {path: /s/api/a/*, methods: [GET]}", "" },
		{ SITE, SITE ", {path: /s/a, methods: [GET], open: true}", "" },
	};

	changes_check(changes, ARRAY_LEN(changes));
}

static void other_methods_are_compared_by_their_names(void **state UNUSED)
{
	static const char *const changes[][3] = {
		{ "{path: /s/*, methods: [MOVE], open: true}, {path: /s/*, methods: [COPY]}", "{path: /s/*, methods: [COPY]}, {path: /s/*, methods: [MOVE], open: true}", "" },
		{ "{path: /s/*, methods: [MOVE, COPY]}", "{path: /s/*, methods: [COPY, LOCK]}", "the route MOVE,COPY /s/* was removed" },
		{ DAV("open: true"), DAV("open: true") ", " DAV("methods: [MOVE], open: true"), "" },
		{ DAV("open: true") ", " DAV("methods: [MOVE]"), DAV("open: true"), "the route MOVE /s/* was removed, so its calls go to the route /s/*, which lacks the credentials" },
		/* Beside a guard, the method gets 405 unless it is listed. */
		{ GUARDED, GUARDED ", {path: /s/*, methods: [MOVE], open: true}", "" },
		{ GUARDED ", {path: /s/*, methods: [MOVE], open: true}", GUARDED, "the route MOVE /s/* was removed" },
	};

	changes_check(changes, ARRAY_LEN(changes));
}
/* clang-format on */

static void a_new_guard_is_a_breaking_change(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs old = version_of(a, "/x: {get: {}}", SITE);
	const struct toolkit_inputs fresh = version_of(a, "/x: {get: {}}", GUARDED);
	struct toolkit_diagnostics found = { 0 };

	toolkit_diff(a, &old, &fresh, &found, NULL);
	assert_reported(a, &found, "", "spec.routes[1]: needs credentials now");
}

static void a_removed_operation_may_leave_its_calls_to_a_weaker_route(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs old = version_of(a, "/x: {get: {}}, /s/a: {get: {}}", "");
	const struct toolkit_inputs fresh = version_of(a, "/x: {get: {}}", SITE);
	struct toolkit_diagnostics found = { 0 };

	toolkit_diff(a, &old, &fresh, &found, NULL);
	assert_reported(a, &found, "", "GET /s/a was removed, so its calls go to the route /s/*");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_calls_of_a_removed_route_are_followed),
		cmocka_unit_test(an_added_route_is_compared_with_the_one_that_had_its_calls),
		cmocka_unit_test(other_methods_are_compared_by_their_names),
		cmocka_unit_test(a_new_guard_is_a_breaking_change),
		cmocka_unit_test(a_removed_operation_may_leave_its_calls_to_a_weaker_route),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
