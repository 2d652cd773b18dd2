/* Requests for a plan with their decisions, and plans for one application of each owner. */
#include "tests/unit/portal/rest/customers.h"

#define PLANS                                                                                      \
	",'plans':[{'name':'free','onePerOwner':true,'limit':{'count':5,'seconds':86400}},{'name':'pro'},{'name':'big','approval':true}]"

static const struct json *request_of(struct scene *s)
{
	const struct json *request;

	as("pat", ROLE_PUBLISHER);
	request = json_first(
		json_get(ask(s, "GET", "/api/portal/v1/requests", NULL).json, "requests"));
	as("ann", ROLE_SUBSCRIBER);
	return request;
}

static const struct json *shown(struct scene *s, const char *application)
{
	return json_first(json_get(
		ask(s, "GET", arena_printf(s->a, "/api/portal/v1/applications/%s", application),
			NULL)
			.json,
		"subscriptions"));
}

static void publisher_reads_the_reason_and_subscriber_the_decision(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", PLANS);
	const char *application;
	struct answer subscribed;

	as("ann", ROLE_SUBSCRIBER);
	application = application_add(s);
	subscribed = subscribe(s, application, api, "free");
	assert_int_equal(
		change(s, subscribed, "{'throttlingPolicy':'big','reason':7}").status, 400);
	assert_int_equal(
		change(s, subscribed,
			arena_printf(s->a, "{'throttlingPolicy':'big','reason':'%01001d'}", 1))
			.status,
		400);
	change(s, subscribed, "{'throttlingPolicy':'big','reason':'We go live'}");
	assert_string_equal(text_of(request_of(s), "reason"), "We go live");
	decide(s, subscribed, "change-business-plan?throttlingPolicy=free&reason=Not yet");
	assert_null(request_of(s));
	assert_string_equal(json_text(s->a, json_get(shown(s, application), "decision")),
		"{\"policy\":\"big\",\"approved\":false,\"reason\":\"Not yet\",\"time\":1797000000}");

	change(s, subscribed, "{'throttlingPolicy':'big'}");
	assert_false(json_is_object(json_get(shown(s, application), "decision")));
	decide(s, subscribed, "change-business-plan?throttlingPolicy=big");
	assert_true(json_is_true(json_path(shown(s, application), "decision", "approved", NULL)));
	assert_string_equal(text_of(shown(s, application), "formerPolicy"), "free");
}

static void first_subscription_gets_a_decision_too(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", PLANS);
	const char *application = application_add(s);
	const struct answer subscribed = subscribe(s, application, api, "big");

	decide(s, subscribed, "block-subscription?reason=Who are you");
	assert_string_equal(
		text_of(json_get(shown(s, application), "decision"), "reason"), "Who are you");
	decide(s, subscribed, "unblock-subscription?reason=");
	assert_true(json_is_true(json_path(shown(s, application), "decision", "approved", NULL)));
}

static void second_application_does_not_get_a_plan_for_one(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", PLANS);
	const char *second;

	as("ann", ROLE_SUBSCRIBER);
	assert_int_equal(subscribe(s, application_add(s), api, "free").status, 201);
	s->memory.now_ms += 2 * 86400000L;
	second = application_add(s);
	assert_non_null(strstr(subscribe(s, second, api, "free").description, "has it: use that"));
	assert_int_equal(
		change(s, subscribe(s, second, api, "pro"), "{'throttlingPolicy':'free'}").status,
		409);
	as("bob", ROLE_SUBSCRIBER);
	assert_int_equal(subscribe(s, application_add(s), api, "free").status, 201);
}

static void deleting_the_application_gives_no_fresh_quota(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", PLANS);
	const char *first = application_add(s);
	const char *second = application_add(s);

	subscribe(s, first, api, "free");
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, STORE "/applications/%s", first), NULL).status,
		200);
	assert_non_null(
		strstr(subscribe(s, second, api, "free").description, "wait until 2026-12-12T"));
	s->memory.now_ms += 86400000L;
	assert_int_equal(subscribe(s, second, api, "free").status, 201);
}

static void transfer_gives_a_group_no_second_one(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", PLANS);
	const char *const users[] = { "ann", "bob" };

	for (size_t i = 0; i < ARRAY_LEN(users); i++) {
		const char *application;

		as(users[i], ROLE_SUBSCRIBER);
		vec_add(s->a, &scene_caller.groups, arena_dup(s->a, "sales"));
		application = application_add(s);
		subscribe(s, application, api, "free");
		assert_int_equal(
			ask(s, "POST",
				arena_printf(s->a,
					"/api/am/admin/v0.16/applications/%s/change-owner?owner=group:sales",
					application),
				NULL)
				.status,
			i == 0 ? 200 : 409);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(publisher_reads_the_reason_and_subscriber_the_decision),
		SCENE_TEST(first_subscription_gets_a_decision_too),
		SCENE_TEST(second_application_does_not_get_a_plan_for_one),
		SCENE_TEST(deleting_the_application_gives_no_fresh_quota),
		SCENE_TEST(transfer_gives_a_group_no_second_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
