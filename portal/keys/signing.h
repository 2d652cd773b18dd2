/* Keys that sign tokens: RS256 (RFC 7518, 3.3), published as JSON Web Keys (RFC 7517).
 */
#ifndef PORTAL_KEYS_SIGNING_H
#define PORTAL_KEYS_SIGNING_H

#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct evp_pkey_st;
struct json;

struct signing_key {
	struct evp_pkey_st *key; /* NULL if there is no key */
	const char *kid;	 /* thumbprint of the public key (RFC 7638) */
	const char *header;	 /* the encoded JWT header of its tokens */
	const struct json *jwk;	 /* the public key, with its certificate */
};

/* Parses a PEM text from keygen_rsa into a key that lives as long as the arena. Returns false
 * unless the text has a usable RSA key and its certificate. */
bool signing_key_read(
	struct arena *a, const char *pem, size_t n, struct signing_key *ret) MUST_CHECK;

/* Returns a signed JSON Web Token with these claims. */
char *signing_token(struct arena *a, const struct signing_key *k, const struct json *claims);

/* Returns a token's claims, or NULL if this key has not signed it. Expiry is not checked. */
const struct json *signing_verify(struct arena *a, const struct signing_key *k, const char *token);

#endif
