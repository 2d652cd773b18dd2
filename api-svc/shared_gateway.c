#include "api-svc/shared_gateway.h"

#include "api-svc/aspects.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/pod.h"
#include "api-svc/rollout/rollout.h"
#include "api-svc/rollout/runtime_update.h"
#include "api-svc/shared/access.h"
#include "api-svc/shared/members.h"
#include "api-svc/shared/packs.h"
#include "api-svc/shared/pod_reports.h"
#include "api-svc/shared/pods.h"
#include "api-svc/shared/releases.h"
#include "api-svc/shared/state.h"
#include "api-svc/status/accepted.h"
#include "api-svc/workload/peers.h"
#include "api-svc/workload/workload.h"
#include "lib/api/name.h"
#include "lib/json/json.h"
#include "lib/plan/accept.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"

/* Packs whatever else is wrong, because a pack may take access away. */
static void members_pack(struct plan *p, const struct inputs *in)
{
	const struct vec members = members_read(in);
	struct packs releases = packs_read(in, PACK_RELEASE);
	struct packs access = packs_read(in, PACK_ACCESS);

	releases_pack(p, in, &members, &releases);
	shared_pods_settle(p, in, &releases.at[0]);
	state_apply(p, in, &members, access_pack(p, in, &members, &access));
	pod_reports_record_memory(p, in);
	packs_apply(p, in, &releases, &access);
}

void shared_gateway_reconcile(struct plan *p, const struct inputs *in)
{
	const bool is_deployed = inputs_are_valid(in) && in->conf.deploy;

	inputs_add_checks(p, in);
	if (is_deployed) {
		struct pod pod;

		aspects_apply(p, in);
		workload_pod(in, &pod);
		aspects_fill(in, &pod);
		shared_pods_apply(p, in, &pod);
	}
	runtime_update_apply(p, in);
	aspects_check(p, in);
	if (!rollout_is_starting(p))
		plan_check(p, shared_pods_check(in));
	rollout_add_checks(p, in, CHECK_NONE);
	const bool is_programmed = plan_check_get(p, COND_PROGRAMMED)->state == CHECK_OK;

	if (is_programmed)
		plan_check(p, peers_check(in));
	aspects_finish(p, in, is_deployed && is_programmed);
	if (name_is_service(in->name))
		members_pack(p, in);
	json_set_int(p->arena, p->status, "replicas", in->api.replicas);
	plan_readiness(p);
	plan_warn_configuration(p, &in->conf_findings);
}
