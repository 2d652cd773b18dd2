/* Moves the quota counters of release 0.2.0 into the shared stream, and finds the namespaces and
 * logs that have no APIs left. A tenant is a namespace, and a log is the series of counter
 * batches of one API. */
#include "bus-access/quota/quota.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/admin.h"
#include "lib/bus/topology.h"
#include "lib/svc/log.h"

enum {
	RETRY_MS = 2000,
	RETENTION_RETRY_MS = 60 * 1000,
	/* A tenant outlives its last API by this time, so that the pods can publish their last
	 * usage. */
	LINGER_MS = 10 * 60 * 1000,
};

static bool log_read(struct bus *b, struct arena *a, const char *subject, struct vec *ret,
	int64_t *ret_last, struct err *err)
{
	*ret_last = 0;
	for (bool has_more = true; has_more;) {
		const struct bus_range range = bus_quota_range(subject, *ret_last);

		if (!bus_read(b, a, &range, ret, &has_more, err))
			return false;
		if (ret->n > 0)
			*ret_last = ((const struct bus_record *)ret->at[ret->n - 1])->sequence;
	}
	return true;
}

/* Copies the batches that the destination lacks. No gateway writes either log meanwhile, so any
 * replica can resume an interrupted copy. */
static bool log_copy(struct bus *from, const char *from_subject, struct bus *to,
	const char *to_subject, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct vec batches = { 0 }, copied = { 0 };
	struct bus_record r = { .subject = to_subject, .is_binary = true };
	int64_t ignored;

	if (!log_read(from, a, from_subject, &batches, &ignored, err) ||
		!log_read(to, a, to_subject, &copied, &r.sequence, err))
		return false;
	for (size_t i = copied.n; i < batches.n; i++) {
		const struct bus_record *batch = batches.at[i];

		r.text = batch->text;
		r.n = batch->n;
		if (!bus_write_one(to, &r, err))
			return false;
	}
	return true;
}

/* Takes one step of the migration from release 0.2.0, which had a stream per namespace: moves one
 * API's log, or deletes the empty stream. */
static bool tenant_migrate(
	struct quota_store *s, const struct access *x, struct tenant *t, struct err *err)
{
	AUTO(bus_auto) struct bus *earlier = quotas_connect_earlier(x, t->ns, err);
	const char *from, *to;

	if (!earlier || !bus_any_subject(earlier, x->arena, BUS_STREAM_QUOTAS, &from, err))
		return false;
	if (!from) {
		t->is_migrated = bus_delete_stream(earlier, BUS_STREAM_QUOTAS, err);
		return t->is_migrated;
	}
	to = quotas_subject(x->arena, t->ns, from);
	s->credit_bytes = 0;
	return (!to || log_copy(earlier, from, s->bus, to, err)) &&
	       bus_purge(earlier, BUS_STREAM_QUOTAS, from, err);
}

/* Schedules the retirement of a namespace without APIs, unless the pods of a SharedGateway still
 * need its users. */
static bool tenant_check(const struct access *x, struct tenant *t, struct err *err)
{
	struct kube_query query = { .kind = KIND_API, .ns = t->ns, .limit = 1 };
	struct vec found = { 0 };

	if (!x->kube.list(x->kube.self, x->arena, &query, &found, err))
		return false;
	if (found.n == 0) {
		query.kind = KIND_SHARED_GATEWAY;
		if (!x->kube.list(x->kube.self, x->arena, &query, &found, err) &&
			err->code != ERR_NOT_FOUND)
			return false;
	}
	t->has_apis = found.n > 0;
	if (!t->has_apis)
		t->due_ms = monotonic_ms() + LINGER_MS;
	t->is_checked = true;
	return true;
}

static bool tenant_reconcile(
	struct quota_store *s, struct access x, struct tenant *t, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	x.arena = a;
	t->is_migrated = t->is_migrated || !store_has_earlier_quotas(&x, t->ns);
	if (!t->is_migrated)
		return tenant_migrate(s, &x, t, err);
	return t->is_checked || tenant_check(&x, t, err);
}

static void failure_log(const struct tenant *t, const struct err *err)
{
	log_error("cannot reconcile the stream of quotas, requeued", kv_str("namespace", t->ns),
		kv_str("err", err->msg));
}

/* After a failure, all logs wait, because each request to an unreachable API server would delay the
 * gateways' writes. */
static void logs_check(struct quota_store *s, struct tenant *t, int64_t until_ms)
{
	struct err err;

	for (struct tenant_log *log = t->logs, *next; log; log = next) {
		const int64_t now_ms = monotonic_ms();

		if (now_ms >= until_ms || now_ms < s->retention_retry_ms)
			return;
		next = log->next;
		if (log->due_ms <= now_ms && !retention_check(s, t, log, &err)) {
			s->retention_retry_ms = monotonic_ms() + RETENTION_RETRY_MS;
			failure_log(t, &err);
		}
	}
}

void quotas_reconcile(struct quota_store *s, const struct access *x, int64_t until_ms)
{
	struct tenant *t = TAILQ_FIRST(&s->tenants.all);
	int64_t now_ms = monotonic_ms();
	struct err err;

	while (t && now_ms < until_ms) {
		struct tenant *next = TAILQ_NEXT(t, link);
		const bool is_due = t->due_ms <= now_ms;

		if (is_due && !(t->is_migrated && t->is_checked)) {
			if (!tenant_reconcile(s, *x, t, &err)) {
				t->due_ms = monotonic_ms() + RETRY_MS;
				failure_log(t, &err);
			}
			now_ms = monotonic_ms();
			continue;
		}
		logs_check(s, t, until_ms);
		if (tenant_is_retired(t, now_ms) && !t->logs)
			tenants_remove(&s->tenants, t);
		t = next;
	}
}
