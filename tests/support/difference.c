#include "tests/support/difference.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *element_name(struct arena *a, const struct json *element)
{
	static const char *const keys[] = { "mountPath", "name", "subject", "type" };
	const struct json *body = json_get(element, "body");

	if (body)
		return arena_printf(a, "%s %s", json_get_str(body, "kind"),
			json_str(json_path(body, "metadata", "name", NULL)));
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (json_get_str(element, keys[i]))
			return json_get_str(element, keys[i]);
	return json_str(element);
}

/* Returns an object with the parts of the value by name, or NULL if they have no unique names. */
static const struct json *parts_of(struct arena *a, const struct json *value)
{
	const char *text = json_str(value);
	struct json *parts = json_object(a);
	struct err err;

	if (text && text[0] == '{')
		return json_parse(a, text, strlen(text), &err);
	if (!json_is_array(value))
		return json_is_object(value) ? value : NULL;
	json_foreach (element, value) {
		const char *name = element_name(a, element);

		if (!name || json_get(parts, name))
			return NULL;
		json_append(a, parts, name, json_dup(a, element));
	}
	return parts;
}

static bool common_parts_are_in_order(const struct json *old, const struct json *new)
{
	const struct json *at = json_first(old);

	json_foreach (part, new) {
		const struct json *match = json_get(old, json_key(part));

		while (match && at && at != match)
			at = json_next(at);
		if (match && !at)
			return false;
	}
	return true;
}

static const char *part_path(
	struct arena *a, const char *path, const struct json *whole, const struct json *part)
{
	return arena_printf(a, json_is_array(whole) ? "%s[%s]" : "%s.%s", path, json_key(part));
}

static const char *difference_at(
	struct arena *a, const char *path, const struct json *old, const struct json *new)
{
	const struct json *old_parts = parts_of(a, old);
	const struct json *new_parts = parts_of(a, new);
	const char *text = "";

	if (!old)
		return arena_printf(a, "+ %s %s\n", path, json_pretty(a, new));
	if (json_equal(old, new))
		return "";
	if (!old_parts || !new_parts || !str_eq(json_type_name(old), json_type_name(new)) ||
		(json_is_array(new) && !common_parts_are_in_order(old_parts, new_parts)))
		return arena_printf(a, "~ %s %s\n", path, json_pretty(a, new));
	json_foreach (part, old_parts)
		if (!json_get(new_parts, json_key(part)))
			text = arena_printf(a, "%s- %s\n", text, part_path(a, path, old, part));
	json_foreach (part, new_parts) {
		const struct json *match = json_get(old_parts, json_key(part));
		const char *place = part_path(a, path, new, part);

		if (!match && json_is_array(new) && json_is_str(part))
			text = arena_printf(a, "%s+ %s\n", text, place);
		else
			text = arena_printf(a, "%s%s", text, difference_at(a, place, match, part));
	}
	return text;
}

const char *difference_text(struct arena *a, const struct json *old, const struct json *new)
{
	return difference_at(a, "", old, new);
}
