/* Implements the setting `mergeSlashes`. */
#ifndef GATEWAY_CORE_HTTP_SLASHES_H
#define GATEWAY_CORE_HTTP_SLASHES_H

#include "gateway/core/http/route.h"

/* Returns a copy of the path, in which each run of slashes has become one. It ends with a NUL. */
struct span path_merge_slashes(struct arena *a, struct span path);

/* Routes a target that has matched no path again, with its repeated slashes merged. Replaces *t and
 * *route if that leads to an API with `mergeSlashes`. The member of a shared gateway merges only
 * after its base path, because the path as it was sent has selected the member. */
void route_merge_slashes(struct arena *a, const struct route_table *table, bool is_member,
	struct target *t, struct route *route);

#endif
