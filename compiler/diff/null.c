#include "compiler/diff/null.h"

#include "compiler/openapi/reference.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_DEPTH = 500,
};

static const char *const list_keywords[] = { "anyOf", "oneOf" };

bool schema_is_null(const struct json *schema)
{
	const struct json *values = json_get(schema, "enum");

	return str_eq(json_get_str(schema, "type"), "null") ||
	       json_is_null(json_get(schema, "const")) ||
	       (json_is_null(json_first(values)) && !json_at(values, 1));
}

/* Whether a schema allows null. If several schemas apply to one value, the highest enumerator
 * wins. */
enum nullness {
	NULL_UNSTATED,
	NULL_ALLOWED,
	NULL_REFUSED,
};

static enum nullness nullness_join(enum nullness x, enum nullness y)
{
	return x > y ? x : y;
}

/* Looks for null in a schema's own `type`, `const` and `enum`. */
static enum nullness keywords_nullness(const struct json *s)
{
	const struct json *type = json_get(s, "type"), *one = json_get(s, "const");
	const struct json *values = json_get(s, "enum");

	if (schema_is_false(s) || (type && !type_has(type, "null")))
		return NULL_REFUSED;
	if (one)
		return json_is_null(one) ? NULL_ALLOWED : NULL_REFUSED;
	json_foreach (v, values)
		if (json_is_null(v))
			return NULL_ALLOWED;
	if (values)
		return NULL_REFUSED;
	return type ? NULL_ALLOWED : NULL_UNSTATED;
}

static enum nullness schema_nullness(
	struct diff *d, struct reader *r, const struct json *s, int depth);

/* Returns whether an anyOf or oneOf allows null. `list` is NULL if the schema lacks the keyword,
 * which says nothing about null. Otherwise, null is refused until an alternative admits it. */
static enum nullness alternatives_nullness(
	struct diff *d, struct reader *r, const struct json *list, int depth)
{
	enum nullness all = list ? NULL_REFUSED : NULL_UNSTATED;

	json_foreach (v, list) {
		const enum nullness own = schema_nullness(d, r, v, depth);

		/* One alternative that allows null is enough. Null is refused only if all
		 * alternatives refuse it. */
		if (own != NULL_REFUSED && all != NULL_ALLOWED)
			all = own;
	}
	return all;
}

/* Returns whether a schema allows null, following $ref and compositions. */
static enum nullness composition_nullness(
	struct diff *d, struct reader *r, const struct json *s, int depth)
{
	const char *ref = json_get_str(s, "$ref");
	enum nullness all;

	if (part_is_nullable(s))
		return NULL_ALLOWED;
	all = keywords_nullness(s);
	if (all == NULL_REFUSED)
		return NULL_REFUSED;
	if (ref)
		all = nullness_join(all, schema_nullness(d, r, reference_target(r, ref), depth));
	json_foreach (v, json_get(s, "allOf")) {
		if (part_is_nullable(v) && !json_get(v, "type"))
			return NULL_ALLOWED; /* authors mean `nullable` to cover the whole allOf */
		all = nullness_join(all, schema_nullness(d, r, v, depth));
	}
	for (size_t i = 0; i < ARRAY_LEN(list_keywords); i++)
		all = nullness_join(
			all, alternatives_nullness(d, r, json_get(s, list_keywords[i]), depth));
	return all;
}

/* Works out each schema's nullness only once. Where a schema includes itself, or beyond MAX_DEPTH,
 * null counts as refused. */
static enum nullness schema_nullness(
	struct diff *d, struct reader *r, const struct json *s, int depth)
{
	enum nullness *known;
	bool is_new;

	if (depth > MAX_DEPTH || !diff_spend(d, 1))
		return NULL_REFUSED;
	known = diff_memo(d, MEMO_NULLNESS, s, sizeof(*known), &is_new);
	if (is_new) {
		*known = NULL_REFUSED;
		*known = composition_nullness(d, r, s, depth + 1);
	}
	return *known;
}

/* Returns whether a value may be null. Its parts are all the schemas that apply to it through $ref
 * and allOf. */
static enum nullness parts_nullness(struct diff *d, struct reader *r, const struct vec *parts)
{
	enum nullness all = NULL_UNSTATED;

	vec_foreach (const struct json *, part, parts) {
		const enum nullness own = schema_nullness(d, r, part, 0);

		/* A part that includes all the others has already accounted for them. */
		if (parts_of(d, r, part).n == parts->n)
			return own;
		all = nullness_join(all, own);
	}
	return all;
}

void nulls_compare(const struct comparison *c)
{
	struct reader *old = c->d->old, *fresh = c->d->fresh;
	enum nullness accepted;

	/* Clients follow the old document and the backend the new one. So a request is sent by the
	 * old schema and received by the new one, and a response the other way round. */
	if (parts_nullness(c->d, c->is_request ? old : fresh, SENDER(c)) != NULL_ALLOWED)
		return;
	accepted = parts_nullness(c->d, c->is_request ? fresh : old, RECEIVER(c));
	/* A type that is only implied, as `properties` implies an object, also excludes null. */
	if (accepted == NULL_REFUSED ||
		(accepted == NULL_UNSTATED && json_len(parts_types(c->d, RECEIVER(c))) > 0))
		reader_refuse(fresh, "TypeChanged", c->place, "%s",
			c->is_request ? "no longer accepts null" : "may now be null");
}

static bool list_has_null(struct diff *d, const struct json *list)
{
	bool is_new;
	bool *has_null = diff_memo(d, MEMO_HAS_NULL, list, sizeof(*has_null), &is_new);

	if (is_new)
		json_foreach (v, list)
			*has_null |= schema_is_null(v);
	return *has_null;
}

/* Finds the first anyOf or oneOf with an alternative for null, and sets *ret to its part's
 * index. */
static const struct json *null_list_find(struct diff *d, const struct vec *parts, size_t *ret)
{
	for (*ret = 0; *ret < parts->n; ++*ret)
		for (size_t i = 0; i < ARRAY_LEN(list_keywords); i++)
			if (list_has_null(d, json_get(parts->at[*ret], list_keywords[i])))
				return json_get(parts->at[*ret], list_keywords[i]);
	return NULL;
}

/* Simplifies "anyOf: [X, null]", or such a oneOf, to X. The parts are unchanged if `others`, the
 * schema that they are compared with, also has an alternative for null. */
static struct vec parts_unwrap(
	struct diff *d, struct reader *r, const struct vec *parts, const struct vec *others)
{
	size_t at, unused;
	const struct json *list = null_list_find(d, parts, &at);
	struct json *rest;
	struct vec plain;

	if (!json_at(list, 1) || json_at(list, 2) || null_list_find(d, others, &unused))
		return *parts;
	rest = json_dup(r->a, parts->at[at]);
	json_remove(rest, json_key(list));
	/* Take the alternative that is not null: index 1 if null comes first, or else 0. */
	plain = parts_of(d, r, json_at(list, schema_is_null(json_first(list)) ? 1 : 0));
	/* Keep all original parts, but without the list. */
	for (size_t i = 0; i < parts->n; i++)
		vec_add(r->a, &plain, i == at ? rest : parts->at[i]);
	return plain;
}

struct comparison comparison_without_null(const struct comparison *c)
{
	struct comparison plain = *c;

	plain.old = parts_unwrap(c->d, c->d->old, &c->old, &c->fresh);
	plain.fresh = parts_unwrap(c->d, c->d->fresh, &c->fresh, &c->old);
	return plain;
}
