/* Finds the guards that the target's operations would lack after a promotion. A promotion copies no
 * settings, so the target needs its own. */
#ifndef CLI_APICTL_RELEASE_LOST_GUARDS_H
#define CLI_APICTL_RELEASE_LOST_GUARDS_H

#include "compiler/toolkit.h"

/* Returns messages (const char *) with their remedies for the operations that would:
 *
 * - lose a guard that a rule of the target gives them;
 * - lose a guard that the source keeps;
 * - be new, and lack a guard that a rule of the source gives them.
 *
 * Both inputs are the target's. `source_settings` are those of the source's spec, or NULL. */
struct vec lost_guards_find(struct arena *a, const struct toolkit_inputs *served,
	const struct toolkit_inputs *promoted, const struct json *source_settings);

#endif
