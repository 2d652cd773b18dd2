/* A pinned image supplies the documents, and the operator's runtime image serves them. */
#include "api-svc/image/pinned.h"
#include "api-svc/pod/pod.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define PROMOTED "reg:5000/gw/test.store:1"

static const struct json *gateway_of(struct served *s)
{
	return pod_member(served_template(s), "containers", "mgwstore");
}

static const struct json *init_of(struct served *s, const char *name)
{
	return pod_member(served_template(s), "initContainers", name);
}

static const char *expected_documents(struct served *s)
{
	return data_entry(s->arena, served_stage_secret(s), "documents.sha256", NULL);
}

static struct served *served_promoted(struct arena *a)
{
	struct served *s = served_new(a);

	served_spec(s, "{'image':'" PROMOTED "','environmentVariables':['A=b']}");
	served_settle(s);
	return s;
}

/* Releases two images, and returns a copy of the first one's entry in the history. */
static const struct json *two_releases(struct served *s)
{
	const struct json *first;

	served_settle(s);
	first = json_dup(s->arena, json_first(served_status(s, "history")));
	served_document(s, "v2", "");
	served_settle(s);
	return first;
}

static void roll_back(struct served *s, const struct json *entry)
{
	served_spec(
		s, arena_printf(s->arena, "{'rollbackTo':'%s'}", json_get_str(entry, "digest")));
	served_settle(s);
}

static void new_pod_fails(struct served *s, const char *status)
{
	served_put(s, "Deployment", "store",
		"'status':{'replicas':2,'updatedReplicas':1,'availableReplicas':1,'conditions':[{'type':'Progressing',"
		"'reason':'ReplicaSetUpdated','message':'ReplicaSet store-new is progressing.'}]}");
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'p','labels':{'app':'store',"
			"'apim.wso2.com/gateway':'store','pod-template-hash':'new'}},'status':%s}",
			status));
	served_reconcile(s);
}

static void a_built_image_runs_without_init_containers(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_assert_has(s, gateway_of(s), "\"image\":\"reg:5000/gw/shop.store@sha256:");
	served_assert_lacks(s, served_template(s), "initContainers");
}

static void a_pinned_image_gets_only_the_copier_and_an_empty_folder(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_promoted(a);
	const struct json *pinned = init_of(s, PINNED_CONTAINER);

	assert_string_equal(json_get_str(gateway_of(s), "image"), "g:1");
	assert_string_equal(json_get_str(init_of(s, PINNED_COPIER), "image"), "g:1");
	assert_string_equal(json_get_str(pinned, "image"), PROMOTED);
	assert_string_equal(json_canonical(a, json_get(pinned, "volumeMounts")),
		"[{\"mountPath\":\"/apim-copier\",\"name\":\"apim-copier\",\"readOnly\":true},"
		"{\"mountPath\":\"/apim-documents\",\"name\":\"apim-documents\"}]");
	served_assert_has(s, json_get(pinned, "command"), "[\"/apim-copier/gateway-copy\",");
	served_assert_lacks(s, pinned, "\"env");
	served_assert_has(s, gateway_of(s),
		"{\"name\":\"GATEWAY_BUNDLE\",\"value\":\"/apim-documents/documents.jsonl\"}");
	assert_string_equal(meta_annotation(served_template(s),
				    "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"),
		"run,apim-copier,apim-documents");
	assert_null(served_get(s, KIND_CONFIG_MAP, "store-dockerfile"));
}

static void only_an_image_without_a_digest_is_always_pulled(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_promoted(a);

	served_spec(s, arena_printf(a, "{'image':'reg:5000/test/store:tested@sha256:%064d'}", 1));
	served_settle(s);
	served_assert_lacks(s, served_template(s), "\"imagePullPolicy\":\"Always\"");
	served_spec(s, "{'image':'reg:5000/test/store:tested'}");
	served_settle(s);
	assert_string_equal(
		json_get_str(init_of(s, PINNED_CONTAINER), "imagePullPolicy"), "Always");
}

static void the_copier_runs_from_memory(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_promoted(a);

	served_assert_has(s, served_template(s),
		"{\"emptyDir\":{\"medium\":\"Memory\",\"sizeLimit\":\"4Mi\"},\"name\":\"apim-copier\"}");
}

static void init_containers_are_restricted_and_sized_like_the_gateway(void **state UNUSED)
{
	static const char *const configurations[] = { "{}", "{'clusterAssignsUserIds':'true'}",
		"{'gatewayPod':'{env: [{name: HTTP_PROXY, value: x}]}'}" };

	for (size_t i = 0; i < ARRAY_LEN(configurations); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_promoted(a);
		const struct json *all;

		served_configure(s, "controller-config", configurations[i]);
		served_spec(s, "{'resources':{'limits':{'memory':'100Mi'}}}");
		served_settle(s);
		all = json_path(served_template(s), "spec", "initContainers", NULL);
		assert_int_equal(json_len(all), 2);
		json_foreach (c, all) {
			assert_true(json_equal(json_get(c, "securityContext"),
				json_get(gateway_of(s), "securityContext")));
			assert_int_equal(
				json_path(c, "securityContext", "runAsUser", NULL) == NULL, i == 1);
			served_assert_has(s, json_get(c, "resources"), "100Mi");
			served_assert_lacks(s, c, "\"env");
		}
	}
}

static void a_new_runtime_replaces_the_pods_of_a_pinned_image(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_promoted(a);

	s->rt.env = json_format(a, "{'TOOLKIT_IMAGE':'t:2','RUNTIME_IMAGE':'g:2'}");
	served_settle(s);
	assert_string_equal(json_get_str(gateway_of(s), "image"), "g:2");
	assert_string_equal(json_get_str(init_of(s, PINNED_CONTAINER), "image"), PROMOTED);
	served_says(s, "Ready", "True");
}

static void a_rollback_expects_the_bundle_that_the_history_records(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const struct json *first = two_releases(s);
	const char *hash = json_get_str(first, "documentsHash");

	assert_non_null(hash);
	assert_string_not_equal(expected_documents(s), hash);
	/* The image has no hook, so the API's present hooks must not enter the hash. */
	served_put(s, "ConfigMap", "hooks", "'data':{'a.lua':'return'}");
	served_spec(s, "{'definition':{'hooks':['hooks']}}");
	roll_back(s, first);
	assert_string_equal(expected_documents(s), hash);
	assert_string_equal(json_get_str(served_status(s, "image"), "documentsHash"), hash);
	assert_string_equal(json_get_str(gateway_of(s), "image"), "g:1");
	served_assert_has(s, init_of(s, PINNED_CONTAINER), json_get_str(first, "digest"));

	served_spec(s, "{'rollbackTo':'','definition':{'hooks':[]}}");
	served_settle(s);
	served_assert_lacks(s, served_template(s), "apim-documents");
}

static void an_entry_without_a_hash_is_pulled_by_its_digest(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	struct json *first = json_dup(a, two_releases(s));

	json_remove(first, "documentsHash");
	served_put(s, "API", "store",
		arena_printf(a, "'status':{'history':[%s,%s]}",
			json_text(a, json_first(served_status(s, "history"))),
			json_text(a, first)));
	roll_back(s, first);
	assert_null(expected_documents(s));
	assert_string_equal(json_get_str(init_of(s, PINNED_CONTAINER), "image"),
		arena_printf(a, "reg:5000/gw/shop.store@%s", json_get_str(first, "digest")));
}

static void the_hash_of_a_promoted_image_is_recorded_once_a_pod_has_checked_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'image':'" PROMOTED "'}");
	served_reconcile(s);
	served_assert_lacks(s, served_status(s, "image"), "documentsHash");
	served_settle(s);
	assert_string_equal(
		json_get_str(served_status(s, "image"), "documentsHash"), expected_documents(s));
}

static void an_image_without_documents_is_reported_with_its_risk(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_promoted(a);

	new_pod_fails(s, "{'initContainerStatuses':[{'name':'apim-copier','ready':true},"
			 "{'name':'apim-documents','lastState':{'terminated':{'exitCode':66}}}]}");
	served_says(
		s, "Stalled", "True ImageWithoutDocuments: image " PROMOTED " has no documents");
	served_says(s, "Programmed", "may miss revocations and policies; set spec.image");
}

static void a_rollback_to_another_bundle_stalls_at_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	roll_back(s, two_releases(s));
	new_pod_fails(s,
		"{'containerStatuses':[{'name':'mgwstore','lastState':{'terminated':{'exitCode':78}}}]}");
	served_says(s, "Programmed", "False ImageMismatch");
	served_says(s, "Programmed", "end the rollback");
}

static void a_failed_pull_is_reported_for_both_images(void **state UNUSED)
{
	static const char *const cases[][2] = { { PINNED_COPIER, "push the operator's images" },
		{ PINNED_CONTAINER, "a pinned image is not built again" } };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_promoted(a);

		served_put(s, "Deployment", "store", "'spec':{'replicas':2}");
		new_pod_fails(s,
			arena_printf(a,
				"{'initContainerStatuses':[{'name':'%s','state':{'waiting':{'reason':'ErrImagePull','message':'denied'}}}]}",
				cases[i][0]));
		served_says(s, "Programmed", "False ImagePullFailed");
		served_says(s, "ReplicasAvailable", cases[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_built_image_runs_without_init_containers),
		cmocka_unit_test(a_pinned_image_gets_only_the_copier_and_an_empty_folder),
		cmocka_unit_test(only_an_image_without_a_digest_is_always_pulled),
		cmocka_unit_test(the_copier_runs_from_memory),
		cmocka_unit_test(init_containers_are_restricted_and_sized_like_the_gateway),
		cmocka_unit_test(a_new_runtime_replaces_the_pods_of_a_pinned_image),
		cmocka_unit_test(a_rollback_expects_the_bundle_that_the_history_records),
		cmocka_unit_test(an_entry_without_a_hash_is_pulled_by_its_digest),
		cmocka_unit_test(
			the_hash_of_a_promoted_image_is_recorded_once_a_pod_has_checked_it),
		cmocka_unit_test(an_image_without_documents_is_reported_with_its_risk),
		cmocka_unit_test(a_rollback_to_another_bundle_stalls_at_once),
		cmocka_unit_test(a_failed_pull_is_reported_for_both_images),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
