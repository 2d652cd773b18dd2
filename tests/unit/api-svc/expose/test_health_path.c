/* An API gets /health only where no probe calls that path. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define ROUTE "{'routes':[{'path':'/health','methods':['GET'],'open':true}]}"

static struct served *at_root(struct served *s)
{
	s->memory.unserved = KIND_ISTIO_GATEWAY;
	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_spec(s, "{'basePath':'/','backends':[{'url':'http://web'}]}");
	return s;
}

static void the_route_takes_health_in_place(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = at_root(served_new(a));
	const struct json *before;

	served_settle(s);
	before = json_dup(a, served_template(s));
	served_assert_has(s, before, "{\"path\":\"/health/\",\"port\":9095");
	served_assert_lacks(s, before, "{\"path\":\"/health\",\"port\":9095");
	served_assert_has(s, before, "{\"path\":\"/health\",\"port\":9797");
	served_spec(s, ROUTE);
	served_settle(s);
	served_says(s, "DocumentWarnings", "absent");
	assert_non_null(strstr(served_stage(s), "\"forwardHealth\":true"));
	assert_true(json_equal(before, served_template(s)));
}

static void the_gateway_keeps_health_where_others_may_probe_it(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "ingress", "{}" },
		{ "clusterIP", "{}" },
		{ "default", "{'service':{'type':'ClusterIP'}}" },
		{ "default", "{'ingressHostname':'shop.example'}" },
		{ "default", "{'sharedGateway':'team'}" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = at_root(sharing_new(a));

		served_configure(s, "controller-config",
			arena_printf(a, "{'operatorMode':'%s'}", cases[i][0]));
		served_spec(s, ROUTE);
		served_spec(s, cases[i][1]);
		sharing_settle(s);
		served_says(s, "Ready", "True");
		served_says(
			s, "DocumentWarnings", "answers /health itself, because probes call it");
	}
}

static void a_guarded_route_does_not_get_health(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = at_root(served_new(a));

	sharing_put_security(s, "login", SHARING_JWT("mallory"));
	served_spec(s, "{'routes':[{'path':'/health','methods':['GET'],'security':['login']}]}");
	served_settle(s);
	served_says(s, "DocumentWarnings", "set open: true");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_route_takes_health_in_place),
		cmocka_unit_test(the_gateway_keeps_health_where_others_may_probe_it),
		cmocka_unit_test(a_guarded_route_does_not_get_health),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
