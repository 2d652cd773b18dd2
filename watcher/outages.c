#include "watcher/outages.h"

#include "lib/api/gateway_pod.h"
#include "lib/api/object.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "watcher/graph.h"

#define PORTAL_DEPLOYMENT "wso2/wso2apim" /* as in deploy/api-portal/portal.yaml */

void outages_read_deployment(struct node *n, const struct json *deployment)
{
	n->outage = OUTAGE_NONE;
	if (meta_deleting(deployment) ||
		json_get_int(json_get(deployment, "status"), "availableReplicas", 0) > 0)
		return;
	if (meta_label(deployment, LABEL_GATEWAY))
		n->outage = OUTAGE_GATEWAY;
	else if (str_eq(n->key, PORTAL_DEPLOYMENT))
		n->outage = OUTAGE_PORTAL;
}

/* The label is not called "namespace", because Prometheus gives that name to the watcher's own
 * namespace. The names of Kubernetes objects need no escapes. */
static void object_sample_add(struct str *text, const char *metric, const struct node *n)
{
	str_addf(text, "%s{kind=\"%s\",object_namespace=\"%.*s\",name=\"%s\"} 1\n", metric,
		kind_info(n->kind)->kind, (int)n->ns_len, n->key, node_name(n));
}

static void deployments_export(const struct index *ix, struct str *text)
{
	bool is_portal_down = false;

	for (const struct node *n = ix->nodes[KIND_DEPLOYMENT]; n; n = n->hh.next) {
		if (n->present && n->outage == OUTAGE_GATEWAY)
			object_sample_add(text, "apim_watcher_gateway_down", n);
		if (n->present && n->outage == OUTAGE_PORTAL)
			is_portal_down = true;
	}
	str_addf(text, "apim_watcher_portal_down %d\n", is_portal_down);
}

static void problems_export(const struct index *ix, struct str *text)
{
	size_t n_notices = 0;

	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		for (const struct node *n = ix->nodes[kind]; n; n = n->hh.next) {
			if (!n->present || !n->root || !n->root->has_problem)
				continue;
			if (n->root->has_failure)
				object_sample_add(text, "apim_watcher_object_failing", n);
			else
				n_notices++;
		}
	str_addf(text, "apim_watcher_notices %zu\n", n_notices);
}

void outages_export(const struct index *ix, struct str *text)
{
	deployments_export(ix, text);
	problems_export(ix, text);
}
