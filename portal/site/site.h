/* The routes that the portal's pages need in addition to the REST API: search over operations,
 * calls to gateways, keys, usage, and the settings of publishers. */
#ifndef PORTAL_SITE_SITE_H
#define PORTAL_SITE_SITE_H

#include "portal/core/route.h"

extern const struct route_table site_routes;

#endif
