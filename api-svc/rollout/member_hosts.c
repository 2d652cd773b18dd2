#include "api-svc/rollout/member_hosts.h"

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/stage/footprint.h"
#include "api-svc/stage/stage.h"
#include "lib/api/host_fields.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static struct vec accepted_hosts(const struct inputs *in, const struct json *offer)
{
	const struct stage accepted = stage_of_data(in->arena, json_get(offer, "data"), false);

	return footprint_read(in->arena, &accepted).paths.hosts;
}

/* Returns the new hosts (const char *) that allowedHosts permits. A refused host is left out,
 * because it must not hold back the others. */
static struct vec new_hosts(const struct inputs *in)
{
	const struct vec accepted = accepted_hosts(in, gateways_secret(in, in->api.shared_gateway));
	struct vec hosts = { 0 };

	vec_foreach (char *, name, &in->api.hosts)
		if (!vec_has_str(&accepted, name) && gateways_host_is_allowed(in, name))
			vec_add(in->arena, &hosts, name);
	return hosts;
}

/* Refuses an edit that would exchange the API's present hosts for refused ones only. */
static void all_refused_check(struct inputs *in)
{
	const struct vec accepted = accepted_hosts(in, gateways_secret(in, in->api.shared_gateway));

	vec_foreach (const char *, name, &in->api.hosts)
		if (vec_has_str(&accepted, name) || gateways_host_is_allowed(in, name))
			return;
	inputs_problem(in, PROBLEM_UNRESOLVED, REASON_REF_NOT_PERMITTED, "spec.hosts: %s",
		gateways_hosts_refusal(in, &in->api.hosts));
}

void member_hosts_read(struct inputs *in)
{
	const char *gateway = in->api.shared_gateway;
	/* The present spec counts, because one apply may add a host to the gateway and to the API.
	 */
	const struct json *object = world_get(in->world, KIND_SHARED_GATEWAY, in->ns, gateway);
	struct findings ignored = { .arena = in->arena };

	if (in->api.hosts.n == 0 || !object)
		return;
	const struct vec list = host_list_decode(in->arena, json_get(object, "spec"), &ignored);
	const struct vec hosts = new_hosts(in);

	all_refused_check(in);
	vec_foreach (const char *, name, &hosts) {
		const char *obstacle = host_list_obstacle(in->arena, &list, name, gateway);

		if (obstacle)
			inputs_problem(in, PROBLEM_UNRESOLVED, REASON_HOST_NOT_FOUND,
				"spec.hosts: %s", obstacle);
	}
}

struct check member_hosts_wait_check(const struct inputs *in)
{
	const char *gateway = in->api.shared_gateway;
	const struct json *served = gateways_state(in, gateway).hosts;
	const struct vec hosts = new_hosts(in);

	vec_foreach (const char *, name, &hosts)
		if (!json_has_str(served, name))
			return check_progressing(in->arena, COND_PROGRAMMED,
				REASON_SHARED_GATEWAY_NOT_READY,
				"waiting until all pods of SharedGateway \"%s\" list %s; see kubectl get sharedgateway -n %s %s",
				gateway, name, in->ns, gateway);
	return CHECK_NONE;
}

struct check member_hosts_check(const struct inputs *in)
{
	const char *gateway = in->api.shared_gateway;
	const struct vec accepted = accepted_hosts(in, gateways_secret(in, gateway));

	if (accepted.n == 0 || !world_get(in->world, KIND_SHARED_GATEWAY, in->ns, gateway))
		return CHECK_NONE;
	const struct vec list = gateways_spec(in, gateway).listed_hosts;

	vec_foreach (const char *, name, &in->api.hosts) {
		const char *obstacle = host_list_obstacle(in->arena, &list, name, gateway);

		if (!vec_has_str(&accepted, name))
			continue;
		if (!gateways_host_is_allowed(in, name))
			return check_failed(in->arena, COND_HOSTS_SERVED, REASON_REF_NOT_PERMITTED,
				PATIENCE_NONE, "spec.hosts: %s",
				gateways_hosts_refusal(in, &in->api.hosts));
		if (obstacle)
			return check_failed(in->arena, COND_HOSTS_SERVED, REASON_HOST_NOT_FOUND,
				PATIENCE_PRUNE, "spec.hosts: %s", obstacle);
	}
	return CHECK_NONE;
}

const char *member_hosts_choose_for_urls(
	const struct inputs *in, const char *gateway, const struct json *offer)
{
	const struct json *served = gateways_state(in, gateway).hosts;
	const struct vec hosts = accepted_hosts(in, offer);

	vec_foreach (const char *, name, &hosts)
		if (!host_is_wildcard(name) && json_has_str(served, name))
			return name;
	return hosts.n > 0 ? arena_printf(in->arena, "%s.%s.svc", in->name, in->ns) : NULL;
}
