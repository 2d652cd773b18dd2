/* An API adopts the children that a restore has left without an owner. */
#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/orphan.h"
#include "lib/svc/service.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static const struct ref api = { KIND_API, "shop", "store" };

static struct served *restored(struct arena *a, const char *spec)
{
	struct served *s = served_new(a);

	served_configure(s, "portal", "{}");
	served_put(s, "ConfigMap", "second",
		arena_printf(a, "'data':{'b.yaml':%s}",
			json_text(a, json_string(a, served_text(s, "v2", "")))));
	served_spec(s, spec);
	served_settle(s);
	served_says(s, "Ready", "True");
	store_restore(&s->memory.store, api);
	return s;
}

static void every_child_is_adopted_without_new_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = restored(a,
		"{'ingressHostname':'a.example','definition':{'swaggerConfigmapNames':['doc','second']}}");
	const struct json *template = served_template(s);

	served_put(s, "Deployment", "store", "'spec':{'replicas':4}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_true(json_equal(template, served_template(s)));
	served_assert_has(s, served_get(s, KIND_DEPLOYMENT, "store"), "\"replicas\":4");
	assert_non_null(served_get(s, KIND_PORTAL_API, "store.2"));
	for (enum kind kind = KIND_CONFIG_MAP; kind < KIND_COUNT; kind++)
		vec_foreach (const struct slot *, x, &s->memory.store.slots[kind])
			if (object_is_orphan(x->json) || x->births > 1)
				fail_msg("%s was not adopted", ref_text(a, x->ref));
}

static void children_that_the_new_api_does_not_need_are_deleted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = restored(a,
		"{'ingressHostname':'a.example','disruptionBudget':{'maxUnavailable':1},"
		"'definition':{'swaggerConfigmapNames':['doc','second']}}");
	const struct ref unneeded[] = { { KIND_INGRESS, "shop", "api-operator-ingress-store" },
		{ KIND_PDB, "shop", "store" }, { KIND_PORTAL_API, "shop", "store.2" },
		ref_of(served_stage_secret(s)) };

	for (size_t i = 0; i < ARRAY_LEN(unneeded); i++)
		assert_non_null(store_get(&s->memory.store, unneeded[i]));
	memory_delete(&s->memory, KIND_API, "shop", "store");
	served_spec(s, "{'definition':{'configmapName':'doc'}}");
	served_settle(s);
	for (size_t i = 0; i < ARRAY_LEN(unneeded); i++)
		assert_null(store_get(&s->memory.store, unneeded[i]));
}

static void a_service_keeps_only_the_annotations_of_others(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = restored(a,
		"{'ingressHostname':'a.example','service':{'annotations':{'example.com/old':'1'}}}");

	assert_non_null(meta_annotation(
		served_get(s, KIND_SERVICE, "store"), "projectcontour.io/upstream-protocol.tls"));
	memory_put(&s->memory,
		"{'kind':'Service','metadata':{'namespace':'shop','name':'store','annotations':{'example.com/other':'1'}}}");
	memory_delete(&s->memory, KIND_API, "shop", "store");
	served_spec(s, "{'definition':{'configmapName':'doc'}}");
	served_settle(s);
	const struct json *service = served_get(s, KIND_SERVICE, "store");

	assert_false(object_is_orphan(service));
	served_assert_has(s, service, "example.com/other");
	served_assert_lacks(s, service, "example.com/old");
	served_assert_lacks(s, service, "projectcontour.io");
}

static void the_stage_of_an_orphan_is_not_kept_for_new_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = restored(a, "{}");
	const char *stage = served_stage(s);
	const char *name = ref_of(served_stage_secret(s)).name;

	served_put(s, "Secret", name, "'data':{'conf':'e30='}");
	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'p','labels':%s},'spec':%s,"
			"'status':{'podIP':'192.0.2.1','conditions':[{'type':'Ready','status':'True'}]}}",
			json_text(a, json_path(served_template(s), "metadata", "labels", NULL)),
			json_text(a, json_get(served_template(s), "spec"))));
	served_settle(s);
	assert_string_equal(served_stage(s), stage);
}

static void objects_of_others_stay_untouched(void **state UNUSED)
{
	static const char *const metadata[] = {
		"'labels':{'app.kubernetes.io/part-of':'apim-operator'}",
		"'labels':{'apim.wso2.com/owner':'store'}",
		"'labels':{'apim.wso2.com/owner-kind':'api'}",
		"'labels':{'apim.wso2.com/owner-kind':'api','apim.wso2.com/owner':'other'}",
		"'labels':{'apim.wso2.com/owner-kind':'targetendpoint','apim.wso2.com/owner':'store'}",
		("'labels':{'apim.wso2.com/owner-kind':'api','apim.wso2.com/owner':'store'},"
		 "'ownerReferences':[{'kind':'Release','name':'r','uid':'u','controller':true}]"),
	};

	for (size_t i = 0; i < ARRAY_LEN(metadata); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		memory_put(&s->memory,
			arena_printf(a,
				"{'kind':'Service','metadata':{'namespace':'shop','name':'store',%s}}",
				metadata[i]));
		const struct json *before = served_get(s, KIND_SERVICE, "store");

		served_settle(s);
		served_says(s, "Ready", "already exists");
		assert_ptr_equal(before, served_get(s, KIND_SERVICE, "store"));
	}
}

static struct served *racing;

static bool reconcile_during_deletion(const struct world *w, struct plan *p, struct err *err)
{
	memory_put(&racing->memory,
		"{'kind':'API','metadata':{'namespace':'shop','name':'store','deletionTimestamp':'2026-11-23T12:00:00Z'}}");
	return api_reconcile(w, p, err);
}

static void an_api_that_is_being_deleted_adopts_nothing(void **state UNUSED)
{
	static const struct service service = {
		.name = "api-svc", .needs = api_needs, .reconcile = reconcile_during_deletion
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	racing = restored(a, "{'image':'own:1'}");
	racing->rt.service = &service;
	assert_true(
		runtime_reconcile(&racing->rt, a, &(struct msg){ .ref = api, .cause = "test" }, 1)
			.again);
	assert_true(object_is_orphan(served_get(racing, KIND_DEPLOYMENT, "store")));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_child_is_adopted_without_new_pods),
		cmocka_unit_test(children_that_the_new_api_does_not_need_are_deleted),
		cmocka_unit_test(a_service_keeps_only_the_annotations_of_others),
		cmocka_unit_test(the_stage_of_an_orphan_is_not_kept_for_new_pods),
		cmocka_unit_test(objects_of_others_stay_untouched),
		cmocka_unit_test(an_api_that_is_being_deleted_adopts_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
