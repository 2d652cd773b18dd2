#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define BALANCER(ip) "{'loadBalancer':{'ingress':[{'ip':'" ip "'}]}}"

/* An API whose condition Programmed had this status and reason. */
static struct test_world *store(struct arena *a, const char *programmed)
{
	struct test_world *t = test_world_new(a);

	test_world_root(t, KIND_API, "shop", "store");
	test_world_add(t,
		arena_printf(a,
			"{kind: API, metadata: {name: store, namespace: shop, uid: u, generation: 1}, "
			"spec: {definition: {configmapName: doc}, replicas: 1, image: 'g:1'}, "
			"status: {conditions: [{type: Programmed, %s}, {type: Built, status: 'True'}], "
			"children: ["
			"{kind: Deployment, name: store}, {kind: Service, name: store}]}}",
			programmed));
	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: doc, namespace: shop}, data: {doc.yaml: "
		"'{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"x-wso2-disable-security: true, servers: [{url: \"http://b\"}], "
		"paths: {/a: {get: {responses: {}}}}}'}}");
	return t;
}

/* Subject and first URL of the last event, once the pods run and the Service has this status. */
static const char *roll_out(struct test_world *t, const char *balancer)
{
	struct arena *a = t->world.arena;
	const struct plan *p = test_world_run(t, api_needs, api_reconcile);
	const struct plan_message *last;

	vec_foreach (const struct plan_apply *, apply, &p->applies) {
		struct ref *ref = arena_alloc(a, sizeof(*ref));

		*ref = ref_of(apply->body);
		json_set(a, apply->body, "status",
			json_format(a,
				ref->kind != KIND_DEPLOYMENT
					? balancer
					: "{'observedGeneration':1,'replicas':1,'updatedReplicas':1,'availableReplicas':1,"
					  "'conditions':[{'type':'Progressing','status':'True','reason':'NewReplicaSetAvailable'}]}"));
		test_world_add(t, json_text(a, apply->body));
		vec_add(a, &t->world.moved, ref);
	}
	p = test_world_run(t, api_needs, api_reconcile);
	last = p->messages.at[p->messages.n - 1];
	return arena_printf(
		a, "%s %s", last->subject, json_str(json_first(json_get(last->data, "urls"))));
}

static void a_pending_address_is_replaced_by_that_of_the_service(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(roll_out(store(a, "status: Unknown"), "{}"),
		"evt.deploy.ready.shop.store https://store.shop.svc:9095/t");
}

static void a_late_address_has_its_own_event(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(
		roll_out(store(a, "status: 'True', reason: Applied"), BALANCER("2001:db8::1")),
		"evt.deploy.exposed.shop.store https://[2001:db8::1]:9095/t");
}

static void an_ingress_gives_host_and_scheme(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, "status: Unknown");

	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: controller-config, namespace: wso2-system}, "
		"data: {operatorMode: ingress}}\n---\n"
		"{kind: ConfigMap, metadata: {name: ingress-configs, namespace: wso2-system}, "
		"data: {ingressHostName: apis.example, tlsSecretName: tls}}\n---\n"
		"{kind: Secret, metadata: {name: tls, namespace: shop}}");
	assert_string_equal(roll_out(t, BALANCER("192.0.2.1")),
		"evt.deploy.ready.shop.store https://apis.example/t");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_pending_address_is_replaced_by_that_of_the_service),
		cmocka_unit_test(a_late_address_has_its_own_event),
		cmocka_unit_test(an_ingress_gives_host_and_scheme),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
