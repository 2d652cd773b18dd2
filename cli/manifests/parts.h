/* Documents on disk that are split over several files (compiler/merge/merge.h). */
#ifndef CLI_MANIFESTS_PARTS_H
#define CLI_MANIFESTS_PARTS_H

#include "compiler/toolkit.h"

/* Limits the files that a `$ref` may read, because a document may come from a stranger's pull
 * request. */
enum reach {
	REACH_GIVEN,
	/* Also YAML and JSON files below the document's folder or the working directory, except
	 * hidden ones. */
	REACH_NEARBY,
};

/* Returns the overlays and documents among the files, merged with the files that they refer to.
 * Both lists have struct toolkit_document *. The names of the files are relative to `folder`, which
 * may be "".
 */
struct vec documents_assemble(
	struct arena *a, const char *folder, const struct vec *files, enum reach reach);

bool name_is_of_document(const char *name); /* *.yaml, *.yml, *.json or *.gz */

#endif
