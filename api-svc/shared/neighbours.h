/* Decides whether a revision of a member can stand beside the other members of its SharedGateway.
 * The member that holds a path or a host first keeps it, and the other one's revision is refused.
 */
#ifndef API_SVC_SHARED_NEIGHBOURS_H
#define API_SVC_SHARED_NEIGHBOURS_H

#include "api-svc/stage/footprint.h"

struct neighbour {
	const char *name;
	struct footprint accepted; /* as the member offers it */
	struct footprint newest;   /* its candidate, or else the accepted revision */
	struct vec held;	   /* const struct footprint *: of the admitted revisions */
};

/* Returns NULL if the paths of `f` leave room for all that `other` holds. Otherwise it returns a
 * message with the conflict and its remedy. */
const char *neighbour_paths_conflict(
	struct arena *a, const struct footprint *f, const struct neighbour *other);

/* Does the same for the hosts of own->newest. If both members change their hosts alike, each one's
 * candidate is admitted because of the other's. */
const char *neighbour_hosts_conflict(
	struct arena *a, const struct neighbour *own, const struct neighbour *other);

#endif
