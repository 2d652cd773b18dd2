/* What api-svc concludes from the metrics of a gateway's pods. */
#include "api-svc/workload/metrics.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static int replicas_here;
static size_t scraped;

static bool pods_report(struct world *w, struct err *err UNUSED)
{
	const struct vec urls = metrics_urls(w);
	struct json *pods = json_array(w->arena);

	for (size_t i = 0; i < urls.n; i++)
		json_add_str(w->arena, pods,
			arena_printf(w->arena, "\ngateway_limit_replicas{state=\"here\"} %d\n",
				i + 1 < urls.n ? 2 : replicas_here));
	scraped = urls.n;
	w->observed = urls.n > 0 ? json_format(w->arena, "{'metrics':%j}", pods) : NULL;
	return true;
}

/* A rollout has just ended with two ready pods, and the second one has not met the first. */
static struct served *two_new_pods(struct arena *a)
{
	static struct service service;
	struct served *s = served_new(a);

	service = *s->rt.service;
	service.observe = pods_report;
	s->rt.service = &service;
	replicas_here = 1;
	for (int i = 1; i <= 2; i++)
		memory_put(&s->memory,
			arena_printf(a,
				"{'kind':'Pod','metadata':{'namespace':'shop','name':'p%d','labels':{'app':'store',"
				"'apim.wso2.com/gateway':'store'}},'status':{'podIP':'192.0.2.%d','conditions':"
				"[{'type':'Ready','status':'True','lastTransitionTime':'%s'}]}}",
				i, i, clock_rfc3339(a, s->memory.now_ms)));
	served_spec(s, "{'replicas':2}");
	served_settle(s);
	served_put(s, "Deployment", "store",
		"'status':{'observedGeneration':1000,'replicas':2,'updatedReplicas':2,'availableReplicas':2,"
		"'conditions':[{'type':'Progressing','reason':'NewReplicaSetAvailable'}]}");
	served_reconcile(s);
	return s;
}

static void new_replicas_are_awaited_until_they_share_their_limits(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = two_new_pods(a);

	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "True ReplicasJoining");
	replicas_here = 2;
	served_reconcile_after(s, 1);
	served_says(s, "Reconciling", "absent");
	served_reconcile_after(s, 1);
	assert_int_equal(scraped, 0);
}

static void replicas_that_never_meet_are_awaited_for_a_minute(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = two_new_pods(a);

	served_reconcile_after(s, 50);
	served_says(s, "Reconciling", "True ReplicasJoining");
	served_reconcile_after(s, 10);
	served_says(s, "Reconciling", "absent");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(new_replicas_are_awaited_until_they_share_their_limits),
		cmocka_unit_test(replicas_that_never_meet_are_awaited_for_a_minute),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
