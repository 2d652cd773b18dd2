/* What the PortalAPI lists of the limits that the gateway enforces. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void a_limit_is_listed_with_what_it_counts_by(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "", "" },
		{ ",'per':{'claim':'sub'}", ",'per':'claim','perName':'sub'" },
		{ ",'per':{'header':'X-Team'}", ",'per':'header','perName':'x-team'" },
		{ ",'per':{'address':true}", ",'per':'address'" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);
		const char *expected =
			arena_printf(a, "{'name':'ten','count':10,'seconds':60%s}", cases[i][1]);

		served_configure(s, "portal", "{}");
		served_put(s, "RateLimiting", "ten",
			arena_printf(a,
				"'spec':{'type':'advance','timeUnit':'min','unitTime':1,'requestCount':{'limit':10}%s}",
				cases[i][0]));
		served_spec(s, "{'rateLimits':['ten']}");
		served_settle(s);
		assert_string_equal(
			json_canonical(a, json_path(served_get(s, KIND_PORTAL_API, "store"), "spec",
						  "limit", NULL)),
			json_canonical(a, json_format(a, expected)));
	}
}

static void each_operation_of_the_document_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "portal", "{}");
	served_put(s, "ConfigMap", "doc",
		"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: Store, version: v1}, x-wso2-disable-security: true, "
		"x-wso2-basePath: /store, x-wso2-production-endpoints: {urls: [http://b]}, paths: {"
		"/a: {put: {summary: Update}}, /a#share: {put: {summary: Share, description: By a link}}, "
		"/b/: {get: {summary: Slash}}}}'}");
	served_settle(s);
	assert_string_equal(json_canonical(a, json_path(served_get(s, KIND_PORTAL_API, "store"),
						      "spec", "operations", NULL)),
		json_canonical(a,
			json_format(a,
				"[{'method':'PUT','path':'/a','summary':'Update','open':true},"
				"{'method':'PUT','path':'/a','documentPath':'/a#share','summary':'Share','description':'By a link','open':true},"
				"{'method':'GET','path':'/b','documentPath':'/b/','summary':'Slash','open':true}]")));
}

static void all_scopes_of_a_rule_are_listed_as_required(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *security = json_text(a,
		json_format(a,
			"{'type':'jwt','entries':[{'issuer':'idp','audience':'store','jwksURL':'https://keys'}]}"));
	const struct json *operation;

	served_configure(s, "portal", "{}");
	served_put(s, "Security", "staff", "'spec':{}");
	served_put(s, "Secret", "staff-security",
		arena_printf(a, "'data':{'security.json':'%s'}",
			base64_encode(a, security, strlen(security))));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_spec(
		s, "{'security':['staff'],'operations':[{'match':'GET /x','scopes':['a','b']}]}");
	served_settle(s);
	operation = json_first(
		json_path(served_get(s, KIND_PORTAL_API, "store"), "spec", "operations", NULL));
	assert_int_equal(json_len(json_get(operation, "scopes")), 2);
	assert_true(json_get_bool(operation, "allScopes", false));
}

static void the_scopes_for_soap_are_listed_apart_from_other_alternatives(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *security = json_text(a,
		json_format(a,
			"{'type':'oauth','entries':[{'endpoint':'https://km/services/APIKeyValidationService',"
			"'username':'u','password':'p'}]}"));

	served_configure(s, "portal", "{}");
	served_put(s, "Security", "km", "'spec':{}");
	served_put(s, "Secret", "km-security",
		arena_printf(a, "'data':{'security.json':'%s'}",
			base64_encode(a, security, strlen(security))));
	served_document(s, "v1", "security: [km: [read, write], km: [admin]]");
	served_spec(s, "{'operations':[{'match':'*','open':false}]}");
	served_settle(s);
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"),
		"\"soapScopes\":[[\"read\",\"write\"],[\"admin\"]]");
}

static void keys_that_only_consumers_have_are_marked(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *security =
		json_text(a, json_format(a, "{'type':'apikey','entries':[],'consumers':[]}"));

	served_configure(s, "portal", "{}");
	served_put(s, "Security", "jobs", "'spec':{}");
	served_put(s, "Secret", "jobs-security",
		arena_printf(a, "'data':{'security.json':'%s'}",
			base64_encode(a, security, strlen(security))));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_spec(s, "{'security':['jobs']}");
	served_settle(s);
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "\"consumersOnly\":true");
}

static void a_sandbox_backend_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const struct json *operations;

	served_configure(s, "portal", "{}");
	served_put(s, "ConfigMap", "doc",
		"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: Store, version: v1}, x-wso2-disable-security: true, "
		"x-wso2-basePath: /store, x-wso2-production-endpoints: {urls: [http://b]}, paths: {"
		"/a: {get: {x-wso2-sandbox-endpoints: {urls: [http://c]}}}, /b: {get: {summary: Other}}}}'}");
	served_settle(s);
	operations = json_path(served_get(s, KIND_PORTAL_API, "store"), "spec", "operations", NULL);
	assert_int_equal(json_len(operations), 2);
	assert_true(json_get_bool(json_at(operations, 0), "sandbox", false));
	assert_null(json_get(json_at(operations, 1), "sandbox"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_operation_of_the_document_is_listed),
		cmocka_unit_test(all_scopes_of_a_rule_are_listed_as_required),
		cmocka_unit_test(a_limit_is_listed_with_what_it_counts_by),
		cmocka_unit_test(the_scopes_for_soap_are_listed_apart_from_other_alternatives),
		cmocka_unit_test(keys_that_only_consumers_have_are_marked),
		cmocka_unit_test(a_sandbox_backend_is_listed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
