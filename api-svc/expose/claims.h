/* Which API serves a base path of a host.
 *
 * Gateways share hosts, so that two may claim the same base path of the same host, in any
 * namespace. The earlier claim keeps it. Each carries a label for each of its claims, by which the
 * other is found; the younger one's API depends on the older one's and gets the place when that is
 * given up. With tenant isolation an older claim of another namespace also covers the paths below
 * it, because the longest prefix gets a request. Key allowedHosts decides before any claim.
 */
#ifndef API_SVC_EXPOSE_CLAIMS_H
#define API_SVC_EXPOSE_CLAIMS_H

#include <stdbool.h>

#include "lib/plan/check.h"

struct arena;
struct inputs;
struct json;
struct needs;
struct plan;
struct route;

enum {
	CLAIM_RECHECK_MS = 2000, /* another API may have claimed the same at the same moment */
};

void claims_need(const struct inputs *in, const struct route *r, struct needs *n);

/* The route's manifest with a label for each claim. */
struct json *claims_add(struct plan *p, const struct inputs *in, const struct route *r);

/* The object has claimed the path on all hosts of the route. */
bool claims_are_held(
	struct arena *a, const struct json *object, const struct route *r, const char *path);

/* Condition Exposed if allowedHosts refuses the route, or another API has the earlier claim.
 * Otherwise no result. */
struct check claims_allowed_check(const struct inputs *in, const struct route *r);
struct check claims_conflict_check(const struct inputs *in, const struct route *r);

#endif
