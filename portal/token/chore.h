/* What the token service sees to by itself. */
#ifndef PORTAL_TOKEN_CHORE_H
#define PORTAL_TOKEN_CHORE_H

struct txn;

/* At start and every minute: makes the objects that tokens need, so that no client waits for them,
 * and rotates the keys when it is time. */
void token_chore(struct txn *t);

#endif
