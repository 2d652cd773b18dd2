#include "portal/core/override_annotations.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/entry.h"
#include "portal/core/override.h"

/* ---- the form of earlier releases ---- */

static const char *state_over_text(struct arena *a, const struct entry *e, const char *uid)
{
	return arena_printf(a, "%s %s", uid ? uid : "", json_get_str(e->declared, "state"));
}

static const char *state_over_uid(const struct entry *e, enum lifecycle chosen)
{
	return chosen == STATE_CREATED || lifecycle_blocks_calls(chosen) ? "*" : e->api_uid;
}

/* Converts one override, unless it has ended. */
static void released_add(struct arena *a, const struct entry *e, struct json *overrides,
	const char *name, const struct json *released)
{
	const struct json *value = json_get(released, "value");
	const struct json *over = json_get(released, "over");

	if (!value || !over || json_equal(value, over) ||
		(!e->is_declared_unknown && !json_equal(over, json_get(e->declared, name))))
		return;
	json_set(a, overrides, name,
		json_prune(json_format(a, "{'value':%j,'over':%j,'edited':%l,'restriction':%j}",
			value, over, json_get_int(e->edited, name, 0),
			setting_restricts(a, name, value, over) ? value : NULL)));
}

static void released_state_add(struct arena *a, const struct entry *e, struct json *overrides)
{
	const char *text = json_get_str(e->record->annotations, CATALOG_STATE_OVER);
	const char *blank = text ? strchr(text, ' ') : NULL;
	const enum lifecycle chosen = e->record->state;

	if (text && e->api.name && !str_eq(text, state_over_text(a, e, e->api_uid)) &&
		!str_eq(text, state_over_text(a, e, state_over_uid(e, chosen))))
		return;
	released_add(a, e, overrides, "state",
		json_format(a, "{'value':%s,'over':%s}", lifecycle_name(chosen),
			blank ? blank + 1 : json_get_str(e->declared, "state")));
}

static struct json *released_convert(
	struct arena *a, const struct entry *e, const struct json *settings)
{
	struct json *overrides = json_object(a);

	json_foreach (setting, settings)
		released_add(a, e, overrides, json_key(setting), setting);
	if (e->gateway)
		released_state_add(a, e, overrides);
	return overrides;
}

/* ---- the present form ---- */

static struct json *damaged_replace(struct arena *a, const struct entry *e)
{
	struct json *overrides = released_convert(a, e, NULL);

	json_set(a, overrides, "audience",
		json_format(a, "{'restriction':{'visibility':'roles','roles':[]}}"));
	json_set(a, overrides, "approval", json_format(a, "{'restriction':true}"));
	return overrides;
}

void overrides_read(struct arena *a, struct entry *e)
{
	const char *present = json_get_str(e->record->annotations, CATALOG_OVERRIDES);
	const char *text =
		present ? present : json_get_str(e->record->annotations, CATALOG_SETTINGS);
	struct err ignored;
	const struct json *stored = text ? json_parse(a, text, strlen(text), &ignored) : NULL;

	if (text && !json_is_object(stored)) {
		e->overrides = damaged_replace(a, e);
		return;
	}
	e->overrides = present ? stored : released_convert(a, e, stored);
	e->has_released_overrides = !present;
}
