/* Limits on cost reach only the gateways that measure cost. */
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void limit_put(struct served *s, const char *members)
{
	served_put(s, "RateLimiting", "budget",
		arena_printf(s->arena,
			"'spec':{'type':'advance','timeUnit':'day','unitTime':1,'requestCount':{'limit':5},%s}",
			members));
}

/* Publishes a plan as ratelimit-svc does. */
static void plan_publish(struct served *s)
{
	struct policies all;

	policies_defaults(s->arena, &all);
	policies_put(s->arena, &all, POLICY_SUBSCRIPTION,
		&(struct policy){ .name = "tokens",
			.count = 5,
			.cost = 4711,
			.unit_time = 1,
			.time_unit = "day" });
	served_put(s, "ConfigMap", CALLER_POLICIES_CONFIG_MAP,
		arena_printf(s->arena, "'data':{'" POLICIES_KEY "':%s}",
			json_text(s->arena, json_string(s->arena, policies_yaml(s->arena, &all)))));
}

static void spec_settle(struct served *s, const char *spec)
{
	served_spec(s, spec);
	served_settle(s);
}

static void the_stage_of_an_api_without_cost_has_no_cost(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	plan_publish(s);
	limit_put(s, "'cost':{'limit':9}");
	spec_settle(s, "{}");
	served_says(s, "Ready", "True");
	assert_non_null(strstr(served_stage(s), "\"tokens\""));
	assert_null(strstr(served_stage(s), "\"cost\""));
}

static void a_limit_or_plan_on_cost_needs_the_setting(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "portal", "{}");
	plan_publish(s);
	limit_put(s, "'cost':{'limit':9}");
	spec_settle(s, "{'rateLimits':['budget']}");
	served_says(s, "Accepted", "\"budget\" limits cost, which this API does not measure");
	spec_settle(s, "{'portal':{'plans':[{'name':'tokens'}]}}");
	served_says(s, "ResolvedRefs",
		"False InvalidPolicy: spec.portal.plans: plan \"tokens\" limits cost");
	spec_settle(s, "{'cost':{'format':'llm'}}");
	served_says(s, "Ready", "True");
	assert_non_null(strstr(served_stage(s), "\"cost\":{\"limit\":4711}"));
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "\"cost\":4711");
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "\"cost\":9");
}

static void an_invalid_cost_is_named(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "'cost':{'limit':0}", "spec.cost.limit" },
		{ "'cost':{}", "spec.cost.limit" },
		{ "'cost':9", "spec.cost" },
		{ "'cost':{'limit':9},'bandwidth':{'dataAmount':'1','dataUnit':'KB'}",
			"cannot be combined with bandwidth" },
		{ "'per':{'claim':'sub'},'overrides':[{'value':'ann','limit':1,'cost':9}]",
			"spec.overrides[0].cost" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		limit_put(s, cases[i][0]);
		spec_settle(s, "{'rateLimits':['budget'],'cost':{'format':'llm'}}");
		served_says(s, "ResolvedRefs", cases[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_stage_of_an_api_without_cost_has_no_cost),
		cmocka_unit_test(a_limit_or_plan_on_cost_needs_the_setting),
		cmocka_unit_test(an_invalid_cost_is_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
