/* Serves the gateways' requests to read and write quota counters. A tenant is a namespace, and may
 * use a limited part of the stream.
 *
 * Requests are served one at a time. This costs little, because NATS syncs each write to disk, and
 * it keeps quota writes from piling up in front of the operator's own messages.
 */
#include "bus-access/quota/quota.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/bus/admin.h"
#include "lib/bus/topology.h"
#include "lib/svc/log.h"
#include "lib/svc/options.h"

enum {
	MIB = 1024 * 1024,
	MAX_STORE_MIB = 1024 * 1024,
	/* Up to three replicas of bus-access write to the stream, so each must read it to learn how
	 * much space the tenants use. A replica reads again after writing this many bytes or
	 * messages (its credit), which bounds how far a tenant can exceed its limit. */
	CREDIT_BYTES = 64 * 1024,
	CREDIT_WRITES = 32,
	MAX_RECEIVED = 4096, /* the most requests to receive before serving one */
	RETRY_MS = 1000,
};

bool quotas_open(struct quota_store *s, const struct options *o, struct err *err)
{
	const struct bus_options options = { .url = o->nats_url,
		.user = QUOTA_USER,
		.password = o->nats_password,
		.name = BUS_ACCESS,
		.subject = QUOTA_REQUEST_PREFIX ">",
		.queue = BUS_ACCESS,
		.is_local = true };
	int64_t mib = 0;

	if (!integer_parse(span_of(o->quota_store_mib), 1, MAX_STORE_MIB, &mib))
		return err_set(err, ERR_INVALID,
			"quota-store-mib is \"%s\": use a number from 1 to %d", o->quota_store_mib,
			MAX_STORE_MIB);
	s->tenants.capacity_bytes = (size_t)mib * MIB;
	s->store_dir = o->store_dir;
	s->bus = bus_new(&options, err);
	return s->bus != NULL;
}

const char *quotas_subject(struct arena *a, const char *ns, const char *subject)
{
	if (!subject || !str_starts(subject, BUS_QUOTA_PREFIX))
		return NULL;
	subject += strlen(BUS_QUOTA_PREFIX);
	return name_is_subdomain(subject) ? arena_printf(a, BUS_QUOTA_PREFIX "%s.%s", ns, subject)
					  : NULL;
}

/* Returns the namespace, which is the second token in subjects of both requests and the stream. */
static struct span subject_namespace(const char *subject)
{
	const char *ns = subject + strcspn(subject, ".") + 1;

	return (struct span){ ns, strcspn(ns, ".") };
}

/* ---- the stream ---- */

/* After each reconnect, creates the stream if it is missing and forgets the tenants' sizes, because
 * the server may have lost its disk or been restored from a backup. */
static bool stream_ensure(struct quota_store *s, struct err *err)
{
	const unsigned int session = bus_session(s->bus);

	if (s->session == session)
		return true;
	if (!bus_ensure_quotas(s->bus, s->replicas, err))
		return false;
	for (struct tenant *t = TAILQ_FIRST(&s->tenants.all); t; t = TAILQ_NEXT(t, link))
		tenant_forget_logs(&s->tenants, t);
	s->session = session;
	s->sequence = 0;
	s->credit_bytes = 0;
	return true;
}

/* Adds one page of new messages to the tenants' sizes. The last page renews the write credit. */
static bool tenant_sizes_refresh(struct quota_store *s, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct bus_range range = bus_quota_range(BUS_QUOTA_PREFIX ">", s->sequence);
	struct vec records = { 0 };
	bool has_more;

	if (!bus_read(s->bus, a, &range, &records, &has_more, err))
		return false;
	vec_foreach (const struct bus_record *, r, &records) {
		struct tenant *t = tenants_ensure(&s->tenants, subject_namespace(r->subject));

		tenant_account(&s->tenants, t, r->subject, r->n);
		s->sequence = r->sequence;
	}
	s->credit_bytes = has_more ? 0 : CREDIT_BYTES;
	return true;
}

/* ---- requests ---- */

static bool request_read(
	struct quota_store *s, const struct tenant *t, const struct bus_request *r, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct bus_range asked = bus_request_range(a, r);
	const struct bus_range range =
		bus_quota_range(quotas_subject(a, t->ns, asked.filter), asked.after);
	struct vec records = { 0 };
	bool has_more;

	if (!range.filter)
		return err_set(err, ERR_INVALID, "the request names no API");
	if (!bus_read(s->bus, a, &range, &records, &has_more, err))
		return false;
	bus_reply_records(s->bus, r, &records, has_more);
	return true;
}

static bool request_write(struct quota_store *s, const struct tenant *t,
	const struct bus_request *r, const char *subject, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct bus_record record = r->record;
	/* The fixed part makes even tiny writes use up the credit after CREDIT_WRITES of them. */
	const size_t cost = record.n + CREDIT_BYTES / CREDIT_WRITES;

	record.subject = quotas_subject(a, t->ns, subject);
	if (!record.subject)
		return err_set(err, ERR_INVALID, "the request names no API");
	if (!retention_make_room(s, t, record.subject, record.n, err))
		return false;
	if (!tenant_has_room(&s->tenants, t, record.subject, record.n))
		return err_set(err, ERR_LIMIT,
			"the store of quotas is full: the namespace uses %zu of its %zu KiB; see docs/how-to/manage-bus-access.md",
			t->stored_bytes / 1024, s->tenants.capacity_bytes / 1024);
	s->credit_bytes -= cost < s->credit_bytes ? cost : s->credit_bytes;
	/* Read a new log back at once, so that its retention is checked even in an idle store. */
	if (record.sequence == 0)
		s->credit_bytes = 0;
	if (!bus_write_one(s->bus, &record, err))
		return false;
	bus_reply_stored(s->bus, r, record.sequence);
	return true;
}

static bool request_serve(
	struct quota_store *s, const struct tenant *t, const struct bus_request *r, struct err *err)
{
	const char *after_namespace =
		r->record.subject + strlen(QUOTA_REQUEST_PREFIX) + strlen(t->ns);

	if (!t->has_apis || !t->is_migrated || bus_request_is_stale(r))
		return err_set(err, ERR_UNAVAILABLE, "the store is not ready");
	/* After the namespace, a write has the subject to write to. Any other request is a read. */
	return str_starts(after_namespace, "." BUS_QUOTA_PREFIX)
		       ? request_write(s, t, r, after_namespace + 1, err)
		       : request_read(s, t, r, err);
}

/* Moves pending requests into their tenants' queues, and waits only for the first one. */
static void requests_receive(struct quota_store *s, int timeout_ms)
{
	for (int i = 0; i < MAX_RECEIVED; i++) {
		struct bus_request *r = bus_request_next(s->bus, i == 0 ? timeout_ms : 0);
		struct tenant *t;

		if (!r)
			return;
		t = tenants_find(&s->tenants, subject_namespace(r->record.subject));
		/* Queue the request. Drop it if its namespace is unknown, or if it does not fit. */
		if (!t || r->record.n > BUS_QUOTA_BATCH_BYTES || !tenant_enqueue(&s->tenants, t, r))
			free(r);
	}
}

/* Serves at most one request. A failed request is not logged here, because the gateway logs the
 * error in the reply. */
static bool store_step(struct quota_store *s, int timeout_ms, struct err *err)
{
	struct tenant *t = NULL;
	struct bus_request *r;
	struct err failure;

	if (!stream_ensure(s, err))
		return false;
	if (s->credit_bytes == 0)
		return tenant_sizes_refresh(s, err);
	requests_receive(s, s->tenants.queued_bytes > 0 ? 0 : timeout_ms);
	r = tenants_dequeue(&s->tenants, &t);
	if (r && !request_serve(s, t, r, &failure))
		bus_reply_error(s->bus, r, &failure);
	free(r);
	return true;
}

bool quotas_serve(struct quota_store *s, int64_t until_ms)
{
	struct err err;

	for (int64_t now_ms; (now_ms = monotonic_ms()) < until_ms;) {
		if (now_ms < s->retry_ms || !bus_connected(s->bus))
			return false;
		if (!store_step(s, (int)(until_ms - now_ms), &err)) {
			log_error("cannot open the stream of quotas, requeued",
				kv_str("err", err.msg));
			s->retry_ms = monotonic_ms() + RETRY_MS;
			return false;
		}
	}
	return true;
}
