/* The routes of members that have hosts. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define NO_ROUTE "'ingressHostname':null,'httpRoute':null"

static struct served *company_new(struct arena *a)
{
	struct served *s = sharing_new(a);

	served_put(s, "SharedGateway", "team",
		"'spec':{'hosts':[{'name':'www.example'},{'name':'admin.example'},{'name':'*.example'}]}");
	served_spec(s, "{'sharedGateway':'team','hosts':['www.example']}");
	return s;
}

static void spec_set(struct served *s, const char *api, const char *fields)
{
	served_put(s, "API", api, arena_printf(s->arena, "'spec':{%s}", fields));
}

static bool route_exists(struct served *s, const char *api)
{
	return served_get(
		       s, KIND_INGRESS, arena_printf(s->arena, "api-operator-ingress-%s", api)) ||
	       served_get(s, KIND_HTTP_ROUTE, api);
}

static void a_route_of_any_kind_must_name_an_exact_host(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "clusterIP", "'ingressHostname':'admin.example'", "in spec.ingressHostname" },
		{ "clusterIP", "'ingressHostname':'a.example','hosts':['*.example']",
			"Ingress would be for a.example" },
		{ "clusterIP", "'httpRoute':{'hostnames':['www.example','admin.example']}",
			"HTTPRoute would be for admin.example" },
		{ "gateway", NO_ROUTE, "in spec.httpRoute.hostnames" },
		{ "ingress", NO_ROUTE, "the API's Ingress would be for" },
		{ "route", NO_ROUTE, "the API's Route would be for" },
		{ "istio", NO_ROUTE, "the API's VirtualService would be for" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = company_new(a);

		served_configure(s, "controller-config",
			arena_printf(a, "{'operatorMode':'%s'}", cases[i][0]));
		spec_set(s, "store", cases[i][1]);
		sharing_step(s);
		sharing_step(s);
		served_says(s, "Accepted", cases[i][2]);
		assert_null(served_get(s, KIND_SERVICE, "store"));
	}
}

static void overlapping_members_are_published_together_or_not_at_all(void **state UNUSED)
{
	/* The base path of "admin" beside "/v1", the routes of both, and whether "store" gets its.
	 */
	static const struct {
		const char *path, *own, *other;
		bool is_admitted;
	} cases[] = {
		{ "/v1", "'ingressHostname':'www.example'", NO_ROUTE, false },
		{ "/", "'ingressHostname':'www.example'", NO_ROUTE, false },
		{ "/v1/x", "'httpRoute':{'hostnames':['www.example']}", NO_ROUTE, false },
		{ "/v2", "'ingressHostname':'www.example'", NO_ROUTE, true },
		{ "/", "'ingressHostname':'www.example'", "'ingressHostname':'admin.example'",
			true },
		{ "/v1", "'httpRoute':{'hostnames':['www.example']}",
			"'httpRoute':{'hostnames':['admin.example']}", true },
		{ "/v1", "'ingressHostname':'www.example'",
			"'httpRoute':{'hostnames':['admin.example']}", false },
		{ "/v1", "'httpRoute':{'hostnames':['www.example'],'parentRef':{'name':'public'}}",
			"'httpRoute':{'hostnames':['admin.example'],'parentRef':{'name':'office'}}",
			false },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = company_new(a);

		sharing_add_member(s, "admin", cases[i].path);
		spec_set(s, "admin", "'hosts':['admin.example']");
		sharing_settle(s);
		spec_set(s, "store", cases[i].own);
		spec_set(s, "admin", cases[i].other);
		sharing_settle_under_calls(s);
		assert_int_equal(route_exists(s, "store"), cases[i].is_admitted);
		served_says(s, "Programmed",
			cases[i].is_admitted ? "True" : "a proxy may pass on another Host");
	}
}

static struct served *published_new(struct arena *a)
{
	struct served *s = company_new(a);

	spec_set(s, "store", "'ingressHostname':'www.example'");
	sharing_settle(s);
	sharing_add_member(s, "admin", "/");
	spec_set(s, "admin", "'hosts':['admin.example']");
	sharing_settle(s);
	sharing_says(s, KIND_API, "admin", "Programmed", "would also publish API \"admin\"");
	spec_set(s, "admin", "'ingressHostname':'admin.example'");
	sharing_settle(s);
	assert_true(route_exists(s, "store") && route_exists(s, "admin"));
	return s;
}

static void a_member_gives_up_its_route_only_together_with_the_other(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = published_new(a);

	spec_set(s, "admin", NO_ROUTE);
	sharing_settle_under_calls(s);
	sharing_says(s, KIND_API, "admin", "Programmed", "False BasePathTaken");
	assert_true(route_exists(s, "store") && route_exists(s, "admin"));
	spec_set(s, "store", NO_ROUTE);
	sharing_settle_under_calls(s);
	assert_false(route_exists(s, "store") || route_exists(s, "admin"));
	served_says(s, "Ready", "True");
	sharing_says(s, KIND_API, "admin", "Ready", "True");
}

static void a_route_is_withdrawn_if_the_other_member_loses_its_own(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = published_new(a);

	/* The gateway admits both edits, but an invalid spec keeps the route of "store". */
	spec_set(s, "admin", NO_ROUTE);
	sharing_settle(s);
	spec_set(s, "store", NO_ROUTE);
	sharing_reconcile(s, KIND_API, "store");
	served_spec(s, SHARING_TYPO);
	sharing_settle(s);
	assert_false(route_exists(s, "admin"));
	assert_false(route_exists(s, "store"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_route_of_any_kind_must_name_an_exact_host),
		cmocka_unit_test(overlapping_members_are_published_together_or_not_at_all),
		cmocka_unit_test(a_member_gives_up_its_route_only_together_with_the_other),
		cmocka_unit_test(a_route_is_withdrawn_if_the_other_member_loses_its_own),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
