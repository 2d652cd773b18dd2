#include "ratelimit-svc/ratelimit.h"

#include "lib/api/finding.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/conf/conf.h"
#include "lib/json/json.h"
#include "lib/plan/accept.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "ratelimit-svc/live.h"

#define KEEPER_CONFIG_MAP "policy-configmap-keeper"

static bool is_keeper(const struct world *w, const struct vec *all)
{
	const struct live *keeper = live_keeper(all);

	return keeper && w->root && str_eq(keeper->object.policy.name, w->root_ref.name);
}

/* The keeper's status changes with the edit of any object, so depending on it would reconcile all
 * claimants of its alias each time. KEEPER_CONFIG_MAP stands in for it. */
static void rival_need(
	const struct world *w, const struct vec *all, const char *name, struct needs *n)
{
	if (!str_eq(name, live_keeper(all)->object.policy.name))
		need_input(n, KIND_RATE_LIMITING, w->root_ref.ns, name);
}

/* The documents are read before the list: what is rendered from the list is then written only if
 * nobody rendered a newer list in between (the document's resourceVersion is the precondition). */
void ratelimit_needs(const struct world *w, struct needs *n)
{
	const char *ns = w->root_ref.ns;
	const struct live *self;
	struct vec all;

	need_input(n, KIND_CONFIG_MAP, w->system_ns, conf_object_name(CONF_CONTROLLER));
	need_input(n, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS);
	need_child(n, KIND_CONFIG_MAP, ns, POLICIES_CONFIG_MAP);
	need_child(n, KIND_CONFIG_MAP, ns, CALLER_POLICIES_CONFIG_MAP);
	if (!world_find(w, KIND_CONFIG_MAP, ns, POLICIES_CONFIG_MAP))
		return;
	need_list(n, KIND_RATE_LIMITING, ns, NULL);
	if (!world_list(w, KIND_RATE_LIMITING, ns, NULL))
		return;
	live_collect(n->arena, w, &all);
	if (is_keeper(w, &all))
		need_child(n, KIND_CONFIG_MAP, ns, KEEPER_CONFIG_MAP);
	else
		need_input(n, KIND_CONFIG_MAP, ns, KEEPER_CONFIG_MAP);
	self = w->root ? live_find(&all, w->root_ref.name) : NULL;
	if (!self || !self->alias)
		return;
	rival_need(w, &all, self->alias, n);
	if (self->lost_to)
		rival_need(w, &all, self->lost_to->object.policy.name, n);
}

/* Returns whether an object has lost its alias to the keeper, which lasts only while both are in
 * the same list. */
static bool keeper_has_rivals(const struct vec *all)
{
	const struct live *keeper = live_keeper(all);

	vec_foreach (const struct live *, l, all)
		if (l->lost_to == keeper)
			return true;
	return false;
}

static void holders_annotate(struct arena *a, struct json *body, const char *holders)
{
	if (holders)
		json_set_str(a, json_sub(a, json_sub(a, body, "metadata"), "annotations"),
			ANNOTATION_SHORT_NAMES, holders);
}

static void apply(
	struct plan *p, const char *map, const struct vec *all, const char *key, const char *text)
{
	struct json *body = json_format(p->arena,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s},"
		"'data':{}}",
		map);

	json_set_str(p->arena, json_sub(p->arena, body, "data"), key, text);
	if (str_eq(map, KEEPER_CONFIG_MAP) && keeper_has_rivals(all))
		json_set_str(p->arena, json_sub(p->arena, body, "data"), "list",
			policy_list_key(live_keeper(all)->object.list));
	if (str_eq(map, POLICIES_CONFIG_MAP))
		holders_annotate(p->arena, body, live_short_names(p->arena, all, false));
	if (str_eq(map, CALLER_POLICIES_CONFIG_MAP))
		holders_annotate(p->arena, body, live_short_names(p->arena, all, true));
	plan_apply(
		p, body, is_keeper(p->world, all) ? PLAN_UNOWNED : PLAN_UNOWNED | PLAN_UNRECORDED);
}

/* What nobody keeps right any more goes: who edits it by hand would be obeyed. */
static void take_away(struct plan *p, const char *map)
{
	struct ref r = { KIND_CONFIG_MAP, p->world->root_ref.ns, map };
	const struct json *live = world_get(p->world, r.kind, r.ns, r.name);

	if (live && str_eq(meta_label(live, LABEL_PART_OF), PART_OF))
		plan_delete(p, r, meta_uid(live));
}

static void render(struct plan *p, const struct vec *all)
{
	const struct live *keeper = live_keeper(all);
	struct policies policies;
	bool callers = false;

	if (!keeper) {
		take_away(p, KEEPER_CONFIG_MAP);
		take_away(p, CALLER_POLICIES_CONFIG_MAP);
		take_away(p, POLICIES_CONFIG_MAP);
		return;
	}
	live_policies(p->arena, all, &policies);
	vec_foreach (const struct live *, l, all)
		callers = callers || l->object.list != POLICY_RESOURCE;
	apply(p, POLICIES_CONFIG_MAP, all, POLICIES_KEY, policies_yaml(p->arena, &policies));
	policies.lists[POLICY_RESOURCE] = (struct vec){ 0 };
	if (callers)
		apply(p, CALLER_POLICIES_CONFIG_MAP, all, POLICIES_KEY,
			policies_yaml(p->arena, &policies));
	else
		take_away(p, CALLER_POLICIES_CONFIG_MAP);
	apply(p, KEEPER_CONFIG_MAP, all, "keeper", keeper->object.policy.name);
}

static struct check published_check(struct plan *p, const struct live *l)
{
	const char *name = l->object.policy.name;

	json_set_str(p->arena, p->status, "policyName", name);
	if (l->lost_to)
		return check_failed(p->arena, COND_PUBLISHED, REASON_NAME_CONFLICT, PATIENCE_NONE,
			"policy \"%s\" is available under its full name only: its short name \"%s\" is taken "
			"by RateLimiting \"%s\"; use the full name, or rename one of them",
			name, l->alias, l->lost_to->object.policy.name);
	if (l->alias)
		json_set_str(p->arena, p->status, "alias", l->alias);
	return check_ok(p->arena, COND_PUBLISHED, REASON_PUBLISHED,
		"the policy is in %s of ConfigMap \"%s\"", policy_list_key(l->object.list),
		POLICIES_CONFIG_MAP);
}

static struct vec inherited_labels(const struct world *w)
{
	return conf_inherited_labels(w->arena,
		world_get(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(CONF_CONTROLLER)),
		world_get(w, KIND_CONFIG_MAP, w->system_ns, CONF_STATUS));
}

void ratelimit_report(const struct vec *all, struct plan *p)
{
	const struct world *w = p->world;
	const struct live *live = live_find(all, w->root_ref.name);
	struct rate_limiting self;
	struct findings f;

	if (!w->root || meta_deleting(w->root))
		return;
	findings_init(&f, p->arena);
	rate_limiting_decode(p->arena, w->root, &self, &f);
	plan_check(p, accepted_check(p->arena, &f));
	plan_check(p, unused_fields_check(p->arena, &f));
	if (findings_fatal(&f) || p->refusal || !live)
		plan_check(p, check_blocked(p->arena, COND_PUBLISHED,
				      findings_fatal(&f) ? COND_ACCEPTED : COND_PROGRAMMED));
	else
		plan_check(p, published_check(p, live));
	if (findings_fatal(&f))
		json_set(p->arena, p->status, LIVE_LAST_VALID,
			json_dup(p->arena, json_path(w->root, "status", LIVE_LAST_VALID, NULL)));
	else if (self.list != POLICY_RESOURCE)
		json_set_str(p->arena, p->status, LIVE_LAST_VALID,
			json_canonical(p->arena, json_get(w->root, "spec")));
	plan_readiness(p);
}

bool ratelimit_reconcile(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	struct vec all;

	plan_inherit_labels(p, inherited_labels(w));
	live_collect(p->arena, w, &all);
	render(p, &all);
	ratelimit_report(&all, p);
	return true;
}
