#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void overlay_put(struct served *s, const char *action)
{
	served_put(s, "ConfigMap", "fixes",
		arena_printf(
			s->arena, "'data':{'a.yaml':'overlay: 1.1.0\\nactions:\\n- %s'}", action));
	served_settle(s);
}

static struct served *overlaid_new(struct arena *a)
{
	struct served *s = served_new(a);

	served_spec(s, "{'definition':{'overlays':['fixes']}}");
	served_settle(s);
	return s;
}

static void conditions_name_the_overlay_and_its_line(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = overlaid_new(a);

	served_says(s, "ResolvedRefs", "False DefinitionNotFound: ConfigMap \"fixes\" not found");
	overlay_put(s, "{target: $.paths, update: {/a//b: {get: {}}}}");
	served_says(s, "Accepted", "ConfigMap \"fixes\", entry \"a.yaml\", line 3, paths./a//b");
	overlay_put(s, "{target: $.gone, remove: true}");
	served_says(s, "Ready", "True");
	served_says(
		s, "DocumentWarnings", "ConfigMap \"fixes\", entry \"a.yaml\", line 3, actions[0]");
}

static void builds_and_the_history_get_the_result(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = overlaid_new(a);
	const char *digest;

	overlay_put(s, "{target: $.paths, update: {/added: {get: {}}}}");
	served_assert_has(s, served_get(s, KIND_CONFIG_MAP, "store-mgw-doc"), "/added");
	digest = arena_dup(a, json_get_str(served_status(s, "image"), "digest"));
	overlay_put(s, "{target: $.paths, remove: true}");
	served_says(s, "Accepted", "False");
	served_spec(
		s, arena_printf(a,
			   "{'rollbackTo':'%s','operations':[{'match':'GET /added','open':true}]}",
			   digest));
	served_settle(s);
	served_says(s, "Accepted", "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(conditions_name_the_overlay_and_its_line),
		cmocka_unit_test(builds_and_the_history_get_the_result),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
