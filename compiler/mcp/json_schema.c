/* An export takes two passes over the schemas. The first counts how often each $ref target is used.
 * The second writes the schemas, and uses the counts to choose between inlining and $defs.
 *
 * A "composition" is an allOf, anyOf or oneOf. A "parent" is a schema with a discriminator, and its
 * "subtypes" extend it through allOf. A struct located is a schema together with the resource
 * against which its references are resolved. */
#include "compiler/mcp/json_schema.h"

#include <ctype.h>
#include <stdlib.h>

#include "compiler/schema/keyword.h"
#include "gateway/schema/value.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_INLINE_DEPTH = 12, /* deeper references are not inlined */
	MAX_DEPTH = 30,	       /* deeper schemas become {}, because each takes two levels of JSON */
	MAX_TYPE_STEPS = 200,  /* schemas that export_types visits */
	MAX_SEARCH_STEPS = 5000, /* limits the searches through compositions in one export */
};

/* The index of a name is the position of its bit in enum value_type. */
static const char *const type_names[] = { "string", "number", "integer", "boolean", "object",
	"array", "null" };

/* A schema that a $ref points to. */
struct target {
	struct located schema;
	const char *ref;
	const char *name; /* its key in $defs, or NULL if it is not there */
	size_t uses;
	bool is_parent; /* a subtype extends it, so it is written without its oneOf or anyOf */
};

struct export
{
	struct arena *a;
	struct resources *all;
	bool is_response;
	bool has_constraints;	 /* keywords such as type, enum and required are exported */
	int steps;		 /* what is left of MAX_SEARCH_STEPS */
	struct located whole;	 /* the outermost schema of the value that is being written */
	struct map by_reference; /* struct target *, by the address of the schema with the $ref */
	struct map targets;	 /* by the address of the schema */
	struct map names;	 /* the keys of $defs that are taken */
	struct vec uncounted;	 /* struct target *, whose schemas are still to be counted */
	struct vec defined;	 /* struct target *, which go into $defs */
	size_t size;		 /* the number of counted schemas */
};

struct export *export_new(struct arena *a, struct resources *all, enum export_kind kind)
{
	struct export *e = arena_alloc(a, sizeof(*e));

	*e = (struct export){ .a = a,
		.all = all,
		.is_response = kind != EXPORT_REQUEST,
		.has_constraints = kind != EXPORT_RESPONSE,
		.steps = MAX_SEARCH_STEPS };
	return e;
}

size_t export_size(const struct export *e)
{
	return e->size;
}

static struct located child_locate(
	const struct resources *all, struct located around, const struct json *v)
{
	return resources_locate(all, around.resource, (struct place){ .path = "", .at = v });
}

static bool reference_resolve(struct resources *all, struct located s, struct located *ret)
{
	const char *ref = json_get_str(s.place.at, "$ref");

	return ref && resources_resolve(all, s.resource, ref, ret);
}

/* ---- keywords ---- */

enum keyword_kind {
	KEYWORD_DROPPED,
	KEYWORD_VALUE,
	KEYWORD_SCHEMA,
	KEYWORD_SCHEMAS,
};

/* Decides whether a keyword is dropped, copied as a value, or exported as subschemas. */
static enum keyword_kind keyword_kind(const struct export *e, const struct json *member)
{
	static const char *const exact_values[] = { "enum", "const" };
	static const char *const request_only[] = { "default", "deprecated", "format", "pattern",
		"minLength", "maxLength", "minimum", "maximum", "multipleOf", "minItems",
		"maxItems", "uniqueItems", "minProperties", "maxProperties" };
	static const char *const lists[] = { "allOf", "anyOf", "oneOf", "prefixItems" };
	const char *key = json_key(member);

	if (str_eq(key, "description"))
		return json_is_str(member) ? KEYWORD_VALUE : KEYWORD_DROPPED;
	if (e->has_constraints && str_is_among(key, exact_values, ARRAY_LEN(exact_values)))
		return !str_eq(key, "enum") || json_is_array(member) ? KEYWORD_VALUE
								     : KEYWORD_DROPPED;
	if (str_is_among(key, request_only, ARRAY_LEN(request_only)))
		return e->is_response ? KEYWORD_DROPPED : KEYWORD_VALUE;
	if (str_is_among(key, lists, ARRAY_LEN(lists)))
		return json_is_array(member) && json_first(member) ? KEYWORD_SCHEMAS
								   : KEYWORD_DROPPED;
	if (str_eq(key, "properties") || (e->has_constraints && str_eq(key, "patternProperties")))
		return json_is_object(member) ? KEYWORD_SCHEMAS : KEYWORD_DROPPED;
	if (str_eq(key, "items") || str_eq(key, "additionalProperties"))
		return json_is_object(member) || (json_is_bool(member) && !e->is_response)
			       ? KEYWORD_SCHEMA
			       : KEYWORD_DROPPED;
	return KEYWORD_DROPPED;
}

/* Returns whether the property is readOnly in a request, or writeOnly in a response. */
static bool property_is_omitted(const struct export *e, struct located s)
{
	const char *flag = e->is_response ? "writeOnly" : "readOnly";
	struct located target;

	return json_get_bool(s.place.at, flag, false) ||
	       (reference_resolve(e->all, s, &target) &&
		       json_get_bool(target.place.at, flag, false));
}

/* Applies property_is_omitted to a name in `required`, which another part of an allOf may
 * declare. */
static bool member_is_omitted(struct export *e, struct located s, const char *name, int depth)
{
	const struct json *property = json_path(s.place.at, "properties", name, NULL);
	struct located target;

	if (property && property_is_omitted(e, child_locate(e->all, s, property)))
		return true;
	if (depth >= MAX_DEPTH)
		return false;
	json_foreach (v, json_get(s.place.at, "allOf")) {
		/* If the search is cut short, a request keeps the requirement. A response drops it,
		 * so that clients reject no valid result. */
		if (--e->steps < 0)
			return e->is_response;
		if (member_is_omitted(e, child_locate(e->all, s, v), name, depth + 1))
			return true;
	}
	return reference_resolve(e->all, s, &target) &&
	       member_is_omitted(e, target, name, depth + 1);
}

static int keys_compare(const void *x, const void *y)
{
	return strcmp(
		json_key(*(const struct json *const *)x), json_key(*(const struct json *const *)y));
}

static struct vec members_sorted(struct arena *a, const struct json *v)
{
	struct vec list = { 0 };

	json_foreach (m, v)
		vec_add(a, &list, (void *)(uintptr_t)m);
	if (json_is_object(v) && list.n > 1)
		qsort((void *)list.at, list.n, sizeof(void *), keys_compare);
	return list;
}

/* ---- counting ---- */

/* Returns whether `reference` can be reached from s through compositions and references, without
 * passing `parent` again. Returns true if the search is cut short. */
static bool reference_is_below(struct export *e, struct located s, const struct json *parent,
	const struct json *reference, int depth)
{
	static const char *const lists[] = { "allOf", "anyOf", "oneOf" };
	struct located target;

	if (s.place.at == reference || --e->steps < 0 || depth > MAX_DEPTH)
		return true;
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_foreach (v, json_get(s.place.at, lists[i]))
			if (reference_is_below(
				    e, child_locate(e->all, s, v), parent, reference, depth + 1))
				return true;
	return reference_resolve(e->all, s, &target) && target.place.at != parent &&
	       reference_is_below(e, target, parent, reference, depth + 1);
}

/* Returns the target of the schema's $ref, or NULL. A parent's oneOf may list a subtype that refers
 * back to the parent. Clients would follow that cycle for ever, so the subtype gets a separate
 * target without the oneOf. */
static struct target *target_of(struct export *e, struct located s)
{
	const uintptr_t reference = (uintptr_t)s.place.at;
	struct target *t = map_get(&e->by_reference, MAP_KEY(reference));
	struct located found;
	uintptr_t key;
	bool is_parent;

	if (t || !reference_resolve(e->all, s, &found))
		return t;
	/* A schema without a key is an element of a list, such as a subtype's allOf. */
	is_parent = !json_key(s.place.at) && json_get(found.place.at, "discriminator") &&
		    reference_is_below(e, found, found.place.at, s.place.at, 0);
	/* Adding 1 to the address gives the separate target its own key. */
	key = (uintptr_t)found.place.at + is_parent;
	t = map_get(&e->targets, MAP_KEY(key));
	if (!t) {
		t = arena_alloc(e->a, sizeof(*t));
		*t = (struct target){ .schema = found,
			.ref = json_get_str(s.place.at, "$ref"),
			.is_parent = is_parent };
		map_set(e->a, &e->targets, MAP_KEY(key), t);
	}
	map_set(e->a, &e->by_reference, MAP_KEY(reference), t);
	return t;
}

/* Counts the schemas and the uses of each $ref target, which decide later whether it is inlined. */
static void schema_count(struct export *e, struct located s)
{
	struct target *t;

	if (++e->size > EXPORT_MAX_SCHEMAS || !json_is_object(s.place.at))
		return;
	t = target_of(e, s);
	/* Queue a target on its first use, so that its schemas are counted once. */
	if (t && t->uses++ == 0)
		vec_add(e->a, &e->uncounted, t);
	json_foreach (m, s.place.at) {
		const enum keyword_kind kind = keyword_kind(e, m);

		if (kind == KEYWORD_SCHEMA)
			schema_count(e, child_locate(e->all, s, m));
		if (kind != KEYWORD_SCHEMAS)
			continue;
		/* Count every element of a list, but only those properties that are exported. */
		json_foreach (v, m)
			if (!json_is_object(m) ||
				!property_is_omitted(e, child_locate(e->all, s, v)))
				schema_count(e, child_locate(e->all, s, v));
	}
}

void export_count(struct export *e, struct place schema)
{
	if (schema.at)
		schema_count(e, resources_locate(e->all, NULL, schema));
	while (e->uncounted.n > 0) {
		const struct target *next = e->uncounted.at[--e->uncounted.n];

		schema_count(e, next->schema);
	}
}

/* ---- writing ---- */

static struct json *schema_write(struct export *e, struct located s, bool is_parent, int depth);

/* Writes the schema of a separate value, such as a property or an item. */
static struct json *part_write(struct export *e, struct located s, int depth)
{
	const struct located around = e->whole;
	struct json *to;

	e->whole = s;
	to = schema_write(e, s, false, depth);
	e->whole = around;
	return to;
}

/* Reserves a unique name in $defs for the target, and returns it. export_finish writes the
 * schema. */
static const char *target_define(struct export *e, struct target *t)
{
	const char *slash = strrchr(t->ref, '/');
	char *stem;

	if (t->name)
		return t->name;
	stem = arena_printf(e->a, "%.60s", slash && slash[1] ? slash + 1 : "schema");
	for (char *c = stem; *c; c++)
		*c = (char)(isalnum((unsigned char)*c) ? *c : '_');
	t->name = stem;
	for (int i = 2; map_get(&e->names, span_of(t->name)); i++)
		t->name = arena_printf(e->a, "%s%d", stem, i);
	map_set(e->a, &e->names, span_of(t->name), t);
	vec_add(e->a, &e->defined, t);
	return t->name;
}

static unsigned int type_bit(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(type_names); i++)
		if (str_eq(name, type_names[i]))
			return 1U << i;
	return 0;
}

/* Converts the value of `type`, which is a name or a list of names, to a mask. */
static unsigned int types_named(const struct json *type)
{
	unsigned int types = type_bit(json_str(type));

	json_foreach (v, type)
		types |= type_bit(json_str(v));
	return types;
}

static void types_write(struct arena *a, unsigned int types, struct json *to)
{
	struct json *list = json_array(a);

	for (size_t i = 0; i < ARRAY_LEN(type_names); i++)
		if (types & 1U << i)
			json_add_str(a, list, type_names[i]);
	if (json_first(list))
		json_set(a, to, "type", json_len(list) > 1 ? list : json_dup(a, json_first(list)));
}

/* Gives an array schema an object as `items`, because model APIs otherwise refuse the tool. */
static void items_ensure(struct arena *a, struct json *schema)
{
	const struct json *items = json_get(schema, "items");
	bool is_array = str_eq(json_get_str(schema, "type"), "array");

	json_foreach (v, json_get(schema, "type"))
		is_array |= str_eq(json_str(v), "array");
	/* "items: false" forbids items after prefixItems, which maxItems can also express. */
	if (json_is_bool(items) && !json_is_true(items) && !json_get(schema, "maxItems"))
		json_set_int(
			a, schema, "maxItems", (int64_t)json_len(json_get(schema, "prefixItems")));
	if (is_array)
		(void)json_sub(a, schema, "items"); /* creates the object */
}

/* Writes an exclusive bound as a number. Before OpenAPI 3.1 it is a flag on the inclusive bound. */
static void bound_write(struct export *e, const struct json *from, struct json *to,
	const char *inclusive, const char *exclusive)
{
	const struct json *v = json_get(from, exclusive);

	if (json_is_true(v)) {
		v = json_get(from, inclusive);
		json_remove(to, inclusive);
	}
	if (json_is_num(v))
		json_set(e->a, to, exclusive, json_dup(e->a, v));
}

/* Writes `required` without duplicates and omitted properties. If s is one part of an allOf,
 * another part may declare the property, so e->whole is searched too. */
static void required_write(struct export *e, struct located s, struct json *to)
{
	struct json *list = json_array(e->a);
	struct map listed = { 0 };

	json_foreach (name, json_get(s.place.at, "required")) {
		const char *text = json_str(name);

		if (!text || map_get(&listed, span_of(text)) || member_is_omitted(e, s, text, 0) ||
			member_is_omitted(e, e->whole, text, 0))
			continue;
		map_set(e->a, &listed, span_of(text), list);
		json_add_str(e->a, list, text);
	}
	if (json_first(list))
		json_set(e->a, to, "required", list);
}

/* Writes a keyword of s that has a list or a map of subschemas. */
static struct json *schemas_write(
	struct export *e, struct located s, const struct json *keyword, int depth)
{
	const struct vec members = members_sorted(e->a, keyword);
	struct json *to = json_is_array(keyword) ? json_array(e->a) : json_object(e->a);

	vec_foreach (const struct json *, v, &members) {
		const struct located child = child_locate(e->all, s, v);

		if (str_eq(json_key(keyword), "prefixItems"))
			json_add(to, part_write(e, child, depth + 1));
		else if (json_is_array(keyword))
			json_add(to, schema_write(e, child, false, depth + 1));
		else if (!property_is_omitted(e, child))
			json_append(e->a, to, json_key(v), part_write(e, child, depth + 1));
	}
	return to;
}

/* Writes a schema's keywords. oneOf becomes anyOf, because a discriminator may select one of
 * several alternatives that all fit. */
static void keywords_write(
	struct export *e, struct located s, bool is_parent, struct json *to, int depth)
{
	const struct vec members = members_sorted(e->a, s.place.at);

	vec_foreach (const struct json *, m, &members) {
		const enum keyword_kind kind = keyword_kind(e, m);
		const char *key = str_eq(json_key(m), "oneOf") ? "anyOf" : json_key(m);

		if (kind == KEYWORD_VALUE)
			json_set(e->a, to, key, json_dup(e->a, m));
		else if (kind == KEYWORD_SCHEMA)
			json_set(e->a, to, key,
				json_is_bool(m)
					? json_dup(e->a, m)
					: part_write(e, child_locate(e->all, s, m), depth + 1));
		else if (kind == KEYWORD_SCHEMAS && !(is_parent && str_eq(key, "anyOf")))
			json_set(e->a, to, key, schemas_write(e, s, m, depth));
	}
	if (!e->has_constraints)
		return;
	types_write(e->a, types_named(json_get(s.place.at, "type")), to);
	required_write(e, s, to);
	if (schema_enum_is_for_items(s.place.at)) {
		json_set(e->a, json_sub(e->a, to, "items"), "enum",
			json_dup(e->a, json_get(to, "enum")));
		json_remove(to, "enum");
	}
	if (e->is_response)
		return;
	items_ensure(e->a, to);
	bound_write(e, s.place.at, to, "minimum", "exclusiveMinimum");
	bound_write(e, s.place.at, to, "maximum", "exclusiveMaximum");
	if (json_get(s.place.at, "example"))
		json_set(e->a, to, "examples",
			json_format(e->a, "[%j]", json_get(s.place.at, "example")));
	else if (json_is_array(json_get(s.place.at, "examples")))
		json_set(e->a, to, "examples", json_dup(e->a, json_get(s.place.at, "examples")));
}

static bool keyword_only_describes(const char *key)
{
	static const char *const keys[] = { "description", "default", "deprecated", "examples" };

	return str_is_among(key, keys, ARRAY_LEN(keys));
}

/* Inlines the target, or refers to it in $defs. `own` has the keywords beside the reference. */
static struct json *reference_write(struct export *e, struct target *t, struct json *own, int depth)
{
	bool is_inline = t->uses == 1 && depth <= MAX_INLINE_DEPTH;
	struct json *to;

	/* Inlining overwrites the target's keywords, which is safe only for annotations. */
	json_foreach (m, own)
		is_inline &= keyword_only_describes(json_key(m));
	if (!is_inline) {
		json_set_str(
			e->a, own, "$ref", arena_printf(e->a, "#/$defs/%s", target_define(e, t)));
		return own;
	}
	to = schema_write(e, t->schema, t->is_parent, depth + 1);
	json_foreach (m, own)
		json_set(e->a, to, json_key(m), json_dup(e->a, m));
	return to;
}

static bool schema_is_nullable(const struct json *schema)
{
	return json_get_bool(schema, "nullable", false) ||
	       json_get_bool(schema, "x-nullable", false);
}

/* Translates `nullable` to a list of types, or to an anyOf if other keywords would refuse null. */
static struct json *null_allow(struct export *e, struct json *schema)
{
	const char *type = json_get_str(schema, "type");
	bool is_plain = type && !str_eq(type, "null");

	json_foreach (m, schema)
		is_plain &= !str_ends(json_key(m), "Of") && !str_eq(json_key(m), "$ref") &&
			    !str_eq(json_key(m), "enum") && !str_eq(json_key(m), "const");
	if (!is_plain)
		return json_format(e->a, "{'anyOf':[%j,{'type':'null'}]}", schema);
	json_set(e->a, schema, "type", json_format(e->a, "[%s,'null']", type));
	return schema;
}

static struct json *schema_write(struct export *e, struct located s, bool is_parent, int depth)
{
	const struct json *from = s.place.at;
	struct json *to = json_object(e->a);
	struct target *t;

	/* The schema `false` allows nothing. Write it as an equivalent object. */
	if (e->has_constraints && json_is_bool(from) && !json_is_true(from))
		return json_format(e->a, "{'not':{}}");
	if (!json_is_object(from) || depth > MAX_DEPTH)
		return to;
	keywords_write(e, s, is_parent, to, depth);
	t = target_of(e, s);
	if (t)
		to = reference_write(e, t, to, depth);
	return e->has_constraints && schema_is_nullable(from) ? null_allow(e, to) : to;
}

struct json *export_write(struct export *e, struct place schema)
{
	return schema.at ? part_write(e, resources_locate(e->all, NULL, schema), 0)
			 : json_object(e->a);
}

struct json *export_write_argument(struct export *e, struct place schema, bool is_body)
{
	const unsigned int types = export_types(e->all, schema);
	struct json *to = export_write(e, schema);

	if (!json_get(to, "type") && (is_body || (types & (VALUE_OBJECT | VALUE_ARRAY)))) {
		/* Drop the type null for a body: a null body is not sent, and more clients
		 * understand a single type. */
		types_write(e->a, is_body ? types & ~(unsigned int)VALUE_NULL : types, to);
		items_ensure(e->a, to);
	}
	return to;
}

void export_finish(struct export *e, struct json *root)
{
	/* Writing a definition may append further ones, which this loop also visits. */
	vec_foreach (const struct target *, t, &e->defined) {
		e->whole = t->schema;
		json_append(e->a, json_sub(e->a, root, "$defs"), t->name,
			schema_write(e, t->schema, t->is_parent, 0));
	}
}

/* ---- types ---- */

/* Returns the types that a schema declares. If it has no `type`, they are inferred from its other
 * keywords and its subschemas. */
static unsigned int types_collect(struct resources *all, struct located s, int *steps)
{
	static const char *const lists[] = { "allOf", "anyOf", "oneOf" };
	const struct json *type = json_get(s.place.at, "type");
	unsigned int types = types_named(type);
	struct located target;

	if (schema_is_nullable(s.place.at))
		types |= VALUE_NULL;
	if (type || --*steps < 0)
		return types;
	types |= type_bit(json_type_name(json_get(s.place.at, "const")));
	json_foreach (v, json_get(s.place.at, "enum"))
		types |= type_bit(json_type_name(v));
	if (json_get(s.place.at, "properties") || json_get(s.place.at, "additionalProperties"))
		types |= VALUE_OBJECT;
	if (json_get(s.place.at, "items"))
		types |= VALUE_ARRAY;
	if (reference_resolve(all, s, &target))
		types |= types_collect(all, target, steps);
	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		json_foreach (v, json_get(s.place.at, lists[i]))
			types |= types_collect(all, child_locate(all, s, v), steps);
	return types;
}

unsigned int export_types(struct resources *all, struct place schema)
{
	int steps = MAX_TYPE_STEPS;

	return schema.at ? types_collect(all, resources_locate(all, NULL, schema), &steps) : 0;
}
