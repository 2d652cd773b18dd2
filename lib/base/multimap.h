/* A map in which each key has a list of values. A zeroed struct is empty. */
#ifndef LIB_BASE_MULTIMAP_H
#define LIB_BASE_MULTIMAP_H

#include "lib/base/map.h"
#include "lib/base/vec.h"

struct multimap {
	struct map lists;
};

void multimap_add(struct arena *a, struct multimap *m, struct span key, void *value);

/* Returns the key's values in the order in which they were added. The caller must not change them.
 */
struct vec multimap_get(const struct multimap *m, struct span key);

#endif
