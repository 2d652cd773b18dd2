/* The calls and headers that `apictl check -A` lists because the gateway will refuse or remove
 * them. */
#include "lib/base/arena.h"
#include "tests/support/review.h"
#include "tests/support/unit.h"

#define OPEN(path) "{'path':'" path "','methods':['GET','POST','DELETE'],'open':true}"
#define WARNING "warning ChangedByUpgrade: API shop/store: "

static void routes_set(struct served *s, const char *routes, const char *fields)
{
	served_spec(
		s, arena_printf(s->arena,
			   "{'definition':null,'backends':[{'url':'http://web'}],'routes':[%s]%s}",
			   routes, fields));
}

static void a_parameter_is_listed_if_no_route_takes_its_decoded_path(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	routes_set(s, OPEN("/a/{id}") "," OPEN("/b/{id}") "," OPEN("/b/*"), "");
	review_assert_has(s, WARNING "route /a/{id}: a parameter with %2F will get 400");
	review_assert_lacks(s, "route /b/");
	served_spec(s, "{'encodedSlashes':true}");
	review_assert_lacks(s, "%2F");
}

static void a_post_is_listed_if_its_body_will_be_searched(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	routes_set(s, OPEN("/a/*") "," OPEN("/b/*"),
		",'operations':[{'match':'DELETE /a/*','hidden':true}]");
	review_assert_has(s, WARNING "POST /a/*: will get 400 if the field _method of its body");
	review_assert_lacks(s, "POST /b/*");
}

static void an_api_is_listed_once_if_it_will_forward_other_methods(void **state UNUSED)
{
	static const char *const unaffected[] = {
		"{'path':'/a/*','open':true,'methods':['GET','POST','PUT','PATCH','DELETE','OPTIONS']}",
		"{'path':'/a/*','open':true},{'path':'/a/admin/*','hidden':true}",
		"{'path':'/a/*','open':true,'respond':{'status':410}}",
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	routes_set(s, "{'path':'/a/*','open':true},{'path':'/b/*','open':true}", "");
	review_assert_has(s, WARNING "routes without methods, such as /a/*, will forward");
	review_assert_lacks(s, "such as /b/*");
	for (size_t i = 0; i < ARRAY_LEN(unaffected); i++) {
		routes_set(s, unaffected[i], "");
		review_assert_lacks(s, "error");
		review_assert_lacks(s, "WebDAV");
	}
}

static void each_api_with_opa_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'authorization':{'url':'http://opa'}}");
	review_assert_has(s, WARNING "authorization: a call will get 403 if OPA at http://opa");
	served_spec(s, "{'authorization':{'url':'http://opa','protocol':'forward'}}");
	review_assert_lacks(s, "OPA");
}

static void an_api_behind_an_undeclared_proxy_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s,
		"{'authorization':{'url':'http://login','protocol':'forward','responseHeaders':['Remote-User']}}");
	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	review_assert_lacks(s, "identity headers");
	served_configure(s, "controller-config", "{'operatorMode':'clusterIP'}");
	review_assert_has(s, WARNING "identity headers such as X-Forwarded-User");
	served_configure(s, "controller-config", "{'trustedProxies':'1'}");
	review_assert_lacks(s, "identity headers such as");
	review_assert_has(s, "the other identity headers of the family of remote-user");
}

static void https_only_is_listed_behind_a_trusted_proxy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "apim-config", "{'httpsOnly':'true'}");
	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	review_assert_lacks(s, "X-Forwarded-Proto");
	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	review_assert_has(s, WARNING "httpsOnly: calls that the proxy reports");
	served_configure(s, "apim-config", "{'httpsOnly':'false'}");
	review_assert_lacks(s, "X-Forwarded-Proto");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_parameter_is_listed_if_no_route_takes_its_decoded_path),
		cmocka_unit_test(a_post_is_listed_if_its_body_will_be_searched),
		cmocka_unit_test(an_api_is_listed_once_if_it_will_forward_other_methods),
		cmocka_unit_test(each_api_with_opa_is_listed),
		cmocka_unit_test(an_api_behind_an_undeclared_proxy_is_listed),
		cmocka_unit_test(https_only_is_listed_behind_a_trusted_proxy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
