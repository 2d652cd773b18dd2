/* The caller's subscription to the document that is called. A credential describes it as it was on
 * the day of issue, and the portal's live list has the changes since then. */
#ifndef GATEWAY_CORE_AUTH_SUBSCRIPTION_H
#define GATEWAY_CORE_AUTH_SUBSCRIPTION_H

#include "gateway/core/refusal.h"

struct decision;
struct token;

bool subscription_is_covered(const struct decision *d, const struct token *t);

/* Returns the refusal that a line "block:" has for the credential, or REFUSAL_NONE. */
enum refusal_id subscription_block_refusal(const struct decision *d, const struct token *t);

/* Returns whether the portal issued the request's bearer token during a block of this subscription
 * that has ended since. */
bool subscription_was_unblocked(const struct decision *d, const struct token *t);

/* Returns the current plan of d->token, or "" if it names no subscription. If the token calls the
 * document by another name, that name is recorded in the verdict. */
const char *subscription_resolve(struct decision *d);

#endif
