/* `apictl check -A` lists the APIs that the stricter guards affect. */
#include "lib/base/arena.h"
#include "lib/base/version.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/review.h"
#include "tests/support/unit.h"

#define CHANGED "warning ChangedByUpgrade: API shop/store: after the upgrade, "
#define WEB "'backends':[{'url':'http://web'}]"

static struct served *served_by_previous_release(struct arena *a)
{
	struct served *s = served_new(a);

	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_PREVIOUS_VERSION "'}");
	served_put(s, "Security", "staff",
		"'spec':{'type':'JWT','issuer':'https://staff.example','audience':'shop'}");
	return s;
}

static void an_operation_that_a_rule_for_all_has_opened_to_others_is_listed(void **state)
{
#define ALL "{'match':'*','security':['staff','customers']}"
	struct served *s = served_by_previous_release(*state);

	served_put(s, "Security", "customers",
		"'spec':{'type':'JWT','issuer':'https://customers.example','audience':'shop'}");
	served_put(s, "ConfigMap", "doc",
		"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"components: {securitySchemes: {staff: {type: http, scheme: bearer}, customers: {type: http, scheme: bearer}}}, "
		"paths: {/all: {get: {security: [staff: [], customers: []]}}, /pay: {get: {security: [staff: []]}}}}'}");
	served_spec(s, "{" WEB ",'operations':[" ALL "]}");
	review_assert_has(s, CHANGED "GET /pay accepts only");
	review_assert_lacks(s, "GET /all");
	served_spec(s,
		"{'operations':[" ALL ",{'match':'GET /pay','security':['staff','customers']}]}");
	review_assert_lacks(s, CHANGED);
}

static void an_api_that_asks_opa_is_listed_until_the_upgrade(void **state)
{
	struct served *s = served_by_previous_release(*state);

	served_spec(s, "{'routes':[{'path':'/site/*','open':true}]," WEB
		       ",'authorization':{'url':'http://judge/v1/data/a','protocol':'forward'}}");
	review_assert_lacks(s, CHANGED);
	served_spec(s, "{'authorization':{'protocol':'opa'}}");
	review_assert_has(s, CHANGED "a POST gets 400");
	served_configure(s, "operator-status", "{'OperatorVersion':'" APIM_VERSION "'}");
	review_assert_lacks(s, CHANGED);
}

static void an_identity_from_a_claim_is_listed_behind_a_trusted_proxy(void **state)
{
#define ROUTE(header)                                                                              \
	"{'routes':[{'path':'/site/*','security':['staff']," WEB                                   \
	",'headers':{'request':{'fromClaims':{'" header "':'sub'}}}}]}"
	struct served *s = served_by_previous_release(*state);

	served_spec(s, ROUTE("Remote-User"));
	served_configure(s, "controller-config", "{'trustedProxies':'0'}");
	review_assert_lacks(s, CHANGED);
	served_configure(s, "controller-config", "{'trustedProxies':'1'}");
	review_assert_has(s, CHANGED "the identity headers");
	served_spec(s, ROUTE("X-User"));
	review_assert_lacks(s, CHANGED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(an_operation_that_a_rule_for_all_has_opened_to_others_is_listed),
		WITH_ARENA(an_api_that_asks_opa_is_listed_until_the_upgrade),
		WITH_ARENA(an_identity_from_a_claim_is_listed_behind_a_trusted_proxy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
