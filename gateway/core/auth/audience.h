/* Decides whether a key manager's token is meant for this gateway, and advises the log when a
 * Security without `audience` refuses a token. issuer_accepts_audience has the rule for JWTs. */
#ifndef GATEWAY_CORE_AUTH_AUDIENCE_H
#define GATEWAY_CORE_AUTH_AUDIENCE_H

#include <stddef.h>

struct decision;
struct token;

/* Returns whether the Oauth Security of this scheme accepts the token's audience. Refuses the
 * request otherwise. */
bool audience_check_opaque(struct decision *d, size_t scheme, const struct token *t);

/* Refuses a token whose audience a Security without `audience` does not expect, and tells the log
 * how to accept such tokens. Always returns false. */
bool audience_refuse_unexpected(struct decision *d, const struct token *t);

#endif
