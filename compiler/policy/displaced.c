#include "compiler/policy/displaced.h"

#include "compiler/setting/merge.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

bool authorization_is_forward(const struct json *value)
{
	return str_eq(json_get_str(value, "protocol"), "forward");
}

bool authentication_is_kept(const struct json *own, const struct json *override)
{
	return authorization_is_forward(own) &&
	       !str_eq(json_get_str(own, "url"), json_get_str(override, "url"));
}

static bool origin_is_kept(const struct setting_origin *o, const struct json *value)
{
	return !o->policy && authentication_is_kept(o->value, value);
}

bool authentication_is_displaced(const struct json *value, const struct vec *origins)
{
	if (authorization_is_forward(value))
		return false;
	vec_foreach (const struct setting_origin *, o, origins) {
		if (authorization_is_forward(o->value))
			return !origin_is_kept(o, value);
		if (!o->policy || o->is_default)
			break; /* weaker sources would not apply without the overrides either */
	}
	return false;
}

const struct json *displaced_header_rules(
	struct arena *a, const struct json *value, const struct vec *origins)
{
	struct vec covered = json_texts(a, json_get(value, "responseHeaders"));
	struct json *removed = json_array(a);

	vec_foreach (const struct setting_origin *, o, origins)
		if (origin_is_kept(o, value))
			json_foreach (name, json_get(o->value, "responseHeaders"))
				vec_add(a, &covered, arena_dup(a, span_of(json_str(name)).at));
	vec_foreach (const struct setting_origin *, o, origins) {
		const struct vec names = json_texts(a, json_get(o->value, "responseHeaders"));

		vec_foreach (char *, name, &names) {
			/* The gateway removes reserved headers without a rule. */
			if (policy_header_is_among(&covered, name) ||
				header_rule_name_error(name, HEADER_REMOVE_FROM_REQUEST))
				continue;
			vec_add(a, &covered, name);
			json_add_str(a, removed, name);
		}
	}
	return json_first(removed) ? json_format(a, "{'request':{'remove':%j}}", removed) : NULL;
}
