/* What publishers set, and what subscribers and gateways notice of it. */
#include "gateway/core/auth/live/format.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/scene.h"

static struct answer set(struct scene *s, const char *api, const char *body)
{
	as("pat", ROLE_PUBLISHER);
	return ask(s, "PATCH", arena_printf(s->a, "/api/portal/v1/apis/%s/settings", api), body);
}

static struct answer open_as_subscriber(struct scene *s, const char *api)
{
	as("ann", ROLE_SUBSCRIBER);
	return ask(s, "GET", arena_printf(s->a, "/api/portal/v1/apis/%s", api), NULL);
}

static void declare(struct scene *s, const char *spec)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop','name':'a0'},"
		       "'spec':{'title':'Shop','version':'v1','api':'a0',%s}}",
		       spec));
}

static void restriction_holds_until_a_publisher_lifts_it(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");

	assert_int_equal(
		set(s, api, "{'audience':{'visibility':'roles','roles':['staff']}}").status, 200);
	assert_int_equal(set(s, api, "{'approval':true}").status, 200);
	assert_int_equal(open_as_subscriber(s, api).status, 404);
	declare(s, "'sunset':'2030-01-01'");
	assert_int_equal(open_as_subscriber(s, api).status, 404);
	declare(s, "'visibility':'public'");
	assert_int_equal(open_as_subscriber(s, api).status, 404);
	assert_int_equal(set(s, api, "{'audience':{'visibility':'public'}}").status, 200);
	assert_true(json_get_bool(open_as_subscriber(s, api).json, "approval", false));
}

static void invalid_settings_are_refused(void **state)
{
	static const char *const bodies[] = { "{'audience':'public'}",
		"{'audience':{'visibility':'roles'}}",
		"{'audience':{'visibility':'roles','roles':[1]}}", "{'approval':'yes'}",
		"{'sunset':'2030-02-30'}", "{'sunset':'2020-01-01'}", "{'sunset':7}",
		"{'visibility':'public'}", "{'successor':'unknown'}", "{'successor':7}" };
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");

	for (size_t i = 0; i < ARRAY_LEN(bodies); i++)
		assert_int_equal(set(s, api, bodies[i]).status, 400);
}

static void deprecation_and_its_end_date_are_stored_together_or_not_at_all(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	const char *path = arena_printf(s->a, "/api/portal/v1/apis/%s/deprecate", api);

	as("pat", ROLE_PUBLISHER);
	assert_int_equal(
		ask(s, "POST", path, "{'sunset':'2099-01-01','successor':'x'}").status, 400);
	assert_int_equal(catalog_by_id(s->portal.catalog, api)->state, STATE_PUBLISHED);
	assert_int_equal(catalog_by_id(s->portal.catalog, api)->sunset_s, 0);
	assert_int_equal(ask(s, "POST", path, "{'sunset':'2099-01-01'}").status, 204);
	assert_int_equal(ask(s, "POST", path, "{'sunset':'2098-01-01'}").status, 409);
	assert_int_equal(catalog_by_id(s->portal.catalog, api)->state, STATE_DEPRECATED);
	assert_int_equal(catalog_by_id(s->portal.catalog, api)->sunset_s, 4070908800);
}

static void deprecation_reaches_gateways_and_subscribers(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");

	ask(s, "POST",
		arena_printf(s->a,
			"/api/am/publisher/v1/apis/change-lifecycle?apiId=%s&action=Deprecate",
			api),
		"{}");
	s->memory.now_ms += 5000;
	assert_int_equal(set(s, api, "{'sunset':'2030-01-01'}").status, 200);
	assert_non_null(strstr(ask(s, "GET", LIVE_PATH, NULL).text,
		arena_printf(s->a, "api:%s deprecated 1797000000 1893456000 %s\n",
			revoked_alias("shop/a0", "").text, revoked_alias("shop/a0", "/a0").text)));
	assert_string_equal(text_of(open_as_subscriber(s, api).json, "state"), "DEPRECATED");
	as(NULL, ROLE_NONE);
	assert_int_equal(
		json_get_int(ask(s, "GET", "/api/portal/v1/apis", NULL).json, "total", -1), 0);
}

static struct answer act(struct scene *s, const char *api, const char *action)
{
	as("pat", ROLE_PUBLISHER);
	return ask(s, "POST",
		arena_printf(s->a, "/api/am/publisher/v1/apis/change-lifecycle?apiId=%s&action=%s",
			api, action),
		"{}");
}

static const char *successor_of(struct scene *s, const char *api)
{
	return text_of(json_get(open_as_subscriber(s, api).json, "successor"), "version");
}

static void subscribers_learn_a_successor_that_they_may_see(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", ",'successor':'a1'");
	const char *hidden;

	put_running(s, "Shop", "v2", "");
	hidden = put_running(s, "Shop", "v3", ",'visibility':'roles','roles':['staff']");
	assert_string_equal(successor_of(s, api), "");
	act(s, api, "Deprecate");
	assert_string_equal(successor_of(s, api), "v2");
	assert_int_equal(set(s, api, arena_printf(s->a, "{'successor':'%s'}", api)).status, 400);
	assert_int_equal(set(s, api, arena_printf(s->a, "{'successor':'%s'}", hidden)).status, 200);
	assert_string_equal(successor_of(s, api), "");
}

static void a_deprecation_is_undone_with_its_end_date(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", ",'state':'DEPRECATED'");
	const struct json *settings;

	set(s, api, "{'sunset':'2030-01-01','approval':true}");
	as("admin", ROLE_ADMIN);
	assert_int_equal(
		import_project(s, "overwrite=true", "Shop", "v1", "PUBLISHED").status, 409);
	assert_int_equal(act(s, api, "Re-Publish").status, 200);
	assert_null(strstr(ask(s, "GET", LIVE_PATH, NULL).text, "deprecated"));
	assert_string_equal(text_of(open_as_subscriber(s, api).json, "state"), "PUBLISHED");
	settings = set(s, api, "{}").json;
	assert_string_equal(text_of(settings, "sunset"), "");
	assert_true(json_get_bool(settings, "approval", false));
}

static void console_stays_below_the_base_path(void **state)
{
	struct scene *s = *state;
	const char *call =
		arena_printf(s->a, "/api/portal/v1/apis/%s/call", put_running(s, "Shop", "v1", ""));

	assert_int_equal(
		ask(s, "POST", call, "{'method':'GET','path':'/../hidden/x'}").status, 400);
	assert_int_equal(ask(s, "POST", call, "{'method':'GET','path':'/..?a'}").status, 400);
}

static void deleting_an_api_does_not_publish_its_import(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", ",'visibility':'roles','roles':['staff']");

	assert_int_equal(
		import_project(s, "overwrite=true", "Shop", "v1", "PUBLISHED").status, 200);
	portal_cache_object(&s->portal, (struct ref){ KIND_PORTAL_API, "shop", "a0" }, NULL);
	assert_int_equal(open_as_subscriber(s, api).status, 404);
	assert_int_equal(set(s, api, "{'audience':{'visibility':'signedIn'}}").status, 400);
	api = text_of(
		ask(s, "DELETE", arena_printf(s->a, "/api/portal/v1/apis/%s/join", api), NULL).json,
		"import");
	assert_int_equal(set(s, api, "{'approval':true}").status, 200);
	assert_int_equal(open_as_subscriber(s, api).status, 404);
	assert_int_equal(set(s, api, "{'audience':{'visibility':'signedIn'}}").status, 200);
	assert_int_equal(open_as_subscriber(s, api).status, 200);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(restriction_holds_until_a_publisher_lifts_it),
		SCENE_TEST(invalid_settings_are_refused),
		SCENE_TEST(deprecation_and_its_end_date_are_stored_together_or_not_at_all),
		SCENE_TEST(deprecation_reaches_gateways_and_subscribers),
		SCENE_TEST(subscribers_learn_a_successor_that_they_may_see),
		SCENE_TEST(a_deprecation_is_undone_with_its_end_date),
		SCENE_TEST(console_stays_below_the_base_path),
		SCENE_TEST(deleting_an_api_does_not_publish_its_import),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
