#include "api-svc/aspects.h"

#include "api-svc/expose/backend_tls.h"
#include "api-svc/expose/claims.h"
#include "api-svc/expose/expose.h"
#include "api-svc/expose/health_check.h"
#include "api-svc/expose/member_routes.h"
#include "api-svc/expose/reach.h"
#include "api-svc/follow/follow.h"
#include "api-svc/image/history.h"
#include "api-svc/image/pull_secret.h"
#include "api-svc/image/request.h"
#include "api-svc/image/unpulled.h"
#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/backend_services.h"
#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/document_cleanup.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/hook_scripts.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/membership.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/pod/backend_certificates.h"
#include "api-svc/pod/backend_logins.h"
#include "api-svc/pod/client_cas.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/deny_lists.h"
#include "api-svc/pod/host_certificates.h"
#include "api-svc/pod/host_routing.h"
#include "api-svc/pod/mounts.h"
#include "api-svc/pod/shutdown.h"
#include "api-svc/pod/telemetry.h"
#include "api-svc/pod/variables.h"
#include "api-svc/portal/live_list.h"
#include "api-svc/portal/plans.h"
#include "api-svc/portal/portal.h"
#include "api-svc/portal/scopes.h"
#include "api-svc/rollout/backend_wait.h"
#include "api-svc/rollout/member.h"
#include "api-svc/rollout/member_hosts.h"
#include "api-svc/rollout/move.h"
#include "api-svc/rollout/orphans.h"
#include "api-svc/rollout/policy_update.h"
#include "api-svc/rollout/refresh.h"
#include "api-svc/rollout/rollout.h"
#include "api-svc/rollout/served_securities.h"
#include "api-svc/rollout/stage_secret.h"
#include "api-svc/rollout/volume_sync.h"
#include "api-svc/shared/hosts.h"
#include "api-svc/shared/members.h"
#include "api-svc/shared/packs.h"
#include "api-svc/shared/pods.h"
#include "api-svc/shared/state.h"
#include "api-svc/shared/used_securities.h"
#include "api-svc/stage/consumer_plans.h"
#include "api-svc/stage/retired_plans.h"
#include "api-svc/stage/tiers.h"
#include "api-svc/status/backend_pods.h"
#include "api-svc/status/expiry.h"
#include "api-svc/status/foreign_services.h"
#include "api-svc/status/issuer_keys.h"
#include "api-svc/status/pending_keys.h"
#include "api-svc/status/policy_status.h"
#include "api-svc/status/shared_plans.h"
#include "api-svc/validate/configuration.h"
#include "api-svc/validate/isolation.h"
#include "api-svc/validate/member.h"
#include "api-svc/validate/namesake.h"
#include "api-svc/workload/acme.h"
#include "api-svc/workload/balancer.h"
#include "api-svc/workload/networkpolicy.h"
#include "api-svc/workload/peers.h"
#include "api-svc/workload/port80.h"
#include "api-svc/workload/sizing.h"
#include "api-svc/workload/target_endpoints.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

/* The objects that have an aspect. */
enum scope {
	OF_DEDICATED = 1 << 0, /* an API with its own pods */
	OF_MEMBER = 1 << 1,
	OF_SHARED_GATEWAY = 1 << 2,
	OF_API = OF_DEDICATED | OF_MEMBER,
	OF_PODS = OF_DEDICATED | OF_SHARED_GATEWAY,
	OF_ALL = OF_API | OF_PODS,
};

/* One part of a gateway. Each function may be NULL. */
struct aspect {
	enum scope scope;
	void (*read)(struct inputs *in); /* as far as the world goes, in every round */
	void (*need)(const struct inputs *in, struct needs *n);
	void (*apply)(struct plan *p, const struct inputs *in); /* only if the inputs are valid */
	void (*fill)(const struct inputs *in, struct pod *pod);
	struct check (*check)(const struct inputs *in);
	/* rolled_out: no pod or build of an earlier state remains. */
	void (*finish)(struct plan *p, const struct inputs *in, bool rolled_out);
};

/* A row may use what the rows above it have read. The order is also that of a pod's volumes and
 * variables: another one rolls every gateway. */
/* clang-format off */
static const struct aspect aspects[] = {
	{ OF_ALL, .read = configuration_read, .need = configuration_need, .fill = configuration_fill },
	{ OF_ALL, .read = gateways_read, .need = gateways_need, .finish = member_report_unfit },
	{ OF_DEDICATED, .read = move_validate },
	{ OF_ALL, .read = namesake_read, .need = namesake_need },
	{ OF_PODS, .read = sizing_read, .apply = sizing_apply, .fill = sizing_fill },
	{ OF_API, .read = history_read, .need = history_need, .finish = history_record },
	{ OF_API, .read = follow_read, .need = follow_need },
	{ OF_ALL, .read = api_policies_read, .need = api_policies_need },
	{ OF_API, .check = member_counters_check, .finish = policy_status_record },
	{ OF_API, .read = definitions_read, .need = definitions_need },
	{ OF_API, .need = documents_need, .finish = documents_apply },
	{ OF_API, .read = securities_read, .need = securities_need, .finish = securities_record },
	{ OF_ALL, .check = expiry_check, .finish = expiry_record },
	{ OF_API, .need = issuers_need, .check = issuers_check, .finish = issuers_record },
	{ OF_API, .check = pending_keys_check },
	{ OF_API, .need = credentials_need, .fill = credentials_fill, .finish = credentials_apply },
	{ OF_API, .need = membership_need, .finish = membership_finish },
	{ OF_API, .read = served_securities_read, .need = deny_lists_need, .finish = deny_lists_apply },
	{ OF_API, .read = tiers_read, .need = tiers_need, .check = tiers_check },
	{ OF_API, .read = retired_plans_read },
	{ OF_API, .check = consumer_plans_check },
	{ OF_API, .read = plans_read, .need = plans_need },
	{ OF_API, .need = shared_plans_need, .check = shared_plans_check },
	{ OF_API, .read = scopes_read },
	{ OF_API, .read = targets_read, .need = targets_need, .fill = targets_fill, .check = backends_check },
	{ OF_ALL, .read = mounts_validate, .need = mounts_need, .apply = mounts_apply, .fill = mounts_fill,
	  .check = mounts_check, .finish = mounts_finish },
	{ OF_PODS, .read = balancer_validate },
	{ OF_PODS, .read = port80_validate, .fill = port80_fill },
	{ OF_PODS, .read = acme_validate, .fill = acme_fill, .check = acme_check },
	{ OF_ALL, .finish = acme_finish },
	{ OF_ALL, .read = isolation_check },
	{ OF_ALL, .read = variables_read },
	{ OF_PODS, .read = shutdown_read, .fill = shutdown_fill },
	{ OF_ALL, .read = logins_read, .need = logins_need, .fill = logins_fill },
	{ OF_API, .read = client_cas_read, .need = client_cas_need, .fill = client_cas_mount, .check = client_cas_check },
	{ OF_ALL, .read = backend_tls_read, .need = backend_tls_need, .fill = backend_tls_fill, .finish = backend_tls_apply },
	{ OF_ALL, .read = certificates_read, .need = certificates_need, .fill = certificates_fill },
	{ OF_API, .read = scripts_find, .need = scripts_need },
	{ OF_PODS, .read = telemetry_validate, .need = telemetry_need, .apply = telemetry_apply, .fill = telemetry_fill,
	  .finish = telemetry_delete_unused },
	{ OF_ALL, .need = portal_need, .fill = portal_fill },
	{ OF_PODS, .fill = live_list_fill },
	{ OF_PODS, .read = peers_validate, .need = peers_need, .apply = peers_apply, .fill = peers_fill },
	{ OF_API, .need = request_need },
	{ OF_ALL, .need = pull_secret_need, .finish = pull_secret_apply },
	{ OF_ALL, .need = rollout_need },
	{ OF_ALL, .need = unpulled_need, .check = unpulled_check },
	{ OF_API, .need = stage_secret_need, .finish = stage_secret_delete_unused },
	{ OF_API, .need = policy_update_need, .finish = policy_update_finish },
	{ OF_API, .need = refresh_need },
	{ OF_API, .read = member_routes_read, .need = expose_need, .check = reach_policy_check, .finish = expose_update_claims },
	{ OF_API, .check = claims_nesting_check },
	{ OF_API, .need = health_check_need, .apply = health_check_apply },
	{ OF_PODS, .read = foreign_services_read, .need = foreign_services_need, .check = foreign_services_check },
	{ OF_API, .need = backend_services_need, .check = backend_services_check, .finish = backend_services_record },
	{ OF_ALL, .need = host_routing_need, .fill = host_routing_fill },
	{ OF_API, .need = backend_pods_need, .finish = backend_pods_report },
	{ OF_PODS, .apply = networkpolicy_apply },
	{ OF_SHARED_GATEWAY, .fill = hosts_fill, .check = hosts_check },
	{ OF_SHARED_GATEWAY, .read = host_certificates_read, .need = host_certificates_need,
	  .fill = host_certificates_fill, .check = host_certificates_check },
	{ OF_ALL, .read = volumes_read, .need = volumes_need, .finish = volumes_record },
	{ OF_MEMBER, .read = member_validate, .need = move_need },
	{ OF_MEMBER, .read = member_hosts_read, .check = member_hosts_check },
	{ OF_SHARED_GATEWAY, .read = shared_pods_read, .need = state_need },
	{ OF_SHARED_GATEWAY, .need = packs_need },
	{ OF_SHARED_GATEWAY, .need = members_need },
	{ OF_SHARED_GATEWAY, .need = used_securities_need },
	{ OF_ALL, .need = orphans_need }, /* last, so that an input is not taken for a child */
};
/* clang-format on */

static bool aspect_applies(const struct aspect *aspect, const struct inputs *in)
{
	if (in->is_shared_gateway)
		return aspect->scope & OF_SHARED_GATEWAY;
	return aspect->scope & (in->api.shared_gateway ? OF_MEMBER : OF_DEDICATED);
}

void aspects_read(struct inputs *in)
{
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)
		if (aspects[i].read && aspect_applies(&aspects[i], in))
			aspects[i].read(in);
}

void aspects_need(const struct inputs *in, struct needs *n)
{
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)
		if (aspects[i].need && aspect_applies(&aspects[i], in))
			aspects[i].need(in, n);
}

void aspects_apply(struct plan *p, const struct inputs *in)
{
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)
		if (aspects[i].apply && aspect_applies(&aspects[i], in))
			aspects[i].apply(p, in);
}

void aspects_fill(const struct inputs *in, struct pod *pod)
{
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)
		if (aspects[i].fill && aspect_applies(&aspects[i], in))
			aspects[i].fill(in, pod);
}

void aspects_check(struct plan *p, const struct inputs *in)
{
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)
		if (aspects[i].check && aspect_applies(&aspects[i], in))
			plan_check(p, aspects[i].check(in));
}

void aspects_finish(struct plan *p, const struct inputs *in, bool rolled_out)
{
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)
		if (aspects[i].finish && aspect_applies(&aspects[i], in))
			aspects[i].finish(p, in, rolled_out);
}
