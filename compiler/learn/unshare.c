#include "compiler/learn/unshare.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool site_shares(const struct site *s, const struct json *edited)
{
	if (!s->is_in_parameter || !edited)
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

bool site_unshare(const struct resources *all, const struct site *s, struct json *actions)
{
	static const char description[] = "the parameter gets its own copy of a shared schema";
	struct json *alias = (struct json *)(uintptr_t)s->alias;
	const struct reader *r = all->r;
	struct arena *a = r->a;

	if (!json_is_object(s->aliased) || schema_has_identity(s->aliased))
		return false;
	const char *path = site_path(a, r->root, alias);
	const struct json *former = json_dup(a, alias);
	const struct json *copy = json_dup(a, s->aliased);

	/* Annotations beside the $ref are kept, unless the copy has its own. Before 3.1, all
	 * keywords there are ignored, and must not take effect now. */
	json_foreach (v, former) {
		if (all->is_2020 && !str_eq(json_key(v), "$ref") && !json_get(copy, json_key(v)))
			continue;
		json_add(actions,
			json_format(a, "{'target':%s,'description':%s,'remove':true}",
				arena_printf(a, "%s[%s]", path, site_quote(a, json_key(v))),
				description));
		json_remove(alias, json_key(v));
	}
	json_add(actions, json_format(a, "{'target':%s,'description':%s,'copy':%s}", path,
				  description, site_path(a, r->root, s->aliased)));
	json_foreach (v, copy)
		json_set(a, alias, json_key(v), json_dup(a, v));
	return true;
}
