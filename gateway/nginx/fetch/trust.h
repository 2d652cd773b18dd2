/* Verifies the TLS certificates of the servers that the gateway calls, such as backends and token
 * issuers.
 *
 * A struct apim is either a revision (one loaded version of the configuration) or the root, which
 * outlives revisions. Revisions that trust the same CAs share one certificate store. */
#ifndef GATEWAY_NGINX_FETCH_TRUST_H
#define GATEWAY_NGINX_FETCH_TRUST_H

#include "gateway/nginx/apim.h"

/* These load the trusted CAs if the configuration names a server with TLS. trust_configure does so
 * for the root, and trust_load for a revision. */
bool trust_configure(ngx_conf_t *cf, struct apim *m);
bool trust_load(struct apim *m, struct err *err);

/* Loads the trusted CAs unconditionally, for a feature that makes its own TLS connections. */
bool trust_require(ngx_conf_t *cf, struct apim *m);

/* These return the trusted CAs and the TLS context for outgoing connections, or NULL if no CAs are
 * loaded. Given the root, trust_default_store uses the revision that currently serves. */
X509_STORE *trust_default_store(const struct apim *m);
ngx_ssl_t *trust_client_context(const struct apim *m);

/* Configures `ssl` to verify the backend t in the coming handshake. The certificate is always
 * verified, and the host name is too unless the configuration disables that. If `host` is an IPv6
 * address, pass it without brackets. */
bool trust_expect_target(
	const struct apim *m, SSL *ssl, const struct contract_target *t, const char *host);
/* Configures `ssl` to require a certificate for this host name or IP address. */
bool trust_expect_name(SSL *ssl, const char *host);

/* Checks a certificate against pinned public keys. A certificate that contains one of them is
 * trusted. A certificate that is only signed by one must also match the host and be within its
 * validity period. */
bool trust_is_by_key(X509 *certificate, const char *host, EVP_PKEY *const *keys, size_t n_keys);

/* Returns a store with only these certificates, or NULL if none can be read. Free it with
 * X509_STORE_free. */
X509_STORE *trust_store_new(const char *pem);

#endif
