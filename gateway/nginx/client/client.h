/* A client's connection: its address, its handshake, and what TLS found out. Its certificate is
 * asked for, never insisted on: an API that needs none is served all the same, and one that does
 * answers as the contract says. */
#ifndef GATEWAY_NGINX_CLIENT_CLIENT_H
#define GATEWAY_NGINX_CLIENT_CLIENT_H

#include "gateway/nginx/context.h"

bool client_start(struct apim *m, ngx_cycle_t *cycle);
struct span client_address(ngx_http_request_t *r, struct arena *a);

/* A request was let in, so its connection's handshake was not wasted. */
void client_refund_handshake(const ngx_http_request_t *r);

bool client_is_tls(const ngx_http_request_t *r);
bool client_is_verified(const ngx_http_request_t *r);
bool client_has_bad_certificate(const ngx_http_request_t *r);

#endif
