/* The original's REST API, as its clients and scripts use it: publisher, store and admin.
 *
 * Two families differ in the names of fields: v0.15 and v0.16, and v1. Clients decode strictly, so
 * the JSON type of each field is fixed. docs/reference/portal-rest.md lists what there is;
 * everything else below /api/am/ is answered with 501.
 */
#ifndef PORTAL_REST_REST_H
#define PORTAL_REST_REST_H

#include "portal/core/route.h"

extern const struct route_table rest_routes;

#endif
