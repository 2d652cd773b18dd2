/* The store of quotas: one stream for all namespaces, which only bus-access reads and writes.
 *
 * A gateway sends ordinary JetStream requests, as if it had its own stream. NATS inserts the
 * gateway's namespace into the subject, so a gateway cannot reach the quotas of another namespace:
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
	struct kube_ops kube;
	const char *store_dir; /* the server's volume */
	int replicas;
	unsigned int session;	    /* the connection in which the stream was last ensured */
	int64_t sequence;	    /* the last message that is counted in the tenants' sizes */
	size_t credit_bytes;	    /* how much may be written before sizes are read again */
	int64_t retry_ms;	    /* monotonic */
	int64_t retention_retry_ms; /* monotonic */
};

/* ---- accounts.c ---- */

const char *quotas_text(const struct access *x); /* the server configuration for these accounts */

/* Connects to the account in which an earlier release stored the namespace's quotas. */
struct bus *quotas_connect_earlier(
	const struct access *x, const char *ns, struct err *err) MUST_CHECK;

/* ---- requests.c ---- */

bool quotas_open(struct quota_store *s, const struct options *o, struct err *err) MUST_CHECK;

/* Serves gateways until the monotonic time until_ms. Returns false if the stream is unavailable. */
bool quotas_serve(struct quota_store *s, int64_t until_ms);

/* Maps a gateway's subject "quotas.API" to the stream's subject. Returns NULL if it is
 * malformed. */
const char *quotas_subject(struct arena *a, const char *ns, const char *subject);

/* ---- retention.c ---- */

/* Records whether the log's API exists, and purges and frees a log that has expired. */
bool retention_check(struct quota_store *s, struct tenant *t, struct tenant_log *log,
	struct err *err) MUST_CHECK;

/* Schedules that check for the logs that a watch event of this API can affect. */
void retention_note_event(struct tenant *t, const char *api, bool is_deleted);

/* Purges the logs of deleted APIs until the tenant can write n bytes, or until none is left. */
bool retention_make_room(struct quota_store *s, const struct tenant *writer, const char *subject,
	size_t n, struct err *err) MUST_CHECK;

/* ---- upkeep.c ---- */

/* Migrates the streams of earlier releases and purges expired logs, at most until
 * until_ms. The server must have loaded the accounts of x. */
void quotas_reconcile(struct quota_store *s, const struct access *x, int64_t until_ms);

#endif
