#include "watcher/strays.h"

#include "lib/plan/stray.h"
#include "watcher/compare.h"
#include "watcher/delays.h"
#include "watcher/graph.h"

enum {
	STRAY_MISSES = 2,
	MAX_REPORTED = 32, /* in one change event */
	US_PER_MS = 1000,
};

void strays_read(struct index *ix, struct node *n, const struct json *object)
{
	const struct ref root = stray_root(ix->scratch, n->kind, object, ix->system_ns);

	graph_link(ix, n,
		root.kind == KIND_NONE ? NULL : graph_node(ix, root.kind, root.ns, root.name));
	if (n->link)
		n->link->misses = 0;
	if (n->link || kind_is_ours(n->kind))
		ix->strays.are_possible = true;
}

static bool link_is_recorded(const struct link *l)
{
	for (const struct edge *e = LIST_FIRST(&l->node->users); e; e = LIST_NEXT(e, user))
		if (e->root->node == l->owner)
			return true;
	return false;
}

/* Counts one more search for an unrecorded object. Returns whether it must be reported now. */
static bool link_search(struct index *ix, struct link *l)
{
	if (link_is_recorded(l)) {
		l->misses = 0;
		return false;
	}
	if (l->misses == 0)
		l->told = 0;
	if (l->misses < STRAY_MISSES)
		l->misses++;
	if (l->misses < STRAY_MISSES)
		ix->strays.are_possible = true;
	return l->misses == STRAY_MISSES && l->told != l->owner->version;
}

static void root_search(struct index *ix, struct root *r)
{
	bool has_new_stray = false;

	/* The reconcile of an edit is still to come, and may record them. */
	if (r->gone || r->deleting || r->generation != r->observed)
		return;
	for (struct link *l = LIST_FIRST(&r->node->linked); l; l = LIST_NEXT(l, entry))
		if (link_search(ix, l)) {
			l->told = r->node->version;
			has_new_stray = true;
		}
	if (has_new_stray) {
		r->forced = true;
		compare_root(ix, r);
	}
}

void strays_tick(struct index *ix)
{
	const int64_t now_us = graph_now_us(ix);

	if (!ix->strays.are_possible || now_us < ix->strays.due_us)
		return;
	ix->strays.are_possible = false;
	ix->strays.due_us = now_us + (int64_t)INDEX_STRAYS_MS * US_PER_MS;
	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		for (struct node *n = ix->nodes[kind]; n; n = n->hh.next)
			if (n->root)
				root_search(ix, n->root);
}

struct vec strays_of(struct arena *a, const struct root *r)
{
	struct vec strays = { 0 };

	for (const struct link *l = LIST_FIRST(&r->node->linked); l; l = LIST_NEXT(l, entry))
		if (l->misses == STRAY_MISSES && !link_is_recorded(l) && strays.n < MAX_REPORTED)
			vec_add(a, &strays, l->node);
	return strays;
}

void strays_forget_published(struct index *ix, const struct root *r)
{
	for (struct link *l = LIST_FIRST(&r->node->linked); l; l = LIST_NEXT(l, entry))
		l->told = 0;
	ix->strays.are_possible = true;
}
