#include "gateway/core/upstream/affinity.h"
#include "lib/base/arena.h"
#include "tests/support/unit.h"

enum {
	CALLERS = 10000,
};

static size_t target_of(uint32_t caller, uint32_t canary_percent, uint32_t excluded)
{
	const char *urls[] = { "http://a", "http://b", "http://canary" };
	uint32_t weights[] = { 100 - canary_percent, 100 - canary_percent, 2 * canary_percent };
	const struct contract_endpoint e = {
		.urls = urls, .n_urls = 3, .weights = weights, .n_weights = 3
	};

	return affinity_hashed_target(&e, caller, excluded);
}

static void a_higher_weight_moves_its_share_of_callers_only_towards_the_canary(void **state UNUSED)
{
	for (uint32_t percent = 10; percent <= 100; percent += 10) {
		size_t n = 0;

		for (uint32_t caller = 0; caller < CALLERS; caller++) {
			const size_t target = target_of(caller, percent, 0);

			assert_true(target == 2 || target == target_of(caller, percent - 10, 0));
			n += target == 2;
		}
		assert_in_range(n, (percent - 2) * CALLERS / 100, (percent + 2) * CALLERS / 100);
	}
}

static void an_excluded_target_moves_only_its_own_callers(void **state UNUSED)
{
	for (uint32_t caller = 0; caller < CALLERS; caller++) {
		const size_t before = target_of(caller, 30, 0);

		assert_int_equal(target_of(caller, 30, 1) == before, before != 0);
		assert_int_equal(target_of(caller, 0, 3), SIZE_MAX);
	}
}

static void a_full_cookie_loses_its_oldest_pin(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct pins pins = { 0 };

	for (uint32_t list = 0; list <= AFFINITY_MAX_PINS; list++)
		pins_set(&pins, (struct pin){ list, UINT32_MAX, 7 });
	pins_parse(span_of(pins_format(a, &pins)), &pins);
	assert_int_equal(pins.n, AFFINITY_MAX_PINS);
	assert_null(pins_find(&pins, 0));
	assert_int_equal(pins.at[0].url, UINT32_MAX);
	pins_remove(&pins, 5);
	assert_int_equal(pins.n, AFFINITY_MAX_PINS - 1);
	assert_null(pins_find(&pins, 5));
}

/* Browsers keep such a cookie across an upgrade. */
static void a_released_cookie_names_the_same_backend(void **state UNUSED)
{
	const char *urls[] = { "http://a", "http://b" };
	const struct contract_endpoint e = { .urls = urls, .n_urls = 2 };
	struct pins pins = { 0 };

	pins_parse(span_of("00000001306f1a8b00000002"), &pins);
	assert_int_equal(pins.n, 1);
	assert_int_equal(affinity_pinned_target(&e, pins_find(&pins, 1), 0), 1);
}

static void only_pins_are_copied_from_a_cookie(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct pins pins;

	pins_parse(span_of("x..-00000010000000200000003.000000010000000200000003.00"), &pins);
	assert_string_equal(pins_format(a, &pins), "000000010000000200000003");
}

static void the_cookies_path_is_the_encoded_base_path(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct contract_api api = { .base_path = "" };
	const struct contract_endpoint e = { .affinity =
						     &(struct contract_affinity){ .name = "r" } };
	const struct verdict v = { .api = &api, .endpoint = &e };

	assert_string_equal(
		affinity_set_cookie(a, &v, "1", false).at, "r=1; Path=/; HttpOnly; SameSite=Lax");
	api.base_path = "/le café";
	assert_string_equal(affinity_set_cookie(a, &v, "1", true).at,
		"r=1; Path=/le%20caf%C3%A9; HttpOnly; SameSite=Lax; Secure");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(
			a_higher_weight_moves_its_share_of_callers_only_towards_the_canary),
		cmocka_unit_test(an_excluded_target_moves_only_its_own_callers),
		cmocka_unit_test(a_full_cookie_loses_its_oldest_pin),
		cmocka_unit_test(a_released_cookie_names_the_same_backend),
		cmocka_unit_test(only_pins_are_copied_from_a_cookie),
		cmocka_unit_test(the_cookies_path_is_the_encoded_base_path),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
