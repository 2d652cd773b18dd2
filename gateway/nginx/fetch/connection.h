/* Connections of the gateway's own, which no client's request stands behind.
 *
 * The host is looked up as backends' are (hosts file, search list, nginx' resolver), and its
 * addresses are tried in turn. With TLS the certificate has to lead to a trusted one and to name
 * the host, unless keys are given: then it must be by one of those keys, or issued by one and name
 * the host.
 */
#ifndef GATEWAY_NGINX_FETCH_CONNECTION_H
#define GATEWAY_NGINX_FETCH_CONNECTION_H

#include "gateway/nginx/apim.h"

struct connection;

struct connection_to {
	const struct contract_target *target; /* scheme, host and port; has to outlive it */
	EVP_PKEY *const *keys;		      /* kept by reference */
	size_t n_keys;
	X509_STORE *trust; /* what certificates have to lead to, kept by reference; NULL: what
			      backends' may lead to */
};

struct connection *connection_new(struct apim *m, const struct connection_to *to);
void connection_close(struct connection *c); /* accepts NULL */

/* done is called once, maybe before this returns, unless the connection is closed before. why NULL:
 * it is open; else what failed, in words for a log. */
void connection_open(struct connection *c, void (*done)(void *arg, const char *why), void *arg);

/* nginx' own: data and handlers are the caller's. NULL: it is not open. */
ngx_connection_t *connection_peer(const struct connection *c);

/* It stays open for another use. When the other side closes it, it has no peer any more. */
void connection_rest(struct connection *c);

#endif
