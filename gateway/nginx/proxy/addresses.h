/* The IP addresses of a backend's host name, used round robin. An address that has failed is
 * skipped for a while, unless all have failed. */
#ifndef GATEWAY_NGINX_PROXY_ADDRESSES_H
#define GATEWAY_NGINX_PROXY_ADDRESSES_H

#include "gateway/nginx/fetch/lookup.h"

/* Failures are tracked per protocol, because a client can choose one that the backend does not
 * support. */
enum protocol {
	PROTOCOL_HTTP,
	PROTOCOL_WEBSOCKET,
	PROTOCOL_GRPC,
	PROTOCOLS,
};

/* A zeroed struct is an empty list. */
struct addresses {
	struct address *at;
	struct address_state *states; /* parallel to `at` */
	size_t n;
};

/* Replaces the list. Addresses that `known` has keep their state; it may be the list itself. */
void addresses_set(
	struct addresses *list, const struct address *at, size_t n, const struct addresses *known);
void addresses_clear(struct addresses *list);

/* Returns whether the list has at most one address of each IP family, as an ordinary Service has.
 */
bool addresses_are_of_one_host(const struct addresses *list);

/* Picks the next address from a list, which must not be empty. `before` is the address of the
 * request's previous attempt, or zeroed. */
const struct address *addresses_pick(
	struct addresses *list, enum protocol protocol, const struct address *before);

/* Uses address i for an attempt, and returns it. Unlike addresses_pick, it takes no turn of the
 * round robin. */
const struct address *addresses_use(struct addresses *list, enum protocol protocol, size_t i);

/* Returns false while address i is skipped because it has not accepted a connection. */
bool addresses_can_reach(const struct addresses *list, enum protocol protocol, size_t i);

void addresses_worked(struct addresses *list, enum protocol protocol, const struct address *a);

/* Marks an address as failed. Returns whether another address is still usable. */
bool addresses_failed(struct addresses *list, enum protocol protocol, const struct address *a,
	bool was_connected);

#endif
