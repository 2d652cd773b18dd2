/* Checks the subscriptions to a deleted API when its documents run again. The title is all that
 * identifies such a document, and an API without a document has its name as its title. So the new
 * API may be another one, for other people. */
#ifndef PORTAL_IDENTITY_RETURNING_H
#define PORTAL_IDENTITY_RETURNING_H

struct api_identity;
struct txn;

/* Puts some subscriptions on hold whose owners may not see the new API, or that need an approval
 * which the former API did not ask for. Returns whether there was anything to do. The identity must
 * not be stored until there is not, because that ends the review. */
bool returning_review(struct txn *t, const struct api_identity *api);

#endif
