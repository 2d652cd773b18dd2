/* Finds the changes between two versions of an API that break its callers. */
#ifndef COMPILER_DIFF_DIFF_H
#define COMPILER_DIFF_DIFF_H

#include "compiler/toolkit.h"

struct broken_document {
	const char *title;
	const char *version;
	struct vec operations; /* struct model_operation *: the old ones that have an error */
};

/* Compares two versions. A breaking change or an unreadable version is an error, and a change that
 * breaks only some callers is a warning. The comparison uses the inputs' documents and fields, and
 * the names and types of their Securities. ret_broken, unless NULL, gets a struct broken_document *
 * for each old document with broken operations. */
void toolkit_diff(struct arena *a, const struct toolkit_inputs *before,
	const struct toolkit_inputs *after, struct toolkit_diagnostics *ret,
	struct vec *ret_broken);

/* Compares two releases of an API's only document. A rule of spec.operations need not match in both
 * releases. Gives up with the error NotCompared after max_bytes of memory, or a proportional number
 * of steps. */
void toolkit_diff_release(struct arena *a, const struct toolkit_inputs *before,
	const struct toolkit_inputs *after, size_t max_bytes, struct toolkit_diagnostics *ret);

#endif
