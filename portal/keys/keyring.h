/* The secrets of the installation: Secret KEYRING_SECRET in the portal's namespace.
 *
 * It has a random master secret, from which all other secrets are derived, and the keys that sign
 * tokens. Whichever replica needs it first makes it, by a write that succeeds for one of them only.
 * Keys are parsed once and kept in memory as long as the Secret does not change.
 */
#ifndef PORTAL_KEYS_KEYRING_H
#define PORTAL_KEYS_KEYRING_H

#include <stdbool.h>
#include <stdint.h>

#include "portal/keys/signing.h"

struct txn;

#define KEYRING_SECRET "wso2apim-keys"

enum {
	KEYRING_MASTER_BYTES = 32,
	KEYRING_ROTATION_S = 90 * 24 * 3600, /* how long a key signs, and is published before it
						does, and afterwards */
};

/* All are published, so that verifiers know a key long before the first token that it signs, and
 * until the last one has expired. */
enum keyring_role {
	KEYRING_CURRENT,  /* signs access tokens */
	KEYRING_NEXT,	  /* will */
	KEYRING_PREVIOUS, /* did; there is none before the first rotation */
	KEYRING_API_KEYS, /* signs API keys, which may be valid for years: it stays */
	KEYRING_ROLES,
};

struct keyring {
	unsigned char master[KEYRING_MASTER_BYTES];
	struct signing_key keys[KEYRING_ROLES];
	int64_t rotated_s; /* when the current key began to sign */
	const char *jwks;  /* the document that publishes them (RFC 7517, 5) */
};

/* Valid until the handler returns. NULL: return at once; the Secret has to be read first, or it is
 * damaged, and the response is set. */
const struct keyring *keyring_get(struct txn *t);

/* A txn_fn to be run now and then: makes the Secret if it is missing, and rotates the keys when it
 * is time. Its write fails if another replica was first. */
void keyring_keep(struct txn *t);

#endif
