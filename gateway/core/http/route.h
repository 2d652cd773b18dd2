/* Request target → operation. A trie over decoded path segments, built once per contract.
 *
 * A target has one meaning here: it is decoded once, what could be read in two ways is refused
 * (400), the rest is matched segment by segment, and what was matched is what is forwarded, encoded
 * anew: "%61" becomes "a", "%2c" in a parameter "%2C". So no other spelling of a protected path
 * reaches the backend through an open one:
 *
 * - 400: "%2f", "%5c", "\", control characters, ";", "#", "." and ".." segments, a broken "%"
 * - 404: empty segments ("//"), unless the API merges slashes. One "/" at the end is ignored when
 *   matching and forwarded as sent
 * - 414: longer than the contract allows
 *
 * An API may allow "%2f" and "%3b" in parameters, and also ";", "//" and "%5c" in the rest that the
 * "*" of a route matches. reading.h decides on these. Each kind of slash separates dot segments.
 *
 * The longest base path wins; below it a literal segment goes before "{x}.json", that before
 * "{x}", that before a parameter that takes several segments, that before "*". "*" matches any
 * rest, also none.
 *
 * A path that lacks a call's method may leave the call to a wider route: see
 * route_fall_through.
 */
#ifndef GATEWAY_CORE_HTTP_ROUTE_H
#define GATEWAY_CORE_HTTP_ROUTE_H

#include <stddef.h>

#include "gateway/core/http/target.h"
#include "gateway/core/verdict.h"

struct arena;
struct route_table;

struct route_table *route_table_new(struct arena *a, const struct contract *c);

/* Builds the table of one API that has these paths, and no base path. */
struct route_table *route_table_of_paths(struct arena *a, struct contract_path *paths, size_t n);

struct route {
	const struct contract_api *api;	  /* NULL: no document has this base path */
	const struct contract_path *path; /* NULL: the document has no such path */
	struct span rest;		  /* decoded path below the base path, "/" at least */
	const char *sent;	/* rest as it was sent; NULL: only its decoded form counts */
	size_t n_surplus;	/* segments that the spanning one takes besides its first */
	bool is_base_path;	/* nothing followed it, not even a slash */
	bool may_have_rival;	/* false: route_has_rival need not be asked */
	bool has_empty_segment; /* in the rest that the "*" of `path` matches */
};

/* A call, and the operation that takes it. */
struct routed_call {
	struct arena *a; /* for temporary values */
	const struct route_table *table;
	const struct target *target;
	const struct route *route;
	const struct contract_operation *operation;
};

/* Returns whether the path belongs to a route, and ends with "*". */
bool path_is_wildcard_route(const struct contract_path *p);

/* Returns whether an authorization service or a request hook gets the API's paths. Either may read
 * ";", "//" and "%5c" differently from the backend. */
static inline bool api_shows_paths(const struct contract_api *api)
{
	return api->authorization || api->hooks.request;
}

void route_find(const struct route_table *table, const struct target *t, struct route *ret);

/* Returns whether the path has an operation for the method, which may be hidden. */
bool path_has_method(const struct contract_path *p, enum method method);

/* Returns whether a narrower path lets the path of `wider` take calls with this
 * method. */
bool path_falls_to(const struct contract_path *p, const struct route *wider, enum method method);

/* Returns false for a path that keeps all of its calls, as most documented ones do. */
static inline bool path_may_be_skipped(const struct contract_path *p)
{
	return p->is_route || p->n_fallbacks > 0;
}

/* Changes a result of route_find that is a path without this method to the next wider route that
 * has it. Changes nothing unless all paths in between allow that. A path with a last slash also
 * passes by the routes that redirect to it, after which route->path may be NULL. */
void route_fall_through(const struct route_table *table, const struct target *t, enum method method,
	struct route *route);

/* Returns the methods that a target's path has, or for which it falls through. */
unsigned int route_methods(const struct route_table *table, const struct target *t);

/* Returns whether x gets the calls that match both templates. Neither has a spanning segment. */
bool route_template_precedes(const char *x, const char *y);

/* Returns the API with the longest base path at the start of a request target, or NULL. The target
 * is given as it was sent, and its rest may be malformed. */
const struct contract_api *route_find_api(
	struct arena *a, const struct route_table *table, struct span target);

/* Returns whether the gateway answers the request itself: always "/health/", and "/health" unless
 * the API may take it and covers it with an open route or a documented operation. A path below
 * these belongs to the API if a route covers it, if the document names it as "/health/…", or if
 * there is no document. */
bool route_is_health(const struct route *route, const struct target *t);

struct route_capture {
	struct span sent;
	bool shares_segment; /* with another parameter */
};

/* A parameter of the route's path, by its segment and as in segment_capture. */
struct route_capture route_capture(
	const struct route *route, size_t segment, size_t slot, bool is_greedy);

/* A rival matches the path without regard to case, and goes before the route. `lower` is a whole
 * path in lower case, without a last slash. The route has an API. Without a path, it goes last. */
bool route_has_rival(const struct route_table *table, const struct route *route, struct span lower,
	bool (*accepts)(const void *arg, const struct route *rival), const void *arg);

/* Works like route_has_rival for a result of target_cut, whose last segment may be empty or
 * incomplete. With `includes_below`, the paths below it count, too. */
bool route_has_rival_at_cut(const struct route_table *table, const struct route *route,
	struct span lower, bool includes_below,
	bool (*accepts)(const void *arg, const struct route *rival), const void *arg);

/* What stands behind the path of a backend's target: rest, encoded anew, and query. Reserved
 * characters that are escaped in `sent` stay so. */
struct span route_forward(struct arena *a, const struct route *route, struct span query);

#endif
