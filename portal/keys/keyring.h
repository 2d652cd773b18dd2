/* The keyring holds the portal's cryptographic keys. It is stored in the Secret KEYRING_SECRET of
 * the portal's namespace.
 *
 * It has a random master secret, from which all other secrets are derived, and the keys that sign
 * tokens. The first replica that needs the Secret creates it, and concurrent attempts conflict.
 * Keys are parsed once and kept in memory as long as the Secret does not change.
 */
#ifndef PORTAL_KEYS_KEYRING_H
#define PORTAL_KEYS_KEYRING_H

#include <stdint.h>

#include "portal/keys/signing.h"

struct txn;

#define KEYRING_SECRET "wso2apim-keys"

enum {
	KEYRING_MASTER_BYTES = 32,
	/* A key spends this long in each of the roles next, current and previous. */
	KEYRING_ROTATION_S = 90 * 24 * 3600,
};

/* The keys of all roles are published, so that verifiers know a key long before the first token
 * that it signs, and until the last one has expired. */
enum keyring_role {
	KEYRING_CURRENT,  /* signs access tokens */
	KEYRING_NEXT,	  /* becomes current at the next rotation */
	KEYRING_PREVIOUS, /* was current until the last rotation, if there was one */
	KEYRING_API_KEYS, /* never rotates, because API keys may be valid for years */
	KEYRING_ROLES,
};

struct keyring {
	unsigned char master[KEYRING_MASTER_BYTES];
	struct signing_key keys[KEYRING_ROLES];
	int64_t rotated_s; /* when the current key began to sign */
	const char *jwks;  /* the public keys as a JWK Set (RFC 7517, 5) */
};

/* Returns the keyring, which is valid until the handler returns. Returns NULL if the Secret has to
 * be read first, or if it is damaged, in which case an error response is set. */
const struct keyring *keyring_get(struct txn *t);

/* Creates the Secret if it is missing, and rotates the keys when they are due. The write conflicts
 * if another replica was faster. */
void keyring_maintain(struct txn *t);

#endif
