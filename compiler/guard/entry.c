#include "compiler/guard/entry.h"

#include <string.h>

#include "compiler/setting/merge.h"
#include "compiler/setting/setting.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/source_ranges.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool list_has(const struct json *list, const struct json *element)
{
	json_foreach (v, list)
		if (json_equal(v, element))
			return true;
	return json_equal(list, element);
}

const struct json *list_find_lacking(const struct json *needed, const struct json *present)
{
	if (!json_is_array(needed))
		return needed && !list_has(present, needed) ? needed : NULL;
	json_foreach (v, needed)
		if (!list_has(present, v))
			return v;
	return NULL;
}

bool value_decides_entry(
	struct arena *a, const struct entry_kind *kind, const struct json *value, const char *name)
{
	return kind->is_lifted(value) || (!kind->adds_up && kind->is_named(a, value, name));
}

const char *entry_describe(struct arena *a, const struct entry_kind *kind, const char *name)
{
	return kind->lifted_part ? arena_printf(a, "the %s", kind->noun)
				 : arena_printf(a, "the %s \"%.100s\"", kind->noun, name);
}

const char *entry_lifting_text(
	struct arena *a, const struct entry_kind *kind, const struct json *value)
{
	const char *others = "";

	json_foreach (part, value) {
		const char *text = json_text(a, part);

		if (!str_eq(json_key(part), kind->part))
			others = arena_printf(a, "%s%.100s: %s, ", others, json_key(part),
				strlen(text) <= GUARD_MAX_SHOWN_BYTES ? text : "[…]");
	}
	return arena_printf(a, "{%s%s: %s}", others, kind->part, kind->lifted_part);
}

static void name_add(struct arena *a, struct vec *names, const char *name)
{
	if (name)
		vec_add(a, names, (void *)(uintptr_t)name);
}

static bool value_is_empty(const struct json *value)
{
	return json_is_object(value) && !json_first(value);
}

/* ---- claims ---- */

static struct vec claims_list(
	struct arena *a, const struct entry_kind *kind UNUSED, const struct json *value)
{
	struct vec names = { 0 };

	json_foreach (claim, value)
		name_add(a, &names, json_key(claim));
	return names;
}

static bool claim_is_kept(
	struct model *m UNUSED, const struct guard_entry *entry, const struct json *other)
{
	const struct json *accepted = json_get(other, entry->name);

	return accepted && !list_find_lacking(accepted, json_get(entry->value, entry->name));
}

static bool member_is_named(struct arena *a UNUSED, const struct json *value, const char *name)
{
	return json_get(value, name) != NULL;
}

static struct vec claims_list_lost(struct arena *a, const struct entry_kind *kind UNUSED,
	const struct contract_operation *strict, const struct contract_operation *lax)
{
	struct vec names = { 0 };

	for (size_t i = 0; i < strict->claims.n; i++)
		if (!claim_rules_imply(
			    &lax->claims, &(struct claim_rules){ &strict->claims.at[i], 1 }))
			name_add(a, &names, strict->claims.at[i].name);
	return names;
}

const struct entry_kind entries_of_claims = {
	.noun = "claim",
	.list = claims_list,
	.is_kept = claim_is_kept,
	.is_named = member_is_named,
	.is_lifted = value_is_empty,
	.list_lost = claims_list_lost,
};

/* ---- address ranges ---- */

/* The list must admit all addresses of each family that it admits at all. */
static bool allow_is_lifted(const struct json *value)
{
	const struct json *allow = json_get(value, "allow");

	if (!json_has_str(allow, "0.0.0.0/0"))
		return false;
	json_foreach (range, allow)
		if (json_is_str(range) && strchr(json_str(range), ':'))
			return json_has_str(allow, "::/0");
	return true;
}

static bool deny_is_lifted(const struct json *value)
{
	const struct json *deny = json_get(value, "deny");

	return allow_is_lifted(value) || (deny && !json_first(deny));
}

static struct vec ranges_list(
	struct arena *a, const struct entry_kind *kind, const struct json *value)
{
	const bool is_open = kind == &entries_of_allow && allow_is_lifted(value);
	struct vec names = { 0 };

	if (json_first(json_get(value, kind->part)) && !is_open)
		name_add(a, &names, kind->part);
	return names;
}

/* Returns the ranges of a value, which may have been replaced before anything has validated it. An
 * invalid value admits all addresses. */
static const struct source_ranges *ranges_parse(struct model *m, const struct json *value)
{
	struct arena *a = m->reader.a;
	const uintptr_t key[] = { (uintptr_t)value, (uintptr_t)ranges_parse };
	struct source_ranges *ranges = map_get(&m->shared_values, MAP_KEY(key));
	struct err ignored;

	if (ranges)
		return ranges;
	const struct vec allow = json_texts(a, json_get(value, "allow"));
	const struct vec deny = json_texts(a, json_get(value, "deny"));

	ranges = arena_alloc(a, sizeof(*ranges));
	ranges->allow.texts =
		(struct contract_words){ (const char **)(uintptr_t)allow.at, allow.n };
	ranges->deny.texts = (struct contract_words){ (const char **)(uintptr_t)deny.at, deny.n };
	if (!source_ranges_index(a, ranges, &ignored))
		*ranges = (struct source_ranges){ 0 };
	map_set(a, &m->shared_values, MAP_KEY(key), ranges);
	return ranges;
}

/* Returns whether `lax` refuses every address that one list of `strict` refuses. */
static bool range_list_is_kept(const struct entry_kind *kind, const struct source_ranges *strict,
	const struct source_ranges *lax)
{
	struct source_ranges one = { 0 };

	if (!strict || strict == lax)
		return true;
	if (kind == &entries_of_allow)
		one.allow = strict->allow;
	else
		one.deny = strict->deny;
	return one.allow.texts.n + one.deny.texts.n == 0 || source_ranges_contain(&one, lax);
}

static bool ranges_are_kept(
	struct model *m, const struct guard_entry *entry, const struct json *other)
{
	return range_list_is_kept(
		entry->kind, ranges_parse(m, entry->value), ranges_parse(m, other));
}

static struct vec ranges_list_lost(struct arena *a, const struct entry_kind *kind,
	const struct contract_operation *strict, const struct contract_operation *lax)
{
	struct vec names = { 0 };

	if (!range_list_is_kept(kind, strict->source_ranges, lax->source_ranges))
		name_add(a, &names, kind->part);
	return names;
}

const struct entry_kind entries_of_allow = {
	.noun = "source ranges",
	.part = "allow",
	.lifted_part = "[0.0.0.0/0, \"::/0\"]",
	.list = ranges_list,
	.is_kept = ranges_are_kept,
	.is_named = member_is_named,
	.is_lifted = allow_is_lifted,
	.list_lost = ranges_list_lost,
};

const struct entry_kind entries_of_deny = {
	.noun = "denied source ranges",
	.part = "deny",
	.lifted_part = "[]",
	.adds_up = true,
	.list = ranges_list,
	.is_kept = ranges_are_kept,
	.is_named = member_is_named,
	.is_lifted = deny_is_lifted,
	.list_lost = ranges_list_lost,
};

/* ---- request headers ---- */

/* `remove` is a list of headers, and `fromClaims` a map with headers as keys. */
static const char *header_name(const struct json *v)
{
	return json_key(v) ? json_key(v) : json_str(v);
}

static struct vec headers_list(
	struct arena *a, const struct entry_kind *kind, const struct json *value)
{
	struct vec names = { 0 };

	json_foreach (v, json_path(value, "request", kind->part, NULL))
		name_add(a, &names, header_name(v));
	return names;
}

/* Returns the value's rule for the entry's header, in any spelling, or NULL. */
static const struct json *header_find(const struct guard_entry *entry, const struct json *value)
{
	json_foreach (v, json_path(value, "request", entry->kind->part, NULL))
		if (header_name(v) &&
			header_names_match(span_of(header_name(v)), span_of(entry->name)))
			return v;
	return NULL;
}

static bool header_is_kept(
	struct model *m UNUSED, const struct guard_entry *entry, const struct json *other)
{
	const struct json *found = header_find(entry, other);

	return found && (!json_key(found) || json_equal(found, header_find(entry, entry->value)));
}

static bool header_is_named(struct arena *a, const struct json *value, const char *name)
{
	const struct vec names = policy_header_names(a, json_get(value, "request"));

	return policy_header_is_among(&names, name);
}

static bool headers_are_lifted(const struct json *value)
{
	const struct json *request = json_get(value, "request");

	return value_is_empty(value) || (request && !setting_has_entries(request));
}

static struct vec headers_list_lost(struct arena *a, const struct entry_kind *kind,
	const struct contract_operation *strict, const struct contract_operation *lax)
{
	const struct header_rules *all = strict->traffic->request_headers;
	const bool is_removed = kind == &entries_of_removed_headers;
	struct vec names = { 0 };

	for (size_t i = 0; all && i < (is_removed ? all->remove.n : all->n_from_claims); i++) {
		struct header_rules one = { 0 };

		if (is_removed)
			one.remove = (struct contract_words){ &all->remove.at[i], 1 };
		else
			one = (struct header_rules){ .from_claims = &all->from_claims[i],
				.n_from_claims = 1 };
		name_add(a, &names, header_rules_find_lacking(&one, lax->traffic->request_headers));
	}
	return names;
}

const struct entry_kind entries_of_claim_headers = {
	.noun = "rule for the request header",
	.part = "fromClaims",
	.list = headers_list,
	.is_kept = header_is_kept,
	.is_named = header_is_named,
	.is_lifted = headers_are_lifted,
	.list_lost = headers_list_lost,
};

const struct entry_kind entries_of_removed_headers = {
	.noun = "rule for the request header",
	.part = "remove",
	.list = headers_list,
	.is_kept = header_is_kept,
	.is_named = header_is_named,
	.is_lifted = headers_are_lifted,
	.list_lost = headers_list_lost,
};
