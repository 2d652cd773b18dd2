/* Decides which API keys outlast a subscription that their owner ends, and revokes them later if
 * the live list can no longer refuse them at that document (ADR 161). */
#ifndef PORTAL_TOKEN_SPARED_H
#define PORTAL_TOKEN_SPARED_H

#include "lib/base/attr.h"
#include "portal/core/application.h"

struct txn;

/* Returns why no key can outlast the subscription, as a clause for its owner, or NULL. */
const char *sparing_obstacle(
	struct txn *t, const struct application *app, const struct subscription *s);

/* Returns whether the key covers an active subscription besides s. */
bool long_key_has_other_use(struct txn *t, const struct application *app, const struct long_key *k,
	const struct subscription *s);

/* Spares the subscription's keys that have another use, and revokes its other keys. There must be
 * no sparing_obstacle. Returns false if the handler must return (see txn.h). */
bool long_keys_spare_for(
	struct txn *t, struct application *app, const struct subscription *s) MUST_CHECK;

/* Revokes a batch of the keys that were spared at one of the entries (const struct entry *), and
 * writes their applications. Returns whether there was anything to do. */
bool spared_keys_revoke_at(struct txn *t, const struct vec *entries);

/* The background task that revokes the spared keys which a gateway would accept without a
 * subscription. It needs complete caches. */
void spared_keys_maintain(struct txn *t);

#endif
