/* Keeps a reload of nginx from closing a connection that a client is about to use.
 *
 * An exiting worker normally closes its idle connections at once, so a request that is sent at that
 * moment fails. The gateway keeps them open for a few more seconds. If a request arrives, it is
 * served, and its response ends the connection. When the whole pod shuts down, clients have already
 * had that time, so there is no delay. */
#ifndef GATEWAY_NGINX_CLIENT_DRAIN_H
#define GATEWAY_NGINX_CLIENT_DRAIN_H

#include "gateway/nginx/context.h"

/* Arranges for the connection's read handler to be wrapped once it is idle, because nginx has no
 * hook for closing it. Call it when a request ends. */
void drain_prepare(ngx_http_request_t *r);

#endif
