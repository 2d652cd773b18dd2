/* The reason for a throttling tier without a policy. */
#include "lib/base/arena.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void put_limit(struct served *s, const char *type, const char *unit)
{
	served_put(s, "RateLimiting", "gold",
		arena_printf(s->arena,
			"'spec':{'type':'%s','timeUnit':'%s','unitTime':1,'requestCount':{'limit':5}}",
			type, unit));
	served_document(s, "v1", "x-wso2-throttling-tier: gold");
	served_settle(s);
}

static void an_invalid_limit_is_not_called_missing(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	put_limit(s, "advance", "fortnight");
	served_says(s, "PoliciesResolved", "False InvalidPolicy");
	served_says(s, "Stalled", "True InvalidPolicy");
	put_limit(s, "application", "min");
	served_says(s, "PoliciesResolved", "False InvalidPolicy");
}

static void a_limit_that_becomes_invalid_stays_in_force(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	put_limit(s, "advance", "min");
	served_says(s, "PoliciesResolved", "True");
	put_limit(s, "advance", "fortnight");
	served_says(s, "ResolvedRefs", "False InvalidPolicy");
	served_says(s, "PoliciesResolved", "False InvalidPolicy");
	served_says(s, "PoliciesResolved", "the gateway keeps its last limits");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_invalid_limit_is_not_called_missing),
		cmocka_unit_test(a_limit_that_becomes_invalid_stays_in_force),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
