/* Guessed passwords: who has to wait, and for how long. */
#include "lib/base/arena.h"
#include "portal/people/guesses.h"
#include "tests/support/unit.h"

static int begin(void **state)
{
	*state = guesses_new(7);
	return 0;
}

static int end(void **state)
{
	guesses_free(*state);
	return 0;
}

static void guess(struct guesses *g, int n, const char *user, const char *peer, int64_t now_s)
{
	while (n-- > 0)
		guesses_add(g, user, peer, now_s);
}

static void pauses_grow_to_a_minute(void **state)
{
	static const int64_t expected[] = { 0, 0, 0, 0, 1, 2, 4, 8, 16, 32, 60, 60 };
	struct guesses *g = *state;

	for (size_t i = 0; i < ARRAY_LEN(expected); i++) {
		guess(g, 1, "admin", "10.0.0.1", 1000);
		assert_int_equal(guesses_wait_s(g, "admin", "10.0.0.1", 1000), expected[i]);
	}
	assert_int_equal(guesses_wait_s(g, "admin", "10.0.0.1", 1059), 1);
	assert_int_equal(guesses_wait_s(g, "admin", "10.0.0.1", 1060), 0);
}

static void nobody_is_locked_out_from_another_address(void **state)
{
	struct guesses *g = *state;
	char peer[32];

	for (int i = 0; i < 1000; i++) {
		(void)snprintf(peer, sizeof(peer), "10.1.%d.%d", i / 250, i % 250);
		guess(g, 10, "admin", peer, 1000);
	}
	assert_int_equal(guesses_wait_s(g, "admin", "192.0.2.1", 1000), 0);
	guess(g, 1, "admin", "192.0.2.1", 1000); /* mistyped, while the others guess */
	assert_int_equal(guesses_wait_s(g, "admin", "192.0.2.1", 1000), 1);
}

static void other_users_of_an_address_do_not_wait(void **state)
{
	struct guesses *g = *state;

	guess(g, 100, "bob", "10.0.0.1", 1000);
	assert_int_equal(guesses_wait_s(g, "admin", "10.0.0.1", 1000), 0);
}

static void right_password_ends_the_pause_of_its_user_only(void **state)
{
	struct guesses *g = *state;

	guess(g, GUESSES_FREE, "admin", "10.0.0.1", 1000);
	guess(g, GUESSES_FREE, "ann", "10.0.0.1", 1000);
	guesses_end(g, "ann", "10.0.0.1");
	assert_int_equal(guesses_wait_s(g, "ann", "10.0.0.1", 1000), 0);
	assert_int_equal(guesses_wait_s(g, "admin", "10.0.0.1", 1000), 1);
}

static void an_hour_without_guesses_ends_the_count(void **state)
{
	struct guesses *g = *state;

	guess(g, 20, "admin", "10.0.0.1", 1000);
	guess(g, 1, "admin", "10.0.0.1", 1000 + GUESSES_FORGET_S);
	assert_int_equal(guesses_wait_s(g, "admin", "10.0.0.1", 1000 + GUESSES_FORGET_S), 0);
}

static void ipv6_network_counts_as_one_address(void **state)
{
	struct guesses *g = *state;
	char peer[64];

	for (int i = 0; i < GUESSES_FREE; i++) {
		(void)snprintf(peer, sizeof(peer), "2001:db8:1:2::%x", i);
		guess(g, 1, "admin", peer, 1000);
	}
	assert_int_equal(guesses_wait_s(g, "admin", "2001:db8:1:2:ffff::1", 1000), 1);
	assert_int_equal(guesses_wait_s(g, "admin", "2001:db8:1:3::1", 1000), 0);
}

static void flood_of_names_costs_no_memory(void **state)
{
	struct guesses *g = *state;
	char user[32];

	for (int i = 0; i < 20000; i++) {
		(void)snprintf(user, sizeof(user), "user-%d", i);
		guess(g, 1, user, "10.0.0.1", 1000 + i / 100);
	}
	guess(g, 20, "admin", "10.0.0.1", 1199);
	assert_int_equal(guesses_wait_s(g, "admin", "10.0.0.1", 1199), GUESSES_MAX_WAIT_S);
	assert_int_equal(guesses_wait_s(g, "admin", "10.0.0.2", 1199), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(pauses_grow_to_a_minute, begin, end),
		cmocka_unit_test_setup_teardown(
			nobody_is_locked_out_from_another_address, begin, end),
		cmocka_unit_test_setup_teardown(other_users_of_an_address_do_not_wait, begin, end),
		cmocka_unit_test_setup_teardown(
			right_password_ends_the_pause_of_its_user_only, begin, end),
		cmocka_unit_test_setup_teardown(an_hour_without_guesses_ends_the_count, begin, end),
		cmocka_unit_test_setup_teardown(ipv6_network_counts_as_one_address, begin, end),
		cmocka_unit_test_setup_teardown(flood_of_names_costs_no_memory, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
