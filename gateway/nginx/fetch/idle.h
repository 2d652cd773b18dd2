/* Idle connections to one server, for backends and for the gateway's own calls. Each worker has its
 * own. A connection is closed when the server closes it or sends anything, when its time is over,
 * and when the worker exits. */
#ifndef GATEWAY_NGINX_FETCH_IDLE_H
#define GATEWAY_NGINX_FETCH_IDLE_H

#include "gateway/nginx/fetch/lookup.h"

struct idle_pool {
	ngx_queue_t connections; /* the latest first */
	size_t n;
	ngx_msec_t timeout_ms;
};

/* The other end of a connection. */
struct remote {
	struct address address;
	size_t text_len;
	u_char text[NGX_INET6_ADDRSTRLEN + sizeof("[]:65535")]; /* for nginx's messages */
};

void idle_init(struct idle_pool *pool, ngx_msec_t timeout_ms);

/* Adds a connection that has completed a response, and that has its own memory pool. Returns false
 * if it cannot be reused, in which case the caller still owns it. `remote` is optional. */
bool idle_put(struct idle_pool *pool, ngx_connection_t *c, const struct remote *remote);

/* Takes an idle connection, or returns NULL if there is none. The caller sets its data and
 * handlers. If `remote` is given, the connection must lead to its address, and its text is filled
 * in. */
ngx_connection_t *idle_take(struct idle_pool *pool, ngx_log_t *log, struct remote *remote);

/* Closes the connections whose address is not in the list. An empty list closes all. */
void idle_prune(struct idle_pool *pool, const struct address *addresses, size_t n);

/* Closes a connection to a server, and frees its memory pool. Accepts NULL. */
void connection_close(ngx_connection_t *c);

#endif
