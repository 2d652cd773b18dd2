/* Selects the member of a shared gateway that gets a request.
 *
 * A member claims its base paths and the paths of its MCP metadata. The claims of two members never
 * overlap, so the first segments of a path decide. The member's own router then judges the whole
 * target, and refuses every dot segment. A proxy in front of the gateway therefore cannot read an
 * accepted path as that of another member.
 */
#ifndef GATEWAY_CORE_HTTP_MEMBERS_H
#define GATEWAY_CORE_HTTP_MEMBERS_H

#include <stdbool.h>

#include "lib/base/span.h"

struct arena;
struct contract;
struct member_table;

/* Returns whether the base paths are equal or one is below the other. Letter case is ignored,
 * because some proxies ignore it. The root is "" or "/". */
bool base_paths_overlap(const char *x, const char *y);

/* Returns a claim of `c` that overlaps a claim of `other`, or NULL if there is none. */
const char *contract_find_overlap(
	struct arena *a, const struct contract *c, const struct contract *other);

struct member_table *member_table_new(struct arena *a);

/* These add one path, or all claims of a contract. `member` must not be NULL. */
void member_table_add_path(struct arena *a, struct member_table *t, struct span path, void *member);
void member_table_add(
	struct arena *a, struct member_table *t, const struct contract *c, void *member);

/* Returns the member that claims a request target, which is given as it was sent. Returns NULL if
 * there is none, and for "/health" and "/health/", which belong to the pod. */
void *member_table_find(struct arena *a, const struct member_table *t, struct span target);

#endif
