/* Checks the provisional subscriptions of imports against the APIs that these have joined. */
#ifndef PORTAL_IDENTITY_REVIEW_H
#define PORTAL_IDENTITY_REVIEW_H

#include "portal/core/txn.h"

struct application;
struct subscription;

/* Describes an application's owner as a subscriber, with the groups that the portal knows without a
 * session. */
struct caller review_owner(struct txn *t, const struct application *app);

/* Makes an active subscription wait for a publisher, who sees the reason. Revoke its credentials
 * first. */
void review_hold(
	struct txn *t, const struct application *app, struct subscription *s, const char *reason);

/* Reviews the subscriptions of some applications. A subscription that the API would have refused is
 * put on hold, and its credentials are revoked. Returns whether there was anything to do. */
bool review_advance(struct txn *t);

#endif
