/* Which changes between two versions of a document break its callers. */
#ifndef TOOLKIT_DIFF_DIFF_H
#define TOOLKIT_DIFF_DIFF_H

#include "toolkit/toolkit.h"

/* A change that breaks only some callers is a warning. An unreadable version is an error. */
void toolkit_diff(struct arena *a, const struct toolkit_document *before,
	const struct toolkit_document *after, struct toolkit_diagnostics *ret);

#endif
