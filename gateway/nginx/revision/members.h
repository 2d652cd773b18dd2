/* Manages the lifetime of a worker's members, and selects the member of each request. */
#ifndef GATEWAY_NGINX_REVISION_MEMBERS_H
#define GATEWAY_NGINX_REVISION_MEMBERS_H

#include "gateway/nginx/apim.h"

/* Returns a member on which the caller has one hold. The default member's name is NULL. */
struct apim_member *apim_member_new(const char *name);
void apim_member_release(void *member);

/* The routes are built anew after each change: they are cleared, and all members are added.
 * base_paths has one on each line, and is used if the member serves no revision. */
void member_routes_clear(void);
void member_routes_add(struct apim_member *member, const char *base_paths);

/* Returns the revision for a new request. If the request's member serves nothing, it returns that
 * of the default member, and sets *ret_is_unavailable. */
struct apim *member_routes_select(
	const ngx_http_request_t *r, struct arena *a, bool *ret_is_unavailable);

#endif
