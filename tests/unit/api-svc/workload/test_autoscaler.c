/* The gateway's HorizontalPodAutoscaler. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_load_has_to_last_before_pods_are_added),
		cmocka_unit_test(the_administrator_changes_the_window_or_removes_it),
		cmocka_unit_test(
			the_shipped_target_is_absolute_and_chosen_values_keep_their_meaning),
		cmocka_unit_test(no_volume_keeps_the_cluster_autoscaler_from_removing_a_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
