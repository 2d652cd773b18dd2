/* A footprint is what one revision of a member occupies in its SharedGateway: its paths, and the
 * hosts of its routes. The SharedGateway compares footprints, because it never reads a document.
 *
 * A route of an outer member also leads to the members below its base path. Each of these must
 * therefore have a route for the same host, or an internal API would become public. A proxy may
 * also pass on another Host, so the route leads to members with overlapping paths at other hosts.
 */
#ifndef API_SVC_STAGE_FOOTPRINT_H
#define API_SVC_STAGE_FOOTPRINT_H

#include "gateway/core/http/members.h"

struct json;
struct stage;

struct footprint {
	struct member_paths paths;
	struct vec hosts; /* const char *: see routes_list_hosts */
};

/* Adds the footprint to the files of a revision. */
void footprint_write(struct arena *a, const struct footprint *f, struct json *files);

/* Returns an empty footprint for a revision that has no files. */
struct footprint footprint_read(struct arena *a, const struct stage *stage);

/* Returns whether a route for the base paths of `from` can also reach `to`. */
bool footprint_leads_to(const struct footprint *from, const struct footprint *to);

#endif
