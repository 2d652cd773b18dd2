/* A gateway that runs, and documents that name another backend. */
#include "api-svc/reconcile.h"
#include "lib/api/build.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "tests/support/plan_json.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define DIGEST "sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"

static struct test_world *store(struct arena *a, const char *target_endpoint_status)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		"world: {root: {kind: API, namespace: shop, name: store}, env: {TOOLKIT_IMAGE: 't:1', "
		"RUNTIME_IMAGE: 'g:1', KANIKO_IMAGE: 'k:1'}}\n"
		"---\nkind: API\n"
		"metadata: {name: store, namespace: shop, uid: u, generation: 2}\n"
		"spec: {definition: {configmapName: doc}, replicas: 1}\n"
		"status:\n"
		"  children:\n"
		"  - {kind: Deployment, name: store, version: a, state: Available, applied: b}\n"
		"  - {kind: ConfigMap, name: store-dockerfile, version: '5', applied: b}\n"
		"---\nkind: ConfigMap\n"
		"metadata: {name: doc, namespace: shop}\n"
		"data: {a.yaml: \"{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"x-wso2-disable-security: true, x-wso2-production-endpoints: {urls: [pets]}, "
		"paths: {/x: {get: {responses: {'200': {description: ok}}}}}}\"}\n"
		"---\nkind: ConfigMap\n"
		"metadata: {name: controller-config, namespace: wso2-system}\n"
		"data: {dockerRegistry: 'http://registry:5000/gateways'}\n");
	test_world_add(t, arena_printf(a,
				  "kind: TargetEndpoint\n"
				  "metadata: {name: pets, namespace: shop, generation: 3}\n"
				  "spec: {port: 80, deploy: {name: p, dockerImage: 'pets:1'}}\n"
				  "status: %s\n",
				  target_endpoint_status));
	return t;
}

/* backends: the annotation of a gateway that runs; NULL: an earlier release's. */
static void run_gateway(struct test_world *t, const char *backends)
{
	struct json *d = json_format(t->world.arena,
		"{'kind':'Deployment','metadata':{'name':'store','namespace':'shop','generation':1,"
		"'annotations':{'apim.wso2.com/spec':'former','apim.wso2.com/backends':%s}},"
		"'spec':{'replicas':1},'status':{'observedGeneration':1,'replicas':1,"
		"'updatedReplicas':1,'availableReplicas':1,'conditions':[{'type':'Progressing',"
		"'status':'True','reason':'NewReplicaSetAvailable'}]}}",
		backends);

	test_world_add(t, json_text(t->world.arena, json_prune(d)));
}

/* The same world once builder-svc has built what it asks for. */
static struct plan *decide_once_built(struct test_world *t)
{
	struct arena *a = t->world.arena;
	struct plan *p = test_world_run(t, api_needs, api_reconcile);
	struct json *note = json_dup(a, test_applied(p, KIND_CONFIG_MAP, "store-dockerfile"));
	struct json *metadata = json_sub(a, note, "metadata");
	struct build_request request;

	assert_true(build_request_read(a, note, &request));
	json_set_str(a, metadata, "namespace", "shop");
	json_set_str(a, json_sub(a, metadata, "annotations"), ANNOTATION_BUILD_RESULT,
		build_result_text(a, &(struct build_result){ .state = BUILD_READY,
					     .input_hash = request.input_hash,
					     .image = request.image,
					     .digest = DIGEST,
					     .source = "build" }));
	test_world_add(t, json_text(a, note));
	return test_world_run(t, api_needs, api_reconcile);
}

static const char ready[] =
	"{observedGeneration: 3, conditions: [{type: Programmed, status: 'True', reason: Applied}]}";
static const char failed[] =
	"{observedGeneration: 3, conditions: [{type: Programmed, status: 'False', reason: "
	"Unavailable, message: 'no progress'}]}";

static void a_new_backend_is_waited_for(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const struct {
		const char *status;
		const char *programmed;
	} cases[] = {
		{ "{}", "Unknown TargetEndpointNotReady" },
		{ failed, "False TargetEndpointNotReady" },
		/* Of a former generation. */
		{ "{observedGeneration: 2, conditions: [{type: Programmed, status: 'True'}]}",
			"Unknown TargetEndpointNotReady" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct test_world *t = store(a, cases[i].status);
		struct plan *p;

		run_gateway(t, "http://pets.shop:8080 http://other.shop:80");
		p = decide_once_built(t);
		assert_string_equal(test_condition(p, COND_BUILT), "True BuildSucceeded");
		assert_string_equal(test_condition(p, COND_PROGRAMMED), cases[i].programmed);
		assert_null(test_applied(p, KIND_DEPLOYMENT, "store"));
		assert_string_not_equal(test_condition(p, COND_READY), "True Ready");
	}
}

static void the_gateway_is_replaced(const struct plan *p)
{
	const struct json *d = test_applied(p, KIND_DEPLOYMENT, "store");

	assert_string_equal(test_condition(p, COND_PROGRAMMED), "Unknown Progressing");
	assert_string_equal(meta_annotation(d, "apim.wso2.com/backends"), "http://pets.shop:80");
}

static void a_backend_that_is_ready_holds_nothing_up(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, ready);

	run_gateway(t, "");
	the_gateway_is_replaced(decide_once_built(t));
}

static void a_backend_that_is_called_already_holds_nothing_up(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const called[] = { "http://pets.shop:80",
		"http://pets.shop:8080 http://pets.shop:80", NULL };

	for (size_t i = 0; i < ARRAY_LEN(called); i++) {
		struct test_world *t = store(a, failed);

		run_gateway(t, called[i]);
		the_gateway_is_replaced(decide_once_built(t));
	}
}

static void the_first_gateway_waits_for_no_backend(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	the_gateway_is_replaced(decide_once_built(store(a, "{}")));
}

static void an_undone_edit_ends_its_queued_build(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, ready);
	const struct plan *p = decide_once_built(t);
	struct json *api = json_dup(a, t->world.root);

	assert_null(strstr(plan_json(a, p), "build.request"));
	json_set(a, json_sub(a, api, "status"), "image", json_dup(a, json_get(p->status, "image")));
	t = store(a, ready);
	((struct object *)t->cluster.at[0])->json = api;
	test_world_add(t,
		json_text(a,
			json_format(a,
				"{'kind':'ConfigMap','metadata':{'name':'store-dockerfile','namespace':'shop',"
				"'annotations':{'" ANNOTATION_BUILD_RESULT "':%s}}}",
				build_result_text(
					a, &(struct build_result){ .state = BUILD_QUEUED,
						   .input_hash = &DIGEST[strlen("sha256:")],
						   .image = "i",
						   .since = 1 }))));
	p = test_world_run(t, api_needs, api_reconcile);
	assert_string_equal(plan_condition_get(p, COND_BUILT)->status, "True");
	assert_non_null(strstr(plan_json(a, p), "build.request"));
}

static void a_rollout_that_ends_during_the_next_build_is_not_current(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, ready);
	const struct plan_message *last;
	const struct plan *p;

	run_gateway(t, NULL);
	p = test_world_run(t, api_needs, api_reconcile);
	last = p->messages.at[p->messages.n - 1];
	assert_string_equal(last->subject, "evt.deploy.ready.shop.store");
	assert_false(json_get_bool(last->data, "current", true));
	assert_int_equal(json_len(json_get(last->data, "urls")), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_new_backend_is_waited_for),
		cmocka_unit_test(a_backend_that_is_ready_holds_nothing_up),
		cmocka_unit_test(a_backend_that_is_called_already_holds_nothing_up),
		cmocka_unit_test(the_first_gateway_waits_for_no_backend),
		cmocka_unit_test(an_undone_edit_ends_its_queued_build),
		cmocka_unit_test(a_rollout_that_ends_during_the_next_build_is_not_current),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
