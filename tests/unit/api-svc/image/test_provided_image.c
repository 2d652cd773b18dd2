#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define TESTED "reg:5000/gateways/test.store@sha256:00"

static void add_security(struct test_world *t, const char *name, const char *policy)
{
	test_world_add(t,
		arena_printf(t->world.arena,
			"{kind: Secret, metadata: {name: %s-security, namespace: prod}, data: {security.json: %s}}",
			name, base64_encode(t->world.arena, policy, strlen(policy))));
}

/* API prod/store runs a ready-made image. */
static struct test_world *store(struct arena *a, const char *image)
{
	struct test_world *t = test_world_new(a);

	test_world_root(t, KIND_API, "prod", "store");
	test_world_add(t,
		arena_printf(a,
			"{kind: API, metadata: {name: store, namespace: prod, uid: u, generation: 1}, "
			"spec: {definition: {configmapName: doc}, replicas: 1, image: '%s'}}",
			image));
	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: doc, namespace: prod}, data: {doc.yaml: "
		"'{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"security: [{issuer: []}, {manager: []}, {staff: []}], x-wso2-throttling-tier: gold, "
		"x-wso2-production-endpoints: products, paths: {/a: {get: {responses: {}}}}}'}}");
	test_world_add(t,
		"{kind: TargetEndpoint, metadata: {name: products, namespace: prod}, spec: "
		"{applicationProtocol: http, ports: [{name: http, port: 80, targetPort: 8080}], deploy: {}}}");
	test_world_add(t,
		"{kind: RateLimiting, metadata: {name: gold, namespace: prod}, spec: {type: advance, "
		"timeUnit: min, unitTime: 1, requestCount: {limit: 5}}}");
	add_security(t, "issuer",
		"{\"type\": \"jwt\", \"entries\": [{\"issuer\": \"i\", \"jwksURL\": \"https://i/keys\"}]}");
	add_security(t, "manager",
		"{\"type\": \"oauth\", \"entries\": [{\"endpoint\": \"https://m\", \"username\": \"u\", "
		"\"password\": \"p\", \"keys\": []}]}");
	add_security(t, "staff",
		"{\"type\": \"basic\", \"entries\": [{\"username\": \"u\", \"password\": \"@sha256:{00}\"}]}");
	return t;
}

static struct plan *decide(struct test_world *t)
{
	return test_world_run(t, api_needs, api_reconcile);
}

/* A Secret of the namespace that its own configuration mounts, and what the operator's says. */
static struct plan *configured(struct test_world *t, const char *data)
{
	test_world_add(
		t, "{kind: Secret, metadata: {name: payroll, namespace: prod}, data: {a: eA==}}");
	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: mgw-deployment-configs, namespace: prod}, data: "
		"{mgwSecrets: '[{name: payroll, mountLocation: /payroll}, {name: payroll, asEnvVar: true}]'}}");
	test_world_add(t,
		"{kind: Secret, metadata: {name: apim-api-keys, namespace: wso2-system}, data: "
		"{key: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}}");
	test_world_add(t,
		"{kind: Secret, metadata: {name: apim-bus-credentials, namespace: wso2-system}, data: "
		"{gateway: eA==}}");
	test_world_add(t,
		"{kind: Secret, metadata: {name: gateway-backend-jwt, namespace: prod}, data: {tls.key: $RSA_KEY}}");
	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: apim-config, namespace: wso2-system}, "
		"data: {usageEvents: 'true', enabledJwtGenerator: 'true'}}");
	test_world_add(t,
		arena_printf(t->world.arena,
			"{kind: ConfigMap, metadata: {name: controller-config, namespace: wso2-system}, "
			"data: {dockerRegistry: 'http://reg:5000/gateways'%s}}",
			data));
	return decide(t);
}

/* Every pod mounts its stage and its deny lists, which are no credentials. */
static bool names_a_secret(struct arena *a, const struct plan *p)
{
	const char *pod = json_text(a, json_path(test_applied(p, KIND_DEPLOYMENT, "store"), "spec",
					       "template", "spec", NULL));
	static const char *const public[] = { "secret\":{\"secretName\":\"store-stage-",
		"secret\":{\"name\":\"store-deny-lists\"" };

	for (const char *at = pod; (at = strstr(at, "secret")); at++) {
		if (str_starts(at, public[0]))
			at += strlen(public[0]);
		else if (!str_starts(at, public[1]))
			return true;
	}
	return false;
}

static void a_foreign_image_sees_no_secret(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = configured(store(a, "other.example/a:1"), ", imagesWithCredentials: own");

	assert_non_null(test_applied(p, KIND_DEPLOYMENT, "store"));
	assert_false(names_a_secret(a, p));
	assert_string_equal(test_condition(p, "Ready"), "False RefNotPermitted");
	assert_non_null(strstr(plan_condition_get(p, "ResolvedRefs")->message,
		"Secret \"payroll\": image other.example/a:1 gets no credentials"));
}

/* What a gateway mounts already stays through errors of the namespace's configuration, but not
 * that. */
static void an_error_leaves_a_foreign_image_no_secret(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, "other.example/a:1");

	test_world_add(t,
		"{kind: Deployment, metadata: {name: store, namespace: prod}, spec: {template: {spec: "
		"{containers: [{name: mgwstore, volumeMounts: [{name: mount-1, mountPath: /payroll}]}], "
		"volumes: [{name: mount-1, secret: {secretName: payroll}}]}}}}");
	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: mgw-deployment-configs, namespace: prod}, "
		"data: {mgwSecret: x}}");
	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: controller-config, namespace: wso2-system}, "
		"data: {imagesWithCredentials: own}}");
	assert_false(names_a_secret(a, decide(t)));
}

static void an_image_of_the_operators_repository_sees_secrets(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = configured(store(a, TESTED), ", imagesWithCredentials: own");

	assert_true(names_a_secret(a, p));
	assert_string_equal(test_condition(p, "ResolvedRefs"), "True Resolved");
}

static void an_upgraded_installation_gives_every_image_credentials(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = configured(store(a, "other.example/a:1"), "");

	assert_true(names_a_secret(a, p));
	assert_string_equal(test_condition(p, "ResolvedRefs"), "True Resolved");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_foreign_image_sees_no_secret),
		cmocka_unit_test(an_error_leaves_a_foreign_image_no_secret),
		cmocka_unit_test(an_image_of_the_operators_repository_sees_secrets),
		cmocka_unit_test(an_upgraded_installation_gives_every_image_credentials),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
