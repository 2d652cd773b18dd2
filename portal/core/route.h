/* Routing tables, which give each request its handler and the role that it requires. The portal's
 * own OpenAPI document is generated from them.
 *
 * A path is made of literal segments and parameters: "/api/am/store/v1/applications/{id}". A
 * parameter matches one segment, and "{version:v0.15|v0.16}" matches only the listed values. A path
 * that ends in ROUTE_ALL_BELOW matches all paths with that prefix that no earlier route has.
 */
#ifndef PORTAL_CORE_ROUTE_H
#define PORTAL_CORE_ROUTE_H

#include <stddef.h>

#include "portal/core/txn.h"

#define ROUTE_ALL_BELOW "{*}"

enum body_type {
	BODY_NONE, /* whatever is sent is ignored */
	BODY_JSON, /* an object */
	BODY_FORM, /* application/x-www-form-urlencoded */
	BODY_XML,  /* read by the handler */
	BODY_FILE, /* multipart/form-data; up to ROUTE_MAX_FILE */
};

enum {
	ROUTE_MAX_BODY = 64 * 1024,
	ROUTE_MAX_DOCUMENT = 2 * 1024 * 1024, /* for JSON that contains an OpenAPI document */
	ROUTE_MAX_FILE = 9 * 1024 * 1024,     /* an archive unpacks to 8 MB at most */
};

struct route {
	const char *method;
	const char *path;
	/* The minimum role that the user needs. With ROLE_NONE the route is open, or its handler
	 * checks credentials itself. */
	enum role role;
	const char *scope; /* a REST token needs one of these space-separated scopes; may be NULL */
	enum body_type body;
	bool large;	     /* allows a BODY_JSON of up to ROUTE_MAX_DOCUMENT */
	const char *summary; /* NULL leaves the route out of the OpenAPI document */
	txn_fn *handle;
	/* The space-separated fields for the OpenAPI document, or NULL. "name!" is required,
	 * "?limit" is a query parameter, and fields without "?" are in the body. */
	const char *fields;
	/* Also admits namespace publishers to a route for ROLE_PUBLISHER. The handler must then
	 * check each API with caller.h. */
	bool is_namespaced;
	/* The route only revokes a key, so it admits a suspended person, who can otherwise only
	 * read. */
	bool only_revokes;
};

struct route_table {
	const struct route *at;
	size_t n;
};

/* Fills t->caller from a session or a REST token. Sets the response and returns false if the
 * request has invalid credentials. */
typedef bool route_identify_fn(struct txn *t);

struct router {
	const struct route_table *const *tables;
	size_t n;
	route_identify_fn *identify;
};

/* Returns the matching route, or NULL. In that case *ret_allow lists the methods that the path
 * supports, or is NULL if the path is unknown. */
const struct route *router_find(const struct router *r, struct arena *a, const char *method,
	const char *path, const char *params[TXN_MAX_PARAMS], const char **ret_allow);

const char *role_name(enum role r); /* such as "publisher" */

/* Returns the size limit of a request's body. A small body is allowed even if the route is NULL or
 * takes none, so that a wrong path gets 404 rather than 413. */
size_t router_max_body(const struct route *route);

/* Finds the route of t->request, checks the caller's access and the body, and calls the handler. */
void router_handle(struct txn *t);

/* Generates the OpenAPI 3 document of all routes. */
struct json *router_openapi(const struct router *r, struct arena *a, const char *url);

#endif
