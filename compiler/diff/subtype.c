#include "compiler/diff/subtype.h"

#include "compiler/openapi/reference.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

static const struct json *components_of(struct reader *r)
{
	const struct json *all =
		reference_target(r, r->swagger2 ? "#/definitions" : "#/components/schemas");

	return json_is_object(all) ? all : NULL;
}

static char *component_ref(struct reader *r, const char *name)
{
	return arena_printf(
		r->a, "%s%s", r->swagger2 ? "#/definitions/" : "#/components/schemas/", name);
}

/* Returns the list of a parent's descendants in the index, and adds it if it is missing. */
static struct vec *descendants_list(
	struct arena *a, struct map *by_parent, const struct json *parent)
{
	const uintptr_t address = (uintptr_t)parent;
	struct vec *list = map_get(by_parent, MAP_KEY(address));

	if (!list) {
		list = arena_alloc(a, sizeof(*list));
		map_set(a, by_parent, MAP_KEY(address), list);
	}
	return list;
}

static void descendants_index(struct diff *d, struct reader *r, struct map *by_parent)
{
	json_foreach (schema, components_of(r)) {
		if (!json_get(schema, "allOf"))
			continue;
		const struct vec parts = parts_of(d, r, schema);

		vec_foreach (const struct json *, part, &parts)
			if (part != schema && json_get(part, "discriminator"))
				vec_add(d->a, descendants_list(d->a, by_parent, part),
					(void *)(uintptr_t)schema);
	}
}

/* Returns the components that include the parent through allOf. */
static struct vec descendants_of(struct diff *d, struct reader *r, const struct json *parent)
{
	bool is_new;
	struct map *by_parent =
		diff_memo(d, MEMO_DESCENDANTS, r->root, sizeof(*by_parent), &is_new);

	if (is_new)
		descendants_index(d, r, by_parent);
	return *descendants_list(d->a, by_parent, parent);
}

static struct vec listed_components(struct reader *r, const struct json *list)
{
	struct vec components = { 0 };

	json_foreach (v, list) {
		const struct json *target = reference_followed(r, v);
		const char *name = target ? json_key(target) : NULL;

		if (name && reference_get(r, components_of(r), name) == target)
			vec_add(r->a, &components, (void *)(uintptr_t)target);
	}
	return components;
}

static void table_add(
	struct arena *a, struct subtype_table *table, const char *value, const char *ref)
{
	struct json *schema = json_object(a);

	json_set_str(a, schema, "$ref", ref);
	json_append(a, table->refs, value, schema);
	table->n++;
}

static void table_fill(
	struct diff *d, struct reader *r, const struct json *parent, struct subtype_table *table)
{
	const struct json *mapping = json_path(parent, "discriminator", "mapping", NULL);
	const struct json *list = json_get(parent, json_get(parent, "oneOf") ? "oneOf" : "anyOf");
	const struct vec components =
		list ? listed_components(r, list) : descendants_of(d, r, parent);
	struct map added = { 0 }; /* the references in the table, as a set */

	table->refs = json_object(d->a);
	json_foreach (v, mapping) {
		if (!json_key(v) || !json_str(v) || !diff_spend(d, 1))
			continue;
		/* The value is either a reference, which has a slash, or a schema's bare name. */
		const char *ref =
			strchr(json_str(v), '/') ? json_str(v) : component_ref(r, json_str(v));

		table_add(d->a, table, json_key(v), ref);
		map_set(d->a, &added, span_of(ref), table);
	}
	vec_foreach (const struct json *, component, &components) {
		if (!diff_spend(d, 1))
			return;
		const char *ref = component_ref(r, json_key(component));

		if (!map_get(&added, span_of(ref)) &&
			!reference_get(r, mapping, json_key(component)))
			table_add(d->a, table, json_key(component), ref);
		map_set(d->a, &added, span_of(ref), table);
	}
}

const struct subtype_table *subtypes_of(struct diff *d, struct reader *r, const struct json *parent)
{
	bool is_new;
	struct subtype_table *table = diff_memo(d, MEMO_SUBTYPES, parent, sizeof(*table), &is_new);

	if (is_new)
		table_fill(d, r, parent, table);
	return table;
}
