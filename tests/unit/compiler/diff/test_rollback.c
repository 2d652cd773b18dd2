#include "compiler/diff/rollback.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/sim/chance.h"
#include "tests/support/unit.h"

#define GET(path) "'" path "': {get: {}}, "
#define RULED(method, path) "'" path "': {" method ": {operationId: ruled}}, "
#define RULE "{'match':'ruled','scopes':['admin']}"
#define TOLERATED "tolerated"

static struct toolkit_inputs inputs_of(struct arena *a, const char *paths, const char *rules)
{
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));

	d->name = "api.yaml";
	d->text = arena_printf(
		a, "openapi: 3.0.0\ninfo: {title: t, version: v1}\npaths: {%s}\n", paths);
	d->n = strlen(d->text);
	return (struct toolkit_inputs){ d, 1, .settings = toolkit_settings_default(),
		.fields = json_format(a,
			arena_printf(a,
				"{'basePath':'/t','backends':[{'url':'http://b'}],'operations':[%s]}",
				rules)) };
}

/* Returns the first error of the rollback, or TOLERATED. */
static const char *verdict(struct arena *a, const char *old, const char *fresh, const char *rules)
{
	const struct toolkit_inputs newest = inputs_of(a, fresh, rules);
	struct toolkit_inputs target = inputs_of(a, old, rules);
	struct toolkit_scan scan = { 0 };

	target.fields = rollback_excuse_rules(a, &target, &newest, &scan.diagnostics);
	if (target.fields)
		toolkit_scan(a, &target, &scan);
	vec_foreach (const struct toolkit_diagnostic *, d, &scan.diagnostics.list)
		if (d->severity == TOOLKIT_ERROR)
			return d->message;
	return TOLERATED;
}

static void a_rule_is_ignored_only_if_that_opens_nothing(void **state UNUSED)
{
	static const struct {
		const char *old;
		const char *fresh;
		const char *rules;
		const char *expected;
	} cases[] = {
		{ GET("/o/{id}"), GET("/o/{key}") RULED("get", "/o/{key}/refund"), RULE,
			TOLERATED },
		{ GET("/o/{id}"), GET("/o/{id}") RULED("post", "/o/export"), RULE, TOLERATED },
		{ GET("/o/export"), GET("/o/export") RULED("get", "/o/{id}"), RULE, TOLERATED },
		{ GET("/o"), "/o: {get: {}, post: {operationId: ruled}}", RULE, TOLERATED },
		{ GET("/o"), GET("/o") RULED("get", "/p"), RULE ",{'match':'typo','open':true}",
			"\"typo\" matches no operation;" },
		{ GET("/o/{id}"), GET("/o/{id}") RULED("get", "/o/export"), RULE,
			"would take calls" },
		{ GET("/o/{id}"), GET("/o/{id}") RULED("head", "/o/export"), RULE,
			"would take calls" },
		{ GET("/o/{id}"), GET("/o/{id}") RULED("get", "/O/export"), RULE,
			"would take calls" },
		{ GET("/o/{id}"), GET("/o/{id}") RULED("get", "/o/export"),
			"{'match':'ruled','hidden':true}", "would take calls" },
		{ GET("/o/{id}"), GET("/o/{id}") RULED("get", "/o/export"),
			"{'match':'ruled','hidden':true,'optional':true}", TOLERATED },
		{ GET("/o"), RULED("get", "/o"), "{'match':'ruled','security':['a']}",
			"GET /t/o would accept other credentials" },
		{ GET("/o"), RULED("get", "/o"),
			"{'match':'ruled','sourceRanges':{'deny':['::1']}}",
			"GET /t/o would admit other addresses" },
		{ GET("/o"), RULED("get", "/o"), "{'match':'ruled','respond':{'status':410}}",
			"GET /t/o would lose its fixed response" },
		{ GET("/o/{id}") RULED("get", "/o/export"),
			GET("/o/{id}") RULED("get", "/o/export"),
			"{'match':'ruled','security':['a']}", TOLERATED },
		{ GET("/o/{id}"), GET("/o/{id}") RULED("get", "/o/export"),
			"{'match':'ruled','security':['a'],'optional':true}",
			"would bypass the Securities of GET /t/o/export" },
		{ GET("/old"), RULED("get", "/new"), RULE,
			"GET /t/old is not in the newest image" },
		{ GET("/o"), RULED("get", "/o"), RULE, "GET /t/o would lose a required scope" },
		{ GET("/o"), RULED("get", "/o"), "{'match':'ruled','open':true}",
			"served without the rule" },
		{ "/o: {get: {x-wso2-disable-security: true}}", GET("/o") RULED("get", "/p"), RULE,
			"GET /t/o would need no credentials" },
		{ GET("/o"), "/o: {get: {x-apim-scopes: [a]}}, " RULED("get", "/p"), RULE,
			"GET /t/o would lose a required scope" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *found = verdict(a, cases[i].old, cases[i].fresh, cases[i].rules);

		if (!strstr(found, cases[i].expected))
			fail_msg("case %zu: \"%s\" lacks \"%s\"", i, found, cases[i].expected);
	}
}

/* Returns a member of `paths` with one to three segments of any kind. */
static const char *path_generate(struct arena *a, struct chance *c, const char *id)
{
	const uint64_t n = 1 + chance_of(c, 3);
	const char *path = "", *parameters = "";

	for (int i = 0; i < (int)n; i++) {
		const char *name = arena_printf(a, "{p%d}", i);
		const char *const segments[] = { name, name, "a", "b", "a.j",
			arena_printf(a, "%s.j", name), i + 1 == (int)n ? "*" : "a" };
		const uint64_t chosen = chance_of(c, ARRAY_LEN(segments));

		path = arena_printf(a, "%s/%s", path, segments[chosen]);
		if (chosen == 0)
			parameters = arena_printf(a,
				"{name: p%d, in: path, required: true, x-apim-multi-segment: true}",
				i);
	}
	return arena_printf(
		a, "'%s': {get: {operationId: %s, parameters: [%s]}}, ", path, id, parameters);
}

/* Returns the gateway's router for these paths, or NULL if they are invalid. */
static const struct route_table *router_of(struct arena *a, const char *paths)
{
	const struct toolkit_inputs in = inputs_of(a, paths, "{'match':'*','open':true}");
	const struct contract *c = toolkit_compile(a, &in, &(struct toolkit_diagnostics){ 0 });

	return c ? route_table_new(a, c) : NULL;
}

/* Fails if the old router takes a path, or one below it, that the new one routes elsewhere. */
static void assert_same_routes(struct arena *a, const struct route_table *old,
	const struct route_table *fresh, const char *path, int depth)
{
	static const char *const segments[] = { "a", "b", "c", "a.j", "c.j" };
	const struct target t = { .path = span_of(path) };
	struct route before, after;

	route_find(old, &t, &before);
	route_find(fresh, &t, &after);
	if (before.path)
		assert_string_equal(before.path->template, after.path->template);
	for (size_t i = 0; depth > 0 && i < ARRAY_LEN(segments); i++)
		assert_same_routes(
			a, old, fresh, arena_printf(a, "%s/%s", path, segments[i]), depth - 1);
}

static void no_tolerated_rollback_routes_a_call_of_the_ruled_operation(void **state UNUSED)
{
	int n_tolerated = 0, n_refused = 0;

	for (uint64_t seed = 0; seed < 1000; seed++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct chance c = { .state = seed };
		const char *old = path_generate(a, &c, "old");
		const char *fresh = arena_printf(a, "%s%s", old, path_generate(a, &c, "ruled"));
		const struct route_table *newest = router_of(a, fresh);

		if (!newest)
			continue;
		if (!str_eq(verdict(a, old, fresh, RULE), TOLERATED)) {
			n_refused++;
			continue;
		}
		n_tolerated++;
		assert_same_routes(a, router_of(a, old), newest, "/t", 4);
	}
	assert_true(n_tolerated > 100 && n_refused > 100);
}

static struct toolkit_inputs inputs_with_root(struct arena *a, const char *paths, const char *line)
{
	struct toolkit_inputs in = inputs_of(a, paths, RULE);
	struct toolkit_document *d = arena_alloc(a, sizeof(*d));

	d->name = "api.yaml";
	d->text = arena_printf(a, "%s%s\n", in.documents->text, line);
	d->n = strlen(d->text);
	in.documents = d;
	return in;
}

static void guards_at_the_root_of_the_document_count(void **state UNUSED)
{
	static const char *const guards[] = {
		"x-apim-request-hook: a.lua",
		"x-apim-response-hook: a.lua",
		"x-wso2-throttling-tier: Gold",
		"x-apim-rate-limits: [slow]",
		"x-apim-source-ranges: {allow: [10.0.0.0/8]}",
		"x-apim-authorization: {url: 'http://opa/v1/data/allow'}",
		"x-wso2-mutual-ssl: mandatory",
	};

	for (size_t i = 0; i < ARRAY_LEN(guards); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct toolkit_inputs newest =
			inputs_with_root(a, GET("/o") RULED("get", "/p"), guards[i]);
		const struct toolkit_inputs guarded = inputs_with_root(a, GET("/o"), guards[i]);
		const struct toolkit_inputs bare = inputs_with_root(a, GET("/o"), "");
		struct toolkit_diagnostics found = { 0 };

		assert_non_null(rollback_excuse_rules(a, &guarded, &newest, &found));
		if (rollback_excuse_rules(a, &bare, &newest, &found))
			fail_msg("the rollback may lose %s", guards[i]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_rule_is_ignored_only_if_that_opens_nothing),
		cmocka_unit_test(no_tolerated_rollback_routes_a_call_of_the_ruled_operation),
		cmocka_unit_test(guards_at_the_root_of_the_document_count),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
