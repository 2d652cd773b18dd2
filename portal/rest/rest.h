/* The REST API of WSO2 API Manager, as its clients and scripts use it: publisher, store and admin.
 *
 * The old family of versions (v0.15 and v0.16) and v1 differ in their field names. Clients decode
 * strictly, so the JSON type of each field is fixed. docs/reference/portal-rest.md lists the
 * routes, and everything else below /api/am/ is answered with 501.
 */
#ifndef PORTAL_REST_REST_H
#define PORTAL_REST_REST_H

#include "portal/core/route.h"

extern const struct route_table rest_routes;

#endif
