/* Gives an operation another path at the backend (`backendPath`, ADR 187), and keeps the values of
 * parameters from leading to the path of a hidden or stricter operation. */
#ifndef GATEWAY_CORE_HTTP_BACKEND_PATH_H
#define GATEWAY_CORE_HTTP_BACKEND_PATH_H

#include "gateway/core/http/route.h"

enum {
	BACKEND_MAX_RIVALS = 20000,
};

struct backend_path {
	/* Decoded, and without a last slash. Each parameter is a whole segment. A final "*" counts
	 * as a parameter, and stands for all of the caller's path from its source on. */
	const char *template;
	bool has_last_slash;
	bool keeps_last_slash; /* the caller's, because an exact route has none in either path */
	uint32_t *sources;     /* for each parameter, its segment in the caller's path, from 1 */
	size_t n_sources;
};

/* The backend's paths that the calls of one operation must not reach. */
struct backend_rivals {
	const char *prefix;	     /* the decoded path of the operation's backend URL */
	struct contract_path *paths; /* from the backend's root; they have no operations */
	size_t n_paths;
	const struct route_table *table; /* filled by the loader */
};

/* Translates a result of route_forward into the backend's path and query. Values keep their
 * encoding. The path is empty if the template is a lone "*" that stands for nothing. */
struct span backend_path_apply(struct arena *a, const struct backend_path *p, struct span forward);

/* The parts of one call's two paths before the rest that "*" stands for. Both are encoded. */
struct path_prefixes {
	const char *caller;
	const char *backend;
};

/* Finds the prefixes, below the base path and the backend's URL, for a result of route_forward.
 * Returns false if p is NULL or has no "*". */
bool backend_path_prefixes(struct arena *a, const struct backend_path *p, struct span forward,
	struct path_prefixes *ret);

/* Fills the operation's own template with the values in a path that matches p. Returns NULL if that
 * path lacks a parameter, or has two values for one. */
const char *backend_path_reverse(
	struct arena *a, const struct backend_path *p, const char *template, struct span path);

/* Returns the path that the backend gets, below the path of its URL. */
struct span backend_path_of_call(
	struct arena *a, const struct contract_operation *op, const struct route *route);

/* Returns the template of one of op->rivals to which the backend might route the call, or NULL if
 * there is none. op->rivals must not be NULL. */
const char *backend_path_find_rival(
	struct arena *a, const struct contract_operation *op, const struct route *route);

/* Returns whether a backend would get a path that begins with "//". A parser of URLs reads
 * "//x/admin" as the host "x" and the path "/admin". */
bool backend_path_names_host(struct arena *a, const struct contract *c,
	const struct contract_operation *op, const struct route *route);

#endif
