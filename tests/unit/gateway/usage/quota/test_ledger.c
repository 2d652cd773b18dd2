#include "gateway/core/limit/count.h"
#include "gateway/usage/quota/ledger.h"
#include "lib/base/arena.h"
#include "lib/bus/topology.h"
#include "tests/support/unit.h"

enum {
	DAY_S = 86400,
	COUNTERS = 16384,
};

static const struct limit daily = { .count = 1000, .bytes = 5000, .unit_s = DAY_S, .units = 1 };

static struct {
	struct arena *arena;
	int64_t now_s;
	struct span log[BUS_QUOTA_BATCHES];
	size_t written;
} bus;

struct pod {
	struct window_table *table;
	struct ledger *ledger;
	size_t read;
};

static int set_up(void **state UNUSED)
{
	bus.arena = arena_new();
	bus.now_s = INT64_C(20000) * DAY_S;
	bus.written = 0;
	return 0;
}

static int tear_down(void **state UNUSED)
{
	arena_free(bus.arena);
	return 0;
}

static void no_lock(void *arg UNUSED)
{
}

static void ledger_release(void *ledger)
{
	ledger_free(ledger);
}

static void pod_sync(struct pod *p)
{
	ledger_rewind(p->ledger);
	for (;;) {
		struct span batch;

		for (; p->read < bus.written; p->read++)
			if (p->read + BUS_QUOTA_BATCHES >= bus.written)
				ledger_append(p->ledger, bus.log[p->read % BUS_QUOTA_BATCHES]);
		ledger_merge(p->ledger, bus.now_s);
		batch = ledger_take(p->ledger, bus.now_s);
		if (batch.n == 0)
			return;
		batch.at = memcpy(arena_alloc(bus.arena, batch.n), batch.at, batch.n);
		bus.log[bus.written++ % BUS_QUOTA_BATCHES] = batch;
	}
}

static struct pod *pod_start(void)
{
	static const unsigned char secret[WINDOW_SECRET_BYTES];
	struct pod *p = arena_alloc(bus.arena, sizeof(*p));

	p->table = window_table_init(
		arena_alloc(bus.arena, window_table_bytes(COUNTERS)), COUNTERS, secret);
	p->ledger = ledger_new(
		&(struct core_counters){ .table = p->table, .lock = no_lock, .unlock = no_lock });
	arena_defer(bus.arena, ledger_release, p->ledger);
	pod_sync(p);
	return p;
}

static struct window_use use_of(const struct limit *l, uint64_t key)
{
	return (struct window_use){ .key = { key, key }, .limit = l };
}

/* Returns how many calls are left. */
static int64_t pod_call(struct pod *p, const struct limit *l, uint64_t key, int n)
{
	struct window_use u = use_of(l, key);

	window_look(p->table, &u, 1, bus.now_s);
	while (n-- > 0)
		(void)window_take(p->table, NULL, &u, 1, bus.now_s);
	return u.left;
}

static void calls_count_once_after_a_refused_or_lost_write(void **state UNUSED)
{
	struct pod *a = pod_start();
	struct pod *b = pod_start();

	pod_call(a, &daily, 1, 10);
	pod_call(b, &daily, 1, 20);
	(void)ledger_take(a->ledger, bus.now_s);
	pod_sync(b);
	ledger_undo(a->ledger);
	pod_sync(a);
	assert_int_equal(pod_call(pod_start(), &daily, 1, 0), 970);
	pod_call(a, &daily, 1, 5);
	(void)ledger_take(a->ledger, bus.now_s);
	pod_sync(a);
	pod_sync(a);
	assert_int_equal(pod_call(pod_start(), &daily, 1, 0), 965);
}

static void calls_count_once_if_a_reverted_batch_was_stored(void **state UNUSED)
{
	struct pod *p = pod_start();
	struct span batch;

	pod_call(p, &daily, 1, 10);
	(void)ledger_take(p->ledger, bus.now_s);
	batch = ledger_add_nonce(p->ledger, 77);
	batch.at = memcpy(arena_alloc(bus.arena, batch.n), batch.at, batch.n);
	bus.log[bus.written++] = batch;
	ledger_undo(p->ledger);
	pod_call(p, &daily, 1, 5);
	assert_true(ledger_can_redo(p->ledger));
	ledger_redo(p->ledger);
	pod_sync(p);
	assert_int_equal(pod_call(pod_start(), &daily, 1, 0), 985);
}

static void a_reverted_batch_is_not_repeated_after_a_handover(void **state UNUSED)
{
	struct pod *p = pod_start();

	pod_call(p, &daily, 1, 10);
	(void)ledger_take(p->ledger, bus.now_s);
	ledger_undo(p->ledger);
	*window_own(window_find(p->table, &(struct window_key){ 1, 1 }), WINDOW_CALLS) = 0;
	assert_false(ledger_can_redo(p->ledger));
}

static void one_pass_stores_all_calls_after_a_pass_that_failed(void **state UNUSED)
{
	struct pod *p = pod_start();

	pod_call(p, &daily, 50, 1);
	(void)ledger_take(p->ledger, bus.now_s);
	ledger_undo(p->ledger);
	for (uint64_t key = 0; key < 50; key++)
		pod_call(p, &daily, key, 1);
	pod_sync(p);
	p = pod_start();
	for (uint64_t key = 0; key <= 50; key++)
		assert_int_equal(pod_call(p, &daily, key, 0), 999);
}

static void idle_counters_outlast_the_batches_of_a_busy_one(void **state UNUSED)
{
	struct pod *p = pod_start();
	int stored = 0;

	for (uint64_t key = 0; key < LEDGER_MAX_COUNTERS + 100; key++)
		pod_call(p, &daily, key, 1);
	for (int i = 0; i < 40; i++) {
		pod_call(p, &daily, 0, 1);
		pod_sync(p);
	}
	assert_true(ledger_has_overflowed(p->ledger));
	p = pod_start();
	for (uint64_t key = 1; key < LEDGER_MAX_COUNTERS + 100; key++)
		stored += pod_call(p, &daily, key, 0) == 999;
	assert_int_equal(stored, LEDGER_MAX_COUNTERS - 1);
	assert_int_equal(pod_call(p, &daily, 0, 0), 959);

	bus.now_s += DAY_S;
	pod_call(p, &daily, 99999, 1);
	pod_sync(p);
	assert_int_equal(pod_call(pod_start(), &daily, 99999, 0), 999);
	assert_int_equal(pod_call(p, &daily, 0, 1), 999);
}

static void only_changed_quotas_are_written(void **state UNUSED)
{
	struct pod *p = pod_start();

	pod_call(p, &(struct limit){ .count = 5, .unit_s = 60, .units = 59 }, 1, 1);
	pod_sync(p);
	assert_int_equal(bus.written, 0);
	pod_call(p, &(struct limit){ .count = 5, .unit_s = 60, .units = 60 }, 2, 1);
	pod_sync(p);
	pod_sync(p);
	pod_sync(pod_start());
	assert_int_equal(bus.written, 1);
}

static void the_counters_of_another_log_are_not_written(void **state UNUSED)
{
	struct window_use u = use_of(&daily, 1);
	struct pod *p = pod_start();

	u.log_id = WINDOW_MAX_LOG_ID;
	assert_int_equal(window_take(p->table, NULL, &u, 1, bus.now_s), 1);
	pod_call(p, &daily, 2, 1);
	pod_sync(p);
	p = pod_start();
	assert_int_equal(pod_call(p, &daily, 1, 0), 1000);
	assert_int_equal(pod_call(p, &daily, 2, 0), 999);
}

static void bytes_are_stored(void **state UNUSED)
{
	const struct window_use u = use_of(&daily, 1);
	struct pod *p = pod_start();

	window_charge(p->table, NULL, &u, 1, daily.bytes, bus.now_s);
	pod_sync(p);
	assert_int_equal(pod_call(pod_start(), &daily, 1, 1), 0);
}

static void a_window_of_several_units_begins_with_the_first_call_of_any_pod(void **state UNUSED)
{
	const struct limit two_days = { .count = 10, .unit_s = DAY_S, .units = 2 };
	struct pod *a = pod_start();
	struct pod *b = pod_start();

	pod_call(a, &two_days, 1, 3);
	bus.now_s += DAY_S;
	pod_call(b, &two_days, 1, 4);
	pod_sync(b);
	pod_sync(a);
	assert_int_equal(pod_call(pod_start(), &two_days, 1, 0), 3);
	bus.now_s += DAY_S;
	assert_int_equal(pod_call(pod_start(), &two_days, 1, 0), 10);
}

/* Later versions must read this. */
static void a_stored_batch_is_read_and_malformed_ones_are_skipped(void **state UNUSED)
{
	static const char batch[] = "APQ1\0\0\0\0\0\0\0\7\0\0\0\0\0\0\0\7"
				    "\0\0\x67\x00\x81\x80\0\0\0\0\1\0\0\0\0\0\0\0";

	bus.log[bus.written++] = (struct span){ batch, sizeof(batch) - 1 };
	bus.log[bus.written++] = (struct span){ batch, sizeof(batch) - 2 };
	bus.log[bus.written++] = span_of("");
	bus.log[bus.written++] = span_of("text");
	assert_int_equal(pod_call(pod_start(), &daily, 7, 0), 1000 - 256);
}

static void known_callers_displace_addresses_from_a_full_log(void **state UNUSED)
{
	const uint64_t address = WINDOW_ADDRESS_MARK << 32;
	const uint64_t callers = 12000;
	struct pod *flooded = pod_start();
	struct pod *p = pod_start();
	size_t written;

	for (uint64_t key = 0; key < LEDGER_MAX_COUNTERS + 100; key++)
		pod_call(flooded, &daily, address + key, 1);
	pod_sync(flooded);
	assert_true(ledger_has_overflowed(flooded->ledger));
	assert_int_equal(pod_call(pod_start(), &daily, address, 0), 999);
	for (uint64_t key = 0; key < callers; key++)
		pod_call(p, &daily, key, 1);
	pod_sync(p);
	for (int i = 0; i < 40; i++) {
		pod_call(flooded, &daily, callers, 1);
		pod_sync(flooded);
	}
	written = bus.written;
	pod_sync(p);
	pod_sync(flooded);
	assert_int_equal(bus.written, written);
	p = pod_start();
	for (uint64_t key = 0; key < callers; key++)
		assert_int_equal(pod_call(p, &daily, key, 0), 999);
}

#define ON_A_BUS(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		ON_A_BUS(calls_count_once_after_a_refused_or_lost_write),
		ON_A_BUS(calls_count_once_if_a_reverted_batch_was_stored),
		ON_A_BUS(a_reverted_batch_is_not_repeated_after_a_handover),
		ON_A_BUS(one_pass_stores_all_calls_after_a_pass_that_failed),
		ON_A_BUS(idle_counters_outlast_the_batches_of_a_busy_one),
		ON_A_BUS(only_changed_quotas_are_written),
		ON_A_BUS(the_counters_of_another_log_are_not_written),
		ON_A_BUS(bytes_are_stored),
		ON_A_BUS(a_window_of_several_units_begins_with_the_first_call_of_any_pod),
		ON_A_BUS(a_stored_batch_is_read_and_malformed_ones_are_skipped),
		ON_A_BUS(known_callers_displace_addresses_from_a_full_log),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
