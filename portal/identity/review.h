/* Checks the provisional subscriptions of imports against the APIs that these have joined. */
#ifndef PORTAL_IDENTITY_REVIEW_H
#define PORTAL_IDENTITY_REVIEW_H

#include <stdbool.h>

struct txn;

/* Reviews the subscriptions of some applications. A subscription that the API would have refused is
 * put on hold, and its credentials are revoked. Returns whether there was anything to do. */
bool review_advance(struct txn *t);

#endif
