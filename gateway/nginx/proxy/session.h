/* Applies session affinity (gateway/core/upstream/affinity.h) to the attempts of one request.
 *
 * A cookie's backend is tried even if other calls have failed there, because a session that moves
 * never returns. Hashed callers do return, so they skip an address that accepts no connection. A
 * slow call or a retried status moves neither of them. */
#ifndef GATEWAY_NGINX_PROXY_SESSION_H
#define GATEWAY_NGINX_PROXY_SESSION_H

#include "gateway/nginx/proxy/backends.h"

struct session;

/* Returns NULL if the endpoint has no affinity, or the request has no value to hash. */
struct session *session_new(struct ctx *ctx, enum protocol protocol);

/* Looks the cookie's backend up again if its address is unknown, because another worker may have a
 * newer answer. Returns that backend if the request has to wait for it, and otherwise NULL. */
struct backend *session_refresh(const struct session *s);

/* Returns the session's target, or SIZE_MAX if the balancer has to choose. */
size_t session_pick_target(const struct session *s, uint32_t excluded);

/* Works like addresses_pick for an attempt at ctx->target, but prefers the session's address. */
const struct address *session_pick_address(
	struct session *s, struct addresses *list, const struct address *before);

/* Records that the attempt has failed. `keeps_backend` means that the failure concerns only this
 * call, as a timeout or a status in retryOn does, so that the session stays on its backend. */
void session_fail(struct session *s, bool keeps_backend);

/* Adds Set-Cookie to the response if the cookie has changed. Returns false if memory is short. */
bool session_add_cookie(const struct session *s);

#endif
