#include "compiler/lint/misplaced.h"

#include "compiler/extension.h"
#include "compiler/levels.h"
#include "compiler/openapi/spelling.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool member_is_setting(const struct json *v)
{
	if (str_eq(json_key(v), "security"))
		return json_is_array(v);
	if (str_eq(json_key(v), EXTENSION_MULTI_SEGMENT))
		return false;
	/* A parameter or an API key may be named like an extension. */
	return json_key(v) && extension_is_ours(json_key(v)) && !json_get(v, "in");
}

/* Returns whether to skip a member. Such members contain the author's own names and data, or
 * operations, which paths.c checks. */
static bool member_is_opaque(const struct reader *r, const struct json *v)
{
	static const char *const keys[] = { "schema", "schemas", "$defs", "definitions", "example",
		"examples", "headers", "links", "scopes", "security", "callbacks", "webhooks",
		"pathItems", "paths" };
	const char *key = json_key(v);

	return key && (key_is_extension(key) || model_method_of(r, key) != METHOD_OTHER ||
			      str_is_among(key, keys, ARRAY_LEN(keys)));
}

/* Returns whether a setting is nested in the value. Checking this first avoids building a path for
 * every value of a large document. */
static bool value_contains_setting(const struct reader *r, const struct json *v)
{
	if (member_is_opaque(r, v))
		return false;
	json_foreach (child, v)
		if (member_is_setting(child) || value_contains_setting(r, child))
			return true;
	return false;
}

bool misplaced_report(struct reader *r, struct place p)
{
	const char *key = json_key(p.at);

	if (!member_is_setting(p.at))
		return false;
	const bool is_guard = extension_restricts(key, p.at);

	if (is_guard || !reader_has_reported_at(r, "ExtensionIgnored", key))
		field_report_ignored(r, "ExtensionIgnored", p, is_guard,
			arena_printf(r->a, "is ignored here; check its indentation, and %s",
				extension_locate(r->a, key)));
	return true;
}

/* Reports misplaced settings below p. With allows_settings, p's direct members may be settings. */
static void children_check(struct reader *r, struct place p, bool allows_settings)
{
	size_t i = 0;

	json_foreach (v, p.at) {
		if (!allows_settings && member_is_setting(v))
			(void)misplaced_report(r, place_member(r, p, v));
		else if (value_contains_setting(r, v))
			children_check(r,
				place_settle(r, json_is_array(p.at) ? place_element(r, p, i, v)
								    : place_member(r, p, v)),
				false);
		i++;
	}
}

void misplaced_check_below(struct reader *r, struct place p)
{
	children_check(r, p, true);
}

void misplaced_check_fields(struct model *m, struct place p)
{
	static const char *const of_openapi[] = { "security", "basePath" };

	json_foreach (v, p.at) {
		const char *key = json_key(v);

		if (key_is_extension(key) || str_is_among(key, of_openapi, ARRAY_LEN(of_openapi)))
			continue;
		const char *remedy = levels_locate_field(m, key);

		if (remedy)
			field_report_ignored(&m->reader, "UnknownField",
				place_member(&m->reader, p, v), extension_restricts(key, v),
				arena_printf(m->reader.a,
					"is a field of the API's manifest, and is ignored in a document; %s",
					remedy));
	}
}
