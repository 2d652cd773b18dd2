/* The way of countTogether from a RateLimiting to the stage of a gateway. */
#include "lib/base/arena.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void limit_put(struct served *s, const char *type, const char *value)
{
	served_put(s, "RateLimiting", "sign-ins",
		arena_printf(s->arena,
			"'spec':{'type':'%s','timeUnit':'min','unitTime':1,'requestCount':{'limit':5},'countTogether':%s}",
			type, value));
	served_settle(s);
}

static void the_stage_has_the_field(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'rateLimits':['sign-ins']}");
	limit_put(s, "advance", "true");
	served_says(s, "Ready", "True");
	assert_non_null(strstr(served_stage(s), "\"countTogether\":true"));
}

static void an_invalid_value_is_named(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'rateLimits':['sign-ins']}");
	limit_put(s, "advance", "'yes'");
	served_says(s, "ResolvedRefs", "spec.countTogether is");
	limit_put(s, "subscription", "true");
	served_says(s, "ResolvedRefs", "spec.countTogether needs a period of an hour");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_stage_has_the_field),
		cmocka_unit_test(an_invalid_value_is_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
