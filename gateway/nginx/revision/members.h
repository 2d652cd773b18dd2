/* Manages the lifetime of a worker's members, and selects the member of each request. */
#ifndef GATEWAY_NGINX_REVISION_MEMBERS_H
#define GATEWAY_NGINX_REVISION_MEMBERS_H

#include "gateway/nginx/apim.h"

struct ctx;

/* Returns a member on which the caller has one hold. The default member's name is NULL. */
struct apim_member *apim_member_new(const char *name);
void apim_member_release(void *member);

/* The routes are built anew after each change: they begin empty, and all members are added.
 * base_paths is the text of that file, and is used if the member serves no revision. */
void member_routes_begin(const struct apim *root);
void member_routes_add(struct apim_member *member, const char *base_paths);
void member_routes_clear(void);

/* Sets the revision of a new request, and the selection that has led to it. Without a member that
 * serves a revision, it is that of the default member. */
void member_routes_select(struct ctx *ctx);

#endif
