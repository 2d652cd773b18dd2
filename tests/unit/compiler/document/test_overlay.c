#include <string.h>

#include "compiler/bundle.h"
#include "compiler/document/overlay.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "tests/support/unit.h"

#define ACTIONS "overlay: 1.1.0\nactions:\n"

static struct arena *a;

/* The first diagnostic, or else the documents "one" and "two" with single quotes. */
static void result_has(const char *text, const char *expected)
{
	static const char one[] = "{o: {s: x, v: 1.10}, l: [1, 2]}";
	struct toolkit_document d[] = { { .text = one, .n = strlen(one) },
		{ .text = "{}", .n = 2 } };
	struct toolkit_document overlay = { .name = "o.yaml", .text = text, .n = strlen(text) };
	struct vec overlays = { 0 }, names = { 0 };
	struct err err;
	char *found;

	vec_add(a, &overlays, &overlay);
	vec_add(a, &names, arena_dup(a, "one"));
	vec_add(a, &names, arena_dup(a, "two"));
	overlays_apply(a, &overlays, d, &names);
	if (d->errors.n + d->warnings.n > 0)
		found = toolkit_diagnostic_text(
			a, d->errors.n ? d->errors.at[0] : d->warnings.at[0]);
	else
		found = arena_printf(
			a, "%s %s", document_text(a, d, &err), document_text(a, d + 1, &err));
	for (char *c = found; (c = strchr(c, '"'));)
		*c = '\'';
	if (!strstr(found, expected))
		fail_msg("%s\n%s", text, found);
}

static void actions_merge_append_replace_copy_and_remove(void **state UNUSED)
{
	result_has(ACTIONS "- {target: $, update: {o: {s: y, n: 2.0}, l: [3]}}",
		"{'o':{'s':'y','v':1.10,'n':2.0},'l':[1,2,3]}");
	result_has(ACTIONS "- {target: $.l, update: {a: 1}}", "[1,2,{'a':1}]");
	result_has(
		ACTIONS "- {target: '$.l[1,1]', update: 7}\n- {target: $.l, update: 8}", "[1,7,8]");
	result_has(ACTIONS "- {target: '$.l[0,0,1]', remove: true}\n- {target: $.l, update: 8}",
		"[8]");
	result_has(ACTIONS "- {target: $.l, copy: $.l}\n- {target: $.l, copy: $.o.v}",
		"[1,2,1,2,1.10]");
	result_has(ACTIONS "- {target: $..*, remove: true}", "{} {}");
	result_has("overlay: 1.0\nactions: [{target: $.o, update: {s: [x]}}]", "'s':['x']");
}

static void extends_chooses_one_of_several_documents(void **state UNUSED)
{
	result_has(ACTIONS "- {target: $, update: {n: 1}}", "'n':1} {'n':1}");
	result_has(ACTIONS "- {target: $, update: {n: 1}}\nextends: ./two.yaml", "2]} {'n':1}");
	result_has(ACTIONS "- {target: $, update: {n: 1}}\nextends: three", "o.yaml:4: extends: ");
}

static void a_mistake_is_reported_with_its_line(void **state UNUSED)
{
	result_has(ACTIONS "- {target: $.no, remove: true}",
		"o.yaml:3: warning: actions[0].target: $.no selects nothing");
	result_has(ACTIONS "- {target: $.o, remov: true}", "o.yaml:3: actions[0].remov: unknown");
	result_has(ACTIONS "- {target: $.o, remove: 'true'}", "expected true or false");
	result_has(ACTIONS "- {target: $.o, update: {\n  s: [x]}}",
		"o.yaml:4: actions[0]: cannot merge the list");
	result_has(ACTIONS "- {target: $.o, copy: $.*}", "selects 2 values");
	result_has(ACTIONS "- {target: $, remove: true}", "the whole document");
	result_has("overlay: 1.10.0\nactions: []", "expected 1.0.0 or 1.1.0");
}

static void an_action_that_adds_a_guard_must_select_something(void **state UNUSED)
{
#define MISSES(action) ACTIONS "- {target: '$.paths[\"/x\"]" action "}"
	static const char *const guards[] = {
		MISSES(".get', update: {x-apim-scopes: [hr]}"),
		MISSES(".get', update: {security: [login: []]}"),
		MISSES(".*', update: {x-apim-hidden: true}"),
		MISSES("', update: {get: {x-wso2-disable-security: false}}"),
		MISSES(".get.security', update: [login: [hr]]"),
		MISSES(".*.security[*]', update: {login: [hr]}"),
		MISSES(".get[\"x-apim-claims\"]', copy: $.o"),
	};
	static const char *const others[] = {
		MISSES(".get', update: {summary: s, x-apim-hidden: false, security: []}"),
		MISSES(".get', update: {schema: {properties: {security: {type: string}}}}"),
		MISSES(".get.summary', update: s"),
	};

	for (size_t i = 0; i < ARRAY_LEN(guards); i++)
		result_has(guards[i], "would lack the guard that the action adds");
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		result_has(others[i], "selects nothing; correct it");
	result_has(MISSES(".get', update: {x-apim-scopes: [hr]}, x-optional: true"), "2]} {}");
}

static void time_size_and_depth_are_bounded(void **state UNUSED)
{
	const char *doubling = ACTIONS;
	const char *target = "$.o";
	const char *nesting = ACTIONS;

	for (int i = 0; i < 100; i++) {
		doubling = arena_printf(a, "%s- {target: $.l, copy: $.l}\n", doubling);
		nesting = arena_printf(a, "%s- {target: %s, update: {o: {}}}\n", nesting, target);
		target = arena_printf(a, "%s.o", target);
	}
	result_has(doubling, "more than 64 MiB");
	result_has(nesting, "more than 100 levels");
	result_has(ACTIONS
		"- {target: '$..[?$..[?$..[?$..[?$..[?$..[?$..[?$..[?$..[?$..*]]]]]]]]]', remove: true}",
		"30000000 steps");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(actions_merge_append_replace_copy_and_remove),
		cmocka_unit_test(extends_chooses_one_of_several_documents),
		cmocka_unit_test(a_mistake_is_reported_with_its_line),
		cmocka_unit_test(an_action_that_adds_a_guard_must_select_something),
		cmocka_unit_test(time_size_and_depth_are_bounded),
	};
	AUTO(arena_auto) struct arena *own = a = arena_new();

	return cmocka_run_group_tests(tests, NULL, NULL);
}
