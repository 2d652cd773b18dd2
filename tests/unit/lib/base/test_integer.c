#include "lib/base/attr.h"
#include "lib/base/integer.h"
#include "tests/support/unit.h"

static void a_number_within_its_bounds_is_parsed(void **state UNUSED)
{
	int64_t n = 0;

	assert_int_equal(integer_or("0", 0, 0, 7), 0);
	assert_int_equal(integer_or("0080", 1, 80, 7), 80);
	assert_int_equal(integer_or("-1", -1, 80, 7), -1);
	assert_int_equal(integer_or("9223372036854775807", 0, INT64_MAX, 7), INT64_MAX);
	assert_int_equal(integer_or("-9223372036854775808", INT64_MIN, 0, 7), INT64_MIN);
	assert_true(integer_parse((struct span){ "123", 2 }, 0, 99, &n));
	assert_int_equal(n, 12);
}

static void any_other_text_leaves_the_result_unchanged(void **state UNUSED)
{
	static const char *const texts[] = { NULL, "", "-", "+1", " 1", "1 ", "1d", "1.0", "1e3",
		"0x10", "--1", "9223372036854775808", "-9223372036854775809",
		"18446744073709551617" };
	int64_t n = 7;

	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		assert_false(integer_parse(span_of(texts[i]), INT64_MIN, INT64_MAX, &n));
	assert_false(integer_parse(span_of("81"), 1, 80, &n));
	assert_false(integer_parse(span_of("0"), 1, 80, &n));
	assert_false(integer_parse(span_of("-0"), 0, 80, &n));
	assert_int_equal(n, 7);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_number_within_its_bounds_is_parsed),
		cmocka_unit_test(any_other_text_leaves_the_result_unchanged),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
