#include "gateway/usage/quota/sync.h"

#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "gateway/nginx/limit/memory.h"
#include "gateway/usage/login.h"
#include "gateway/usage/quota/ledger.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/vec.h"
#include "lib/bus/store.h"
#include "lib/bus/topology.h"

enum {
	INTERVAL_MS = 1000,
	START_POLL_MS = 10,
	CONNECT_MS = 500,
	IDLE_ROUNDS = 5,    /* between two reads of a pod that has no quotas */
	MAX_CONFLICTS = 64, /* in a round */
	WARNING_INTERVAL_S = 60,
};

struct sync {
	const char *url;
	const char *folder;
	const char *subject;
	struct counter_memory *memory;
	struct ledger *ledger;
	struct bus *bus;      /* NULL: to be opened */
	unsigned int session; /* in which the ledger was read; 0: it has to be read again */
	int64_t sequence;     /* of the last batch */
	bool has_logged_failure;
	int64_t warned_s;
};

static int64_t now_s(void)
{
	const struct clock_ops clock = clock_real();

	return clock.now_ms(clock.self) / 1000;
}

/* False: SIGTERM has arrived. */
static bool pause_ms(long ms)
{
	const struct timespec timeout = { ms / 1000, ms % 1000 * 1000000 };
	sigset_t set;

	(void)sigemptyset(&set);
	(void)sigaddset(&set, SIGTERM);
	return sigtimedwait(&set, NULL, &timeout) < 0;
}

/* Spares the other pods a pass over their table. */
static bool has_quotas(const struct sync *s)
{
	return window_table_has_quotas(counter_memory_table(s->memory));
}

static bool log_read(struct sync *s, struct err *err)
{
	bool has_more = true;

	if (s->session != bus_session(s->bus)) { /* the server may have lost its disk */
		s->session = bus_session(s->bus);
		s->sequence = 0;
		ledger_clear(s->ledger);
	}
	while (has_more) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct bus_range range = { .stream = BUS_STREAM_QUOTAS,
			.filter = s->subject,
			.after = s->sequence,
			.max_bytes = (size_t)BUS_QUOTA_BATCHES * BUS_QUOTA_BATCH_BYTES };
		struct vec batches = { 0 };

		if (!bus_read(s->bus, a, &range, &batches, &has_more, err))
			return false;
		vec_foreach (const struct bus_record *, r, &batches) {
			ledger_append(s->ledger, (struct span){ r->text, r->n });
			s->sequence = r->sequence;
		}
	}
	ledger_merge(s->ledger, now_s());
	s->memory->is_loaded = true;
	return true;
}

static bool log_write(struct sync *s, struct err *err)
{
	struct span batch;

	while (has_quotas(s) && (batch = ledger_take(s->ledger, now_s())).n > 0) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct bus_record r = { .subject = s->subject,
			.text = batch.at,
			.n = batch.n,
			.is_binary = true,
			.sequence = s->sequence };
		struct vec records = { 0 };

		vec_add(a, &records, &r);
		if (!bus_write(s->bus, &records, err))
			return false;
		s->sequence = r.sequence;
		ledger_append(s->ledger, batch);
		ledger_merge(s->ledger, now_s());
	}
	return true;
}

static bool log_exchange(struct sync *s, struct err *err)
{
	for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
		if (!log_read(s, err))
			return false;
		if (log_write(s, err))
			return true;
		if (err->code != ERR_CONFLICT)
			return false;
		ledger_undo(s->ledger);
	}
	return false;
}

static bool bus_ensure(struct sync *s, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	if (!s->bus && access(arena_printf(a, "%s/password", s->folder), R_OK) != 0) {
		s->memory->is_loaded = true;
		return err_set(err, ERR_NOT_FOUND,
			"%s has no password for the bus: check that bus-access runs", s->folder);
	}
	if (!s->bus)
		s->bus = login_open(s->url, s->folder, err);
	return s->bus && bus_wait_connected(s->bus, CONNECT_MS, err);
}

static void result_log(struct sync *s, const struct err *failure)
{
	if (!has_quotas(s))
		return;
	if (failure && !s->has_logged_failure)
		(void)fprintf(stderr, "gateway-quotas: cannot store counts, will retry: %s\n",
			failure->msg);
	if (!failure && s->has_logged_failure)
		(void)fputs("gateway-quotas: counts are stored again\n", stderr);
	s->has_logged_failure = failure != NULL;
	if (ledger_has_overflowed(s->ledger) && now_s() - s->warned_s >= WARNING_INTERVAL_S) {
		s->warned_s = now_s();
		(void)fprintf(stderr,
			"gateway-quotas: the store is full: counters beyond %d are kept only in the pods\n",
			LEDGER_MAX_COUNTERS);
	}
}

static void sync_once(struct sync *s)
{
	struct err err;
	const bool ok = bus_ensure(s, &err) && log_exchange(s, &err);

	s->memory->is_stored = ok;
	result_log(s, ok ? NULL : &err);
	if (ok)
		return;
	s->session = 0;
	/* The login may have changed, and cnats would try to connect five times a second. */
	if (s->bus && !bus_connected(s->bus)) {
		bus_free(s->bus);
		s->bus = NULL;
	}
}

int quotas_sync(const char *key_file)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct sync s = { .url = getenv("GATEWAY_QUOTAS_URL"),
		.folder = dirname(arena_dup(a, key_file)),
		.subject = arena_printf(a, BUS_QUOTA_PREFIX "%s", getenv("GATEWAY_REPLICAS")) };
	unsigned int round = 0;

	/* nginx creates the table. */
	while (!s.memory || !s.memory->is_initialized) {
		if (!pause_ms(START_POLL_MS))
			return EXIT_SUCCESS;
		if (!s.memory)
			s.memory = counter_memory_map(counter_memory_fd());
	}
	s.ledger = ledger_new(&(struct core_counters){ .table = counter_memory_table(s.memory),
		.lock = counter_memory_lock,
		.unlock = counter_memory_unlock,
		.arg = s.memory });
	do {
		if (++round < IDLE_ROUNDS || round % IDLE_ROUNDS == 0 || has_quotas(&s))
			sync_once(&s);
	} while (pause_ms(INTERVAL_MS));
	if (has_quotas(&s))
		sync_once(&s);
	ledger_free(s.ledger);
	bus_free(s.bus);
	return EXIT_SUCCESS;
}
