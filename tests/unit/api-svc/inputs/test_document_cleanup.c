/* What becomes of documents and of copies that pods mount, when an API changes and when it is
 * deleted. */
#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define DOCUMENT(name, metadata)                                                                   \
	"---\nkind: ConfigMap\n"                                                                   \
	"metadata: {name: " name ", namespace: shop, uid: uid-" name metadata "}\n"                \
	"data: {a.yaml: \"{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "   \
	"x-wso2-disable-security: true, x-wso2-production-endpoints: {urls: ['http://b']}, "       \
	"paths: {/x: {get: {responses: {'200': {description: ok}}}}}}\"}\n"

#define BY_APICTL ", annotations: {apim.wso2.com/created-by: apictl}"

static bool deletes(const struct plan *p, enum kind kind, const char *name)
{
	vec_foreach (const struct plan_delete *, d, &p->deletes)
		if (d->ref.kind == kind && str_eq(d->ref.name, name))
			return true;
	return false;
}

/* ---- a rollout ---- */

/* An API that mounted all of these before its last edit. */
static struct test_world *edited_api(struct arena *a)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		"kind: API\n"
		"metadata: {name: store, namespace: shop, uid: u, generation: 2}\n"
		"spec: {definition: {configmapName: store-swagger-2}, replicas: 1, image: 'mine:1'}\n"
		"status:\n"
		"  children:\n"
		"  - {kind: Deployment, name: store, version: a, state: Available, applied: b}\n"
		"  - {kind: ConfigMap, name: store-mount-former, version: '5', applied: b}\n"
		"  - {kind: Secret, name: store-mount-former, version: '5', applied: b}\n"
		"  - {kind: Secret, name: store-usage, version: '5', applied: b}\n"
		"  - {kind: ConfigMap, name: store-swagger-1-mgw, version: '5', applied: b}\n"
		"  - {kind: ConfigMap, name: store-mgw-other, version: '5', applied: b}\n"
		"  - {kind: ConfigMap, name: store-swagger-2-mgw, version: '5', applied: b}\n"
		"  - {kind: ConfigMap, name: store-dockerfile, version: '5', applied: b}\n" DOCUMENT(
			"store-swagger-2", ""));
	test_world_root(t, KIND_API, "shop", "store");
	return t;
}

static void put_deployment(struct arena *a, struct test_world *t, const char *spec_hash)
{
	test_world_add(t,
		arena_printf(a,
			"kind: Deployment\n"
			"metadata: {name: store, namespace: shop, uid: d, generation: 1, annotations: "
			"{apim.wso2.com/spec: '%s'}}\n"
			"spec: {replicas: 1}\n"
			"status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, "
			"availableReplicas: 1, conditions: [{type: Progressing, status: 'True', "
			"reason: NewReplicaSetAvailable}]}\n",
			spec_hash));
}

static void what_pods_mount_stays_until_the_rollout_is_complete(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = edited_api(a);
	struct plan *p;
	const char *wanted;

	put_deployment(a, t, "former");
	p = test_world_run(t, api_needs, api_reconcile);
	assert_int_equal(p->deletes.n, 0);
	wanted = meta_annotation(test_applied(p, KIND_DEPLOYMENT, "store"), "apim.wso2.com/spec");

	t = edited_api(a);
	put_deployment(a, t, wanted);
	p = test_world_run(t, api_needs, api_reconcile);
	assert_true(deletes(p, KIND_CONFIG_MAP, "store-mount-former"));
	assert_true(deletes(p, KIND_SECRET, "store-mount-former"));
	assert_true(deletes(p, KIND_SECRET, "store-usage"));
	assert_true(deletes(p, KIND_CONFIG_MAP, "store-swagger-1-mgw"));
	assert_true(deletes(p, KIND_CONFIG_MAP, "store-mgw-other"));
	assert_int_equal(p->deletes.n, 5);
}

/* ---- a deletion ---- */

static struct plan *delete_store(struct arena *a, int attempt, const char *objects)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		arena_printf(a,
			"world: {root: {kind: API, namespace: shop, name: store}, attempt: %d}\n%s",
			attempt, objects));
	return test_world_run(t, api_needs, api_reconcile);
}

static void documents_of_apictl_go_with_their_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *one = DOCUMENT("store-swagger", BY_APICTL);
	const char *four = DOCUMENT("store-1-swagger", BY_APICTL)
		DOCUMENT("store-2-swagger", BY_APICTL) DOCUMENT("store-3-swagger", BY_APICTL)
			DOCUMENT("store-4-swagger", BY_APICTL);
	struct plan *p = delete_store(a, 1, one);

	/* Not at once: `kubectl replace --force` creates the API again. */
	assert_int_equal(p->deletes.n, 0);
	assert_int_equal(p->requeue_ms, 3000);
	p = delete_store(a, 2, one);
	assert_int_equal(p->deletes.n, 1);
	assert_string_equal(((struct plan_delete *)p->deletes.at[0])->uid, "uid-store-swagger");
	assert_int_equal(p->requeue_ms, 0);
	p = delete_store(a, 2, four);
	assert_int_equal(p->deletes.n, 4);
	assert_true(deletes(p, KIND_CONFIG_MAP, "store-4-swagger"));
}

static void all_others_stay(void **state UNUSED)
{
	static const char *const kept[] = {
		/* A person created it. */
		DOCUMENT("store-swagger", ""),
		/* It is another API's. */
		DOCUMENT("other-swagger", BY_APICTL),
		DOCUMENT("store-swagger",
			BY_APICTL) "---\nkind: API\n"
				   "metadata: {name: other, namespace: shop}\n"
				   "spec: {definition: {configmapName: store-swagger}}\n",
		/* kubectl delete --cascade=orphan */
		DOCUMENT("store-swagger", BY_APICTL) DOCUMENT("store-dockerfile", ""),
	};

	for (size_t i = 0; i < ARRAY_LEN(kept); i++)
		for (int attempt = 1; attempt <= 2; attempt++) {
			AUTO(arena_auto) struct arena *a = arena_new();
			struct plan *p = delete_store(a, attempt, kept[i]);

			assert_int_equal(p->deletes.n, 0);
			assert_int_equal(p->requeue_ms, 0);
		}
}

/* ---- a document of two APIs ---- */

static struct plan *store_beside_v2(struct arena *a, const char *children, const char *copy_owner)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t,
		arena_printf(a,
			"kind: API\nmetadata: {name: store, namespace: shop, uid: u, generation: 2}\n"
			"spec: {definition: {configmapName: store-v2}, replicas: 1}\n"
			"status: {children: [%s]}\n"
			"---\nkind: ConfigMap\nmetadata: {name: controller-config, namespace: wso2-system}\n"
			"data: {dockerRegistry: registry.example/apim}\n" DOCUMENT("store-v2", ""),
			children));
	if (copy_owner)
		test_world_add(t,
			arena_printf(a,
				"kind: ConfigMap\nmetadata: {name: store-v2-mgw, namespace: shop, "
				"ownerReferences: [{kind: API, name: %s, uid: other, controller: true}]}\n",
				copy_owner));
	test_world_root(t, KIND_API, "shop", "store");
	return test_world_run(t, api_needs, api_reconcile);
}

static void assert_copy(const struct plan *p, const char *written, const char *not_written)
{
	assert_non_null(test_applied(p, KIND_CONFIG_MAP, written));
	assert_null(test_applied(p, KIND_CONFIG_MAP, not_written));
}

static void a_copy_avoids_the_name_that_another_api_has(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *recorded =
		"{kind: ConfigMap, name: store-mgw-store-v2, version: '5', applied: b}";

	assert_copy(store_beside_v2(a, "", NULL), "store-v2-mgw", "store-mgw-store-v2");
	assert_copy(store_beside_v2(a, "", "store"), "store-v2-mgw", "store-mgw-store-v2");
	assert_copy(store_beside_v2(a, "", "store-v2"), "store-mgw-store-v2", "store-v2-mgw");
	assert_copy(store_beside_v2(a, recorded, NULL), "store-mgw-store-v2", "store-v2-mgw");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_pods_mount_stays_until_the_rollout_is_complete),
		cmocka_unit_test(documents_of_apictl_go_with_their_api),
		cmocka_unit_test(all_others_stay),
		cmocka_unit_test(a_copy_avoids_the_name_that_another_api_has),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
