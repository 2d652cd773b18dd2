#include "api-svc/status/shared_plans.h"

#include <stdlib.h>

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/workload/metrics.h"
#include "api-svc/workload/peers.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define GATEWAY_PODS LABEL_REPLICA "=true"

enum {
	/* The size that bench/bus/run.sh measures. The bus's traffic grows with the square of the
	 * pods. */
	MAX_PODS = 20,
	MAX_COUNTERS = 10000,

	RECHECK_S = 300,
	RECHECK_SOON_S = 30, /* while the condition is set, or the pods could not be asked yet */
};

static bool plan_is_shared(const struct inputs *in, const char *name)
{
	const struct policy *p =
		in->policies ? policies_get(in->policies, POLICY_SUBSCRIPTION, name) : NULL;

	return p && p->counting == POLICY_COUNTS_TOGETHER;
}

/* Returns the name of a plan with countTogether that the API's callers have, or NULL. */
static const char *shared_plan_find(const struct inputs *in)
{
	vec_foreach (const struct api_plan *, plan, &in->api.portal.plans)
		if (plan_is_shared(in, plan->name))
			return plan->name;
	for (size_t i = 0; i < in->n_securities; i++)
		vec_foreach (const char *, plan, &in->securities[i].plans)
			if (plan_is_shared(in, plan))
				return plan;
	return NULL;
}

/* The pods of a SharedGateway have no metrics of a member until they serve it. */
static bool api_was_ready(const struct inputs *in)
{
	return str_eq(
		json_get_str(status_condition(in->world->root, COND_READY), "status"), "True");
}

void shared_plans_need(const struct inputs *in, struct needs *n)
{
	if (!shared_plan_find(in) || !gateways_have_started(in))
		return;
	metrics_need(in->world, n);
	need_recent_list(n, KIND_POD, in->ns, GATEWAY_PODS, NULL);
}

/* Returns the value of a series without labels, or -1 if the metrics lack it. */
static long series_value(const struct inputs *in, const char *metrics, const char *name)
{
	const char *start = arena_printf(in->arena, "\n%s ", name);
	const char *at = strstr(metrics, start);

	return at ? strtol(at + strlen(start), NULL, 10) : -1;
}

static struct check alone_check(const struct inputs *in, const char *plan, const char *remedy)
{
	return check_failed(in->arena, COND_SHARED_PLANS_AT_RISK, REASON_COUNTS_ALONE,
		PATIENCE_NONE,
		"the gateway counts plan \"%.253s\" alone, so its callers get the whole quota here and again at other gateways; %s",
		plan, remedy);
}

static struct check metrics_check(const struct inputs *in, const char *plan, const char *metrics)
{
	const long store_up = series_value(in, metrics, "gateway_quota_store_up");

	if (store_up < 0)
		return alone_check(in, plan,
			"its pods lack Secret \"" API_REPLICAS
			"\": see the condition ConfigurationValid of the gateway's API or SharedGateway");
	if (store_up == 0)
		return alone_check(in, plan,
			"it cannot store counts on the bus: see the lines of gateway-quotas in its log");
	if (series_value(in, metrics, "gateway_quota_shared_counters") > MAX_COUNTERS)
		return check_failed(in->arena, COND_SHARED_PLANS_AT_RISK, REASON_TOO_MANY_COUNTERS,
			PATIENCE_NONE,
			"the namespace's plans with countTogether have more than %d counters, and each gateway counts alone those that do not fit into the store; divide the customers among several namespaces",
			MAX_COUNTERS);
	return CHECK_NONE;
}

static struct check pods_check(const struct inputs *in, const char *plan)
{
	const size_t n = pods_ready(in->world, GATEWAY_PODS).n;

	if (n <= MAX_PODS)
		return CHECK_NONE;
	return check_failed(in->arena, COND_SHARED_PLANS_AT_RISK, REASON_TOO_MANY_PODS,
		PATIENCE_NONE,
		"the namespace has %zu gateway pods, and more than %d may share the counts of plan \"%.253s\" too slowly; move its APIs to a SharedGateway",
		n, MAX_PODS, plan);
}

struct check shared_plans_check(const struct inputs *in)
{
	const char *plan = shared_plan_find(in);
	const char *metrics = json_str(json_first(json_get(in->world->observed, "metrics")));

	if (!plan || !gateways_have_started(in))
		return CHECK_NONE;
	if (in->no_credentials)
		return alone_check(in, plan,
			"spec.image is from a repository whose images get no login for the bus: remove that field");
	struct check c = pods_check(in, plan);

	if (metrics && !api_was_ready(in))
		c = check_again(c, RECHECK_SOON_S);
	else if (metrics)
		c = check_worse(metrics_check(in, plan, metrics), c);
	return check_again(c, c.type ? RECHECK_SOON_S : RECHECK_S);
}
