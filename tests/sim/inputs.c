#include "tests/sim/inputs.h"

#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "tests/sim/sim.h"

struct running {
	const struct plan *plan; /* NULL after the reconcile */
};

/* An input of a write. */
struct input {
	struct ref ref;
	const char *uid; /* NULL if the input did not exist */
	int64_t since;	 /* the store's version from which it was in that state, at the latest */
};

static int64_t version_of(const struct json *object)
{
	return strtoll(meta_version(object), NULL, 10);
}

static void running_end(void *running)
{
	((struct running *)running)->plan = NULL;
}

void inputs_note_plan(struct sim *s, const struct plan *p)
{
	const uintptr_t key = (uintptr_t)p->arena;
	struct running *r = arena_alloc(s->arena, sizeof(*r));

	r->plan = p;
	map_set(s->arena, &s->plans, MAP_KEY(key), r);
	arena_defer(p->arena, running_end, r);
}

static bool list_is_whole(const struct world_list *l)
{
	return l && !l->recent && !l->fields && !l->limit && !l->containing && !l->is_denied;
}

/* Returns whether the world has the object as an input: by its name, or with all of its kind. The
 * collections of APIs and of endpoints have no versions of their items. */
static bool input_find(const struct world *w, struct ref ref, const struct json **ret)
{
	const struct world_list *list = world_list(w, ref.kind, ref.ns, NULL);

	*ret = ref_eq(ref, w->root_ref) ? w->root : NULL;
	if (ref_eq(ref, w->root_ref))
		return true;
	vec_foreach (const struct need *, need, &w->needed) {
		const struct ref r = need->ref;

		if (need->role != REF_INPUT || r.kind != ref.kind || !str_eq(r.ns, ref.ns) ||
			r.kind == KIND_ENDPOINT_SLICE)
			continue;
		if (str_eq(r.name, ref.name)) {
			*ret = world_get(w, r.kind, r.ns, r.name);
			return true;
		}
		if (!str_eq(r.name, ALL_NAMES) || r.kind == KIND_API)
			continue;
		json_foreach (item, json_get(world_get(w, r.kind, r.ns, r.name), "items"))
			if (str_eq(ref_of(item).name, ref.name))
				*ret = item;
		return true;
	}
	if (!list_is_whole(list))
		return false;
	vec_foreach (const struct object *, o, &list->items)
		if (ref_eq(o->ref, ref))
			*ret = o->json;
	return true;
}

/* The store has a slot for each object that has ever existed. An outdated absence is left out,
 * because nothing can be older. */
static struct vec *inputs_collect(struct sim *s, const struct world *w)
{
	struct vec *inputs = arena_alloc(s->arena, sizeof(*inputs));

	for (enum kind kind = KIND_NONE; kind < KIND_COUNT; kind++)
		vec_foreach (const struct slot *, x, &s->store.slots[kind]) {
			const struct json *read;

			if (!input_find(w, x->ref, &read) || (!read && x->json))
				continue;
			struct input *in = arena_alloc(s->arena, sizeof(*in));

			*in = (struct input){ x->ref, arena_dup(s->arena, meta_uid(read)),
				read ? version_of(read) : s->store.version };
			vec_add(s->arena, inputs, in);
		}
	return inputs;
}

static bool input_is_older(struct sim *s, const struct world *w, const struct input *previous)
{
	const struct json *read;

	if (!input_find(w, previous->ref, &read))
		return false;
	if (read)
		return version_of(read) < previous->since;
	return previous->uid &&
	       str_eq(previous->uid, meta_uid(store_get(&s->store, previous->ref)));
}

static bool plan_has_child(const struct plan *p, struct ref ref)
{
	vec_foreach (const struct plan_apply *, x, &p->applies)
		if (ref_eq(ref_of(x->body), ref) && !(x->flags & PLAN_FOREIGN))
			return true;
	return false;
}

void inputs_check_write(struct sim *s, const struct arena *a, const struct json *child)
{
	const uintptr_t key = (uintptr_t)a;
	const struct running *r = map_get(&s->plans, MAP_KEY(key));
	const struct span uid = span_of(meta_uid(child));
	const struct vec *previous = map_get(&s->inputs, uid);

	if (!r || !r->plan || !plan_has_child(r->plan, ref_of(child)))
		return;
	for (size_t i = 0; previous && i < previous->n; i++) {
		const struct input *in = previous->at[i];

		if (input_is_older(s, r->plan->world, in))
			sim_violated(s, "%s is written from an older %s than before",
				ref_text(s->arena, ref_of(child)), ref_text(s->arena, in->ref));
	}
	map_set(s->arena, &s->inputs, uid, inputs_collect(s, r->plan->world));
}
