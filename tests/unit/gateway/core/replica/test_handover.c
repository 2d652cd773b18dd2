/* Counts through rollouts, without a store. */
#include "gateway/core/replica/member.h"
#include "tests/support/gateway/replicas.h"
#include "tests/support/unit.h"

enum {
	CALLERS = 200, /* more than there are pools, and slots of the handover */
};

static const struct limit daily = { .name = "l", .count = 20, .unit_s = 86400, .units = 1 };

static void callers_pass(size_t from, size_t n, int64_t tries, int64_t expected)
{
	for (uint64_t key = 1; key <= CALLERS; key++) {
		assert_int_equal(net_passing(from, n, &daily, key, tries), expected);
		net_pass_time(1);
	}
}

static void rollouts_keep_every_count(void **state)
{
	(void)state;
	for (size_t n = 1; n <= 3; n++) {
		net_begin_again();
		net_meet(n);
		for (size_t old = 0; old < 3; old++) {
			callers_pass(old, n, 4, 4);
			net_come(old + n);
			net_pass_time(300);
			callers_pass(old, n + 1, 2, 2);
			net_leave(old, 200);
		}
		callers_pass(3, n, 9, 2);
	}
}

static void counts_arrive_once_whatever_the_network_does(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 20; seed++) {
		net_begin_again();
		net_meet(1);
		callers_pass(0, 1, 7, 7);
		net_come(1);
		net_pass_time(300);
		net.chance = seed;
		net_leave(0, 0);
		net.chance = 0;
		net_pass_time(SHARE_AWAY_MS);
		callers_pass(1, 1, 20, 13);
	}
}

static void replicas_that_end_together_leave_all_to_the_last(void **state)
{
	bool are_done = false;

	(void)state;
	net_meet(3);
	callers_pass(0, 3, 9, 9);
	while (!are_done) {
		are_done = share_hand_over(&net.at[0].share);
		are_done = share_hand_over(&net.at[1].share) && are_done;
		net_pass_time(10);
	}
	callers_pass(2, 1, 20, 11);
}

static void nothing_is_reserved_for_a_listed_pod_that_has_ended(void **state)
{
	(void)state;
	net_meet(2);
	net.at[0].is_cached = true;
	net_leave(0, 200);
	assert_int_equal(net_passing(1, 1, &daily, 1, 30), 20);
	net_come(2); /* which never hears it */
	net_pass_time(SHARE_AWAY_MS + 200);
	for (uint64_t key = 2; key < 10; key++)
		assert_int_equal(net_passing(1, 2, &daily, key, 30), 20);
}

static void a_replica_of_the_last_release_gets_no_item_that_it_would_refuse(void **state)
{
	(void)state;
	net_meet(1);
	callers_pass(0, 1, 7, 7);
	net_come(1);
	net.at[1].share.memory->id = UINT64_C(0x0123456789abcdef);
	net_pass_time(300);
	net_leave(0, 200);
	assert_int_equal(net.n_said, 0);
}

static void a_raised_limit_holds_for_the_next_call(void **state)
{
	struct limit raised = daily;

	(void)state;
	raised.count += 3;
	net_meet(3);
	assert_int_equal(net_passing(0, 3, &daily, 1, 30), 20);
	assert_int_equal(net_passing(0, 3, &raised, 1, 3), 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		ON_A_NETWORK(rollouts_keep_every_count),
		ON_A_NETWORK(counts_arrive_once_whatever_the_network_does),
		ON_A_NETWORK(replicas_that_end_together_leave_all_to_the_last),
		ON_A_NETWORK(nothing_is_reserved_for_a_listed_pod_that_has_ended),
		ON_A_NETWORK(a_replica_of_the_last_release_gets_no_item_that_it_would_refuse),
		ON_A_NETWORK(a_raised_limit_holds_for_the_next_call),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
