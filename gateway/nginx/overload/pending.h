/* Charges pending requests to their client's address (ADR 148).
 *
 * A request is *pending* while it waits to be authenticated, and while the gateway's refusal or a
 * similar response is delayed or unread. Anybody can send such requests, so an address gets only a
 * share of the free memory for them, and they are the first to be ended under pressure. */
#ifndef GATEWAY_NGINX_OVERLOAD_PENDING_H
#define GATEWAY_NGINX_OVERLOAD_PENDING_H

#include "gateway/nginx/context.h"

/* Marks the request as pending, or updates its charge. `client_bytes` is its address's total in
 * this worker. Returns false if the request exceeds the address's share, and so must not wait. */
bool pending_charge(struct ctx *ctx, int64_t *client_bytes);

/* Removes the request's charge, if it has one. This happens by itself when the request ends. */
void pending_release(struct ctx *ctx);

int64_t pending_count(void);

/* Returns the youngest pending request of the address with the largest total, or NULL. */
struct ctx *pending_find_victim(void);

#endif
