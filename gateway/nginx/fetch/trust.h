/* Which certificates of backends, issuers and key managers the gateway accepts. */
#ifndef GATEWAY_NGINX_FETCH_TRUST_H
#define GATEWAY_NGINX_FETCH_TRUST_H

#include "gateway/nginx/apim.h"

/* These load the certificates if the contract names a server with TLS. Revisions share them. */
bool trust_configure(ngx_conf_t *cf, struct apim *m);
bool trust_load(struct apim *m, struct err *err);

/* Loads the certificates regardless of the contract, for a feature that needs TLS itself. */
bool trust_require(ngx_conf_t *cf, struct apim *m);

/* These return NULL if the certificates are not loaded. For the root, the store is that of the
 * current revision. */
X509_STORE *trust_default_store(const struct apim *m);
ngx_ssl_t *trust_client_context(const struct apim *m);

/* Sets up the verification of a target before the handshake. Its chain must always lead to a
 * trusted certificate, and its name must match if the contract requires that. `host` has no
 * brackets. */
bool trust_expect_target(
	const struct apim *m, SSL *ssl, const struct contract_target *t, const char *host);
bool trust_expect_name(SSL *ssl, const char *host);

/* Returns whether the certificate has one of the keys, or else is signed by one, names the host and
 * is currently valid. */
bool trust_is_by_key(X509 *certificate, const char *host, EVP_PKEY *const *keys, size_t n_keys);

/* Returns a store with only these certificates, or NULL if none can be read. Free it with
 * X509_STORE_free. */
X509_STORE *trust_store_new(const char *pem);

#endif
