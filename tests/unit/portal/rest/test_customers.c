/* What the role customer may subscribe to and own. */
#include "portal/core/application.h"
#include "tests/unit/portal/rest/customers.h"

#define PLANS ",'plans':[{'name':'Unlimited'},{'name':'free','customers':true}]"

static void customer_subscribes_only_through_offered_plans(void **state)
{
	struct scene *s = *state;
	const char *payroll = put_running(s, "Payroll", "v1", "");
	const char *staff = put_running(s, "Stock", "v1", ",'plans':[{'name':'free'}]");
	const char *shop = put_running(s, "Shop", "v1", PLANS);
	const char *application;
	struct answer subscribed;

	as("cus", ROLE_CUSTOMER);
	application = application_add(s);
	assert_int_equal(subscribe(s, application, payroll, "").status, 404);
	assert_int_equal(subscribe(s, application, "admin-Payroll-v1", "").status, 404);
	assert_int_equal(subscribe(s, application, staff, "free").status, 404);
	assert_string_equal(subscribe(s, application, shop, "Unlimited").description,
		"Shop v1 does not offer this plan (\"Unlimited\"): choose one of its present plans (free)");
	subscribed = subscribe(s, application, shop, "");
	assert_string_equal(text_of(subscribed.json, "throttlingPolicy"), "free");
	assert_int_equal(change(s, subscribed, "{'throttlingPolicy':'Unlimited'}").status, 400);

	as("ann", ROLE_SUBSCRIBER);
	assert_int_equal(subscribe(s, application_add(s), shop, "Unlimited").status, 201);
}

static void visibility_also_holds_for_customers(void **state)
{
	struct scene *s = *state;
	const char *shop =
		put_running(s, "Shop", "v1", PLANS ",'visibility':'roles','roles':['partner']");

	as("cus", ROLE_CUSTOMER);
	assert_int_equal(subscribe(s, application_add(s), shop, "").status, 404);
	vec_add(s->a, &scene_caller.groups, arena_dup(s->a, "partner"));
	assert_int_equal(subscribe(s, application_add(s), shop, "").status, 201);
}

static void customer_has_no_access_to_applications_of_a_group(void **state)
{
	struct scene *s = *state;
	const char *shared = text_of(
		ask(s, "POST", STORE "/applications", "{'name':'team','owner':'group:all'}").json,
		"applicationId");

	as("cus", ROLE_CUSTOMER);
	vec_add(s->a, &scene_caller.groups, arena_dup(s->a, "all"));
	assert_int_equal(
		ask(s, "GET", arena_printf(s->a, STORE "/applications/%s/keys", shared), NULL)
			.status,
		404);
	assert_null(first_of(ask(s, "GET", STORE "/applications", NULL)));
	assert_int_equal(
		ask(s, "POST", STORE "/applications", "{'name':'b','owner':'group:all'}").status,
		403);
}

static void customer_has_few_applications(void **state)
{
	struct scene *s = *state;

	as("cus", ROLE_CUSTOMER);
	for (int i = 0; i < APPLICATION_MAX_PER_CUSTOMER; i++)
		assert_string_not_equal(application_add(s), "");
	assert_int_equal(ask(s, "POST", STORE "/applications", "{'name':'more'}").status, 409);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(customer_subscribes_only_through_offered_plans),
		SCENE_TEST(visibility_also_holds_for_customers),
		SCENE_TEST(customer_has_no_access_to_applications_of_a_group),
		SCENE_TEST(customer_has_few_applications),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
