/* The routes that are compatible with the publisher, store and admin REST APIs of WSO2 API Manager.
 *
 * Versions v0.15 and v0.16 have different field names from v1. Never change the JSON type of a
 * field, because WSO2's clients decode strictly. docs/reference/portal-rest.md lists the routes.
 * Any other path below /api/am/ gets 501.
 */
#ifndef PORTAL_REST_REST_H
#define PORTAL_REST_REST_H

#include "portal/core/route.h"

extern const struct route_table rest_routes;

#endif
