/* Reverses `backendPath`: finds the path at which callers can GET a resource of the backend. */
#ifndef GATEWAY_CORE_HTTP_PUBLIC_PATH_H
#define GATEWAY_CORE_HTTP_PUBLIC_PATH_H

#include "gateway/core/http/route.h"

struct public_paths;

/* Indexes the GET operations that have a `backendPath`. Returns NULL if there are none. `routes` is
 * the contract's table, and both must outlive the result. */
struct public_paths *public_paths_new(
	struct arena *a, const struct contract *c, const struct route_table *routes);

/* Translates a path below the backend's URL into one below the API's base path. Both are encoded,
 * and have no query. Returns NULL unless exactly one of the API's operations leads there. */
const char *public_path_find(struct arena *a, const struct public_paths *all,
	const struct contract_api *api, const struct contract_target *backend, struct span path);

/* Returns whether this operation serves a GET of `rest`, an encoded path below the base path. The
 * value of a parameter could lead to another one, or be refused. */
bool public_path_reaches(struct arena *a, const struct public_paths *all,
	const struct contract_api *api, const char *rest, const struct contract_operation *op);

/* Returns the GET operation of a path. Returns NULL if it has none, or if the path is NULL. */
const struct contract_operation *path_find_get(const struct contract_path *path);

#endif
