#include "compiler/diff/parts.h"

#include <string.h>

#include "compiler/openapi/reference.h"
#include "compiler/schema/discriminator.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_DEPTH = 100,
	MAX_PARTS = 100,
	/* The rules search each part for many keywords. schema_followed charges for all of them. */
	STEPS_PER_KEYWORD = 32,
};

/* ---- keywords ---- */

bool keyword_is_annotation(const char *keyword)
{
	static const char *const words[] = { "$anchor", "$comment", "$defs", "$id", "$ref",
		"$schema", "definitions", "deprecated", "description", "example", "examples",
		"externalDocs", "summary", "title" };

	return !keyword || str_starts(keyword, "x-") ||
	       str_is_among(keyword, words, ARRAY_LEN(words));
}

bool schema_is_false(const struct json *schema)
{
	return json_is_bool(schema) && !json_is_true(schema);
}

bool type_has(const struct json *type, const char *name)
{
	return str_eq(json_str(type), name) || json_has_str(type, name);
}

/* Returns whether a member matters for equality. Annotations such as `description` do not. An
 * object with such a key does, because it may be the schema of a property called "description". */
static bool member_counts(const struct json *v)
{
	return !keyword_is_annotation(json_key(v)) || json_is_object(v);
}

static bool schema_has_constraint(const struct json *schema)
{
	json_foreach (v, schema)
		if (!keyword_is_annotation(json_key(v)))
			return true;
	return false;
}

/* Follows `$ref` until a schema has a constraint of its own. Returns NULL if the references do not
 * end at an object, or if the budget is spent. */
static const struct json *schema_followed(struct diff *d, struct reader *r, const struct json *v)
{
	if (!diff_spend(d, 1) || !reference_followed(r, v))
		return NULL;
	while (diff_spend(d, STEPS_PER_KEYWORD * json_len(v))) {
		const char *ref = json_get_str(v, "$ref");

		if (!ref || schema_has_constraint(v))
			return v;
		v = reference_target(r, ref);
	}
	return NULL;
}

static const struct json *schema_target(struct reader *r, const struct json *v)
{
	const char *ref = json_get_str(v, "$ref");

	return ref ? reference_target(r, ref) : NULL;
}

struct schema_pair {
	const struct json *old;
	const struct json *fresh;
	int depth;
};

struct equality {
	struct diff *d;
	struct walk *walk;
	/* The pairs of `$ref` targets (struct schema_pair *) that are still to be compared. They
	 * come last, because subtypes share a large parent and differ in their own members. */
	struct vec targets;
};

static bool objects_are_equal(struct equality *e, struct schema_pair p);

/* Compares an old and a new value, ignoring annotations. Targets of references are queued in
 * e->targets. A pair that was seen before counts as equal, which ends cycles. */
static bool values_are_equal(
	struct equality *e, const struct json *x, const struct json *y, int depth)
{
	struct schema_pair p = { schema_followed(e->d, e->d->old, x),
		schema_followed(e->d, e->d->fresh, y), depth };

	if (!diff_spend(e->d, json_len(x) + json_len(y)))
		return false;
	if (json_is_array(x) && json_is_array(y) && json_len(x) == json_len(y)) {
		const struct json *counterpart = json_first(y);

		json_foreach (v, x) {
			if (!values_are_equal(e, v, counterpart, depth))
				return false;
			counterpart = json_next(counterpart);
		}
		return true;
	}
	/* Values other than objects are compared literally. x == y if both are absent. */
	if (!p.old || !p.fresh)
		return x == y || diff_literals_are_equal(e->d, x, y);
	if (!walk_visit(e->d->a, e->walk, &e->d->equated, (const void *[]){ p.old, p.fresh }, 2))
		return true;
	/* Recurse if no $ref was followed and the depth allows it. Otherwise queue the pair. */
	if (p.old == x && depth < MAX_DEPTH)
		return objects_are_equal(e, p);
	p.depth = 0; /* the queue continues with an empty stack */
	vec_add(e->d->a, &e->targets, memcpy(arena_alloc(e->d->a, sizeof(p)), &p, sizeof(p)));
	return true;
}

static bool objects_are_equal(struct equality *e, struct schema_pair p)
{
	json_foreach (v, p.fresh)
		if (member_counts(v) && !reference_get(e->d->old, p.old, json_key(v)))
			return false;
	json_foreach (v, p.old)
		if (member_counts(v) &&
			!values_are_equal(e, v, reference_get(e->d->fresh, p.fresh, json_key(v)),
				p.depth + 1))
			return false;
	return values_are_equal(e, schema_target(e->d->old, p.old),
		schema_target(e->d->fresh, p.fresh), p.depth + 1);
}

bool diff_values_are_equal(struct diff *d, const struct json *old, const struct json *fresh)
{
	if (!old || !fresh)
		return old == fresh;
	if (!diff_spend(d, 1))
		return false;
	struct equality e = { d, .walk = arena_alloc(d->a, sizeof(*e.walk)) };
	bool are_equal = values_are_equal(&e, old, fresh, 0);

	for (size_t i = 0; are_equal && i < e.targets.n; i++)
		are_equal = objects_are_equal(&e, *(const struct schema_pair *)e.targets.at[i]);
	e.walk->is_clean = are_equal;
	return are_equal;
}

/* ---- parts ---- */

/* Flattens a schema into its parts: the target of its $ref, the schema itself, and its allOf. */
static void parts_add(
	struct diff *d, struct reader *r, struct vec *parts, const struct json *schema, int depth)
{
	if (!diff_spend(d, 1))
		return;
	const struct json *own = schema_is_false(schema) ? schema : schema_followed(d, r, schema);
	const char *ref = json_get_str(schema, "$ref");

	if (ref && !own)
		reader_warn(r, "NotCompared", (struct place){ .path = ref, .at = schema },
			"is not in this document; bundle the document into one file");
	if (!own)
		return;
	if (parts->n >= MAX_PARTS || depth > MAX_DEPTH) {
		reader_warn(r, "NotCompared", (struct place){ .path = "allOf", .at = schema },
			"includes itself or has more than %d parts; review the changes of the others yourself",
			MAX_PARTS);
		return;
	}
	/* OpenAPI 3.1 allows keywords beside $ref. */
	parts_add(d, r, parts, schema_target(r, own), depth + 1);
	if (parts->n < MAX_PARTS)
		vec_add(r->a, parts, (void *)(uintptr_t)own);
	json_foreach (part, json_get(own, "allOf"))
		parts_add(d, r, parts, part, depth + 1);
}

struct vec parts_of(struct diff *d, struct reader *r, const struct json *schema)
{
	struct vec parts = { 0 };

	parts_add(d, r, &parts, schema, 0);
	return parts;
}

const struct json *parts_get(const struct vec *parts, const char *keyword)
{
	vec_foreach (const struct json *, part, parts)
		if (json_get(part, keyword))
			return json_get(part, keyword);
	return NULL;
}

bool parts_have_flag(const struct vec *parts, const char *keyword)
{
	return json_is_true(parts_get(parts, keyword));
}

struct vec parts_below(struct diff *d, struct reader *r, const struct vec *parts,
	const char *keyword, const char *name)
{
	struct vec below = { 0 };

	vec_foreach (const struct json *, part, parts) {
		const struct json *v = json_get(part, keyword);

		if (diff_spend(d, json_len(part)))
			parts_add(d, r, &below, name ? reference_get(r, v, name) : v, 0);
	}
	return below;
}

bool parts_allow_nothing(const struct vec *parts)
{
	vec_foreach (const struct json *, part, parts)
		if (schema_is_false(part))
			return true;
	return false;
}

size_t parts_closed(const struct vec *parts)
{
	size_t n = 0;

	vec_foreach (const struct json *, part, parts)
		n += schema_is_false(json_get(part, "additionalProperties"));
	return n;
}

bool part_is_nullable(const struct json *part)
{
	return json_is_true(json_get(part, "nullable")) ||
	       json_is_true(json_get(part, "x-nullable"));
}

static bool part_allows_type(const struct json *part, const char *name)
{
	const struct json *type = json_get(part, "type");

	return !type || type_has(type, name) ||
	       (str_eq(name, "integer") && type_has(type, "number")) ||
	       (str_eq(name, "null") && part_is_nullable(part));
}

/* Returns whether all parts allow the type. A `nullable` beside allOf or $ref overrides the other
 * parts, as authors intend. */
static bool parts_allow_type(const struct vec *parts, const char *name)
{
	bool all = true;

	vec_foreach (const struct json *, part, parts) {
		if (str_eq(name, "null") && part_is_nullable(part) &&
			(!json_get(part, "type") || json_get(part, "allOf") ||
				json_get(part, "$ref")))
			return true;
		all = all && part_allows_type(part, name);
	}
	return all;
}

static void common_type_add(
	struct arena *a, const struct vec *parts, const char *name, struct json *types)
{
	if (name && !type_has(types, name) && parts_allow_type(parts, name))
		json_add_str(a, types, name);
}

/* Returns the types that all parts allow, or ["none"] if the parts contradict each other. */
static struct json *types_in_common(struct diff *d, const struct vec *parts)
{
	struct arena *a = d->a;
	struct json *types = json_array(a);
	size_t n_names = 0;

	vec_foreach (const struct json *, part, parts)
		n_names += 1 + json_len(json_get(part, "type"));
	if (!diff_spend(d, n_names * n_names))
		return types;
	vec_foreach (const struct json *, part, parts) {
		const struct json *type = json_get(part, "type");

		common_type_add(a, parts, json_str(type), types);
		json_foreach (v, type)
			common_type_add(a, parts, json_str(v), types);
	}
	if (json_len(types) == 0)
		json_add_str(a, types, "none");
	return types;
}

struct json *parts_types(struct diff *d, const struct vec *parts)
{
	struct arena *a = d->a;
	const bool is_typed = parts_get(parts, "type") != NULL;
	struct json *types = is_typed ? types_in_common(d, parts) : json_array(a);

	/* Without `type`, infer the type from the other keywords. */
	if (!is_typed && parts_get(parts, "properties"))
		json_add_str(a, types, "object");
	else if (!is_typed && parts_get(parts, "items"))
		json_add_str(a, types, "array");
	if (json_len(types) > 0 &&
		(parts_have_flag(parts, "nullable") || parts_have_flag(parts, "x-nullable")) &&
		parts_allow_type(parts, "null"))
		json_add_str(a, types, "null");
	return types;
}

bool parts_require(struct diff *d, const struct vec *parts, const struct json *name)
{
	vec_foreach (const struct json *, part, parts)
		if (diff_list_find(d, json_get(part, "required"), name))
			return true;
	return false;
}

const struct json *parts_values(struct arena *a, const struct vec *parts)
{
	const struct json *one = parts_get(parts, "const"), *shortest = NULL;

	if (one)
		return json_format(a, "[%j]", one);
	vec_foreach (const struct json *, part, parts) {
		const struct json *values = json_get(part, "enum");

		if (values && (!shortest || enum_is_shorter(values, shortest)))
			shortest = values;
	}
	return shortest;
}

const struct json *parts_first(const struct vec *parts)
{
	return parts->n > 0 ? parts->at[0] : NULL;
}

bool comparison_is_new(const struct comparison *c)
{
	/* A comparison is identified by the addresses of all its parts. */
	const void *ids[2 * MAX_PARTS + 1];
	size_t n = 0;

	vec_foreach (const struct json *, part, &c->old)
		ids[n++] = part;
	/* Separate the two lists with a marker that differs for requests and responses. */
	ids[n++] = c->is_request ? c->d : NULL;
	vec_foreach (const struct json *, part, &c->fresh)
		ids[n++] = part;
	if (c->depth > MAX_DEPTH)
		return reader_refuse(c->d->fresh, "NotCompared", c->place,
			"has more than %d levels of alternatives; review their changes yourself",
			MAX_DEPTH);
	return walk_visit(c->d->a, c->d->walk, &c->d->compared, ids, n);
}

bool comparison_pair_is_new(
	const struct comparison *c, const struct json *old, const struct json *fresh)
{
	const void *ids[] = { old, c->is_request ? c->d : NULL, fresh };

	return walk_visit(c->d->a, c->d->walk, &c->d->compared, ids, ARRAY_LEN(ids));
}
