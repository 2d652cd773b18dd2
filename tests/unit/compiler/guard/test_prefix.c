/* What a rule for a prefix selects, and when it is refused. */
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/reports.h"
#include "tests/support/unit.h"

#define USERS "/admin/users: {get: {}}"
#define RULE(settings) "operations: [{match: /admin/*, " settings "}]"
#define GUARD RULE("scopes: [a]")
#define OPTIONAL(settings) RULE("optional: true, " settings)
#define WEB "backends: [url: 'http://web']"
#define MISSED "spec.operations[0].match: \"/admin/*\" does not apply to the calls below it that "

/* Compiles an API as the operator does: with the rules that a first scan has resolved. */
static const struct contract *compile(
	struct arena *a, const char *paths, const char *fields, struct toolkit_diagnostics *ret)
{
	static const struct toolkit_endpoint_ref endpoint = { "app", "http://t:80" };
	struct toolkit_inputs in =
		inputs_of(a, "", paths, arena_printf(a, "security: [users], %s", fields));
	struct toolkit_scan scan;

	toolkit_scan(a, &in, &scan);
	*ret = scan.diagnostics;
	if (ret->errors > 0)
		return NULL;
	in.fields = scan.fields;
	in.endpoints = &endpoint;
	in.n_endpoints = 1;
	return toolkit_compile(a, &in, ret);
}

/* Returns the paths whose first operation requires a scope, each followed by a space. */
static const char *guarded_paths(struct arena *a, const struct contract *c)
{
	const char *text = "";

	assert_non_null(c);
	for (const struct contract_path *p = c->apis->paths; p < c->apis->paths + c->apis->n_paths;
		p++)
		if (p->operations->n_scopes > 0)
			text = arena_printf(a, "%s%s ", text, p->template);
	return text;
}

static void a_prefix_selects_whole_segments(void **state UNUSED)
{
	static const char paths[] =
		"/admin: {get: {}}, '/admin/a b/{id}': {put: {}}, /admins: {get: {}}, "
		"/x/admin/y: {get: {}}, '/{tenant}/admin': {get: {}}";
	static const char *const cases[][2] = {
		{ "/admin/*", "/admin /admin/a b/{id} " },
		{ "/admin/**", "/admin /admin/a b/{id} " },
		{ "/admin/a%20b/*", "/admin/a b/{id} " },
		{ "/{other}/admin/*", "/x/admin/y /{tenant}/admin " },
		{ "/*", "/admin /admin/a b/{id} /admins /x/admin/y /{tenant}/admin " },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *fields =
			arena_printf(a, "operations: [{match: '%s', scopes: [a]}]", cases[i][0]);

		assert_string_equal(
			guarded_paths(a, compile(a, paths, fields, &found)), cases[i][1]);
		assert_reported(a, &found, fields, "");
	}
}

static void assert_compiles(const char *const example[3], bool is_valid)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_diagnostics found;
	const struct contract *c = compile(a, example[0], example[1], &found);

	assert_reported(a, &found, example[1], example[2]);
	if ((c != NULL) != is_valid)
		fail_msg("%s: %zu errors", example[1], found.errors);
}

static void a_prefix_that_would_open_or_miss_calls_is_refused(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ USERS, RULE("open: true"), "open: cannot be used with a prefix" },
		{ USERS, RULE("security: [jobs]"), "security: cannot be used with a prefix" },
		{ USERS, RULE("signIn: false"), "signIn: cannot be used with a prefix" },
		{ USERS, RULE("backendPath: /a"), "needs a rule for exactly one operation" },
		{ USERS, RULE("tool: {enabled: true}"), "{enabled: false} with a prefix" },
		{ "/x: {get: {}}", GUARD, "matches no operation" },
		{ NULL, "routes: [path: /*], " GUARD, "add a route with path: /admin/*" },
		{ NULL, "routes: [path: /*], " OPTIONAL("scopes: [a]"), MISSED "the route /*" },
		{ USERS ", /*: {post: {}}", GUARD, MISSED "POST /* takes" },
		{ USERS ", '/{t}/*': {get: {}}", GUARD, MISSED "GET /{t}/*" },
		{ USERS ", '/{p}': {get: {parameters: [{name: p, in: path, x-apim-multi-segment: true}]}}",
			GUARD, MISSED "GET /{p}" },
		{ NULL, "routes: [path: /*, path: /admin/x/*], " GUARD, MISSED "the route /*" },
		{ NULL, "routes: [{path: /*, backends: [targetEndpoint: app]}, path: /admin/x/*], " GUARD,
			MISSED "the route /*" },
		{ NULL, "routes: [path: /*, {path: /admin/*, methods: [GET]}], " RULE("retries: 1"),
			MISSED "the route /*" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_compiles(cases[i], false);
}

static void a_prefix_that_holds_for_all_its_calls_is_accepted(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ USERS, RULE("open: false"), "" },
		{ USERS ", /admin/*: {get: {}}, /*: {post: {}}", GUARD, "" },
		{ USERS ", /other/*: {get: {}}, '/{t}/files/*': {get: {}}", GUARD, "" },
		{ USERS ", /*: {get: {x-apim-hidden: true}}", GUARD, "" },
		{ USERS, "routes: [{path: /*, open: true, " WEB "}], " GUARD, "" },
		{ "/x: {get: {}}", OPTIONAL("scopes: [a]"), "" },
		{ "/x: {get: {}}", "routes: [{path: /*, " WEB "}], " OPTIONAL("scopes: [a]"), "" },
		{ NULL, "routes: [path: /*, path: /admin/*], " GUARD, "" },
		{ NULL, "routes: [path: /*, {path: /admin/*, methods: [GET]}], " GUARD, "" },
		{ NULL, "routes: [{path: /*, " WEB "}, path: /admin/x/*], " GUARD, "" },
		{ NULL, "routes: [{path: /*, respond: {status: 404}}, {path: /admin/x/*, respond: {}}], " GUARD,
			"" },
		{ NULL,
			"routes: [path: /*, {path: /a/*, " WEB
			"}, {path: /a/b/c/*, backends: [url: 'http://t']}], "
			"operations: [{match: /a/b/*, scopes: [a]}]",
			"" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_compiles(cases[i], true);
}

static void a_prefix_that_misses_a_route_with_parameters_is_refused(void **state UNUSED)
{
#define ITEMS "routes: [path: /admin/settings/*, {path: '/{kind}/{id}', methods: [GET, DELETE]}"
	static const char *const cases[][3] = {
		{ NULL, ITEMS "], " GUARD,
			MISSED "the route GET,DELETE /{kind}/{id} takes; "
			       "add the route {path: \"/admin/{id}\", methods: [GET, DELETE]}" },
		{ NULL, ITEMS ", {path: '/admin/{id}', methods: [GET, DELETE]}], " GUARD, "" },
		{ NULL, "routes: [path: /admin/x/*, path: '/{t}/files/*'], " GUARD,
			"{path: \"/admin/files/*\"" },
		{ NULL, "routes: [path: /admin/*, path: '/{t}/files/*'], " GUARD, "" },
	};
	static const char *const without_guard[] = { NULL, ITEMS "], " RULE("retries: 1"),
		"warning: " MISSED };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_compiles(cases[i], !*cases[i][2]);
	assert_compiles(without_guard, true);
}

static void an_optional_rule_that_would_not_apply_is_refused(void **state UNUSED)
{
#define INERT "spec.operations[0].match: \"/admin/*\" matches no operation"
	static const char *const cases[][3] = {
		{ USERS, OPTIONAL("open: true"), INERT },
		{ USERS, OPTIONAL("security: [jobs], scopes: [a]"), INERT },
		{ USERS, OPTIONAL("signIn: true"), INERT },
		{ USERS, OPTIONAL("backendPath: /v1/*, scopes: [a]"), INERT },
		{ USERS, OPTIONAL("tool: {name: a}, scopes: [a]"), INERT },
		{ USERS ", /*: {get: {}}", OPTIONAL("scopes: [a]"), MISSED "GET /*" },
		{ "/*: {get: {}}", OPTIONAL("scopes: [a]"), MISSED "GET /*" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_compiles(cases[i], false);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_prefix_selects_whole_segments),
		cmocka_unit_test(a_prefix_that_would_open_or_miss_calls_is_refused),
		cmocka_unit_test(a_prefix_that_holds_for_all_its_calls_is_accepted),
		cmocka_unit_test(a_prefix_that_misses_a_route_with_parameters_is_refused),
		cmocka_unit_test(an_optional_rule_that_would_not_apply_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
