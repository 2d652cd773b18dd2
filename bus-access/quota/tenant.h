/* The namespaces that share the store of quotas, and the part of it that each may use. No I/O.
 *
 * Space: a namespace may grow to half of the store, while a quarter of the store is free. That
 * last quarter is divided equally, so no namespace can take another's part of it.
 * Time: namespaces take turns, one request each.
 */
#ifndef BUS_ACCESS_QUOTA_TENANT_H
#define BUS_ACCESS_QUOTA_TENANT_H

#include <sys/queue.h>

#include "lib/base/span.h"
#include "lib/bus/serve.h"

struct tenant {
	TAILQ_ENTRY(tenant) link;
	bool has_apis;
	bool is_checked;  /* has_apis is certain, and without APIs the logs are purged */
	bool is_migrated; /* it has no stream of its own (upkeep.c) */
	int64_t due_ms;	  /* monotonic: of a retry, or without APIs of its removal */
	struct tenant_log *logs;
	size_t stored_bytes;
	struct bus_request *first, *last;
	size_t queued_bytes;
	char ns[];
};

struct tenants {
	TAILQ_HEAD(, tenant) all;
	size_t n;
	struct tenant *turn; /* NULL: the first */
	size_t capacity_bytes;
	size_t stored_bytes;
	size_t queued_bytes;
};

void tenants_init(struct tenants *ts);
void tenants_release(struct tenants *ts);
struct tenant *tenants_find(const struct tenants *ts, struct span ns); /* NULL: unknown */
struct tenant *tenants_ensure(struct tenants *ts, struct span ns);
void tenants_remove(struct tenants *ts, struct tenant *t);

/* A batch of n bytes was appended to the log of an API. */
void tenant_account(struct tenants *ts, struct tenant *t, const char *subject, size_t n);
void tenant_forget_logs(struct tenants *ts, struct tenant *t);

/* Always true for a batch that is no larger than the one that it displaces. */
bool tenant_has_room(
	const struct tenants *ts, const struct tenant *t, const char *subject, size_t n);

/* Takes the request, unless the queue is full. */
bool tenant_enqueue(struct tenants *ts, struct tenant *t, struct bus_request *r);

/* The oldest request of the next namespace that has one, or NULL. The caller frees it. */
struct bus_request *tenants_dequeue(struct tenants *ts, struct tenant **ret_tenant);

#endif
