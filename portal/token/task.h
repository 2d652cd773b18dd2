/* The background task of the token service. */
#ifndef PORTAL_TOKEN_TASK_H
#define PORTAL_TOKEN_TASK_H

struct txn;

/* Creates the objects that tokens need, so that no client has to wait for them, and rotates the
 * signing keys when they are due. */
void token_maintain_keys(struct txn *t);

#endif
