#include "compiler/setting/merge.h"

#include <string.h>

#include "gateway/core/http/header.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_SHOWN = 100, /* bytes of a value */
};

/* ---- header rules ---- */

/* Returns the header that an entry names. `remove` is a list of headers, and the other rules are
 * maps with headers as keys. */
static const char *entry_name(const struct json *rule, const struct json *entry)
{
	return json_is_object(rule) ? json_key(entry) : json_str(entry);
}

struct vec policy_header_names(struct arena *a, const struct json *rules)
{
	struct vec names = { 0 };

	json_foreach (rule, rules)
		json_foreach (entry, rule)
			if (entry_name(rule, entry))
				vec_add(a, &names, arena_dup(a, entry_name(rule, entry)));
	return names;
}

bool policy_header_is_among(const struct vec *names, const char *name)
{
	vec_foreach (const char *, other, names)
		if (name && header_names_match(span_of(name), span_of(other)))
			return true;
	return false;
}

struct json *policy_headers_without(
	struct arena *a, const struct json *rules, const struct vec *names)
{
	if (!json_is_object(rules))
		return NULL;
	struct json *copy = json_object(a);

	json_foreach (rule, rules) {
		struct json *kept = json_is_object(rule) ? json_object(a) : json_array(a);

		json_foreach (entry, rule)
			if (policy_header_is_among(names, entry_name(rule, entry)))
				continue;
			else if (json_is_object(rule))
				json_append(a, kept, json_key(entry), json_dup(a, entry));
			else
				json_add(kept, json_dup(a, entry));
		json_set(a, copy, json_key(rule), kept);
	}
	return copy;
}

/* ---- merging ---- */

/* Returns whether the lists of a member are joined rather than replaced. A policy's list must not
 * take away a protection that an API has added. */
static bool member_is_joined(const char *key)
{
	return str_eq(key, "remove") || str_eq(key, "deny");
}

static bool values_are_lists(const struct json *x, const struct json *y)
{
	return (!x || json_is_array(x)) && (!y || json_is_array(y));
}

static struct json *list_without(struct arena *a, const struct json *list, const struct json *other)
{
	struct json *rest = json_array(a);

	json_foreach (v, list) {
		const struct json *same = json_first(other);

		while (same && !str_eq(json_str(v), json_str(same)))
			same = json_next(same);
		if (!same)
			json_add(rest, json_dup(a, v));
	}
	return rest;
}

/* Merges two values recursively. In a conflict, `strong` takes precedence over `weak`. */
static struct json *values_merge(
	struct arena *a, bool joins_lists, const struct json *weak, const struct json *strong)
{
	struct json *merged;

	if (joins_lists && values_are_lists(weak, strong)) {
		merged = list_without(a, weak, strong);
		json_foreach (v, strong)
			json_add(merged, json_dup(a, v));
		return merged;
	}
	if (!json_is_object(weak) || !json_is_object(strong))
		return json_dup(a, strong);
	merged = json_dup(a, weak);
	json_foreach (v, strong)
		json_set(a, merged, json_key(v),
			values_merge(
				a, member_is_joined(json_key(v)), json_get(weak, json_key(v)), v));
	return merged;
}

static const struct json *pair_merge(
	struct arena *a, const struct setting_row *row, struct setting_pair pair)
{
	if (pair.weak && pair.strong && row->remainder)
		pair.weak = row->remainder(a, &pair);
	if (!pair.weak || !pair.strong)
		return pair.weak ? pair.weak : pair.strong;
	return values_merge(a, row->merge == MERGE_ADDS, pair.weak, pair.strong);
}

const struct json *policy_merge(struct arena *a, const struct setting_row *row,
	const struct json *weak, const struct json *strong)
{
	return pair_merge(a, row, (struct setting_pair){ weak, strong, .has_two_authors = false });
}

const struct json *policy_merge_authors(struct arena *a, const struct setting_row *row,
	const struct json *weak, const struct json *strong)
{
	return pair_merge(a, row, (struct setting_pair){ weak, strong, .has_two_authors = true });
}

const struct json *merge_keep_nothing(
	struct arena *a UNUSED, const struct setting_pair *pair UNUSED)
{
	return NULL;
}

/* ---- differences ---- */

static const char *value_text(struct arena *a, const struct json *v)
{
	const char *text = json_is_str(v) && *json_str(v) ? json_str(v) : json_text(a, v);

	return strlen(text) <= MAX_SHOWN
		       ? text
		       : utf8_repair(a, arena_printf(a, "%.*s...", MAX_SHOWN, text));
}

static void difference_add(struct arena *a, const char *text, bool is_loss, struct vec *ret)
{
	struct policy_difference *d = arena_alloc(a, sizeof(*d));

	*d = (struct policy_difference){ text, is_loss };
	vec_add(a, ret, d);
}

static void lists_compare(struct arena *a, const char *path, const struct json *before,
	const struct json *after, struct vec *ret)
{
	const struct json *added = list_without(a, after, before);
	const struct json *dropped = list_without(a, before, after);

	if (json_len(added) > 0)
		difference_add(
			a, arena_printf(a, "%s: adds %s", path, value_text(a, added)), false, ret);
	if (json_len(dropped) > 0)
		difference_add(a, arena_printf(a, "%s: drops %s", path, value_text(a, dropped)),
			true, ret);
}

static void objects_compare(struct arena *a, const char *path, const struct json *before,
	const struct json *after, struct vec *ret)
{
	if (json_is_object(after))
		json_foreach (v, after)
			policy_differences(a, arena_printf(a, "%s.%.128s", path, json_key(v)),
				member_is_joined(json_key(v)), json_get(before, json_key(v)), v,
				ret);
	if (!json_is_object(before))
		return;
	json_foreach (v, before)
		if (!json_get(after, json_key(v)))
			policy_differences(a, arena_printf(a, "%s.%.128s", path, json_key(v)),
				member_is_joined(json_key(v)), v, NULL, ret);
}

void policy_differences(struct arena *a, const char *path, bool joins_lists,
	const struct json *before, const struct json *after, struct vec *ret)
{
	const bool is_nested = strchr(path, '.') != NULL;

	if (before == after || json_equal(before, after))
		return;
	/* Maps are compared member by member. The exception is a new, empty map at the top level,
	 * which is itself a change: `ejection: {}` enables ejection. */
	if (json_is_object(before) || (json_is_object(after) && (is_nested || json_first(after))))
		objects_compare(a, path, before, after, ret);
	else if (joins_lists && values_are_lists(before, after))
		lists_compare(a, path, before, after, ret);
	else if (!before)
		difference_add(
			a, arena_printf(a, "%s: %s", path, value_text(a, after)), false, ret);
	else if (!after)
		difference_add(a, arena_printf(a, "%s: dropped", path), true, ret);
	else
		difference_add(a,
			arena_printf(a, "%s: %s instead of %s", path, value_text(a, after),
				value_text(a, before)),
			true, ret);
}
