#include "api-svc/reconcile.h"
#include "lib/api/limit/policies.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

/* API shop/store, whose document has these members at its root. status: of the API. */
static struct plan *decide(struct arena *a, const char *root, const struct json *status)
{
	struct test_world *t = test_world_new(a);

	test_world_root(t, KIND_API, "shop", "store");
	test_world_add(t,
		json_text(a,
			json_prune(json_format(a,
				"{'kind':'API','metadata':{'name':'store','namespace':'shop','uid':'u','generation':1},"
				"'spec':{'definition':{'configmapName':'doc'},'replicas':1},'status':%j}",
				status))));
	test_world_add(t,
		json_text(a,
			json_format(a,
				"{'kind':'ConfigMap','metadata':{'name':'doc','namespace':'shop'},"
				"'data':{'doc.yaml':%s}}",
				arena_printf(a,
					"{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
					"x-wso2-production-endpoints: {urls: ['http://b']}, "
					"x-wso2-disable-security: true, %s, paths: {/a: {get: {responses: {}}}}}",
					root))));
	return test_world_run(t, api_needs, api_reconcile);
}

static const char *message(const struct plan *p)
{
	return plan_condition_get(p, COND_DOCUMENT_WARNINGS)->message;
}

static void a_misspelt_extension_is_a_condition_and_an_event(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *p = decide(a, "x-wso2-throtling-tier: gold", NULL);

	assert_string_equal(test_condition(p, "Accepted"), "True Valid");
	assert_string_equal(test_condition(p, "DocumentWarnings"), "True UnknownExtension");
	assert_non_null(strstr(message(p), "x-wso2-throtling-tier"));
	assert_int_equal(test_events(p, "UnknownExtension"), 1);
}

static void a_warning_is_said_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *first = decide(a, "x-wso2-throtling-tier: gold", NULL);
	struct plan *second = decide(a, "x-wso2-throtling-tier: gold",
		plan_status_json(first, json_array(a), json_array(a)));

	assert_int_equal(test_events(second, "UnknownExtension"), 0);
	assert_string_equal(message(second), message(first));
}

static void another_warning_is_said_as_well(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct plan *first = decide(a, "x-wso2-a: 1", NULL);
	struct plan *second = decide(a, "x-wso2-a: 1, x-wso2-b: 1",
		plan_status_json(first, json_array(a), json_array(a)));

	assert_int_equal(test_events(second, "UnknownExtension"), 1);
	assert_string_equal(
		test_condition(decide(a, "x-mine: 1",
				       plan_status_json(first, json_array(a), json_array(a))),
			"DocumentWarnings"),
		"");
}

static void a_password_is_said_before_a_thousand_trifles(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct str s;
	struct plan *p;

	str_init(&s, a, 65536);
	str_add(&s, "x-wso2-cors: {corsConfigurationEnabled: false");
	for (int i = 0; i < 100; i++)
		str_addf(&s, ", unknown%d: 1", i);
	str_add(&s, "}, x-wso2-sandbox-endpoints: {urls: ['http://b'], securityConfig: "
		    "{type: BASIC, username: u, password: secret}}");
	p = decide(a, s.ptr, NULL);
	assert_string_equal(test_condition(p, "DocumentWarnings"), "True PasswordInDocument");
	assert_non_null(strstr(message(p), "becomes part of the image"));
	assert_non_null(strstr(message(p), " more"));
	assert_true(strlen(message(p)) < 2048);
	assert_null(strstr(message(p), "secret;"));
}

static void policy_put(struct served *s, const char *secret, const struct json *policy)
{
	const char *text = json_text(s->arena, policy);

	served_put(s, "Secret", secret,
		arena_printf(s->arena, "'data':{'" SECURITY_POLICY_KEY "':'%s'}",
			base64_encode(s->arena, text, strlen(text))));
}

static void a_scheme_of_another_type_than_its_security_is_reported(void **state UNUSED)
{
	static const char *const rows[][2] = {
		{ "type: apiKey, in: header, name: k", "absent" },
		{ "type: http, scheme: basic", "True SecurityTypeDiffers" },
		{ "type: http, scheme: bearer", "True SecurityTypeDiffers" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct served *s = served_new(a);

		policy_put(s, "keys-security",
			json_format(a, "{'type':%s,'entries':[{'key':'00'}]}",
				security_type_name(SECURITY_APIKEY)));
		policy_put(s, "default-security-jwt-security",
			json_format(a, "{'type':'jwt','entries':[]}"));
		served_document(s, "v1",
			arena_printf(a,
				"security: [keys: []]\ncomponents: {securitySchemes: {keys: {%s}}}",
				rows[i][0]));
		served_settle(s);
		served_says(s, "Ready", "True");
		served_says(s, "DocumentWarnings", rows[i][1]);
	}
}

static void a_tier_that_is_only_an_alias_warns(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *limit =
		"'spec':{'type':'advance','timeUnit':'min','unitTime':1,'requestCount':{'limit':2}}";
	struct policies all = { 0 };
	struct json *map;

	policies_put(a, &all, POLICY_RESOURCE,
		&(struct policy){
			.name = "orders", .count = 9, .unit_time = 1, .time_unit = "min" });
	served_put(s, "ConfigMap", POLICIES_CONFIG_MAP, "'data':{}");
	map = json_dup(a, served_get(s, KIND_CONFIG_MAP, POLICIES_CONFIG_MAP));
	json_set_str(a, json_sub(a, map, "data"), POLICIES_KEY, policies_yaml(a, &all));
	json_set_str(a, json_sub(a, json_sub(a, map, "metadata"), "annotations"),
		"apim.wso2.com/short-names", "{\"resourcePolicies/orders\":\"orders-bulk\"}");
	store_update(&s->memory.store, ref_of(map), map, "user");
	served_document(s, "v1", "x-wso2-throttling-tier: orders");
	served_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "UnusedFields", "the alias of RateLimiting \"orders-bulk\"");
	served_put(s, "RateLimiting", "orders", limit);
	served_settle(s);
	served_says(s, "UnusedFields", "absent");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_misspelt_extension_is_a_condition_and_an_event),
		cmocka_unit_test(a_warning_is_said_once),
		cmocka_unit_test(another_warning_is_said_as_well),
		cmocka_unit_test(a_password_is_said_before_a_thousand_trifles),
		cmocka_unit_test(a_scheme_of_another_type_than_its_security_is_reported),
		cmocka_unit_test(a_tier_that_is_only_an_alias_warns),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
