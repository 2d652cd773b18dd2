#include "gateway/core/contract/limits.h"
#include "gateway/core/limit/count.h"
#include "gateway/core/limit/window.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

enum {
	MINUTE = 1700000040, /* a whole one */
	DEFAULT_COUNTERS = 65536,
};

static const unsigned char secret[WINDOW_SECRET_BYTES] = "0123456789abcde";
static const struct limit five = {
	.name = "five", .count = 5, .unit_s = 60, .units = 1, .over_quota = false
};
static const struct limit hourly = {
	.name = "hourly", .count = 1000, .unit_s = 3600, .units = 1, .over_quota = false
};
static const struct limit once_a_day = { .name = "once", .count = 1, .unit_s = 86400, .units = 1 };

static struct window_table *table(struct arena *a, size_t entries)
{
	return window_table_init(arena_alloc(a, window_table_bytes(entries)), entries, secret);
}

static struct window_use use(const struct limit *l, uint64_t key)
{
	return (struct window_use){ .key = { key, key }, .limit = l };
}

static bool passes(struct window_table *t, const struct limit *l, uint64_t key, int64_t now_s)
{
	struct window_use u = use(l, key);

	return window_take(t, NULL, &u, 1, now_s) == 1;
}

static size_t passing(
	struct window_table *t, const struct limit *l, uint64_t key, int64_t now_s, size_t tries)
{
	size_t n = 0;

	while (tries-- > 0)
		n += passes(t, l, key, now_s);
	return n;
}

static void exactly_so_many_pass_in_a_window(void **state)
{
	struct window_table *t = table(*state, 64);

	assert_int_equal(passing(t, &five, 1, MINUTE + 10, 4), 4);
	assert_true(passes(t, &five, 1, MINUTE + 59));
	assert_int_equal(passing(t, &five, 1, MINUTE + 59, 100), 0);
}

static void a_window_ends_with_the_clocks_unit(void **state)
{
	struct window_table *t = table(*state, 64);

	assert_int_equal(passing(t, &five, 1, MINUTE + 59, 9), 5);
	assert_int_equal(passing(t, &five, 1, MINUTE + 60, 9), 5);
	assert_int_equal(passing(t, &five, 1, MINUTE + 119, 9), 0);
	assert_int_equal(passing(t, &five, 1, MINUTE + 120, 9), 5);
}

static void windows_of_several_units_begin_with_the_unit_of_the_first_request(void **state)
{
	const struct limit l = {
		.name = "l", .count = 2, .unit_s = 60, .units = 3, .over_quota = false
	};
	struct window_table *t = table(*state, 64);

	assert_int_equal(passing(t, &l, 1, MINUTE + 70, 9), 2);
	assert_int_equal(passing(t, &l, 1, MINUTE + 60 + 179, 9), 0);
	assert_int_equal(passing(t, &l, 1, MINUTE + 60 + 180, 9), 2);
}

/* The store still has the end of "60 minutes" after an edit to "1 hour". */
static void an_earlier_end_from_elsewhere_does_not_reset_a_window_of_one_unit(void **state)
{
	struct window_table *t = table(*state, 64);
	const struct window_key key = use(&five, 1).key;

	assert_int_equal(passing(t, &five, 1, MINUTE + 10, 9), 5);
	assert_non_null(window_join(t, &key, MINUTE + 30, MINUTE + 10));
	assert_false(passes(t, &five, 1, MINUTE + 10));
	assert_false(passes(t, &five, 1, MINUTE + 59));
}

static void an_earlier_end_from_elsewhere_holds_for_a_window_of_several_units(void **state)
{
	const struct limit l = { .name = "l", .count = 2, .unit_s = 60, .units = 3 };
	struct window_table *t = table(*state, 64);
	const struct window_key key = use(&l, 1).key;

	assert_int_equal(passing(t, &l, 1, MINUTE, 9), 2);
	assert_non_null(window_join(t, &key, MINUTE + 60, MINUTE));
	assert_false(passes(t, &l, 1, MINUTE + 59));
	assert_true(passes(t, &l, 1, MINUTE + 60));
}

static void requests_long_after_the_window_begin_a_new_one(void **state)
{
	struct window_table *t = table(*state, 64);

	assert_int_equal(passing(t, &five, 1, MINUTE, 9), 5);
	assert_int_equal(passing(t, &five, 1, MINUTE + 86400 + 30, 9), 5);
}

static void the_end_of_the_window_is_told(void **state)
{
	struct window_table *t = table(*state, 64);
	struct window_use u = use(&five, 1);

	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE + 45), 1);
	assert_int_equal(u.end_s, MINUTE + 60);
	assert_int_equal(u.count, 1);
	assert_int_equal(passing(t, &five, 1, MINUTE + 45, 4), 4);
	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE + 50), 0);
	assert_int_equal(u.end_s, MINUTE + 60);
	assert_int_equal(u.count, 5);
}

static void a_clock_that_was_put_back_does_not_lock_anyone_out(void **state)
{
	struct window_table *t = table(*state, 64);

	assert_int_equal(passing(t, &five, 1, MINUTE + 7200, 9), 5);
	assert_int_equal(passing(t, &five, 1, MINUTE, 9), 5);
	assert_int_equal(passing(t, &five, 1, MINUTE, 9), 0);
}

static void workers_in_different_seconds_count_in_one_window(void **state)
{
	const struct limit kib = {
		.name = "k", .count = 1000, .bytes = 1024, .unit_s = 60, .units = 1
	};
	struct window_table *t = table(*state, 64);
	struct window_use u = use(&kib, 2);
	size_t passed = 0;

	for (size_t i = 0; i < 20; i++) {
		passed += passes(t, &five, 1, MINUTE + 60);
		passed += passes(t, &five, 1, MINUTE + 59);
	}
	assert_int_equal(passed, 5);
	for (size_t i = 0; i < 4; i++) {
		assert_int_equal(window_take(t, NULL, &u, 1, MINUTE + 60), 1);
		assert_int_equal(u.reset_s, 60);
		window_charge(t, NULL, &u, 1, 256, MINUTE + 59);
	}
	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE + 59), 0);
	assert_int_equal(u.reset_s, 60);
}

static void all_workers_have_the_time_of_the_first(void **state)
{
	struct window_table *t = table(*state, 64);

	assert_int_equal(window_now_ms(t, 60100), 60100);
	assert_int_equal(window_now_ms(t, 59900), 60100);
	assert_int_equal(window_now_ms(t, 55100), 60100);
	assert_int_equal(window_now_ms(t, 60200), 60200);
	assert_int_equal(window_now_ms(t, 55199), 55199);
}

static void a_shorter_window_counts_at_once(void **state)
{
	struct window_table *t = table(*state, 64);
	const struct limit day = {
		.name = "d", .count = 1, .unit_s = 86400, .units = 1, .over_quota = false
	};

	assert_true(passes(t, &day, 1, MINUTE));
	assert_false(passes(t, &day, 1, MINUTE));
	assert_true(passes(t, &five, 1, MINUTE));
}

static void a_raised_limit_goes_on_counting(void **state)
{
	struct window_table *t = table(*state, 64);
	const struct limit seven = {
		.name = "five", .count = 7, .unit_s = 60, .units = 1, .over_quota = false
	};

	assert_int_equal(passing(t, &five, 1, MINUTE, 9), 5);
	assert_int_equal(passing(t, &seven, 1, MINUTE, 9), 2);
}

static void what_one_level_refuses_counts_at_no_level(void **state)
{
	struct window_table *t = table(*state, 64);

	assert_int_equal(passing(t, &five, 2, MINUTE, 5), 5);
	for (size_t i = 0; i < 20; i++) {
		struct window_use both[] = { use(&five, 1), use(&five, 2) };

		assert_int_equal(window_take(t, NULL, both, 2, MINUTE), 1);
	}
	assert_int_equal(passing(t, &five, 1, MINUTE, 9), 5);
}

static void over_quota_is_counted_and_passes(void **state)
{
	const struct limit soft = {
		.name = "s", .count = 2, .unit_s = 60, .units = 1, .over_quota = true
	};
	struct window_table *t = table(*state, 64);
	struct window_use u = use(&soft, 1);

	for (int64_t i = 1; i <= 5; i++) {
		assert_int_equal(window_take(t, NULL, &u, 1, MINUTE), 1);
		assert_int_equal(u.count, i);
	}
}

static void an_amount_of_bytes_is_reached_by_what_went_before(void **state)
{
	const struct limit mib = {
		.name = "m", .count = 100, .bytes = 1 << 20, .unit_s = 60, .units = 1
	};
	struct window_table *t = table(*state, 64);
	struct window_use u = use(&mib, 1);

	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE), 1);
	window_charge(t, NULL, &u, 1, (1 << 20) - 1, MINUTE);
	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE), 1);
	window_charge(t, NULL, &u, 1, 1, MINUTE + 59);
	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE + 59), 0);
	assert_int_equal(u.bytes, 1 << 20);
	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE + 60), 1);
}

static void what_ends_later_counts_in_the_window_it_ends_in(void **state)
{
	const struct limit kib = {
		.name = "k", .count = 100, .bytes = 1024, .unit_s = 60, .units = 1
	};
	struct window_table *t = table(*state, 64);
	struct window_use u = use(&kib, 1);

	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE), 1);
	window_charge(t, NULL, &u, 1, INT64_MAX, MINUTE + 61);
	window_charge(t, NULL, &u, 1, INT64_MAX, MINUTE + 61);
	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE + 62), 0);
	assert_int_equal(window_take(t, NULL, &u, 1, MINUTE + 120), 1);
}

static void the_longest_window_and_the_greatest_count_do_not_overflow(void **state)
{
	const struct limit l = { .name = "l",
		.count = INT64_MAX,
		.unit_s = 365 * 86400,
		.units = INT32_MAX,
		.over_quota = false };
	struct window_table *t = table(*state, 8);

	assert_int_equal(passing(t, &l, 1, MINUTE, 10), 10);
	assert_int_equal(passing(t, &l, 1, INT64_C(4000000000), 10), 10);
}

static void many_keys_are_counted_apart(void **state)
{
	enum {
		KEYS = 20000
	};
	struct window_table *t = table(*state, 2 * KEYS);
	size_t passed = 0;

	for (size_t round = 0; round < 7; round++)
		for (uint64_t k = 1; k <= KEYS; k++)
			passed += passes(t, &five, k, MINUTE);
	assert_int_equal(window_table_evicted(t), 0);
	assert_int_equal(passed, KEYS * 5);
}

static void windows_that_have_ended_make_room_without_loss(void **state)
{
	struct window_table *t = table(*state, 8);

	for (uint64_t k = 1; k <= WINDOW_WAYS; k++)
		assert_true(passes(t, &five, k, MINUTE));
	for (uint64_t k = 101; k <= 100 + WINDOW_WAYS; k++)
		assert_true(passes(t, &five, k, MINUTE + 60));
	assert_int_equal(window_table_evicted(t), 0);
}

static void in_a_full_table_short_and_idle_windows_go_first_and_that_is_told(void **state)
{
	struct window_table *t = table(*state, 8);

	assert_int_equal(passing(t, &hourly, 1, MINUTE, 7), 7);
	assert_int_equal(passing(t, &five, 2, MINUTE, 9), 5);
	for (uint64_t k = 100; k < 1100; k++)
		assert_true(passes(t, &five, k, MINUTE));
	assert_int_equal(window_table_evicted(t), 1000 - (WINDOW_WAYS - 2));
	assert_int_equal(passing(t, &five, 2, MINUTE, 9), 0);
	assert_int_equal(passing(t, &hourly, 1, MINUTE, 1000), 1000 - 7);
}

static void counters_of_one_request_do_not_make_room_for_each_other(void **state)
{
	struct window_table *t = table(*state, 8);
	const struct limit one = {
		.name = "one", .count = 1, .unit_s = 60, .units = 1, .over_quota = false
	};

	for (uint64_t k = 100; k < 200; k += 4) {
		struct window_use uses[] = { use(&one, k), use(&one, k + 1), use(&one, k + 2),
			use(&one, k + 3) };

		assert_int_equal(window_take(t, NULL, uses, 4, MINUTE), 4);
		for (size_t i = 0; i < 4; i++)
			assert_int_equal(window_take(t, NULL, &uses[i], 1, MINUTE), 0);
	}
}

static int64_t midnight_s(struct arena *a, const char *day)
{
	int64_t s;

	assert_true(clock_parse(arena_printf(a, "%sT00:00:00Z", day), &s));
	return s;
}

static void weeks_months_and_years_are_the_calendars(void **state)
{
	static const struct {
		int64_t unit_days, units;
		const char *first_call, *end;
	} cases[] = {
		{ 7, 1, "2027-01-03", "2027-01-04" },
		{ 7, 1, "2027-01-04", "2027-01-11" },
		{ 7, 2, "2026-12-31", "2027-01-11" },
		{ 30, 1, "2026-12-01", "2027-01-01" },
		{ 30, 1, "2027-01-31", "2027-02-01" },
		{ 30, 1, "2028-02-29", "2028-03-01" },
		{ 30, 3, "2026-11-01", "2027-02-01" },
		{ 30, 3, "2027-02-20", "2027-05-01" },
		{ 365, 1, "2028-01-01", "2029-01-01" },
		{ 365, 2, "2027-12-31", "2029-01-01" },
		{ 1, 30, "2027-02-20", "2027-03-22" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct limit l = {
			.count = 5, .unit_s = cases[i].unit_days * 86400, .units = cases[i].units
		};
		const int64_t end_s = midnight_s(*state, cases[i].end);
		struct window_table *t = table(*state, 8);

		assert_int_equal(passing(t, &l, 1, midnight_s(*state, cases[i].first_call), 3), 3);
		assert_int_equal(passing(t, &l, 1, end_s - 1, 9), 2);
		assert_int_equal(passing(t, &l, 1, end_s, 9), 5);
	}
}

static void a_running_month_keeps_its_end_and_the_next_is_the_calendars(void **state)
{
	const struct limit l = { .count = 5, .unit_s = 30 * 86400, .units = 1 };
	const int64_t now_s = midnight_s(*state, "2026-12-29");
	const int64_t end_s = midnight_s(*state, "2027-01-20");
	struct window_table *t = table(*state, 8);

	window_join(t, &(struct window_key){ 1, 1 }, end_s, now_s)->count = 3;
	assert_int_equal(passing(t, &l, 1, now_s, 9), 2);
	assert_int_equal(passing(t, &l, 1, end_s - 1, 9), 0);
	assert_int_equal(passing(t, &l, 1, end_s, 9), 5);
	assert_int_equal(passing(t, &l, 1, midnight_s(*state, "2027-02-01"), 9), 5);
}

static void addresses_yield_to_known_callers_and_are_still_counted(void **state)
{
	const uint64_t address = WINDOW_ADDRESS_MARK << 32;
	struct window_table *t = table(*state, 8);

	for (uint64_t k = 1; k <= WINDOW_WAYS; k++)
		assert_int_equal(passing(t, &hourly, address + k, MINUTE, 9), 9);
	for (uint64_t k = 1; k <= WINDOW_WAYS; k++)
		assert_true(passes(t, &five, k, MINUTE));
	for (uint64_t k = 100; k < 200; k++)
		assert_int_equal(passing(t, &five, address + k, MINUTE, 9), 5);
	for (uint64_t k = 1; k <= WINDOW_WAYS; k++)
		assert_int_equal(passing(t, &five, k, MINUTE, 9), 4);
}

/* Hashes its arguments as the gateway hashes a caller. */
static struct window_use generated_use(
	const struct limit *l, uint64_t seed, uint64_t number, bool is_address)
{
	const uint64_t input[] = { seed, number };
	struct window_use u = { .limit = l };
	uint64_t hash[2];

	siphash(secret, input, sizeof(input), hash);
	u.key = (struct window_key){ hash[0], hash[1] };
	if (is_address)
		window_key_mark_address(&u.key);
	return u;
}

static bool use_passes(struct window_table *t, struct window_use u, int64_t now_s)
{
	return window_take(t, NULL, &u, 1, now_s) == 1;
}

static void a_table_holds_its_stated_number_of_quotas(void **state)
{
	static const struct {
		size_t counters;
		size_t percent_addresses;
	} cases[] = { { 16, 0 }, { 17, 0 }, { 100, 50 }, { 1000, 0 }, { 20000, 100 }, { 20000, 50 },
		{ DEFAULT_COUNTERS, 0 } };

	for (size_t seed = 0; seed < ARRAY_LEN(cases); seed++) {
		const size_t n = cases[seed].counters;
		struct window_table *t = table(*state, n);
		size_t passed = 0;

		assert_int_equal(window_entries(t), window_table_places(n));
		for (size_t i = 0; i < 2 * n; i++) {
			const bool is_address = i % n % 100 < cases[seed].percent_addresses;

			passed += use_passes(
				t, generated_use(&once_a_day, seed, i % n, is_address), MINUTE);
		}
		assert_int_equal(passed, n);
		assert_int_equal(window_table_evicted(t), 0);
	}
}

/* In each second, as many windows come from the store as have just ended. */
static void a_full_table_evicts_nothing_while_windows_end_and_begin(void **state)
{
	enum {
		PER_SECOND = 8,
		WINDOW_S = DEFAULT_COUNTERS / PER_SECOND,
	};
	struct window_table *t = table(*state, DEFAULT_COUNTERS);

	for (uint64_t i = 0; i < 3 * (uint64_t)DEFAULT_COUNTERS; i++) {
		const struct window_use u = generated_use(NULL, 1, i, false);
		const int64_t now_s = MINUTE + (int64_t)(i / PER_SECOND);

		assert_non_null(window_join(t, &u.key, now_s + WINDOW_S, now_s));
	}
	assert_int_equal(window_table_evicted(t), 0);
}

static void a_flood_of_addresses_leaves_room_for_the_stated_number_of_quotas(void **state)
{
	enum {
		COUNTERS = 10000,
	};
	struct window_table *t = table(*state, COUNTERS);

	for (uint64_t i = 0; i < COUNTERS; i++) {
		for (uint64_t seed = 1; seed <= 3; seed++)
			assert_true(use_passes(t, generated_use(&five, seed, i, true), MINUTE));
		assert_true(use_passes(t, generated_use(&once_a_day, 0, i, false), MINUTE));
	}
	assert_true(window_table_evicted(t) > 0);
	for (uint64_t i = 0; i < COUNTERS; i++)
		assert_false(use_passes(t, generated_use(&once_a_day, 0, i, false), MINUTE));
}

/* The table goes from empty to overfull, and some counters are ended as a replica does it. */
static void every_counter_in_the_table_is_found(void **state)
{
	enum {
		COUNTERS = 120,
	};

	for (uint64_t seed = 0; seed < 20; seed++) {
		struct window_table *t = table(*state, COUNTERS);

		for (uint64_t i = 0; i < 2 * (uint64_t)COUNTERS; i++) {
			const struct window_use u =
				generated_use(NULL, seed, i, i % 10 < seed % 10);
			struct window_entry *added = window_open(t, &u.key, MINUTE + 60, MINUTE);

			for (size_t k = 0; k < window_entries(t); k++)
				if (window_at(t, k)->end_s != 0)
					assert_ptr_equal(window_find(t, &window_at(t, k)->key),
						window_at(t, k));
			if (i % 7 == 0)
				window_at(t, window_index(t, added) / 2)->end_s = 0;
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(exactly_so_many_pass_in_a_window),
		WITH_ARENA(a_window_ends_with_the_clocks_unit),
		WITH_ARENA(windows_of_several_units_begin_with_the_unit_of_the_first_request),
		WITH_ARENA(an_earlier_end_from_elsewhere_does_not_reset_a_window_of_one_unit),
		WITH_ARENA(an_earlier_end_from_elsewhere_holds_for_a_window_of_several_units),
		WITH_ARENA(requests_long_after_the_window_begin_a_new_one),
		WITH_ARENA(the_end_of_the_window_is_told),
		WITH_ARENA(a_clock_that_was_put_back_does_not_lock_anyone_out),
		WITH_ARENA(workers_in_different_seconds_count_in_one_window),
		WITH_ARENA(all_workers_have_the_time_of_the_first),
		WITH_ARENA(a_shorter_window_counts_at_once),
		WITH_ARENA(a_raised_limit_goes_on_counting),
		WITH_ARENA(what_one_level_refuses_counts_at_no_level),
		WITH_ARENA(over_quota_is_counted_and_passes),
		WITH_ARENA(the_longest_window_and_the_greatest_count_do_not_overflow),
		WITH_ARENA(an_amount_of_bytes_is_reached_by_what_went_before),
		WITH_ARENA(what_ends_later_counts_in_the_window_it_ends_in),
		WITH_ARENA(many_keys_are_counted_apart),
		WITH_ARENA(windows_that_have_ended_make_room_without_loss),
		WITH_ARENA(in_a_full_table_short_and_idle_windows_go_first_and_that_is_told),
		WITH_ARENA(counters_of_one_request_do_not_make_room_for_each_other),
		WITH_ARENA(weeks_months_and_years_are_the_calendars),
		WITH_ARENA(a_running_month_keeps_its_end_and_the_next_is_the_calendars),
		WITH_ARENA(addresses_yield_to_known_callers_and_are_still_counted),
		WITH_ARENA(a_table_holds_its_stated_number_of_quotas),
		WITH_ARENA(a_full_table_evicts_nothing_while_windows_end_and_begin),
		WITH_ARENA(a_flood_of_addresses_leaves_room_for_the_stated_number_of_quotas),
		WITH_ARENA(every_counter_in_the_table_is_found),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
