/* How long a gateway's pod accepts and drains, and the grace period that follows from both. */
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define LOCAL "{'operatorMode':'default','preserveClientAddress':'true'}"

static int64_t settled_grace_s(struct served *s)
{
	served_settle(s);
	return json_get_int(
		json_get(served_template(s), "spec"), "terminationGracePeriodSeconds", 0);
}

static void the_grace_period_and_sidecars_follow_drain_seconds(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_put(s, "TargetEndpoint", "pets",
		"'spec':{'mode':'sidecar','targetPort':8081,'deploy':{'dockerImage':'pets:1'}}");
	served_document(s, "v1", "x-wso2-production-endpoints: {urls: [pets]}");
	assert_int_equal(settled_grace_s(s), 40);
	served_spec(s, "{'drainSeconds':600}");
	assert_int_equal(settled_grace_s(s), 620);
	served_assert_has(s, served_template(s), "DRAIN_SECONDS\",\"value\":\"600\"");
	served_assert_has(s, served_template(s), "\"sleep\":{\"seconds\":605}");
}

static void a_pod_outlasts_the_health_checks_of_its_load_balancer(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "controller-config", LOCAL);
	assert_int_equal(settled_grace_s(s), 66);
	served_assert_has(s, served_template(s), "PRE_STOP_SECONDS\",\"value\":\"30\"");
	served_configure(s, "controller-config", "{'loadBalancerDelaySeconds':'90'}");
	assert_int_equal(settled_grace_s(s), 126);
	served_configure(s, "controller-config",
		"{'operatorMode':'clusterIP','preserveClientAddress':'false'}");
	assert_int_equal(settled_grace_s(s), 126);
	served_configure(s, "controller-config",
		"{'operatorMode':'default','loadBalancerDelaySeconds':null}");
	assert_int_equal(settled_grace_s(s), 40);
	served_configure(s, "controller-config", LOCAL);
	served_spec(s, "{'service':{'type':'ClusterIP'}}");
	assert_int_equal(settled_grace_s(s), 40);
	served_assert_lacks(s, served_template(s), "PRE_STOP");
}

static void variables_keep_their_effect(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "controller-config", LOCAL);
	served_spec(s, "{'drainSeconds':600,'environmentVariables':"
		       "['GATEWAY_PRE_STOP_SECONDS=10','GATEWAY_DRAIN_SECONDS=100']}");
	assert_int_equal(settled_grace_s(s), 126);
	served_says(s, "UnusedFields", "spec.drainSeconds: is ignored");
}

static void a_rollout_does_not_wait_for_long_streams(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'drainSeconds':600,'replicas':2}");
	served_settle(s);
	memory_put(&s->memory,
		arena_printf(a,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'old','deletionTimestamp':'%s',"
			"'deletionGracePeriodSeconds':620,'labels':{'app':'store','apim.wso2.com/gateway':'store'}},"
			"'status':{'containerStatuses':[{'name':'mgwstore','state':{'running':{}}}]}}",
			clock_rfc3339(a, s->memory.now_ms + 620000)));
	served_put(s, "Deployment", "store",
		"'status':{'availableReplicas':2,'conditions':[{'type':'Progressing',"
		"'reason':'NewReplicaSetAvailable','message':'ReplicaSet store-abc'}]}");
	served_reconcile_after(s, 40);
	served_says(s, "Reconciling", "True Draining");
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "absent");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_grace_period_and_sidecars_follow_drain_seconds),
		cmocka_unit_test(a_pod_outlasts_the_health_checks_of_its_load_balancer),
		cmocka_unit_test(variables_keep_their_effect),
		cmocka_unit_test(a_rollout_does_not_wait_for_long_streams),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
