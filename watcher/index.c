#include "watcher/index.h"

#include "lib/api/build.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/deployment.h"
#include "lib/plan/endpoints.h"
#include "lib/plan/mark.h"
#include "lib/plan/members.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "watcher/compare.h"
#include "watcher/graph.h"
#include "watcher/key_check.h"
#include "watcher/outages.h"
#include "watcher/requeue.h"
#include "watcher/upgrade.h"

enum {
	MAX_RECORDS = 4096, /* of one object; a world is smaller */
	US_PER_MS = 1000,
};

/* Decimal; 0 for anything else. */
static uint64_t number(const char *version)
{
	char *end = NULL;
	uint64_t n = version ? strtoull(version, &end, 10) : 0;

	return end && *end == '\0' ? n : 0;
}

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

static bool is_watched(const struct index *ix, enum kind kind)
{
	if (kind == KIND_READY_ENDPOINTS)
		kind = KIND_ENDPOINT_SLICE;
	return kind > KIND_NONE && kind < KIND_COUNT && (ix->kinds & KIND_BIT(kind));
}

/* ---- what a status records ---- */

static bool read_dependency(const struct index *ix, const struct json *d, struct edge_spec *ret)
{
	ret->kind = kind_by_name(json_get_str(d, "kind"));
	ret->ns = json_get_str(d, "namespace");
	ret->name = json_get_str(d, "name");
	ret->recorded = number(json_get_str(d, "resourceVersion"));
	ret->role = EDGE_INPUT;
	return is_watched(ix, ret->kind) && ret->ns && ret->name;
}

static bool read_child(
	const struct index *ix, const struct json *c, const char *ns, struct edge_spec *ret)
{
	const char *version = json_get_str(c, "version");

	ret->kind = kind_by_name(json_get_str(c, "kind"));
	ret->ns = ns;
	ret->name = json_get_str(c, "name");
	ret->role = EDGE_CHILD;
	ret->recorded =
		compare_by_version(ret->kind) ? number(version) : graph_fingerprint(version);
	ret->state = graph_fingerprint(json_get_str(c, "state"));
	return is_watched(ix, ret->kind) && ret->name;
}

static void read_records(
	struct index *ix, struct root *r, const struct json *object, const char *ns)
{
	const struct json *dependencies = json_path(object, "status", "dependencies", NULL);
	const struct json *children = json_path(object, "status", "children", NULL);
	size_t most = json_len(dependencies) + json_len(children);
	struct edge_spec *specs = arena_alloc(ix->scratch, (most + 1) * sizeof(*specs));
	size_t n = 0;

	json_foreach (d, dependencies)
		n += n < MAX_RECORDS && read_dependency(ix, d, &specs[n]);
	json_foreach (c, children)
		n += n < MAX_RECORDS && read_child(ix, c, ns, &specs[n]);
	graph_set_edges(ix, r, specs, n);
}

static bool certificate_expires(const struct json *object)
{
	const char *reason =
		json_get_str(status_condition(object, COND_CERTIFICATES_VALID), "reason");

	return str_eq(reason, REASON_CERT_EXPIRES_SOON) || str_eq(reason, REASON_CERT_EXPIRED);
}

static bool policy_is_pending(const struct json *object)
{
	const struct json *applied = status_condition(object, COND_POLICY_APPLIED);

	return applied && !str_eq(json_get_str(applied, "status"), "True");
}

static void set_uid(char uid[UID_SIZE], const struct json *object)
{
	(void)snprintf(
		uid, UID_SIZE, "%.*s", UID_SIZE - 1, meta_uid(object) ? meta_uid(object) : "");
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
}

static uint8_t used_percent_read(const struct json *object)
{
	int64_t highest = 0;
	int64_t percent;

	json_foreach (used, json_path(object, "status", STATUS_USED_PERCENT, NULL))
		if (json_int(used, &percent) && percent > highest)
			highest = percent;
	return highest < UINT8_MAX ? (uint8_t)highest : UINT8_MAX;
}

/* Until a status has a record, the labels that were seen first count as observed. */
static void read_labels(struct index *ix, struct labels *labels, const struct json *object)
{
	const char *recorded = json_str(json_path(object, "status", STATUS_OBSERVED_LABELS, NULL));

	labels->live = graph_fingerprint(labels_version(ix->scratch, object));
	if (recorded || labels->observed == 0)
		labels->observed = recorded ? graph_fingerprint(recorded) : labels->live;
	if (labels->live == labels->observed)
		labels->told = 0;
}

static void update_root(struct index *ix, struct node *n, const struct json *object)
{
	struct root *r = graph_root(ix, n);
	char uid[UID_SIZE];

	set_uid(uid, object);
	if (!str_eq(uid, r->uid) || r->gone) {
		/* New, or another one of the same name. */
		graph_not_due(ix, r);
		memcpy(r->uid, uid, sizeof(uid));
		r->gone = false;
		r->forced = false;
		r->told_generation = 0;
		r->told_deleting = false;
		r->upgrade = (struct upgrade){ 0 };
		r->labels = (struct labels){ 0 };
		r->traced_generation = 0;
		r->trace[0] = r->trace[1] = 0;
	}
	r->generation = meta_generation(object);
	r->observed = json_get_int(json_get(object, "status"), "observedGeneration", 0);
	if (n->kind == KIND_TARGET_ENDPOINT ||
		json_path(object, "status", STATUS_OBSERVED_LABELS, NULL))
		read_labels(ix, &r->labels, object);
	else
		r->labels = (struct labels){ 0 };
	r->deleting = meta_deleting(object);
	r->ready = status_is_settled(object);
	r->has_problem = json_path(object, "status", "problem", NULL) != NULL;
	r->has_failure = r->has_problem && status_has_failure(n->kind, object);
	r->expires = certificate_expires(object);
	r->lacks_policy = policy_is_pending(object);
	r->is_unenforced = str_eq(
		json_get_str(status_condition(object, COND_ACCESS_ENFORCED), "status"), "False");
	if (n->kind == KIND_API || n->kind == KIND_SHARED_GATEWAY)
		upgrade_read(ix, r, object);
	if (n->kind == KIND_API)
		key_check_read(ix, r, object);
	r->used_percent = used_percent_read(object);
	r->patient = false;
	requeue_read(ix, r, object);
	graph_not_waiting(ix, r);
	read_records(ix, r, object, json_get_str(json_get(object, "metadata"), "namespace"));
}

static const char *owner_name(const struct json *job)
{
	json_foreach (o, json_path(job, "metadata", "ownerReferences", NULL))
		if (json_get_bool(o, "controller", false) &&
			str_eq(json_get_str(o, "kind"), kind_info(KIND_API)->kind))
			return json_get_str(o, "name");
	return meta_label(job, LABEL_OWNER);
}

static enum job_state job_state(const char *state)
{
	if (str_eq(state, "Complete"))
		return JOB_COMPLETE;
	return str_eq(state, "Failed") ? JOB_FAILED : JOB_RUNNING;
}

static void update_job(
	struct index *ix, struct node *n, const struct json *object, const char *state)
{
	const char *owner = owner_name(object);
	const char *owner_ns = meta_label(object, LABEL_OWNER_NAMESPACE);
	struct job *j = graph_job(ix, n);
	enum job_state before = j->state;
	char uid[UID_SIZE];

	set_uid(uid, object);
	if (!str_eq(uid, j->uid)) {
		before = JOB_RUNNING;
		j->pod_ended = false;
		j->pod_told = false;
		graph_not_due_job(ix, j);
		memcpy(j->uid, uid, sizeof(uid));
	}
	j->gone = false;
	j->state = job_state(state);
	if (owner)
		graph_own_job(ix, j,
			graph_node(ix, KIND_API, owner_ns ? owner_ns : ref_of(object).ns, owner));
	if (j->state == before || j->state == JOB_RUNNING || !compare_is_active(ix))
		return;
	/* Whoever was told that its pod has ended looks until there is a result. */
	if (j->state == JOB_COMPLETE && j->pod_told)
		return;
	j->since_us = graph_now_us(ix);
	graph_due_job(ix, j);
}

/* Its containers say so up to a second before its phase does. */
static bool pod_has_ended(const struct json *pod)
{
	const struct json *containers = json_path(pod, "status", "containerStatuses", NULL);
	const char *phase = json_str(json_path(pod, "status", "phase", NULL));

	if (str_eq(phase, "Succeeded") || str_eq(phase, "Failed"))
		return true;
	json_foreach (c, containers)
		if (!json_path(c, "state", "terminated", NULL))
			return false;
	return json_len(containers) > 0;
}

/* The Job controller counts pods once a second: who waits for a Job is told when its pod has ended.
 * Nothing is kept of pods. */
static void see_pod(struct index *ix, const struct json *pod)
{
	const char *name = meta_label(pod, "batch.kubernetes.io/job-name");
	struct node *n = name ? graph_find(ix, KIND_JOB, ref_of(pod).ns, name) : NULL;

	if (!n || !n->job || n->job->state != JOB_RUNNING || n->job->pod_ended)
		return;
	if (!pod_has_ended(pod))
		return;
	n->job->pod_ended = true;
	if (!compare_is_active(ix))
		return;
	n->job->since_us = graph_now_us(ix);
	graph_due_job(ix, n->job);
}

static void look_at_users(struct index *ix, struct node *n)
{
	struct edge *e;

	LIST_FOREACH(e, &n->users, user)
	compare_root(ix, e->root);
}

static void advance(struct index *ix, enum kind kind, const char *version)
{
	uint64_t v = number(version);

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

/* The node of an EndpointSlice is named "service/slice", and that of its collection "service". */
static bool node_is_collection(const struct node *n)
{
	return n->kind == KIND_ENDPOINT_SLICE ? !strchr(node_name(n), '/')
					      : str_eq(node_name(n), ALL_NAMES);
}

/* Adds a part to the version of the object's collection, or takes it out again. */
static void collection_toggle(struct index *ix, const struct node *n, uint64_t part)
{
	const char *name = node_name(n);
	const char *slash = strchr(name, '/');
	struct node *all = graph_node(ix, n->kind, arena_dupn(ix->scratch, n->key, n->ns_len),
		slash ? arena_dupn(ix->scratch, name, (size_t)(slash - name)) : ALL_NAMES);

	all->version ^= part;
	all->present = all->version != 0;
	look_at_users(ix, all);
	graph_release(ix, all);
}

/* Adds an object to its collection, or takes it out again. */
static void toggle(struct index *ix, const struct node *n)
{
	const char *slash = strchr(node_name(n), '/');

	collection_toggle(ix, n, collection_part(slash ? slash + 1 : node_name(n), n->version));
}

static void api_set_membership(struct index *ix, struct node *api, uint64_t part)
{
	if (part != api->state)
		collection_toggle(ix, api, api->state ^ part);
	api->state = part;
}

/* Counts the slices of a Service that have a ready endpoint. Only a change from or to zero is news.
 */
static void slice_set_ready(struct index *ix, struct node *slice, bool is_ready)
{
	const char *name = node_name(slice);
	struct node *service;

	if (is_ready == (slice->state > 0))
		return;
	slice->state = is_ready;
	service = graph_node(ix, KIND_READY_ENDPOINTS,
		arena_dupn(ix->scratch, slice->key, slice->ns_len),
		arena_dupn(ix->scratch, name, strcspn(name, "/")));
	service->state = is_ready ? service->state + 1 : service->state - 1;
	if (service->present != (service->state > 0)) {
		service->present = service->state > 0;
		service->version = slice->version;
		look_at_users(ix, service);
	}
	graph_release(ix, service);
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
	uint64_t v = number(meta_version(object));
	struct node *n;

	if (!is_watched(ix, kind) || !ref.ns || !ref.name)
		return;
	advance(ix, kind, version);
	if (kind == KIND_POD) {
		see_pod(ix, object);
		return;
	}
	n = graph_node(ix, kind, ref.ns, ref.name);
	n->list = ix->list[kind];
	if (n->present && n->version == v)
		return;
	if (compare_is_collected(kind) && n->present)
		toggle(ix, n);
	node_count(ix, n, -1);
	n->present = true;
	n->version = v;
	mark_change(ix, n);
	if (compare_is_collected(kind))
		toggle(ix, n);
	if (kind == KIND_ENDPOINT_SLICE)
		slice_set_ready(ix, n, slice_has_ready_endpoint(object));
	if (kind == KIND_API)
		api_set_membership(ix, n, members_part(ix->scratch, object));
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
			update_job(ix, n, object, state);
	}
	if (kind_is_ours(kind)) {
		update_root(ix, n, object);
		compare_root(ix, n->root);
	}
	node_count(ix, n, 1);
	look_at_users(ix, n);
	arena_reset(ix->scratch);
}

static void bury_job(struct index *ix, struct job *j)
{
	if (j->state != JOB_RUNNING && !j->is_due) {
		graph_drop_job(ix, j);
		return;
	}
	j->gone = true;
	j->since_us = graph_now_us(ix);
	graph_due_job(ix, j);
}

static void gone(struct index *ix, struct node *n, uint64_t version)
{
	n->owned++; /* stays until the end of this function */
	if (compare_is_collected(n->kind))
		toggle(ix, n);
	node_count(ix, n, -1);
	n->present = false;
	n->version = version > n->version ? version : n->version;
	mark_change(ix, n);
	if (n->kind == KIND_ENDPOINT_SLICE)
		slice_set_ready(ix, n, false);
	if (n->kind == KIND_API)
		api_set_membership(ix, n, 0);
	if (n->root)
		graph_bury_root(ix, n->root);
	if (n->job)
		bury_job(ix, n->job);
	look_at_users(ix, n);
	n->owned--;
	graph_release(ix, n);
}

void index_delete(struct index *ix, enum kind kind, const struct json *object, const char *version)
{
	struct ref ref = event_ref(ix, kind, object);
	uint64_t v = number(meta_version(object));
	struct node *n;

	if (!is_watched(ix, kind) || !ref.ns || !ref.name)
		return;
	advance(ix, kind, version);
	n = graph_find(ix, kind, ref.ns, ref.name);
	if (n && n->present)
		gone(ix, n, v > number(version) ? v : number(version));
}

void index_list_begins(struct index *ix, enum kind kind)
{
	if (is_watched(ix, kind))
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

void index_list_ended(struct index *ix, enum kind kind, const char *version)
{
	bool complete = index_is_complete(ix);

	if (!is_watched(ix, kind))
		return;
	advance(ix, kind, version);
	sweep(ix, kind, NULL);
	/* What was deleted before we began to watch left no trace. */
	if (!(ix->listed & KIND_BIT(kind)))
		mark(ix, number(version));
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
