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

/* Returns the header that an entry names. The rules `set` and `fromClaims` are maps with headers as
 * keys, and `remove` is a list of headers. */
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

/* Returns whether the lists are joined rather than replaced. A policy's list must not take away a
 * protection that an API has added. */
static bool lists_are_joined(const char *key, const struct json *x, const struct json *y)
{
	return (str_eq(key, "remove") || str_eq(key, "deny") || str_eq(key, "rateLimits")) &&
	       (!x || json_is_array(x)) && (!y || json_is_array(y));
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
	struct arena *a, const char *key, const struct json *weak, const struct json *strong)
{
	struct json *merged;

	if (lists_are_joined(key, weak, strong)) {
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
			values_merge(a, json_key(v), json_get(weak, json_key(v)), v));
	return merged;
}

/* Returns the members of a weaker `authorization` that also apply to the stronger one's URL. The
 * protocol is never among them: read as forward authentication, OPA's 200 would admit everybody. */
static const struct json *authorization_remainder(
	struct arena *a, const struct json *weak, const struct json *strong)
{
	struct json *rest = json_dup(a, weak);

	json_remove(rest, "protocol");
	json_remove(rest, "responseHeaders");
	json_remove(rest, "signInUrl");
	/* The headers for forward authentication are credentials, which OPA must not get. */
	if (str_eq(json_get_str(weak, "protocol"), "forward") &&
		!str_eq(json_get_str(strong, "protocol"), "forward"))
		json_remove(rest, "headers");
	return rest;
}

const struct json *policy_merge(
	struct arena *a, const char *field, const struct json *weak, const struct json *strong)
{
	if (!weak || !strong)
		return weak ? weak : strong;
	if (str_eq(field, "cost")) /* its members exclude each other */
		return strong;
	if (str_eq(field, "authorization")) /* every valid source has a URL */
		weak = authorization_remainder(a, weak, strong);
	if (str_eq(field, "headers") && json_is_object(weak) && json_is_object(strong)) {
		struct json *rest = json_dup(a, weak);

		/* Drop the weaker rules for every header that a stronger rule names. */
		json_foreach (rules, strong) {
			const struct vec names = policy_header_names(a, rules);

			json_set(a, rest, json_key(rules),
				policy_headers_without(a, json_get(weak, json_key(rules)), &names));
		}
		weak = rest;
	}
	return values_merge(a, field, weak, strong);
}

const struct json *policy_merge_authors(
	struct arena *a, const char *field, const struct json *weak, const struct json *strong)
{
	if (str_eq(field, "validation") && json_get(strong, "requests") &&
		str_eq(json_get_str(weak, "readOnly"), "allow")) {
		struct json *rest = json_dup(a, weak);

		json_remove(rest, "readOnly");
		weak = rest;
	}
	return policy_merge(a, field, weak, strong);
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
				json_get(before, json_key(v)), v, ret);
	if (!json_is_object(before))
		return;
	json_foreach (v, before)
		if (!json_get(after, json_key(v)))
			policy_differences(
				a, arena_printf(a, "%s.%.128s", path, json_key(v)), v, NULL, ret);
}

void policy_differences(struct arena *a, const char *path, const struct json *before,
	const struct json *after, struct vec *ret)
{
	const char *dot = strrchr(path, '.');
	const bool is_nested = dot != NULL;
	const char *key = dot ? dot + 1 : path;

	if (before == after || json_equal(before, after))
		return;
	/* Maps are compared member by member. The exception is a new, empty map at the top level,
	 * which is itself a change: `ejection: {}` enables ejection. */
	if (json_is_object(before) || (json_is_object(after) && (is_nested || json_first(after))))
		objects_compare(a, path, before, after, ret);
	else if (lists_are_joined(key, before, after))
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
