#include "gateway/core/limit/header.h"
#include "lib/base/attr.h"
#include "tests/support/unit.h"

static void each_draft_yields_its_lowest_remainder(void **state UNUSED)
{
	static const struct {
		const char *name;
		const char *value;
		int64_t remaining;
	} cases[] = {
		{ "RateLimit-Remaining", "7", 7 },
		{ "RateLimit", "limit=100, remaining=50, reset=17", 50 },
		{ "ratelimit", "\"day\"; r=900; t=1, \"minute\"; r=0; t=17", 0 },
		{ "RateLimit", "\"minute\";a=5;w=1", 5 },
		{ "RateLimit", "\"\\\";r=1;\";r=8;pk=:cj0x:", 8 },
		{ "RateLimit", "\"open;r=1\\", INT64_MAX },
		{ "RateLimit", "r=-1;r=;r;a=1.5;r=99999999999999999999;ar=1", INT64_MAX },
		{ "RateLimit", "", INT64_MAX },
		{ "RateLimit-Policy", "\"minute\";r=1", INT64_MAX },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_int_equal(
			limit_header_remaining(span_of(cases[i].name), span_of(cases[i].value)),
			cases[i].remaining);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_draft_yields_its_lowest_remainder),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
