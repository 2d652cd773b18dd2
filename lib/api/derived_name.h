/* Derives the names of children from those that users chose, within the limits of Kubernetes. */
#ifndef LIB_API_DERIVED_NAME_H
#define LIB_API_DERIVED_NAME_H

#include <stddef.h>

struct arena;

enum {
	LABEL_MAX_CHARS = 63, /* also of the names of containers and Jobs */
	SUBDOMAIN_MAX_CHARS = 253,
};

/* Returns the stem followed by `end`. If that would exceed max_chars, the last part of the stem is
 * replaced by digits of its hash. */
char *name_fit(struct arena *a, const char *stem, const char *end, size_t max_chars);

/* Returns at most max_chars of a valid name, without a trailing "." or "-". */
char *name_cut(struct arena *a, const char *name, size_t max_chars);

#endif
