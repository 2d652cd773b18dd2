#include "portal/rest/overrides.h"

#include <string.h>

#include "lib/base/err.h"
#include "lib/json/json.h"
#include "portal/rest/record.h"

static struct json *overrides_parse(struct arena *a, const struct record *r)
{
	struct err ignored;
	struct json *overrides =
		r->overrides ? json_parse(a, r->overrides, strlen(r->overrides), &ignored) : NULL;

	return json_is_object(overrides) ? overrides : json_object(a);
}

/* Without overrides, an entry's current settings are the declared ones. */
static const struct json *declared_settings(struct arena *a, const struct entry *e)
{
	return e->declared ? e->declared : entry_settings(a, e);
}

void overrides_preview_audience(struct arena *a, const struct record *r, struct entry *e)
{
	if (r->entry && (r->entry->api.name || r->is_hidden)) {
		const struct json *declared = json_get(declared_settings(a, r->entry), "audience");

		e->visibility = visibility_of(declared);
		e->roles = json_texts(a, json_get(declared, "roles"));
	}
	e->overrides = overrides_parse(a, r);
	entry_apply_overrides(a, e);
}

void overrides_set(
	struct arena *a, struct record *r, const struct entry *e, const struct json *settings)
{
	const struct json *declared = declared_settings(a, e);
	struct json *overrides = overrides_parse(a, r);

	json_foreach (v, settings) {
		const struct json *over = json_get(declared, json_key(v));

		if (json_equal(v, over))
			json_remove(overrides, json_key(v));
		else
			json_set(a, overrides, json_key(v),
				json_format(a, "{'value':%j,'over':%j}", v, over));
	}
	r->overrides = json_text(a, overrides);
}

static const struct json *audiences_intersect(
	struct arena *a, const struct json *x, const struct json *y)
{
	struct json *roles = json_array(a);

	if (visibility_of(x) != VISIBLE_TO_ROLES || visibility_of(y) != VISIBLE_TO_ROLES)
		return visibility_of(y) > visibility_of(x) ? y : x;
	json_foreach (role, json_get(x, "roles"))
		if (json_has_str(json_get(y, "roles"), json_str(role)))
			json_add(roles, json_dup(a, role));
	return json_format(a, "{'visibility':'roles','roles':%j}", roles);
}

void overrides_restrict(
	struct arena *a, struct record *r, const struct entry *e, const struct json *settings)
{
	const struct json *audience = audiences_intersect(
		a, json_get(entry_settings(a, e), "audience"), json_get(settings, "audience"));

	overrides_set(a, r, e,
		json_format(a, "{'audience':%j,'approval':%b}", audience,
			e->approval || json_get_bool(settings, "approval", false)));
}
