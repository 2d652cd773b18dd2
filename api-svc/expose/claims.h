/* Decides which API serves a base path of a host.
 *
 * Gateways share hosts, so two APIs of any namespaces may claim the same base path, and the earlier
 * claim wins. The winner is stored in a record (claim_records.h). The losing API depends on that
 * record, and takes over when the claim is released.
 *
 * With tenant isolation, an older claim of another namespace also covers the paths below it,
 * because requests go to the longest prefix. The setting allowedHosts is checked before any claim.
 */
#ifndef API_SVC_EXPOSE_CLAIMS_H
#define API_SVC_EXPOSE_CLAIMS_H

#include "lib/plan/check.h"

struct arena;
struct inputs;
struct json;
struct needs;
struct plan;
struct route;
struct vec;

void claims_need(const struct inputs *in, const struct route *r, struct needs *n);

/* Returns the route's manifest with a label for each claim. */
struct json *claims_add(struct arena *a, const struct route *r);

/* Makes the API the holder of each of the route's base paths that no other API has. */
void claims_record(struct plan *p, const struct inputs *in, const struct route *r);

/* Releases the API's claims that allowedHosts refuses, or that none of the routes in `kept` has
 * (struct route *). If `kept` is NULL, only the former are released. */
void claims_release(struct plan *p, const struct inputs *in, const struct vec *kept);

/* Returns whether the object has claimed the path on all hosts of the route. */
bool claims_are_held(
	struct arena *a, const struct json *object, const struct route *r, const char *path);

/* These checks fail the condition Exposed if allowedHosts refuses the route, or if another API has
 * an earlier claim. Otherwise they return CHECK_NONE. */
struct check claims_allowed_check(const struct inputs *in, const struct route *r);
struct check claims_conflict_check(const struct inputs *in, const struct route *r);

/* Sets the condition BasePathNested if Istio may send the API's calls to an API with a shorter base
 * path. */
struct check claims_nesting_check(const struct inputs *in);

#endif
