/* Idle connections to one server, for backends and for the gateway's own calls. Each worker has its
 * own. A connection is closed when the server closes it or sends anything, when its time is over,
 * and when the worker exits.
 *
 * Kubernetes chooses a Service's pod for each connection. A connection to a Service is therefore
 * reused for only a second, and not after a server error, so that calls follow the Service's pods
 * (ADR 190). */
#ifndef GATEWAY_NGINX_FETCH_IDLE_H
#define GATEWAY_NGINX_FETCH_IDLE_H

#include "gateway/nginx/fetch/lookup.h"

struct idle_pool {
	ngx_queue_t connections; /* the latest first */
	size_t n;
	ngx_msec_t timeout_ms;
	bool is_short_lived; /* set by the owner if each new connection may reach another pod */
};

/* The other end of a connection. */
struct remote {
	struct address address;
	ngx_msec_t handshake_ms; /* how long it took to connect with TLS, or 0 */
	size_t text_len;
	u_char text[NGX_INET6_ADDRSTRLEN + sizeof("[]:65535")]; /* for nginx's messages */
};

void idle_init(struct idle_pool *pool, ngx_msec_t timeout_ms);

/* Adds a connection that has completed a response with this status, and that has its own memory
 * pool. Returns false if it cannot be reused, in which case the caller has to close it. `remote` is
 * optional. */
bool idle_put(struct idle_pool *pool, ngx_connection_t *c, const struct remote *remote,
	ngx_uint_t status);

/* Takes an idle connection, or returns NULL if there is none. The caller sets its data and
 * handlers. If `remote` is given, the connection must lead to its address, and its text is filled
 * in. */
ngx_connection_t *idle_take(struct idle_pool *pool, ngx_log_t *log, struct remote *remote);

/* Closes the connections whose address is not in the list. An empty list closes all. */
void idle_prune(struct idle_pool *pool, const struct address *addresses, size_t n);

/* Prepares to close a connection from which nothing more is needed. An orderly close blocks a local
 * port for a minute (TIME_WAIT), so beyond a few in each second, connections are reset instead. */
void connection_prepare_close(const ngx_connection_t *c);

/* Closes a connection to a server, and frees its memory pool. Accepts NULL. */
void connection_close(ngx_connection_t *c);

#endif
