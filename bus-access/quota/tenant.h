/* Divides the quota store fairly among its tenants, which are namespaces. It does no I/O.
 *
 * A namespace may use up to half of the store, as long as a quarter of the store remains free. That
 * last quarter is reserved in equal parts for all namespaces. Requests are served round robin, one
 * per namespace.
 */
#ifndef BUS_ACCESS_QUOTA_TENANT_H
#define BUS_ACCESS_QUOTA_TENANT_H

#include <sys/queue.h>

#include "lib/base/span.h"
#include "lib/bus/serve.h"
#include "lib/bus/topology.h"

/* A log is the series of counter batches that the stream keeps for one API. */
struct tenant_log {
	struct tenant_log *next;
	uint32_t sizes[BUS_QUOTA_BATCHES]; /* of the batches, as a ring */
	size_t oldest;
	int64_t deleted_s; /* the Unix time since which its API is missing, or 0 */
	int64_t due_ms;	   /* the monotonic time at which retention.c looks for its API again */
	char subject[];
};

struct tenant {
	TAILQ_ENTRY(tenant) link;
	bool has_apis;	  /* or SharedGateways */
	bool is_checked;  /* has_apis is confirmed; otherwise upkeep.c lists the APIs again */
	bool is_migrated; /* no stream of an earlier release is left (upkeep.c) */
	int64_t due_ms;	  /* monotonic time of the next retry, or without APIs, of its retirement */
	struct tenant_log *logs; /* the sizes of each API's stored batches of counters */
	size_t stored_bytes;
	struct bus_request *first, *last; /* the queue of requests */
	size_t queued_bytes;
	char ns[];
};

struct tenants {
	TAILQ_HEAD(, tenant) all;
	size_t n;
	struct tenant *turn; /* the next one to be served; NULL means the first */
	size_t capacity_bytes;
	size_t stored_bytes;
	size_t queued_bytes;
};

void tenants_init(struct tenants *ts);
void tenants_release(struct tenants *ts);
struct tenant *tenants_find(const struct tenants *ts, struct span ns); /* NULL if unknown */
struct tenant *tenants_ensure(struct tenants *ts, struct span ns);
void tenants_remove(struct tenants *ts, struct tenant *t);

/* Records that a batch of n bytes was appended to the log of an API. */
void tenant_account(struct tenants *ts, struct tenant *t, const char *subject, size_t n);
void tenant_forget_log(struct tenants *ts, struct tenant *t, struct tenant_log *log);
void tenant_forget_logs(struct tenants *ts, struct tenant *t);

/* Reports whether the tenant may write n bytes. A batch that is no larger than the one it displaces
 * always fits. */
bool tenant_has_room(
	const struct tenants *ts, const struct tenant *t, const char *subject, size_t n);

/* Returns how near the store is to refusing writes, which it does from 1 on. */
double tenants_used_ratio(const struct tenants *ts);

/* Returns the log whose API was deleted first, among those whose removal makes room for this write.
 * Returns NULL if there is none. */
struct tenant_log *tenants_find_evictable(const struct tenants *ts, const struct tenant *writer,
	const char *subject, size_t n, struct tenant **ret_tenant);

/* Reports whether the namespace no longer needs users on the bus. It may still have logs. */
bool tenant_is_retired(const struct tenant *t, int64_t now_ms);

/* Queues the request and takes ownership of it. Returns false if the queue is full. */
bool tenant_enqueue(struct tenants *ts, struct tenant *t, struct bus_request *r);

/* Returns the oldest request of the next namespace in round-robin order, or NULL. The caller frees
 * it. */
struct bus_request *tenants_dequeue(struct tenants *ts, struct tenant **ret_tenant);

#endif
