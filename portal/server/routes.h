/* Everything that the portal answers: the tables of its parts. */
#ifndef PORTAL_SERVER_ROUTES_H
#define PORTAL_SERVER_ROUTES_H

struct router;

extern const struct router portal_router;

#endif
