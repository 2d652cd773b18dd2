/* `apictl check -A` lists the plans and limits that will refuse calls which 0.10.0 admits. */
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "lib/conf/conf.h"
#include "tests/support/review.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define KEY_HASH "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
#define LIMIT "'timeUnit':'min','unitTime':1,'requestCount':{'limit':5}"
#define CONDITION "'conditions':{'jwtClaimsCondition':{'claimUrl':'plan','attribute':'free'}}"
#define LOCKED_OUT                                                                                 \
	"error ChangedByUpgrade: API shop/store: Security \"keys\": after the upgrade, "           \
	"the consumers with the plan \"pro\" get status 503"
#define LIMITED                                                                                    \
	"warning ChangedByUpgrade: API shop/store: RateLimiting \"free\": "                        \
	"its condition on the claim plan will also apply to opaque tokens"

static void routes_set(struct served *s, const char *routes, const char *fields)
{
	served_spec(
		s, arena_printf(s->arena,
			   "{'definition':null,'backends':[{'url':'http://web'}],'routes':[%s]%s}",
			   routes, fields));
}

static struct served *served_with_consumer(struct arena *a, const char *fields)
{
	struct served *s = sharing_new(a);

	served_put(s, "Security", "keys",
		"'spec':{'type':'apiKey','consumers':[{'name':'acme','plan':'pro','keySha256':['" KEY_HASH
		"']}]}");
	routes_set(s, "{'path':'/a/*','security':['keys']}", fields);
	return s;
}

static void an_unknown_plan_is_an_error_until_it_exists(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s =
			served_with_consumer(a, is_member ? ",'sharedGateway':'team'" : "");

		review_assert_has(s, LOCKED_OUT);
		served_put(s, "RateLimiting", "pro", "'spec':{'type':'subscription'," LIMIT "}");
		review_assert_lacks(s, "503");
	}
}

static void an_unknown_plan_is_only_a_warning_after_the_upgrade(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_consumer(a, "");

	served_configure(s, CONF_STATUS, "{'" CONF_STATUS_VERSION "':'" APIM_VERSION "'}");
	review_assert_has(s, "warning PlanNotFound: API shop/store");
	review_assert_lacks(s, LOCKED_OUT);
}

static void a_condition_on_claims_is_listed_where_opaque_tokens_meet_it(void **state UNUSED)
{
	static const struct {
		const char *limit;
		const char *routes;
		const char *fields;
		bool is_listed;
	} cases[] = {
		{ "'advance'," CONDITION, "{'path':'/a/*','security':['km']}",
			",'rateLimits':['free']", true },
		{ "'advance'," CONDITION, "{'path':'/a/*','security':['km'],'rateLimits':['free']}",
			"", true },
		{ "'subscription'," CONDITION, "{'path':'/a/*','security':['km']}", "", true },
		{ "'advance'", "{'path':'/a/*','security':['km']}", ",'rateLimits':['free']",
			false },
		{ "'advance'," CONDITION, "{'path':'/a/*','security':['login']}",
			",'rateLimits':['free']", false },
		{ "'advance'," CONDITION,
			"{'path':'/a/*','security':['km']},{'path':'/b/*','security':['login'],'rateLimits':['free']}",
			"", false },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_put(s, "Secret", "km", "'data':{'username':'dQ==','password':'cA=='}");
		served_put(s, "Security", "km",
			"'spec':{'type':'Oauth','credentials':'km','introspectionUrl':'https://km.example','audience':'*'}");
		served_put(s, "Security", "login",
			"'spec':{'type':'JWT','issuer':'https://id.example','audience':'shop'}");
		served_put(s, "RateLimiting", "free",
			arena_printf(a, "'spec':{" LIMIT ",'type':%s}", cases[i].limit));
		routes_set(s, cases[i].routes, cases[i].fields);
		review_assert_lacks(s, "error");
		if (cases[i].is_listed)
			review_assert_has(s, LIMITED);
		else
			review_assert_lacks(s, "opaque tokens");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_unknown_plan_is_an_error_until_it_exists),
		cmocka_unit_test(an_unknown_plan_is_only_a_warning_after_the_upgrade),
		cmocka_unit_test(a_condition_on_claims_is_listed_where_opaque_tokens_meet_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
