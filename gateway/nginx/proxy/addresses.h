/* The addresses of a backend's name. They take turns, and one that has failed is skipped for a
 * while, unless all have. */
#ifndef GATEWAY_NGINX_PROXY_ADDRESSES_H
#define GATEWAY_NGINX_PROXY_ADDRESSES_H

#include "gateway/nginx/fetch/lookup.h"

/* The client chooses it, and the backend may not speak it. */
enum protocol {
	PROTOCOL_HTTP,
	PROTOCOL_WEBSOCKET,
	PROTOCOL_GRPC,
	PROTOCOLS,
};

/* Zeroed, it is empty. */
struct addresses {
	struct address *at;
	struct address_state *states; /* parallel to `at` */
	size_t n;
};

/* Replaces the list. Addresses that `known` has keep their state; it may be the list itself. */
void addresses_set(
	struct addresses *list, const struct address *at, size_t n, const struct addresses *known);
void addresses_clear(struct addresses *list);

/* The list is not empty. `before` is the address of the request's last attempt, or zeroed. */
const struct address *addresses_pick(
	struct addresses *list, enum protocol protocol, const struct address *before);

void addresses_worked(struct addresses *list, enum protocol protocol, const struct address *a);

/* Returns whether an address is left that is not skipped. */
bool addresses_failed(struct addresses *list, enum protocol protocol, const struct address *a);

#endif
