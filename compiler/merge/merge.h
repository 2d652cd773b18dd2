/* A document that is split over several files, as one tree.
 *
 * A schema of another file becomes a component, so it exists once and may be recursive. Any other
 * value is copied to the place of its `$ref`. Each value keeps its file and line. A `$ref` to a URL
 * or to a missing file stays as it is, and is reported like any other without a target.
 */
#ifndef COMPILER_MERGE_MERGE_H
#define COMPILER_MERGE_MERGE_H

#include "compiler/toolkit.h"

struct file_finder {
	/* path is relative to the root's folder. NULL: there is no such file, or *ret_problem says
	 * why it cannot be used. One file always gives the same pointer. */
	struct toolkit_document *(*find)(void *arg, const char *path, const char **ret_problem);
	void *arg;
};

/* root is parsed, and has the name file_name in its folder. Returns root itself if it refers to no
 * other file. */
struct toolkit_document *document_merge(struct arena *a, struct toolkit_document *root,
	const char *file_name, const struct file_finder *finder);

/* `relative` in the folder of the file `base`, without "." and inner ".." segments. */
char *path_resolve(struct arena *a, const char *base, const char *relative);

/* The key of a file in a ConfigMap, which has no folders: "schemas/pet.yaml" is "schemas_pet.yaml".
 */
char *path_as_key(struct arena *a, const char *path);

/* The parsed file has "openapi" or "swagger". */
bool file_has_version(const struct toolkit_document *file);

#endif
