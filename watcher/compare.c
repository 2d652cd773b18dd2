#include "watcher/compare.h"

#include <string.h>

#include "lib/api/object.h"
#include "lib/api/portal.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "watcher/delays.h"
#include "watcher/graph.h"

enum {
	US_PER_MS = 1000
};

bool compare_is_active(const struct index *ix)
{
	return ix->leading && (ix->listed & ix->kinds) == ix->kinds;
}

bool compare_is_collected(enum kind kind)
{
	return kind == KIND_REFERENCE_GRANT || kind == KIND_API_POLICY ||
	       kind == KIND_ENDPOINT_SLICE;
}

bool compare_by_version(enum kind kind)
{
	return kind_is_ours(kind) || kind == KIND_CONFIG_MAP || kind == KIND_SECRET ||
	       kind == KIND_PORTAL_API || kind == KIND_ISTIO_GATEWAY || compare_is_collected(kind);
}

uint64_t compare_knowledge(const struct edge *e)
{
	const struct node *n = e->node;
	uint64_t known = n->present ? n->version : ~n->version;

	/* Only a change of what is compared is news: most events of a Deployment are not. */
	if (n->present && !compare_by_version(n->kind) && e->role == EDGE_CHILD)
		known = n->spec ^ (n->state << 1 | n->state >> 63) ^ (uint64_t)n->is_short;
	return known ? known : 1;
}

static enum verdict compare_version(const struct index *ix, const struct edge *e)
{
	const struct node *n = e->node;
	uint64_t known = n->present ? n->version : 0;

	if (n->kind == KIND_READY_ENDPOINTS)
		return n->present == (e->recorded != 0) ? VERDICT_SETTLED : VERDICT_UNSURE;
	if (known == e->recorded)
		return VERDICT_SETTLED;
	/* Which of two versions of a collection is the later one cannot be seen. An edit that
	 * follows a policy must not be reconciled without it. */
	if (compare_is_collected(n->kind))
		return n->kind == KIND_API_POLICY ? VERDICT_MOVED : VERDICT_UNSURE;
	if (n->kind == KIND_API && str_eq(node_name(n), ALL_NAMES))
		return VERDICT_MOVED;
	/* Of other kinds only our own objects are watched, so an unknown one may exist. */
	if (n->version == 0 && !compare_by_version(n->kind) && n->kind != KIND_SERVICE)
		return VERDICT_SETTLED;
	if (known == 0)
		return ix->stream[n->kind] >= e->recorded ? VERDICT_MOVED : VERDICT_UNSURE;
	return known > e->recorded ? VERDICT_MOVED : VERDICT_BEHIND;
}

/* A child that we wrote ourselves differs until the status that records it has come as well. */
static enum verdict compare_child(const struct index *ix, const struct edge *e)
{
	const struct node *n = e->node;
	enum verdict v;

	if (compare_by_version(n->kind)) {
		v = compare_version(ix, e);
		return v == VERDICT_MOVED ? VERDICT_UNSURE : v;
	}
	if (!n->present || n->spec != e->recorded)
		return VERDICT_UNSURE;
	/* A gateway's missing pod may be unable to pull its image. Most pods start during the
	 * delay. */
	if (n->state == e->state && n->is_short && e->root->node->kind != KIND_TARGET_ENDPOINT)
		return VERDICT_LATER;
	if (n->state == e->state)
		return VERDICT_SETTLED;
	if (n->kind == KIND_SERVICE && !e->root->ready)
		return VERDICT_LATER;
	return n->version > e->root->node->version ? VERDICT_MOVED : VERDICT_UNSURE;
}

bool compare_is_for_all(const struct index *ix, const struct node *n)
{
	return n->kind == KIND_CONFIG_MAP && str_eq(node_name(n), PORTAL_CONFIG_MAP) &&
	       strlen(ix->system_ns) == n->ns_len && memcmp(ix->system_ns, n->key, n->ns_len) == 0;
}

enum verdict compare_edge(const struct index *ix, const struct edge *e)
{
	enum verdict v = e->role == EDGE_CHILD ? compare_child(ix, e) : compare_version(ix, e);

	return v == VERDICT_MOVED && e->root->node->kind == KIND_API &&
			       compare_is_for_all(ix, e->node)
		       ? VERDICT_IN_TURN
		       : v;
}

bool compare_is_moved(const struct index *ix, const struct edge *e)
{
	enum verdict v = compare_edge(ix, e);

	/* What was told may be in a message that this one replaces. A record from the future stays
	 * ahead only if the cluster was set back: a complete comparison tells. */
	return v == VERDICT_MOVED || v == VERDICT_LATER || v == VERDICT_IN_TURN ||
	       (v == VERDICT_UNSURE && (e->root->patient || e->told == compare_knowledge(e))) ||
	       (v == VERDICT_BEHIND && e->root->forced);
}

static bool is_current(const struct root *r)
{
	return !r->gone && !r->deleting && r->generation == r->observed &&
	       r->labels.live == r->labels.observed;
}

bool compare_is_settled(const struct index *ix, const struct root *r)
{
	if (!is_current(r) || !r->ready)
		return false;
	for (size_t i = 0; i < r->n_edges; i++)
		if (compare_edge(ix, &r->edges[i]) != VERDICT_SETTLED)
			return false;
	return true;
}

/* A note on a ConfigMap of an object that is not Ready yet is told to its service by whoever made
 * it, and the status that records it follows. So does the status of a new generation, seconds after
 * its children if the service has a backlog. */
static int patience_ms(const struct edge *e)
{
	bool noted = e->role == EDGE_CHILD && compare_by_version(e->node->kind);
	bool is_edited = e->root->generation != e->root->observed;

	return is_edited || (noted && !e->root->ready) ? INDEX_COMPANY_MS : INDEX_PATIENCE_MS;
}

static void shorten(int *wait_ms, int ms)
{
	*wait_ms = *wait_ms && *wait_ms < ms ? *wait_ms : ms;
}

/* What has to be told of the records; *ret_wait_ms: how long something has to be waited for. */
static bool edges_want(struct index *ix, struct root *r, int *ret_wait_ms)
{
	bool want = false;

	*ret_wait_ms = 0;
	for (size_t i = 0; i < r->n_edges; i++) {
		struct edge *e = &r->edges[i];
		enum verdict v = compare_edge(ix, e);

		if (v == VERDICT_SETTLED)
			e->told = 0;
		else if (e->told == compare_knowledge(e))
			continue;
		else if (v == VERDICT_UNSURE && !r->patient)
			shorten(ret_wait_ms, patience_ms(e));
		else if (v == VERDICT_LATER && !r->patient)
			shorten(ret_wait_ms, INDEX_COMPANY_MS);
		else if (v == VERDICT_IN_TURN)
			ix->may_lack_portal = true;
		else if (v != VERDICT_BEHIND)
			want = true;
	}
	return want;
}

static bool root_wants(const struct root *r)
{
	return r->forced || r->keys.is_requested || r->gone || (r->deleting && !r->told_deleting) ||
	       (r->generation != r->observed && r->told_generation != r->generation) ||
	       (r->labels.live != r->labels.observed && r->labels.told != r->labels.live);
}

void compare_root(struct index *ix, struct root *r)
{
	int64_t now_us = ix->clock->monotonic_us(ix->clock->self);
	int wait_ms = 0;
	bool want;

	if (!compare_is_active(ix))
		return;
	want = edges_want(ix, r, &wait_ms);
	want = root_wants(r) || want;
	if (want && !r->is_due)
		r->since_us = now_us;
	if (want)
		graph_due(ix, r);
	else
		graph_not_due(ix, r);
	if (wait_ms > 0)
		graph_wait(ix, r, now_us + (int64_t)wait_ms * US_PER_MS);
	else
		graph_not_waiting(ix, r);
	if (compare_is_settled(ix, r))
		r->trace[0] = r->trace[1] = 0;
}

void compare_users(struct index *ix, const struct node *n)
{
	struct edge *e;

	LIST_FOREACH(e, &n->users, user)
	compare_root(ix, e->root);
}
