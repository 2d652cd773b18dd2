/* Logs each change in the portal. Unlike events, these lines need no bus, and last as long as the
 * cluster keeps its logs. */
#ifndef PORTAL_SERVER_AUDIT_H
#define PORTAL_SERVER_AUDIT_H

struct txn;

/* Logs the events of a finished transaction, or else a user's request that changed something. */
void audit_log(const struct txn *t);

#endif
