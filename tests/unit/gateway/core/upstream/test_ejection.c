#include "gateway/core/upstream/ejection.h"
#include "lib/base/arena.h"
#include "tests/support/unit.h"

enum {
	START_MS = 1000,
	DUE_MS = START_MS + 30000,
};

/* weights: a digit for each target. */
static struct ejection *ejection_of(struct arena *a, const char *weights)
{
	static struct contract_ejection three = { .failures = 3, .seconds = 30 };
	struct contract_endpoint *e = arena_alloc(a, sizeof(*e));

	e->ejection = &three;
	e->n_urls = e->n_weights = strlen(weights);
	e->weights = arena_alloc(a, e->n_urls * sizeof(*e->weights));
	for (size_t i = 0; i < e->n_urls; i++)
		e->weights[i] = (uint32_t)(weights[i] - '0');
	return ejection_new(a, e);
}

/* outcomes: f for a failure, s for a success, - for neither. Returns the last change. */
static enum ejection_change attempts(
	struct ejection *e, size_t target, const char *outcomes, int64_t now_ms)
{
	enum ejection_change change = EJECTION_UNCHANGED;

	for (; *outcomes; outcomes++)
		change = ejection_count(e, target,
			*outcomes == 'f'   ? BREAKER_FAILURE
			: *outcomes == 's' ? BREAKER_SUCCESS
					   : BREAKER_NOTHING,
			ejection_attempt(e, target, now_ms), now_ms);
	return change;
}

static void only_failures_in_a_row_eject(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct ejection *e = ejection_of(a, "91");

	assert_int_equal(attempts(e, 1, "ffsffsf-f", START_MS), EJECTION_UNCHANGED);
	assert_int_equal(attempts(e, 0, "s", START_MS), EJECTION_UNCHANGED);
	assert_int_equal(ejection_skipped(e, START_MS), 0);
	assert_int_equal(attempts(e, 1, "f", START_MS), EJECTION_BEGUN);
	assert_int_equal(ejection_skipped(e, DUE_MS - 1), 2);
	assert_int_equal(ejection_until_ms(e, 1), DUE_MS);
}

static void one_trial_decides_whether_it_returns(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct ejection *e = ejection_of(a, "91");

	attempts(e, 0, "s", START_MS);
	attempts(e, 1, "fff", START_MS);
	assert_int_equal(ejection_count(e, 1, BREAKER_SUCCESS, false, START_MS),
		EJECTION_UNCHANGED); /* begun earlier */
	assert_int_equal(attempts(e, 1, "-", DUE_MS), EJECTION_UNCHANGED);
	assert_int_equal(ejection_skipped(e, DUE_MS), 0);
	assert_true(ejection_attempt(e, 1, DUE_MS));
	assert_int_equal(ejection_skipped(e, DUE_MS), 2);
	assert_int_equal(ejection_count(e, 1, BREAKER_FAILURE, true, DUE_MS), EJECTION_RENEWED);
	assert_int_equal(ejection_skipped(e, DUE_MS + 29999), 2);
	assert_int_equal(attempts(e, 1, "s", DUE_MS + 30000), EJECTION_ENDED);
	assert_int_equal(attempts(e, 1, "ff", DUE_MS + 30000), EJECTION_UNCHANGED);
}

static void at_most_half_of_those_with_a_weight_are_out(void **state UNUSED)
{
	static const struct {
		const char *weights;
		uint32_t out;
	} cases[] = { { "1000", 0 }, { "1100", 1 }, { "1110", 1 }, { "1111", 3 } };
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct ejection *e = ejection_of(a, cases[i].weights);

		for (size_t k = 0; cases[i].weights[k] == '1'; k++)
			attempts(e, k, "fffff", START_MS);
		for (size_t k = 0; k < strlen(cases[i].weights); k++)
			assert_int_equal(ejection_until_ms(e, k) > 0, cases[i].out >> k & 1);
	}
}

static void a_backend_is_skipped_only_while_the_others_do_better(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct ejection *e = ejection_of(a, "911");

	attempts(e, 1, "s", START_MS);
	attempts(e, 0, "fff", START_MS);
	assert_int_equal(ejection_skipped(e, START_MS), 0); /* the third has never responded */
	assert_int_equal(attempts(e, 0, "f", START_MS), EJECTION_UNCHANGED);
	attempts(e, 2, "sf", START_MS);
	assert_int_equal(ejection_skipped(e, START_MS), 1);
	attempts(e, 2, "f", START_MS);
	assert_int_equal(ejection_skipped(e, START_MS), 0);
	attempts(e, 0, "ffffffff", START_MS);
	attempts(e, 2, "ff", START_MS);
	assert_int_equal(ejection_skipped(e, START_MS), 0);
	assert_int_equal(attempts(e, 0, "s", START_MS), EJECTION_ENDED);
}

static void a_backend_that_returns_makes_room_for_another(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct ejection *e = ejection_of(a, "11");

	attempts(e, 0, "fff", START_MS);
	assert_int_equal(attempts(e, 1, "fff", DUE_MS), EJECTION_UNCHANGED);
	attempts(e, 0, "s", DUE_MS);
	assert_int_equal(attempts(e, 1, "fff", DUE_MS), EJECTION_BEGUN);
}

static void an_edit_keeps_an_ejection_unless_no_other_has_a_weight(void **state UNUSED)
{
	static const struct {
		const char *weights;
		uint32_t skipped;
	} cases[] = { { "55", 2 }, { "01", 0 }, { "10", 0 } };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct ejection *old = ejection_of(a, "91");

	attempts(old, 0, "s", START_MS);
	attempts(old, 1, "fff", START_MS);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct ejection *e = ejection_of(a, cases[i].weights);

		ejection_inherit(e, old);
		assert_int_equal(ejection_skipped(e, START_MS), cases[i].skipped);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_failures_in_a_row_eject),
		cmocka_unit_test(one_trial_decides_whether_it_returns),
		cmocka_unit_test(at_most_half_of_those_with_a_weight_are_out),
		cmocka_unit_test(a_backend_is_skipped_only_while_the_others_do_better),
		cmocka_unit_test(a_backend_that_returns_makes_room_for_another),
		cmocka_unit_test(an_edit_keeps_an_ejection_unless_no_other_has_a_weight),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
