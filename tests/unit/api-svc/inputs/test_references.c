#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/plan/plan.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

/* API shop/store with a ready-made image, and Security "staff" as security-svc compiled it. */
static struct plan *decide(struct arena *a, const char *annotations)
{
	static const char policy[] = "{\"type\": \"basic\", \"entries\": [{\"username\": \"u\", "
				     "\"password\": \"@sha256:{00}\"}]}";
	struct test_world *t = test_world_new(a);

	test_world_root(t, KIND_API, "shop", "store");
	test_world_add(t,
		"{kind: API, metadata: {name: store, namespace: shop, uid: u, generation: 1}, "
		"spec: {definition: {configmapName: doc}, replicas: 1, image: 'mine:1'}}");
	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: doc, namespace: shop}, data: {doc.yaml: "
		"'{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"security: [{staff: []}], x-wso2-production-endpoints: {urls: [\"http://b\"]}, "
		"paths: {/a: {get: {responses: {}}}}}'}}");
	test_world_add(
		t, arena_printf(a,
			   "{kind: Secret, metadata: {name: staff-security, namespace: shop, "
			   "annotations: {%s}}, data: {security.json: %s}}",
			   annotations, base64_encode(a, policy, strlen(policy))));
	return test_world_run(t, api_needs, api_reconcile);
}

static void an_api_of_a_broken_security_is_rolled_out_and_not_ready(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = decide(a, "apim.wso2.com/outdated: 'true'");

	assert_string_equal(test_condition(p, "ResolvedRefs"), "False SecurityNotReady");
	assert_string_equal(test_condition(p, "Ready"), "False SecurityNotReady");
	assert_non_null(test_applied(p, KIND_DEPLOYMENT, "store"));
	assert_non_null(test_applied(p, KIND_SECRET, "store-credentials-staff"));
	assert_string_equal(test_condition(decide(a, ""), "ResolvedRefs"), "True Resolved");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_api_of_a_broken_security_is_rolled_out_and_not_ready),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
