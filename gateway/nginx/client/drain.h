/* Keeps a reload from closing a connection that a client is about to use.
 *
 * An exiting nginx worker closes its idle connections at once, so a request that is sent just then
 * fails. HTTP/2 has GOAWAY for this, but not all clients retry. Here such a connection is kept for
 * a few seconds. A request that arrives in that time is served, and its response ends the
 * connection (see response.c). Otherwise the connection is then closed. No such delay is needed
 * when the launcher drains, because clients have already had that time.
 *
 * nginx has no hook for this. An event that runs right after a connection becomes idle puts our
 * read handler in front of nginx's.
 */
#ifndef GATEWAY_NGINX_CLIENT_DRAIN_H
#define GATEWAY_NGINX_CLIENT_DRAIN_H

#include "gateway/nginx/context.h"

void drain_prepare(ngx_http_request_t *r);

#endif
