/* Which certificates of backends, issuers and key managers the gateway accepts. */
#ifndef GATEWAY_NGINX_FETCH_TRUST_H
#define GATEWAY_NGINX_FETCH_TRUST_H

#include "gateway/nginx/apim.h"

/* These load the certificates if the contract names a server with TLS. Revisions share them. */
bool trust_configure(ngx_conf_t *cf, struct apim *m);
bool trust_load(struct apim *m, struct err *err);

/* For the configuration of a feature that uses TLS whatever the contract has. */
bool trust_require(ngx_conf_t *cf, struct apim *m);

/* NULL if they are not loaded. For the root, the store is that of the current revision. */
X509_STORE *trust_default_store(const struct apim *m);
ngx_ssl_t *trust_client_context(const struct apim *m);

/* Before the handshake with a target. Its chain always has to lead to a trusted certificate; its
 * name has to match if the contract says so. host has no brackets. */
bool trust_expect_target(
	const struct apim *m, SSL *ssl, const struct contract_target *t, const char *host);
bool trust_expect_name(SSL *ssl, const char *host);

/* Whether a certificate has one of the keys, or is issued by one, names the host and is current. */
bool trust_is_by_key(X509 *certificate, const char *host, EVP_PKEY *const *keys, size_t n_keys);

/* A store with these certificates alone, for X509_STORE_free. NULL: none can be read. */
X509_STORE *trust_store_new(const char *pem);

#endif
