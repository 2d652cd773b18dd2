/* The routes of the token service. */
#ifndef PORTAL_TOKEN_ROUTES_H
#define PORTAL_TOKEN_ROUTES_H

#include "portal/core/route.h"

extern const struct route_table token_routes;

#endif
