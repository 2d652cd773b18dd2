/* Verifies the HMAC of tokens: HS256, HS384 and HS512 (RFC 7518, 3.2).
 *
 * A shared key has its own type, and comes only from a file of credentials. A public key
 * (signature.h) therefore cannot be used as one, whatever a token's "alg" is.
 */
#ifndef GATEWAY_CORE_AUTH_JWT_SHARED_KEY_H
#define GATEWAY_CORE_AUTH_JWT_SHARED_KEY_H

#include <stdint.h>

#include "lib/base/span.h"

struct arena;

enum mac_alg {
	MAC_NONE,
	MAC_HS256,
	MAC_HS384,
	MAC_HS512,
	MAC_ALGS,
};

enum {
	SHARED_KEY_MIN_BYTES = 32,
};

/* Identifies a key by its bytes. Unlike a pointer, it stays valid when the key is reloaded. */
struct key_digest {
	uint64_t words[2];
};

struct shared_key; /* belongs to one thread */

/* Accepts the names of JWS, such as "HS256", and those of XML signatures. Returns MAC_NONE for any
 * other name. Names are case-sensitive. */
enum mac_alg mac_alg_parse(const char *name);

/* Copies the bytes. The key is released with the arena. */
struct shared_key *shared_key_new(struct arena *a, struct span bytes);

struct key_digest shared_key_digest(const struct shared_key *key);
bool shared_key_has_digest(const struct shared_key *key, struct key_digest digest);

/* Returns whether `mac` is the whole HMAC of the bytes. The comparison takes constant time. */
bool shared_key_verify(
	struct shared_key *key, enum mac_alg alg, struct span bytes, struct span mac);

#endif
