/* The main loop of gateway-quotas, a process beside nginx that makes quota counters survive
 * restarts. The counters are in memory that it shares with nginx, and are stored in a log on the
 * NATS bus. An exchange reads the other pods' new batches from that log and appends this pod's
 * counts. The ledger is the local copy of the log. */
#include "gateway/usage/quota/sync.h"

#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "gateway/shared/memory.h"
#include "gateway/usage/login.h"
#include "gateway/usage/quota/ledger.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/vec.h"
#include "lib/bus/serve.h"
#include "lib/bus/topology.h"

enum {
	TICK_MS = 1000,
	/* Ticks between two exchanges, which are spaced out because the writes of all gateways go
	 * to the NATS server's disk. */
	EXCHANGE_TICKS = 3,
	CONNECT_MS = 500,
	MAX_CONFLICTS = 64, /* per exchange */
	WARNING_INTERVAL_S = 60,
};

struct sync {
	const char *url;
	const char *folder; /* contains the login for the bus */
	const char *subject;
	struct counter_memory *memory;
	struct ledger *ledger;
	struct bus *bus;      /* NULL until it is opened */
	unsigned int session; /* the bus session in which the log was read; 0 forces a reread */
	int64_t sequence;     /* of the last batch */
	int exchanges_due;    /* successful exchanges that are still needed: 0, 1 or 2 */
	int ticks_to_wait;
	bool has_logged_failure;
	int64_t warned_s; /* the time of the last warning about a full store */
};

static int64_t now_s(void)
{
	const struct clock_ops clock = clock_real();

	return clock.now_ms(clock.self) / 1000;
}

/* Sleeps for ms milliseconds. Returns false if SIGTERM arrives. */
static bool pause_ms(long ms)
{
	const struct timespec timeout = { ms / 1000, ms % 1000 * 1000000 };
	sigset_t set;

	(void)sigemptyset(&set);
	(void)sigaddset(&set, SIGTERM);
	return sigtimedwait(&set, NULL, &timeout) < 0;
}

static bool log_read(struct sync *s, struct err *err)
{
	bool has_more = true;

	/* Reread everything after a reconnect, since the server may have lost its data. */
	if (s->session != bus_session(s->bus)) {
		s->session = bus_session(s->bus);
		s->sequence = 0;
		ledger_clear(s->ledger);
	}
	while (has_more) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct bus_range range = bus_quota_range(s->subject, s->sequence);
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

	while ((batch = ledger_take(s->ledger, now_s())).n > 0) {
		struct bus_record r = { .subject = s->subject,
			.text = batch.at,
			.n = batch.n,
			.is_binary = true,
			.sequence = s->sequence };

		if (!bus_write_one(s->bus, &r, err))
			return false;
		s->sequence = r.sequence;
		ledger_append(s->ledger, batch);
		ledger_merge(s->ledger, now_s());
	}
	return true;
}

/* Reads the new batches of the quota log on the bus, and then appends this pod's unsaved counts. It
 * starts over if another replica has written in between. */
static bool log_exchange(struct sync *s, struct err *err)
{
	ledger_rewind(s->ledger);
	for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
		if (!log_read(s, err))
			return false;
		if (log_write(s, err))
			return true;
		/* Undo only if the write was refused. After other errors, it may have been stored.
		 */
		if (err->code == ERR_CONFLICT || err->code == ERR_LIMIT)
			ledger_undo(s->ledger);
		if (err->code != ERR_CONFLICT)
			return false;
	}
	return false;
}

static bool bus_ensure(struct sync *s, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	if (!s->bus && access(arena_printf(a, "%s/password", s->folder), R_OK) != 0) {
		/* The counts cannot be loaded, so the gateway must not wait for them. */
		s->memory->is_loaded = true;
		return err_set(err, ERR_NOT_FOUND,
			"%s has no password for the bus: check that bus-access runs", s->folder);
	}
	if (!s->bus)
		s->bus = login_open(s->url, s->folder, s->subject, err);
	return s->bus && bus_wait_connected(s->bus, CONNECT_MS, err);
}

static void outcome_report(struct sync *s, const struct err *failure)
{
	if (failure && !s->has_logged_failure)
		(void)fprintf(stderr, "gateway-quotas: cannot store counts, will retry: %s\n",
			failure->msg);
	if (!failure && s->has_logged_failure)
		(void)fputs("gateway-quotas: counts are stored again\n", stderr);
	s->has_logged_failure = failure != NULL;
	if (!failure && s->memory->is_full && now_s() - s->warned_s >= WARNING_INTERVAL_S) {
		s->warned_s = now_s();
		(void)fprintf(stderr,
			"gateway-quotas: the store is full: counters beyond %d are kept only in the pods\n",
			LEDGER_MAX_COUNTERS);
	}
}

static void bus_close(struct sync *s)
{
	bus_free(s->bus);
	s->bus = NULL;
	s->session = 0;
}

static void sync_once(struct sync *s)
{
	struct err err;
	const bool is_connected = bus_ensure(s, &err);
	const bool ok = is_connected && log_exchange(s, &err);
	const bool is_bus_full = !ok && err.code == ERR_LIMIT;

	s->memory->is_stored = ok;
	s->memory->is_full = ledger_has_overflowed(s->ledger) || is_bus_full;
	outcome_report(s, ok ? NULL : &err);
	s->ticks_to_wait = is_connected ? EXCHANGE_TICKS : 1;
	if (ok)
		s->exchanges_due--;
	else if (!is_bus_full)
		s->session = 0; /* the state of the log is unknown, so read all of it again */
	if (s->bus && bus_is_refused(s->bus)) /* the login may have changed */
		bus_close(s);
}

/* Returns whether a counter has changed since the last call. */
static bool counters_take_change(struct counter_memory *m)
{
	bool is_changed;

	counter_memory_lock(m);
	is_changed = m->is_changed;
	m->is_changed = false;
	counter_memory_unlock(m);
	return is_changed;
}

/* Returns whether an exchange is needed, without sending anything to the bus. */
static bool sync_is_due(struct sync *s)
{
	const bool is_current =
		s->bus && bus_connected(s->bus) && s->session == bus_session(s->bus);
	struct bus_request *write;

	if ((counters_take_change(s->memory) || !is_current) && s->exchanges_due == 0)
		s->exchanges_due = 1;
	/* Another replica's write is seen here before the bus has stored it. The next read may
	 * therefore miss it, so read twice. */
	while (s->bus && (write = bus_request_next(s->bus, 0))) {
		free(write);
		s->exchanges_due = 2;
	}
	return s->exchanges_due > 0;
}

/* Exchanges counters with the bus if that is due. Once the gateway has no quotas, it saves a last
 * time and disconnects. */
static void sync_tick(struct sync *s, bool is_last)
{
	const bool has_quotas = s->memory->quotas == COUNTER_QUOTAS_SOME;

	/* Count down to the next exchange. A final save does not wait. */
	if (has_quotas && !is_last && s->ticks_to_wait > 0)
		s->ticks_to_wait--;
	else
		s->ticks_to_wait = 0;
	if ((has_quotas || s->bus) && s->ticks_to_wait == 0 && sync_is_due(s))
		sync_once(s);
	if (has_quotas)
		return;
	bus_close(s);
	s->memory->is_full = false;
}

int quotas_sync(const char *key_file)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct sync s = { .url = getenv("GATEWAY_QUOTAS_URL"),
		.folder = dirname(arena_dup(a, key_file)),
		.subject = arena_printf(a, BUS_QUOTA_PREFIX "%s", getenv("GATEWAY_REPLICAS")) };

	s.memory = counter_memory_map(counter_memory_fd());
	if (!s.memory) {
		perror("gateway-quotas: cannot map the counters");
		return EXIT_FAILURE;
	}
	s.ledger = ledger_new(&(struct core_counters){ .table = counter_memory_table(s.memory),
		.lock = counter_memory_lock,
		.unlock = counter_memory_unlock,
		.arg = s.memory });
	do {
		sync_tick(&s, false);
	} while (pause_ms(TICK_MS));
	sync_tick(&s, true);
	ledger_free(s.ledger);
	bus_free(s.bus);
	return EXIT_SUCCESS;
}
