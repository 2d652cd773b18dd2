/* Divides two paths between probes and the application. Probes on the traffic port call /health/,
 * so that the API can take /health in place, without a liveness probe ever reaching a backend. */
#ifndef API_SVC_EXPOSE_HEALTH_PATH_H
#define API_SVC_EXPOSE_HEALTH_PATH_H

struct inputs;

/* The path for probes and health checks on the traffic port. */
#define HEALTH_PROBE_PATH "/health/"

/* Returns whether /health is below the API's base path, and no known probe or proxy calls it. */
bool health_is_left_to_api(const struct inputs *in);

#endif
