#include "api-svc/stage/own_settings.h"

#include <string.h>

#include "compiler/bundle.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

const struct json *own_settings_of_fields(struct arena *a, const struct json *fields)
{
	struct json *own = fields ? json_dup(a, fields) : json_object(a);

	json_remove(own, FIELD_API_POLICIES);
	json_remove(own, FIELD_DESCRIPTIONS);
	return own;
}

const struct json *own_settings_of_stage(struct arena *a, const char *stage)
{
	struct toolkit_inputs stored = { 0 };
	struct err ignored;

	if (!stage || !stage_read(a, stage, strlen(stage), &stored, &ignored))
		return NULL;
	return own_settings_of_fields(a, stored.fields);
}

struct vec own_settings_changed(struct arena *a, const char *before, const char *after)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct vec names = { 0 };

	if (!after || str_eq(before, after))
		return names;
	const struct json *old = own_settings_of_stage(scratch, before);
	const struct json *new = old ? own_settings_of_stage(scratch, after) : NULL;

	json_foreach (setting, new)
		if (!json_equal(setting, json_get(old, json_key(setting))))
			vec_add(a, &names, arena_dup(a, json_key(setting)));
	json_foreach (setting, new ? old : NULL)
		if (!json_get(new, json_key(setting)))
			vec_add(a, &names, arena_dup(a, json_key(setting)));
	return names;
}
