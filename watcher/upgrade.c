/* upgrade_read records the state of each API (a "root" of the index) whenever it changes.
 * upgrade_tick counts the occupied slots, and requests reconciles of outdated APIs for the free
 * ones. An API is "rolling" from when the upgrade makes it unready until it is ready again. */
#include "watcher/upgrade.h"

#include <stdio.h>

#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "watcher/compare.h"
#include "watcher/graph.h"

enum {
	US_PER_MS = 1000,
};

static bool image_is_recorded(const struct json *api, const char *image)
{
	json_foreach (d, json_path(api, "status", "dependencies", NULL))
		if (str_eq(json_get_str(d, "kind"), DEPENDENCY_VARIABLE) &&
			str_eq(json_get_str(d, "resourceVersion"), image))
			return true;
	return false;
}

/* Returns whether the API's status lacks one of the operator's current images, as it does after an
 * upgrade. */
static bool api_is_outdated(const struct index *ix, const struct json *api)
{
	for (size_t i = 0; i < ix->n_images; i++)
		if (ix->images[i] && !image_is_recorded(api, ix->images[i]))
			return true;
	return false;
}

static bool condition_is(const struct json *api, const char *type, const char *status)
{
	return str_eq(json_get_str(status_condition(api, type), "status"), status);
}

/* Returns whether the object itself keeps its gateway from becoming ready. That says nothing about
 * the new release, so it must not pause the upgrade of the others. */
static bool root_is_at_fault(const struct root *r, const struct json *api)
{
	return r->lacks_documents || condition_is(api, COND_ACCEPTED, "False") ||
	       condition_is(api, COND_RESOLVED_REFS, "False");
}

void upgrade_read(struct index *ix, struct root *r, const struct json *api)
{
	struct upgrade *u = &r->upgrade;
	const bool is_outdated = r->observed > 0 && api_is_outdated(ix, api);
	const bool is_ready = condition_is(api, COND_READY, "True") && r->generation == r->observed;

	if (u->is_ready && !is_ready) {
		u->is_rolling = u->is_outdated && !is_outdated;
		u->unready_us = graph_now_us(ix);
	} else if (is_ready) {
		u->is_rolling = false;
	} else if (r->observed == 0) {
		u->unready_us = graph_now_us(ix);
	}
	if (root_is_at_fault(r, api))
		u->is_rolling = false;
	u->is_outdated = is_outdated;
	u->is_ready = is_ready;
	u->is_built = condition_is(api, COND_BUILT, "True");
	ix->upgrade.is_possible = ix->upgrade.is_possible || is_outdated;
}

static bool is_within(int64_t since_us, int64_t now_us, int ms)
{
	return since_us != 0 && now_us - since_us < (int64_t)ms * US_PER_MS;
}

struct slot_usage {
	size_t slots;
	size_t builds;
	size_t rolling;
};

/* Counts the objects that occupy an upgrade slot: those whose upgrade was just requested or is
 * rolling out, and those that recently became unready, as after an edit. An API whose rollout is
 * overdue is recorded in stopped_by, which pauses the upgrade. */
static void slots_count(struct index *ix, enum kind kind, int64_t now, struct slot_usage *c)
{
	for (const struct node *n = ix->nodes[kind]; n; n = n->hh.next) {
		const struct upgrade *u = n->root && !n->root->gone ? &n->root->upgrade : NULL;
		bool is_requested;

		if (!u)
			continue;
		is_requested = u->is_outdated && is_within(u->requested_us, now, UPGRADE_REPEAT_MS);
		ix->upgrade.n_outdated += u->is_outdated;
		c->rolling += u->is_rolling;
		if (u->is_rolling && !is_within(u->unready_us, now, UPGRADE_TIMEOUT_MS))
			(void)snprintf(ix->upgrade.stopped_by, sizeof(ix->upgrade.stopped_by), "%s",
				n->key);
		if (is_requested || u->is_rolling ||
			(!u->is_ready && is_within(u->unready_us, now, UPGRADE_EDIT_MS))) {
			c->slots++;
			c->builds += kind == KIND_API && (is_requested || !u->is_built);
		}
	}
}

/* Returns the outdated object that was requested least recently, so that a stuck one cannot block
 * the others. */
static struct root *outdated_next(const struct index *ix, enum kind kind, int64_t now)
{
	struct root *next = NULL;

	for (const struct node *n = ix->nodes[kind]; n; n = n->hh.next) {
		struct root *r = n->root;

		if (r && !r->gone && r->upgrade.is_outdated &&
			!is_within(r->upgrade.requested_us, now, UPGRADE_REPEAT_MS) &&
			(!next || r->upgrade.requested_us < next->upgrade.requested_us))
			next = r;
	}
	return next;
}

/* Requests the next reconcile, and returns false if none may start now. SharedGateways come first,
 * because they need no build, and their members' new revisions may need the new pods. */
static bool next_request(struct index *ix, int64_t now, struct slot_usage *c)
{
	struct root *r;

	if (*ix->upgrade.stopped_by || c->slots++ >= UPGRADE_SLOTS)
		return false;
	r = outdated_next(ix, KIND_SHARED_GATEWAY, now);
	if (!r && c->builds++ < UPGRADE_BUILDS)
		r = outdated_next(ix, KIND_API, now);
	if (!r)
		return false;
	r->upgrade.requested_us = now;
	r->forced = true;
	compare_root(ix, r);
	return true;
}

bool upgrade_tick(struct index *ix)
{
	const int64_t now = graph_now_us(ix);
	struct slot_usage c = { 0 };

	if (!ix->upgrade.is_possible || is_within(ix->upgrade.ticked_us, now, UPGRADE_TICK_MS))
		return ix->upgrade.is_possible;
	ix->upgrade.ticked_us = now;
	ix->upgrade.n_outdated = 0;
	ix->upgrade.stopped_by[0] = '\0';
	slots_count(ix, KIND_API, now, &c);
	slots_count(ix, KIND_SHARED_GATEWAY, now, &c);
	while (next_request(ix, now, &c))
		continue;
	ix->upgrade.is_possible = ix->upgrade.n_outdated > 0 || c.rolling > 0;
	return ix->upgrade.is_possible;
}
