#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static int64_t readiness_port(struct served *s)
{
	const struct json *gateway;

	served_settle(s);
	gateway = pod_member(
		served_template(s), "containers", names_gateway_container(s->arena, "store"));
	return json_get_int(json_path(gateway, "readinessProbe", "httpGet", NULL), "port", 0);
}

static void probe_avoids_a_metrics_port_that_the_api_moves(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	assert_int_equal(readiness_port(s), 9797);
	served_spec(s, "{'environmentVariables':['GATEWAY_METRICS_PORT=9800']}");
	assert_int_equal(readiness_port(s), 9095);
}

static void probe_avoids_a_metrics_port_that_the_administrator_moves(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "controller-config",
		"{'gatewayPod':'env: [{name: GATEWAY_METRICS_PORT, value: \\\"9800\\\"}]'}");
	assert_int_equal(readiness_port(s), 9095);
}

static void probe_avoids_a_metrics_port_that_a_mount_moves(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "ports", "{'GATEWAY_METRICS_PORT':'9800'}");
	served_configure(
		s, "mgw-deployment-configs", "{'mgwConfigMaps':'[{name: ports, asEnvVar: true}]'}");
	assert_int_equal(readiness_port(s), 9095);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(probe_avoids_a_metrics_port_that_the_api_moves),
		cmocka_unit_test(probe_avoids_a_metrics_port_that_the_administrator_moves),
		cmocka_unit_test(probe_avoids_a_metrics_port_that_a_mount_moves),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
