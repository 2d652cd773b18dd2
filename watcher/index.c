#include "watcher/index.h"

#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/endpoints.h"
#include "lib/plan/mark.h"
#include "lib/plan/members.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "watcher/collections.h"
#include "watcher/compare.h"
#include "watcher/graph.h"
#include "watcher/jobs.h"
#include "watcher/outages.h"
#include "watcher/roots.h"
#include "watcher/strays.h"

enum {
	US_PER_MS = 1000,
};

struct index *index_new(const struct clock_ops *clock, uint64_t kinds, const char *system_ns)
{
	struct index *ix = calloc(1, sizeof(*ix));

	if (!ix)
		abort();
	ix->clock = clock;
	ix->kinds = kinds;
	ix->system_ns = system_ns;
	ix->scratch = arena_new();
	/* Another process' round must not make the same message ids. */
	ix->round = clock->random(clock->self);
	TAILQ_INIT(&ix->due);
	TAILQ_INIT(&ix->due_jobs);
	TAILQ_INIT(&ix->waiting);
	TAILQ_INIT(&ix->keys.delayed);
	return ix;
}

void index_expect_images(struct index *ix, const char *const *images, size_t n)
{
	ix->images = images;
	ix->n_images = n;
}

void index_free(struct index *ix)
{
	if (!ix)
		return;
	graph_free(ix);
	arena_free(ix->scratch);
	free(ix);
}

/* ---- events ---- */

/* Adds the object to the metrics (sign 1), or subtracts it (-1). */
static void node_count(struct index *ix, const struct node *n, int sign)
{
	const struct root *r = n->root;

	if (!n->present)
		return;
	ix->n_present += (size_t)sign;
	ix->n_roots += (size_t)(r ? sign : 0);
	ix->n_problems += (size_t)(r && r->has_problem ? sign : 0);
	ix->n_expiring += (size_t)(r && r->expires ? sign : 0);
	ix->n_without_policy += (size_t)(r && r->lacks_policy ? sign : 0);
	ix->n_unenforced += (size_t)(r && r->is_unenforced ? sign : 0);
	ix->n_without_documents += (size_t)(r && r->lacks_documents ? sign : 0);
}

static void advance(struct index *ix, enum kind kind, const char *version)
{
	uint64_t v = graph_version_parse(version);

	if (v > ix->stream[kind])
		ix->stream[kind] = v;
}

static void mark(struct index *ix, uint64_t version)
{
	if (version > ix->system_mark)
		ix->system_mark = version;
}

static void mark_change(struct index *ix, const struct node *n)
{
	const struct ref ref = { n->kind, arena_dupn(ix->scratch, n->key, n->ns_len),
		node_name(n) };

	if (compare_is_for_all(ix, n))
		ix->portal_us = graph_now_us(ix) + (int64_t)INDEX_PORTAL_FIRST_MS * US_PER_MS;
	if (mark_covers(ix->system_ns, ref))
		mark(ix, n->version);
}

static struct ref event_ref(const struct index *ix, enum kind kind, const struct json *object)
{
	struct ref ref = ref_of(object);

	if (kind == KIND_API_POLICY)
		ref.ns = ix->system_ns;
	if (kind == KIND_ENDPOINT_SLICE && ref.name)
		ref.name = arena_printf(ix->scratch, "%s/%s",
			span_of(meta_label(object, LABEL_SERVICE_NAME)).at, ref.name);
	return ref;
}

void index_upsert(struct index *ix, enum kind kind, const struct json *object, const char *version)
{
	struct ref ref = event_ref(ix, kind, object);
	uint64_t v = graph_version_parse(meta_version(object));
	struct node *n;

	if (!graph_is_watched(ix, kind) || !ref.ns || !ref.name)
		return;
	advance(ix, kind, version);
	if (kind == KIND_POD) {
		jobs_see_pod(ix, object);
		return;
	}
	n = graph_node(ix, kind, ref.ns, ref.name);
	n->list = ix->list[kind];
	if (n->present && n->version == v)
		return;
	if (compare_is_collected(kind) && n->present)
		collections_toggle(ix, n);
	node_count(ix, n, -1);
	n->present = true;
	n->version = v;
	mark_change(ix, n);
	strays_read(ix, n, object);
	if (compare_is_collected(kind))
		collections_toggle(ix, n);
	if (kind == KIND_ENDPOINT_SLICE)
		collections_set_slice_ready(ix, n, slice_has_ready_endpoint(object));
	if (kind == KIND_API)
		collections_set_membership(ix, n, members_part(ix->scratch, object));
	if (kind == KIND_SERVICE && !str_eq(meta_label(object, LABEL_PART_OF), PART_OF)) {
		n->spec = n->state = 0; /* no child, or one that has lost its label */
	} else if (!compare_by_version(kind)) {
		const char *state = child_state(ix->scratch, kind, object);

		n->spec = graph_fingerprint(child_version(ix->scratch, kind, object));
		n->state = graph_fingerprint(state);
		n->is_short = str_eq(state, "Available") && deployment_is_short(object);
		if (kind == KIND_DEPLOYMENT)
			outages_read_deployment(n, object);
		if (kind == KIND_JOB)
			jobs_update(ix, n, object, state);
	}
	if (kind_is_ours(kind)) {
		roots_update(ix, n, object);
		compare_root(ix, n->root);
	}
	node_count(ix, n, 1);
	compare_users(ix, n);
	arena_reset(ix->scratch);
}

static void gone(struct index *ix, struct node *n, uint64_t version)
{
	n->owned++; /* stays until the end of this function */
	if (compare_is_collected(n->kind))
		collections_toggle(ix, n);
	node_count(ix, n, -1);
	n->present = false;
	n->version = version > n->version ? version : n->version;
	mark_change(ix, n);
	if (n->kind == KIND_ENDPOINT_SLICE)
		collections_set_slice_ready(ix, n, false);
	if (n->kind == KIND_API)
		collections_set_membership(ix, n, 0);
	graph_link(ix, n, NULL);
	if (n->root)
		graph_bury_root(ix, n->root);
	if (n->job)
		jobs_bury(ix, n->job);
	compare_users(ix, n);
	n->owned--;
	graph_release(ix, n);
}

void index_delete(struct index *ix, enum kind kind, const struct json *object, const char *version)
{
	struct ref ref = event_ref(ix, kind, object);
	uint64_t v = graph_version_parse(meta_version(object));
	struct node *n;

	if (!graph_is_watched(ix, kind) || !ref.ns || !ref.name)
		return;
	advance(ix, kind, version);
	n = graph_find(ix, kind, ref.ns, ref.name);
	if (n && n->present)
		gone(ix, n, v > graph_version_parse(version) ? v : graph_version_parse(version));
}

void index_list_begins(struct index *ix, enum kind kind)
{
	if (graph_is_watched(ix, kind))
		ix->list[kind]++;
}

static bool node_is_in(const struct node *n, const char *ns)
{
	return strlen(ns) == n->ns_len && memcmp(ns, n->key, n->ns_len) == 0;
}

void index_namespace_list_begins(struct index *ix, enum kind kind, const char *ns)
{
	for (struct node *n = ix->nodes[kind]; n; n = n->hh.next)
		if (node_is_in(n, ns))
			n->list = ix->list[kind] - 1;
}

/* What the list of ns (NULL: of all namespaces) did not name is gone. Burying may free other nodes,
 * so the dead are pinned first.
 */
static void sweep(struct index *ix, enum kind kind, const char *ns)
{
	struct vec dead = { 0 };

	for (struct node *n = ix->nodes[kind]; n; n = n->hh.next) {
		if (!n->present || n->list == ix->list[kind] || node_is_collection(n) ||
			(ns && !node_is_in(n, ns)))
			continue;
		n->owned++;
		vec_add(ix->scratch, &dead, n);
	}
	vec_foreach (struct node *, n, &dead) {
		n->owned--;
		gone(ix, n, ix->stream[kind]);
	}
	arena_reset(ix->scratch);
}

/* The gateways' pods must know that Istio has been installed, before they get its sidecar. The list
 * of a kind that is not served has no version. */
static void mesh_follow(struct index *ix, const char *version)
{
	const bool lacked_mesh = ix->lacks_mesh;

	ix->lacks_mesh = graph_version_parse(version) == 0;
	if (lacked_mesh && !ix->lacks_mesh)
		index_force_gateways(ix);
}

void index_list_ended(struct index *ix, enum kind kind, const char *version)
{
	bool complete = index_is_complete(ix);

	if (!graph_is_watched(ix, kind))
		return;
	advance(ix, kind, version);
	sweep(ix, kind, NULL);
	if (kind == KIND_ISTIO_GATEWAY)
		mesh_follow(ix, version);
	/* What was deleted before we began to watch left no trace. */
	if (!(ix->listed & KIND_BIT(kind)))
		mark(ix, graph_version_parse(version));
	ix->listed |= KIND_BIT(kind);
	if (!complete && index_is_complete(ix))
		index_compare_all(ix);
}

void index_namespace_list_ended(
	struct index *ix, enum kind kind, const char *ns, const char *version)
{
	advance(ix, kind, version);
	sweep(ix, kind, ns);
}

bool index_has_dependents(const struct index *ix, enum kind kind, const char *ns)
{
	for (const struct node *n = ix->nodes[kind]; n; n = n->hh.next)
		if (!LIST_EMPTY(&n->users) && node_is_in(n, ns))
			return true;
	return false;
}

bool index_is_complete(const struct index *ix)
{
	return (ix->listed & ix->kinds) == ix->kinds;
}

struct index_figures index_figures(const struct index *ix)
{
	struct index_figures f = { .objects = ix->n_present,
		.roots = ix->n_roots,
		.problems = ix->n_problems,
		.expiring = ix->n_expiring,
		.without_policy = ix->n_without_policy,
		.unenforced = ix->n_unenforced,
		.without_documents = ix->n_without_documents,
		.records = ix->n_edges,
		.due = ix->n_due,
		.outdated = ix->upgrade.n_outdated,
		.upgrade_stopped_by = *ix->upgrade.stopped_by ? ix->upgrade.stopped_by : NULL,
		.bytes = ix->bytes };

	for (size_t kind = 0; kind < KIND_COUNT; kind++) {
		f.bytes += ix->nodes[kind]
				   ? HASH_OVERHEAD(hh, ix->nodes[kind]) -
					     HASH_COUNT(ix->nodes[kind]) * sizeof(UT_hash_handle)
				   : 0;
	}
	for (const struct node *n = ix->nodes[KIND_SHARED_GATEWAY]; n; n = n->hh.next)
		if (n->present && n->root && n->root->used_percent >= f.fullest_percent) {
			f.fullest_gateway = n->key;
			f.fullest_percent = n->root->used_percent;
		}
	return f;
}
