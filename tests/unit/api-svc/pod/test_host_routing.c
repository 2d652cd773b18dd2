/* Which backends the pods are told to send their own Host. */
#include "api-svc/names.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define VARIABLE "GATEWAY_ROUTED_BY_HOST"
#define EXTERNAL "'spec':{'type':'ExternalName','externalName':'example.com'}"

static void route_to(struct served *s, const char *url, const char *more)
{
	served_spec(s, arena_printf(s->arena,
			       "{'basePath':'/','routes':[{'path':'/web/*','open':true,%s"
			       "'backends':[{'url':'%s'}]}]}",
			       more, url));
}

static struct served *without_istio(struct served *s)
{
	s->memory.unserved = KIND_ISTIO_GATEWAY;
	served_put(s, "Service", "web", "'spec':{'ports':[{'port':80}]}");
	served_put(s, "Service", "saas", EXTERNAL);
	return s;
}

static void assert_listed(struct served *s, const char *hosts)
{
	served_assert_has(s, served_template(s),
		arena_printf(s->arena, "{\"name\":\"" VARIABLE "\",\"value\":\"%s\"}", hosts));
}

static void an_edit_between_ordinary_backends_needs_no_new_pods(void **state UNUSED)
{
	static const char *const urls[] = { "http://web.shop", "http://missing:8000",
		"http://example.com" };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = without_istio(served_new(a));

	route_to(s, "http://web", "");
	served_settle(s);
	const struct json *before = json_dup(a, served_template(s));

	served_assert_lacks(s, before, VARIABLE);
	for (size_t i = 0; i < ARRAY_LEN(urls); i++) {
		route_to(s, urls[i], "");
		served_settle(s);
		assert_true(json_equal(before, served_template(s)));
	}
}

static void an_external_name_is_listed_by_the_reconcile_that_rolls_it_out(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = without_istio(served_new(a));

	route_to(s, "http://web", "");
	served_settle(s);
	route_to(s, "http://SaaS.shop", "");
	served_reconcile(s);
	assert_listed(s, "saas.shop");
	assert_null(strstr(served_stage(s), VARIABLE));
}

static void a_service_of_knative_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = without_istio(served_new(a));

	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Service','metadata':{'name':'hello','namespace':'shop',"
		"'labels':{'serving.knative.dev/route':'hello'}},'spec':{'clusterIP':'None'}}");
	route_to(s, "http://hello", "");
	served_settle(s);
	assert_listed(s, "hello");
}

static void a_service_that_may_not_be_read_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = without_istio(served_isolated(a));

	route_to(s, "http://web.other.svc", "");
	served_settle(s);
	assert_listed(s, "web.other.svc");
}

static void a_cluster_with_istio_lists_all_backends(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	route_to(s, "http://web", "");
	served_settle(s);
	assert_listed(s, "*");
}

static void shared_pods_learn_of_istio_and_a_member_of_its_own_backends(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_assert_has(s, served_get(s, KIND_DEPLOYMENT, "team"), VARIABLE);
	route_to(without_istio(s), "http://saas", "");
	sharing_settle(s);
	served_assert_lacks(s, served_get(s, KIND_DEPLOYMENT, "team"), VARIABLE);
	assert_string_equal(
		data_entry(a, served_get(s, KIND_SECRET, names_member(a, "store", "team")),
			"environment", NULL),
		"{\"" VARIABLE "\":\"saas\"}");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_edit_between_ordinary_backends_needs_no_new_pods),
		cmocka_unit_test(an_external_name_is_listed_by_the_reconcile_that_rolls_it_out),
		cmocka_unit_test(a_service_of_knative_is_listed),
		cmocka_unit_test(a_service_that_may_not_be_read_is_listed),
		cmocka_unit_test(a_cluster_with_istio_lists_all_backends),
		cmocka_unit_test(shared_pods_learn_of_istio_and_a_member_of_its_own_backends),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
