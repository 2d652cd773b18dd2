#include "lib/api/finding.h"
#include "lib/api/limit/per.h"
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static void what_is_read_is_written_alike(void **state)
{
	static const char *const cases[] = { "{}", "{'per':{'header':'X-Tenant'}}",
		"{'per':{'claim':'sub'},'overrides':[{'value':'b','limit':7},{'value':'a','limit':9}]}",
		"{'per':{'address':true},'overrides':[{'value':'2001:db8::1','limit':7}]}" };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct json *spec = json_format(*state, cases[i]);
		struct json *written = json_object(*state);
		struct policy p = { 0 };
		struct findings f;

		findings_init(&f, *state);
		per_read(&f, "spec", spec, POLICY_RESOURCE, &p);
		assert_null(findings_fatal(&f));
		per_put(*state, &p, written);
		assert_true(json_equal(spec, written));
	}
}

static const char *refusal(struct arena *a, enum policy_list list, const char *spec)
{
	struct findings f;

	findings_init(&f, a);
	per_read(&f, "spec", json_format(a, spec), list, &(struct policy){ 0 });
	return findings_fatal(&f) ? findings_fatal_text(&f) : "accepted";
}

static void a_limit_that_cannot_be_enforced_is_refused(void **state)
{
	static const char *const cases[][2] = {
		{ "{'per':{}}", "expected exactly one of" },
		{ "{'per':'sub'}", "expected exactly one of" },
		{ "{'per':{'address':false}}", "expected exactly one of" },
		{ "{'per':{'claim':'sub','address':true}}", "expected exactly one of" },
		{ "{'per':{'header':'X Y'}}", "expected a header name" },
		{ "{'overrides':[{'value':'a','limit':1}]}", "needs per" },
		{ "{'per':{'header':'X'},'overrides':[{'value':'a','limit':1}]}",
			"callers choose that value" },
		{ "{'per':{'claim':'sub'},'overrides':{'a':1}}", "expected a list" },
		{ "{'per':{'claim':'sub'},'overrides':[{'value':'a','limit':0}]}",
			"spec.overrides[0].limit" },
		{ "{'per':{'claim':'sub'},'overrides':[{'value':'','limit':1}]}",
			"spec.overrides[0].value" },
		{ "{'per':{'claim':'sub'},'overrides':[{'value':'a','limit':1},{'value':'a','limit':2}]}",
			"the same counter" },
		{ "{'per':{'address':true},'overrides':[{'value':'10.0.0.0/8','limit':1}]}",
			"expected one IP address" },
		{ "{'per':{'address':true},'overrides':[{'value':'1::1','limit':1},{'value':'1::2','limit':2}]}",
			"the same counter" },
		{ "{'per':{'address':true},'overrides':[{'value':'1.2.3.4','limit':1},{'value':'::ffff:1.2.3.4','limit':2}]}",
			"the same counter" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		if (!strstr(refusal(*state, POLICY_RESOURCE, cases[i][0]), cases[i][1]))
			fail_msg("%s: %s", cases[i][0],
				refusal(*state, POLICY_RESOURCE, cases[i][0]));
	assert_non_null(strstr(refusal(*state, POLICY_SUBSCRIPTION, "{'per':{'claim':'sub'}}"),
		"needs type advance"));
}

static void many_overrides_are_never_cut_from_the_document(void **state)
{
	struct policy_override *overrides = arena_alloc(*state, 1000 * sizeof(*overrides));
	struct policies all = { 0 };

	for (int i = 0; i < 1000; i++)
		overrides[i] = (struct policy_override){ arena_printf(*state, "%0256d", i), 1, 0 };
	for (int i = 0; i < 5; i++)
		policies_put(*state, &all, POLICY_RESOURCE,
			&(struct policy){ .name = arena_printf(*state, "p%d", i),
				.time_unit = "min",
				.per = POLICY_PER_CLAIM,
				.per_name = "sub",
				.overrides = overrides,
				.n_overrides = 1000 });
	assert_non_null(strstr(policies_yaml(*state, &all), "subscriptionPolicies:"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(what_is_read_is_written_alike),
		WITH_ARENA(a_limit_that_cannot_be_enforced_is_refused),
		WITH_ARENA(many_overrides_are_never_cut_from_the_document),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
