#include "api-svc/reconcile.h"

#include "api-svc/expose/backend_tls.h"
#include "api-svc/expose/expose.h"
#include "api-svc/expose/health_check.h"
#include "api-svc/follow/follow.h"
#include "api-svc/image/build.h"
#include "api-svc/image/history.h"
#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/backend_services.h"
#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/document_cleanup.h"
#include "api-svc/inputs/hook_scripts.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/inputs/warnings.h"
#include "api-svc/pod/backend_certificates.h"
#include "api-svc/pod/backend_logins.h"
#include "api-svc/pod/client_cas.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/deny_lists.h"
#include "api-svc/pod/mounts.h"
#include "api-svc/pod/pod.h"
#include "api-svc/pod/shutdown.h"
#include "api-svc/pod/telemetry.h"
#include "api-svc/pod/variables.h"
#include "api-svc/portal/plans.h"
#include "api-svc/portal/portal.h"
#include "api-svc/rollout/backend_wait.h"
#include "api-svc/rollout/orphans.h"
#include "api-svc/rollout/policy_update.h"
#include "api-svc/rollout/refresh.h"
#include "api-svc/rollout/rollout.h"
#include "api-svc/rollout/stage_secret.h"
#include "api-svc/rollout/volume_sync.h"
#include "api-svc/stage/stage.h"
#include "api-svc/stage/tiers.h"
#include "api-svc/status/backend_pods.h"
#include "api-svc/status/cloudevents.h"
#include "api-svc/status/expiry.h"
#include "api-svc/status/foreign_services.h"
#include "api-svc/status/issuer_keys.h"
#include "api-svc/status/old_gateway.h"
#include "api-svc/status/policy_status.h"
#include "api-svc/status/summary.h"
#include "api-svc/validate/configuration.h"
#include "api-svc/validate/isolation.h"
#include "api-svc/workload/balancer.h"
#include "api-svc/workload/networkpolicy.h"
#include "api-svc/workload/peers.h"
#include "api-svc/workload/sizing.h"
#include "api-svc/workload/target_endpoints.h"
#include "api-svc/workload/workload.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/accept.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	DAY_S = 24 * 60 * 60,
};

/* One part of a gateway. Each function may be NULL. */
struct aspect {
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
	{ .read = configuration_read, .need = configuration_need, .fill = configuration_fill },
	{ .read = sizing_read, .apply = sizing_apply, .fill = sizing_fill },
	{ .read = history_read, .need = history_need, .check = history_check, .finish = history_record },
	{ .read = follow_read, .need = follow_need },
	{ .read = api_policies_read, .need = api_policies_need, .finish = policy_status_record },
	{ .read = definitions_read, .need = definitions_need, .check = warnings_check },
	{ .need = documents_need, .finish = documents_apply },
	{ .read = securities_read, .need = securities_need, .check = expiry_check, .finish = securities_record },
	{ .need = issuers_need, .check = issuers_check, .finish = issuers_record },
	{ .need = credentials_need, .fill = credentials_fill, .finish = credentials_apply },
	{ .need = deny_lists_need, .check = old_gateway_check, .finish = deny_lists_apply },
	{ .read = tiers_read, .need = tiers_need, .check = tiers_check },
	{ .read = plans_read, .need = plans_need },
	{ .read = targets_read, .need = targets_need, .fill = targets_fill, .check = backends_check },
	{ .read = mounts_validate, .need = mounts_need, .apply = mounts_apply, .fill = mounts_fill,
	  .check = mounts_check, .finish = mounts_finish },
	{ .read = balancer_validate },
	{ .read = isolation_check },
	{ .read = variables_read },
	{ .read = shutdown_read, .fill = shutdown_fill },
	{ .read = logins_read, .need = logins_need, .fill = logins_fill },
	{ .read = client_cas_read, .need = client_cas_need, .fill = client_cas_mount, .check = client_cas_check },
	{ .read = backend_tls_read, .need = backend_tls_need, .fill = backend_tls_fill, .finish = backend_tls_apply },
	{ .read = certificates_read, .need = certificates_need, .fill = certificates_fill },
	{ .read = scripts_find, .need = scripts_need },
	{ .read = telemetry_validate, .need = telemetry_need, .apply = telemetry_apply, .fill = telemetry_fill,
	  .finish = telemetry_delete_unused },
	{ .need = portal_need, .fill = portal_fill },
	{ .read = peers_validate, .need = peers_need, .apply = peers_apply, .fill = peers_fill },
	{ .need = build_need },
	{ .need = rollout_need },
	{ .need = stage_secret_need, .finish = stage_secret_delete_unused },
	{ .need = policy_update_need },
	{ .need = refresh_need },
	{ .need = expose_need },
	{ .need = health_check_need, .apply = health_check_apply },
	{ .read = foreign_services_read, .need = foreign_services_need, .check = foreign_services_check },
	{ .need = backend_services_need, .check = backend_services_check, .finish = backend_services_record },
	{ .need = backend_pods_need, .finish = backend_pods_report },
	{ .apply = networkpolicy_apply },
	{ .read = volumes_read, .need = volumes_need, .finish = volumes_record },
	{ .need = orphans_need }, /* last, so that an input is not taken for a child */
};
/* clang-format on */

#define ASPECTS_CALL(function, ...)                                                                \
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)                                            \
	aspects[i].function ? aspects[i].function(__VA_ARGS__) : (void)0

void api_inputs_read(const struct world *w, struct inputs *ret)
{
	*ret = (struct inputs){
		.world = w, .arena = w->arena, .ns = w->root_ref.ns, .name = w->root_ref.name
	};
	ASPECTS_CALL(read, ret);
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
	if (!w->root)
		documents_need_orphans(w, n);
	if (is_gone(w))
		return;
	api_inputs_read(w, &in);
	ASPECTS_CALL(need, &in, n);
}

/* The stream keeps the last change event of each deleted API, and a consumer that was created anew
 * gets them all again. */
static bool deletion_is_recent(const struct world *w)
{
	return w->published_s == 0 || w->now_s - w->published_s < DAY_S;
}

/* Owner references take the children along; what is left is to say so, to have a build in hand
 * stopped, and to delete the documents that apictl created. */
static void reconcile_deleted(struct plan *p)
{
	plan_publish(p, SUBJECT_BUILD_REQUEST, "the API is gone");
	if (p->world->root)
		return;
	if (deletion_is_recent(p->world))
		plan_cloud_event(p, "deploy.removed", json_object(p->arena));
	documents_delete_orphans(p);
}

static bool is_programmed(const struct plan *p)
{
	return plan_check_get(p, COND_PROGRAMMED)->state == CHECK_OK;
}

static struct check fields_and_documents_check(const struct inputs *in)
{
	const struct check fields = accepted_check(in->arena, &in->findings);
	const struct problem invalid = inputs_problems(in, PROBLEM_INVALID);

	if (fields.state != CHECK_OK)
		return fields;
	if (invalid.reason)
		return check_failed(in->arena, COND_ACCEPTED, invalid.reason, PATIENCE_NONE, "%s",
			invalid.message);
	if (!in->scanned)
		return check_progressing(in->arena, COND_ACCEPTED, REASON_BLOCKED,
			"waiting for OpenAPI documents; see condition " COND_RESOLVED_REFS);
	if (!str_eq(fields.reason, REASON_VALID))
		return fields;
	return check_ok(in->arena, COND_ACCEPTED, REASON_VALID, "fields and documents are valid");
}

static struct check refs_check(const struct inputs *in)
{
	struct problem refs = inputs_problems(in, PROBLEM_UNRESOLVED);

	if (!refs.reason)
		refs = inputs_problems(in, PROBLEM_TOLERATED);
	if (refs.reason)
		return unresolved_check(in->world, refs.reason, refs.message);
	return check_ok(
		in->arena, COND_RESOLVED_REFS, REASON_RESOLVED, "all referenced objects exist");
}

static void inputs_add_checks(struct plan *p, const struct inputs *in)
{
	plan_check(p, fields_and_documents_check(in));
	plan_check(p, unused_fields_check(p->arena, &in->findings));
	plan_check(p, refs_check(in));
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
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)
		if (aspects[i].check)
			plan_check(p, aspects[i].check(in));
	rollout_add_checks(p, in, staged);
	plan_check(p, securities_check(in, build->contract));
	plan_check(p, securities_default_check(in, build->contract));
	plan_check(p, build->known_faults);
	plan_check(p, history_edits_check(in));
	if (is_programmed(p))
		plan_check(p, peers_check(in));
}

static void set_status(struct plan *p, const struct inputs *in, const struct image *image)
{
	build_record(p, in, p->refusal ? &(struct image){ .ref = NULL } : image);
	json_set_str(p->arena, p->status, "mode", mode_name(in->mode));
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

bool api_reconcile(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	struct image image = { .ref = NULL };
	struct build build = { .image = NULL };
	struct check staged = CHECK_NONE;
	const char *revision = NULL;
	struct inputs in;

	if (w->is_key_check) {
		issuers_recheck(p);
		return true;
	}
	if (is_gone(w)) {
		reconcile_deleted(p);
		return true;
	}
	api_inputs_read(w, &in);
	plan_inherit_labels(p, in.conf.inherited_labels);
	follow_apply(p, &in);
	if (inputs_are_valid(&in))
		build_compile(&in, &build);
	plans_check_credentials(&in, build.contract);
	inputs_add_checks(p, &in);
	if (inputs_are_valid(&in)) {
		ASPECTS_CALL(apply, p, &in);
		plan_check(p, build_decide(p, &in, &build, &image));
	} else {
		plan_check(p, blocked_build_check(p));
	}
	if (image.ref && in.conf.deploy) {
		const struct stage stage = stage_make(&in, &build, &image);
		struct pod pod;

		workload_pod(&in, &pod);
		revision = stage.revision;
		stage_fill(&in, &build, &image, &pod);
		ASPECTS_CALL(fill, &in, &pod);
		staged = rollout_apply(p, &in, &image, &stage, &pod);
	} else if (in.conf.deploy && inputs_are_valid(&in) &&
		   plan_check_get(p, COND_BUILT)->state == CHECK_PROGRESSING) {
		rollout_prepare(p, &in);
	}
	policy_update_apply(p, &in);
	build_follow(p, &in);
	gateway_add_checks(p, &in, &build, staged);
	set_status(p, &in, &image);
	stage_record(p, is_programmed(p) ? revision : NULL);
	ASPECTS_CALL(finish, p, &in, revision && is_programmed(p));
	summary_record(p, build.contract, revision && is_programmed(p));
	list_in_portal(p, &in, &build, &image);
	plan_readiness(p);
	plan_warn_configuration(p, &in.conf_findings);
	cloudevents_publish(p, &in, build.contract);
	return true;
}

void api_preview(const struct world *w, struct plan *p, struct preview *ret)
{
	struct build build = { .image = NULL };
	struct inputs in;

	api_inputs_read(w, &in);
	if (inputs_are_valid(&in))
		build_compile(&in, &build);
	if (in.api.from_service && in.n_documents == 0)
		inputs_problem(&in, PROBLEM_UNRESOLVED, REASON_DEFINITION_NOT_FOUND,
			"spec.definition.fromService needs a cluster; save the service's document beside the manifest");
	inputs_add_checks(p, &in);
	ret->contract = inputs_are_valid(&in) ? build.contract : NULL;
	if (!ret->contract)
		return;
	ASPECTS_CALL(apply, p, &in);
	workload_pod(&in, &ret->pod);
	ASPECTS_CALL(fill, &in, &ret->pod);
	credentials_apply(p, &in, false);
	deny_lists_apply(p, &in, false);
	backend_tls_apply(p, &in, false);
	plan_check(p, tiers_check(&in));
}
