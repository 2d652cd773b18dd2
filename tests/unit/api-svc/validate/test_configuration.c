#include "api-svc/reconcile.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

/* API shop/store with a ready-made image, so that a plan has its Service at once. */
static struct test_world *store(struct arena *a, const char *status)
{
	struct test_world *t = test_world_new(a);

	test_world_root(t, KIND_API, "shop", "store");
	test_world_add(t,
		arena_printf(a,
			"{kind: API, metadata: {name: store, namespace: shop, uid: u, generation: 1}, "
			"spec: {definition: {configmapName: doc}, replicas: 1, image: 'mine:1'}, status: {%s}}",
			status));
	test_world_add(t,
		"{kind: ConfigMap, metadata: {name: doc, namespace: shop}, data: {doc.yaml: "
		"'{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"x-wso2-disable-security: true, x-wso2-production-endpoints: {urls: [\"http://b\"]}, "
		"paths: {/a: {get: {responses: {}}}}}'}}");
	return t;
}

static void map(struct test_world *t, const char *ns, const char *name, const char *data)
{
	test_world_add(t,
		arena_printf(t->world.arena,
			"{kind: ConfigMap, metadata: {name: %s, namespace: %s, resourceVersion: '7'}, data: {%s}}",
			name, ns, data));
}

static struct plan *decide(struct test_world *t)
{
	return test_world_run(t, api_needs, api_reconcile);
}

static const char *service_type(const struct plan *p)
{
	return json_get_str(json_get(test_applied(p, KIND_SERVICE, "store"), "spec"), "type");
}

static void a_misspelt_mode_keeps_the_last_valid_one(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, "");

	map(t, "wso2-system", "controller-config", "operatorMode: ingres");
	map(t, "wso2-system", "operator-status", "controller-config.operatorMode: clusterIP");
	assert_string_equal(service_type(decide(t)), "ClusterIP");
}

static void a_deleted_configuration_keeps_the_last_valid_mode(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, "");

	map(t, "wso2-system", "operator-status", "controller-config.operatorMode: clusterIP");
	assert_string_equal(service_type(decide(t)), "ClusterIP");
}

static void without_any_configuration_an_internal_api_stays_internal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(
		a, "children: [{kind: Service, name: store, version: a, state: '', applied: b}]");

	test_world_add(t,
		"{kind: Service, metadata: {name: store, namespace: shop}, spec: {type: ClusterIP}}");
	assert_string_equal(service_type(decide(t)), "ClusterIP");
}

static void a_first_installation_without_a_mode_has_load_balancers(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(service_type(decide(store(a, ""))), "LoadBalancer");
}

static void a_mode_that_was_never_valid_exposes_nothing(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, "");

	map(t, "wso2-system", "controller-config", "operatorMode: clustrIP");
	assert_string_equal(service_type(decide(t)), "ClusterIP");
}

static void mounted(struct test_world *t)
{
	test_world_add(t,
		"{kind: Deployment, metadata: {name: store, namespace: shop}, spec: {template: {metadata: "
		"{annotations: {apim.wso2.com/mounts: abc}}, spec: {containers: [{name: mgwstore, volumeMounts: "
		"[{name: run, mountPath: /tmp}, {name: mount-1, mountPath: /revoked, readOnly: true}]}], volumes: "
		"[{name: run, emptyDir: {}}, {name: mount-1, configMap: {name: revoked, defaultMode: 420}}]}}}}");
}

#define ROLLED_OUT "children: [{kind: Deployment, name: store, version: a, state: '', applied: b}]"

/* "mount-1 /revoked", of the gateway that is planned. */
static const char *planned_mounts(struct arena *a, const struct plan *p)
{
	const struct json *spec = json_path(
		test_applied(p, KIND_DEPLOYMENT, "store"), "spec", "template", "spec", NULL);
	struct str s;

	str_init(&s, a, 4096);
	json_foreach (c, json_get(spec, "containers"))
		json_foreach (m, json_get(c, "volumeMounts"))
			if (str_starts(json_get_str(m, "name"), "mount-"))
				str_addf(&s, "%s %s", json_get_str(m, "name"),
					json_get_str(m, "mountPath"));
	json_foreach (v, json_get(spec, "volumes"))
		if (str_starts(json_get_str(v, "name"), "mount-"))
			str_addf(&s, " %s", json_text(a, json_get(v, "configMap")));
	return s.ptr;
}

static void a_misspelt_mount_of_the_namespace_keeps_the_old_mounts(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, ROLLED_OUT);
	struct plan *p;

	mounted(t);
	map(t, "shop", "mgw-deployment-configs",
		"mgwConfigMaps: '[{name: revoked, mountLocaton: /revoked}]'");
	p = decide(t);
	assert_string_equal(planned_mounts(a, p), "mount-1 /revoked {\"name\":\"revoked\"}");
	assert_string_equal(test_condition(p, "ConfigurationValid"), "False InvalidConfiguration");
	assert_non_null(
		strstr(plan_condition_get(p, "ConfigurationValid")->message, "mountLocaton"));
	assert_int_equal(test_events(p, "InvalidConfiguration"), 1);
}

static void a_misspelt_key_of_the_namespace_keeps_the_old_mounts(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, ROLLED_OUT);

	mounted(t);
	map(t, "shop", "mgw-deployment-configs",
		"mgwConfigMap: '[{name: revoked, mountLocation: /revoked}]'");
	assert_string_equal(
		planned_mounts(a, decide(t)), "mount-1 /revoked {\"name\":\"revoked\"}");
}

static void a_mount_that_is_taken_away_on_purpose_goes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct test_world *t = store(a, ROLLED_OUT);
	struct plan *p;

	mounted(t);
	map(t, "shop", "mgw-deployment-configs", "mgwConfigMaps: ''");
	p = decide(t);
	assert_string_equal(planned_mounts(a, p), "");
	assert_string_equal(test_condition(p, "ConfigurationValid"), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_misspelt_mode_keeps_the_last_valid_one),
		cmocka_unit_test(a_deleted_configuration_keeps_the_last_valid_mode),
		cmocka_unit_test(without_any_configuration_an_internal_api_stays_internal),
		cmocka_unit_test(a_first_installation_without_a_mode_has_load_balancers),
		cmocka_unit_test(a_mode_that_was_never_valid_exposes_nothing),
		cmocka_unit_test(a_misspelt_mount_of_the_namespace_keeps_the_old_mounts),
		cmocka_unit_test(a_misspelt_key_of_the_namespace_keeps_the_old_mounts),
		cmocka_unit_test(a_mount_that_is_taken_away_on_purpose_goes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
