/* Every alternative that the "sender" may produce needs a compatible alternative in the "receiver".
 * The sender is the old schema for a request, and the new ("fresh") one for a response.
 * Alternatives are paired by their discriminator value if there is one, and otherwise by
 * alternative_find. A schema is given as its "parts": itself and what it includes through $ref and
 * allOf. */
#include "compiler/diff/variant.h"

#include <string.h>

#include "compiler/diff/null.h"
#include "compiler/diff/overlap.h"
#include "compiler/diff/subtype.h"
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
		.old = parts_of(c->d, c->d->old, c->is_request ? sent : accepted),
		.fresh = parts_of(c->d, c->d->fresh, c->is_request ? accepted : sent),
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
	const struct json *list = parts_get(parts, "oneOf");

	return list ? list : parts_get(parts, "anyOf");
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

/* Compares the subtypes by their discriminator values, and returns how many the sender has. */
static size_t subtypes_compare(const struct comparison *c, comparison_fn *compare)
{
	const struct json *old = parts_parent(&c->old), *fresh = parts_parent(&c->fresh);
	const struct subtype_table *sent, *accepted;

	if (parts_parent(RECEIVER(c)) && !str_eq(parent_property(old), parent_property(fresh)))
		reader_refuse(
			c->d->fresh, "ConstraintChanged", c->place, "has another discriminator");
	if (!old || !fresh)
		return 0;
	sent = subtypes_of(c->d, SENDER_READER(c), parts_parent(SENDER(c)));
	accepted = subtypes_of(c->d, RECEIVER_READER(c), parts_parent(RECEIVER(c)));
	if (!comparison_pair_is_new(c, sent->refs, accepted->refs))
		return sent->n;
	json_foreach (one, sent->refs)
		if (diff_spend(c->d, 1))
			pair_compare(c, compare, json_key(one), one,
				reference_get(RECEIVER_READER(c), accepted->refs, json_key(one)));
	return sent->n;
}

/* ---- alternatives ---- */

static bool alternatives_are_equal(
	const struct comparison *c, const struct json *sent, const struct json *accepted)
{
	/* diff_values_are_equal takes the old value first, which is the sender's in a request. */
	return c->is_request ? diff_values_are_equal(c->d, sent, accepted)
			     : diff_values_are_equal(c->d, accepted, sent);
}

/* Finds the receiver's alternative with the same tag or, if they have no tags, an equal one. */
static const struct json *alternative_find_by_content(const struct comparison *c,
	const struct json *accepted, const struct json *one, const struct json *opposite)
{
	const struct tagged_union *tagged = tagged_union_of(c->d, RECEIVER_READER(c), accepted);

	if (tagged)
		return tagged_union_select(c->d, tagged, SENDER_READER(c), one);
	if (alternatives_are_equal(c, one, opposite))
		return opposite;
	json_foreach (v, accepted)
		if (alternatives_are_equal(c, one, v))
			return v;
	return NULL;
}

/* Finds the receiver's counterpart of an alternative by its `$ref`, or else by its content, or else
 * by its position. `opposite` is the receiver's alternative at that position, or NULL. */
static const struct json *alternative_find(const struct comparison *c, const struct json *accepted,
	const struct json *one, const struct json *opposite)
{
	const struct json *same = diff_list_find(c->d, accepted, one);

	if (!same)
		same = alternative_find_by_content(c, accepted, one, opposite);
	if (same)
		return same;
	/* An alternative that the sender also has is already paired with its equal. */
	return diff_list_find(c->d, parts_alternatives(SENDER(c)), opposite) ? NULL : opposite;
}

static void alternatives_compare(const struct comparison *c, comparison_fn *compare,
	const struct json *sent, const struct json *accepted)
{
	const struct json *opposite = json_first(accepted);

	/* Positions do not count null alternatives, so skip a leading one. */
	if (schema_is_null(opposite))
		opposite = json_next(opposite);
	json_foreach (one, sent) {
		if (schema_is_null(one) || !diff_spend(c->d, 1))
			continue;
		pair_compare(c, compare, json_key(accepted), one,
			alternative_find(c, accepted, one, opposite));
		opposite = opposite ? json_next(opposite) : NULL;
	}
	/* An old anyOf allowed overlaps, so all alternatives count as new in that case. */
	if (c->is_request && str_eq(json_key(accepted), "oneOf"))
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

bool parts_are_alternative(
	struct diff *d, struct reader *r, const struct vec *parts, const struct json *list)
{
	bool is_new;
	struct map *targets = diff_memo(d, MEMO_TARGETS, list, sizeof(*targets), &is_new);

	if (is_new)
		json_foreach (v, list) {
			const uintptr_t address = (uintptr_t)reference_followed(r, v);

			map_set(d->a, targets, MAP_KEY(address), targets);
		}
	vec_foreach (const struct json *, part, parts) {
		const uintptr_t address = (uintptr_t)part;

		if (map_get(targets, MAP_KEY(address)))
			return true;
	}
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
		if (diff_values_are_equal(c->d, json_first(old), v)) {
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
	for (size_t i = 0; i < sent.n && i < accepted.n; i++) {
		/* Compare two lists only once, because every subtype includes its parent's list. */
		if (!comparison_pair_is_new(c, sent.at[i], accepted.at[i]))
			continue;
		/* subtypes_compare may have covered a single list. */
		if (sent.n > 1 || n_subtypes < json_len(sent.at[i]))
			alternatives_compare(c, compare, sent.at[i], accepted.at[i]);
	}
	return true;
}
