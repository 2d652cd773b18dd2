/* Tells authors when the gateway answers /health although their API seems to get that path. The
 * gateway decides in route_is_health. */
#ifndef COMPILER_ROUTE_HEALTH_H
#define COMPILER_ROUTE_HEALTH_H

struct model;
struct toolkit_settings;

/* Warns of a route or operation for /health that gets no calls. */
void health_check_coverage(const struct toolkit_settings *settings, struct model *m);

/* Returns a note for `apictl explain` if a route for all paths lacks /health, and otherwise NULL.
 */
const char *health_note(const struct toolkit_settings *settings, struct model *m);

#endif
