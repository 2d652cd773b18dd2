/* What belongs to somebody else does not exist. Roles: tests/unit/portal/server/test_rights.c. */
#include "tests/unit/portal/rest/scene.h"

#define ADMIN "/api/am/admin/v0.16"
#define PUBLISHER "/api/am/publisher/v1"
#define STORE "/api/am/store/v1"

static void somebody_elses_application_is_not_found(void **state)
{
	static const char *const below[] = { "", "/keys", "/keys/PRODUCTION" };
	struct scene *s = *state;
	const char *id;
	const char *subscription;
	const char *api = put_running(s, "Shop", "v1", "");

	as("ann", ROLE_SUBSCRIBER);
	id = text_of(
		ask(s, "POST", STORE "/applications", "{'name':'hers'}").json, "applicationId");
	subscription =
		text_of(ask(s, "POST", STORE "/subscriptions",
				arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", id, api))
				.json,
			"subscriptionId");
	assert_int_equal(
		ask(s, "GET", arena_printf(s->a, STORE "/subscriptions/%s", subscription), NULL)
			.status,
		200);
	as("bob", ROLE_PUBLISHER);
	for (size_t i = 0; i < ARRAY_LEN(below); i++)
		assert_int_equal(
			ask(s, "GET", arena_printf(s->a, STORE "/applications/%s%s", id, below[i]),
				NULL)
				.status,
			404);
	for (size_t i = 0; i < 2; i++) {
		static const char *const methods[] = { "GET", "DELETE" };

		assert_int_equal(
			ask(s, methods[i],
				arena_printf(s->a, STORE "/subscriptions/%s", subscription), NULL)
				.status,
			404);
	}
	assert_int_equal(ask(s, "POST", STORE "/subscriptions",
				 arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", id, api))
				 .status,
		404);
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, STORE "/applications/%s", id), NULL).status,
		404);
	assert_null(first_of(ask(s, "GET", STORE "/applications", NULL)));
	assert_null(first_of(ask(s, "GET", STORE "/applications?query=hers", NULL)));
	assert_int_equal(
		ask(s, "GET", ADMIN "/export/applications?appName=hers&appOwner=ann", NULL).status,
		403);
	assert_int_equal(ask(s, "GET", ADMIN "/applications?user=ann", NULL).status, 403);
	as("admin", ROLE_ADMIN);
	assert_non_null(first_of(ask(s, "GET", ADMIN "/applications?user=ann", NULL)));
	assert_non_null(first_of(ask(s, "GET", STORE "/applications?user=ann", NULL)));
	assert_null(first_of(ask(s, "GET", STORE "/applications", NULL)));
}

static void hidden_api_is_not_found(void **state)
{
	struct scene *s = *state;
	const char *blocked = put_running(s, "Blocked", "v1", ",'state':'BLOCKED'");
	const char *staff =
		put_running(s, "Staff", "v1", ",'visibility':'roles','roles':['staff']");
	const char *open = put_running(s, "Open", "v1", ",'visibility':'public'");

	as("ann", ROLE_SUBSCRIBER);
	assert_int_equal(json_get_int(ask(s, "GET", PUBLISHER "/apis", NULL).json, "count", 0), 1);
	assert_int_equal(
		ask(s, "GET", arena_printf(s->a, PUBLISHER "/apis/%s", blocked), NULL).status, 404);
	assert_int_equal(
		ask(s, "GET", arena_printf(s->a, STORE "/apis/%s/swagger", staff), NULL).status,
		404);
	vec_add(s->a, &scene_caller.groups, arena_dup(s->a, "staff"));
	assert_int_equal(
		ask(s, "GET", arena_printf(s->a, STORE "/apis/%s", staff), NULL).status, 200);
	as(NULL, ROLE_NONE);
	assert_string_equal(text_of(first_of(ask(s, "GET", STORE "/apis", NULL)), "id"), open);
}

static void hidden_api_does_not_hide_another_of_its_name(void **state)
{
	struct scene *s = *state;
	const char *open = put_running(s, "Same", "v1", "");

	for (int i = 0; i < 5; i++) /* some of them are listed before it */
		put_running(s, "Same", "v1", ",'visibility':'roles','roles':['staff']");
	as("ann", ROLE_SUBSCRIBER);
	assert_string_equal(
		text_of(ask(s, "GET", "/api/am/publisher/v0.15/apis/admin-Same-v1", NULL).json,
			"id"),
		open);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(somebody_elses_application_is_not_found),
		SCENE_TEST(hidden_api_is_not_found),
		SCENE_TEST(hidden_api_does_not_hide_another_of_its_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
