#include "api-svc/reconcile.h"

#include "api-svc/expose/expose.h"
#include "api-svc/expose/foreign_services.h"
#include "api-svc/expose/networkpolicy.h"
#include "api-svc/image/build.h"
#include "api-svc/image/history.h"
#include "api-svc/inputs/configuration.h"
#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/document_cleanup.h"
#include "api-svc/inputs/hook_scripts.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/isolation.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/inputs/target_endpoints.h"
#include "api-svc/inputs/tiers.h"
#include "api-svc/inputs/variables.h"
#include "api-svc/inputs/warnings.h"
#include "api-svc/pod/backend_certificates.h"
#include "api-svc/pod/backend_logins.h"
#include "api-svc/pod/client_cas.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/mounts.h"
#include "api-svc/pod/peers.h"
#include "api-svc/pod/pod.h"
#include "api-svc/pod/sizing.h"
#include "api-svc/pod/stage.h"
#include "api-svc/pod/telemetry.h"
#include "api-svc/pod/workload.h"
#include "api-svc/portal/portal.h"
#include "api-svc/rollout/backend_wait.h"
#include "api-svc/rollout/rollout.h"
#include "api-svc/rollout/volume_sync.h"
#include "api-svc/status/cloudevents.h"
#include "api-svc/status/expiry.h"
#include "api-svc/status/issuer_keys.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/accept.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static const char *const required[] = { COND_ACCEPTED, COND_RESOLVED_REFS, COND_BUILT,
	COND_PROGRAMMED, NULL };

enum {
	DAY_S = 24 * 60 * 60,
};

static const char *const announced[] = { COND_ACCEPTED, COND_RESOLVED_REFS, COND_BUILT,
	COND_PROGRAMMED, COND_READY, COND_POLICIES_RESOLVED, COND_CONFIGURATION_VALID,
	COND_UNUSED_FIELDS, COND_BACKENDS_READY, COND_KEYS_AVAILABLE, NULL };

/* One part of a gateway. Each function may be NULL. */
struct aspect {
	void (*read)(struct inputs *in); /* as far as the world goes, in every round */
	void (*need)(const struct inputs *in, struct needs *n);
	void (*apply)(struct plan *p, const struct inputs *in); /* only if the inputs are valid */
	void (*fill)(const struct inputs *in, struct pod *pod);
	void (*judge)(struct plan *p, const struct inputs *in); /* sets conditions */
	/* rolled_out: no pod or build of an earlier state remains. */
	void (*finish)(struct plan *p, const struct inputs *in, bool rolled_out);
};

/* A row may use what the rows above it have read. The order is also that of a pod's volumes and
 * variables: another one rolls every gateway. */
/* clang-format off */
static const struct aspect aspects[] = {
	{ .read = configuration_read, .need = configuration_need, .fill = configuration_fill },
	{ .read = sizing_read, .apply = sizing_apply, .fill = sizing_fill },
	{ .read = history_read, .need = history_need, .finish = history_record },
	{ .read = definitions_read, .need = definitions_need, .judge = warnings_judge },
	{ .need = documents_need, .finish = documents_apply },
	{ .read = securities_read, .need = securities_need, .judge = expiry_judge, .finish = securities_record },
	{ .need = issuers_need, .judge = issuers_judge },
	{ .need = credentials_need, .fill = credentials_fill, .finish = credentials_apply },
	{ .read = tiers_read, .need = tiers_need, .judge = tiers_judge },
	{ .read = targets_read, .need = targets_need, .fill = targets_fill, .judge = backends_judge },
	{ .read = mounts_check, .need = mounts_need, .apply = mounts_apply, .fill = mounts_fill,
	  .judge = mounts_judge, .finish = mounts_finish },
	{ .read = isolation_check },
	{ .read = variables_read },
	{ .read = logins_read, .need = logins_need, .fill = logins_fill },
	{ .read = clients_read, .need = clients_need, .fill = clients_fill, .judge = clients_judge },
	{ .read = certificates_read, .need = certificates_need, .fill = certificates_fill },
	{ .read = scripts_find, .need = scripts_need },
	{ .read = telemetry_check, .need = telemetry_need, .apply = telemetry_apply, .fill = telemetry_fill,
	  .finish = telemetry_delete_unused },
	{ .need = portal_need, .fill = portal_fill },
	{ .read = peers_check, .need = peers_need, .apply = peers_apply, .fill = peers_fill,
	  .finish = peers_await },
	{ .need = build_need, .judge = build_follow },
	{ .need = rollout_need, .judge = rollout_judge },
	{ .need = expose_need },
	{ .read = foreign_services_read, .need = foreign_services_need, .judge = foreign_services_check },
	{ .apply = networkpolicy_apply },
	{ .read = volumes_read, .need = volumes_need, .finish = volumes_record },
};
/* clang-format on */

#define ASPECTS_CALL(function, ...)                                                                \
	for (size_t i = 0; i < ARRAY_LEN(aspects); i++)                                            \
	aspects[i].function ? aspects[i].function(__VA_ARGS__) : (void)0

static void inputs_read(const struct world *w, struct inputs *ret)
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

	if (!w->root)
		documents_need_orphans(w, n);
	if (is_gone(w))
		return;
	inputs_read(w, &in);
	ASPECTS_CALL(need, &in, n);
}

/* The stream keeps the last wake of each deleted API, and a consumer that was created anew gets
 * them all again. */
static bool is_news(const struct world *w)
{
	return w->woken_s == 0 || w->now_s - w->woken_s < DAY_S;
}

/* Owner references take the children along; what is left is to say so, to have a build in hand
 * stopped, and to delete the documents that apictl created. */
static void say_goodbye(struct plan *p)
{
	plan_publish(p, SUBJECT_BUILD_REQUEST, "the API is gone");
	if (p->world->root)
		return;
	if (is_news(p->world))
		plan_cloud_event(p, "deploy.removed", json_object(p->arena));
	documents_delete_orphans(p);
}

static bool is_true(const struct plan *p, const char *type)
{
	const struct condition *c = plan_condition_get(p, type);

	return c && str_eq(c->status, "True");
}

static void judge_inputs(struct plan *p, const struct inputs *in)
{
	const struct problem invalid = inputs_problems(in, PROBLEM_INVALID);
	struct problem refs = inputs_problems(in, PROBLEM_UNRESOLVED);
	const bool fields_are_valid = plan_accept(p, &in->findings);

	if (fields_are_valid && invalid.reason)
		plan_condition(p, COND_ACCEPTED, "False", invalid.reason, "%s", invalid.message);
	else if (fields_are_valid && !in->scanned)
		plan_condition(p, COND_ACCEPTED, "Unknown", REASON_BLOCKED,
			"waiting for OpenAPI documents; see condition " COND_RESOLVED_REFS);
	else if (str_eq(plan_condition_get(p, COND_ACCEPTED)->reason, REASON_VALID))
		plan_condition(
			p, COND_ACCEPTED, "True", REASON_VALID, "fields and documents are valid");
	if (!refs.reason)
		refs = inputs_problems(in, PROBLEM_TOLERATED);
	if (refs.reason)
		plan_condition(p, COND_RESOLVED_REFS, "False", refs.reason, "%s", refs.message);
	else
		plan_condition(p, COND_RESOLVED_REFS, "True", REASON_RESOLVED,
			"all referenced objects exist");
}

static void blocked(struct plan *p)
{
	plan_condition(p, COND_BUILT, "Unknown", REASON_BLOCKED, "waiting for %s",
		is_true(p, COND_ACCEPTED) ? COND_RESOLVED_REFS : COND_ACCEPTED);
}

/* What Ready does not count, though it keeps callers from the present edit. A pending address is
 * not among it: many clusters assign none. */
static const struct condition *hindrance(const struct plan *p, const struct inputs *in)
{
	static const char *const types[] = { COND_EXPOSED, COND_CERTIFICATES_VALID,
		COND_POLICIES_RESOLVED, COND_KEYS_AVAILABLE, COND_BACKENDS_READY,
		COND_CONFIGURATION_VALID, COND_REPLICAS_AVAILABLE };

	for (size_t i = 0; i < ARRAY_LEN(types); i++) {
		const struct condition *c = plan_condition_get(p, types[i]);

		if (c && str_eq(c->status, "False") && !str_eq(c->reason, REASON_ADDRESS_PENDING))
			return c;
	}
	return history_holds_edits(in) ? plan_condition_get(p, COND_ROLLED_BACK) : NULL;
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
	const char *revision = NULL;
	struct inputs in;

	if (is_gone(w)) {
		say_goodbye(p);
		return true;
	}
	inputs_read(w, &in);
	if (inputs_are_valid(&in))
		build_compile(&in, &build);
	judge_inputs(p, &in);
	if (inputs_are_valid(&in)) {
		ASPECTS_CALL(apply, p, &in);
		build_decide(p, &in, &build, &image);
	} else {
		blocked(p);
	}
	if (image.ref && in.conf.deploy) {
		struct pod pod;

		workload_pod(&in, &pod);
		revision = stage_revision(&in, &build, &image);
		stage_fill(&in, &build, revision, &pod);
		ASPECTS_CALL(fill, &in, &pod);
		rollout_apply(p, &in, &image, &pod);
	}
	ASPECTS_CALL(judge, p, &in);
	securities_warn(p, &in, build.contract);
	set_status(p, &in, &image);
	stage_record(p, is_true(p, COND_PROGRAMMED) ? revision : NULL);
	ASPECTS_CALL(finish, p, &in, revision && is_true(p, COND_PROGRAMMED));
	plan_summarize(p, required);
	plan_qualify_ready(p, hindrance(p, &in));
	list_in_portal(p, &in, &build, &image);
	plan_announce(p, announced);
	plan_warn_configuration(p, &in.conf_findings);
	cloudevents_publish(p, &in, build.contract);
	return true;
}

void api_preview(const struct world *w, struct plan *p, struct preview *ret)
{
	struct build build = { .image = NULL };
	struct inputs in;

	inputs_read(w, &in);
	if (inputs_are_valid(&in))
		build_compile(&in, &build);
	judge_inputs(p, &in);
	ret->contract = inputs_are_valid(&in) ? build.contract : NULL;
	if (!ret->contract)
		return;
	ASPECTS_CALL(apply, p, &in);
	workload_pod(&in, &ret->pod);
	ASPECTS_CALL(fill, &in, &ret->pod);
	credentials_apply(p, &in, false);
	tiers_judge(p, &in);
}
