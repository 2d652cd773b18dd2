/* Keys that sign tokens: RS256 (RFC 7518, 3.3), published as JSON Web Keys (RFC 7517).
 */
#ifndef PORTAL_KEYS_SIGNING_H
#define PORTAL_KEYS_SIGNING_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct evp_pkey_st;
struct json;

struct signing_key {
	struct evp_pkey_st *key; /* NULL: there is none */
	const char *kid;	 /* thumbprint of the public key (RFC 7638) */
	const char *header;	 /* of its tokens, encoded */
	const struct json *jwk;	 /* the public key, with its certificate */
};

/* From a text of keygen_rsa; lives as long as the arena. False: it has no usable RSA key with its
 * certificate. */
bool signing_key_read(
	struct arena *a, const char *pem, size_t n, struct signing_key *ret) MUST_CHECK;

/* A signed JSON Web Token. */
char *signing_token(struct arena *a, const struct signing_key *k, const struct json *claims);

/* The claims of a token that this key has signed; NULL: it has not. The time is not looked at. */
const struct json *signing_verify(struct arena *a, const struct signing_key *k, const char *token);

#endif
