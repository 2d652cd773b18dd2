/* The calls with other guards or settings that `apictl check -A` lists before an upgrade. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/review.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define REST(fields) "'routes':[{'path':'/*','undocumented':true" fields "}]"
#define RULE(fields) "'operations':[{" fields "}]"

static struct served *api_of(struct arena *a, const char *paths, const char *fields)
{
	struct served *s = sharing_new(a);
	const char *document = arena_printf(a,
		"{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"x-wso2-production-endpoints: {urls: [\"http://b.example\"]}, paths: {%s}}",
		paths);

	served_put(s, "ConfigMap", "doc",
		arena_printf(a, "'data':{'a.yaml':%s}", json_text(a, json_string(a, document))));
	for (size_t i = 0; i < 2; i++)
		sharing_put_security(s, i ? "users" : "staff",
			"{'type':'jwt','entries':[{'issuer':'i','audience':'a','jwksURL':'https://keys'}]}");
	served_spec(s,
		arena_printf(a, "{'security':['users','staff']%s%s}", *fields ? "," : "", fields));
	sharing_settle(s);
	return s;
}

static void each_changed_call_is_listed(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "/a: {get: {security: [users: []]}}, /b: {get: {security: [staff: []]}}", "",
			"error ChangedByUpgrade: API shop/store: GET /b: will accept staff as its document" },
		{ "/a: {get: {}}",
			"'operations':[{'match':'*','open':true},{'match':'GET /a','scopes':['a']}]",
			"GET /a: is open now" },
		{ "/a: {get: {}, head: {}}", RULE("'match':'GET /a','scopes':['a']"),
			"HEAD /a: will have the guards of GET" },
		{ "/a: {get: {}}",
			REST("") "," RULE("'match':'PUT /b','optional':true,'scopes':['a']"),
			"PUT /b: the route /* forwards these calls" },
		{ "/a: {get: {}}", REST(",'maxBodySize':'1k'"),
			"GET /a: will be forwarded with the settings of the route /*" },
		{ "\"/a/{p}\": {get: {x-scope: a}}", REST(""),
			"the route /*: will refuse the calls of /a/{p}/{deeper}/*" },
		{ "/a: {get: {}}", REST(",'methods':['OPTIONS'],'open':true"),
			"will take OPTIONS" },
		{ "/a: {get: {}}", "'headers':{'request':{'remove':['X-User-*']}}",
			"will remove every header with that prefix" },
		{ "/a: {get: {}}", "'responseCache':{'maxSeconds':5}",
			"responses to calls with a cookie" },
		{ "/a: {post: {}, delete: {x-scope: a}}", "",
			"warning ChangedByUpgrade: API shop/store: POST /a: will get 400 if _method" },
		{ "/a: {post: {}, delete: {}}", "", "POST /a: will pass on headers" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();

		review_assert_has(api_of(a, cases[i][0], cases[i][1]), cases[i][2]);
	}
}

static void an_ordinary_api_is_not_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	review_assert_lacks(
		api_of(a, "/a: {get: {}, head: {}, post: {}}, \"/a/{p}\": {get: {}, delete: {}}",
			REST("")),
		"ChangedByUpgrade");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_changed_call_is_listed),
		cmocka_unit_test(an_ordinary_api_is_not_listed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
