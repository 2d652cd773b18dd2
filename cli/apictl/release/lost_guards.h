/* Finds the operations that a promotion would add without the guards that they had when they were
 * tested. A promotion copies no rules, so the target needs its own. */
#ifndef CLI_APICTL_RELEASE_LOST_GUARDS_H
#define CLI_APICTL_RELEASE_LOST_GUARDS_H

#include "compiler/toolkit.h"

/* Returns a message (const char *) with the rule to add for each such operation. Both inputs are
 * the target's, and `source_rules` is the source's spec.operations, which may be NULL. */
struct vec lost_guards_find(struct arena *a, const struct toolkit_inputs *served,
	const struct toolkit_inputs *promoted, const struct json *source_rules);

#endif
