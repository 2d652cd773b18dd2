#include "compiler/diff/overlap.h"

#include "lib/base/arena.h"
#include "lib/json/json.h"

/* ---- two alternatives ---- */

static bool lists_are_disjoint(struct diff *d, const struct json *x, const struct json *y)
{
	if (!diff_spend(d, 1))
		return false;
	json_foreach (v, x)
		if (diff_list_find(d, y, v))
			return false;
	/* An empty or absent list allows everything, so it overlaps with any other. */
	return json_first(x) && json_first(y);
}

/* Returns whether two schemas have no type, or no enum value, in common. */
static bool values_are_disjoint(struct diff *d, const struct vec *x, const struct vec *y)
{
	struct arena *a = d->a;
	struct json *types = parts_types(d, x);

	/* Integers are numbers, so either type overlaps with both. */
	if (type_has(types, "number") || type_has(types, "integer")) {
		json_add_str(a, types, "number");
		json_add_str(a, types, "integer");
	}
	return lists_are_disjoint(d, types, parts_types(d, y)) ||
	       lists_are_disjoint(d, parts_values(a, x), parts_values(a, y));
}

/* Returns whether no value can match both schemas, judging by their own types and values and those
 * of required properties. */
static bool schemas_are_disjoint(struct diff *d, const struct json *one, const struct json *other)
{
	struct reader *r = d->fresh;
	const struct vec x = parts_of(d, r, one), y = parts_of(d, r, other);

	vec_foreach (const struct json *, part, &x)
		json_foreach (name, json_get(part, "required")) {
			if (!diff_spend(d, 1))
				return false;
			const struct vec in_x = parts_below(d, r, &x, "properties", json_str(name));
			const struct vec in_y = parts_below(d, r, &y, "properties", json_str(name));

			if (json_str(name) && values_are_disjoint(d, &in_x, &in_y))
				return true;
		}
	return values_are_disjoint(d, &x, &y);
}

/* ---- tagged unions ---- */

/* Returns the values that a schema allows for the tag, or NULL if they are not listed. */
static const struct json *tag_values(
	struct diff *d, struct reader *r, const struct json *schema, const struct json *tag)
{
	struct vec parts = parts_of(d, r, schema);

	if (tag && !parts_require(d, &parts, tag))
		return NULL;
	if (tag)
		parts = parts_below(d, r, &parts, "properties", json_str(tag));
	return parts_values(d->a, &parts);
}

/* Sets *ret and returns true if each alternative has values of its own for the tag. */
static bool tag_try(struct diff *d, struct reader *r, const struct json *list,
	const struct json *tag, struct tagged_union *ret)
{
	struct map by_value = { 0 };

	json_foreach (alternative, list) {
		const struct json *values = tag_values(d, r, alternative, tag);

		if (!json_first(values))
			return false;
		json_foreach (v, values) {
			const struct span text = span_of(json_canonical(d->a, v));

			if (!diff_spend(d, STEPS_PER_LOOKUP) || map_get(&by_value, text))
				return false;
			map_set(d->a, &by_value, text, (void *)(uintptr_t)alternative);
		}
	}
	*ret = (struct tagged_union){ tag, by_value };
	return true;
}

const struct tagged_union *tagged_union_of(
	struct diff *d, struct reader *r, const struct json *list)
{
	bool is_new;
	struct tagged_union *u = diff_memo(d, MEMO_TAGS, list, sizeof(*u), &is_new);

	if (!is_new)
		return u->by_value.n > 0 ? u : NULL;
	const struct vec first = parts_of(d, r, json_first(list));

	vec_foreach (const struct json *, part, &first)
		json_foreach (name, json_get(part, "required"))
			if (json_str(name) && tag_try(d, r, list, name, u))
				return u;
	return tag_try(d, r, list, NULL, u) ? u : NULL;
}

const struct json *tagged_union_select(
	struct diff *d, const struct tagged_union *u, struct reader *r, const struct json *schema)
{
	const struct json *value = json_first(tag_values(d, r, schema, u->tag));

	return value ? map_get(&u->by_value, span_of(json_canonical(d->a, value))) : NULL;
}

/* ---- all alternatives ---- */

/* Pairs an old alternative with a new one if they are equal. Each old one is paired only once, so
 * an added duplicate counts as new. */
static bool alternatives_pair(
	struct diff *d, struct map *paired, const struct json *old, const struct json *fresh)
{
	const uintptr_t address = (uintptr_t)old;

	if (!diff_spend(d, STEPS_PER_LOOKUP) || map_get(paired, MAP_KEY(address)) ||
		!diff_values_are_equal(d, old, fresh))
		return false;
	map_set(d->a, paired, MAP_KEY(address), d);
	return true;
}

/* Returns whether the old list has the alternative, under the same `$ref` or another. `opposite`
 * is the old alternative at its position, or NULL. */
static bool alternative_is_kept(struct diff *d, struct map *paired, const struct json *old,
	const struct json *one, const struct json *opposite)
{
	if (alternatives_pair(d, paired, diff_list_find(d, old, one), one) ||
		alternatives_pair(d, paired, opposite, one))
		return true;
	json_foreach (v, old)
		if (alternatives_pair(d, paired, v, one))
			return true;
	return false;
}

static bool alternative_may_overlap(struct diff *d, const struct json *list, const struct json *one)
{
	json_foreach (other, list)
		if (other != one && !schemas_are_disjoint(d, one, other))
			return true;
	return false;
}

void overlaps_check(const struct comparison *c, const struct json *old, const struct json *fresh)
{
	const struct json *opposite = json_first(old);
	struct map paired = { 0 };

	if (tagged_union_of(c->d, c->d->fresh, fresh))
		return;
	json_foreach (one, fresh) {
		const bool is_kept = alternative_is_kept(c->d, &paired, old, one, opposite);

		opposite = opposite ? json_next(opposite) : NULL;
		if (is_kept || !alternative_may_overlap(c->d, fresh, one))
			continue;
		reader_warn(c->d->fresh, "NotCompared", place_get(c->d->fresh, c->place, "oneOf"),
			"has a new or changed alternative that may overlap with another; check that no request matches two");
		return;
	}
}
