/* spec.portal.plans, from the RateLimiting to the gateway's stage and the PortalAPI. */
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void limit_put(struct served *s, const char *type)
{
	served_put(s, "RateLimiting", "starter",
		arena_printf(s->arena,
			"'spec':{'type':'%s','description':'For a trial','timeUnit':'day','unitTime':2,"
			"'requestCount':{'limit':5}}",
			type));
}

/* As ratelimit-svc does. */
static void policies_publish(struct served *s, const struct policies *all)
{
	served_put(s, "ConfigMap", CALLER_POLICIES_CONFIG_MAP,
		arena_printf(s->arena, "'data':{'" POLICIES_KEY "':%s}",
			json_text(s->arena, json_string(s->arena, policies_yaml(s->arena, all)))));
}

static void limit_publish(struct served *s, int count)
{
	struct policies all;

	policies_defaults(s->arena, &all);
	policies_put(s->arena, &all, POLICY_SUBSCRIPTION,
		&(struct policy){
			.name = "starter", .count = count, .unit_time = 2, .time_unit = "day" });
	policies_publish(s, &all);
}

static struct served *api_with_plans(struct arena *a, const char *plans)
{
	struct served *s = served_new(a);

	served_configure(s, "portal", "{}");
	served_spec(s, arena_printf(a, "{'portal':{'plans':%s}}", plans));
	return s;
}

static const struct json *listed(struct served *s, const char *member)
{
	return json_path(served_get(s, KIND_PORTAL_API, "store"), "spec", member, NULL);
}

static void assert_json(struct served *s, const struct json *v, const char *expected)
{
	assert_string_equal(json_canonical(s->arena, v),
		json_canonical(s->arena, json_format(s->arena, expected)));
}

static void an_api_with_neither_security_nor_portal_is_unoffered(void **state UNUSED)
{
	static const char *const offers[] = { "{'portal':{}}", "{'security':['partners']}" };

	for (size_t i = 0; i < ARRAY_LEN(offers); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_configure(s, "portal", "{'statusNamespace':'wso2'}");
		served_settle(s);
		assert_true(json_is_true(listed(s, "unoffered")));
		served_assert_has(s, served_status(s, "portal"), "\"approval\":true");
		served_spec(s, offers[i]);
		served_reconcile(s);
		assert_null(listed(s, "unoffered"));
		served_assert_has(s, served_status(s, "portal"), "\"approval\":false");
	}
}

static void plans_are_listed_with_their_limits(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_plans(
		a, "[{'name':'starter'},{'name':'Gold','approval':true},{'name':'Unlimited'}]");

	limit_put(s, "subscription");
	limit_publish(s, 5);
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_json(s, listed(s, "policies"), "['starter','Gold','Unlimited']");
	assert_json(s, listed(s, "plans"),
		"[{'name':'starter','description':'For a trial','approval':false,'limit':{'count':5,'seconds':172800}},"
		"{'name':'Gold','approval':true,'limit':{'count':5000,'seconds':60}},"
		"{'name':'Unlimited','approval':false}]");
	served_spec(s, "{'portal':{'plans':[]}}");
	served_settle(s);
	assert_json(s, listed(s, "policies"), "['Unlimited']");
	assert_null(listed(s, "plans"));
}

static void plans_have_titles_and_turn_the_limit_headers_on(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_plans(a, "[]");

	served_settle(s);
	assert_null(strstr(served_stage(s), "\"limitHeaders\":true"));
	served_spec(
		s, "{'errors':'problem','portal':{'plans':[{'name':'Gold','title':'For shops'}]}}");
	served_settle(s);
	assert_non_null(strstr(served_stage(s), "\"limitHeaders\":true"));
	assert_json(s, listed(s, "limitHeaders"), "true");
	assert_string_equal(json_str(listed(s, "errors")), "problem");
	assert_string_equal(json_get_str(json_first(listed(s, "plans")), "title"), "For shops");
	served_spec(s, "{'errorBody':'{}'}");
	served_settle(s);
	assert_string_equal(json_str(listed(s, "errors")), "custom");
}

static void an_offer_to_customers_ends_also_while_the_api_is_invalid(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_plans(a, "[{'name':'Unlimited','customers':true}]");

	served_settle(s);
	assert_json(
		s, listed(s, "plans"), "[{'name':'Unlimited','approval':false,'customers':true}]");
	served_spec(s, "{'rateLimits':['missing'],'portal':{'plans':[{'name':'Unlimited'}]}}");
	served_settle(s);
	assert_json(s, listed(s, "plans"), "[{'name':'Unlimited','approval':false}]");
}

static void a_plan_without_a_policy_is_reported_and_unavailable(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_plans(a, "[{'name':'starter'}]");

	served_settle(s);
	served_says(s, "ResolvedRefs", "False PolicyNotFound");
	served_says(s, "Programmed", "True");
	assert_json(
		s, listed(s, "plans"), "[{'name':'starter','unavailable':true,'approval':false}]");
	limit_put(s, "advance");
	served_settle(s);
	served_says(s, "ResolvedRefs", "is not of type subscription");
	limit_put(s, "subscription");
	served_settle(s);
	served_says(s, "ResolvedRefs", "True");
	assert_true(json_get_bool(json_first(listed(s, "plans")), "unavailable", false));
}

static void the_gateway_keeps_the_limit_of_a_deleted_plan(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_plans(a, "[{'name':'starter'}]");
	const struct json *before;

	limit_put(s, "subscription");
	limit_publish(s, 5);
	served_settle(s);
	before = json_dup(a, served_stage_secret(s));
	memory_delete(&s->memory, KIND_RATE_LIMITING, "shop", "starter");
	memory_delete(&s->memory, KIND_CONFIG_MAP, "shop", CALLER_POLICIES_CONFIG_MAP);
	served_settle(s);
	served_says(s, "ResolvedRefs", "the gateway keeps its last limit");
	assert_true(json_equal(served_stage_secret(s), before));
}

/* Publishes the plans p<first> to p<last>, each with its number as its limit. */
static void numbered_publish(struct served *s, int first, int last)
{
	struct policies all;

	policies_defaults(s->arena, &all);
	for (int i = first; i <= last; i++)
		policies_put(s->arena, &all, POLICY_SUBSCRIPTION,
			&(struct policy){ .name = arena_printf(s->arena, "p%d", i),
				.count = i,
				.unit_time = 1,
				.time_unit = "day" });
	policies_publish(s, &all);
	served_settle(s);
}

static bool stage_has(struct served *s, int i)
{
	return strstr(served_stage(s), arena_printf(s->arena, "\"p%d\"", i)) != NULL;
}

static void consumer_publish(struct served *s, const char *plan)
{
	const char *policy = json_text(s->arena,
		json_format(s->arena,
			"{'type':'apikey','entries':[],'consumers':[{'name':'acme','keySha256':[],'plan':%s}]}",
			plan));

	served_put(s, "Secret", "partners-security",
		arena_printf(s->arena, "'data':{'security.json':'%s'}",
			base64_encode(s->arena, policy, strlen(policy))));
}

static void the_latest_deleted_plans_and_those_of_consumers_are_kept(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_plans(a, "[]");
	const char *before;

	consumer_publish(s, "p1");
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_spec(s, "{'security':['partners']}");
	numbered_publish(s, 1, 40);
	numbered_publish(s, 10, 40);
	served_says(s, "ResolvedRefs", "Security \"partners\" have the plan \"p1\"");
	served_says(s, "Programmed", "True");
	numbered_publish(s, 41, 41);
	served_spec(s, "{'timeoutSeconds':17}");
	served_settle(s);
	for (int i = 1; i <= 41; i++)
		assert_int_equal(stage_has(s, i), i == 1 || i >= 10);
	before = arena_dup(a, served_stage(s));
	consumer_publish(s, "p41");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_string_equal(served_stage(s), before);
}

static struct served *api_with_consumer(struct arena *a, const char *plan)
{
	struct served *s = served_new(a);

	consumer_publish(s, plan);
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_spec(s, "{'security':['partners']}");
	return s;
}

/* Publishes "pro-plus", and "pro" as a plan of its own unless `pro` is 0. */
static void rivals_publish(struct served *s, int pro, int plus)
{
	struct policy plan = {
		.name = "pro-plus", .count = plus, .unit_time = 1, .time_unit = "day"
	};
	struct policies all;

	policies_defaults(s->arena, &all);
	policies_put(s->arena, &all, POLICY_SUBSCRIPTION, &plan);
	plan.name = "pro";
	plan.count = pro ? pro : plus;
	policies_put(s->arena, &all, POLICY_SUBSCRIPTION, &plan);
	policies_publish(s, &all);
	memory_put(&s->memory,
		json_text(s->arena,
			json_format(s->arena,
				"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':%s,'annotations':{'" ANNOTATION_SHORT_NAMES
				"':%s}}}",
				CALLER_POLICIES_CONFIG_MAP,
				pro ? "{}" : "{\"subscriptionPolicies/pro\":\"pro-plus\"}")));
	served_settle(s);
}

static void a_deleted_plan_wins_over_an_alias_that_has_taken_its_name(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_consumer(a, "pro");

	rivals_publish(s, 0, 7001);
	rivals_publish(s, 0, 7002);
	served_says(s, "Ready", "True");
	assert_null(strstr(served_stage(s), "7001"));

	rivals_publish(s, 4711, 7002);
	for (int plus = 7002; plus <= 7003; plus++) {
		rivals_publish(s, 0, plus);
		served_says(
			s, "ResolvedRefs", "have the plan \"pro\", which has no policy any more");
		assert_non_null(strstr(served_stage(s), "4711"));
		assert_non_null(strstr(served_stage(s), arena_printf(a, "%d", plus)));
	}
	rivals_publish(s, 4712, 7003);
	served_says(s, "Ready", "True");
	assert_null(strstr(served_stage(s), "4711"));
}

static void an_unknown_plan_of_a_consumer_is_the_problem_of_the_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_consumer(a, "starter");

	served_settle(s);
	served_says(s, "Ready", "True");
	served_assert_has(s, served_status(s, "problem"), "does not exist, so they get status 503");
	limit_publish(s, 5);
	served_settle(s);
	served_assert_lacks(
		s, json_get(served_get(s, KIND_API, "store"), "status"), "PlanNotFound");
}

static void budget_publish(struct served *s, int count, enum policy_counting counting)
{
	struct policies all;

	policies_defaults(s->arena, &all);
	policies_put(s->arena, &all, POLICY_SUBSCRIPTION,
		&(struct policy){ .name = "tokens",
			.count = count,
			.cost = 1000,
			.counting = counting,
			.unit_time = 1,
			.time_unit = "day" });
	policies_publish(s, &all);
	served_settle(s);
}

static void a_skipped_budget_of_a_consumer_refuses_only_edits(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_consumer(a, "tokens");

	budget_publish(s, 4711, POLICY_COUNTING_UNSET);
	served_says(s, "ResolvedRefs", "False InvalidPolicy: consumers of Security \"partners\"");
	assert_null(served_get(s, KIND_DEPLOYMENT, "store"));
	budget_publish(s, 4711, POLICY_COUNTS_TOGETHER);
	served_says(s, "Ready", "True");

	budget_publish(s, 4712, POLICY_COUNTING_UNSET);
	served_says(s, "Ready", "True");
	served_says(s, "PoliciesResolved", "False CostNotMeasured");
	served_assert_has(s, served_status(s, "problem"), "limits cost");
	assert_non_null(strstr(served_stage(s), "4712"));

	served_spec(s, "{'timeoutSeconds':4713}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "False InvalidPolicy");
	assert_null(strstr(served_stage(s), "4713"));
	served_spec(s, "{'cost':{'format':'llm'}}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_assert_lacks(s, json_get(served_get(s, KIND_API, "store"), "status"), "limits cost");
}

static void an_invalid_document_keeps_the_listed_limits(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_plans(a, "[{'name':'starter'}]");

	limit_publish(s, 5);
	served_settle(s);
	served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'[','b.yaml':'['}");
	limit_publish(s, 9);
	served_spec(s, "{'portal':{'plans':[{'name':'starter','approval':true},{'name':'Gold'}]}}");
	served_reconcile(s);
	assert_json(s, listed(s, "plans"),
		"[{'name':'starter','approval':true,'limit':{'count':5,'seconds':172800}},"
		"{'name':'Gold','unavailable':true,'approval':false}]");
}

/* As security-svc does. */
static void issuer_publish(struct served *s, const char *secret, const char *issuer)
{
	const char *policy = json_text(s->arena,
		json_format(s->arena,
			"{'type':'jwt','entries':[{'issuer':%s,'jwksURL':'https://keys'}]}",
			issuer));

	served_put(s, "Secret", secret,
		arena_printf(s->arena, "'data':{'security.json':'%s'}",
			base64_encode(s->arena, policy, strlen(policy))));
}

static void plans_need_a_security_that_accepts_the_portal(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = api_with_plans(a, "[{'name':'Gold'}]");

	served_configure(s, "portal", "{'issuer':'https://portal'}");
	issuer_publish(s, "own-security", "https://own");
	issuer_publish(s, "default-security-jwt-security", "https://portal");
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_spec(s, "{'security':['own']}");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "UnusedFields", "add default-security-jwt to spec.security");
	served_spec(s, "{'security':['own','default-security-jwt']}");
	served_settle(s);
	served_says(s, "Accepted", "True Valid");
	served_spec(s, "{'security':['own'],'portal':{'plans':[]}}");
	served_settle(s);
	served_says(s, "Accepted", "True Valid");
}

static void invalid_plans_are_refused(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "[{'name':'a'},{'name':'a'}]", "spec.portal.plans[1].name" },
		{ "[{'approval':true}]", "spec.portal.plans[0].name" },
		{ "[{'name':'a','approval':'yes'}]", "spec.portal.plans[0].approval" },
		{ "['a']", "spec.portal.plans[0]" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = api_with_plans(a, cases[i][0]);

		served_reconcile(s);
		served_says(s, "Accepted", "False");
		served_says(s, "Accepted", cases[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(plans_have_titles_and_turn_the_limit_headers_on),
		cmocka_unit_test(an_api_with_neither_security_nor_portal_is_unoffered),
		cmocka_unit_test(plans_are_listed_with_their_limits),
		cmocka_unit_test(an_offer_to_customers_ends_also_while_the_api_is_invalid),
		cmocka_unit_test(a_plan_without_a_policy_is_reported_and_unavailable),
		cmocka_unit_test(the_gateway_keeps_the_limit_of_a_deleted_plan),
		cmocka_unit_test(the_latest_deleted_plans_and_those_of_consumers_are_kept),
		cmocka_unit_test(a_deleted_plan_wins_over_an_alias_that_has_taken_its_name),
		cmocka_unit_test(an_unknown_plan_of_a_consumer_is_the_problem_of_the_api),
		cmocka_unit_test(a_skipped_budget_of_a_consumer_refuses_only_edits),
		cmocka_unit_test(an_invalid_document_keeps_the_listed_limits),
		cmocka_unit_test(plans_need_a_security_that_accepts_the_portal),
		cmocka_unit_test(invalid_plans_are_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
