/* Finds the paths that a backend may confuse, without comparing all pairs. Paths are compared by
 * their stems: the literal segments without their suffixes, which some backends drop. */
#ifndef COMPILER_OPENAPI_STEM_INDEX_H
#define COMPILER_OPENAPI_STEM_INDEX_H

#include "lib/base/multimap.h"

struct stem_path {
	struct vec stems;   /* the result of stems_of */
	bool takes_several; /* it has a wildcard or a multi-segment parameter */
	bool may_shift;	    /* with "%2F" or ";", a value can add or remove segments */
};

/* A path's head consists of its stems before the first variable segment. A zeroed struct is an
 * empty index. */
struct stem_index {
	struct multimap by_head;
	struct multimap by_shorter_head; /* has each path under every proper prefix of its head */
	size_t n;
};

/* Returns the stem of each segment of a template, or NULL for a variable one. Equal stems have the
 * same address in all paths that share the map `interned`. */
struct vec stems_of(struct arena *a, struct map *interned, const char *template);

/* Adds an item with its path, which must outlive the index. */
void stem_index_add(
	struct arena *a, struct stem_index *index, const struct stem_path *path, void *item);

/* Returns the items whose paths may match a call of `own`, in the order in which they were added.
 */
struct vec stem_index_find(
	struct arena *a, const struct stem_index *index, const struct stem_path *own);

#endif
