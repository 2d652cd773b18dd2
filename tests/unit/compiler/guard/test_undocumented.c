/* What `check` and `diff` report while an API grows from routes to a document. */
#include "compiler/diff/diff.h"
#include "compiler/diff/lost_guard.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define ORDERS "/api/orders: {post: {operationId: order}}"
#define USERS ORDERS ", /api/users: {get: {operationId: users}}"
#define REST(fields) "{path: /api/*, undocumented: true, " fields "}"
#define KEPT "errors: problem, encodedSlashes: true, encodedSemicolons: true, rateLimits: []"

/* `paths` is NULL for an API without a document. */
static struct toolkit_inputs api_of(
	struct arena *a, const char *paths, const char *routes, const char *fields)
{
	const char *of_document = paths ? "basePath: /, backends: [url: 'http://t/'], " : "";

	return inputs_of(a, "", paths,
		arena_printf(
			a, "%ssecurity: [users], routes: [%s], %s", of_document, routes, fields));
}

static struct toolkit_diagnostics check(struct arena *a, struct toolkit_inputs in)
{
	struct toolkit_scan scan;

	toolkit_check_inputs(a, &in, &scan);
	return scan.diagnostics;
}

static struct toolkit_diagnostics diff(
	struct arena *a, struct toolkit_inputs old, struct toolkit_inputs fresh)
{
	struct toolkit_diagnostics found = { 0 };

	toolkit_diff(a, &old, &fresh, &found, NULL);
	return found;
}

/* clang-format off */
static void an_operation_keeps_the_guards_of_the_route_around_it(void **state UNUSED)
{
	/* The paths, the routes, the rules, and the message or "". */
	static const char *const examples[][4] = {
		{ ORDERS, "{path: /api/*}", "", "add undocumented: true" },
		{ ORDERS, "{path: /api/*, undocumented: false}", "", "add undocumented: true" },
		{ ORDERS, "{path: /api/*, undocumented: 1}", "", "spec.routes[0].undocumented: is 1, expected true or false" },
		{ ORDERS, REST(""), "", "" },
		{ NULL, REST(""), "", "" },
		{ ORDERS, REST("") ", {path: /*}", "", "spec.routes[1]: /* covers the documented path" },
		{ ORDERS, REST("scopes: [a]"), "", "add scopes: [\"a\"] to a rule with match: \"POST /api/orders\" in spec.operations" },
		{ ORDERS, REST("scopes: [a], backends: [url: 'http://old/']"), "", "lacks the scope \"a\" of the route /api/*" },
		{ ORDERS, REST("scopes: [a]"), "{match: order, scopes: [a]}", "" },
		{ ORDERS, REST("scopes: [a]"), "{match: order, scopes: []}", "" },
		{ ORDERS, REST("scopes: [a]"), "{match: order, open: true}", "" },
		{ ORDERS, REST("scopes: [a]"), "{match: '*', open: true}", "lacks the credentials" },
		{ ORDERS, REST(""), "{match: /api/*, scopes: [a]}", "" },
		{ "/api/orders: {post: {x-wso2-disable-security: true}}", REST(""), "", "lacks the credentials" },
		{ "/api/orders: {head: {}}", REST("scopes: [a]"), "", "match: \"HEAD /api/orders\"" },
		{ ORDERS, REST("rateLimits: [10kPerMin]"), "", "lacks the limit \"10kPerMin\"" },
		{ ORDERS, REST("scopes: []") ", {path: /*, undocumented: true, scopes: [a]}", "", "" },
		{ ORDERS, REST("backendPath: /v1/*"), "", "" },
		{ "'/api/{a}.json': {get: {}}", REST("backendPath: /v1/*"), "", "add backendPath: " },
		{ "'/api/{a}': {get: {}}, '/api/{b}': {get: {}}", REST("backendPath: /v1/*"), "", "count as one" },
		{ ORDERS, REST("headers: {request: {remove: [A]}}"), "", "" },
		{ ORDERS, REST("backendPath: /v1/*"), "{match: order, backendPath: /v1/orders}", "" },
		{ ORDERS, REST("backends: [url: 'http://old/']"), "", "so this operation sends calls of the route /api/* to the API's backend" },
		{ "'/{tenant}/orders': {post: {}}", REST(""), "", "would take calls that the document describes" },
		{ ORDERS, REST(""), "{match: /api/admin/*, optional: true, scopes: [a]}", "does not apply to the calls below it" },
		{ ORDERS, REST(""), "{match: GET /api/users, optional: true, hidden: true}", "" },
		{ ORDERS, REST(""), "{match: absent, optional: true, scopes: [a]}", "" },
		{ ORDERS, REST(""), "{match: GET /users, optional: true, hidden: true}", "" },
		{ ORDERS, REST(""), "{match: GET /api/users, optional: true, timeoutSeconds: 5}", "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *const *e = examples[i];
		const struct toolkit_diagnostics found =
			check(a, api_of(a, e[0], e[1], arena_printf(a, "operations: [%s]", e[2])));

		assert_reported(a, &found, arena_printf(a, "%s %s", e[1], e[2]), e[3]);
	}
}
/* clang-format on */

static const char *contract_of(struct arena *a, const struct toolkit_inputs *in)
{
	struct toolkit_diagnostics found = { 0 };
	const struct contract *c = toolkit_compile(a, in, &found);

	assert_non_null(c);
	return toolkit_contract_text(a, c);
}

/* A gateway compiles the resolved rules of its stage, and not those that their author wrote. */
static void the_stage_keeps_a_guard_that_a_route_cannot_apply(void **state UNUSED)
{
	/* The paths, the routes, the rule's match, and the refused calls. */
	static const char *const examples[][4] = {
		{ "'/api/{tenant}/info': {get: {}}", REST(""), "DELETE /api/users/{id}",
			"DELETE /api/users/{id}; describe that operation" },
		{ NULL, "{path: /app/*, backendPath: /v1/*}", "GET /app/{name}.pdf",
			"GET /app/{name}.pdf; describe that operation" },
		{ NULL, "{path: /eu/*}", "DELETE /{region}/users", "DELETE /eu/users; add a rule" },
		{ NULL, "{path: /*}, {path: /eu/*, scopes: []}", "DELETE /{region}/users",
			"DELETE /eu/users; add a rule" },
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *const *e = examples[i];
		const struct toolkit_inputs written = api_of(a, e[0], e[1],
			arena_printf(a, "operations: [{match: '%s', optional: true, scopes: [a]}]",
				e[2]));
		struct toolkit_inputs staged = written;
		struct toolkit_scan scan;

		toolkit_scan(a, &written, &scan);
		assert_reported(a, &scan.diagnostics, e[2], e[3]);
		staged.fields = scan.fields;
		assert_string_equal(contract_of(a, &staged), contract_of(a, &written));
	}
}

static void check_notes_an_open_route_with_the_built_in_limit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *site = "{path: /site/*, open: true}";
	const struct vec notes = check(a, api_of(a, ORDERS, site, "")).notes;

	assert_int_equal(notes.n, 1);
	assert_non_null(strstr(notes.at[0], "spec.routes[0]: is open, and has the built-in limit"));
	assert_int_equal(check(a, api_of(a, ORDERS, site, "rateLimits: []")).notes.n, 0);
	assert_int_equal(check(a, api_of(a, ORDERS, "{path: /site/*}", "")).notes.n, 0);
	assert_int_equal(check(a, api_of(a, NULL, site, "")).notes.n, 0);
}

static void check_notes_the_methods_that_a_guarded_operation_closes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *rule = "operations: [{match: order, scopes: [a]}]";
	const char *apart = REST("backends: [url: 'http://web/']");
	const struct vec notes = check(a, api_of(a, ORDERS, apart, rule)).notes;

	assert_int_equal(notes.n, 1);
	assert_non_null(strstr(notes.at[0], "answers GET, PUT, DELETE, PATCH with 405"));
	assert_int_equal(check(a, api_of(a, ORDERS, REST(""), "")).notes.n, 0);
}

static void diff_names_each_default_that_a_document_changes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct toolkit_inputs routes = api_of(a, NULL, REST(""), "");
	const struct toolkit_inputs grown = api_of(a, ORDERS, REST(""), "");
	const struct toolkit_diagnostics added = diff(a, routes, grown);
	const struct toolkit_diagnostics removed = diff(a, grown, routes);
	const struct toolkit_diagnostics kept = diff(a, routes, api_of(a, ORDERS, REST(""), KEPT));

	assert_reported(a, &added, "",
		"spec.rateLimits: with a document, the default changes from no limit to the built-in limit");
	assert_reported(a, &added, "", "to keep it, set spec.errors: problem");
	assert_reported(a, &added, "", "set spec.encodedSlashes: true");
	assert_reported(a, &added, "", "set spec.encodedSemicolons: true");
	assert_reported(a, &removed, "", "changes from the built-in limit to no limit");
	assert_reported(a, &removed, "",
		"encodedSlashes: without a document, the default changes from false to true");
	assert_reported(a, &kept, "", "");
}

static void diff_follows_the_calls_between_the_document_and_the_route(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *rule = "operations: [{match: GET /api/users, optional: true, scopes: [a]}]";
	const struct toolkit_inputs small = api_of(a, ORDERS, REST(""), "");
	const struct toolkit_inputs large = api_of(a, USERS, REST(""), "");
	const struct toolkit_inputs guarded = api_of(a, USERS, REST(""), rule);
	struct toolkit_diagnostics found = diff(a, small, large);

	assert_reported(a, &found, "an operation is added", "");
	found = diff(a, large, small);
	assert_reported(a, &found, "", "go to the route /api/*, which does not validate them");
	found = diff(a,
		api_of(a, ORDERS "}, x-apim-removed: [GET /api/debug], x-end: {", REST(""), ""),
		small);
	assert_reported(a, &found, "", "GET /api/debug: was removed by an overlay");
	found = diff(a, small, guarded);
	assert_reported(a, &found, "", "calls that match both paths get 405");
	found = diff(a, guarded, small);
	assert_reported(a, &found, "", "which lacks the scope \"a\"");
}

static void diff_follows_the_omitted_methods_of_a_documented_path(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *with_get =
		"/api/orders: {post: {operationId: order}, get: {parameters: [{name: n, in: query, required: true}]}}";
	const struct toolkit_inputs old = api_of(a, ORDERS, REST(""), "");
	struct toolkit_diagnostics found = diff(a, old, old);

	assert_reported(a, &found, "nothing has changed", "");
	found = diff(a, old, api_of(a, with_get, REST(""), ""));
	assert_reported(a, &found, "", "takes calls from /api/*");
	found = diff(
		a, old, api_of(a, ORDERS, REST(""), "operations: [{match: order, scopes: [a]}]"));
	assert_reported(a, &found, "", "no longer leaves GET to the route /api/*");
}

static void a_release_cannot_leave_a_guarded_operation_to_the_route(void **state UNUSED)
{
	static const char *const examples[][3] = {
		{ REST(""), "match: users, scopes: [a]",
			"GET /api/users: is no longer documented" },
		{ REST(""), "match: users, hidden: true", "which lacks the setting hidden" },
		{ REST(""), "match: GET /api/users, scopes: [a]", "" },
		{ REST(""), "match: GET /api/users, hidden: true", "" },
		{ REST(""), "match: users, timeoutSeconds: 5", "" },
		{ REST("methods: [POST]"), "match: users, scopes: [a]", "" },
		{ REST("") ", {path: /api/users/*, undocumented: true, scopes: [a]}",
			"match: users, scopes: [a]", "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *const *e = examples[i];
		const char *rule = arena_printf(a, "operations: [{optional: true, %s}]", e[1]);
		const struct toolkit_inputs old = api_of(a, USERS, e[0], rule);
		const struct toolkit_inputs fresh = api_of(a, ORDERS, e[0], rule);
		struct toolkit_diagnostics found = { 0 };

		toolkit_find_lost_guards(a, &old, &fresh, &found);
		assert_reported(a, &found, e[0], e[2]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_operation_keeps_the_guards_of_the_route_around_it),
		cmocka_unit_test(the_stage_keeps_a_guard_that_a_route_cannot_apply),
		cmocka_unit_test(check_notes_an_open_route_with_the_built_in_limit),
		cmocka_unit_test(check_notes_the_methods_that_a_guarded_operation_closes),
		cmocka_unit_test(diff_names_each_default_that_a_document_changes),
		cmocka_unit_test(diff_follows_the_calls_between_the_document_and_the_route),
		cmocka_unit_test(diff_follows_the_omitted_methods_of_a_documented_path),
		cmocka_unit_test(a_release_cannot_leave_a_guarded_operation_to_the_route),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
