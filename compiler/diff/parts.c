#include "compiler/diff/parts.h"

#include <search.h>
#include <string.h>

#include "compiler/openapi/reference.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_DEPTH = 100,
	MAX_PARTS = 100,
	BYTES_PER_LOOKUP = 512, /* see diff_spend */
};

/* ---- visited pairs ---- */

struct visit {
	unsigned char id[SHA256_BYTES];
};

static int by_visit(const void *x, const void *y)
{
	return memcmp(x, y, sizeof(struct visit));
}

static void visit_free_nothing(void *visit)
{
	(void)visit; /* the arena owns it */
}

/* Records a tuple of n addresses in the search tree. Returns false if it was already there. */
static bool visit_is_first(struct arena *a, void **tree, const void *const *ids, size_t n)
{
	struct visit visit, *kept;

	sha256(ids, n * sizeof(*ids), visit.id);
	if (tfind(&visit, tree, by_visit))
		return false;
	kept = arena_alloc(a, sizeof(*kept));
	*kept = visit;
	return tsearch(kept, tree, by_visit) != NULL;
}

void diff_release(struct diff *d)
{
	tdestroy(d->compared, visit_free_nothing);
}

/* Charges work to the budget. Lookups of names and references are not counted one by one. Each
 * allocates a little memory, so their cost is estimated from the arena's growth. */
bool diff_spend(struct diff *d, size_t steps)
{
	struct diff_budget *b = &d->budget;
	const size_t used = arena_used(d->a);

	if (b->is_spent)
		return false;
	/* Each lookup is a linear search through at most `width` members. */
	b->steps -= (int64_t)(steps + (used - b->used) * b->width / BYTES_PER_LOOKUP);
	b->used = used;
	if (b->steps >= 0 && used <= b->max_used)
		return true;
	reader_refuse(d->fresh, "NotCompared", (struct place){ .path = "paths" },
		"the documents are too complex to compare completely; review the remaining changes yourself");
	d->old->diagnostics = d->fresh->diagnostics = &b->discarded;
	b->is_spent = true;
	return false;
}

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

bool diff_list_has(const struct json *list, const struct json *wanted)
{
	json_foreach (v, list)
		if (json_equal(v, wanted))
			return true;
	return json_equal(list, wanted);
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
 * end at an object. */
static const struct json *schema_followed(struct reader *r, const struct json *v)
{
	if (!reference_followed(r->a, r->root, v))
		return NULL;
	while (json_get_str(v, "$ref") && !schema_has_constraint(v))
		v = reference_target(r->a, r->root, json_get_str(v, "$ref"));
	return v;
}

static const struct json *schema_target(struct reader *r, const struct json *v)
{
	const char *ref = json_get_str(v, "$ref");

	return ref ? reference_target(r->a, r->root, ref) : NULL;
}

struct schema_pair {
	const struct json *old;
	const struct json *fresh;
	int depth;
};

struct equality {
	struct diff *d;
	void *seen;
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
	struct schema_pair p = { schema_followed(e->d->old, x), schema_followed(e->d->fresh, y),
		depth };

	/* Objects cost quadratic time, because each key is looked up by a linear search. */
	if (!diff_spend(e->d, json_len(x) * (json_is_object(x) ? json_len(y) : 1) + 1))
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
		return x == y || json_equal(x, y);
	if (!visit_is_first(e->d->a, &e->seen, (const void *[]){ p.old, p.fresh }, 2))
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
		if (member_counts(v) && !json_get(p.old, json_key(v)))
			return false;
	json_foreach (v, p.old)
		if (member_counts(v) &&
			!values_are_equal(e, v, json_get(p.fresh, json_key(v)), p.depth + 1))
			return false;
	return values_are_equal(e, schema_target(e->d->old, p.old),
		schema_target(e->d->fresh, p.fresh), p.depth + 1);
}

bool diff_values_are_equal(struct diff *d, const struct json *old, const struct json *fresh)
{
	struct equality e = { .d = d };
	bool are_equal = values_are_equal(&e, old, fresh, 0);

	for (size_t i = 0; are_equal && i < e.targets.n; i++)
		are_equal = objects_are_equal(&e, *(const struct schema_pair *)e.targets.at[i]);
	tdestroy(e.seen, visit_free_nothing);
	return are_equal;
}

/* ---- parts ---- */

/* Flattens a schema into its parts: the target of its $ref, the schema itself, and its allOf. */
static void parts_add(struct reader *r, struct vec *parts, const struct json *schema, int depth)
{
	const struct json *own = schema_is_false(schema) ? schema : schema_followed(r, schema);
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
	parts_add(r, parts, schema_target(r, own), depth + 1);
	if (parts->n < MAX_PARTS)
		vec_add(r->a, parts, (void *)(uintptr_t)own);
	json_foreach (part, json_get(own, "allOf"))
		parts_add(r, parts, part, depth + 1);
}

struct vec parts_of(struct reader *r, const struct json *schema)
{
	struct vec parts = { 0 };

	parts_add(r, &parts, schema, 0);
	return parts;
}

const struct json *parts_get(const struct vec *parts, const char *keyword, const char *name)
{
	vec_foreach (const struct json *, part, parts)
		if (json_path(part, keyword, name, NULL))
			return json_path(part, keyword, name, NULL);
	return NULL;
}

bool parts_have_flag(const struct vec *parts, const char *keyword)
{
	return json_is_true(parts_get(parts, keyword, NULL));
}

struct vec parts_below(
	struct reader *r, const struct vec *parts, const char *keyword, const char *name)
{
	struct vec below = { 0 };

	vec_foreach (const struct json *, part, parts)
		parts_add(r, &below, json_path(part, keyword, name, NULL), 0);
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

static bool part_allows_type(struct arena *a, const struct json *part, const char *name)
{
	const struct json *type = json_get(part, "type");

	return !type || diff_list_has(type, json_string(a, name)) ||
	       (str_eq(name, "integer") && diff_list_has(type, json_string(a, "number"))) ||
	       (str_eq(name, "null") && part_is_nullable(part));
}

/* Returns whether all parts allow the type. A `nullable` beside allOf or $ref overrides the other
 * parts, as authors intend. */
static bool parts_allow_type(struct arena *a, const struct vec *parts, const char *name)
{
	bool all = true;

	vec_foreach (const struct json *, part, parts) {
		if (str_eq(name, "null") && part_is_nullable(part) &&
			(!json_get(part, "type") || json_get(part, "allOf") ||
				json_get(part, "$ref")))
			return true;
		all = all && part_allows_type(a, part, name);
	}
	return all;
}

/* Returns the types that all parts allow, or ["none"] if the parts contradict each other. */
static struct json *types_in_common(struct arena *a, const struct vec *parts)
{
	struct json *types = json_array(a);

	vec_foreach (const struct json *, part, parts) {
		const struct json *type = json_get(part, "type");

		json_foreach (v, json_is_str(type) ? json_format(a, "[%j]", type) : type)
			if (json_str(v) && !diff_list_has(types, v) &&
				parts_allow_type(a, parts, json_str(v)))
				json_add_str(a, types, json_str(v));
	}
	if (json_len(types) == 0)
		json_add_str(a, types, "none");
	return types;
}

struct json *parts_types(struct arena *a, const struct vec *parts)
{
	const bool is_typed = parts_get(parts, "type", NULL) != NULL;
	struct json *types = is_typed ? types_in_common(a, parts) : json_array(a);

	/* Without `type`, infer the type from the other keywords. */
	if (!is_typed && parts_get(parts, "properties", NULL))
		json_add_str(a, types, "object");
	else if (!is_typed && parts_get(parts, "items", NULL))
		json_add_str(a, types, "array");
	if (json_len(types) > 0 &&
		(parts_have_flag(parts, "nullable") || parts_have_flag(parts, "x-nullable")) &&
		parts_allow_type(a, parts, "null"))
		json_add_str(a, types, "null");
	return types;
}

bool parts_require(const struct vec *parts, const struct json *name)
{
	vec_foreach (const struct json *, part, parts)
		if (diff_list_has(json_get(part, "required"), name))
			return true;
	return false;
}

const struct json *parts_values(struct arena *a, const struct vec *parts)
{
	const struct json *one = parts_get(parts, "const", NULL);

	return one ? json_format(a, "[%j]", one) : parts_get(parts, "enum", NULL);
}

const struct json *part_values(struct arena *a, const struct json *part)
{
	/* Wrap the part in a list of one. The casts only remove const. */
	return parts_values(
		a, &(struct vec){ .at = (void *[]){ (void *)(uintptr_t)part }, .n = 1 });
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
	return visit_is_first(c->d->a, &c->d->compared, ids, n);
}
