/* A client's connection: its address, its TLS handshake and its certificate.
 *
 * The handshake requests a client certificate but never requires one. An API that needs none is
 * served regardless, and one that needs it refuses the request as its contract specifies.
 */
#ifndef GATEWAY_NGINX_CLIENT_CLIENT_H
#define GATEWAY_NGINX_CLIENT_CLIENT_H

#include "gateway/nginx/context.h"

bool client_start(struct apim *m, ngx_cycle_t *cycle);

/* Returns the client's address. *ret_forwarded_for is the backend's X-Forwarded-For, which lacks
 * the entries that the caller has chosen. */
struct span client_address(ngx_http_request_t *r, struct arena *a, struct span *ret_forwarded_for);

/* Returns the caller's scheme according to a trusted proxy, or TRANSPORT_BOTH if none reports one.
 */
enum transport client_reported_transport(ngx_http_request_t *r, struct arena *a);

static inline struct span client_scheme(const struct ctx *ctx)
{
	return ctx->is_https ? span_of("https") : span_of("http");
}

/* Refunds the budget for the connection's handshake, once one of its requests has been admitted. */
void client_refund_handshake(const ngx_http_request_t *r);

bool client_is_tls(const ngx_http_request_t *r);
bool client_is_verified(const ngx_http_request_t *r);
bool client_has_bad_certificate(const ngx_http_request_t *r);

/* Implements core_request.thumbprint. The certificate needs no trusted CA, because the handshake
 * has proved that the client holds its key. */
const char *client_thumbprint(void *request, struct arena *a);

#endif
