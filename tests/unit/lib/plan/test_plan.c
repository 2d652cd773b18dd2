#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "tests/support/plan_json.h"
#include "tests/support/unit.h"

static struct plan *a_plan(struct arena *a)
{
	struct world *w = arena_alloc(a, sizeof(*w));

	w->arena = a;
	w->root_ref = (struct ref){ KIND_API, "shop", "online.store" };
	w->root = json_format(a, "{'metadata':{'generation':4,'uid':'u','name':'online.store'}}");
	w->now_s = 1572256179;
	return plan_new(a, w);
}

static void a_cloud_event_is_addressed_without_dots_in_names(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = a_plan(a);
	const struct plan_message *m;

	plan_cloud_event(p, "deploy.ready", json_object(a));
	m = p->messages.at[0];
	assert_string_equal(m->subject, "evt.deploy.ready.shop.online_store");
	assert_string_equal(m->ce_type, "com.wso2.apim.deploy.ready");
}

static void the_sooner_of_two_requeues_counts(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = a_plan(a);

	plan_requeue(p, 5000);
	plan_requeue(p, 1000);
	plan_requeue(p, 9000);
	assert_int_equal(p->requeue_ms, 1000);
}

static void an_unowned_child_says_nothing_about_one_root(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = a_plan(a);
	const struct json *body;

	plan_apply(p, json_format(a, "{'kind':'ConfigMap','metadata':{'name':'x'}}"), PLAN_UNOWNED);
	body = ((const struct plan_apply *)p->applies.at[0])->body;
	assert_null(json_path(body, "metadata", "ownerReferences", NULL));
	assert_null(meta_annotation(body, ANNOTATION_GENERATION));
	assert_string_equal(meta_label(body, LABEL_PART_OF), PART_OF);
	assert_string_equal(json_str(json_path(body, "metadata", "namespace", NULL)), "shop");
}

/* The API server refuses a status that is not UTF-8, and the user would never learn why. */
static void text_may_be_cut_anywhere(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char mode[] = "私有模式以及其他各种说明文字";
	const char *text;

	for (int n = 0; n <= (int)strlen(mode); n++) {
		struct plan *p = a_plan(a);

		plan_check(p, check_failed(p->arena, COND_ACCEPTED, REASON_UNKNOWN_MODE,
				      PATIENCE_NONE, "\"%.*s\" is not a mode", n, mode));
		text = json_text(a, plan_status_json(p, NULL, NULL));
		assert_true(utf8_ok(text, strlen(text)));
		assert_non_null(strstr(text, "is not a mode"));
		text = plan_json(a, p);
		assert_true(utf8_ok(text, strlen(text)));
	}
}

static void equal_plans_have_equal_dumps(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *x = a_plan(a);
	struct plan *y = a_plan(a);

	plan_event(x, "Normal", "R", "m");
	plan_event(y, "Normal", "R", "m");
	assert_string_equal(plan_json(a, x), plan_json(a, y));
	plan_requeue(y, 1);
	assert_string_not_equal(plan_json(a, x), plan_json(a, y));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_cloud_event_is_addressed_without_dots_in_names),
		cmocka_unit_test(the_sooner_of_two_requeues_counts),
		cmocka_unit_test(an_unowned_child_says_nothing_about_one_root),
		cmocka_unit_test(text_may_be_cut_anywhere),
		cmocka_unit_test(equal_plans_have_equal_dumps),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
