#include "lib/api/caller/claims.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *value_text(struct arena *a, const struct json *v)
{
	const char *text = json_is_bool(v) ? json_text(a, v) : json_id(a, v);

	return str_empty(text) || strlen(text) > CLAIMS_MAX_TEXT ? NULL : text;
}

const char *claim_values_error(struct arena *a, const struct json *list, size_t max)
{
	if (!json_is_array(list) || json_len(list) == 0)
		return arena_printf(a, "is %.60s, expected a list of values such as [admin]",
			list ? json_text(a, list) : "missing");
	if (json_len(list) > max)
		return arena_printf(a, "has %zu values, the limit is %zu", json_len(list), max);
	json_foreach (v, list)
		if (!value_text(a, v))
			return arena_printf(a,
				"has the value %.60s, expected a string of 1 to %d bytes, true, false or an integer; "
				"put other numbers in quotes",
				json_text(a, v), CLAIMS_MAX_TEXT);
	return NULL;
}

const char *claims_error(struct arena *a, const struct json *claims)
{
	if (!json_is_object(claims))
		return arena_printf(a,
			"is %.60s, expected claims with their values, such as {realm_access.roles: [admin]}",
			json_text(a, claims));
	if (json_len(claims) > CLAIMS_MAX_NAMES)
		return arena_printf(
			a, "has %zu claims, the limit is %d", json_len(claims), CLAIMS_MAX_NAMES);
	json_foreach (claim, claims) {
		const char *name = json_key(claim);
		const char *why = claim_values_error(a, claim, CLAIMS_MAX_VALUES);

		if (str_empty(name) || strlen(name) > CLAIMS_MAX_TEXT)
			return arena_printf(a,
				"has the claim \"%.60s\", expected a name of 1 to %d bytes", name,
				CLAIMS_MAX_TEXT);
		if (json_is_object(claim) && json_len(claim) > 0)
			return arena_printf(a,
				"claim \"%.100s\" is an object; name its member as \"%.100s.%.100s\"",
				name, name, json_key(json_first(claim)));
		if (why)
			return arena_printf(a, "claim \"%.100s\" %s", name, why);
	}
	return NULL;
}

struct vec claim_values_texts(struct arena *a, const struct json *list)
{
	struct vec texts = { 0 };

	json_foreach (v, list)
		if (value_text(a, v))
			vec_add(a, &texts, arena_dup(a, value_text(a, v)));
	return texts;
}
