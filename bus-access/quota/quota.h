/* The store of quotas: one stream for all namespaces, which only bus-access reads and writes.
 *
 * A gateway sends JetStream requests for a stream of its own. Its account imports them under
 * subjects that have its namespace, which it cannot choose:
 *
 *   a gateway sends to          bus-access receives          the stream has
 *   quotas.API                  store.NAMESPACE.quotas.API   quotas.NAMESPACE.API
 *   $JS.API.DIRECT.GET.QUOTAS   store.NAMESPACE.read
 */
#ifndef BUS_ACCESS_QUOTA_QUOTA_H
#define BUS_ACCESS_QUOTA_QUOTA_H

#include "bus-access/access.h"
#include "bus-access/quota/tenant.h"

/* As in deploy/bus/nats.conf. */
#define QUOTA_ACCOUNT "QUOTAS"
#define QUOTA_USER "quota-store"
#define QUOTA_REQUEST_PREFIX "store."

struct quota_store {
	struct tenants tenants;
	struct bus *bus;
	int replicas;
	unsigned int session; /* in which the stream was last ensured */
	int64_t sequence;     /* up to which the tenants have accounted for the stream */
	size_t credit_bytes;  /* may be written before the stream is read again */
	int64_t retry_ms;     /* monotonic */
};

/* ---- accounts.c ---- */

const char *quotas_text(const struct access *x); /* the accounts of namespaces, for the server */

/* To the account with the stream that an earlier release made for the namespace. */
struct bus *quotas_connect_earlier(
	const struct access *x, const char *ns, struct err *err) MUST_CHECK;

/* ---- requests.c ---- */

bool quotas_open(struct quota_store *s, const struct options *o, struct err *err) MUST_CHECK;

/* Serves gateways until that monotonic time. False if the stream is out of reach. */
bool quotas_serve(struct quota_store *s, int64_t until_ms);

/* The subject in the stream for a gateway's "quotas.API"; NULL if it has another form. */
const char *quotas_subject(struct arena *a, const char *ns, const char *subject);

/* ---- upkeep.c ---- */

/* Until that time: moves the streams of earlier releases, and purges namespaces without APIs.
 * The server has loaded the accounts of x. */
void quotas_reconcile(struct quota_store *s, const struct access *x, int64_t until_ms);

#endif
