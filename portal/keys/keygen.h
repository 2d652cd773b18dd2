/* Generates the RSA keys with which the portal signs tokens. The random numbers come from OpenSSL,
 * so tests cannot replace them as they can those that handlers get from txn.clock. */
#ifndef PORTAL_KEYS_KEYGEN_H
#define PORTAL_KEYS_KEYGEN_H

#include <stdint.h>

struct arena;

enum {
	KEYGEN_RSA_BITS = 2048,
	KEYGEN_DAYS = 3652, /* the validity of the certificate */
};

/* Returns a new private key and a self-signed certificate as one PEM text. The certificate is for
 * verifiers that cannot use a bare key. This takes about 100 ms. */
char *keygen_rsa(struct arena *a, int64_t now_s);

#endif
