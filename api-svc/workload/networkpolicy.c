#include "api-svc/workload/networkpolicy.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/workload/workload.h"
#include "gateway/core/contract/setting.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

/* The label of namespaces whose pods may read metrics. */
#define LABEL_MONITORING "apim.wso2.com/monitoring"

/* Opens the metrics port to monitoring, and to api-svc, which reads the gateway's state there. */
static struct json *metrics_rule(const struct inputs *in)
{
	return json_format(in->arena,
		"{'ports':[{'protocol':'TCP','port':%d}],'from':["
		"{'namespaceSelector':{'matchLabels':{'" LABEL_MONITORING "':'true'}}},"
		"{'namespaceSelector':{'matchLabels':{'kubernetes.io/metadata.name':%s}},"
		"'podSelector':{'matchLabels':{'app.kubernetes.io/name':'api-svc'}}}]}",
		GATEWAY_METRICS_PORT, in->world->system_ns);
}

/* Returns a name with a suffix, because a team may have its own policy with the API's name. */
const char *networkpolicy_name(const struct inputs *in)
{
	return arena_printf(in->arena, "%s-mgw", in->name);
}

static struct json *traffic_rule(const struct inputs *in)
{
	struct json *ports = json_format(in->arena,
		"[{'protocol':'TCP','port':%l},{'protocol':'TCP','port':%l}]", in->conf.https_port,
		in->conf.http_port);

	if (in->api.redirects_http)
		json_add(ports, json_format(in->arena, "{'protocol':'TCP','port':%d}",
					SETTING_REDIRECT_PORT));
	return json_format(in->arena, "{'ports':%j}", ports);
}

/* Builds a policy with three rules: the ports for callers are open to everyone, the metrics port
 * is restricted by metrics_rule, and UDP is open between the gateway's own replicas. */
static struct json *policy_manifest(const struct inputs *in)
{
	const struct json *pods =
		json_format(in->arena, "{'matchLabels':{'" LABEL_GATEWAY "':%s}}", in->name);

	return json_format(in->arena,
		"{'apiVersion':'networking.k8s.io/v1','kind':'NetworkPolicy','metadata':{'name':%s},"
		"'spec':{'podSelector':%j,'policyTypes':['Ingress'],'ingress':[%j,%j,"
		"{'ports':[{'protocol':'UDP'}],'from':[{'podSelector':%j}]}]}}",
		networkpolicy_name(in), pods, traffic_rule(in), metrics_rule(in), pods);
}

void networkpolicy_apply(struct plan *p, const struct inputs *in)
{
	struct child recorded;

	if (in->conf.network_policies && in->conf.deploy)
		plan_apply(p, policy_manifest(in), 0);
	else if (world_child(p->world, KIND_NETWORK_POLICY, networkpolicy_name(in), &recorded))
		plan_delete(p, (struct ref){ KIND_NETWORK_POLICY, in->ns, networkpolicy_name(in) },
			NULL);
}
