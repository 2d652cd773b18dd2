#include "compiler/learn/unshare.h"

#include "compiler/openapi/reference.h"
#include "compiler/schema/lower.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool site_shares(const struct site *s, const struct json *edited)
{
	if (!s->owner || !edited)
		return false;
	return edited == s->use ? s->use_is_shared : edited == s->schema && s->schema_is_shared;
}

/* Returns whether the schema has a keyword whose meaning depends on its place in the document. */
static bool schema_has_identity(const struct json *schema)
{
	static const char *const keywords[] = { "$id", "$anchor", "$dynamicAnchor", "$defs",
		"discriminator" };

	json_foreach (v, schema)
		if (str_is_among(json_key(v), keywords, ARRAY_LEN(keywords)) ||
			schema_has_identity(v))
			return true;
	return false;
}

/* Replaces a schema that has only a $ref by a copy of its target, in the actions and the document.
 */
static bool reference_replace(const struct resources *all, const struct json *reference,
	const struct json *target, struct copies *copies)
{
	static const char description[] = "a parameter gets a schema that nothing else shares";
	struct json *alias = (struct json *)(uintptr_t)reference;
	const struct reader *r = all->r;
	struct arena *a = r->a;

	if (!json_is_object(target) || schema_has_identity(target))
		return false;
	const char *path = site_path(r, alias);
	const struct json *former = json_dup(a, alias);
	const struct json *copy = json_dup(a, target);

	/* Annotations beside the $ref are kept, unless the copy has its own. Before 3.1, all
	 * keywords there are ignored, and must not take effect now. */
	json_foreach (v, former) {
		if (all->is_2020 && !str_eq(json_key(v), "$ref") && !json_get(copy, json_key(v)))
			continue;
		json_add(copies->actions,
			json_format(a, "{'target':%s,'description':%s,'remove':true}",
				arena_printf(a, "%s[%s]", path, site_quote(a, json_key(v))),
				description));
		json_remove(alias, json_key(v));
	}
	json_add(copies->actions, json_format(a, "{'target':%s,'description':%s,'copy':%s}", path,
					  description, site_path(r, target)));
	json_foreach (v, copy)
		json_set(a, alias, json_key(v), json_dup(a, v));
	site_index(r, alias);
	copies->is_indexed = false;
	return true;
}

bool site_unshare(const struct resources *all, const struct site *s, struct copies *copies)
{
	return reference_replace(all, s->alias, s->aliased, copies);
}

static bool value_is_below(const struct json *v, const struct json *ancestor)
{
	json_foreach (child, ancestor)
		if (child == v || value_is_below(v, child))
			return true;
	return false;
}

static const struct json *target_of(struct reader *r, const struct json *v)
{
	const char *ref = json_get_str(v, "$ref");

	return ref ? reference_target(r, ref) : NULL;
}

static void referrers_index(struct reader *r, const struct json *v, struct multimap *by_target)
{
	const struct json *target = target_of(r, v);
	const uintptr_t address = (uintptr_t)target;

	if (json_is_object(target))
		multimap_add(r->a, by_target, MAP_KEY(address), (void *)(uintptr_t)v);
	json_foreach (child, v)
		referrers_index(r, child, by_target);
}

/* Collects the objects that refer to an object below v. */
static void referrers_collect(
	struct arena *a, const struct multimap *by_target, const struct json *v, struct vec *ret)
{
	json_foreach (child, v) {
		const uintptr_t address = (uintptr_t)child;
		const struct vec found = multimap_get(by_target, MAP_KEY(address));

		vec_foreach (void *, referrer, &found)
			vec_add(a, ret, referrer);
		referrers_collect(a, by_target, child, ret);
	}
}

bool site_detach_referrers(const struct resources *all, const struct site *s, struct copies *copies)
{
	struct vec referrers = { 0 };

	if (!copies->is_indexed) {
		copies->referrers = (struct multimap){ 0 };
		referrers_index(all->r, all->r->root, &copies->referrers);
		copies->is_indexed = true;
	}
	referrers_collect(all->r->a, &copies->referrers, s->owner, &referrers);
	/* A copy of a recursive schema would still refer to the parameter. */
	vec_foreach (const struct json *, v, &referrers)
		if (value_is_below(v, s->owner) ||
			!schema_has_only_ref(all,
				resources_locate(all, NULL, (struct place){ .path = "", .at = v })))
			return false;
	vec_foreach (const struct json *, v, &referrers)
		if (!reference_replace(all, v, target_of(all->r, v), copies))
			return false;
	return true;
}
