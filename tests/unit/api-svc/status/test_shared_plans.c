/* The warnings about plans with countTogether. */
#include "api-svc/workload/metrics.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define CONDITION "SharedPlansAtRisk"
#define STORED "\ngateway_quota_store_up 1\ngateway_quota_shared_counters "

static const char *metrics;

static bool pods_report(struct world *w, struct err *err UNUSED)
{
	if (metrics_urls(w).n > 0)
		w->observed = json_format(w->arena, "{'metrics':[%s]}", metrics);
	return true;
}

static void pod_put(struct served *s, int number, const char *gateway)
{
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Pod','metadata':{'namespace':'shop','name':'p%d','labels':{'apim.wso2.com/replica':'true',"
			"'apim.wso2.com/gateway':'%s'}},'status':{'podIP':'192.0.2.%d','conditions':[{'type':'Ready','status':'True'}]}}",
			number, gateway, number));
}

static void plan_put(struct served *s, const char *more)
{
	served_put(s, "ConfigMap", "policy-configmap-callers",
		arena_printf(s->arena,
			"'data':{'policies.yaml':'subscriptionPolicies: [{pro: {count: 5, unitTime: 1, timeUnit: month, %s}}]'}",
			more));
}

static struct served *offering_pro(struct arena *a, const char *more)
{
	static struct service service;
	struct served *s = served_new(a);

	service = *s->rt.service;
	service.observe = pods_report;
	s->rt.service = &service;
	metrics = STORED "10000\n";
	plan_put(s, more);
	served_spec(s, "{'portal':{'plans':[{'name':'pro'}]}}");
	served_settle(s);
	pod_put(s, 1, "store");
	served_reconcile(s);
	served_says(s, "Ready", "True");
	return s;
}

static void a_gateway_without_the_store_is_reported_until_it_has_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = offering_pro(a, "countTogether: true");

	served_says(s, CONDITION, "absent");
	assert_int_equal(json_get_int(served_status(s, "requeue"), "intervalSeconds", 0), 300);
	metrics = "\ngateway_quota_store_up 0\n";
	served_reconcile_after(s, 300);
	served_says(s, CONDITION, "True CountsAlone: the gateway counts plan \"pro\" alone");
	served_says(s, CONDITION, "cannot store counts");
	served_says(s, "Ready", "True");
	served_assert_has(s, served_status(s, "problem"), "alone");
	metrics = "\ngateway_requests_in_flight 0\n";
	served_reconcile_after(s, 30);
	served_says(s, CONDITION, "lack Secret \"mgw-replicas\"");
	metrics = STORED "0\n";
	served_reconcile_after(s, 30);
	served_says(s, CONDITION, "absent");
}

static void a_namespace_beyond_the_stated_size_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = offering_pro(a, "countTogether: true");

	for (int i = 2; i <= 20; i++)
		pod_put(s, i, "other");
	served_reconcile_after(s, 300);
	served_says(s, CONDITION, "absent");
	pod_put(s, 21, "other");
	served_reconcile_after(s, 300);
	served_says(s, CONDITION, "True TooManyPods: the namespace has 21 gateway pods");
	metrics = STORED "10001\n";
	served_reconcile_after(s, 30);
	served_says(s, CONDITION, "True TooManyCounters");
	plan_put(s, "countTogether: false");
	served_reconcile_after(s, 30);
	served_says(s, CONDITION, "absent");
}

static void an_api_without_cost_gets_a_shared_plan_with_its_cost(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = offering_pro(a, "countTogether: true, cost: {limit: 77}");

	assert_non_null(strstr(served_stage(s), "\"cost\":{\"limit\":77}"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_gateway_without_the_store_is_reported_until_it_has_it),
		cmocka_unit_test(a_namespace_beyond_the_stated_size_is_reported),
		cmocka_unit_test(an_api_without_cost_gets_a_shared_plan_with_its_cost),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
