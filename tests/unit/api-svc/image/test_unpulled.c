/* One pod serves, and a second one cannot pull the image. */
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static void pod_put(struct served *s, const char *gateway, const char *name, const char *status)
{
	struct arena *a = s->arena;
	struct json *labels = json_dup(a, json_path(served_get(s, KIND_DEPLOYMENT, gateway), "spec",
						  "selector", "matchLabels", NULL));

	json_set_str(a, labels, "pod-template-hash", "abc");
	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'%s','labels':%s},'status':%s}",
			name, json_text(a, labels), status));
}

static void scale_up(struct served *s, const char *gateway)
{
	served_put(s, "Deployment", gateway,
		"'spec':{'replicas':2},'status':{'observedGeneration':1000,'replicas':2,'updatedReplicas':2,'availableReplicas':1,"
		"'conditions':[{'type':'Progressing','reason':'NewReplicaSetAvailable','message':'ReplicaSet x-abc has progressed.'}]}");
}

static void second_pod_fails(struct served *s, const char *gateway)
{
	scale_up(s, gateway);
	pod_put(s, gateway, "second",
		arena_printf(s->arena,
			"{'containerStatuses':[{'name':'mgw%s','state':{'waiting':{'reason':'ErrImagePull','message':'not found'}}}]}",
			gateway));
	s->memory.published.n = 0;
}

static struct build_record record_get(struct served *s)
{
	return build_record_read(s->arena, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"));
}

static void result_put(struct served *s, struct build_result result)
{
	struct arena *a = s->arena;

	result.input_hash = record_get(s).request.input_hash;
	result.image = record_get(s).request.image;
	memory_put(&s->memory,
		json_text(a,
			json_format(a,
				"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'store-dockerfile','annotations':{%s:%s}}}",
				ANNOTATION_BUILD_RESULT, build_result_text(a, &result))));
	served_reconcile(s);
}

static struct served *served_after_edit(struct arena *a, const char *spec)
{
	struct served *s = served_new(a);

	served_settle(s);
	served_spec(s, spec);
	served_settle(s);
	return s;
}

static void the_first_such_pod_starts_a_rebuild_whatever_the_last_edit_is(void **state UNUSED)
{
	static const char *const edits[] = { "{}", SHARING_TYPO,
		"{'definition':{'configmapName':'gone'}}", "{'rollbackTo':'unknown'}" };

	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_after_edit(a, edits[i]);

		pod_put(s, "store", "pending",
			"{'conditions':[{'type':'PodScheduled','status':'False'}]}");
		second_pod_fails(s, "store");
		served_reconcile(s);
		assert_non_null(record_get(s).request.unpulled);
		assert_string_equal(record_get(s).request.unpulled, record_get(s).result.digest);
		assert_int_equal(memory_published(&s->memory, "build.request."), 1);
		served_says(s, "ReplicasAvailable", "False ImagePullFailed");
		served_says(s, "ReplicasAvailable", "the operator builds it again");

		result_put(s, (struct build_result){ .state = BUILD_WAITING,
				      .reason = REASON_IMAGE_MISSING,
				      .message = "it is built again" });
		served_says(s, "Built", "False ImageMissing");
		assert_true(record_get(s).has_request);
		served_assert_has(s, served_get(s, KIND_CONFIG_MAP, "store-dockerfile"), "FROM ");

		served_answer_build(s, "store");
		served_put(s, "Deployment", "store", "'status':{'availableReplicas':2}");
		served_reconcile(s);
		served_says(s, "ReplicasAvailable", "absent");
		assert_null(record_get(s).request.unpulled);
	}
}

/* The watcher sees no pods, and a pull can fail long after the Deployment's last change. */
static void a_deployment_that_lacks_a_pod_is_polled(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_put(s, "Service", "products", "'spec':{'ports':[{'port':80}]}");
	served_settle(s);
	assert_null(served_status(s, "requeue"));
	scale_up(s, "store");
	served_reconcile(s);
	served_says(s, "ReplicasAvailable", "absent");
	assert_non_null(served_status(s, "requeue"));
}

static void a_pinned_image_is_only_reported(void **state UNUSED)
{
	static const char *const pins[] = { "{'image':'other.example/a:1'}",
		"{'rollbackTo':'sha256:'}" };

	for (size_t i = 0; i < ARRAY_LEN(pins); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_after_edit(a, pins[i]);

		second_pod_fails(s, "store");
		pod_put(s, "store", "second",
			"{'initContainerStatuses':[{'name':'apim-documents','state':{'waiting':{'reason':'ErrImagePull'}}}]}");
		served_reconcile(s);
		served_says(s, "Ready", "True");
		served_says(s, "ReplicasAvailable", "a pinned image is not built again");
		assert_int_equal(memory_published(&s->memory, "build.request."), 0);
	}
}

static void an_invalid_api_says_when_only_a_correction_helps(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *upgraded = served_after_edit(a, SHARING_TYPO);
	struct served *rebuilt = served_after_edit(a, SHARING_TYPO);

	upgraded->rt.env = json_format(a, "{'TOOLKIT_IMAGE':'t:1','RUNTIME_IMAGE':'g:2'}");
	second_pod_fails(upgraded, "store");
	served_reconcile(upgraded);
	served_says(upgraded, "ReplicasAvailable", "only after the last edit");

	second_pod_fails(rebuilt, "store");
	result_put(rebuilt, (struct build_result){ .state = BUILD_READY,
				    .source = "build",
				    .digest = arena_printf(a, "sha256:%064d", 7) });
	served_says(rebuilt, "ReplicasAvailable", "only after the last edit");
}

static void a_shared_gateway_reports_its_runtime_image(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	second_pod_fails(s, "team");
	sharing_reconcile(s, KIND_SHARED_GATEWAY, "team");
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "ReplicasAvailable",
		"push the operator's images again");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_first_such_pod_starts_a_rebuild_whatever_the_last_edit_is),
		cmocka_unit_test(a_deployment_that_lacks_a_pod_is_polled),
		cmocka_unit_test(a_pinned_image_is_only_reported),
		cmocka_unit_test(an_invalid_api_says_when_only_a_correction_helps),
		cmocka_unit_test(a_shared_gateway_reports_its_runtime_image),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
