/* Limits that several replicas share, while all are well. */
#include "gateway/core/limit/count.h"
#include "tests/support/gateway/replicas.h"
#include "tests/support/unit.h"

static void so_many_pass_as_the_limit_says_whoever_is_asked(void **state)
{
	(void)state;
	for (size_t n = 2; n <= 5; n++) {
		net_begin_again();
		net_meet(n);
		for (int64_t count = 1; count < 400; count += 1 + count / 7) {
			struct limit l = net_limit(count);

			assert_int_equal(net_passing(0, n, &l, (uint64_t)count, count + 50), count);
		}
	}
}

static void all_of_them_may_come_to_one(void **state)
{
	struct limit l = net_limit(1000);

	(void)state;
	net_meet(3);
	for (size_t i = 0; i < 3; i++)
		assert_int_equal(net_passing(i, 1, &l, i + 1, 1100), 1000);
}

static void what_a_replica_does_not_use_others_may(void **state)
{
	(void)state;
	for (size_t n = 2; n <= 5; n++)
		for (int64_t count = 10; count < 3000; count *= 3) {
			struct limit l = net_limit(count);
			int64_t first;

			net_begin_again();
			net_meet(n);
			first = net_passing(0, 1, &l, (uint64_t)count, count / 2);
			assert_int_equal(first, count / 2);
			assert_int_equal(
				net_passing(1, n - 1, &l, (uint64_t)count, count), count - first);
		}
}

static void the_first_pass_and_the_others_do_not(void **state)
{
	struct limit l = net_limit(60);

	(void)state;
	net_meet(3);
	assert_int_equal(net_passing(0, 3, &l, 7, 60), 60);
	assert_int_equal(net_passing(0, 3, &l, 7, 60), 0);
}

static void far_below_a_limit_nothing_is_said(void **state)
{
	struct limit l = net_limit(500);

	(void)state;
	net_meet(3);
	for (uint64_t key = 1; key < 20; key++)
		assert_int_equal(net_passing(0, 3, &l, key, 24), 24);
	assert_int_equal(net.n_said, 0);
}

static void few_words_are_enough_for_many_requests(void **state)
{
	struct limit l = net_limit(20000);

	(void)state;
	net_meet(3);
	for (size_t i = 0; i < 200; i++)
		assert_int_equal(net_passing(0, 3, &l, 7, 90), 90);
	assert_in_range(net.n_said, 3, 18000 / 4);
}

static void windows_of_several_units_are_the_same_for_all(void **state)
{
	struct limit l = { .name = "l", .count = 100, .unit_s = 60, .units = 3 };

	(void)state;
	net_meet(3);
	assert_int_equal(net_passing(0, 1, &l, 7, 40), 40);
	net_pass_time(60000); /* begun by another one in its second minute */
	assert_int_equal(net_passing(1, 2, &l, 7, 100), 60);
	net_pass_time(120000);
	assert_int_equal(net_passing(0, 3, &l, 7, 200), 100);
}

/* Calls come to three replicas in turn, for 20 seconds. */
static int64_t passing_in_seconds(const struct limit *l, uint64_t key, int64_t every_ms)
{
	int64_t passed = 0;

	net_pass_time(2500 - net.now_ms % 1000);
	for (int64_t i = 0, end_ms = net.now_ms + 19400; net.now_ms < end_ms; i++) {
		passed += net_passes((size_t)i % 3, l, key);
		net_pass_time(every_ms);
	}
	return passed;
}

static void a_limit_per_second_is_exact_although_clocks_differ(void **state)
{
	static const int64_t skews_ms[] = { 0, 3, 60 };
	const struct limit five = { .name = "l", .count = 5, .unit_s = 1, .units = 1 };
	const struct limit many = { .name = "l", .count = 100, .unit_s = 1, .units = 1 };

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(skews_ms); i++) {
		net_begin_again();
		net.at[0].ahead_ms = -skews_ms[i];
		net.at[2].ahead_ms = skews_ms[i];
		net_meet(3);
		for (size_t owner = 0; owner < 3; owner++) {
			const uint64_t key = net_key_of(owner);

			assert_int_equal(passing_in_seconds(&five, key, 17), 20 * 5);
			assert_int_equal(passing_in_seconds(&many, key, 1), 20 * 100);
		}
	}
}

static void bytes_count_wherever_they_moved(void **state)
{
	struct limit l = {
		.name = "l", .count = 1000000, .bytes = 10000, .unit_s = 60, .units = 1
	};
	int64_t n = 0;

	(void)state;
	net_meet(3);
	for (size_t i = 0; i < 100; i++) {
		struct share *s = &net.at[i % 3].share;
		struct window_use u = { .key = { 7, 7 * 31 }, .limit = &l };

		if (net_passes(i % 3, &l, 7)) {
			n++;
			window_charge(s->table, s, &u, 1, 1000, net.now_ms / 1000);
			net_deliver();
		}
		net.now_ms += 200;
	}
	assert_in_range(n, 10, 12);
}

static void the_owner_learns_all_bytes_of_a_burst(void **state UNUSED)
{
	const struct limit l = {
		.name = "l", .count = 1000000, .bytes = 10000, .unit_s = 60, .units = 1
	};

	for (int is_answered = 0; is_answered < 2; is_answered++) {
		net_begin_again();
		net_meet(2);
		const uint64_t key = net_key_of(0);
		const struct window_use u = { .key = { key, key * 31 }, .limit = &l };
		struct share *s = &net.at[1].share;

		assert_int_equal(net_passing(1, 1, &l, key, 10), 10);
		for (int i = 0; i < 10; i++) {
			window_charge(s->table, s, &u, 1, 1000, net.now_ms / 1000);
			if (is_answered)
				net_deliver();
			if (i == 8 && is_answered)
				assert_true(net_passes(0, &l, key));
		}
		net_pass_time(200);
		assert_false(net_passes(0, &l, key));
	}
}

static void limits_that_refuse_nobody_are_not_talked_about(void **state)
{
	struct limit l = net_limit(3);

	(void)state;
	l.over_quota = true;
	net_meet(3);
	assert_int_equal(net_passing(0, 3, &l, 7, 30), 30);
	assert_int_equal(net.n_said, 0);
}

/* How many exchanges between the replicas a request waits for, if it counts for two keys. */
static int exchanges_for(const struct limit *l, uint64_t first, uint64_t second)
{
	struct share *s = &net.at[0].share;
	int n = 0;

	for (; n < SHARE_PATIENCE_MS; n++) {
		struct window_use uses[] = { { .key = { first, first * 31 }, .limit = l },
			{ .key = { second, second * 31 }, .limit = l } };

		s->now_ms = ++net.now_ms;
		s->may_wait = true;
		if (window_take(s->table, s, uses, 2, net.now_ms / 1000) == 2)
			break;
		net_deliver();
	}
	net_deliver();
	return n;
}

/* There are more callers than an owner has pools. */
static void counters_of_one_request_do_not_evict_each_other(void **state)
{
	struct limit l = net_limit(1000000);

	(void)state;
	l.unit_s = 86400; /* began before the replicas came, so each counter needs a pool */
	net_meet(3);
	for (uint64_t api = 1; api <= 8; api++)
		for (uint64_t caller = 100; caller < 200; caller++)
			assert_in_range(exchanges_for(&l, api, caller), 0, 4);
}

static const struct limit monthly = { .name = "l", .count = 100, .unit_s = 30 * 86400, .units = 1 };

static void a_month_that_ends_off_the_calendar_is_the_same_for_all(void **state UNUSED)
{
	net_meet(3);
	for (size_t owner = 0; owner < 2; owner++) {
		const uint64_t key = net_key_of(owner);
		const int64_t now_s = net.now_ms / 1000;
		const int64_t days = owner == 0 ? 2 : 29;

		window_join(net.at[owner].share.table, &(struct window_key){ key, key * 31 },
			now_s + days * 86400, now_s)
			->count = 40;
		assert_int_equal(net_passing(2, 1, &monthly, key, 100), 60);
	}
}

static void a_late_clock_carries_no_calls_into_a_shorter_month(void **state UNUSED)
{
	const int64_t february_ms = INT64_C(1706745600000);
	uint64_t key;

	net.now_ms = february_ms - 600000;
	net_meet(2);
	key = net_key_of(0);
	assert_int_equal(net_passing(1, 1, &monthly, key, 40), 40);
	net.at[0].ahead_ms = 500;
	net_pass_time(february_ms - 400 - net.now_ms);
	assert_true(net_passes(0, &monthly, key));
	net_pass_time(2000);
	assert_int_equal(net_passing(0, 2, &monthly, key, 200), 99);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		ON_A_NETWORK(so_many_pass_as_the_limit_says_whoever_is_asked),
		ON_A_NETWORK(all_of_them_may_come_to_one),
		ON_A_NETWORK(what_a_replica_does_not_use_others_may),
		ON_A_NETWORK(the_first_pass_and_the_others_do_not),
		ON_A_NETWORK(far_below_a_limit_nothing_is_said),
		ON_A_NETWORK(few_words_are_enough_for_many_requests),
		ON_A_NETWORK(windows_of_several_units_are_the_same_for_all),
		ON_A_NETWORK(a_limit_per_second_is_exact_although_clocks_differ),
		ON_A_NETWORK(bytes_count_wherever_they_moved),
		ON_A_NETWORK(the_owner_learns_all_bytes_of_a_burst),
		ON_A_NETWORK(limits_that_refuse_nobody_are_not_talked_about),
		ON_A_NETWORK(counters_of_one_request_do_not_evict_each_other),
		ON_A_NETWORK(a_month_that_ends_off_the_calendar_is_the_same_for_all),
		ON_A_NETWORK(a_late_clock_carries_no_calls_into_a_shorter_month),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
