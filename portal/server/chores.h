/* What the portal sees to by itself: its certificate, how gateways trust it, its account on the
 * message bus. Each is a transaction like a request, so that any replica may do it.
 */
#ifndef PORTAL_SERVER_CHORES_H
#define PORTAL_SERVER_CHORES_H

#include "portal/core/portal.h"

struct txn;

/* Two certificates, each in a Secret of the portal's namespace (tls.crt, tls.key). That of
 * TLS_SECRET is for people: their own, or made here. Gateways reach the portal by its name in the
 * cluster, and trust the other one alone, which is always made here: a new certificate for people
 * changes nothing for them. */
#define TLS_SECRET PORTAL_TLS_SECRET
#define GATEWAYS_TLS_SECRET "wso2apim-gateways-tls"
void chore_tls(struct txn *t);

/* A PEM text that chore_tls found or made; NULL: the Secret has none. */
const char *chore_tls_entry(struct txn *t, const char *secret, const char *key);

/* ConfigMap ANNOUNCEMENT of the operator's namespace. CA_CONFIG_MAP has the same certificate in
 * the portal's, for a BackendTLSPolicy. */
#define CA_CONFIG_MAP "wso2apim-ca"
#define ANNOUNCEMENT "portal"
void chore_announce(struct txn *t);

/* Reads our Secret for the message bus: chore_bus_entry has its entries then, or NULL. */
void chore_bus(struct txn *t);
const char *chore_bus_entry(struct txn *t, const char *key);

#endif
