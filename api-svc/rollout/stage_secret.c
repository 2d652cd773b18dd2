/* Each reconcile reads the Secret and the pods' reports into a struct trial, decides whether the
 * trial is still "open", and writes the Secret. While it is open, the wanted stage is stored as the
 * candidate. Afterwards it is stored as the accepted stage, with which new pods start.
 *
 * A "revision" identifies one version of the stage. A "policy update" is a stage in which only the
 * APIPolicies were replaced (policy_update.h). */
#include "api-svc/rollout/stage_secret.h"

#include <string.h>

#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/shutdown.h"
#include "api-svc/rollout/new_issuers.h"
#include "api-svc/rollout/refresh.h"
#include "api-svc/stage/reports.h"
#include "api-svc/stage/stage.h"
#include "api-svc/workload/workload.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/orphan.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define ANNOTATION_OFFERED "apim.wso2.com/offered-at"

/* On a member's Secret: no pod has confirmed the accepted stage. */
#define ANNOTATION_ASSUMED "apim.wso2.com/assumed"

#define PORT_REMEDY                                                                                \
	"allow namespace \"%s\" to reach port %d of the gateway's pods, in NetworkPolicies and without the mTLS of a service mesh"

enum {
	ASSUMED_POLL_S = 60,
};

/* The progress of delivering a stage (a gateway's settings) to the pods that mount one Secret. */
struct trial {
	const struct inputs *in;
	const char *name;
	const struct json *live; /* the Secret, or NULL if it is missing */
	const struct stage *wanted;
	const char *gateway;		   /* the SharedGateway that packs the Secret, or NULL */
	struct member_admission admission; /* of the stage, by that gateway */
	bool is_mounted; /* the live Deployment or a SharedGateway uses the Secret */
	bool is_written; /* the Secret has the wanted stage, as its newest one */
	bool is_refused; /* a pod has refused the stage, now or earlier */
	int64_t since_s; /* when the wanted stage was first offered */

	size_t n_pods;
	size_t n_ready;
	size_t n_serving;     /* ready pods that serve the stage */
	size_t n_unreachable; /* ready pods that could not be queried */
	bool has_stale_pod;   /* a ready pod reports another revision */
	struct vec awaited;   /* struct report *, the pods that neither serve nor refuse it */
	const struct report *refusing;	  /* the first pod that refuses it, or NULL */
	const struct report *unreachable; /* the first unreachable ready pod, or NULL */
};

/* ---- reading ---- */

static const struct json *secret_get(const struct inputs *in, const char *name)
{
	return world_get(in->world, KIND_SECRET, in->ns, name);
}

static bool secret_has(const struct json *secret, const char *entry)
{
	return json_path(secret, "data", entry, NULL) != NULL;
}

/* Returns the names of the API's stage Secrets. The live Deployment's is added separately, because
 * an interrupted reconcile may not have recorded it in the status. */
struct vec stage_secret_names(const struct inputs *in)
{
	const char *prefix = names_stage(in->arena, in->name, "");
	const char *live = stage_live_secret(in);
	struct vec names = { 0 };

	if (live)
		vec_add(in->arena, &names, arena_dup(in->arena, live));
	json_foreach (child, json_path(in->world->root, "status", "children", NULL)) {
		const char *name = json_get_str(child, "name");

		if (kind_by_name(json_get_str(child, "kind")) == KIND_SECRET && name &&
			str_starts(name, prefix) && !str_eq(name, live))
			vec_add(in->arena, &names, arena_dup(in->arena, name));
	}
	vec_foreach (const char *, gateway, &in->gateways.shared)
		vec_add(in->arena, &names, names_member(in->arena, in->name, gateway));
	return names;
}

void stage_secret_need(const struct inputs *in, struct needs *n)
{
	const struct vec names = stage_secret_names(in);

	vec_foreach (const char *, name, &names) {
		const struct json *secret = secret_get(in, name);
		const char *gateway = gateways_find_by_secret(in, name);

		need_kept_child(n, KIND_SECRET, in->ns, name);
		if (gateway && secret_has(secret, STAGE_CANDIDATE))
			need_child(n, KIND_SHARED_GATEWAY, in->ns, gateway); /* for its admission */
		if (stage_secret_is_live(in, name) &&
			(secret_has(secret, STAGE_CANDIDATE) ||
				secret_has(secret, STAGE_NEW_ISSUERS) ||
				meta_annotation(secret, ANNOTATION_ASSUMED)))
			reports_need(in, n);
	}
	/* A shared pod can be ready without serving this member. */
	if (in->gateways.shared.n > 0 && inputs_are_unsettled(in))
		reports_need(in, n);
}

/* Adds one pod's report to the counts of the trial. */
static void trial_count(struct trial *t, struct report *r)
{
	const char *served = json_get_str(r->body, "revision");
	const char *refused = json_get_str(json_get(r->body, "refused"), "revision");
	const bool serves = t->is_written && str_eq(served, t->wanted->revision);

	t->n_pods++;
	/* The unready pods of a stopped rollout get no calls, and must not veto what the others
	 * serve. */
	if (r->is_shared && !r->is_ready && refused)
		return;
	if (t->is_written && str_eq(refused, t->wanted->revision))
		t->refusing = t->refusing ? t->refusing : r;
	else if (!serves)
		vec_add(t->in->arena, &t->awaited, r);
	if (!r->is_ready)
		return;
	t->n_ready++;
	t->n_serving += serves;
	t->has_stale_pod |= (served && !serves) || report_lacks_member(r);
	/* Count the unreachable pods, and remember the first one for the message. */
	if (r->error && t->n_unreachable++ == 0)
		t->unreachable = r;
}

static struct trial trial_read(
	const struct inputs *in, const char *name, const struct stage *wanted)
{
	const struct json *live = secret_get(in, name);
	const struct stage newest = stage_of_secret(in, live);
	const struct vec reports = reports_read(in->world);
	struct trial t = { .in = in, .name = name, .live = live, .wanted = wanted };

	t.gateway = gateways_find_by_secret(in, name);
	t.admission =
		gateways_admission(world_get(in->world, KIND_SHARED_GATEWAY, in->ns, t.gateway),
			in->name, wanted->revision);
	t.is_mounted = stage_secret_is_live(in, name);
	t.is_written =
		str_eq(newest.revision, wanted->revision) && str_eq(newest.text, wanted->text);
	/* Take the start time from the Secret's annotation. A new stage starts now. */
	if (!t.is_written || !clock_parse(meta_annotation(live, ANNOTATION_OFFERED), &t.since_s))
		t.since_s = in->world->now_s;
	vec_foreach (struct report *, r, &reports)
		if (str_eq(r->secret, name))
			trial_count(&t, r);
	t.is_refused =
		t.refusing || t.admission.reason ||
		(t.is_written && str_eq(meta_annotation(live, ANNOTATION_CANDIDATE), "refused"));
	return t;
}

/* ---- deciding ---- */

static bool deployment_has_state(const struct trial *t, const char *state)
{
	const struct inputs *in = t->in;

	return t->is_mounted &&
	       str_eq(child_state(in->arena, KIND_DEPLOYMENT,
			      world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name)),
		       state);
}

/* Returns whether no pod is ready or expected to become ready with the accepted stage. A candidate
 * is then accepted without a trial, because no pod could try it. A member's candidate always needs
 * a trial, because its SharedGateway may refuse it. */
static bool template_is_down(const struct trial *t)
{
	const struct world *w = t->in->world;

	if (t->gateway || !deployment_all_pods(w) || t->n_ready > 0)
		return false;
	if (deployment_has_state(t, REASON_SCALED_TO_ZERO))
		return true;
	/* No pod is ready. Unless the stage was refused, stop waiting if there are no pods, if they
	 * may be waiting for a new issuer, or if the Deployment has failed. */
	return !t->is_refused && (t->n_pods == 0 || secret_has(t->live, STAGE_NEW_ISSUERS) ||
					 deployment_failure(w).reason);
}

/* Returns whether all ready pods serve the stage. After REFRESH_CERTAIN_S, an unreachable pod
 * counts as serving it. */
static bool pods_serve(const struct trial *t)
{
	const bool is_certain =
		!t->is_refused && t->in->world->now_s >= t->since_s + REFRESH_CERTAIN_S;

	return t->n_ready > 0 && !t->refusing &&
	       t->n_serving + (is_certain ? t->n_unreachable : 0) == t->n_ready;
}

/* Returns whether the pods must be replaced, because none of them is reachable. A running pod could
 * refuse the stage unnoticed, whereas a new pod would fail its readiness probe. */
static bool trial_needs_rollout(const struct trial *t)
{
	return !t->gateway && !t->wanted->is_policy_update && pods_serve(t) && t->n_serving == 0;
}

/* Returns whether a closed trial has accepted a member's stage without any pod's confirmation. A
 * member's edit cannot replace the pods, because other members use them too. */
static bool trial_is_assumed(const struct trial *t)
{
	return t->gateway && t->n_serving == 0 &&
	       (secret_has(t->live, STAGE_CANDIDATE) ||
		       meta_annotation(t->live, ANNOTATION_ASSUMED));
}

static struct check assumed_check(const struct trial *t)
{
	return check_again(
		check_failed(t->in->arena, COND_EDIT_CONFIRMED, REASON_GATEWAY_UNREACHABLE,
			PATIENCE_NONE,
			"no pod of SharedGateway \"%s\" can be asked, so the pods may have refused the last edit; " PORT_REMEDY,
			t->gateway, t->in->world->system_ns, GATEWAY_METRICS_PORT),
		ASSUMED_POLL_S);
}

/* Returns whether the wanted stage must remain a candidate, which pods try before it is
 * accepted. */
static bool trial_is_open(const struct trial *t)
{
	/* A new pod template has no running pods that could try the stage. */
	if (!t->live && !t->is_mounted)
		return false;
	/* The stage is already accepted. Offer it again if a pod serves another revision, such as
	 * an edit that was undone. */
	if (t->is_written && !secret_has(t->live, STAGE_CANDIDATE))
		return t->has_stale_pod;
	/* Two replicas of api-svc can pack the same path for two members. Only one of them can
	 * write the gateway's status. */
	if (t->gateway && !t->admission.is_admitted)
		return true;
	/* Accept a policy update only after a pod has confirmed it. api-svc does not compile these
	 * updates, and an invalid one would keep new pods from starting. */
	if (t->wanted->is_policy_update)
		return t->n_serving == 0 || !pods_serve(t);
	return !template_is_down(t) && (!pods_serve(t) || trial_needs_rollout(t));
}

/* Returns the condition Programmed while pods refuse or are loading the stage, and otherwise
 * CHECK_NONE. */
static struct check trial_check(const struct trial *t, bool is_open)
{
	const struct world *w = t->in->world;
	struct arena *a = t->in->arena;

	if (t->admission.reason && t->admission.message)
		return check_again(check_failed(a, COND_PROGRAMMED, t->admission.reason,
					   PATIENCE_PRUNE, "%s", t->admission.message),
			PLAN_POLL_S);
	if (t->refusing) {
		const char *why = json_get_str(json_get(t->refusing->body, "refused"), "message");

		return check_again(
			check_failed(a, COND_PROGRAMMED, REASON_REVISION_REFUSED, PATIENCE_NONE,
				"the gateway refuses the edit and keeps its last settings: %.600s; correct or undo the edit",
				why ? why : "see its log"),
			PLAN_POLL_S);
	}
	/* There is nothing to wait for after a trial, unless the running Deployment's Secret gets
	 * the stage only now. */
	if (!is_open && (t->is_written || !t->is_mounted))
		return CHECK_NONE;
	/* The gateway's state triggers a reconcile when a pod is ready, so polling is not needed.
	 */
	if (t->gateway && !gateways_state(t->in, t->gateway).is_available)
		return check_progressing(a, COND_PROGRAMMED, REASON_SHARED_GATEWAY_NOT_READY,
			"waiting for the pods of SharedGateway \"%s\"", t->gateway);
	if (t->unreachable)
		return refresh_poll(w,
			check_progressing(a, COND_PROGRAMMED, REASON_PROGRESSING,
				"pod %s cannot be asked for its settings, so the edit is awaited for %d s%s; " PORT_REMEDY,
				t->unreachable->name, REFRESH_CERTAIN_S,
				t->gateway || t->n_serving > 0 ? ""
							       : ", and then the pods are replaced",
				w->system_ns, GATEWAY_METRICS_PORT),
			t->since_s);
	return refresh_poll(w,
		check_progressing(a, COND_PROGRAMMED, REASON_PROGRESSING,
			"the gateway's pods are loading the new settings"),
		t->since_s);
}

/* ---- writing ---- */

/* Returns the entry STAGE_NEW_ISSUERS, the token issuers that a new pod must reach before it
 * becomes ready. Returns NULL once a pod is ready, so that an issuer's later outage does not keep
 * further pods from starting. */
static const char *new_issuers(const struct trial *t)
{
	const struct inputs *in = t->in;
	const struct vec names = stage_secret_names(in);

	if (t->n_ready > 0 || deployment_has_state(t, "Available") ||
		deployment_has_state(t, REASON_SCALED_TO_ZERO))
		return NULL;
	/* The stage is already accepted, so keep the list that was written with it. */
	if (t->is_written && !secret_has(t->live, STAGE_CANDIDATE))
		return data_entry(in->arena, t->live, STAGE_NEW_ISSUERS, NULL);
	return new_issuers_list(in, t->wanted->text, &names);
}

/* Adds the stage with which new pods start during a trial. */
static void accepted_keep(const struct trial *t, struct json *data)
{
	struct arena *a = t->in->arena;
	const struct stage accepted = stage_of_data(a, json_get(t->live, "data"), false);
	/* A policy update is made from the accepted stage, even from that of an orphan. */
	const bool is_trusted = !object_is_orphan(t->live) || t->wanted->is_policy_update;

	/* The API's own pods cannot start without an accepted stage. */
	if (!t->gateway)
		stage_to_data(a, t->wanted, false, data);
	if (!is_trusted)
		return;
	stage_to_data(a, &accepted, false, data);
	stage_entry_set(
		a, data, STAGE_NEW_ISSUERS, data_entry(a, t->live, STAGE_NEW_ISSUERS, NULL));
}

static struct json *secret_data(const struct trial *t, bool is_open)
{
	const struct inputs *in = t->in;
	struct json *data = json_object(in->arena);

	if (is_open)
		accepted_keep(t, data);
	else
		stage_entry_set(in->arena, data, STAGE_NEW_ISSUERS, new_issuers(t));
	stage_to_data(in->arena, t->wanted, is_open, data);
	if (t->gateway && !str_eq(t->gateway, in->api.shared_gateway) &&
		!str_eq(t->gateway, in->gateways.routed))
		stage_entry_set(in->arena, data, STAGE_LEAVING, "true");
	return data;
}

/* Returns the revision of the refused candidate that the wanted stage replaces, or NULL. */
static const char *replaced_revision(const struct trial *t)
{
	if (t->is_written)
		return meta_annotation(t->live, ANNOTATION_REPLACES);
	if (!str_eq(meta_annotation(t->live, ANNOTATION_CANDIDATE), "refused"))
		return NULL;
	return stage_of_secret(t->in, t->live).revision;
}

static struct json *secret_annotations(const struct trial *t, bool is_open)
{
	struct arena *a = t->in->arena;
	const char *state = t->is_refused ? "refused" : "offered";
	struct json *all;

	if (!is_open)
		return json_format(a, "{%s:'none',%s:%s}", ANNOTATION_CANDIDATE, ANNOTATION_ASSUMED,
			trial_is_assumed(t) ? "true" : NULL);
	all = json_format(a, "{%s:%s,%s:%s}", ANNOTATION_CANDIDATE,
		trial_needs_rollout(t) ? CANDIDATE_UNCONFIRMED : state, ANNOTATION_OFFERED,
		clock_rfc3339(a, t->since_s * 1000));
	json_set_str(a, all, ANNOTATION_REPLACES, replaced_revision(t));
	json_set_str(a, all, ANNOTATION_POLICY_UPDATE, t->wanted->is_policy_update ? "true" : NULL);
	return all;
}

struct check stage_secret_apply(
	struct plan *p, const struct inputs *in, const char *name, const struct stage *wanted)
{
	const struct trial t = trial_read(in, name, wanted);
	const bool is_open = trial_is_open(&t);
	/* Write the Secret even if another write fails. Otherwise a team could block a policy by
	 * making that other write fail. */
	const bool is_urgent =
		wanted->is_policy_update || (t.is_mounted && api_policies_govern(in));

	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,'annotations':%j},'type':'Opaque','data':%j}",
			name, secret_annotations(&t, is_open), secret_data(&t, is_open)),
		is_urgent ? PLAN_URGENT : 0);
	/* While the stage is being delivered, make the kubelet update the pods' files early. */
	if (is_open || !t.is_written || secret_has(t.live, STAGE_CANDIDATE)) {
		vec_foreach (const struct report *, r, &t.awaited)
			refresh_pod(p, r, wanted->revision, t.since_s);
	}
	if (!is_open && trial_is_assumed(&t) && str_eq(t.gateway, in->api.shared_gateway))
		plan_check(p, assumed_check(&t));
	return trial_check(&t, is_open);
}

static struct check secret_follow(struct plan *p, const struct inputs *in, const char *name)
{
	const struct stage newest = stage_of_secret(in, secret_get(in, name));

	if (!newest.text || !newest.revision || newest.is_policy_update ||
		plan_apply_find(p, KIND_SECRET, name) || object_is_orphan(secret_get(in, name)))
		return CHECK_NONE;
	return stage_secret_apply(p, in, name, &newest);
}

struct check stage_secret_follow(struct plan *p, const struct inputs *in)
{
	const struct vec names = stage_secret_names(in);
	struct check of_wanted = CHECK_NONE;

	vec_foreach (const char *, name, &names) {
		if (!stage_secret_is_live(in, name))
			continue;
		const struct check c = secret_follow(p, in, name);

		plan_revisit(p, c.recheck_s);
		if (str_eq(gateways_find_by_secret(in, name), in->api.shared_gateway))
			of_wanted = c;
	}
	return of_wanted;
}

void stage_secret_delete_unused(struct plan *p, const struct inputs *in, bool rolled_out)
{
	const struct vec names = stage_secret_names(in);

	/* Old pods need their Secret until they have finished draining. */
	if (!rolled_out || deployment_drain_check(in->world, shutdown_awaited_s(in)).type)
		return;
	vec_foreach (const char *, name, &names)
		if (!plan_apply_find(p, KIND_SECRET, name) && !gateways_find_by_secret(in, name))
			plan_delete(p, (struct ref){ KIND_SECRET, in->ns, name }, NULL);
}
