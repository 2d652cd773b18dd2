/* The gateway's HorizontalPodAutoscaler. */
#include "lib/base/arena.h"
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
	served_assert_has(s, hpa, "\"averageUtilization\":50");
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_load_has_to_last_before_pods_are_added),
		cmocka_unit_test(the_administrator_changes_the_window_or_removes_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
