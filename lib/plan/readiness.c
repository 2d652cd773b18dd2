#include "lib/plan/readiness.h"

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	PROBLEM_HALF = 150, /* characters that status.problem keeps of each end of a message */
};

/* The check that gives Reconciling or Stalled its reason. */
struct cause {
	const struct check *check; /* NULL if the object is neither Reconciling nor Stalled */
	bool is_stalled;
};

/* Returns the plan's check to which the rule applies, or NULL if there is none or it is ok. */
static const struct check *rule_unmet_check(const struct plan *p, const struct condition_rule *rule)
{
	const struct check *c = plan_check_get(p, rule->type);

	if (!c || c->state == CHECK_OK)
		return NULL;
	/* A condition can have several rules, and the check's reason selects one of them. */
	return condition_rule(p->world->root_ref.kind, c->type, c->reason) == rule ? c : NULL;
}

static const struct condition_rule *plan_rules(const struct plan *p)
{
	return condition_rules(p->world->root_ref.kind);
}

/* ---- grace periods ---- */

/* Returns the time since which the stored condition has had this status, or the current time if its
 * status is different. */
static int64_t condition_since_s(const struct world *w, const char *type, const char *status)
{
	const struct json *stored = status_condition(w->root, type);
	int64_t since_s;

	if (str_eq(json_get_str(stored, "status"), status) &&
		clock_parse(json_get_str(stored, "lastTransitionTime"), &since_s))
		return since_s;
	return w->now_s;
}

/* Returns the seconds until a failed check makes the object Stalled. The grace period is counted
 * from the stored conditions, so it survives a restart of the service. Editing a Stalled object
 * starts a new grace period, during which the object is Reconciling. */
static int64_t grace_left_s(const struct world *w, const struct check *c)
{
	const struct json *stalled = status_condition(w->root, COND_STALLED);
	const int64_t failed_s = condition_since_s(w, c->type, "False");
	const int64_t reconciling_s = condition_since_s(w, COND_RECONCILING, "True");
	const int64_t start_s = failed_s > reconciling_s ? failed_s : reconciling_s;

	/* No time is left if this generation is already Stalled for the same reason. */
	if (str_eq(json_get_str(stalled, "reason"), c->reason) &&
		json_get_int(stalled, "observedGeneration", 0) == meta_generation(w->root))
		return 0;
	/* c->patience is the grace period in seconds. */
	return start_s + c->patience - w->now_s;
}

/* Returns whether the check has failed for longer than its grace period. If that period is still
 * running, requeues the object for its end. */
static bool check_stalls(struct plan *p, const struct check *c)
{
	int64_t left_s;

	if (c->state != CHECK_FAILED || c->patience == PATIENCE_ENDLESS)
		return false;
	left_s = c->patience == PATIENCE_NONE ? 0 : grace_left_s(p->world, c);
	plan_revisit(p, left_s);
	return left_s <= 0;
}

/* ---- Ready, Reconciling and Stalled ---- */

/* Finds the required check that keeps the object from being Ready. These checks are ordered steps.
 * A failed step does not stall the object while an earlier one is in progress: the image that is
 * being built may replace the one that crashes. */
static struct cause required_cause(struct plan *p)
{
	const struct check *first = NULL;
	bool may_recover = false;

	/* A write that the API server has refused takes precedence over all steps. */
	if (p->refusal)
		return (struct cause){ p->refusal, check_stalls(p, p->refusal) };
	for (const struct condition_rule *r = plan_rules(p); r->type; r++) {
		const struct check *c = r->role == ROLE_REQUIRED ? rule_unmet_check(p, r) : NULL;

		if (!c)
			continue;
		if (c->state == CHECK_FAILED)
			return (struct cause){ c, !may_recover && check_stalls(p, c) };
		/* A step that is blocked does not count as being in progress. */
		may_recover = may_recover || !str_eq(c->reason, REASON_BLOCKED);
		first = first ? first : c;
	}
	return (struct cause){ first, false };
}

/* Finds the first degrading check that stalls the object, or else the first that is not ok. These
 * checks are independent of each other. */
static struct cause degrading_cause(struct plan *p)
{
	const struct check *first = NULL;

	for (const struct condition_rule *r = plan_rules(p); r->type; r++) {
		const struct check *c = r->role == ROLE_DEGRADING ? rule_unmet_check(p, r) : NULL;

		if (c && check_stalls(p, c))
			return (struct cause){ c, true };
		first = first ? first : c;
	}
	return (struct cause){ first, false };
}

/* Sets Ready, and Reconciling or Stalled if a check requires it. Returns that check. */
static struct cause summary_conditions_set(struct plan *p)
{
	struct cause cause = required_cause(p);
	const struct check *c = cause.check;

	if (c) {
		plan_condition_set(p, (struct condition){ COND_READY,
					      c->state == CHECK_FAILED ? "False" : "Unknown",
					      c->reason, c->message });
	} else {
		plan_condition_set(p, (struct condition){ COND_READY, "True", "Ready", "" });
		cause = degrading_cause(p);
	}
	if (cause.check)
		plan_condition_set(
			p, (struct condition){ cause.is_stalled ? COND_STALLED : COND_RECONCILING,
				   "True", cause.check->reason, cause.check->message });
	return cause;
}

/* ---- status.problem ---- */

/* Returns the failed check to show in status.problem, or NULL. The cause of Reconciling or Stalled
 * is preferred, and the other checks follow in the order of their rules. */
static const struct check *problem_find(const struct plan *p, struct cause cause)
{
	if (cause.check && cause.check->state == CHECK_FAILED)
		return cause.check;
	for (const struct condition_rule *r = plan_rules(p); r->type; r++) {
		const struct check *c = rule_unmet_check(p, r);

		if (c && c->state == CHECK_FAILED && condition_is_problem(r))
			return c;
	}
	return NULL;
}

/* Shortens a long message by cutting out its middle, since the cause comes first and the remedy
 * last. */
static char *without_middle(struct arena *a, const char *text)
{
	const size_t n = strlen(text);
	const char *end;
	const char *blank;

	if (n <= PROBLEM_HALF + PROBLEM_HALF)
		return arena_dup(a, text);
	end = text + n - PROBLEM_HALF;
	blank = text + PROBLEM_HALF;
	/* Cut between words if possible. */
	while (blank > text + PROBLEM_HALF / 2 && *blank != ' ')
		blank--;
	return arena_printf(a, "%.*s ...%s", (int)(blank - text), text, end + strcspn(end, " "));
}

void plan_problem(struct plan *p, const char *reason, const char *text)
{
	const char *before = json_str(json_path(p->world->root, "status", "problemReason", NULL));
	struct arena *a = p->arena;

	json_set_str(a, p->status, "problem", text);
	if (p->world->root_ref.kind != KIND_API)
		return;
	json_set_str(a, p->status, "problemReason", reason);
	if (reason && !str_eq(reason, before))
		plan_cloud_event(p, "api.problem",
			json_format(a, "{'reason':%s,'message':%s}", reason, text));
	else if (!reason && before)
		plan_cloud_event(p, "api.resolved",
			json_format(a, "{'reason':%s,'message':'the problem has ended'}", before));
}

/* Sets status.problem to a single line, because `kubectl get` shows it in a column. */
static void problem_set(struct plan *p, const struct check *c)
{
	char *text = c ? without_middle(p->arena, c->message) : NULL;

	for (char *end = text; end && (end = strchr(end, '\n'));)
		*end = ' ';
	plan_problem(p, c ? c->reason : NULL, text);
}

/* ---- Events ---- */

static bool event_is_due(const struct plan *p, const struct condition_rule *rule,
	const struct check *c, struct cause cause)
{
	switch (rule->event) {
	case EVENT_NEVER:
		return false;
	case EVENT_ON_REASON:
		return plan_changed(p, c->type);
	case EVENT_ON_MESSAGE:
		return !str_eq(utf8_repair(p->arena, c->message),
			json_get_str(status_condition(p->world->root, c->type), "message"));
	case EVENT_ON_STALLED:
		return cause.is_stalled && cause.check == c && plan_changed(p, COND_STALLED);
	}
	return false;
}

static void events_add(struct plan *p, struct cause cause)
{
	const struct ref *root = &p->world->root_ref;

	for (const struct condition_rule *r = plan_rules(p); r->type; r++) {
		const struct check *c = rule_unmet_check(p, r);

		if (!c || c->state != CHECK_FAILED || !event_is_due(p, r, c, cause))
			continue;
		/* The message begins with the condition's type only if that condition is now False.
		 * CHECK_LIVE has no condition. */
		if (r->failed_status || str_eq(c->type, CHECK_LIVE))
			plan_event(p, "Warning", c->reason, "%s", c->message);
		else
			plan_event(p, "Warning", c->reason, "%s: %s", c->type, c->message);
	}
	if (str_eq(plan_condition_get(p, COND_READY)->status, "True") &&
		plan_changed(p, COND_READY))
		plan_event(p, "Normal", COND_READY, "%s \"%s\" is ready",
			kind_info(root->kind)->kind, root->name);
}

void plan_readiness(struct plan *p)
{
	const struct cause cause = summary_conditions_set(p);

	problem_set(p, problem_find(p, cause));
	events_add(p, cause);
}
