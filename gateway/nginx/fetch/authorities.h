/* A certificate store that parses a CA only when a handshake needs it.
 *
 * The public CAs take almost 2 MiB once OpenSSL has parsed them, although a gateway rarely needs
 * more than two. Until then, each CA is kept in its DER encoding, which is a tenth of that size.
 * OpenSSL still makes every decision about trust. A store belongs to one thread. */
#ifndef GATEWAY_NGINX_FETCH_AUTHORITIES_H
#define GATEWAY_NGINX_FETCH_AUTHORITIES_H

#include <openssl/types.h>

/* Returns an empty store, which X509_STORE_free releases together with its CAs. */
X509_STORE *authorities_new(void);

/* Adds all PEM certificates of the input, and frees the input. Returns false if the input is NULL,
 * has no certificate, or has a malformed one. */
bool authorities_add(X509_STORE *store, BIO *pem);

/* Adds the CAs of another such store without copying them, so `base` must outlive the use of
 * `store`. */
void authorities_inherit(X509_STORE *store, const X509_STORE *base);

#endif
