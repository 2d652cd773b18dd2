#include "api-svc/reconcile.h"

#include "api-svc/aspects.h"
#include "api-svc/expose/backend_tls.h"
#include "api-svc/expose/claim_records.h"
#include "api-svc/follow/follow.h"
#include "api-svc/image/build.h"
#include "api-svc/image/choice.h"
#include "api-svc/image/history.h"
#include "api-svc/image/request.h"
#include "api-svc/inputs/document_cleanup.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/inputs/warnings.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/deny_lists.h"
#include "api-svc/portal/plans.h"
#include "api-svc/portal/portal.h"
#include "api-svc/rollout/accepted_revision.h"
#include "api-svc/rollout/member.h"
#include "api-svc/rollout/move.h"
#include "api-svc/rollout/policy_update.h"
#include "api-svc/rollout/rollout.h"
#include "api-svc/rollout/runtime_update.h"
#include "api-svc/rollout/stage_secret.h"
#include "api-svc/shared_gateway.h"
#include "api-svc/stage/consumer_plans.h"
#include "api-svc/stage/release.h"
#include "api-svc/stage/stage.h"
#include "api-svc/stage/tiers.h"
#include "api-svc/status/accepted.h"
#include "api-svc/status/cloudevents.h"
#include "api-svc/status/issuer_keys.h"
#include "api-svc/status/summary.h"
#include "api-svc/validate/member.h"
#include "api-svc/workload/peers.h"
#include "api-svc/workload/workload.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/plan/accept.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	DAY_S = 24 * 60 * 60,
};

void api_inputs_read(const struct world *w, struct inputs *ret)
{
	*ret = (struct inputs){
		.world = w,
		.arena = w->arena,
		.ns = w->root_ref.ns,
		.name = w->root_ref.name,
		.is_shared_gateway = w->root_ref.kind == KIND_SHARED_GATEWAY,
	};
	aspects_read(ret);
}

static bool is_gone(const struct world *w)
{
	return !w->root || meta_deleting(w->root);
}

void api_needs(const struct world *w, struct needs *n)
{
	struct inputs in;

	if (w->is_key_check) {
		issuers_recheck_need(w, n);
		return;
	}
	if (!w->root && w->root_ref.kind == KIND_API) {
		documents_need_orphans(w, n);
		claim_records_need_deleted(w, n);
	}
	if (is_gone(w))
		return;
	api_inputs_read(w, &in);
	aspects_need(&in, n);
}

/* The stream keeps the last change event of each deleted API, and a consumer that was created anew
 * gets them all again. */
static bool deletion_is_recent(const struct world *w)
{
	return w->published_s == 0 || w->now_s - w->published_s < DAY_S;
}

/* Owner references take the children along; what is left is to say so, to have a build in hand
 * stopped, to delete the documents that apictl created, and to release the base paths. */
static void reconcile_deleted(struct plan *p)
{
	plan_publish(p, SUBJECT_BUILD_REQUEST, "the API is gone");
	if (p->world->root)
		return;
	if (deletion_is_recent(p->world))
		plan_cloud_event(p, "deploy.removed", json_object(p->arena));
	documents_delete_orphans(p);
	claim_records_release_deleted(p);
}

static bool is_programmed(const struct plan *p)
{
	return plan_check_get(p, COND_PROGRAMMED)->state == CHECK_OK;
}

static struct check blocked_build_check(const struct plan *p)
{
	return check_progressing(p->arena, COND_BUILT, REASON_BLOCKED, "waiting for %s",
		plan_check_get(p, COND_ACCEPTED)->state == CHECK_OK ? COND_RESOLVED_REFS
								    : COND_ACCEPTED);
}

static void gateway_add_checks(
	struct plan *p, const struct inputs *in, const struct build *build, struct check staged)
{
	plan_check(p, warnings_check(in, build->is_compiled ? &build->diagnostics : NULL));
	aspects_check(p, in);
	rollout_add_checks(p, in, staged);
	plan_check(p, securities_check(in, build->contract));
	plan_check(p, securities_default_check(in, build->contract));
	history_add_checks(p, in, inputs_are_valid(in) && is_programmed(p));
	if (is_programmed(p))
		plan_check(p, peers_check(in));
}

static void set_status(struct plan *p, const struct inputs *in, const struct build *build,
	const struct image *image)
{
	image_record(p, in, build, p->refusal ? &(struct image){ .ref = NULL } : image);
	json_set_str(p->arena, p->status, "mode", mode_name(in->mode));
	if (!in->api.shared_gateway)
		json_set_int(p->arena, p->status, "replicas", in->api.replicas);
}

static void list_in_portal(struct plan *p, const struct inputs *in, const struct build *build,
	const struct image *image)
{
	portal_apply(p, in,
		&(struct portal_stage){ .is_valid = inputs_are_valid(in),
			.is_built = image->ref != NULL,
			.digest = image->digest,
			.contract = build->contract });
}

static void compile(struct inputs *in, struct build *ret)
{
	if (!inputs_are_valid(in))
		return;
	const bool is_accepted = revision_is_accepted(in);

	if (is_accepted || consumer_plans_check_edit(in))
		build_compile(in, is_accepted, ret);
	if (in->api.shared_gateway && ret->contract)
		member_validate_build(in, ret);
}

/* Hands the built API to the gateway that it wants. Returns the result of stage_secret_apply. */
static struct check deploy(struct plan *p, const struct inputs *in, const struct build *build,
	const struct image *image, struct stage *ret)
{
	struct pod pod;

	if (in->api.shared_gateway) {
		*ret = release_make(in, build);
		return member_apply(p, in, ret);
	}
	*ret = stage_make(in, build, image);
	workload_pod(in, &pod);
	stage_fill(in, build, image, &pod);
	aspects_fill(in, &pod);
	return rollout_apply(p, in, image, ret, &pod);
}

static struct build reconcile_api(struct plan *p, struct inputs *in)
{
	struct image image = { .ref = NULL };
	struct build build = { .image = NULL };
	struct stage stage = { .revision = NULL };
	struct check staged = CHECK_NONE;

	follow_apply(p, in);
	compile(in, &build);
	plans_check_credentials(in, build.contract);
	inputs_add_checks(p, in);
	if (inputs_are_valid(in)) {
		aspects_apply(p, in);
		plan_check(p, image_choose(p, in, &build, &image));
	} else {
		plan_check(p, blocked_build_check(p));
	}
	if (image.ref && in->conf.deploy)
		staged = deploy(p, in, &build, &image, &stage);
	else if (in->conf.deploy && inputs_are_valid(in) &&
		 plan_check_get(p, COND_BUILT)->state == CHECK_PROGRESSING)
		rollout_prepare(p, in);
	runtime_update_apply(p, in);
	policy_update_apply(p, in);
	request_follow(p, in);
	gateway_add_checks(p, in, &build, staged);
	set_status(p, in, &build, &image);
	const bool has_one_gateway = move_finish(p, in);
	const bool rolled_out = stage.revision && is_programmed(p) && has_one_gateway;

	stage_record(p, is_programmed(p) && move_has_switched(p, in) ? stage.revision : NULL);
	aspects_finish(p, in, rolled_out);
	summary_record(p, build.contract, rolled_out);
	list_in_portal(p, in, &build, &image);
	plan_check(p, move_check(p, in));
	plan_readiness(p);
	plan_warn_configuration(p, &in->conf_findings);
	cloudevents_publish(p, in, build.contract, stage.text);
	return build;
}

void api_reconcile_existing(struct plan *p, struct inputs *ret_inputs, struct build *ret_build)
{
	*ret_build = (struct build){ .contract = NULL };
	api_inputs_read(p->world, ret_inputs);
	plan_inherit_labels(p, ret_inputs->conf.inherited_labels);
	if (ret_inputs->is_shared_gateway)
		shared_gateway_reconcile(p, ret_inputs);
	else
		*ret_build = reconcile_api(p, ret_inputs);
}

bool api_reconcile(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	struct build build;
	struct inputs in;

	if (w->is_key_check) {
		issuers_recheck(p);
		return true;
	}
	if (is_gone(w)) {
		if (w->root_ref.kind == KIND_API)
			reconcile_deleted(p);
		else /* builder-svc cleans up a namespace without gateways */
			plan_publish_msg(p, SUBJECT_BUILD_REQUEST,
				(struct msg){ .ref = { KIND_API, w->root_ref.ns, w->root_ref.name },
					.cause = "the SharedGateway is gone" });
		return true;
	}
	api_reconcile_existing(p, &in, &build);
	return true;
}

void api_preview(const struct world *w, struct plan *p, struct preview *ret)
{
	struct build build = { .image = NULL };
	struct inputs in;

	api_inputs_read(w, &in);
	in.is_on_laptop = true;
	if (!in.is_shared_gateway)
		compile(&in, &build);
	if (in.api.from_service && in.n_documents == 0)
		inputs_problem(&in, PROBLEM_UNRESOLVED, REASON_DEFINITION_NOT_FOUND,
			"spec.definition.fromService needs a cluster; save the service's document beside the manifest");
	inputs_add_checks(p, &in);
	ret->contract = inputs_are_valid(&in) ? build.contract : NULL;
	if (!ret->contract)
		return;
	aspects_apply(p, &in);
	workload_pod(&in, &ret->pod);
	aspects_fill(&in, &ret->pod);
	credentials_apply(p, &in, false);
	deny_lists_apply(p, &in, false);
	backend_tls_apply(p, &in, false);
	plan_check(p, tiers_check(&in));
}
