/* Opens a connection for a request that the gateway makes itself, such as fetching an issuer's
 * keys.
 *
 * The host's addresses are tried in turn. With TLS, the server's certificate must match the host
 * and chain to a trusted CA. If `keys` are pinned instead, the certificate must either contain a
 * pinned key, or be signed by one and match the host.
 */
#ifndef GATEWAY_NGINX_FETCH_CONNECTION_H
#define GATEWAY_NGINX_FETCH_CONNECTION_H

#include "gateway/core/http/https_proxy.h"
#include "gateway/nginx/fetch/idle.h"
#include "lib/base/str.h"

struct connection_to {
	const struct contract_target *target; /* scheme, host and port */
	EVP_PKEY *const *keys;
	size_t n_keys;
	X509_STORE *trust;		 /* if NULL, the CAs of backends are used */
	const struct https_proxy *proxy; /* NULL for a direct connection */
};

struct connector {
	/* The caller sets these, and they outlive the attempt. */
	const struct apim *apim;
	struct arena *arena;
	struct connection_to to;
	SSL_SESSION *session; /* an optional session to resume; cleared if that handshake fails */

	/* Called once, possibly before connector_start returns. On success it takes ownership of
	 * the connection. On failure c is NULL, and `why` is the cause, for a log. */
	void (*done)(void *arg, ngx_connection_t *c, const char *why);
	void *arg;

	struct lookup lookup; /* of the proxy, if there is one */
	struct str proxy_response;
	/* The result of that lookup. If the caller sets it, the host is not looked up. */
	struct lookup_result found;
	size_t n_tried;
	ngx_peer_connection_t peer;
	ngx_str_t peer_name;
};

void connector_start(struct connector *c);
void connector_cancel(struct connector *c); /* safe if c is zeroed or has finished */

/* Returns why the server of an open connection is not trusted under `to`, or NULL if it is. */
const char *connection_distrust(
	struct arena *a, const ngx_connection_t *c, const struct connection_to *to);

#endif
