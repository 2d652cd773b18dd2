#include "ratelimit-svc/live.h"

#include "lib/api/finding.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

/* NULL: the object never was a valid limit of callers. */
static const struct json *last_valid(struct arena *a, const struct json *object)
{
	const char *text = json_str(json_path(object, "status", LIVE_LAST_VALID, NULL));
	struct err ignored;
	const struct json *spec = text ? json_parse(a, text, strlen(text), &ignored) : NULL;

	return spec ? json_format(
			      a, "{'metadata':{'name':%s},'spec':%j}", ref_of(object).name, spec)
		    : NULL;
}

static void add(struct arena *a, const struct json *object, struct vec *ret)
{
	struct live *l = arena_alloc(a, sizeof(*l));
	struct findings f;

	if (!object || meta_deleting(object))
		return;
	findings_init(&f, a);
	rate_limiting_decode(a, object, &l->object, &f);
	if (findings_fatal(&f) && last_valid(a, object)) {
		findings_init(&f, a);
		rate_limiting_decode(a, last_valid(a, object), &l->object, &f);
	}
	if (findings_fatal(&f))
		return;
	/* The name of a plan identifies its shared counters, so an alias would double the quota. */
	if (l->object.list != POLICY_SUBSCRIPTION ||
		l->object.policy.counting != POLICY_COUNTS_TOGETHER)
		l->alias = rate_limiting_alias(a, l->object.policy.name);
	l->created = json_get_str(json_get(object, "metadata"), "creationTimestamp");
	vec_add(a, ret, l);
}

/* ---- which there are ---- */

static bool is_read(const struct world *w, struct ref ref)
{
	return ref_eq(ref, w->root_ref) || world_find(w, ref.kind, ref.ns, ref.name);
}

/* What was read by itself is what status records, so that counts, whatever the list says. */
static void collect(struct arena *a, const struct world *w, struct vec *ret)
{
	const struct world_list *list = world_list(w, KIND_RATE_LIMITING, w->root_ref.ns, NULL);

	add(a, w->root, ret);
	vec_foreach (const struct object *, o, &w->objects)
		if (o->ref.kind == KIND_RATE_LIMITING && !ref_eq(o->ref, w->root_ref))
			add(a, o->json, ret);
	vec_foreach (const struct object *, o, list ? &list->items : &(struct vec){ 0 })
		if (!is_read(w, o->ref))
			add(a, o->json, ret);
}

static int by_name(const void *x, const void *y)
{
	const struct live *const *a = x;
	const struct live *const *b = y;

	return strcmp((*a)->object.policy.name, (*b)->object.policy.name);
}

/* ---- whose short names are ---- */

static const char *name_key(struct arena *a, const struct live *l)
{
	return arena_printf(a, "%s/%s", policy_list_key(l->object.list), l->alias);
}

static bool is_older(const struct live *a, const struct live *b)
{
	int order = strcmp(a->created ? a->created : "", b->created ? b->created : "");

	return order < 0 || (order == 0 && by_name(&a, &b) < 0);
}

/* Sets lost_to. A short name belongs to the object that has it as its full name, or else to its
 * last holder, or else to the oldest object that claims it. */
static void aliases_assign(struct arena *a, const struct vec *all, const struct json *last_holders)
{
	struct map winners = { 0 }; /* struct live *, by name_key */

	vec_foreach (struct live *, l, all) {
		if (!l->alias)
			continue;
		const struct span key = span_of(name_key(a, l));
		const struct live *oldest = map_get(&winners, key);

		if (!oldest || is_older(l, oldest))
			map_set(a, &winners, key, l);
	}
	json_foreach (name, last_holders) {
		const struct live *l = live_find(all, json_str(name));

		if (l && l->alias && str_eq(name_key(a, l), json_key(name)))
			map_set(a, &winners, span_of(json_key(name)), (void *)(uintptr_t)l);
	}
	vec_foreach (struct live *, l, all) {
		if (!l->alias)
			continue;
		const struct live *winner = live_find(all, l->alias);

		if (!winner || winner->object.list != l->object.list)
			winner = map_get(&winners, span_of(name_key(a, l)));
		l->lost_to = winner == l ? NULL : winner;
	}
}

void live_collect(struct arena *a, const struct world *w, struct vec *ret)
{
	const struct json *had = policies_alias_holders(
		a, world_get(w, KIND_CONFIG_MAP, w->root_ref.ns, POLICIES_CONFIG_MAP));

	*ret = (struct vec){ 0 };
	collect(a, w, ret);
	if (ret->n > 0)
		qsort(ret->at, ret->n, sizeof(*ret->at), by_name);
	aliases_assign(a, ret, had);
}

const struct live *live_find(const struct vec *all, const char *name)
{
	const struct live *wanted = &(struct live){ .object.policy.name = name };

	if (!name || all->n == 0)
		return NULL;
	const struct live *const *found =
		bsearch(&wanted, all->at, all->n, sizeof(*all->at), by_name);

	return found ? *found : NULL;
}

const struct live *live_keeper(const struct vec *all)
{
	const struct live *oldest = NULL;

	vec_foreach (const struct live *, l, all)
		if (!oldest || is_older(l, oldest))
			oldest = l;
	return oldest;
}

/* ---- what is rendered ---- */

/* What nobody names cannot be replaced by naming it: an object's name has no capital letter. */
static void replace_unnamed(struct arena *a, const struct live *l, struct policies *ret)
{
	static const char *const unnamed[] = { POLICY_DEFAULT, POLICY_UNAUTHENTICATED };

	for (size_t i = 0; i < ARRAY_LEN(unnamed); i++) {
		struct policy p = l->object.policy;

		if (l->object.list != POLICY_SUBSCRIPTION || !str_eq_nocase(p.name, unnamed[i]))
			continue;
		p.name = unnamed[i];
		policies_put(a, ret, POLICY_SUBSCRIPTION, &p);
	}
}

void live_policies(struct arena *a, const struct vec *all, struct policies *ret)
{
	policies_defaults(a, ret);
	vec_foreach (const struct live *, l, all) {
		policies_put(a, ret, l->object.list, &l->object.policy);
		replace_unnamed(a, l, ret);
	}
	vec_foreach (const struct live *, l, all) {
		struct policy short_named = l->object.policy;

		short_named.name = l->alias;
		if (l->alias && !l->lost_to)
			policies_put(a, ret, l->object.list, &short_named);
	}
}

char *live_short_names(struct arena *a, const struct vec *all, bool only_plans)
{
	struct json *names = json_object(a);

	vec_foreach (const struct live *, l, all)
		if (l->alias && !l->lost_to &&
			(!only_plans || l->object.list == POLICY_SUBSCRIPTION))
			json_append(
				a, names, name_key(a, l), json_string(a, l->object.policy.name));
	return only_plans && json_len(names) == 0 ? NULL : json_canonical(a, names);
}
