/* What the administrator gives to the pods and Services of all gateways. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void gateways_get_the_settings_that_their_api_lacks(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config",
		"{'gatewayPod':'{labels: {cost: apis}, nodeSelector: {pool: edge, disk: hdd},"
		" tolerations: [{key: edge}], priorityClassName: high, env: [{name: TZ, value: UTC}]}'}");
	served_spec(s, "{'placement':{'nodeSelector':{'disk':'ssd'}}}");
	served_settle(s);
	served_assert_has(s, served_template(s), "\"app\":\"store\",\"cost\":\"apis\"");
	served_assert_has(s, served_template(s), "{\"disk\":\"ssd\",\"pool\":\"edge\"}");
	served_assert_has(s, served_template(s), "\"tolerations\":[{\"key\":\"edge\"}]");
	served_assert_has(s, served_template(s), "\"priorityClassName\":\"high\"");
	served_assert_has(s, served_template(s), "{\"name\":\"TZ\",\"value\":\"UTC\"}");
	served_assert_lacks(s,
		json_path(served_get(s, KIND_DEPLOYMENT, "store"), "spec", "selector", NULL),
		"cost");
	served_configure(s, "controller-config", "{'gatewayPod':''}");
	served_settle(s);
	served_assert_lacks(s, served_template(s), "edge");
}

static void services_get_the_annotations_that_their_api_lacks(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(
		s, "controller-config", "{'serviceAnnotations':'lb.example/scheme: public'}");
	served_settle(s);
	served_assert_has(
		s, served_get(s, KIND_SERVICE, "store"), "\"lb.example/scheme\":\"public\"");
	served_spec(s, "{'service':{'annotations':{'lb.example/scheme':'internal'}}}");
	served_reconcile(s);
	served_says(s, "ResolvedRefs", "tenantIsolation refuses lb.example/scheme");
	served_configure(s, "controller-config", "{'allowedServiceAnnotations':'lb.example/*'}");
	served_settle(s);
	served_assert_has(
		s, served_get(s, KIND_SERVICE, "store"), "\"lb.example/scheme\":\"internal\"");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(gateways_get_the_settings_that_their_api_lacks),
		cmocka_unit_test(services_get_the_annotations_that_their_api_lacks),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
