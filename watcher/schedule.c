/* The part of index.h that no watch event drives: leadership, resyncs and timers.
 *
 * The index is a graph of Kubernetes objects. A "root" is an object that a service reconciles, such
 * as an API, and its "edges" lead to the dependencies and children in its status. A root is "due"
 * if a change event is queued for it, and "waiting" if its comparison has been postponed. Members
 * named `told` record what has already been published. A resync compares all roots again, in case
 * an event was lost. */
#include "lib/api/limit/policies.h"
#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "watcher/compare.h"
#include "watcher/graph.h"
#include "watcher/index.h"
#include "watcher/key_check.h"
#include "watcher/requeue.h"
#include "watcher/strays.h"
#include "watcher/upgrade.h"

enum {
	US_PER_MS = 1000,
};

/* ---- leading and comparing ---- */

/* Forgets which changes of the object were already published, so that they can be published
 * again. */
static void forget_published(struct root *r)
{
	r->told_generation = 0;
	r->labels.told = 0;
	r->told_deleting = false;
	for (size_t i = 0; i < r->n_edges; i++)
		r->edges[i].told = 0;
}

/* Reports whether this is the default Security. Its reconcile also saves the operator's last valid
 * configuration. It is forced at every resync, so that the configuration is saved even after an
 * upgrade from a version that did not do so. */
static bool is_default_security(const struct index *ix, const struct node *n)
{
	/* A node's key begins with its namespace, which has ns_len bytes. */
	return n->kind == KIND_SECURITY && strlen(ix->system_ns) == n->ns_len &&
	       memcmp(ix->system_ns, n->key, n->ns_len) == 0 &&
	       str_eq(node_name(n), DEFAULT_SECURITY);
}

static void resync_root(struct index *ix, struct root *r)
{
	bool can_wait = false;
	bool needs_reconcile;

	if (r->gone)
		return;
	forget_published(r);
	strays_forget_published(ix, r);
	/* Look for a dependency or child whose difference needs no immediate reconcile: either the
	 * object's status may be about to catch up (UNSURE), or the change is published to one API
	 * after the other (IN_TURN). */
	for (size_t i = 0; i < r->n_edges; i++) {
		enum verdict v = compare_edge(ix, &r->edges[i]);

		can_wait = can_wait || v == VERDICT_UNSURE || v == VERDICT_IN_TURN;
	}
	/* Force a reconcile of each object that has not settled, unless it is Ready and has such a
	 * difference. */
	needs_reconcile = !compare_is_settled(ix, r) && !(can_wait && r->ready);
	r->forced = needs_reconcile || is_default_security(ix, r->node);
	compare_root(ix, r);
}

/* Queues a change event for a Job that is no longer running, unless its API has settled. */
static void resync_job(struct index *ix, struct job *j)
{
	struct root *owner = j->owner ? j->owner->root : NULL;

	if (j->gone || j->state == JOB_RUNNING || !owner || compare_is_settled(ix, owner))
		return;
	j->since_us = graph_now_us(ix);
	graph_due_job(ix, j);
}

/* Makes ratelimit-svc rewrite a namespace's ConfigMaps of policies, in case the deletion of a
 * RateLimiting was missed. Any deletion triggers that rewrite, so this reports the deletion of a
 * RateLimiting that does not exist. */
static void resync_policies(struct index *ix, const struct node *document)
{
	struct node *placeholder = graph_node(ix, KIND_RATE_LIMITING,
		arena_dupn(ix->scratch, document->key, document->ns_len), POLICIES_CONFIG_MAP);
	struct root *r;

	if (placeholder->present)
		return;
	r = graph_root(ix, placeholder);
	/* Give the placeholder a uid that is derived from its name, and queue its deletion. */
	(void)snprintf(r->uid, UID_SIZE, "%016llx",
		(unsigned long long)graph_fingerprint(placeholder->key));
	graph_bury_root(ix, r);
}

void index_compare_all(struct index *ix)
{
	ix->round++;
	if (!compare_is_active(ix))
		return;
	/* This range contains the operator's own kinds, whose objects are the roots. */
	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		for (struct node *n = ix->nodes[kind]; n; n = n->hh.next)
			if (n->root)
				resync_root(ix, n->root);
	for (struct node *n = ix->nodes[KIND_JOB]; n; n = n->hh.next)
		if (n->job)
			resync_job(ix, n->job);
	for (struct node *n = ix->nodes[KIND_CONFIG_MAP]; n; n = n->hh.next)
		if (n->present && str_starts(node_name(n), POLICIES_CONFIG_MAP))
			resync_policies(ix, n);
	arena_reset(ix->scratch);
}

void index_force_gateways(struct index *ix)
{
	static const enum kind kinds[] = { KIND_API, KIND_SHARED_GATEWAY };

	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		for (struct node *n = ix->nodes[kinds[i]]; n; n = n->hh.next)
			if (n->root && !n->root->gone) {
				n->root->forced = true;
				compare_root(ix, n->root);
			}
}

/* Empties the queues, except for deletions, which a later resync could not find again. */
static void stop_leading(struct index *ix)
{
	struct root *r, *next_root;
	struct job *j, *next_job;

	for (r = TAILQ_FIRST(&ix->due); r; r = next_root) {
		next_root = TAILQ_NEXT(r, due);
		if (!r->gone)
			graph_not_due(ix, r);
	}
	for (j = TAILQ_FIRST(&ix->due_jobs); j; j = next_job) {
		next_job = TAILQ_NEXT(j, due);
		if (!j->gone)
			graph_not_due_job(ix, j);
	}
	while ((r = TAILQ_FIRST(&ix->waiting)))
		graph_not_waiting(ix, r);
}

void index_lead(struct index *ix, bool leading)
{
	if (leading == ix->leading)
		return;
	ix->leading = leading;
	if (leading)
		index_compare_all(ix);
	else
		stop_leading(ix);
}

/* ---- time ---- */

/* Drops old deletions from the queues. A replica that is not the leader keeps them only for a
 * while, in case it takes over. */
static void tombstones_expire(struct index *ix, int64_t now)
{
	int64_t before = now - (int64_t)INDEX_TOMBSTONE_MS * US_PER_MS;
	struct root *r;
	struct job *j;

	while ((r = TAILQ_FIRST(&ix->due)) && r->since_us < before)
		graph_drop_root(ix, r);
	while ((j = TAILQ_FIRST(&ix->due_jobs)) && j->since_us < before)
		graph_drop_job(ix, j);
}

/* Requests the reconcile of one more API that has not seen the portal's installation or removal. */
static void portal_change_publish_next(struct index *ix, int64_t now)
{
	const struct node *portal;
	const struct edge *e;

	/* Notify one API every INDEX_PORTAL_MS, so that they do not all reconcile at once. */
	if (!ix->may_lack_portal || now < ix->portal_us)
		return;
	ix->portal_us = now + (int64_t)INDEX_PORTAL_MS * US_PER_MS;
	portal = graph_find(ix, KIND_CONFIG_MAP, ix->system_ns, PORTAL_CONFIG_MAP);
	if (!portal)
		return;
	LIST_FOREACH(e, &portal->users, user)
	{
		/* Skip an API that is not waiting for this change, or for which it was already
		 * published. */
		if (compare_edge(ix, e) != VERDICT_IN_TURN || e->told == compare_knowledge(e))
			continue;
		e->root->forced = true;
		compare_root(ix, e->root);
		return;
	}
	ix->may_lack_portal = false; /* no API is left to notify */
}

/* Runs the timers that are due. Returns the milliseconds until the next call is needed, up to the
 * maximum `most`. */
int index_tick(struct index *ix, int most)
{
	int64_t now = graph_now_us(ix);
	struct root *r;

	if (!ix->leading)
		tombstones_expire(ix, now);
	/* Compare again each object whose delay has ended. `patient` records that it has waited. */
	while ((r = TAILQ_FIRST(&ix->waiting)) && r->waiting_until_us <= now) {
		graph_not_waiting(ix, r);
		r->patient = true;
		compare_root(ix, r);
	}
	if (compare_is_active(ix)) {
		if (upgrade_tick(ix) && most > UPGRADE_TICK_MS)
			most = UPGRADE_TICK_MS;
		portal_change_publish_next(ix, now);
		most = requeue_tick(ix, most);
		key_check_tick(ix);
		strays_tick(ix);
	}
	if (compare_is_active(ix) && ix->n_due > 0)
		return 0;
	/* r is the first object that still waits. Return the rest of its delay, rounded up. */
	if (r && r->waiting_until_us - now < (int64_t)most * US_PER_MS)
		return (int)((r->waiting_until_us - now + US_PER_MS - 1) / US_PER_MS);
	return most;
}
