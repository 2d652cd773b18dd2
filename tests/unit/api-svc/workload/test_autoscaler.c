/* The gateway's HorizontalPodAutoscaler. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/world.h"
#include "lib/yaml/yaml.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void the_load_has_to_last_before_pods_are_added(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const struct json *hpa;

	served_settle(s);
	hpa = served_get(s, KIND_HPA, "store-hpa");
	served_assert_has(
		s, hpa, "\"behavior\":{\"scaleUp\":{\"stabilizationWindowSeconds\":120}}");
	served_assert_has(s, hpa, "\"maxReplicas\":5");
}

static void the_administrator_changes_the_window_or_removes_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "controller-config", "{'hpaScaleUpStabilizationSeconds':'30'}");
	served_settle(s);
	served_assert_has(
		s, served_get(s, KIND_HPA, "store-hpa"), "\"stabilizationWindowSeconds\":30");
	served_configure(s, "controller-config", "{'hpaScaleUpStabilizationSeconds':'0'}");
	served_settle(s);
	served_assert_lacks(s, served_get(s, KIND_HPA, "store-hpa"), "behavior");
}

static void shipped_targets_set(struct served *s)
{
	struct arena *a = s->arena;
	const char *text = test_file(a, "deploy/controller-configs/controller_conf.yaml", NULL);
	struct err err;
	const struct json *map =
		yaml_parse(a, text, (size_t)(strstr(text, "\n---") - text), NULL, &err);

	json_foreach (entry, json_get(map, "data"))
		if (str_starts(json_key(entry), "hpa"))
			served_configure(s, "controller-config",
				arena_printf(a, "{'%s':'%s'}", json_key(entry), json_str(entry)));
}

static void the_shipped_target_is_absolute_and_chosen_values_keep_their_meaning(void **state UNUSED)
{
	static const struct {
		const char *config;
		const char *spec;
		const char *target;
	} cases[] = {
		{ "{}", "{}", "\"averageValue\":\"250m\"" },
		{ "{'hpaTargetMillicores':'default'}", "{}", "\"averageUtilization\":50" },
		{ "{'resourceLimitCPU':'300m'}", "{}", "\"averageValue\":\"150m\"" },
		{ "{}", "{'resources':{'limits':{'cpu':'100m'}}}", "\"averageValue\":\"50m\"" },
		{ "{'hpaTargetAverageUtilizationCPU':'50'}", "{}", "\"averageUtilization\":50" },
		{ "{'resourceRequestCPU':'1'}", "{}", "\"averageUtilization\":50" },
		{ "{}", "{'resources':{'requests':{'cpu':'100m'}}}", "\"averageUtilization\":50" },
		{ "{}", "{'autoscaling':{'cpuPercent':70}}", "\"averageUtilization\":70" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		shipped_targets_set(s);
		served_configure(s, "controller-config", cases[i].config);
		served_spec(s, cases[i].spec);
		served_settle(s);
		served_assert_has(s, served_get(s, KIND_HPA, "store-hpa"), cases[i].target);
	}
}

static void no_volume_keeps_the_cluster_autoscaler_from_removing_a_node(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *safe;

	served_settle(s);
	safe = meta_annotation(
		served_template(s), "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes");
	assert_non_null(safe);
	json_foreach (volume, json_path(served_template(s), "spec", "volumes", NULL))
		if (json_get(volume, "emptyDir"))
			assert_string_equal(json_get_str(volume, "name"), safe);
}

/* Sets the condition ScalingActive, and delivers the watcher's change event. */
static void scaling_active_set(struct served *s, const char *status, const char *message)
{
	struct ref hpa = { KIND_HPA, "shop", "store-hpa" };
	struct msg event = { .ref = { KIND_API, "shop", "store" }, .cause = "test" };

	served_put(s, "HorizontalPodAutoscaler", hpa.name,
		arena_printf(s->arena,
			"'status':{'conditions':[{'type':'ScalingActive','status':'%s','message':'%s'}]}",
			status, message));
	vec_add(s->arena, &event.moved, &hpa);
	assert_false(runtime_reconcile(&s->rt, s->arena, &event, 1).again);
}

static void a_missing_metrics_server_is_reported_until_metrics_arrive(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *before;

	served_document(s, "v1", "x-wso2-production-endpoints: {urls: [\"http://192.0.2.1\"]}");
	served_settle(s);
	scaling_active_set(s, "False",
		"unable to get metrics for resource cpu: unable to fetch metrics from resource metrics API: "
		"the server could not find the requested resource (get pods.metrics.k8s.io)");
	served_says(s, "AutoscalerInactive", "True NoMetrics");
	served_says(s, "AutoscalerInactive", "metrics-server");
	served_says(s, "Ready", "True");
	served_says(s, "Stalled", "absent");
	assert_null(served_status(s, "problem"));
	assert_null(served_status(s, "requeue"));

	before = json_text(a, served_get(s, KIND_API, "store"));
	served_reconcile_after(s, 600);
	assert_string_equal(json_text(a, served_get(s, KIND_API, "store")), before);

	scaling_active_set(s, "True", "the HPA was able to successfully calculate a replica count");
	served_says(s, "AutoscalerInactive", "absent");
}

static void pods_that_wait_for_their_first_scrape_are_not_reported(void **state UNUSED)
{
	static const char *const messages[] = {
		"unable to get metrics for resource cpu: no metrics returned from resource metrics API",
		"did not receive metrics for targeted pods (pods might be unready)",
		"unable to fetch metrics from custom metrics API: the server could not find the metric calls for pods",
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	for (size_t i = 0; i < ARRAY_LEN(messages); i++) {
		scaling_active_set(s, "False", messages[i]);
		served_says(s, "AutoscalerInactive", "absent");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_load_has_to_last_before_pods_are_added),
		cmocka_unit_test(the_administrator_changes_the_window_or_removes_it),
		cmocka_unit_test(
			the_shipped_target_is_absolute_and_chosen_values_keep_their_meaning),
		cmocka_unit_test(no_volume_keeps_the_cluster_autoscaler_from_removing_a_node),
		cmocka_unit_test(a_missing_metrics_server_is_reported_until_metrics_arrive),
		cmocka_unit_test(pods_that_wait_for_their_first_scrape_are_not_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
