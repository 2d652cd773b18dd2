#include "api-svc/shared/hosts.h"

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "api-svc/stage/reports.h"
#include "lib/api/host_fields.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"

void hosts_fill(const struct inputs *in, struct pod *pod)
{
	const struct vec hosts = gateways_allowed_hosts(in);

	if (hosts.n > 0)
		pod_add_variable(pod, HOST_LIST_VARIABLE, host_list_write(in->arena, &hosts));
}

struct check hosts_check(const struct inputs *in)
{
	struct vec names = { 0 };

	vec_foreach (const struct host *, host, &in->api.listed_hosts)
		vec_add(in->arena, &names, arena_dup(in->arena, host->name));
	const char *refusal = gateways_hosts_refusal(in, &names);

	if (!refusal)
		return CHECK_NONE;
	return check_failed(in->arena, COND_HOSTS_SERVED, REASON_REF_NOT_PERMITTED, PATIENCE_NONE,
		"spec.hosts: %s", refusal);
}

/* Returns the list (struct host *) of a pod or a pod template. */
static struct vec pod_hosts(const struct inputs *in, const struct json *pod)
{
	const char *container = names_gateway_container(in->arena, in->name);
	const char *text = pod_variable(pod, container, HOST_LIST_VARIABLE);
	struct vec hosts;

	return text && host_list_read(in->arena, text, &hosts) ? hosts : (struct vec){ 0 };
}

/* Returns those of `hosts` at which a pod with this list serves members. */
static struct vec hosts_keep_served(
	struct arena *a, const struct vec *hosts, const struct vec *list)
{
	struct vec kept = { 0 };

	vec_foreach (struct host *, host, hosts) {
		const struct host *entry = host_list_find(list, host->name);

		if (entry && !entry->redirect_to)
			vec_add(a, &kept, host);
	}
	return kept;
}

const struct json *hosts_of_all_pods(struct plan *p, const struct inputs *in)
{
	const struct plan_apply *planned = plan_apply_find(p, KIND_DEPLOYMENT, in->name);
	const struct json *deployment =
		planned ? planned->body : inputs_own_child(in, KIND_DEPLOYMENT);
	const struct vec template = pod_hosts(in, json_path(deployment, "spec", "template", NULL));
	const struct vec wanted = hosts_keep_served(in->arena, &template, &template);
	const struct vec reports = reports_read(in->world);
	struct json *names = json_array(in->arena);
	struct vec common = wanted;

	vec_foreach (const struct report *, r, &reports) {
		const struct vec list = pod_hosts(in, r->pod);

		common = hosts_keep_served(in->arena, &common, &list);
	}
	if (common.n < wanted.n)
		plan_revisit(p, PLAN_POLL_S);
	vec_foreach (const struct host *, host, &common)
		json_add_str(in->arena, names, host->name);
	return common.n > 0 ? names : NULL;
}

const char *hosts_choose_for_urls(const struct inputs *in, const char *preferred)
{
	const struct vec hosts = gateways_allowed_hosts(in);
	const struct host *entry = host_list_find(&hosts, preferred);

	if (preferred)
		return entry && entry->redirect_to ? entry->redirect_to : preferred;
	vec_foreach (const struct host *, host, &hosts)
		if (!host->redirect_to && !host_is_wildcard(host->name))
			return host->name;
	return NULL;
}
