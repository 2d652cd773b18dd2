/* The router that combines the routing tables of all parts of the portal. */
#ifndef PORTAL_SERVER_ROUTES_H
#define PORTAL_SERVER_ROUTES_H

struct router;

extern const struct router portal_router;

#endif
