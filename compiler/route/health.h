/* Tells authors when the gateway answers /health although their API seems to get that path. The
 * gateway decides in route_is_health. */
#ifndef COMPILER_ROUTE_HEALTH_H
#define COMPILER_ROUTE_HEALTH_H

struct model;
struct toolkit_settings;

void health_check_coverage(const struct toolkit_settings *settings, struct model *m);

#endif
