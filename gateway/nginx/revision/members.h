/* Manages the lifetime of a worker's members, and selects the member of each request. */
#ifndef GATEWAY_NGINX_REVISION_MEMBERS_H
#define GATEWAY_NGINX_REVISION_MEMBERS_H

#include "gateway/core/http/hosts.h"
#include "gateway/nginx/apim.h"

/* Returns a member on which the caller has one hold. The default member's name is NULL. */
struct apim_member *apim_member_new(const char *name);
void apim_member_release(void *member);

/* The routes are built anew after each change: they begin empty, and all members are added.
 * base_paths is the text of that file, and is used if the member serves no revision. */
void member_routes_begin(const struct apim *root);
void member_routes_add(struct apim_member *member, const char *base_paths);
void member_routes_clear(void);

/* Returns the revision for a new request with this Host header. Without a member that serves a
 * revision, it is that of the default member, whose errors are problem JSON if the gateway has
 * hosts. A dedicated pod leaves both results unchanged. */
struct apim *member_routes_select(const ngx_http_request_t *r, struct span host, struct arena *a,
	struct host_selection *ret, bool *ret_has_problem_errors);

/* Returns the member that would serve the path at this host, or NULL, as always in a dedicated pod.
 */
const struct apim_member *member_routes_find(struct arena *a, struct span host, struct span path);

#endif
