/* Divides two paths between probes and the application. Probes on the traffic port call /health/,
 * so that a route can take /health in place, without a liveness probe ever reaching a backend. */
#ifndef API_SVC_EXPOSE_HEALTH_PATH_H
#define API_SVC_EXPOSE_HEALTH_PATH_H

#include <stdbool.h>

struct inputs;

/* The path for probes and health checks on the traffic port. */
#define HEALTH_PROBE_PATH "/health/"

/* Returns whether the API has a route for /health, and no known probe or proxy calls that path. */
bool health_is_left_to_route(const struct inputs *in);

#endif
