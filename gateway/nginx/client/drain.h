/* A reload closes no connection under a client's hands.
 *
 * Told to finish, an nginx worker closes its idle connections at once, and a client that sends its
 * next request just then sees it fail. (Over HTTP/2 there is a GOAWAY that says which requests may
 * be sent again, and clients that do not.) Here such a connection is spared for a few seconds: the
 * request in flight is answered and ends the connection (response.c says so in the answer; over
 * HTTP/2 a GOAWAY goes before it); without one it is closed then. When the launcher drains, clients
 * had that time already.
 *
 * nginx has no hook for this: an event that runs right after it made a connection idle puts our
 * read handler before nginx' own.
 */
#ifndef GATEWAY_NGINX_CLIENT_DRAIN_H
#define GATEWAY_NGINX_CLIENT_DRAIN_H

#include "gateway/nginx/context.h"

void drain_prepare(ngx_http_request_t *r);

#endif
