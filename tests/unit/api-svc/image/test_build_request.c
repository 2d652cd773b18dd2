/* api-svc withdraws a build request that the API does not need. */
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static bool request_exists(struct served *s)
{
	return meta_annotation(
		served_get(s, KIND_CONFIG_MAP, "store-dockerfile"), ANNOTATION_BUILD);
}

static void result_put(struct served *s, enum build_state state, const char *reason)
{
	struct arena *a = s->arena;
	struct build_result result = {
		.state = state, .reason = reason, .message = "no space", .attempts = 1
	};
	struct build_request request;

	assert_true(build_request_read(
		a, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"), &request));
	result.input_hash = request.input_hash;
	result.image = request.image;
	memory_put(&s->memory,
		json_text(a,
			json_format(a,
				"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'store-dockerfile','annotations':{%s:%s}}}",
				ANNOTATION_BUILD_RESULT, build_result_text(a, &result))));
	served_reconcile(s);
}

/* Version v1 runs, and the build of v2 is requested. */
static struct served *served_building(struct arena *a)
{
	struct served *s = served_new(a);

	served_settle(s);
	served_document(s, "v2", "");
	served_reconcile(s);
	return s;
}

static struct served *served_failing(struct arena *a)
{
	struct served *s = served_building(a);

	result_put(s, BUILD_FAILED, REASON_BUILD_FAILED);
	served_says(s, "Built", "False BuildFailed");
	return s;
}

/* builder-svc is notified once, and is not polled afterwards. */
static void assert_withdrawn(struct served *s)
{
	s->memory.published.n = 0;
	served_reconcile(s);
	assert_false(request_exists(s));
	assert_int_equal(memory_published(&s->memory, "build.request."), 1);
	served_settle(s);
	assert_int_equal(memory_published(&s->memory, "build.request."), 1);
}

static void a_provided_image_withdraws_a_failing_build(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_failing(a);

	served_spec(s, "{'image':'other.example/a:1'}");
	assert_withdrawn(s);
	served_says(s, "Ready", "True");
	assert_null(served_status(s, "requeue"));
}

static void roll_back(struct served *s)
{
	served_spec(s, arena_printf(s->arena, "{'rollbackTo':'%s'}",
			       json_get_str(served_status(s, "image"), "digest")));
}

static void a_rollback_withdraws_a_failing_build_until_it_ends(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_failing(a);

	roll_back(s);
	assert_withdrawn(s);
	assert_null(served_status(s, "requeue"));
	served_spec(s, "{'rollbackTo':''}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_string_equal(json_get_str(served_status(s, "image"), "version"), "v2");
}

static void a_rollback_withdraws_a_running_build(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_building(a);

	roll_back(s);
	assert_withdrawn(s);
}

static void a_broken_document_withdraws_a_failing_build(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_failing(a);

	served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'paths: ['}");
	assert_withdrawn(s);
}

static void a_broken_document_lets_a_running_build_finish(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_building(a);

	served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'paths: ['}");
	served_reconcile(s);
	assert_true(request_exists(s));
}

static void a_removed_registry_withdraws_a_waiting_build(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_building(a);

	result_put(s, BUILD_WAITING, REASON_REGISTRY_UNAVAILABLE);
	served_configure(s, "controller-config", "{'dockerRegistry':''}");
	assert_withdrawn(s);
}

/* A pruned image of such a request would be built again. */
static void a_provided_image_withdraws_a_finished_request(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_spec(s, "{'image':'other.example/a:1'}");
	assert_withdrawn(s);
}

static void a_failing_build_stalls_after_five_minutes_although_its_retries_queue(
	void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_failing(a);

	for (int minute = 1; minute < 8; minute++) {
		result_put(s, BUILD_QUEUED, REASON_BUILD_PENDING);
		result_put(s, BUILD_FAILED, REASON_BUILD_FAILED);
		s->memory.published.n = 0;
		served_reconcile_after(s, 60);
		served_says(s, "Stalled", minute < 5 ? "absent" : "True BuildFailed: no space");
		assert_int_equal(memory_published(&s->memory, "build.request."), 1);
	}
	served_settle(s);
	served_says(s, "Stalled", "absent");
	served_says(s, "Ready", "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_provided_image_withdraws_a_failing_build),
		cmocka_unit_test(a_rollback_withdraws_a_failing_build_until_it_ends),
		cmocka_unit_test(a_rollback_withdraws_a_running_build),
		cmocka_unit_test(a_broken_document_withdraws_a_failing_build),
		cmocka_unit_test(a_broken_document_lets_a_running_build_finish),
		cmocka_unit_test(a_removed_registry_withdraws_a_waiting_build),
		cmocka_unit_test(a_provided_image_withdraws_a_finished_request),
		cmocka_unit_test(
			a_failing_build_stalls_after_five_minutes_although_its_retries_queue),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
