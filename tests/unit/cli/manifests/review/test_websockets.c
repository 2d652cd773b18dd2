/* `apictl check -A` lists the APIs whose WebSockets the upgrade may refuse. */
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "tests/support/review.h"
#include "tests/support/unit.h"

#define WARNING "warning ChangedByUpgrade: API shop/store: after the upgrade, a WebSocket"

static void an_api_with_a_limit_on_cost_is_listed_until_the_upgrade(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	served_spec(s, "{'cost':{'format':'llm'},'routes':[{'path':'/v1/*','open':true}]}");
	review_assert_lacks(s, WARNING);
	served_put(s, "RateLimiting", "budget",
		"'spec':{'timeUnit':'day','requestCount':{'limit':5},'cost':{'limit':9}}");
	served_spec(s, "{'rateLimits':['budget']}");
	review_assert_has(s, WARNING);
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_VERSION "'}");
	review_assert_lacks(s, WARNING);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_api_with_a_limit_on_cost_is_listed_until_the_upgrade),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
