/* A trie of the segments of a model's paths. It finds the paths that overlap a template without
 * comparing all of them, which matters for documents with thousands of paths. */
#ifndef COMPILER_OPENAPI_PATH_INDEX_H
#define COMPILER_OPENAPI_PATH_INDEX_H

#include "compiler/openapi/model.h"

struct indexed_path {
	const struct model_path *path;
	const char *template; /* the result of template_comparable */
	size_t number;	      /* its position in the model */
};

struct path_index {
	struct arena *a;
	struct vec paths; /* struct indexed_path *, in the model's order */
	struct path_node *root;
};

struct path_index path_index_build(struct arena *a, const struct model *m);

/* Returns the paths (struct indexed_path *) that overlap a template in lower case, in the model's
 * order. */
struct vec path_index_find(const struct path_index *index, const char *template);

/* Works like path_index_find, but takes any letter case, and returns struct model_path *. */
struct vec path_index_find_paths(const struct path_index *index, const char *template);

#endif
