/* Choosing and changing the plan of a subscription. */
#include "lib/base/hash.h"
#include "tests/unit/portal/rest/scene.h"

#define PUBLISHER "/api/am/publisher/v1"
#define STORE "/api/am/store/v1"
#define PLANS                                                                                      \
	"'policies':['starter','pro','business','gone'],'plans':["                                 \
	"{'name':'starter','description':'For a trial','limit':{'count':5,'seconds':86400}},"      \
	"{'name':'pro'},{'name':'business','approval':true},{'name':'gone','unavailable':true}]"

static const char *api_put(struct scene *s, const char *spec)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop','name':'a0'},"
		       "'spec':{'title':'Shop','version':'v1','context':'/shop','api':'a0',%s}}",
		       spec));
	return catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "a0" });
}

/* With a new application of ann. */
static struct answer subscribe(struct scene *s, const char *api, const char *plan)
{
	const char *name =
		arena_printf(s->a, "{'name':'%zu'}", indexer_count(s->portal.applications));

	as("ann", ROLE_SUBSCRIBER);
	return ask(s, "POST", STORE "/subscriptions",
		arena_printf(s->a, "{'applicationId':'%s','apiId':'%s','throttlingPolicy':'%s'}",
			text_of(ask(s, "POST", STORE "/applications", name).json, "applicationId"),
			api, plan));
}

static struct answer choose(struct scene *s, const struct json *subscription, const char *plan)
{
	as("ann", ROLE_SUBSCRIBER);
	return ask(s, "PUT",
		arena_printf(
			s->a, STORE "/subscriptions/%s", text_of(subscription, "subscriptionId")),
		arena_printf(s->a, "{'throttlingPolicy':'%s'}", plan));
}

static struct answer move(struct scene *s, const struct json *subscription, const char *plan)
{
	as("pat", ROLE_PUBLISHER);
	return ask(s, "POST",
		arena_printf(s->a,
			PUBLISHER
			"/subscriptions/change-business-plan?subscriptionId=%s&throttlingPolicy=%s",
			text_of(subscription, "subscriptionId"), plan),
		NULL);
}

static const char *plan_of_next_key(struct scene *s, const struct json *subscription)
{
	const char *payload;
	struct err err;
	size_t n;

	as("ann", ROLE_SUBSCRIBER);
	payload = strchr(text_of(ask(s, "POST",
					 arena_printf(s->a,
						 STORE
						 "/applications/%s/api-keys/PRODUCTION/generate",
						 text_of(subscription, "applicationId")),
					 "{}")
					 .json,
				 "apikey"),
			  '.') +
		  1;
	payload = base64url_decode(s->a, payload, strcspn(payload, "."), &n);
	return text_of(json_first(json_get(json_parse(s->a, payload, n, &err), "subscribedAPIs")),
		"subscriptionTier");
}

static const struct json *requests(struct scene *s)
{
	as("pat", ROLE_PUBLISHER);
	return json_get(ask(s, "GET", "/api/portal/v1/requests", NULL).json, "requests");
}

static void only_offered_plans_can_be_chosen(void **state)
{
	struct scene *s = *state;
	const char *api = api_put(s, PLANS);

	assert_string_equal(plan_of_next_key(s, subscribe(s, api, "").json), "starter");
	assert_string_equal(plan_of_next_key(s, subscribe(s, api, "pro").json), "pro");
	assert_string_equal(subscribe(s, api, "Unlimited").description,
		"Shop v1 does not offer this plan (\"Unlimited\"): choose one of its present plans (starter, pro, business)");
	assert_int_equal(subscribe(s, api, "gone").status, 400);
	api_put(s, "'policies':['gone'],'plans':[{'name':'gone','unavailable':true}]");
	assert_int_equal(subscribe(s, api, "").status, 409);
}

static void a_plan_with_approval_opens_nothing_until_then(void **state)
{
	struct scene *s = *state;
	const struct json *subscription = subscribe(s, api_put(s, PLANS), "business").json;

	assert_string_equal(text_of(subscription, "status"), "ON_HOLD");
	assert_string_equal(plan_of_next_key(s, subscription), "");
	assert_int_equal(choose(s, subscription, "pro").status, 409);
	assert_string_equal(text_of(json_first(requests(s)), "policy"), "business");
}

static void a_move_applies_to_the_next_key(void **state)
{
	struct scene *s = *state;
	const struct json *subscription = subscribe(s, api_put(s, PLANS), "starter").json;

	assert_int_equal(move(s, subscription, "business").status, 200);
	assert_true(has_event(s, "subscription.changed"));
	assert_string_equal(plan_of_next_key(s, subscription), "business");
	assert_int_equal(move(s, subscription, "gone").status, 400);
	assert_int_equal(move(s, subscription, "").status, 400);
	assert_string_equal(plan_of_next_key(s, subscription), "business");
}

static void a_subscriber_changes_or_requests_a_plan(void **state)
{
	struct scene *s = *state;
	const struct json *subscription = subscribe(s, api_put(s, PLANS), "starter").json;

	choose(s, subscription, "pro");
	assert_string_equal(plan_of_next_key(s, subscription), "pro");
	assert_string_equal(
		text_of(choose(s, subscription, "business").json, "requestedThrottlingPolicy"),
		"business");
	assert_string_equal(plan_of_next_key(s, subscription), "pro");
	assert_string_equal(text_of(json_first(requests(s)), "requestedPolicy"), "business");
	move(s, subscription, "pro"); /* declines */
	assert_int_equal(json_len(requests(s)), 0);
	choose(s, subscription, "business");
	move(s, subscription, "business");
	assert_int_equal(json_len(requests(s)), 0);
	assert_string_equal(plan_of_next_key(s, subscription), "business");

	api_put(s, PLANS ",'approval':true");
	choose(s, subscription, "pro");
	assert_string_equal(plan_of_next_key(s, subscription), "business");
}

static void existing_subscriptions_keep_their_tier(void **state)
{
	struct scene *s = *state;
	const char *api = api_put(s, "'policies':['Unlimited']");
	const struct json *subscription = subscribe(s, api, "").json;

	api_put(s, PLANS);
	assert_string_equal(plan_of_next_key(s, subscription), "Unlimited");
	assert_int_equal(choose(s, subscription, "Unlimited").status, 200);
	choose(s, subscription, "starter");
	assert_int_equal(choose(s, subscription, "Unlimited").status, 400);
}

static void an_import_does_not_replace_the_plans(void **state)
{
	struct scene *s = *state;
	const char *api = api_put(s, PLANS);
	const char *path = arena_printf(s->a, PUBLISHER "/apis/%s", api);
	const struct answer archive =
		ask(s, "GET", arena_printf(s->a, PUBLISHER "/apis/export?apiId=%s", api), NULL);

	assert_int_equal(upload(s, "POST", "/api/am/admin/v0.16/import/api?overwrite=true",
				 archive.text, archive.n)
				 .status,
		200);
	assert_int_equal(ask(s, "PUT", path, "{'policies':['starter','Unlimited']}").status, 200);
	assert_int_equal(subscribe(s, api, "Unlimited").status, 400);
	api_put(s, "'policies':['Unlimited'],'plans':null");
	assert_int_equal(subscribe(s, api, "starter").status, 400);
}

static void lists_of_tiers_have_the_plans_of_visible_apis(void **state)
{
	struct scene *s = *state;
	const char *api = api_put(s, PLANS);
	const char *tiers = STORE "/throttling-policies/subscription";
	const struct json *plans;

	as("ann", ROLE_SUBSCRIBER);
	assert_non_null(strstr(ask(s, "GET", tiers, NULL).text,
		"{\"name\":\"starter\",\"description\":\"For a trial\",\"policyLevel\":\"subscription\","
		"\"attributes\":{},\"requestCount\":5,\"unitTime\":86400000,"));
	plans = json_get(
		ask(s, "GET", arena_printf(s->a, "/api/portal/v1/apis/%s", api), NULL).json,
		"plans");
	assert_int_equal(json_len(plans), 3);
	assert_int_equal(json_get_int(json_get(json_first(plans), "limit"), "count", 0), 5);
	api_put(s, PLANS ",'visibility':'roles','roles':['staff']");
	assert_null(strstr(ask(s, "GET", tiers, NULL).text, "starter"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(only_offered_plans_can_be_chosen),
		SCENE_TEST(a_plan_with_approval_opens_nothing_until_then),
		SCENE_TEST(a_move_applies_to_the_next_key),
		SCENE_TEST(a_subscriber_changes_or_requests_a_plan),
		SCENE_TEST(existing_subscriptions_keep_their_tier),
		SCENE_TEST(an_import_does_not_replace_the_plans),
		SCENE_TEST(lists_of_tiers_have_the_plans_of_visible_apis),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
