/* The note about the methods that a narrower route answers with 405. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define DELETE_USER "{path: '/api/users/{id}', methods: [DELETE], scopes: [admin]}"
#define WEB "backends: [url: 'http://web']"

/* Returns the note about 405 for a list of routes that must be valid, or "" if there is none. */
static const char *note_of(struct arena *a, const char *routes, const char *rules)
{
	const struct toolkit_inputs in = inputs_of(a, "", NULL,
		arena_printf(
			a, "security: [users], routes: [%s], operations: [%s]", routes, rules));
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	assert_int_equal(scan.diagnostics.errors, 0);
	vec_foreach (const char *, note, &scan.diagnostics.notes)
		if (strstr(note, "405"))
			return note;
	return "";
}

static void the_note_has_the_methods_and_a_route_that_removes_it(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "{path: /api/*}, " DELETE_USER,
			"{path: \"/api/users/{id}\", methods: [GET, POST, PUT, PATCH]}" },
		{ "{path: /*, open: true}, {path: /api/*, backendPath: /v1/*}, " DELETE_USER,
			"methods: [GET, POST, PUT, PATCH], backendPath: \"/v1/users/{id}\"}" },
		{ "{path: /a/*, methods: [GET, PUT], backendPath: /*, open: true}, {path: /a/b/*, methods: [PUT]}",
			"{path: \"/a/b/*\", methods: [GET], backendPath: \"/b/*\", open: true}" },
		{ "{path: /*, open: true, " WEB "}, {path: /orders, methods: [POST]}",
			"methods: [PUT, DELETE, PATCH], open: true, backends: [{\"url\":\"http://web\"}]}" },
		{ "{path: /*}, {path: /old, methods: [GET], scopes: [a], respond: {status: 200}}",
			"{path: \"/old\", methods: [POST, PUT, DELETE, PATCH]}" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *note = note_of(a, cases[i][0], "");

		if (!str_ends(note, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], note);
		assert_string_equal(
			note_of(a, arena_printf(a, "%s, %s", cases[i][0], strstr(note, "{path")),
				""),
			"");
	}
}

static void a_route_that_closes_nothing_by_accident_gets_no_note(void **state UNUSED)
{
	static const char *const lists[] = {
		DELETE_USER,
		"{path: /api/*}, {path: /api/products/*, methods: [GET], open: true}",
		"{path: /*, open: true}, {path: /old, methods: [GET], respond: {status: 410}}",
		"{path: /*, open: true}, {path: /old, methods: [GET], hidden: true}",
		"{path: /*}, {path: /old, methods: [GET], respond: {status: 301, headers: {Location: /new}}}",
		"{path: /*}, {path: /robots.txt, methods: [GET], open: true, respond: {status: 200}}",
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		assert_string_equal(note_of(a, lists[i], ""), "");
}

static void a_page_does_not_fall_past_a_rule_for_its_backend(void **state UNUSED)
{
	static const char routes[] = "{path: /*, " WEB "}, {path: /admin/*, methods: [POST]}";
	static const char rule[] = "{match: /admin/*, scopes: [admin]}";
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *with_page =
		arena_printf(a, "%s, {path: /admin/a, methods: [GET], " WEB "}", routes);

	assert_non_null(
		strstr(note_of(a, routes, rule), "/admin/* answers PUT, DELETE, PATCH with"));
	assert_non_null(strstr(note_of(a, with_page, rule), "/admin/* answers GET, PUT"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_note_has_the_methods_and_a_route_that_removes_it),
		cmocka_unit_test(a_route_that_closes_nothing_by_accident_gets_no_note),
		cmocka_unit_test(a_page_does_not_fall_past_a_rule_for_its_backend),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
