/* What the page of an application learns about the APIs at which its keys work. */
#include "tests/unit/portal/rest/scene.h"

#define SITE "/api/portal/v1"
#define STORE "/api/am/store/v1"

static const char *create(struct scene *s)
{
	return text_of(
		ask(s, "POST", STORE "/applications", "{'name':'till'}").json, "applicationId");
}

/* Returns the id of a subscription to a new API, whose spec has the further members `more`. */
static const char *subscribe(struct scene *s, const char *app, const char *title, const char *more)
{
	const char *body = arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", app,
		put_running(s, title, "v1", more));

	return text_of(ask(s, "POST", STORE "/subscriptions", body).json, "subscriptionId");
}

static const struct json *shown(struct scene *s, const char *app, const char *member)
{
	return json_get(
		ask(s, "GET", arena_printf(s->a, SITE "/applications/%s", app), NULL).json, member);
}

static const struct json *affected_keys(struct scene *s, const char *subscription)
{
	return json_get(
		ask(s, "GET", arena_printf(s->a, SITE "/subscriptions/%s/keys", subscription), NULL)
			.json,
		"keys");
}

static void api_key_is_listed_only_at_apis_that_accept_it(void **state)
{
	struct scene *s = *state;
	const char *app = create(s);
	const char *tokens = subscribe(s, app, "Tokens", ",'security':['jwt']");
	const char *both = subscribe(s, app, "Both", ",'security':['jwt','apiKey']");
	const struct json *apis;

	subscribe(s, app, "Consumers",
		",'security':['apiKey'],'operations':[{'path':'/a','apiKey':{'consumersOnly':true}}]");
	ask(s, "POST",
		arena_printf(s->a, STORE "/applications/%s/api-keys/PRODUCTION/generate", app),
		"{}");
	apis = json_get(json_first(shown(s, app, "keys")), "apis");
	assert_int_equal(json_len(apis), 1);
	assert_string_equal(text_of(json_first(apis), "title"), "Both");
	assert_true(json_equal(json_get(json_first(affected_keys(s, both)), "apis"), apis));
	assert_true(json_equal(json_get(json_first(affected_keys(s, tokens)), "apis"), apis));
}

static void api_is_marked_if_it_refuses_all_sandbox_keys(void **state)
{
	static const struct {
		const char *operations;
		bool lacks_sandbox;
	} cases[] = {
		{ ",'operations':[{'path':'/a'}]", true },
		{ ",'operations':[{'path':'/a'},{'path':'/b','sandbox':true}]", false },
		{ ",'operations':[{'path':'/a','mock':true}]", false },
		{ "", false }, /* not known */
	};
	struct scene *s = *state;
	const char *app = create(s);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct json *api;

		subscribe(s, app, arena_printf(s->a, "Shop%zu", i), cases[i].operations);
		api = json_get(json_at(shown(s, app, "subscriptions"), i), "api");
		assert_int_equal(json_get_bool(api, "lacksSandbox", false), cases[i].lacks_sandbox);
	}
}

static void scopes_that_need_a_group_are_named(void **state)
{
	struct scene *s = *state;
	const char *app = create(s);

	subscribe(s, app, "Shop",
		",'scopes':[{'name':'read','roles':['*']},{'name':'refund','roles':['finance']},{'name':'admin'}]");
	assert_string_equal(json_text(s->a, json_get(json_first(shown(s, app, "subscriptions")),
						    "withheldScopes")),
		"[\"refund\",\"admin\"]");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(api_key_is_listed_only_at_apis_that_accept_it),
		SCENE_TEST(scopes_that_need_a_group_are_named),
		SCENE_TEST(api_is_marked_if_it_refuses_all_sandbox_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
