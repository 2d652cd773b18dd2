/* An orphan is a client whose application is gone without a record of its deletion, because the
 * portal was down or a restore has forgotten it. Only usage reveals such a client. The live list
 * then suspends it for as long as its application is absent.
 */
#ifndef PORTAL_TOKEN_REVOCATION_ORPHANS_H
#define PORTAL_TOKEN_REVOCATION_ORPHANS_H

#include "lib/base/vec.h"

struct txn;

#define ORPHANS_CONFIG_MAP "portal-orphans"

enum {
	ORPHANS_MAX = 1000, /* any namespace can report false usage */
};

/* Suspends those of the distinct application ids (const char *) that the API server does not have,
 * as far as there is room. The others are in the portal's cache afterwards. This is the body of a
 * handler (see txn.h). */
void orphans_suspend(struct txn *t, const struct vec *applications);

/* Returns the application ids (const char *) of the suspended orphans. */
struct vec orphans_all(struct txn *t);

#endif
