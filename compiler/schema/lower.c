/* schema_lower translates a schema keyword by keyword, with the functions in the table `keywords`
 * near the end of this file. Each of them gets the schema s and the keyword's place p, and returns
 * the translated value, or NULL to omit the keyword.
 *
 * A "resource" is JSON Schema's term for a document or a schema with its own $id. The "contract" is
 * the gateway's compiled configuration. */
#include "compiler/schema/lower.h"

#include "gateway/schema/schema.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	/* The limit for one resource, because each compiled schema of the resource repeats them. */
	MAX_DYNAMIC_ANCHORS = 32,
	/* The most names or values in one keyword, because names are hashed to 16 bits. */
	MAX_LIST = 50 * 1000,
};

static bool keyword_has_effect(const char *name);

static struct located part_locate(struct lowering *l, struct located whole, struct place p)
{
	return resources_locate(l->document->resources, whole.resource, p);
}

/* ---- entries ---- */

bool schema_has_only_ref(const struct resources *resources, struct located s)
{
	if (!json_get_str(s.place.at, "$ref"))
		return false;
	/* Before OpenAPI 3.1, keywords beside a $ref are ignored. */
	if (!resources->is_2020)
		return true;
	json_foreach (m, s.place.at)
		if (keyword_has_effect(json_key(m)) && !str_eq(json_key(m), "$ref"))
			return false;
	return s.resource->dynamic_anchors.n == 0;
}

/* Follows schemas that have only a $ref. Stops at a cycle or a missing target, which is reported
 * when that schema is compiled. */
static struct located aliases_follow(struct resources *resources, struct located s)
{
	struct located next;

	for (int i = 0; i < SCHEMA_MAX_CHAIN && schema_has_only_ref(resources, s); i++) {
		const char *ref = json_get_str(s.place.at, "$ref");

		if (!resources_resolve(resources, s.resource, ref, &next))
			break;
		s = next;
	}
	return s;
}

struct schema_entry *schema_entry_new(struct lowering *l, struct located s)
{
	struct schema_entry *e = arena_alloc(l->all->a, sizeof(*e));

	*e = (struct schema_entry){
		.number = l->all->entries.n, .document = l->document, .schema = s
	};
	vec_add(l->all->a, &l->all->entries, e);
	return e;
}

struct schema_entry *schema_entry_find(const struct schemas *all, struct located s)
{
	const uintptr_t address = (uintptr_t)s.place.at;

	return map_get(&all->by_schema, MAP_KEY(address));
}

void schema_entry_remember(struct schemas *all, struct located s, struct schema_entry *e)
{
	const uintptr_t address = (uintptr_t)s.place.at;

	map_set(all->a, &all->by_schema, MAP_KEY(address), e);
}

struct schema_entry *schema_entry_get(struct lowering *l, struct located s, bool is_needed)
{
	struct schema_entry *e;

	s = aliases_follow(l->document->resources, s);
	e = schema_entry_find(l->all, s);
	if (!e) {
		e = schema_entry_new(l, s);
		schema_entry_remember(l->all, s, e);
	}
	/* only_warns is set while an entry that is not needed is lowered. Its references do not
	 * make other entries needed. */
	if (is_needed && !e->is_needed && !l->k.only_warns) {
		e->is_needed = true;
		vec_add(l->all->a, &l->all->needed, e);
	}
	return e;
}

static struct json *reference_to(struct lowering *l, struct located s, bool is_needed)
{
	struct json *o = json_object(l->k.a);

	json_set_int(l->k.a, o, "$ref", (int64_t)schema_entry_get(l, s, is_needed)->number);
	return o;
}

/* ---- references: p is the keyword, in the schema s ---- */

static bool target_find(struct lowering *l, struct located s, struct place p, struct located *ret)
{
	const char *ref = json_str(p.at);

	if (ref && resources_resolve(l->document->resources, s.resource, ref, ret))
		return true;
	(void)keyword_refuse(&l->k, p,
		"%.100s does not refer to a schema of this document; correct the %s",
		json_text(l->k.a, p.at), json_key(p.at));
	return false;
}

static struct json *ref_lower(struct lowering *l, struct located s, struct place p)
{
	struct located target;

	if (!json_is_str(p.at) || !target_find(l, s, p, &target))
		return NULL;
	return json_number(l->k.a, (double)schema_entry_get(l, target, true)->number);
}

/* Translates `$dynamicRef: "#node"` to {"node": {"$ref": ENTRY}}. If the target lacks that dynamic
 * anchor, the key is "". No anchor has that name, so it acts as a plain reference. */
static struct json *dynamic_ref_lower(struct lowering *l, struct located s, struct place p)
{
	struct json *o = json_object(l->k.a);
	struct located target = { 0 };
	const char *fragment;
	const char *anchor;

	if (!target_find(l, s, p, &target))
		return NULL;
	fragment = strchr(json_str(p.at), '#');
	anchor = json_get_str(target.place.at, "$dynamicAnchor");
	json_set(l->k.a, o, fragment && str_eq(fragment + 1, anchor) ? anchor : "",
		reference_to(l, target, true));
	return o;
}

static int anchors_compare(const void *x, const void *y)
{
	const struct located *const *p = x;
	const struct located *const *q = y;

	return strcmp((*p)->place.path, (*q)->place.path);
}

void schema_anchors_put(struct lowering *l, const struct resource *resource, struct json *o)
{
	struct vec anchors = { 0 };

	if (resource->dynamic_anchors.n == 0 || !json_is_object(o) ||
		json_get(o, "$dynamicAnchors"))
		return;
	if (resource->dynamic_anchors.n > MAX_DYNAMIC_ANCHORS) {
		(void)keyword_refuse(&l->k,
			((const struct located *)resource->dynamic_anchors.at[0])->place,
			"more than %d dynamic anchors under one $id; write $anchor",
			MAX_DYNAMIC_ANCHORS);
		return;
	}
	vec_foreach (struct located *, anchor, &resource->dynamic_anchors)
		vec_add(l->k.a, &anchors, anchor);
	if (anchors.n > 1)
		qsort(anchors.at, anchors.n, sizeof(void *), anchors_compare);
	vec_foreach (const struct located *, anchor, &anchors)
		json_append(l->k.a, json_sub(l->k.a, o, "$dynamicAnchors"),
			json_get_str(anchor->place.at, "$dynamicAnchor"),
			reference_to(l, *anchor, true));
}

static struct json *keywords_lower(struct lowering *l, struct located s, bool skips_union);

/* Translates a candidate together with the other keywords of the nested unions around it. */
static struct json *candidate_lower(struct lowering *l, const struct candidate *c)
{
	struct json *o = reference_to(l, c->schema, false);

	for (c = c->parent; c; c = c->parent) {
		struct json *around = keywords_lower(l, c->nested, true);

		schema_anchors_put(l, c->nested.resource, around);
		if (!json_first(around))
			continue;
		json_set(l->k.a, around, "anyOf", json_format(l->k.a, "[%j]", o));
		o = around;
	}
	return o;
}

static struct json *selection_lower(struct lowering *l, const struct selection *s)
{
	struct json *list = json_array(l->k.a);

	if (s->named.n <= 1)
		return s->named.n ? candidate_lower(l, s->named.at[0]) : json_null(l->k.a);
	vec_foreach (const struct candidate *, c, &s->named)
		json_add(list, candidate_lower(l, c));
	return json_format(l->k.a, "{'anyOf':%j}", list);
}

static struct json *discriminator_lower(struct lowering *l, struct located s, struct place p UNUSED)
{
	struct json *o = json_object(l->k.a);
	struct json *mapping = json_sub(l->k.a, o, "mapping");
	struct discriminator_table table;

	if (!discriminator_read(l->document->resources, &l->document->subtypes, s, &table))
		return NULL;
	json_set_str(l->k.a, o, "propertyName", table.property);
	if (table.is_union)
		json_set_bool(l->k.a, o, "anySuffices", true);
	if (table.otherwise)
		json_set(l->k.a, o, "defaultMapping", candidate_lower(l, table.otherwise));
	vec_foreach (const struct selection *, one, &table.selections)
		json_append(l->k.a, mapping, one->value, selection_lower(l, one));
	return o;
}

/* ---- keywords with schemas ---- */

static struct json *subschema_lower(struct lowering *l, struct located s, struct place p)
{
	const struct located part = part_locate(l, s, p);
	struct json *o = schema_lower(l, part);

	if (part.resource != s.resource)
		schema_anchors_put(l, part.resource, o);
	return o;
}

static struct json *tuple_lower(struct lowering *l, struct located s, struct place p)
{
	struct json *list = json_array(l->k.a);
	size_t i = 0;

	if (!json_is_array(p.at))
		return keyword_refuse(
			&l->k, p, "%s, expected a list of schemas", json_type_name(p.at));
	json_foreach (v, p.at)
		json_add(list, subschema_lower(l, s, place_element(l->k.r, p, i++, v)));
	return list;
}

static struct json *list_lower(struct lowering *l, struct located s, struct place p)
{
	if (json_is_array(p.at) && !json_first(p.at))
		return keyword_refuse(&l->k, p, "is empty; add a schema, or remove the keyword");
	return tuple_lower(l, s, p);
}

/* Translates `items`, which in draft 4 may also be a list that describes a tuple. */
static struct json *items_lower(struct lowering *l, struct located s, struct place p)
{
	return json_is_array(p.at) && !json_get(s.place.at, "prefixItems")
		       ? tuple_lower(l, s, p)
		       : subschema_lower(l, s, p);
}

static struct json *additional_items_lower(struct lowering *l, struct located s, struct place p)
{
	return json_is_array(json_get(s.place.at, "items")) ? subschema_lower(l, s, p) : NULL;
}

static int members_compare(const void *x, const void *y)
{
	return strcmp(
		json_key(*(const struct json *const *)x), json_key(*(const struct json *const *)y));
}

static struct json *map_lower(struct lowering *l, struct located s, struct place p)
{
	struct json *map = json_object(l->k.a);
	struct vec members = { 0 };

	if (!json_is_object(p.at))
		return keyword_refuse(
			&l->k, p, "%s, expected an object of schemas", json_type_name(p.at));
	p = place_settle(l->k.r, p);
	json_foreach (v, p.at)
		vec_add(l->k.a, &members, (void *)(uintptr_t)v);
	if (members.n > 1)
		qsort(members.at, members.n, sizeof(void *), members_compare);
	vec_foreach (const struct json *, v, &members)
		json_append(l->k.a, map, json_key(v),
			subschema_lower(l, s, place_member(l->k.r, p, v)));
	return map;
}

static struct json *patterns_lower(struct lowering *l, struct located s, struct place p)
{
	struct json *map = map_lower(l, s, p);
	bool ok = true;

	if (!map)
		return NULL;
	json_foreach (v, p.at)
		ok &= keyword_pattern_is_valid(&l->k, place_member(l->k.r, p, v), json_key(v));
	return ok ? map : NULL;
}

/* Translates minimum or maximum, unless a flag such as exclusiveMinimum (before 3.1) makes it
 * exclusive. */
static struct json *bound_lower(struct lowering *l, struct located s, struct place p)
{
	const char *flag =
		str_eq(json_key(p.at), "minimum") ? "exclusiveMinimum" : "exclusiveMaximum";

	return json_is_true(json_get(s.place.at, flag)) ? NULL : keyword_number(&l->k, p);
}

/* Translates exclusiveMinimum or exclusiveMaximum to a number. Before OpenAPI 3.1 it is a flag, and
 * the number is in minimum or maximum. */
static struct json *exclusive_lower(struct lowering *l, struct located s, struct place p)
{
	const struct place bound = place_get(
		l->k.r, s.place, str_ends(json_key(p.at), "Minimum") ? "minimum" : "maximum");

	if (!json_is_bool(p.at))
		return keyword_number(&l->k, p);
	return json_is_true(p.at) && bound.at ? keyword_number(&l->k, bound) : NULL;
}

/* ---- schemas ---- */

/* The table is sorted by name for bsearch. Each row has either `lower` or `read`. */
static const struct keyword {
	const char *name;
	struct json *(*lower)(struct lowering *l, struct located s, struct place p);
	struct json *(*read)(struct keyword_reader *k, struct place p);
	const char *target; /* its name in a contract, if that differs */
} keywords[] = {
	{ "$dynamicRef", .lower = dynamic_ref_lower },
	{ "$recursiveRef", .read = keyword_recursive_ref },
	{ "$ref", .lower = ref_lower },
	{ "additionalItems", .lower = additional_items_lower },
	{ "additionalProperties", .lower = subschema_lower },
	{ "allOf", .lower = list_lower },
	{ "anyOf", .lower = list_lower },
	{ "const", .read = keyword_const, .target = "enumJson" },
	{ "contains", .lower = subschema_lower },
	{ "dependentRequired", .read = keyword_dependent_required, .target = "dependencies" },
	{ "dependentSchemas", .lower = map_lower, .target = "dependencies" },
	{ "discriminator", .lower = discriminator_lower },
	{ "else", .lower = subschema_lower },
	{ "enum", .read = keyword_enum, .target = "enumJson" },
	{ "exclusiveMaximum", .lower = exclusive_lower },
	{ "exclusiveMinimum", .lower = exclusive_lower },
	{ "format", .read = keyword_format },
	{ "if", .lower = subschema_lower },
	{ "items", .lower = items_lower },
	{ "maxContains", .read = keyword_count },
	{ "maxItems", .read = keyword_count },
	{ "maxLength", .read = keyword_count },
	{ "maxProperties", .read = keyword_count },
	{ "maximum", .lower = bound_lower },
	{ "minContains", .read = keyword_count },
	{ "minItems", .read = keyword_count },
	{ "minLength", .read = keyword_count },
	{ "minProperties", .read = keyword_count },
	{ "minimum", .lower = bound_lower },
	{ "multipleOf", .read = keyword_divisor },
	{ "not", .lower = subschema_lower },
	{ "nullable", .read = keyword_mark },
	{ "oneOf", .lower = list_lower },
	{ "pattern", .read = keyword_pattern },
	{ "patternProperties", .lower = patterns_lower },
	{ "prefixItems", .lower = tuple_lower, .target = "items" },
	{ "properties", .lower = map_lower },
	{ "propertyNames", .lower = subschema_lower },
	{ "readOnly", .read = keyword_mark },
	{ "required", .read = keyword_required },
	{ "then", .lower = subschema_lower },
	{ "type", .read = keyword_type },
	{ "unevaluatedItems", .lower = subschema_lower },
	{ "unevaluatedProperties", .lower = subschema_lower },
	{ "uniqueItems", .read = keyword_flag },
	{ "writeOnly", .read = keyword_mark },
	{ "x-nullable", .read = keyword_mark, .target = "nullable" },
};

static int keyword_compare(const void *name, const void *keyword)
{
	return strcmp(name, ((const struct keyword *)keyword)->name);
}

static const struct keyword *keyword_find(const char *name)
{
	return bsearch(name, keywords, ARRAY_LEN(keywords), sizeof(*keywords), keyword_compare);
}

static bool keyword_has_effect(const char *name)
{
	return keyword_find(name) != NULL;
}

/* Sets a keyword in the compiled schema. If the name is taken, as when both `const` and `enum`
 * become enumJson, the second value goes into an allOf. */
static void keyword_put(struct arena *a, struct json *o, const char *name, struct json *value)
{
	struct json *all_of;
	struct json *element;

	/* `nullable` and `x-nullable` mean the same, so one may replace the other. */
	if (!json_get(o, name) || str_eq(name, "nullable")) {
		json_set(a, o, name, value);
		return;
	}
	all_of = json_get(o, "allOf") ? json_dup(a, json_get(o, "allOf")) : json_array(a);
	element = json_object(a);
	json_set(a, element, name, value);
	json_add(all_of, element);
	json_set(a, o, "allOf", all_of);
}

static void keyword_lower(struct lowering *l, struct located s, const struct keyword *keyword,
	const struct json *v, struct json *o)
{
	const struct place p = place_member(l->k.r, s.place, v);
	const char *name = keyword->target ? keyword->target : keyword->name;
	struct json *value;

	if (json_len(v) > MAX_LIST) {
		(void)keyword_refuse(&l->k, p, "has more than %d entries; remove some", MAX_LIST);
		return;
	}
	value = keyword->lower ? keyword->lower(l, s, p) : keyword->read(&l->k, p);
	/* A contract uses the names of draft 4, where additionalItems follows a tuple. */
	if (str_eq(keyword->name, "items") && json_get(s.place.at, "prefixItems"))
		name = "additionalItems";
	if (value)
		keyword_put(l->k.a, o, name, value);
}

/* Moves the compiled enum of an array to its items. */
static void enum_move_to_items(struct arena *a, struct json *o)
{
	const struct json *values = json_get(o, "enumJson");

	if (!values)
		return;
	keyword_put(a, o, "items", json_format(a, "{'enumJson':%j}", values));
	json_remove(o, "enumJson");
}

/* Recognises a file in the notations of Swagger 2, OpenAPI 3.0 and OpenAPI 3.1. */
static bool schema_describes_file(const struct json *s)
{
	return str_eq(json_get_str(s, "type"), "file") ||
	       str_eq(json_get_str(s, "format"), "binary") ||
	       (json_get(s, "contentMediaType") && !json_get(s, "contentEncoding"));
}

static bool keyword_is_of_union(const char *name)
{
	return str_eq(name, "oneOf") || str_eq(name, "anyOf") || str_eq(name, "discriminator");
}

static struct json *keywords_lower(struct lowering *l, struct located s, bool skips_union)
{
	const bool has_only_ref = schema_has_only_ref(l->document->resources, s);
	const struct json *present[ARRAY_LEN(keywords)] = { 0 };
	struct json *o = json_object(l->k.a);

	if (json_is_bool(s.place.at))
		return json_dup(l->k.a, s.place.at);
	if (!json_is_object(s.place.at)) {
		(void)keyword_refuse(
			&l->k, s.place, "%s, expected a schema", json_type_name(s.place.at));
		return o;
	}
	s.place = place_settle(l->k.r, s.place);
	/* Collect the keywords first, so that they are compiled in the table's order. */
	json_foreach (m, s.place.at) {
		const struct keyword *k = keyword_find(json_key(m));

		if (!k || (has_only_ref && !str_eq(k->name, "$ref")) ||
			(skips_union && keyword_is_of_union(k->name)))
			continue;
		present[k - keywords] = m;
		/* A oneOf also triggers discriminator_lower, because its alternatives may inherit a
		 * discriminator. */
		if (str_eq(k->name, "oneOf"))
			present[keyword_find("discriminator") - keywords] = m;
	}
	for (size_t i = 0; i < ARRAY_LEN(keywords); i++)
		if (present[i])
			keyword_lower(l, s, &keywords[i], present[i], o);
	if (schema_enum_is_for_items(s.place.at))
		enum_move_to_items(l->k.a, o);
	if (!has_only_ref && schema_describes_file(s.place.at))
		json_set_bool(l->k.a, o, "file", true);
	return o;
}

struct json *schema_lower(struct lowering *l, struct located s)
{
	return keywords_lower(l, s, false);
}
