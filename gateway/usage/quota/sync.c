/* The main loop of gateway-quotas, a process beside nginx that makes quota counters survive
 * restarts. The counters are in memory that it shares with nginx, and each API's are stored in a
 * log on the NATS bus. This file decides which logs need an exchange, and manages their common
 * connection. */
#include "gateway/usage/quota/sync.h"

#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "gateway/usage/login.h"
#include "gateway/usage/quota/exchange.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/serve.h"

#define ALL_LOGS BUS_QUOTA_PREFIX ">"

enum {
	TICK_MS = 1000,
	/* The exchanges of a log are spaced out because the writes of all gateways go to the NATS
	 * server's disk. */
	EXCHANGE_INTERVAL_MS = 3000,
	CONNECT_MS = 500,
};

struct sync {
	const char *url;
	const char *folder; /* contains the login for the bus */
	struct counter_memory *memory;
	struct bus *bus;			      /* NULL until it is opened */
	struct quota_exchange *exchanges[QUOTA_LOGS]; /* by slot; NULL for a free one */
	size_t n_slots;
	size_t n_exchanges;
	char watched[QUOTA_SUBJECT_BYTES]; /* the subject whose writes the connection receives */

	/* Once the bus has failed, the other logs of that tick do not wait for it again. */
	bool is_bus_down;
	struct err failure;
};

static int64_t monotonic_ms(void)
{
	const struct clock_ops clock = clock_real();

	return clock.monotonic_us(clock.self) / 1000;
}

/* Sleeps until the next tick, or until nginx needs another log. Returns false if SIGTERM arrives.
 */
static bool tick_await(void)
{
	const struct timespec timeout = { .tv_sec = TICK_MS / 1000 };
	sigset_t set;

	(void)sigemptyset(&set);
	(void)sigaddset(&set, SIGTERM);
	(void)sigaddset(&set, QUOTA_WAKE_SIGNAL);
	return sigtimedwait(&set, NULL, &timeout) != SIGTERM;
}

static void wake_signal_enable(struct counter_memory *memory)
{
	sigset_t set;

	(void)sigemptyset(&set);
	(void)sigaddset(&set, QUOTA_WAKE_SIGNAL);
	(void)sigprocmask(SIG_BLOCK, &set, NULL);
	memory->quotas_pid = getpid();
}

/* ---- the connection ---- */

static bool login_check(const struct sync *s, struct quota_exchange *x, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	if (s->bus || access(arena_printf(a, "%s/password", s->folder), R_OK) == 0)
		return true;
	/* The counts cannot be loaded, so the gateway must not wait for them. */
	x->log->is_loaded = true;
	return err_set(err, ERR_NOT_FOUND,
		"%s has no password for the bus: check that bus-access runs", s->folder);
}

static void bus_close(struct sync *s)
{
	bus_free(s->bus);
	s->bus = NULL;
	for (size_t i = 0; i < s->n_slots; i++)
		if (s->exchanges[i])
			s->exchanges[i]->session = 0;
}

/* A pod with one log watches only its writes. A second log reopens the connection, which then
 * watches those of the whole namespace. */
static bool bus_ensure(struct sync *s, const struct quota_exchange *x, struct err *err)
{
	if (s->bus && !str_eq(s->watched, x->subject) && !str_eq(s->watched, ALL_LOGS))
		bus_close(s);
	if (!s->bus) {
		(void)snprintf(s->watched, sizeof(s->watched), "%s",
			s->n_exchanges == 1 ? x->subject : ALL_LOGS);
		s->bus = login_open(s->url, s->folder, s->watched, err);
	}
	return s->bus && bus_wait_connected(s->bus, CONNECT_MS, err);
}

/* ---- the logs ---- */

/* Adopts the logs that nginx has claimed, and marks those that need an exchange. It sends nothing
 * to the bus. */
static void changes_take(struct sync *s)
{
	struct counter_memory *m = s->memory;
	const unsigned int session = s->bus && bus_connected(s->bus) ? bus_session(s->bus) : 0;

	counter_memory_lock(m);
	s->n_slots = m->n_logs;
	for (size_t i = 0; i < s->n_slots; i++) {
		struct quota_log *log = &m->logs[i];
		struct quota_exchange *x = s->exchanges[i];

		if (str_empty(log->name))
			continue;
		if (!x) {
			x = s->exchanges[i] = quota_exchange_new(m, log);
			s->n_exchanges++;
		}
		if (x->n_due == 0 && (log->is_changed || m->has_inherited || session == 0 ||
					     x->session != session))
			x->n_due = 1;
		if (!log->is_wanted && log->is_stored) /* a final save does not wait */
			x->next_ms = 0;
		log->is_changed = false;
	}
	m->has_inherited = false;
	counter_memory_unlock(m);
}

/* Marks the logs that other pods have written. A write is seen here before the bus has stored it.
 * The next read may therefore miss it, so the log is read twice. */
static void writes_take(struct sync *s)
{
	struct bus_request *write;

	while (s->bus && (write = bus_request_next(s->bus, 0))) {
		for (size_t i = 0; i < s->n_slots; i++)
			if (s->exchanges[i] &&
				str_eq(s->exchanges[i]->subject, write->record.subject))
				s->exchanges[i]->n_due = 2;
		free(write);
	}
}

static void log_sync(struct sync *s, struct quota_exchange *x)
{
	struct err *err = &s->failure;
	const bool is_connected =
		login_check(s, x, err) && !s->is_bus_down && bus_ensure(s, x, err);
	const bool ok = is_connected && quota_exchange_run(x, s->bus, err);

	s->is_bus_down = !ok && err->code != ERR_LIMIT && err->code != ERR_CONFLICT;
	x->next_ms = is_connected ? monotonic_ms() + EXCHANGE_INTERVAL_MS : 0;
	quota_exchange_finish(x, ok ? NULL : err);
}

/* Frees the logs that nginx no longer wants, once their counts are saved. */
static void logs_sweep(struct sync *s)
{
	counter_memory_lock(s->memory);
	for (size_t i = 0; i < s->n_slots; i++) {
		struct quota_exchange *x = s->exchanges[i];

		if (x && !x->log->is_wanted && !x->log->is_changed && x->n_due == 0) {
			memset(x->log, 0, sizeof(*x->log));
			quota_exchange_free(x);
			s->exchanges[i] = NULL;
			s->n_exchanges--;
		}
	}
	counter_memory_unlock(s->memory);
}

static void sync_tick(struct sync *s, bool is_last)
{
	const int64_t now_ms = monotonic_ms();

	changes_take(s);
	writes_take(s);
	s->is_bus_down = false;
	for (size_t i = 0; i < s->n_slots; i++) {
		struct quota_exchange *x = s->exchanges[i];

		if (x && x->n_due > 0 && (is_last || x->next_ms <= now_ms))
			log_sync(s, x);
	}
	logs_sweep(s);
	/* After a refusal, the login is read again, since it may have changed. */
	if (s->n_exchanges == 0 || (s->bus && bus_is_refused(s->bus)))
		bus_close(s);
}

int quotas_sync(const char *key_file)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct sync s = { .url = getenv("GATEWAY_QUOTAS_URL"),
		.folder = dirname(arena_dup(a, key_file)) };

	s.memory = counter_memory_map(counter_memory_fd());
	if (!s.memory) {
		perror("gateway-quotas: cannot map the counters");
		return EXIT_FAILURE;
	}
	wake_signal_enable(s.memory);
	do {
		sync_tick(&s, false);
	} while (tick_await());
	sync_tick(&s, true);
	for (size_t i = 0; i < s.n_slots; i++)
		quota_exchange_free(s.exchanges[i]);
	bus_free(s.bus);
	return EXIT_SUCCESS;
}
