/* `toolkit diff` on files: documents, manifests, or both. */
#ifndef LAPTOP_CHECK_COMPARE_H
#define LAPTOP_CHECK_COMPARE_H

#include "toolkit/toolkit.h"

/* Compares each API of the old files with the one of its name in the new files; a single API with
 * a single one of any name. Without an API, the documents count as one. before and after are lists
 * of struct toolkit_document. */
void compare_files(struct arena *a, const struct vec *before, const struct vec *after,
	struct toolkit_diagnostics *ret);

#endif
