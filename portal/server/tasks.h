/* Background tasks that maintain the portal's certificates, announce the portal to gateways, and
 * read its credentials for the message bus. Each runs as a transaction, like a request, so any
 * replica may run it. */
#ifndef PORTAL_SERVER_TASKS_H
#define PORTAL_SERVER_TASKS_H

#include "portal/core/portal.h"

struct txn;

/* The portal has two certificates, each in a Secret of its namespace (tls.crt, tls.key). TLS_SECRET
 * is for the public URL, and is generated unless the administrator provides it. Gateways reach the
 * portal by its Service name and trust only the second certificate, which is always generated.
 * Replacing the public certificate therefore does not affect them. */
#define TLS_SECRET PORTAL_TLS_SECRET
#define GATEWAYS_TLS_SECRET "wso2apim-gateways-tls"
void task_ensure_certificates(struct txn *t);

/* Returns a PEM entry of one of these Secrets, or NULL if it is missing. */
const char *task_tls_entry(struct txn *t, const char *secret, const char *key);

/* task_announce publishes the portal's issuer, keys and certificate in the ConfigMap ANNOUNCEMENT
 * of the operator's namespace. It also writes the certificate to CA_CONFIG_MAP in the portal's
 * namespace, for a BackendTLSPolicy. */
#define CA_CONFIG_MAP "wso2apim-ca"
#define ANNOUNCEMENT "portal"
void task_announce(struct txn *t);

/* Reads the portal's Secret for the message bus. Afterwards task_bus_entry returns its entries, or
 * NULL for a missing one. */
void task_read_bus_secret(struct txn *t);
const char *task_bus_entry(struct txn *t, const char *key);

#endif
