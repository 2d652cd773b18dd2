/* New RSA keys. The one place of the portal's handlers where chance does not come from txn.clock:
 * OpenSSL draws its own.
 */
#ifndef PORTAL_KEYS_KEYGEN_H
#define PORTAL_KEYS_KEYGEN_H

#include <stdint.h>

struct arena;

enum {
	KEYGEN_RSA_BITS = 2048,
	KEYGEN_DAYS = 3652, /* of the certificate */
};

/* A private key and a certificate that it signed itself, both PEM in one text: for verifiers that
 * are configured with certificates. Takes about 100 ms. */
char *keygen_rsa(struct arena *a, int64_t now_s);

#endif
