/* Pods read their settings from a Secret, which holds the accepted stage and at most one
 * "candidate" that is offered to them (stage_secret.h). Each pod reports the "revision" (the id of
 * a stage) that it serves or refuses. This file decides when a policy update becomes the candidate,
 * and derives the condition PolicyApplied from the reports. policy_stage.c builds the update. */
#include "api-svc/rollout/policy_update.h"

#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "api-svc/rollout/stage_secret.h"
#include "api-svc/stage/policy_stage.h"
#include "api-svc/stage/reports.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	RECHECK_SOON_S = 1,
};

static const struct json *secret_get(const struct inputs *in, const char *name)
{
	return world_get(in->world, KIND_SECRET, in->ns, name);
}

void policy_update_need(const struct inputs *in, struct needs *n)
{
	const struct vec names = stage_secret_names(in);

	policy_stage_need(in, n);
	if (!api_policies_govern(in))
		return;
	vec_foreach (const char *, name, &names)
		policy_stage_need_securities(in, secret_get(in, name), n);
	if (inputs_are_unsettled(in))
		reports_need(in, n);
}

static bool candidate_has_state(const struct json *secret, const char *state)
{
	return str_eq(meta_annotation(secret, ANNOTATION_CANDIDATE), state);
}

/* ---- offering ---- */

/* Offers a policy update in place of a refused edit. A Secret has only one candidate, so the update
 * gets one turn, and then the edit is offered again, because the cause of its refusal may pass. */
struct check policy_update_overtake(
	struct plan *p, const struct inputs *in, const char *name, const struct stage *wanted)
{
	const struct json *secret = secret_get(in, name);
	const struct stage newest = stage_of_secret(in, secret);
	const char *replaced = meta_annotation(secret, ANNOTATION_REPLACES);
	const bool is_refused = candidate_has_state(secret, "refused");
	/* The update's turn begins when the pods refuse the wanted stage, and lasts while the
	 * update is offered in its place. */
	const bool may_begin = is_refused && str_eq(newest.revision, wanted->revision);
	const bool has_begun =
		!is_refused && newest.is_policy_update && str_eq(replaced, wanted->revision);
	struct stage update;

	if ((!may_begin && !has_begun) ||
		policy_stage_make(in, secret, &update) != POLICY_STAGE_CHANGED)
		return CHECK_NONE;
	if (str_eq(replaced, update.revision) || str_eq(update.text, wanted->text))
		return CHECK_NONE; /* the pods have refused this update, too */
	const struct check offered = stage_secret_apply(p, in, name, &update);

	return check_again(
		check_failed(in->arena, COND_PROGRAMMED, REASON_REVISION_REFUSED, PATIENCE_NONE,
			"the gateway refuses the edit, and is loading the APIPolicies without it; see its log, and correct or undo the edit"),
		offered.state == CHECK_PROGRESSING ? offered.recheck_s : RECHECK_SOON_S);
}

static bool secret_has_pods(const struct inputs *in, const char *name)
{
	const struct vec reports = reports_read(in->world);

	vec_foreach (const struct report *, r, &reports)
		if (str_eq(r->secret, name))
			return true;
	return false;
}

/* Offers a policy update through one Secret if its pods need it, and schedules the next check. */
static void secret_update(struct plan *p, const struct inputs *in, const char *name)
{
	const struct json *secret = secret_get(in, name);
	const bool is_updating = stage_of_secret(in, secret).is_policy_update;
	enum policy_stage_result result;
	struct stage update;

	/* The pods first complete a valid edit that they are loading. */
	if (!is_updating && candidate_has_state(secret, "offered") &&
		stage_secret_is_live(in, name)) {
		plan_revisit(p, PLAN_POLL_S);
		return;
	}
	result = policy_stage_make(in, secret, &update);
	/* If a policy's edit is undone during an update, the accepted stage is current again. Offer
	 * it, because some pods may already have loaded the update. */
	if (result == POLICY_STAGE_CHANGED || (result == POLICY_STAGE_CURRENT && is_updating)) {
		const struct check offered = stage_secret_apply(p, in, name, &update);

		plan_revisit(p, offered.type ? offered.recheck_s : RECHECK_SOON_S);
	}
}

void policy_update_apply(struct plan *p, const struct inputs *in)
{
	const struct vec names = stage_secret_names(in);

	vec_foreach (const char *, name, &names) {
		const bool may_need_update =
			api_policies_govern(in) ||
			stage_of_secret(in, secret_get(in, name)).is_policy_update;

		if (may_need_update && !plan_apply_find(p, KIND_SECRET, name) &&
			secret_has_pods(in, name))
			secret_update(p, in, name);
	}
}

/* ---- dependencies ---- */

/* Returns a Secret as it is once the plan is carried out, or NULL. */
static const struct json *resulting_secret(
	const struct plan *p, const struct inputs *in, const char *name)
{
	const struct plan_apply *written = plan_apply_find(p, KIND_SECRET, name);

	vec_foreach (const struct plan_delete *, d, &p->deletes)
		if (ref_eq(d->ref, (struct ref){ KIND_SECRET, in->ns, name }))
			return NULL;
	return written ? written->body : secret_get(in, name);
}

static bool needs_eq(const struct needs *x, const struct needs *y)
{
	if (x->refs.n != y->refs.n)
		return false;
	vec_foreach (const struct need *, need, &x->refs)
		if (!ref_eq(need->ref, ((const struct need *)y->refs.at[need_i])->ref))
			return false;
	return true;
}

void policy_update_finish(struct plan *p, const struct inputs *in, bool rolled_out)
{
	const struct vec names = stage_secret_names(in);
	struct needs before = { .arena = p->arena };
	struct needs after = { .arena = p->arena };

	if (!rolled_out || !api_policies_govern(in))
		return;
	vec_foreach (const char *, name, &names) {
		policy_stage_need_securities(in, secret_get(in, name), &before);
		if (api_policies_names(in) || json_get(p->status, STATUS_POLICY_HASH))
			policy_stage_need_securities(in, resulting_secret(p, in, name), &after);
	}
	if (!needs_eq(&before, &after))
		plan_requeue(p, 1);
}

/* ---- condition PolicyApplied ---- */

bool pod_weakens_limits(const struct inputs *in, const struct json *pod)
{
	const struct json *gateway =
		pod_member(pod, "containers", names_gateway_container(in->arena, in->name));

	json_foreach (e, json_get(gateway, "env"))
		if (api_policies_correct_variable(
			    in, json_get_str(e, "name"), json_get_str(e, "value")))
			return true;
	return false;
}

/* Returns whether one pod serves, is loading or refuses the present policies, or CHECK_NONE if that
 * is unknown. */
static struct check pod_check(const struct plan *p, const struct inputs *in, const struct report *r)
{
	const struct json *secret = secret_get(in, r->secret);
	const struct plan_apply *written = plan_apply_find(p, KIND_SECRET, r->secret);
	const struct json *refusal = json_get(r->body, "refused");
	const char *why = json_get_str(refusal, "message");
	struct stage update;
	const enum policy_stage_result result = policy_stage_make(in, secret, &update);
	const bool is_updating = stage_of_secret(in, secret).is_policy_update ||
				 (written && stage_of_secret(in, written->body).is_policy_update);

	if (result == POLICY_STAGE_IMPOSSIBLE)
		return CHECK_NONE;
	if (result == POLICY_STAGE_CURRENT && !is_updating)
		return check_ok(in->arena, COND_POLICY_APPLIED, REASON_APPLIED, "%s", "");
	/* The policies reach the pod in a policy update, or else with an ordinary edit. */
	const bool is_refused = is_updating
					? str_eq(json_get_str(refusal, "revision"), update.revision)
					: candidate_has_state(secret, "refused");

	if (is_refused)
		return check_failed(in->arena, COND_POLICY_APPLIED, REASON_REVISION_REFUSED,
			PATIENCE_NONE,
			"the gateway refuses the present APIPolicies and keeps its last settings: %.600s",
			why ? why : "see its log");
	if (!is_updating || r->error)
		return CHECK_NONE;
	return check_progressing(in->arena, COND_POLICY_APPLIED, REASON_PROGRESSING,
		"the gateway's pods are loading the APIPolicies into their last settings");
}

struct check policy_update_check(const struct plan *p, const struct inputs *in)
{
	const struct vec reports = reports_read(in->world);
	struct check worst = CHECK_NONE;

	if (!api_policies_govern(in))
		return CHECK_NONE;
	vec_foreach (const struct report *, r, &reports) {
		if (!r->is_ready || report_lacks_member(r))
			continue;
		/* Only a rollout can update a pod that has its settings in the pod template. */
		if (!r->secret || pod_weakens_limits(in, r->pod))
			return CHECK_NONE;
		const struct check c = pod_check(p, in, r);

		if (!c.type)
			return CHECK_NONE;
		worst = check_worse(worst, c);
	}
	return worst;
}
