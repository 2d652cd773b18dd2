/* gateway-quotas: exchanges the pod's counters with the bus (ledger.h).
 *
 * It has a connection only while the contract has a quota. It uses it only after a call, after a
 * write of another replica, and after a reconnect. */
#ifndef GATEWAY_USAGE_QUOTA_SYNC_H
#define GATEWAY_USAGE_QUOTA_SYNC_H

/* Runs until SIGTERM, which must be blocked, and saves once more. The bus login is in the folder of
 * `key_file`. Returns the exit status. */
int quotas_sync(const char *key_file);

#endif
