#include "toolkit/diff_parts.h"

#include <search.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "toolkit/spelling.h"

enum {
	MAX_DEPTH = 100,
	MAX_PARTS = 100,
};

/* ---- visited pairs ---- */

struct visit {
	const void *ids[5];
};

static int by_visit(const void *x, const void *y)
{
	return memcmp(x, y, sizeof(struct visit));
}

static void visit_leave(void *visit)
{
	(void)visit; /* it is the arena's */
}

static bool visit_is_first(struct arena *a, void **tree, struct visit visit)
{
	struct visit *kept;

	if (tfind(&visit, tree, by_visit))
		return false;
	kept = arena_alloc(a, sizeof(*kept));
	*kept = visit;
	return tsearch(kept, tree, by_visit) != NULL;
}

void diff_release(struct diff *d)
{
	tdestroy(d->compared, visit_leave);
}

/* ---- keywords ---- */

bool keyword_is_annotation(const char *keyword)
{
	static const char *const words[] = { "$anchor", "$comment", "$defs", "$id", "$ref",
		"$schema", "definitions", "deprecated", "description", "example", "examples",
		"externalDocs", "summary", "title" };

	return !keyword || str_starts(keyword, "x-") ||
	       word_is_among(keyword, words, ARRAY_LEN(words));
}

bool diff_list_has(const struct json *list, const struct json *wanted)
{
	json_foreach (v, list)
		if (json_equal(v, wanted))
			return true;
	return json_equal(list, wanted);
}

/* A property may be named "title", but its value is then a schema. */
static bool member_counts(const struct json *v)
{
	return !keyword_is_annotation(json_key(v)) || json_is_object(v);
}

static bool values_are_equal(
	const struct diff *d, void **seen, const struct json *x, const struct json *y, int depth)
{
	const struct json *old = reference_followed(d->a, d->old->root, x);
	const struct json *fresh = reference_followed(d->a, d->fresh->root, y);

	if (json_is_array(x) && json_is_array(y) && json_len(x) == json_len(y)) {
		y = json_first(y);
		json_foreach (v, x) {
			if (!values_are_equal(d, seen, v, y, depth))
				return false;
			y = json_next(y);
		}
		return true;
	}
	if (!old || !fresh || depth > MAX_DEPTH)
		return x == y || json_equal(x, y);
	if (!visit_is_first(d->a, seen, (struct visit){ { old, fresh } }))
		return true;
	json_foreach (v, fresh)
		if (member_counts(v) && !json_get(old, json_key(v)))
			return false;
	json_foreach (v, old)
		if (member_counts(v) &&
			!values_are_equal(d, seen, v, json_get(fresh, json_key(v)), depth + 1))
			return false;
	return true;
}

bool diff_values_are_equal(const struct diff *d, const struct json *old, const struct json *fresh)
{
	void *seen = NULL;
	const bool are_equal = values_are_equal(d, &seen, old, fresh, 0);

	tdestroy(seen, visit_leave);
	return are_equal;
}

/* ---- parts ---- */

static bool schema_has_constraint(const struct json *schema)
{
	json_foreach (v, schema)
		if (!keyword_is_annotation(json_key(v)))
			return true;
	return false;
}

static void parts_add(struct reader *r, struct vec *parts, const struct json *schema, int depth)
{
	const struct json *target = reference_followed(r->a, r->root, schema);
	const char *ref = json_get_str(schema, "$ref");

	if (ref && !target)
		warn(r, "NotCompared", (struct place){ .path = ref, .at = schema },
			"is not in this document; bundle the document into one file");
	if (!target || parts->n >= MAX_PARTS || depth > MAX_DEPTH)
		return;
	vec_add(r->a, parts, (void *)(uintptr_t)target);
	if (ref && schema_has_constraint(schema)) /* OpenAPI 3.1 allows keywords beside $ref */
		vec_add(r->a, parts, (void *)(uintptr_t)schema);
	json_foreach (part, json_get(target, "allOf"))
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

bool parts_are_closed(const struct vec *parts)
{
	const struct json *more = parts_get(parts, "additionalProperties", NULL);

	return json_is_bool(more) && !json_is_true(more);
}

static bool part_is_nullable(const struct json *part)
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

/* People write nullable beside the allOf or $ref that it is meant for. */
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

/* The types that all parts allow; "none" if they contradict each other. */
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

static const void *parts_last(const struct vec *parts)
{
	return parts->n > 0 ? parts->at[parts->n - 1] : NULL;
}

const struct json *parts_first(const struct vec *parts)
{
	return parts->n > 0 ? parts->at[0] : NULL;
}

bool comparison_is_new(const struct comparison *c)
{
	const struct visit visit = { { parts_first(&c->old), parts_last(&c->old),
		parts_first(&c->fresh), parts_last(&c->fresh), c->is_request ? c->d : NULL } };

	return c->depth <= MAX_DEPTH && visit_is_first(c->d->a, &c->d->compared, visit);
}
