/* Keeps the route of a member from reaching the other members of its SharedGateway.
 *
 * A member's Service selects pods that serve all members, so only the route's paths separate them.
 * A route is therefore written only after the SharedGateway has given the member its base paths
 * and hosts. It is withdrawn if it leads to another member, unless that one is as public
 * (routes_cover). A member's hosts do not separate it, because a proxy may pass on another Host.
 */
#ifndef API_SVC_EXPOSE_MEMBER_ROUTES_H
#define API_SVC_EXPOSE_MEMBER_ROUTES_H

#include "lib/plan/check.h"

struct inputs;
struct route;

/* Refuses a member whose route needs something that the shared pods cannot provide. */
void member_routes_read(struct inputs *in);

/* Returns whether the API's SharedGateway has given it its base paths and hosts. An API that wants
 * its own pods needs no admission. */
bool member_routes_are_admitted(const struct inputs *in);

/* Returns a failed check Exposed if the route would reach another member of that SharedGateway, and
 * otherwise CHECK_NONE. `gateway` is NULL for the API's own pods. */
struct check member_route_check(
	const struct inputs *in, const char *gateway, const struct route *r);

#endif
