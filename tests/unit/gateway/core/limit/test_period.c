/* Edits between periods that have the same length in seconds. */
#include "gateway/core/limit/period.h"
#include "gateway/core/limit/throttle.h"
#include "gateway/core/limit/window.h"
#include "lib/base/arena.h"
#include "tests/support/unit.h"

#define DAY_S INT64_C(86400)
#define JANUARY_S INT64_C(1798812345) /* in the afternoon of 1 January 2027 */

enum {
	COUNTERS = 32,
	DAYS = 40,
};

/* Each period in its largest unit, and in another. */
static const struct limit pairs[][2] = {
	{ { .unit_s = 365 * DAY_S, .units = 1 }, { .unit_s = DAY_S, .units = 365 } },
	{ { .unit_s = 30 * DAY_S, .units = 1 }, { .unit_s = DAY_S, .units = 30 } },
	{ { .unit_s = 7 * DAY_S, .units = 2 }, { .unit_s = DAY_S, .units = 14 } },
	{ { .unit_s = DAY_S, .units = 1 }, { .unit_s = 3600, .units = 24 } },
	{ { .unit_s = 3600, .units = 1 }, { .unit_s = 60, .units = 60 } },
};

static struct window_table *table_new(struct arena *a)
{
	static const unsigned char secret[WINDOW_SECRET_BYTES] = { 1 };

	return window_table_init(arena_alloc(a, window_table_bytes(COUNTERS)), COUNTERS, secret);
}

/* Makes a call, checks the end of its window, and returns the window's count. */
static int64_t call(struct window_table *table, struct limit limit, int64_t now_s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract_api api = { .tier = { .name = "quota", .limit = &limit },
		.replaces_default_limits = true };
	const struct contract contract = { .apis = &api, .n_apis = 1, .limits.given = true };
	struct throttle *t = throttle_new(&contract, &(struct core_counters){ .table = table });
	struct verdict v = { .api = &api, .operation = &(struct contract_operation){ 0 } };

	limit.count = 100;
	limit.per = LIMIT_PER_ADDRESS;
	assert_true(throttle_admit(t, a,
		&(struct core_request){ .client = span_of("192.0.2.1"), .now_s = now_s },
		&(struct caller){ 0 }, &v));
	throttle_free(t);
	assert_int_equal(now_s + v.limit.reset_s, period_end_s(&limit, now_s));
	return v.limit.count - v.limit.remaining;
}

/* Returns the table of a new pod that has read the store. end_s replaces the ends unless it is 0.
 */
static struct window_table *table_restore(
	struct arena *a, struct window_table *from, int64_t end_s, int64_t now_s)
{
	struct window_table *table = table_new(a);

	for (size_t i = 0; i < window_entries(from); i++) {
		const struct window_entry *e = window_at(from, i);

		if (e->count > 0)
			window_join(table, &e->key, end_s ? end_s : e->end_s, now_s)
				->stored[WINDOW_CALLS] = e->count;
	}
	return table;
}

static void edit_check(struct limit before, struct limit after, int64_t now_s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct window_table *table = table_new(a);

	assert_int_equal(call(table, before, now_s), 1);
	assert_int_equal(call(table, after, now_s), 1);
	table = table_restore(a, table, 0, now_s);
	assert_int_equal(call(table, after, now_s), 2);
	assert_int_equal(call(table, before, now_s), 2);
}

static void another_unit_begins_another_counter(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(pairs); i++)
		for (int64_t day = 0; day < DAYS; day++) {
			edit_check(pairs[i][0], pairs[i][1], JANUARY_S + day * DAY_S);
			edit_check(pairs[i][1], pairs[i][0], JANUARY_S + day * DAY_S);
		}
}

/* Releases up to 0.3.0 stored each period under the key of its largest unit. */
static void a_stored_window_of_an_earlier_release_continues(void **state UNUSED)
{
	for (size_t i = 0; i < ARRAY_LEN(pairs); i++)
		for (int64_t day = 0; day < DAYS; day++) {
			AUTO(arena_auto) struct arena *a = arena_new();
			const int64_t now_s = JANUARY_S + day * DAY_S;
			const int64_t end_s = period_end_s(&pairs[i][1], now_s);
			struct window_table *table = table_new(a);

			(void)call(table, pairs[i][0], now_s);
			table = table_restore(a, table, end_s, now_s);
			assert_int_equal(call(table, pairs[i][1], now_s), 2);
			assert_int_equal(call(table, pairs[i][1], now_s), 3);
			assert_int_equal(call(table, pairs[i][1], end_s), 1);
		}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(another_unit_begins_another_counter),
		cmocka_unit_test(a_stored_window_of_an_earlier_release_continues),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
