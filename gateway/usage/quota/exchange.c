#include "gateway/usage/quota/exchange.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "gateway/usage/quota/ledger.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/vec.h"
#include "lib/bus/store.h"

enum {
	MAX_CONFLICTS = 16, /* per exchange */
	FIRST_BACKOFF_MS = 16,
	MAX_BACKOFF_MS = 400,
	WARNING_INTERVAL_S = 60,
};

struct quota_exchange *quota_exchange_new(struct counter_memory *memory, struct quota_log *log)
{
	struct quota_exchange *x = calloc(1, sizeof(*x));

	if (!x)
		abort();
	x->log = log;
	(void)snprintf(x->subject, sizeof(x->subject), BUS_QUOTA_PREFIX "%s", log->name);
	x->ledger = ledger_new(&(struct core_counters){ .table = counter_memory_table(memory),
		.lock = counter_memory_lock,
		.unlock = counter_memory_unlock,
		.arg = memory,
		.log_id = log->id });
	return x;
}

void quota_exchange_free(struct quota_exchange *x)
{
	if (x)
		ledger_free(x->ledger);
	free(x);
}

static int64_t now_s(void)
{
	const struct clock_ops clock = clock_real();

	return clock.now_ms(clock.self) / 1000;
}

static void unconfirmed_settle(struct quota_exchange *x, bool is_stored)
{
	if (is_stored)
		ledger_redo(x->ledger);
	x->unconfirmed.n = 0;
}

/* Settles the unconfirmed batch if the log has grown beyond its place. If the log has even dropped
 * that place, the batch counts as stored, so that any error favours the caller. */
static void unconfirmed_look_up(struct quota_exchange *x, const struct vec *batches)
{
	const struct span own = x->unconfirmed;
	bool is_found = false;
	int n_later = 0;

	vec_foreach (const struct bus_record *, r, batches) {
		if (r->sequence <= x->unconfirmed_after)
			continue;
		n_later++;
		is_found = is_found || (r->n == own.n && memcmp(r->text, own.at, own.n) == 0);
	}
	if (n_later > 0)
		unconfirmed_settle(x, is_found || n_later >= BUS_QUOTA_BATCHES);
}

static bool log_read(struct quota_exchange *x, struct bus *bus, struct err *err)
{
	bool has_more = true;

	/* Reread everything after a reconnect, since the server may have lost its data. */
	if (x->session != bus_session(bus)) {
		x->session = bus_session(bus);
		x->sequence = 0;
		ledger_clear(x->ledger);
	}
	while (has_more) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct bus_range range = bus_quota_range(x->subject, x->sequence);
		struct vec batches = { 0 };

		if (!bus_read(bus, a, &range, &batches, &has_more, err))
			return false;
		if (x->unconfirmed.n > 0)
			unconfirmed_look_up(x, &batches);
		vec_foreach (const struct bus_record *, r, &batches) {
			ledger_append(x->ledger, (struct span){ r->text, r->n });
			x->sequence = r->sequence;
		}
	}
	ledger_merge(x->ledger, now_s());
	x->log->is_loaded = true;
	return true;
}

/* Appends a batch to the log and to the ledger, unless another batch has followed the last read. */
static bool batch_write(
	struct quota_exchange *x, struct bus *bus, struct span batch, struct err *err)
{
	struct bus_record r = { .subject = x->subject,
		.text = batch.at,
		.n = batch.n,
		.is_binary = true,
		.sequence = x->sequence };

	if (!bus_write_one(bus, &r, err))
		return false;
	x->sequence = r.sequence;
	ledger_append(x->ledger, batch);
	return true;
}

/* Repeats the unconfirmed write. Both name the same predecessor, so the bus stores at most one. The
 * batch is given up if the bus has lost that predecessor, or if its calls have left this pod. */
static bool unconfirmed_write(struct quota_exchange *x, struct bus *bus, struct err *err)
{
	const bool is_valid = x->sequence == x->unconfirmed_after && ledger_can_redo(x->ledger);

	if (is_valid && !batch_write(x, bus, x->unconfirmed, err))
		return false;
	unconfirmed_settle(x, is_valid);
	ledger_merge(x->ledger, now_s());
	return true;
}

static bool log_write(struct quota_exchange *x, struct bus *bus, struct err *err)
{
	const struct clock_ops clock = clock_real();

	if (x->unconfirmed.n > 0 && !unconfirmed_write(x, bus, err))
		return false;
	while (ledger_take(x->ledger, now_s()).n > 0) {
		const struct span batch = ledger_add_nonce(x->ledger, clock.random(clock.self));

		if (!batch_write(x, bus, batch, err)) {
			ledger_undo(x->ledger);
			if (err->code != ERR_CONFLICT && err->code != ERR_LIMIT) {
				x->unconfirmed = batch;
				x->unconfirmed_after = x->sequence;
			}
			return false;
		}
		ledger_merge(x->ledger, now_s());
	}
	return true;
}

/* Exponential backoff with full jitter. Every pod receives even a refused batch, so pods that retry
 * at once would keep the bus busy with little but conflicts. */
static void conflict_wait(int conflicts)
{
	const struct clock_ops clock = clock_real();
	const uint64_t longest_ms = MIN((uint64_t)FIRST_BACKOFF_MS << conflicts, MAX_BACKOFF_MS);

	(void)usleep((useconds_t)(clock.random(clock.self) % (longest_ms * 1000)));
}

bool quota_exchange_run(struct quota_exchange *x, struct bus *bus, struct err *err)
{
	ledger_rewind(x->ledger);
	for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
		if (!log_read(x, bus, err))
			return false;
		if (log_write(x, bus, err))
			return true;
		if (err->code != ERR_CONFLICT)
			return false;
		conflict_wait(conflicts);
	}
	return false;
}

/* Returns the end of a message that names the log, unless it is that of the gateway's only API. */
static const char *log_label(struct arena *a, const struct quota_log *log)
{
	if (log->id == WINDOW_PLANS_LOG_ID)
		return ", for plans with countTogether";
	if (log->id == 0)
		return "";
	return arena_printf(a, ", member: %.*s", (int)strcspn(log->name, "."), log->name);
}

static void outcome_log(struct quota_exchange *x, const struct err *failure)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *label = log_label(a, x->log);

	if (failure && !x->has_logged_failure)
		(void)fprintf(stderr, "gateway-quotas: cannot store counts, will retry: %s%s\n",
			failure->msg, label);
	if (!failure && x->has_logged_failure)
		(void)fprintf(stderr, "gateway-quotas: counts are stored again%s\n", label);
	x->has_logged_failure = failure != NULL;
	if (!failure && x->log->is_full && now_s() - x->warned_s >= WARNING_INTERVAL_S) {
		x->warned_s = now_s();
		(void)fprintf(stderr,
			"gateway-quotas: the store is full: counters beyond %d are kept only in the pods%s\n",
			LEDGER_MAX_COUNTERS, label);
	}
}

void quota_exchange_finish(struct quota_exchange *x, const struct err *failure)
{
	const bool is_bus_full = failure && failure->code == ERR_LIMIT;

	x->log->is_tried = true;
	x->log->is_stored = !failure;
	x->log->is_full = ledger_has_overflowed(x->ledger) || is_bus_full;
	x->log->n_counters = (unsigned int)ledger_counters(x->ledger);
	outcome_log(x, failure);
	if (!failure)
		x->n_due--;
	else if (!is_bus_full && failure->code != ERR_CONFLICT)
		x->session = 0; /* the state of the log is unknown, so read all of it again */
}
