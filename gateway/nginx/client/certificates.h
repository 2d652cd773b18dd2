/* The certificates of a shared gateway's hosts, among which SNI chooses. Each worker follows their
 * files, so a renewal needs no reload.
 *
 * A certificate is replaced only by a usable one, and dropped only when both files are gone. A host
 * without a certificate has that of the wildcard above it, or else the gateway's. SNI never selects
 * a member. */
#ifndef GATEWAY_NGINX_CLIENT_CERTIFICATES_H
#define GATEWAY_NGINX_CLIENT_CERTIFICATES_H

#include "gateway/nginx/apim.h"

struct json;

bool certificates_configure(ngx_conf_t *cf, struct apim *root);
void certificates_stop(struct apim *root);

/* Loads the certificates whose files have changed. */
void certificates_poll(const struct apim *root);

/* Adds the path and hash of each tls.crt, as it was last read. */
void certificates_describe(struct arena *a, const struct apim *root, struct json *hashes);

/* Gives a connection the certificate of the host that its ClientHello names. Its session then
 * resumes only at hosts with the same Secret. Returns false if OpenSSL fails. */
bool certificates_select(const struct apim *root, SSL *ssl);

#endif
