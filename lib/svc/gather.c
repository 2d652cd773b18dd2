#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/endpoints.h"
#include "lib/plan/mark.h"
#include "lib/plan/members.h"
#include "lib/plan/orphan.h"
#include "lib/plan/stray.h"
#include "lib/plan/world.h"
#include "lib/svc/cache.h"
#include "lib/svc/denied.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"

enum {
	MAX_ROUNDS = 12,    /* each answers a question that the one before raised */
	MAX_OBJECTS = 2000, /* of one world */
};

static bool get(
	struct runtime *rt, struct world *w, struct object *objects, size_t n, struct err *err)
{
	if (n == 0)
		return true;
	runtime_keep_alive(rt);
	return rt->kube.get(rt->kube.self, w->arena, objects, n, err);
}

/* What a service can no longer read counts as missing, so that it still cleans up elsewhere. */
static bool is_out_of_reach(const struct world *w, const char *ns, const struct err *err)
{
	return str_eq(ns, w->root_ref.ns) && denied_after_deletion(w, err);
}

static bool is_optional(const struct needs *n, struct ref ref)
{
	vec_foreach (const struct need *, need, &n->refs)
		if (ref_eq(need->ref, ref))
			return need->is_optional;
	return false;
}

static bool get_reachable(struct runtime *rt, struct world *w, const struct needs *n,
	struct object *objects, size_t count, struct err *err)
{
	if (get(rt, w, objects, count, err))
		return true;
	if (err->code != ERR_DENIED)
		return false;
	for (struct object *o = objects; o < objects + count; o++)
		if (!get(rt, w, o, 1, err) && !is_out_of_reach(w, o->ref.ns, err) &&
			!(err->code == ERR_DENIED && is_optional(n, o->ref)))
			return false;
	return true;
}

static bool is_made_of_slices(enum kind kind)
{
	return kind == KIND_ENDPOINT_SLICE || kind == KIND_READY_ENDPOINTS;
}

static void scratch_free(void *scratch)
{
	arena_free(scratch);
}

/* The APIs are read into a scratch arena, because only a few of their fields are kept. */
static bool get_members(struct runtime *rt, struct world *w, struct object *o, struct err *err)
{
	struct arena *scratch = arena_new();
	const struct kube_query query = {
		.kind = KIND_API, .ns = o->ref.ns, .containing = "sharedGateway"
	};
	struct vec apis = { 0 };

	arena_defer(w->arena, scratch_free, scratch); /* the fiber may be dropped during the call */
	if (!rt->kube.list(rt->kube.self, scratch, &query, &apis, err))
		return false;
	o->json = members_json(w->arena, &apis);
	arena_reset(scratch);
	return true;
}

/* A kind that the server does not know has no objects. An outdated list would stay until the next
 * resync, which is too long for policies and endpoints. */
static bool get_all(struct runtime *rt, struct world *w, struct object *o, struct err *err)
{
	const bool of_service = is_made_of_slices(o->ref.kind);
	struct vec items = { 0 };

	runtime_keep_alive(rt);
	if (o->ref.kind == KIND_API)
		return get_members(rt, w, o, err);
	if (!rt->kube.list(rt->kube.self, w->arena,
		    &(struct kube_query){ .kind = of_service ? KIND_ENDPOINT_SLICE : o->ref.kind,
			    .ns = o->ref.ns,
			    .labels = of_service ? arena_printf(w->arena, LABEL_SERVICE_NAME "=%s",
							   o->ref.name)
						 : NULL,
			    .recent = o->ref.kind == KIND_REFERENCE_GRANT },
		    &items, err) &&
		err->code != ERR_NOT_FOUND)
		return false;
	o->json = o->ref.kind == KIND_READY_ENDPOINTS ? ready_endpoints_json(w->arena, &items)
						      : collection_json(w->arena, &items);
	return true;
}

/* A message that comes back may have been on its way for long. */
static uint64_t mark_of(const struct world *w, struct ref ref)
{
	return w->attempt == 1 && mark_covers(w->system_ns, ref) ? w->system_mark : 0;
}

/* The version that a kept child still has, as far as the message and the root's status say.
 * The messages of builder-svc name no child, although its result is in a ConfigMap. */
static const char *recorded_child(const struct world *w, struct ref ref)
{
	struct child c;

	if (w->attempt > 1 || (w->moved.n == 0 && ref.kind == KIND_CONFIG_MAP) ||
		!world_child(w, ref.kind, ref.name, &c))
		return NULL;
	return c.version;
}

static bool is_known(
	struct runtime *rt, struct world *w, const struct need *need, struct object *ret)
{
	struct object_cache_hint hint = { .recorded = world_dependency(w, need->ref),
		.mark = mark_of(w, need->ref),
		.now_ms = rt->clock.now_ms(rt->clock.self) };

	ret->ref = need->ref;
	if (need->role == REF_CHILD || need->is_fresh || world_has_moved(w, need->ref))
		return false;
	if (need->role == REF_KEPT && !(hint.recorded = recorded_child(w, need->ref)) && !hint.mark)
		return false;
	if (!object_cache_get(rt->cache, w->arena, ret, hint))
		return false;
	rt->counts.cached++;
	return true;
}

static bool is_kept(const struct needs *n, struct ref ref)
{
	vec_foreach (const struct need *, need, &n->refs)
		if (need->role != REF_CHILD && ref_eq(need->ref, ref))
			return true;
	return false;
}

static void remember(
	struct runtime *rt, struct world *w, const struct needs *n, const struct object *o)
{
	if (is_kept(n, o->ref))
		object_cache_put(
			rt->cache, w->arena, o, w->system_mark, rt->clock.now_ms(rt->clock.self));
}

/* Read at once, for the world and for the cache. */
static bool read_batch(struct runtime *rt, struct world *w, const struct needs *n,
	struct object *batch, size_t count, struct err *err)
{
	bool ok;

	for (size_t i = 0; i < count; i++)
		if (is_kept(n, batch[i].ref))
			object_cache_expect(rt->cache, w->arena, batch[i].ref);
	ok = get_reachable(rt, w, n, batch, count, err);
	for (size_t i = 0; i < count; i++) {
		if (ok) {
			vec_add(w->arena, &w->objects, &batch[i]);
			remember(rt, w, n, &batch[i]);
		} else if (is_kept(n, batch[i].ref)) {
			object_cache_forget(rt->cache, w->arena, batch[i].ref);
		}
	}
	return ok;
}

/* Waits for the read that is pending now, but not for later ones. The cache does not keep a large
 * object, so other reconciles may read it one after the other without end. */
static void pending_read_await(struct runtime *rt, struct world *w, struct ref ref)
{
	const uint64_t awaited = object_cache_pending_read(rt->cache, w->arena, ref);

	while (awaited != 0 && object_cache_pending_read(rt->cache, w->arena, ref) == awaited)
		fiber_wait();
}

/* What another reconcile has asked for is there in a moment; if its read fails, we ask ourselves.
 */
static bool take_expected(struct runtime *rt, struct world *w, const struct needs *n,
	const struct need **expected, size_t n_expected, struct err *err)
{
	struct object *found = arena_alloc(w->arena, n_expected * sizeof(*found) + 1);
	struct object *batch = arena_alloc(w->arena, n_expected * sizeof(*batch) + 1);
	size_t count = 0;

	for (size_t i = 0; i < n_expected; i++) {
		pending_read_await(rt, w, expected[i]->ref);
		if (is_known(rt, w, expected[i], &found[i]))
			vec_add(w->arena, &w->objects, &found[i]);
		else
			batch[count++].ref = expected[i]->ref;
	}
	return read_batch(rt, w, n, batch, count, err);
}

/* Everything of one round that is not in the world yet. */
static bool read_objects(
	struct runtime *rt, struct world *w, const struct needs *n, bool *ret_grew, struct err *err)
{
	struct object *batch = arena_alloc(w->arena, n->refs.n * sizeof(*batch) + 1);
	struct object *known = arena_alloc(w->arena, n->refs.n * sizeof(*known) + 1);
	const struct need **expected = arena_alloc(w->arena, n->refs.n * sizeof(*expected) + 1);
	size_t n_known = 0, n_expected = 0, count = 0;

	vec_foreach (const struct need *, need, &n->refs) {
		struct ref r = need->ref;

		if (ref_eq(r, w->root_ref) || world_find(w, r.kind, r.ns, r.name))
			continue;
		*ret_grew = true;
		if (is_known(rt, w, need, &known[n_known])) {
			vec_add(w->arena, &w->objects, &known[n_known++]);
		} else if (str_eq(r.name, ALL_NAMES) || is_made_of_slices(r.kind)) {
			if (!get_all(rt, w, &known[n_known], err))
				return false;
			remember(rt, w, n, &known[n_known]);
			vec_add(w->arena, &w->objects, &known[n_known++]);
		} else if (need->role == REF_INPUT && fiber_inside() &&
			   object_cache_pending_read(rt->cache, w->arena, r) != 0) {
			expected[n_expected++] = need;
		} else {
			batch[count++].ref = r;
		}
	}
	if (w->objects.n + count + n_expected > MAX_OBJECTS)
		return err_set(
			err, ERR_LIMIT, "the object refers to more than %d others", MAX_OBJECTS);
	return read_batch(rt, w, n, batch, count, err) &&
	       take_expected(rt, w, n, expected, n_expected, err);
}

static bool read_lists(
	struct runtime *rt, struct world *w, const struct needs *n, bool *ret_grew, struct err *err)
{
	vec_foreach (struct world_list *, l, &n->lists) {
		if (world_list(w, l->kind, l->ns, l->selector))
			continue;
		runtime_keep_alive(rt);
		if (!rt->kube.list(rt->kube.self, w->arena,
			    &(struct kube_query){ l->kind, l->ns, l->selector, l->fields, l->recent,
				    l->limit, l->containing },
			    &l->items, err)) {
			l->is_denied = err->code == ERR_DENIED;
			if (!(l->is_optional && l->is_denied) && !is_out_of_reach(w, l->ns, err))
				return false;
		}
		vec_add(w->arena, &w->lists, l);
		*ret_grew = true;
	}
	return true;
}

/* A child that is known to have moved is looked at even if the service does not ask, so that the
 * record is put right. */
static void need_moved_children(const struct world *w, struct needs *n)
{
	struct child c;

	vec_foreach (const struct ref *, r, &w->moved)
		if (str_eq(r->ns, w->root_ref.ns) && world_child(w, r->kind, r->name, &c))
			need_child(n, r->kind, r->ns, r->name);
}

/* Returns the strays (struct ref *) that the message names: what the status of the same version
 * does not record. If the status has changed since, the watcher reports them again. No status
 * records a Job. */
static struct vec strays_reported(const struct world *w, const struct msg *msg)
{
	struct vec strays = { 0 };
	struct child c;

	if (!w->root || !str_eq(meta_version(w->root), msg->resource_version))
		return strays;
	vec_foreach (struct ref *, r, &w->moved)
		if (r->kind != KIND_JOB && str_eq(r->ns, w->root_ref.ns) &&
			!world_child(w, r->kind, r->name, &c) && !world_dependency(w, *r))
			vec_add(w->arena, &strays, r);
	return strays;
}

/* Adds the reported strays to the root's children, before the service decides what to read. */
static bool strays_record(
	struct runtime *rt, const struct msg *msg, struct world *w, struct err *err)
{
	const struct vec strays = strays_reported(w, msg);
	struct object *batch = arena_alloc(w->arena, strays.n * sizeof(*batch) + 1);

	vec_foreach (const struct ref *, r, &strays)
		batch[r_i].ref = *r;
	if (!get(rt, w, batch, strays.n, err))
		return false;
	for (size_t i = 0; i < strays.n; i++)
		stray_record(w, batch[i].json);
	return true;
}

static void orphans_record(struct world *w)
{
	vec_foreach (const struct need *, need, &w->needed)
		if (need->role != REF_INPUT)
			orphan_record(
				w, world_get(w, need->ref.kind, need->ref.ns, need->ref.name));
}

/* The cached root is as new as the message, or newer: builder-svc may read an API before its status
 * is written. If it is stale after all, the status cannot be written, and the next attempt reads.
 */
static bool read_root(struct runtime *rt, struct world *w, const struct msg *msg,
	struct object *ret, struct err *err)
{
	bool known = w->attempt == 1 && !str_empty(msg->resource_version) &&
		     object_cache_get(rt->cache, w->arena, ret,
			     (struct object_cache_hint){ .recorded = msg->resource_version,
				     .now_ms = rt->clock.now_ms(rt->clock.self),
				     .may_be_newer = true });

	rt->counts.cached += known;
	return known || get(rt, w, ret, 1, err);
}

/* Of what the service allocates, only the names and its context remain. */
static void ask_service(struct runtime *rt, const struct world *w, struct needs *ret)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct needs asked = { .arena = scratch };
	struct world view = *w;
	struct arena *a = w->arena;

	view.arena = scratch;
	rt->service->needs(&view, &asked);
	vec_foreach (const struct need *, x, &asked.refs) {
		struct need *copy = arena_alloc(a, sizeof(*copy));

		*copy = *x;
		copy->ref.ns = arena_dup(a, x->ref.ns);
		copy->ref.name = arena_dup(a, x->ref.name);
		vec_add(a, &ret->refs, copy);
	}
	vec_foreach (struct world_list *, l, &asked.lists) {
		l->ns = arena_dup(a, l->ns);
		l->selector = arena_dup(a, l->selector);
		l->fields = arena_dup(a, l->fields);
		l->containing = arena_dup(a, l->containing);
		need_query(ret, l);
	}
}

bool runtime_gather(struct runtime *rt, const struct msg *msg, struct world *w, struct err *err)
{
	struct object root = { .ref = msg->ref };

	w->root_ref = msg->ref;
	w->moved = msg->moved;
	w->system_mark = msg->system_mark;
	w->system_ns = rt->system_ns;
	w->env = rt->env;
	w->now_s = rt->clock.now_ms(rt->clock.self) / 1000;
	if (!read_root(rt, w, msg, &root, err))
		return false;
	w->root = root.json;
	if (w->root && !meta_deleting(w->root) && denied_commands(w))
		return err_set(
			err, ERR_DENIED, "a RoleBinding is missing; run: %s", denied_commands(w));
	w->context = arena_alloc(w->arena, sizeof(*w->context));
	w->context->arena = w->arena;
	budget_wait_to_read(rt);
	if (!strays_record(rt, msg, w, err))
		return false;
	for (int round = 0; round < MAX_ROUNDS; round++) {
		struct needs n = { .arena = w->arena };
		bool grew = false;

		ask_service(rt, w, &n);
		need_moved_children(w, &n);
		if (!read_objects(rt, w, &n, &grew, err) || !read_lists(rt, w, &n, &grew, err))
			return false;
		w->needed = n.refs;
		orphans_record(w);
		budget_wait_to_parse(rt, w);
		if (!grew)
			return true;
	}
	return err_set(err, ERR_BUG, "%s still asks for more after %d rounds", rt->service->name,
		MAX_ROUNDS);
}

static bool changed_meanwhile(const struct world *w, struct ref ref, struct err *err)
{
	return err_set(err, ERR_CONFLICT, "%s has changed meanwhile", ref_text(w->arena, ref));
}

bool runtime_confirm_inputs(struct runtime *rt, const struct world *w, struct err *err)
{
	struct world now = *w;
	struct object root = { .ref = w->root_ref };
	struct needs n = { .arena = w->arena };
	bool grew = false;

	now.arena = arena_new();
	now.objects = (struct vec){ 0 };
	arena_defer(w->arena, scratch_free, now.arena); /* the fiber may be dropped during a call */
	vec_foreach (const struct need *, need, &w->needed) {
		if (need->role != REF_INPUT)
			continue;
		struct need *fresh = arena_alloc(now.arena, sizeof(*fresh));

		*fresh = *need;
		fresh->is_fresh = true;
		vec_add(now.arena, &n.refs, fresh);
	}
	if (!get(rt, &now, &root, 1, err) || !read_objects(rt, &now, &n, &grew, err))
		return false;
	if (!str_eq(meta_version(root.json), meta_version(w->root)))
		return changed_meanwhile(w, root.ref, err);
	vec_foreach (const struct object *, o, &now.objects)
		if (!str_eq(meta_version(o->json),
			    meta_version(world_get(w, o->ref.kind, o->ref.ns, o->ref.name))))
			return changed_meanwhile(w, o->ref, err);
	arena_reset(now.arena);
	return true;
}
