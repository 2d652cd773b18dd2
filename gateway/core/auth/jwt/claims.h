/* Provides a token's claims as text, for rate limits and for headers to the backend. The claims are
 * extracted once and cached with the token, so later requests parse no JSON.
 *
 * The elements of a list are joined with commas. A value that is not a string is written as JSON,
 * and so is an element that contains a comma or a quote. A caller with a password or an issued API
 * key has only the claim `sub`. */
#ifndef GATEWAY_CORE_AUTH_JWT_CLAIMS_H
#define GATEWAY_CORE_AUTH_JWT_CLAIMS_H

#include "gateway/core/auth/jwt/token.h"

struct loader;

/* Finds a claim by its name, or else by a path such as "realm_access.roles", whose steps may
 * contain dots themselves. Returns NULL if it is absent. The optional *ret_is_hidden is set if the
 * token may contain the claim where a path cannot reach it, such as inside a list. */
const struct json *claim_find(const struct json *claims, const char *name, bool *ret_is_hidden);

/* Adds the name to one of the contract's lists of claims. */
bool claims_register(struct loader *l, struct contract_words *names, const char *name) MUST_CHECK;

/* Fills t->claims from t->payload. */
void claims_select(struct arena *a, const struct contract *c, struct token *t);

/* Returns the claim's text, which points into t. It is empty if t is NULL, or if the claim is
 * absent, null or empty. */
struct span claim_text(const struct token *t, const char *name);

#endif
