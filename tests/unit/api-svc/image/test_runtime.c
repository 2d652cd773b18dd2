#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static void operator_upgrade(struct served *s, const char *runtime)
{
	s->rt.env = json_format(s->arena, "{'TOOLKIT_IMAGE':'t:2','RUNTIME_IMAGE':%s}", runtime);
}

static void pin(struct served *s, const char *field, const char *member)
{
	served_spec(s, arena_printf(s->arena, "{'%s':'%s'}", field,
			       json_get_str(served_status(s, "image"), member)));
}

static void a_pinned_image_is_reported_once_the_runtime_changes(void **state UNUSED)
{
	static const char *const pins[][2] = { { "image", "ref" }, { "rollbackTo", "digest" } };

	for (size_t i = 0; i < ARRAY_LEN(pins); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_settle(s);
		pin(s, pins[i][0], pins[i][1]);
		served_settle(s);
		served_says(s, "ImageOutdated", "absent");
		operator_upgrade(s, "g:1");
		served_settle(s);
		served_says(s, "ImageOutdated", "absent");

		operator_upgrade(s, "g:2");
		served_settle(s);
		served_says(s, "ImageOutdated", "True RuntimeUnknown");
		served_says(s, "Ready", "True");
		served_spec(s, SHARING_TYPO);
		served_settle(s);
		served_says(s, "ImageOutdated", "True RuntimeUnknown");

		served_spec(s, "{'image':null,'rollbackTo':null,'operations':null}");
		served_settle(s);
		served_says(s, "ImageOutdated", "absent");
	}
}

static void a_foreign_image_is_reported_without_a_problem_or_a_warning(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const struct condition_rule *rule =
		condition_rule(KIND_API, COND_IMAGE_OUTDATED, "RuntimeUnknown");

	served_settle(s);
	served_spec(s, "{'image':'other.example/a:1'}");
	served_settle(s);
	served_says(s, "ImageOutdated", "True RuntimeUnknown");
	assert_int_equal(rule->role, ROLE_ADVISORY);
	assert_int_equal(rule->flags, 0);
}

static void a_member_has_the_runtime_of_its_shared_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	pin(s, "rollbackTo", "digest");
	operator_upgrade(s, "g:2");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "ImageOutdated", "absent");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_pinned_image_is_reported_once_the_runtime_changes),
		cmocka_unit_test(a_foreign_image_is_reported_without_a_problem_or_a_warning),
		cmocka_unit_test(a_member_has_the_runtime_of_its_shared_gateway),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
