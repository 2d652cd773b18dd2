/* The settings in a stage that come from the API's own spec, and not from policies or other
 * objects. */
#ifndef API_SVC_STAGE_OWN_SETTINGS_H
#define API_SVC_STAGE_OWN_SETTINGS_H

#include "lib/base/vec.h"

struct json;

/* `fields` are those of struct toolkit_inputs, or NULL. */
const struct json *own_settings_of_fields(struct arena *a, const struct json *fields);

/* Returns NULL if the stage is NULL or cannot be read. */
const struct json *own_settings_of_stage(struct arena *a, const char *stage);

/* Returns the names (const char *) of the settings that differ between two stages. The list is
 * empty if one of them is missing. */
struct vec own_settings_changed(struct arena *a, const char *before, const char *after);

#endif
