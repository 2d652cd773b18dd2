/* Every alternative that the "sender" may produce needs a compatible alternative in the "receiver".
 * The sender is the old schema for a request, and the new ("fresh") one for a response.
 * Alternatives are paired by their discriminator value if there is one, and otherwise by
 * alternative_find. A schema is given as its "parts": itself and what it includes through $ref and
 * allOf. */
#include "compiler/diff/variant.h"

#include <string.h>

#include "compiler/diff/null.h"
#include "compiler/openapi/reference.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Compares one of the sender's alternatives with the receiver's counterpart, which is NULL if there
 * is none. */
static void pair_compare(const struct comparison *c, comparison_fn *compare, const char *name,
	const struct json *sent, const struct json *accepted)
{
	struct comparison below = { .d = c->d,
		.place = place_get(c->d->fresh, c->place, name),
		.old = parts_of(c->d->old, c->is_request ? sent : accepted),
		.fresh = parts_of(c->d->fresh, c->is_request ? accepted : sent),
		.is_request = c->is_request,
		.depth = c->depth + 1,
		.outer = c };

	below.place.at = parts_first(&below.fresh);
	if (accepted)
		compare(&below);
	else
		reader_refuse(c->d->fresh, "TypeChanged", below.place, "%s",
			c->is_request ? "lost an alternative" : "has a new alternative");
}

static const struct json *parts_alternatives(const struct vec *parts)
{
	const struct json *list = parts_get(parts, "oneOf", NULL);

	return list ? list : parts_get(parts, "anyOf", NULL);
}

/* ---- discriminators ---- */

/* Returns the part with the schema's own discriminator, or NULL. A discriminator that a subtype
 * inherits does not count, because the subtype does not represent its siblings. */
static const struct json *parts_parent(const struct vec *parts)
{
	const struct json *last = parts->n > 0 ? parts->at[parts->n - 1] : NULL;

	if (json_get(parts_first(parts), "discriminator"))
		return parts_first(parts);
	return json_get(last, "discriminator") ? last : NULL;
}

/* Returns the name of the discriminating property. In Swagger 2, `discriminator` is that name. */
static const char *parent_property(const struct json *parent)
{
	const struct json *d = json_get(parent, "discriminator");

	return json_is_str(d) ? json_str(d) : json_get_str(d, "propertyName");
}

/* Returns whether the parent lists the schema in oneOf or anyOf. If it has no such list, its
 * subtypes are the schemas that include it through allOf. */
static bool schema_is_subtype(
	struct reader *r, const struct json *schema, const struct json *parent)
{
	const struct json *listed = json_get(parent, json_get(parent, "oneOf") ? "oneOf" : "anyOf");
	struct vec parts = { 0 };

	json_foreach (v, listed)
		if (reference_followed(r->a, r->root, v) == schema)
			return true;
	if (!listed && schema != parent && json_get(schema, "allOf"))
		parts = parts_of(r, schema);
	vec_foreach (const struct json *, part, &parts)
		if (part == parent)
			return true;
	return false;
}

/* Maps each value of the discriminator to a `$ref`. A subtype without an explicit mapping is
 * selected by its name. */
static const struct json *subtypes_of(struct reader *r, const struct json *parent)
{
	const char *prefix = r->swagger2 ? "#/definitions/" : "#/components/schemas/";
	const struct json *all = r->swagger2 ? json_get(r->root, "definitions")
					     : json_path(r->root, "components", "schemas", NULL);
	struct json *subtypes = json_object(r->a);

	/* A mapping's value is either a reference, which has a slash, or a schema's bare name. */
	json_foreach (v, json_path(parent, "discriminator", "mapping", NULL))
		if (json_key(v) && json_str(v))
			json_set(r->a, subtypes, json_key(v),
				json_format(r->a, "{'$ref':%s}",
					arena_printf(r->a, "%s%s",
						strchr(json_str(v), '/') ? "" : prefix,
						json_str(v))));
	if (!json_is_object(all))
		return subtypes;
	json_foreach (v, all) {
		struct json *ref;

		if (!schema_is_subtype(r, v, parent))
			continue;
		ref = json_format(
			r->a, "{'$ref':%s}", arena_printf(r->a, "%s%s", prefix, json_key(v)));
		if (!diff_list_has(subtypes, ref))
			json_set(r->a, subtypes, json_key(v), ref);
	}
	return subtypes;
}

/* Compares the subtypes by their discriminator values, and returns how many the sender has. */
static size_t subtypes_compare(const struct comparison *c, comparison_fn *compare)
{
	const struct json *old = parts_parent(&c->old), *fresh = parts_parent(&c->fresh);
	const struct json *before, *after;

	if (parts_parent(RECEIVER(c)) && !str_eq(parent_property(old), parent_property(fresh)))
		reader_refuse(
			c->d->fresh, "ConstraintChanged", c->place, "has another discriminator");
	if (!old || !fresh)
		return 0;
	before = subtypes_of(c->d->old, old);
	after = subtypes_of(c->d->fresh, fresh);
	json_foreach (sent, c->is_request ? before : after)
		pair_compare(c, compare, json_key(sent), sent,
			json_get(c->is_request ? after : before, json_key(sent)));
	return json_len(c->is_request ? before : after);
}

/* ---- oneOf: a value must not match two alternatives ---- */

static bool lists_are_disjoint(struct diff *d, const struct json *x, const struct json *y)
{
	if (!diff_spend(d, json_len(x) * json_len(y)))
		return false;
	json_foreach (v, x)
		if (diff_list_has(y, v))
			return false;
	/* An empty or absent list allows everything, so it overlaps with any other. */
	return json_len(x) > 0 && json_len(y) > 0;
}

/* Returns whether two schemas have no type, or no enum value, in common. */
static bool values_are_disjoint(struct diff *d, const struct vec *x, const struct vec *y)
{
	struct arena *a = d->a;
	struct json *types = parts_types(a, x);

	/* Integers are numbers, so either type overlaps with both. */
	if (diff_list_has(types, json_string(a, "number")) ||
		diff_list_has(types, json_string(a, "integer"))) {
		json_add_str(a, types, "number");
		json_add_str(a, types, "integer");
	}
	return lists_are_disjoint(d, types, parts_types(a, y)) ||
	       lists_are_disjoint(d, parts_values(a, x), parts_values(a, y));
}

/* Returns whether no value can match both schemas, judging by their own types and values and those
 * of required properties. */
static bool schemas_are_disjoint(struct diff *d, const struct json *one, const struct json *other)
{
	struct reader *r = d->fresh;
	const struct vec x = parts_of(r, one), y = parts_of(r, other);

	vec_foreach (const struct json *, part, &x)
		json_foreach (name, json_get(part, "required")) {
			const struct vec in_x = parts_below(r, &x, "properties", json_str(name));
			const struct vec in_y = parts_below(r, &y, "properties", json_str(name));

			if (json_str(name) && values_are_disjoint(d, &in_x, &in_y))
				return true;
		}
	return values_are_disjoint(d, &x, &y);
}

static const struct json *old_equal_to(
	struct diff *d, const struct json *old_list, const struct json *fresh)
{
	json_foreach (v, old_list)
		if (diff_values_are_equal(d, v, fresh))
			return v;
	return NULL;
}

/* Returns whether the alternative existed before. An added duplicate counts as new. */
static bool alternative_is_kept(
	struct diff *d, const struct json *old, const struct json *fresh, const struct json *one)
{
	const struct json *former = old_equal_to(d, old, one);
	long n_added = 0;

	/* Count the alternative's copies in the new list, minus those in the old list. */
	if (former)
		json_foreach (v, fresh)
			n_added += diff_values_are_equal(d, former, v);
	json_foreach (v, old)
		n_added -= diff_values_are_equal(d, v, one);
	return former && n_added <= 0;
}

/* Warns of each new or changed alternative that may overlap with another one. */
static void overlaps_check(
	const struct comparison *c, const struct json *old, const struct json *fresh)
{
	json_foreach (changed, fresh) {
		if (!diff_spend(c->d, 1) || alternative_is_kept(c->d, old, fresh, changed))
			continue;
		json_foreach (other, fresh)
			if (other != changed && !schemas_are_disjoint(c->d, changed, other))
				reader_warn(c->d->fresh, "NotCompared",
					place_get(c->d->fresh, c->place, "oneOf"),
					"has a new or changed alternative that may overlap with another; check that no request matches two");
	}
}

/* ---- alternatives ---- */

/* Finds the receiver's counterpart of an alternative by its `$ref`, or else by its content, or else
 * by its position. */
static const struct json *alternative_find(
	const struct comparison *c, const struct json *accepted, const struct json *one, size_t i)
{
	json_foreach (v, accepted)
		if (json_equal(v, one))
			return v;
	/* diff_values_are_equal takes the old value first, which is the sender's in a request. */
	json_foreach (v, accepted)
		if (c->is_request ? diff_values_are_equal(c->d, one, v)
				  : diff_values_are_equal(c->d, v, one))
			return v;
	/* The position i does not count null alternatives, so skip a leading one. */
	if (schema_is_null(json_first(accepted)))
		i++;
	/* An alternative that the sender also has is already paired with its equal. */
	return diff_list_has(parts_alternatives(SENDER(c)), json_at(accepted, i))
		       ? NULL
		       : json_at(accepted, i);
}

static void alternatives_compare(const struct comparison *c, comparison_fn *compare,
	const struct json *sent, const struct json *accepted)
{
	struct comparison lists = { .d = c->d }; /* only a key for comparison_is_new */
	size_t i = 0;

	json_foreach (one, sent)
		if (!schema_is_null(one) && diff_spend(c->d, 1))
			pair_compare(c, compare, json_key(accepted), one,
				alternative_find(c, accepted, one, i++));
	if (!c->is_request || !str_eq(json_key(accepted), "oneOf"))
		return;
	/* Check each pair of lists only once, because every subtype includes its parent's list. */
	vec_add(c->d->a, &lists.old, (void *)(uintptr_t)sent);
	vec_add(c->d->a, &lists.fresh, (void *)(uintptr_t)accepted);
	if (comparison_is_new(&lists))
		/* An old anyOf allowed overlaps, so all alternatives count as new in that case. */
		overlaps_check(c, str_eq(json_key(sent), "oneOf") ? sent : NULL, accepted);
}

struct vec parts_lists(struct arena *a, const struct vec *parts)
{
	static const char *const keywords[] = { "oneOf", "anyOf" };
	struct vec lists = { 0 };

	vec_foreach (const struct json *, part, parts)
		for (size_t i = 0; i < ARRAY_LEN(keywords); i++)
			if (json_is_array(json_get(part, keywords[i])))
				vec_add(a, &lists, (void *)(uintptr_t)json_get(part, keywords[i]));
	return lists;
}

bool parts_are_alternative(struct reader *r, const struct vec *parts, const struct json *list)
{
	json_foreach (v, list)
		vec_foreach (const struct json *, part, parts)
			if (reference_followed(r->a, r->root, v) == part)
				return true;
	return false;
}

/* Returns whether an outer comparison is already processing these lists, which happens because a
 * subtype includes its parent's list. */
static bool lists_are_in_progress(
	const struct comparison *c, const struct json *sent, const struct json *accepted)
{
	for (; c; c = c->outer)
		if (parts_alternatives(SENDER(c)) == sent &&
			parts_alternatives(RECEIVER(c)) == accepted)
			return true;
	return false;
}

/* Returns whether a request's old schema has become one of several alternatives. */
static bool schema_is_wrapped(const struct comparison *c, const struct json *accepted)
{
	const struct json *old = json_format(c->d->a, "[%j]", parts_first(&c->old));

	/* Search only if the list of alternatives is the new schema's only keyword. */
	if (!c->is_request || c->fresh.n != 1 || json_len(c->fresh.at[0]) != 1)
		return false;
	json_foreach (v, accepted)
		if (old_equal_to(c->d, old, v)) {
			if (str_eq(json_key(accepted), "oneOf"))
				overlaps_check(c, old, accepted);
			return true;
		}
	return false;
}

bool variants_compare(const struct comparison *c, comparison_fn *compare)
{
	const struct vec sent = parts_lists(c->d->a, SENDER(c));
	const struct vec accepted = parts_lists(c->d->a, RECEIVER(c));
	const size_t n_old = c->is_request ? sent.n : accepted.n;
	const size_t n_fresh = c->is_request ? accepted.n : sent.n;
	const size_t n_subtypes = subtypes_compare(c, compare);

	if (n_old == 0 && n_fresh > 0) {
		if (!schema_is_wrapped(c, parts_alternatives(&c->fresh)))
			reader_refuse(c->d->fresh, "TypeChanged", c->place, "has alternatives now");
		return false;
	}
	if (accepted.n > sent.n)
		reader_refuse(c->d->fresh, "ConstraintChanged", c->place, "has %s oneOf or anyOf",
			c->is_request ? "another" : "lost a");
	/* Compare the lists in pairs, except for a single list that subtypes_compare has
	 * covered. */
	for (size_t i = 0; i < sent.n && i < accepted.n; i++) {
		const bool is_covered = sent.n == 1 && n_subtypes >= json_len(sent.at[i]);

		if (!is_covered && !lists_are_in_progress(c->outer, sent.at[i], accepted.at[i]))
			alternatives_compare(c, compare, sent.at[i], accepted.at[i]);
	}
	return true;
}
