/* Writes the objects of a plan.
 *
 * A child is written only when it has to be: what we would send is hashed, and the hash of the last
 * time stands in status.children. The watcher tells when a child no longer is as we left it
 * (msg.moved).
 *
 * A replica that has paused must not undo what another one wrote from newer inputs. So a child is
 * read before it is overwritten, and its resourceVersion is the precondition. If the status does
 * not record the child as it was read, the inputs are read again, and must be unchanged.
 */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/deployment.h"
#include "lib/plan/orphan.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/stray.h"
#include "lib/plan/world.h"
#include "lib/svc/adopt.h"
#include "lib/svc/cache.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"

enum {
	MAX_RACES = 3, /* attempts whose conflict may be with another replica */
	HASH_DIGITS = 16,
	WRITTEN_ALONE = PLAN_CREATE | PLAN_LATE | PLAN_OPTIONAL,
};

/* A resourceVersion that no object has: whoever made the object before us is met as a conflict. */
#define NEVER "1"

/* One object on its way through this file. */
struct item {
	const struct plan_apply *plan;
	struct ref ref;
	const char *hash;    /* of what we would send */
	struct child record; /* of the last pass */
	bool recorded;
	const struct json *live; /* as read or as answered; NULL: not looked at or not there */
	bool looked;		 /* live tells the truth */
	bool write;
	bool name_is_taken;
	struct kube_apply apply;
};

/* What is wanted, without what is said beside it and what is somebody else's to decide. */
static const struct json *essence(struct arena *a, const struct ref *ref, const struct json *body)
{
	struct json *copy = json_dup(a, body);
	struct json *annotations = json_sub(a, json_sub(a, copy, "metadata"), "annotations");

	json_remove(annotations, ANNOTATION_GENERATION);
	json_remove(annotations, ANNOTATION_TRACE);
	if (ref->kind == KIND_DEPLOYMENT)
		json_remove(json_sub(a, copy, "spec"), "replicas");
	return copy;
}

static const char *hash_of(struct arena *a, const struct json *wanted, const char *salt)
{
	if (salt) {
		struct json *salted = json_format(a, "[%s]", salt);

		json_add(salted, json_dup(a, wanted));
		wanted = salted;
	}
	return arena_dupn(a, json_sha256(a, wanted), HASH_DIGITS);
}

static bool contains(const struct json *have, const struct json *want);

static bool list_contains(const struct json *have, const struct json *want)
{
	json_foreach (v, have)
		if (contains(v, want))
			return true;
	return false;
}

/* Every member of want stands in have with the same value; of a list, every element somewhere. */
static bool contains(const struct json *have, const struct json *want)
{
	if (json_is_object(want)) {
		json_foreach (m, want)
			if (!contains(json_get(have, json_key(m)), m))
				return false;
		return json_is_object(have);
	}
	if (json_is_array(want)) {
		json_foreach (m, want)
			if (!list_contains(have, m))
				return false;
		return json_is_array(have);
	}
	return have && json_equal(have, want);
}

/* Somebody changed it since the record. What others may add (a note on a ConfigMap) is no reason to
 * write. An addition to a spec or a Secret is one: it may be our own, from a reconcile whose status
 * was not written. */
static bool has_drifted(const struct plan *p, const struct item *it, const struct json *wanted)
{
	return it->live &&
	       !str_eq(it->record.version, child_version(p->arena, it->ref.kind, it->live)) &&
	       (world_has_moved(p->world, it->ref) || json_get(wanted, "spec") ||
		       it->ref.kind == KIND_SECRET || !contains(it->live, wanted));
}

/* A Deployment's version covers only its spec. A reconcile whose status was not written may have
 * changed only its annotations. */
static bool annotations_have_drifted(const struct item *it, const struct json *wanted)
{
	const struct json *annotations = json_path(wanted, "metadata", "annotations", NULL);

	return it->ref.kind == KIND_DEPLOYMENT && it->live && json_len(annotations) > 0 &&
	       !contains(json_path(it->live, "metadata", "annotations", NULL), annotations);
}

static bool is_adoptable(const struct plan *p, const struct item *it)
{
	return !(it->plan->flags & (PLAN_FOREIGN | PLAN_UNOWNED)) &&
	       object_is_orphan_of(it->live, p->world->root_ref);
}

static void item_compare(struct plan *p, struct item *it)
{
	const struct world *w = p->world;
	const struct object *seen = world_find(w, it->ref.kind, it->ref.ns, it->ref.name);
	AUTO(arena_auto) struct arena *scratch = arena_new(); /* an object may have a megabyte */
	const struct json *wanted = essence(scratch, &it->ref, it->plan->body);

	it->looked = seen != NULL;
	it->live = seen ? seen->json : NULL;
	if (it->plan->flags & (PLAN_FOREIGN | PLAN_UNRECORDED)) {
		it->write = !it->live || !contains(it->live, it->plan->body) ||
			    (it->plan->flags & PLAN_DISOWNED);
		return;
	}
	it->hash = arena_dup(p->arena, hash_of(scratch, wanted, it->plan->salt));
	it->recorded = world_child(w, it->ref.kind, it->ref.name, &it->record);
	it->write = !it->recorded || !str_eq(it->record.applied, it->hash) ||
		    (it->looked && !it->live) || has_drifted(p, it, wanted) ||
		    annotations_have_drifted(it, wanted) || is_adoptable(p, it);
}

/* What exists and will be written again must be looked at first. */
static bool look(struct runtime *rt, struct plan *p, struct item *items, size_t n, struct err *err)
{
	struct object *batch = arena_alloc(p->arena, n * sizeof(*batch) + 1);
	size_t count = 0;
	size_t next = 0;

	for (size_t i = 0; i < n; i++)
		if (items[i].write && items[i].recorded && !items[i].looked)
			batch[count++].ref = items[i].ref;
	if (count == 0)
		return true;
	if (!rt->kube.get(rt->kube.self, p->arena, batch, count, err))
		return false;
	for (size_t i = 0; i < n; i++) {
		if (items[i].write && items[i].recorded && !items[i].looked) {
			items[i].live = batch[next++].json;
			items[i].looked = true;
		}
	}
	return true;
}

/* A record without a hash is of a child that was only found, and so says nothing about its inputs.
 */
static bool overwrites_unrecorded(const struct plan *p, const struct item *it)
{
	if (!it->write || (it->plan->flags & PLAN_FOREIGN))
		return false;
	if (!it->recorded)
		return it->live != NULL;
	return str_empty(it->record.applied) ||
	       !str_eq(it->record.version, child_version(p->arena, it->ref.kind, it->live));
}

static bool inputs_confirm(
	struct runtime *rt, struct plan *p, const struct item *items, size_t n, struct err *err)
{
	for (size_t i = 0; i < n; i++)
		if (overwrites_unrecorded(p, &items[i]))
			return runtime_confirm_inputs(rt, p->world, err);
	return true;
}

/* Ours to take over: controlled by the root, or an unowned object that carries our label. */
static bool is_ours(const struct plan *p, const struct item *it)
{
	if (it->plan->flags & PLAN_UNOWNED)
		return str_eq(meta_label(it->live, LABEL_PART_OF), PART_OF);
	return str_eq(json_get_str(meta_controller(it->live), "uid"), meta_uid(p->world->root));
}

static const char *owner_text(struct arena *a, const struct json *object)
{
	const struct json *owner = meta_controller(object);

	return owner ? arena_printf(a, "belongs to %s \"%s\"", json_get_str(owner, "kind"),
			       json_get_str(owner, "name"))
		     : "is not managed by this operator";
}

static bool fence(struct plan *p, struct item *it, struct err *err)
{
	const char *text = meta_annotation(it->live, ANNOTATION_GENERATION);
	long long theirs = text ? strtoll(text, NULL, 10) : 0;

	/* The generation of an orphan is that of its former owner. */
	if (!it->live || (it->plan->flags & PLAN_FOREIGN) || is_adoptable(p, it))
		return true;
	/* The garbage collector is about to delete the child of an earlier namesake. */
	if (!is_ours(p, it) && object_is_child_of(it->live, p->world->root_ref))
		return err_set(err, ERR_CONFLICT,
			"%s still belongs to a deleted %s of the same name",
			ref_text(p->arena, it->ref), kind_info(p->world->root_ref.kind)->kind);
	it->name_is_taken = !is_ours(p, it);
	if (it->name_is_taken)
		return err_set(err, ERR_INVALID,
			"%s already exists and %s: give %s \"%s\" another name, or delete the %s if nothing uses it",
			ref_text(p->arena, it->ref), owner_text(p->arena, it->live),
			kind_info(p->world->root_ref.kind)->kind, p->world->root_ref.name,
			kind_info(it->ref.kind)->kind);
	if (!(it->plan->flags & PLAN_UNOWNED) && theirs > meta_generation(p->world->root))
		return err_set(err, ERR_CONFLICT,
			"%s was already written for the newer generation %lld",
			ref_text(p->arena, it->ref), theirs);
	return true;
}

/* Earlier releases wrote the owner reference under a field manager of the root's own. The API
 * server removes what that manager no longer applies; a reference that somebody else wrote stays.
 */
static const char *manager_of(struct runtime *rt, struct plan *p, const struct item *it)
{
	return it->plan->flags & PLAN_DISOWNED ? arena_printf(p->arena, "%s-%s", rt->service->name,
							 meta_uid(p->world->root))
					       : rt->service->name;
}

/* Adds what a later reconcile needs if the status of this one is not written, or is lost. */
static void child_annotate(struct plan *p, const struct item *it)
{
	struct arena *a = p->arena;
	struct json *body = it->plan->body;

	stray_annotate(a, body, p->world->root_ref);
	orphan_list_annotations(a, body);
	/* Released versions of apictl compute a Deployment's version from its spec alone. */
	if (json_get(body, "spec") && it->ref.kind != KIND_DEPLOYMENT)
		json_set_str(a, json_sub(a, json_sub(a, body, "metadata"), "annotations"),
			ANNOTATION_APPLIED, it->hash);
}

static bool prepare(struct runtime *rt, struct plan *p, struct item *it, struct err *err)
{
	struct json *body = it->plan->body;
	struct json *meta = json_sub(p->arena, body, "metadata");

	if (!fence(p, it, err))
		return false;
	if (!(it->plan->flags & PLAN_FOREIGN)) {
		json_set_str(p->arena, json_sub(p->arena, meta, "labels"), LABEL_MANAGED_BY,
			rt->service->name);
		json_set_str(p->arena, meta, "resourceVersion",
			it->live ? meta_version(it->live) : NEVER);
		/* With the uid, an object that was deleted meanwhile is a conflict instead of made
		 * anew. */
		json_set_str(p->arena, meta, "uid", meta_uid(it->live));
	}
	if (plan_has_status(p) && !(it->plan->flags & (PLAN_FOREIGN | PLAN_UNOWNED | PLAN_CREATE)))
		child_annotate(p, it);
	/* The first time nothing is forced: an object of somebody else answers with a conflict
	 * instead of being taken over. */
	it->apply = (struct kube_apply){
		.body = body,
		.manager = manager_of(rt, p, it),
		.force = (it->live && !(it->plan->flags & PLAN_FOREIGN)) ||
			 (it->plan->flags & PLAN_FORCED),
	};
	return !is_adoptable(p, it) || adoption_prepare(rt, p->world, it->live, &it->apply, err);
}

static bool apply_one(struct runtime *rt, struct plan *p, struct item *it, struct err *err)
{
	return prepare(rt, p, it, err) &&
	       rt->kube.apply(rt->kube.self, p->arena, &it->apply, 1, err);
}

/* Reads a child that exists although the status does not record it. */
static bool item_read(struct runtime *rt, struct plan *p, struct item *it, struct err *err)
{
	struct object o = { .ref = it->ref };

	if (!rt->kube.get(rt->kube.self, p->arena, &o, 1, err) ||
		!runtime_confirm_inputs(rt, p->world, err))
		return false;
	it->live = o.json;
	return true;
}

static bool create(struct runtime *rt, struct plan *p, struct item *it, struct err *err)
{
	struct err failure = { .code = ERR_NONE };

	json_set_str(p->arena,
		json_sub(p->arena, json_sub(p->arena, it->plan->body, "metadata"), "labels"),
		LABEL_MANAGED_BY, rt->service->name);
	if (rt->kube.create(rt->kube.self, p->arena, it->plan->body, rt->service->name, &it->live,
		    &failure)) {
		rt->counts.applied++;
		return true;
	}
	/* An orphan may have the name. A Job is immutable, so it cannot be replaced. */
	if (failure.code == ERR_CONFLICT && it->ref.kind != KIND_JOB &&
		!(it->plan->flags & PLAN_UNOWNED)) {
		if (!item_read(rt, p, it, err))
			return false;
		if (is_adoptable(p, it))
			return apply_one(rt, p, it, err);
	}
	*err = failure;
	return err_wrap(err, "create %s", ref_text(p->arena, it->ref));
}

static bool write_alone(struct runtime *rt, struct plan *p, struct item *it, struct err *err)
{
	if (it->plan->flags & PLAN_CREATE ? create(rt, p, it, err) : apply_one(rt, p, it, err))
		return true;
	if (!(it->plan->flags & PLAN_OPTIONAL) || err->code == ERR_TIMEOUT ||
		err->code == ERR_UNAVAILABLE)
		return false;
	log_info("optional write skipped", kv_str("err", err->msg));
	return true;
}

static void created_uid_fill(struct plan *p, const struct item *items, struct json *body)
{
	struct json *meta = json_sub(p->arena, body, "metadata");
	const struct json *owner = json_first(json_get(meta, "ownerReferences"));
	const char *uid = NULL;

	for (const struct item *it = items; !uid && it < items + p->applies.n; it++)
		if (it->plan->flags & PLAN_CREATE)
			uid = meta_uid(it->live);
	if (uid && str_eq(json_get_str(meta, "uid"), PLAN_CREATED_UID))
		json_set_str(p->arena, meta, "uid", uid);
	if (uid && str_eq(json_get_str(owner, "uid"), PLAN_CREATED_UID)) {
		struct json *filled = json_dup(p->arena, owner);

		json_set_str(p->arena, filled, "uid", uid);
		json_set(p->arena, meta, "ownerReferences", json_format(p->arena, "[%j]", filled));
	}
}

/* Those that have exactly these of the flags WRITTEN_ALONE. */
static bool write_each(
	struct runtime *rt, struct plan *p, struct item *items, unsigned int flags, struct err *err)
{
	for (struct item *it = items; it < items + p->applies.n; it++) {
		if (!it->write || (it->plan->flags & WRITTEN_ALONE) != flags)
			continue;
		created_uid_fill(p, items, it->plan->body);
		if (!write_alone(rt, p, it, err))
			return false;
	}
	return true;
}

/* A conflict on what we believed to be new: there is one already. Either we wrote it and died
 * before the record, or it is an orphan, or somebody else's. */
static bool resolve_conflict(struct runtime *rt, struct plan *p, struct item *it, struct err *err)
{
	struct err again = { .code = ERR_NONE };

	/* Kubernetes before 1.30 has no preStop.sleep. Backends then end without draining. */
	if (err->code == ERR_INVALID && it->ref.kind == KIND_DEPLOYMENT &&
		strstr(err->msg, ".lifecycle.preStop")) {
		deployment_drop(p->arena, json_sub(p->arena, it->apply.body, "spec"), "lifecycle");
		if (apply_one(rt, p, it, err))
			return true;
	}
	/* The cached copy is stale, and would cause the same conflict again. */
	if (err->code == ERR_CONFLICT)
		object_cache_forget(rt->cache, p->arena, it->ref);
	if (err->code != ERR_CONFLICT || it->live || (it->plan->flags & PLAN_FOREIGN))
		return err_wrap(err, "apply %s", ref_text(p->arena, it->ref));
	if (!item_read(rt, p, it, err))
		return false;
	/* The plan assumed that the object is missing. The next one may choose another name, or
	 * keep what another replica has written. */
	if (it->looked && it->live)
		return err_set(
			err, ERR_CONFLICT, "%s was created meanwhile", ref_text(p->arena, it->ref));
	if (!prepare(rt, p, it, err))
		return false;
	if (rt->kube.apply(rt->kube.self, p->arena, &it->apply, 1, &again))
		return true;
	*err = again;
	return err_wrap(err, "apply %s", ref_text(p->arena, it->ref));
}

/* Our own touch of an input must not look like somebody's change of it: the version to record is
 * the one we made. */
static void read_again(struct runtime *rt, const struct world *w, const struct item *it)
{
	vec_foreach (struct object *, o, &w->objects) {
		if (!ref_eq(o->ref, it->ref))
			continue;
		o->json = it->live;
		object_cache_put(
			rt->cache, w->arena, o, w->system_mark, rt->clock.now_ms(rt->clock.self));
	}
}

/* The kinds that services ask for with need_kept_child, and that others seldom write. */
static void response_keep(struct runtime *rt, const struct world *w, const struct item *it)
{
	const struct object o = { .ref = it->ref, .json = it->live };

	if (o.ref.kind == KIND_SECRET || o.ref.kind == KIND_PORTAL_API)
		object_cache_put(
			rt->cache, w->arena, &o, w->system_mark, rt->clock.now_ms(rt->clock.self));
}

static bool write_all(
	struct runtime *rt, struct plan *p, struct item *items, size_t n, struct err *err)
{
	struct kube_apply *batch = arena_alloc(p->arena, n * sizeof(*batch) + 1);
	struct item **of = arena_alloc(p->arena, n * sizeof(*of) + 1);
	struct err failure = { .code = ERR_NONE };
	size_t count = 0;

	for (size_t i = 0; i < n; i++) {
		if (!items[i].write || (items[i].plan->flags & WRITTEN_ALONE))
			continue;
		if (!prepare(rt, p, &items[i], err))
			return false;
		of[count] = &items[i];
		batch[count++] = items[i].apply;
	}
	if (count == 0)
		return true;
	runtime_keep_alive(rt);
	if (!rt->kube.apply(rt->kube.self, p->arena, batch, count, &failure)) {
		for (size_t i = 0; i < count; i++) {
			*err = failure;
			if (!batch[i].live && !resolve_conflict(rt, p, of[i], err))
				return false;
			if (!batch[i].live)
				batch[i].live = of[i]->apply.live;
		}
	}
	for (size_t i = 0; i < count; i++) {
		of[i]->live = batch[i].live;
		of[i]->looked = true;
		if (of[i]->plan->flags & (PLAN_FOREIGN | PLAN_UNRECORDED))
			read_again(rt, p->world, of[i]);
		else
			response_keep(rt, p->world, of[i]);
	}
	rt->counts.applied += count;
	return true;
}

/* Writes the objects with PLAN_FIRST or an amendment. The latter are written before and after that
 * amendment runs. */
static bool write_first(struct runtime *rt, struct plan *p, struct item *items, struct err *err)
{
	for (struct item *it = items; it < items + p->applies.n; it++) {
		if (!it->write || (!it->plan->amendment.run && !(it->plan->flags & PLAN_FIRST)))
			continue;
		if (!write_all(rt, p, it, 1, err))
			return false;
		if (it->plan->amendment.run) {
			it->plan->amendment.run(it->plan->amendment.arg, it->plan->body);
			if (!write_all(rt, p, it, 1, err))
				return false;
		}
		it->write = false;
	}
	return true;
}

/* Returns whether another attempt would probably fail, too. A conflict with another replica ends at
 * once, but one with a child that a user has edited can last. */
static bool plan_is_blocked(const struct plan *p, const struct err *err)
{
	return err->code == ERR_INVALID || err->code == ERR_DENIED ||
	       (err->code == ERR_CONFLICT && p->world->attempt > MAX_RACES);
}

/* The refusal is what gets reported, and the next attempt repeats these writes. */
static void write_urgent(struct runtime *rt, struct plan *p, struct item *items, bool is_optional)
{
	struct err ignored = { .code = ERR_NONE };

	for (struct item *it = items; it < items + p->applies.n; it++)
		if (it->write && (it->plan->flags & PLAN_URGENT) &&
			((it->plan->flags & PLAN_OPTIONAL) != 0) == is_optional) {
			(void)write_alone(rt, p, it, &ignored);
			object_cache_forget(rt->cache, p->arena, it->ref);
		}
}

static struct json *record_json(struct plan *p, const struct item *it)
{
	const char *version = it->record.version;
	const char *state = it->record.state;

	if (it->looked && it->live) {
		version = child_version(p->arena, it->ref.kind, it->live);
		state = child_state(p->arena, it->ref.kind, it->live);
	}
	return json_format(p->arena, "{'kind':%s,'name':%s,'version':%s,'state':%s,'applied':%s}",
		kind_info(it->ref.kind)->kind, it->ref.name, version ? version : "",
		state ? state : "", it->hash);
}

static bool is_deleted(const struct plan *p, struct ref ref)
{
	vec_foreach (const struct plan_delete *, d, &p->deletes)
		if (ref_eq(d->ref, ref))
			return true;
	return false;
}

/* A child that this plan says nothing about stays as it is (a broken document does not stop the
 * running gateway). */
static void carry_over(struct plan *p, const struct item *items, size_t n, struct json *children)
{
	const struct world *w = p->world;

	json_foreach (c, json_path(w->root, "status", "children", NULL)) {
		struct ref ref = { kind_by_name(json_get_str(c, "kind")), w->root_ref.ns,
			json_get_str(c, "name") };
		const struct object *seen = world_find(w, ref.kind, ref.ns, ref.name);
		struct json *copy = json_dup(p->arena, c);
		bool planned = is_deleted(p, ref) || (seen && !seen->json);

		for (size_t i = 0; i < n && !planned; i++)
			planned = ref_eq(items[i].ref, ref);
		if (planned)
			continue;
		if (seen) {
			const char *version = child_version(p->arena, ref.kind, seen->json);

			/* No longer what we wrote: to be written again when a plan wants it. */
			if (!str_eq(version, json_get_str(c, "version")))
				json_set_str(p->arena, copy, "applied", "");
			json_set_str(p->arena, copy, "version", version);
			json_set_str(p->arena, copy, "state",
				child_state(p->arena, ref.kind, seen->json));
		}
		json_add(children, copy);
	}
}

static bool delete_all(struct runtime *rt, struct plan *p, struct err *err)
{
	vec_foreach (const struct plan_delete *, d, &p->deletes) {
		runtime_keep_alive(rt);
		object_cache_forget(rt->cache, p->arena, d->ref);
		if (!rt->kube.remove(rt->kube.self, p->arena, d->ref, d->uid, err))
			return err_wrap(err, "delete %s", ref_text(p->arena, d->ref));
	}
	return true;
}

bool runtime_apply(struct runtime *rt, struct plan *p, struct applied *ret, struct err *err)
{
	size_t n = p->applies.n;
	struct item *items = arena_alloc(p->arena, n * sizeof(*items) + 1);
	struct json *children = json_array(p->arena);

	*ret = (struct applied){ 0 };
	for (size_t i = 0; i < n; i++) {
		items[i].plan = p->applies.at[i];
		items[i].ref = ref_of(items[i].plan->body);
		if (items[i].plan->flags & PLAN_CREATE) {
			items[i].write = true;
			continue;
		}
		item_compare(p, &items[i]);
		rt->counts.unchanged += !items[i].write;
	}
	if (!look(rt, p, items, n, err) || !inputs_confirm(rt, p, items, n, err))
		return false;
	if (!write_first(rt, p, items, err) || !write_all(rt, p, items, n, err) ||
		!write_each(rt, p, items, PLAN_CREATE, err) ||
		!write_each(rt, p, items, PLAN_LATE, err) ||
		!write_each(rt, p, items, PLAN_OPTIONAL | PLAN_CREATE, err) ||
		!write_each(rt, p, items, PLAN_OPTIONAL, err)) {
		for (size_t i = 0; i < n; i++)
			ret->name_is_taken |=
				items[i].name_is_taken && !(items[i].plan->flags & PLAN_OPTIONAL);
		if (plan_is_blocked(p, err)) {
			write_urgent(rt, p, items, false);
			write_urgent(rt, p, items, true);
		}
		return false;
	}
	if (!delete_all(rt, p, err))
		return false;
	for (size_t i = 0; i < n; i++)
		if (!(items[i].plan->flags & (PLAN_FOREIGN | PLAN_CREATE | PLAN_UNRECORDED)))
			json_add(children, record_json(p, &items[i]));
	carry_over(p, items, n, children);
	ret->children = children;
	return true;
}
