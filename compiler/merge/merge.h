/* Merges a document that is split over several files into one tree.
 *
 * A schema of another file becomes a component, so it exists once and may be recursive. Any other
 * value is copied to the place of its `$ref`. Each value keeps its file and line. A `$ref` to a URL
 * or to a missing file stays as it is, and is reported like any other without a target.
 */
#ifndef COMPILER_MERGE_MERGE_H
#define COMPILER_MERGE_MERGE_H

#include "compiler/toolkit.h"

struct file_finder {
	/* Finds a file by its path relative to the root's folder, and always returns the same
	 * pointer for one file. Returns NULL if it is missing or, with a reason in *ret_problem,
	 * unusable. */
	struct toolkit_document *(*find)(void *arg, const char *path, const char **ret_problem);
	void *arg;
};

/* Merges the files that the parsed root refers to. file_name is the root's name in its folder.
 * Returns the root itself if it refers to no other file. */
struct toolkit_document *document_merge(struct arena *a, struct toolkit_document *root,
	const char *file_name, const struct file_finder *finder);

/* Resolves `relative` against the folder of the file `base`, and removes "." and inner ".."
 * segments. */
char *path_resolve(struct arena *a, const char *base, const char *relative);

/* Returns the key of a file in a ConfigMap, which has no folders: "schemas/pet.yaml" is
 * "schemas_pet.yaml". */
char *path_as_key(struct arena *a, const char *path);

/* Returns whether the parsed file has "openapi" or "swagger". */
bool file_has_version(const struct toolkit_document *file);

#endif
