/* Decides whether a route gets the calls for /health, which the gateway otherwise answers itself.
 */
#ifndef COMPILER_ROUTE_HEALTH_H
#define COMPILER_ROUTE_HEALTH_H

#include <stdbool.h>

struct model;
struct toolkit_settings;

bool health_is_forwarded(const struct toolkit_settings *settings, const struct model *m);

/* Reports the routes that seem to get /health, and do not. */
void health_routes_check(const struct toolkit_settings *settings, struct model *m);

#endif
