/* Which changes between two versions of an API break its callers. */
#ifndef TOOLKIT_DIFF_DIFF_H
#define TOOLKIT_DIFF_DIFF_H

#include "toolkit/toolkit.h"

/* A change that breaks only some callers is a warning. An unreadable version is an error. Reads
 * documents and fields of the inputs, and names and types of their Securities. */
void toolkit_diff(struct arena *a, const struct toolkit_inputs *before,
	const struct toolkit_inputs *after, struct toolkit_diagnostics *ret);

#endif
