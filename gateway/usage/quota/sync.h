/* The process gateway-quotas, which exchanges the pod's counters with the bus (ledger.h).
 *
 * It is connected only while an API has a quota, and uses the connection only after a call, a
 * write by another replica, or a reconnect.
 */
#ifndef GATEWAY_USAGE_QUOTA_SYNC_H
#define GATEWAY_USAGE_QUOTA_SYNC_H

/* Runs until SIGTERM, which must be blocked, and saves once more. The bus login is in the folder of
 * `key_file`. Returns the exit status. */
int quotas_sync(const char *key_file);

#endif
