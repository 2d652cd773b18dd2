/* No route drops or reveals a restriction. */
#include "tests/support/live.h"
#include "tests/unit/portal/rest/identity.h"

#define APIS "/api/am/publisher/v1/apis"

static struct answer api_ask(struct scene *s, const char *method, const char *id, const char *body)
{
	return ask(s, method, arena_printf(s->a, APIS "/%s", id), body);
}

static void settings_include(struct scene *s, const char *id, const char *expected)
{
	const struct json *settings = site(s, "GET", id, "/settings", NULL).json;

	json_foreach (v, json_format(s->a, expected))
		assert_string_equal(
			json_text(s->a, json_get(settings, json_key(v))), json_text(s->a, v));
}

static const char *copy(struct scene *s, const char *id, const char *version)
{
	return text_of(
		ask(s, "POST",
			arena_printf(s->a, APIS "/copy-api?apiId=%s&newVersion=%s", id, version),
			NULL)
			.json,
		"id");
}

static void copy_has_the_restrictions_in_force(void **state)
{
	struct scene *s = *state;
	const char *imported = import(s, "v1", "");
	const char *running =
		deploy(s, "prod", "v3", ",'visibility':'roles','roles':['hr'],'approval':true");

	assert_int_equal(site(s, "PATCH", imported, "/settings", HR_ONLY).status, 200);
	settings_include(s, copy(s, imported, "v2"), HR_ONLY);
	settings_include(s, copy(s, running, "v4"), HR_ONLY);
	deploy(s, "staging", "v5", "");
	settings_include(s, copy(s, imported, "v5"), HR_ONLY);
}

static void import_restricts_its_api_before_and_after_the_deployment(void **state)
{
	static const char restricted[] = ",'visibility':'RESTRICTED','visibleRoles':['hr']";
	struct scene *s = *state;

	import(s, "v1", restricted);
	assert_false(outsider_sees(s, deploy(s, "prod", "v1", "")));
	deploy(s, "staging", "v2", "");
	assert_false(outsider_sees(s, import(s, "v2", restricted)));
}

static bool visitor_sees(struct scene *s, const char *id)
{
	int status;

	as(NULL, ROLE_NONE);
	status = site(s, "GET", id, "", NULL).status;
	as("admin", ROLE_ADMIN);
	return status == 200;
}

static void only_an_explicitly_public_import_is_shown_to_visitors(void **state)
{
	struct scene *s = *state;
	const char *unnamed = import(s, "v1", "");

	assert_int_equal(
		import_project(s, "overwrite=false", "Shop", "v1", "PUBLISHED").status, 200);
	assert_false(visitor_sees(s, import(s, "v2", ",'visibility':''")));
	as(NULL, ROLE_NONE);
	assert_int_equal(
		json_get_int(ask(s, "GET", "/api/am/store/v1/apis", NULL).json, "count", -1), 0);
	assert_true(outsider_sees(s, unnamed));
	assert_true(visitor_sees(s, import(s, "v3", ",'visibility':'PUBLIC'")));
}

static void an_import_without_a_visibility_restricts_no_api(void **state)
{
	static const char public[] = ",'visibility':'public'";
	struct scene *s = *state;

	lifecycle(s, copy(s, import(s, "v1", ""), "v2"), "Publish");
	assert_true(visitor_sees(s, deploy(s, "prod", "v1", public)));
	assert_true(visitor_sees(s, deploy(s, "test", "v2", public)));
	deploy(s, "staging", "v3", public);
	assert_true(visitor_sees(s, import(s, "v3", "")));
	import(s, "v4", ",'visibility':'PRIVATE'");
	assert_false(visitor_sees(s, deploy(s, "lab", "v4", public)));
}

/* Earlier releases stored "public" for a project that names no visibility. */
static void an_edit_keeps_the_stored_visibility_of_an_import(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");
	struct json *stored = json_dup(s->a, memory_get(&s->memory, KIND_PORTAL_API, "wso2", id));

	json_set_str(s->a, json_sub(s->a, stored, "spec"), "visibility", "public");
	store_slot(&s->memory.store, ref_of(stored))->json = stored;
	assert_int_equal(api_ask(s, "PUT", id, "{'description':'Wages'}").status, 200);
	assert_true(visitor_sees(s, id));
}

static void update_changes_the_groups_in_force(void **state)
{
	struct scene *s = *state;
	const char *ids[] = { import(s, "v1", ""),
		deploy(s, "prod", "v2", ",'visibility':'roles','roles':['hr','it']") };

	for (size_t i = 0; i < ARRAY_LEN(ids); i++) {
		assert_int_equal(
			site(s, "PATCH", ids[i], "/settings",
				"{'audience':{'visibility':'roles','roles':['hr','it']},'approval':true}")
				.status,
			200);
		assert_non_null(strstr(api_ask(s, "PUT", ids[i], "{'visibleRoles':['hr']}").text,
			"\"visibleRoles\":[\"hr\"]"));
		settings_include(s, ids[i], HR_ONLY);
		assert_int_equal(api_ask(s, "PUT", ids[i], "{'description':'Wages'}").status, 200);
		settings_include(s, ids[i], HR_ONLY);
	}
}

static void audience_that_cannot_be_read_is_refused(void **state)
{
	static const char *const fields[] = { "'visibility':['RESTRICTED']", "'visibility':true",
		"'visibleRoles':{'hr':true}", "'visibleRoles':['hr',7]" };
	struct scene *s = *state;
	const char *id = import(s, "v1", "");

	for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
		assert_int_equal(
			api_ask(s, "PUT", id, arena_printf(s->a, "{%s}", fields[i])).status, 400);
		assert_int_equal(
			ask(s, "POST", APIS,
				arena_printf(s->a, "{'name':'A','version':'1',%s}", fields[i]))
				.status,
			400);
	}
}

static void import_does_not_show_hidden_operations(void **state)
{
	static const char document[] =
		"{openapi: 3.0.0, info: {title: Payroll, version: v1}, paths: {"
		"/me: {get: {}, put: {x-apim-hidden: %s, summary: secret}},"
		"/secret: {parameters: [], get: {x-apim-hidden: true, responses: {200: {$ref: '#/components/responses/secret'}}}},"
		"/secret2: {$ref: '#/components/pathItems/secret'}},"
		"components: {responses: {secret: {description: x}}, pathItems: {secret: {get: {x-apim-hidden: true}}}}}";
	struct scene *s = *state;
	const char *id = import(s, "v1", "");
	const char *path = arena_printf(s->a, APIS "/%s/swagger", id);
	const char *text = arena_printf(s->a, document, "'yes'");

	assert_int_equal(upload(s, "PUT", path, text, strlen(text)).status, 400);
	text = arena_printf(s->a, document, "true");
	assert_int_equal(upload(s, "PUT", path, text, strlen(text)).status, 200);
	text = ask(s, "GET", arena_printf(s->a, "/api/am/store/v1/apis/%s/swagger", id), NULL).text;
	assert_non_null(strstr(text, "/me"));
	assert_null(strstr(text, "secret"));
	/* A client can send back what it has read. */
	assert_int_equal(api_ask(s, "PUT", id, api_ask(s, "GET", id, NULL).text).status, 200);
}

static void publisher_api_reports_the_scopes_that_the_gateway_requires(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1",
		",'operations':[{'method':'GET','path':'/salaries','scopes':['admin']},{'method':'GET','path':'/me','open':true}]");
	const struct answer got = api_ask(s, "GET", id, NULL);
	const struct json *operations = json_get(got.json, "operations");

	assert_true(json_has_str(json_get(json_at(operations, 0), "scopes"), "admin"));
	assert_string_equal(
		text_of(json_at(operations, 0), "authType"), "Application & Application User");
	assert_string_equal(text_of(json_at(operations, 1), "authType"), "None");
	assert_true(json_equal(
		json_get(api_ask(s, "PUT", id, got.text).json, "operations"), operations));
}

static void live_list_does_not_name_a_hidden_api(void **state)
{
	struct scene *s = *state;

	deploy(s, "prod", "v1", ",'state':'RETIRED'");
	assert_null(strstr(ask(s, "GET", LIVE_PATH, NULL).text, "/pay"));
	assert_true(revoked_blocks_api(live_at(s, "prod/pay")));
	assert_false(revoked_blocks_api(live_at(s, "staging/pay")));
	assert_non_null(revoked_deprecation(live_at(s, "prod/pay"), "/pay"));
	assert_null(revoked_deprecation(live_at(s, "prod/pay"), "/menu"));
}

static void demotion_of_an_absent_api_holds_until_a_publisher_lifts_it(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");

	deploy(s, "prod", "v1", "");
	document_delete(s, "prod", "pay");
	lifecycle(s, id, "Demote to Created");
	assert_false(outsider_sees(s, deploy(s, "prod", "v1", "")));
	assert_false(outsider_sees(s, deploy(s, "prod", "v1", "")));
	assert_false(outsider_sees(s, deploy(s, "prod", "v1", ",'state':'PROTOTYPED'")));
	lifecycle(s, id, "Publish");
	assert_true(outsider_sees(s, id));
}

static void import_does_not_demote_an_absent_api(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");

	deploy(s, "prod", "v1", "");
	document_delete(s, "prod", "pay");
	assert_int_equal(import_project(s, "overwrite=true&preserveProvider=false", "Payroll", "v1",
				 "CREATED")
				 .status,
		200);
	deploy(s, "prod", "v1", "");
	assert_true(outsider_sees(s, id));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(copy_has_the_restrictions_in_force),
		SCENE_TEST(import_restricts_its_api_before_and_after_the_deployment),
		SCENE_TEST(only_an_explicitly_public_import_is_shown_to_visitors),
		SCENE_TEST(an_import_without_a_visibility_restricts_no_api),
		SCENE_TEST(an_edit_keeps_the_stored_visibility_of_an_import),
		SCENE_TEST(update_changes_the_groups_in_force),
		SCENE_TEST(audience_that_cannot_be_read_is_refused),
		SCENE_TEST(import_does_not_show_hidden_operations),
		SCENE_TEST(publisher_api_reports_the_scopes_that_the_gateway_requires),
		SCENE_TEST(live_list_does_not_name_a_hidden_api),
		SCENE_TEST(demotion_of_an_absent_api_holds_until_a_publisher_lifts_it),
		SCENE_TEST(import_does_not_demote_an_absent_api),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
