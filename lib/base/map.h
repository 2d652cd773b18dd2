/* A hash table from bytes to pointers, in an arena. A zeroed struct is an empty map.
 *
 * The hash has no secret key, so the keys must not come from anonymous clients.
 */
#ifndef LIB_BASE_MAP_H
#define LIB_BASE_MAP_H

#include <stddef.h>

#include "lib/base/span.h"

struct arena;

struct map {
	struct map_slot *slots;
	size_t n;
	size_t cap;
};

void *map_get(const struct map *m, struct span key); /* returns NULL if the key is absent */

/* Adds a copy of the key, or replaces its value if it is present. `value` must not be NULL. */
void map_set(struct arena *a, struct map *m, struct span key, void *value);

/* The bytes of a variable, as a key. */
#define MAP_KEY(variable) ((struct span){ (const char *)&(variable), sizeof(variable) })

#endif
