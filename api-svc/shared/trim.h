/* Trims the edit of a Security that a full gateway has no room for, so that it still takes access
 * away. */
#ifndef API_SVC_SHARED_TRIM_H
#define API_SVC_SHARED_TRIM_H

#include <stddef.h>

struct arena;

/* Returns the compiled policy `wanted` without the users and consumers that `packed` lacks. The
 * others may grow by spare_bytes in all. Beyond that, one that has grown loses its new keys, and is
 * left out if that is not enough.
 *
 * The result has the whole deny list, and admits nobody whom `wanted` refuses. It is `wanted`
 * itself if nothing had to be left out, and NULL if `wanted` is not JSON. */
const char *trim_additions(
	struct arena *a, const char *wanted, const char *packed, size_t spare_bytes);

#endif
