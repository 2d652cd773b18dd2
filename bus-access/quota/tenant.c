#include "bus-access/quota/tenant.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/str.h"
#include "lib/bus/topology.h"

enum {
	/* Added once to the size of each API's log, for the subjects and headers of its messages.
	 * This also limits the number of logs that a namespace can create. */
	LOG_OVERHEAD_BYTES = 256 * BUS_QUOTA_BATCHES,
	TENANT_QUEUE_BYTES = 2 * 1024 * 1024,
	QUEUE_BYTES = 16 * 1024 * 1024,
};

void tenants_init(struct tenants *ts)
{
	*ts = (struct tenants){ 0 };
	TAILQ_INIT(&ts->all);
}

void tenants_release(struct tenants *ts)
{
	for (struct tenant *t = TAILQ_FIRST(&ts->all), *next; t; t = next) {
		next = TAILQ_NEXT(t, link);
		tenants_remove(ts, t);
	}
}

struct tenant *tenants_find(const struct tenants *ts, struct span ns)
{
	struct tenant *t = TAILQ_FIRST(&ts->all);

	while (t && !span_is(ns, t->ns))
		t = TAILQ_NEXT(t, link);
	return t;
}

struct tenant *tenants_ensure(struct tenants *ts, struct span ns)
{
	struct tenant *t = tenants_find(ts, ns);

	if (t)
		return t;
	t = calloc(1, sizeof(*t) + ns.n + 1);
	if (!t)
		abort();
	memcpy(t->ns, ns.at, ns.n);
	TAILQ_INSERT_TAIL(&ts->all, t, link);
	ts->n++;
	return t;
}

static struct bus_request *tenant_dequeue(struct tenants *ts, struct tenant *t)
{
	struct bus_request *r = t->first;

	t->first = r->next;
	t->queued_bytes -= r->bytes;
	ts->queued_bytes -= r->bytes;
	return r;
}

void tenants_remove(struct tenants *ts, struct tenant *t)
{
	while (t->first)
		free(tenant_dequeue(ts, t));
	tenant_forget_logs(ts, t);
	TAILQ_REMOVE(&ts->all, t, link);
	ts->n--;
	ts->turn = NULL;
	free(t);
}

/* ---- storage limits ---- */

static struct tenant_log *log_find(const struct tenant *t, const char *subject)
{
	struct tenant_log *log = t->logs;

	while (log && !str_eq(log->subject, subject))
		log = log->next;
	return log;
}

void tenant_account(struct tenants *ts, struct tenant *t, const char *subject, size_t n)
{
	struct tenant_log *log = log_find(t, subject);

	/* Take the tenant out of the total, and add it again below with its new size. */
	ts->stored_bytes -= t->stored_bytes;
	if (!log) {
		log = calloc(1, sizeof(*log) + strlen(subject) + 1);
		if (!log)
			abort();
		memcpy(log->subject, subject, strlen(subject) + 1);
		log->next = t->logs;
		t->logs = log;
		t->stored_bytes += LOG_OVERHEAD_BYTES;
	}
	/* The new batch replaces the oldest one in the ring. */
	t->stored_bytes = t->stored_bytes + n - log->sizes[log->oldest];
	ts->stored_bytes += t->stored_bytes;
	log->sizes[log->oldest] = (uint32_t)n;
	log->oldest = (log->oldest + 1) % BUS_QUOTA_BATCHES;
}

static size_t log_bytes(const struct tenant_log *log)
{
	size_t bytes = LOG_OVERHEAD_BYTES;

	for (size_t i = 0; i < BUS_QUOTA_BATCHES; i++)
		bytes += log->sizes[i];
	return bytes;
}

void tenant_forget_log(struct tenants *ts, struct tenant *t, struct tenant_log *log)
{
	const size_t bytes = log_bytes(log);
	struct tenant_log **link = &t->logs;

	t->stored_bytes -= bytes;
	ts->stored_bytes -= bytes;
	while (*link != log)
		link = &(*link)->next;
	*link = log->next;
	free(log);
}

void tenant_forget_logs(struct tenants *ts, struct tenant *t)
{
	while (t->logs)
		tenant_forget_log(ts, t, t->logs);
}

static size_t write_growth(const struct tenant *t, const char *subject, size_t n)
{
	const struct tenant_log *log = log_find(t, subject);

	if (!log)
		return n + LOG_OVERHEAD_BYTES;
	return n > log->sizes[log->oldest] ? n - log->sizes[log->oldest] : 0;
}

/* A write that does not grow its log always fits. A quarter of the capacity is reserved in equal
 * shares for all tenants. Beyond its share, a tenant may use up to half of the capacity, as long as
 * the store is at most three quarters full. */
bool tenant_has_room(
	const struct tenants *ts, const struct tenant *t, const char *subject, size_t n)
{
	const size_t quarter = ts->capacity_bytes / 4;
	const size_t growth = write_growth(t, subject, n);

	if (growth == 0)
		return true;
	if (t->stored_bytes + growth <= quarter / ts->n)
		return ts->stored_bytes + growth <= ts->capacity_bytes;
	return t->stored_bytes + growth <= 2 * quarter && ts->stored_bytes + growth <= 3 * quarter;
}

double tenants_used_ratio(const struct tenants *ts)
{
	const double quarter = (double)ts->capacity_bytes / 4;
	double total = 0, largest = 0;

	for (const struct tenant *t = TAILQ_FIRST(&ts->all); t; t = TAILQ_NEXT(t, link)) {
		double bytes = 0;

		/* The logs of deleted APIs give way to any write, so they do not count. */
		for (const struct tenant_log *log = t->logs; log; log = log->next)
			bytes += log->deleted_s == 0 ? (double)log_bytes(log) : 0;
		total += bytes;
		largest = bytes > largest ? bytes : largest;
	}
	return total / 3 > largest / 2 ? total / (3 * quarter) : largest / (2 * quarter);
}

struct tenant_log *tenants_find_evictable(const struct tenants *ts, const struct tenant *writer,
	const char *subject, size_t n, struct tenant **ret_tenant)
{
	const bool is_at_own_limit =
		writer->stored_bytes + write_growth(writer, subject, n) > ts->capacity_bytes / 2;
	struct tenant_log *oldest = NULL;

	for (struct tenant *t = TAILQ_FIRST(&ts->all); t; t = TAILQ_NEXT(t, link)) {
		if (is_at_own_limit && t != writer)
			continue;
		for (struct tenant_log *log = t->logs; log; log = log->next) {
			if (log->deleted_s == 0 || str_eq(log->subject, subject) ||
				(oldest && oldest->deleted_s < log->deleted_s))
				continue;
			oldest = log;
			*ret_tenant = t;
		}
	}
	return oldest;
}

bool tenant_is_retired(const struct tenant *t, int64_t now_ms)
{
	return t->is_checked && !t->has_apis && t->due_ms <= now_ms;
}

/* ---- request queues ---- */

bool tenant_enqueue(struct tenants *ts, struct tenant *t, struct bus_request *r)
{
	/* Each namespace can queue one request, whatever the others have queued. */
	if (t->first && (t->queued_bytes > TENANT_QUEUE_BYTES || ts->queued_bytes > QUEUE_BYTES))
		return false;
	if (t->first)
		t->last->next = r;
	else
		t->first = r;
	t->last = r;
	t->queued_bytes += r->bytes;
	ts->queued_bytes += r->bytes;
	return true;
}

struct bus_request *tenants_dequeue(struct tenants *ts, struct tenant **ret_tenant)
{
	/* Serve the tenants round robin. */
	while (ts->queued_bytes > 0) {
		struct tenant *t = ts->turn ? ts->turn : TAILQ_FIRST(&ts->all);

		ts->turn = TAILQ_NEXT(t, link);
		if (t->first) {
			*ret_tenant = t;
			return tenant_dequeue(ts, t);
		}
	}
	return NULL;
}
