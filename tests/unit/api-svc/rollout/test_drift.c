/* What others add to a gateway's Deployment survives the operator's server-side apply. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void gateway_add(struct served *s, const char *list, const char *element)
{
	struct arena *a = s->arena;
	struct json *d = json_dup(a, served_get(s, KIND_DEPLOYMENT, "store"));
	struct json *pod = json_sub(a, json_sub(a, json_sub(a, d, "spec"), "template"), "spec");
	struct json *gateway = json_dup(a, json_first(json_get(pod, "containers")));
	struct json *all =
		json_get(gateway, list) ? json_dup(a, json_get(gateway, list)) : json_array(a);

	json_add(all, json_format(a, element));
	json_set(a, gateway, list, all);
	json_set(a, pod, "containers", json_format(a, "[%j]", gateway));
	store_update(&s->memory.store, ref_of(d), d, "user");
	served_reconcile(s);
}

static void additions_that_change_the_gateway_stall_the_api(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "env", "{'name':'t_v1_prod_endpoint_0','value':'http://hotfix'}",
			"variable t_v1_prod_endpoint_0" },
		{ "env", "{'name':'GATEWAY_WORKERS','value':'1'}", "variable GATEWAY_WORKERS" },
		{ "envFrom", "{'configMapRef':{'name':'more'}}", "envFrom" },
		{ "volumeMounts", "{'name':'v','mountPath':'/etc/gateway/trust'}",
			"mount /etc/gateway/trust" },
		{ "env", "{'name':'STAKATER_STORE_SECRET','value':'1'}", "absent" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_settle(s);
		gateway_add(s, cases[i][0], cases[i][1]);
		served_says(s, "Stalled", cases[i][2]);
	}
}

static void a_variable_that_the_api_drops_is_no_addition(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_variable(s, "GATEWAY_WORKERS=1");
	served_says(s, "ConfigurationValid", "absent");
	served_spec(s, "{'environmentVariables':[]}");
	served_reconcile(s);
	served_says(s, "ConfigurationValid", "absent");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(additions_that_change_the_gateway_stall_the_api),
		cmocka_unit_test(a_variable_that_the_api_drops_is_no_addition),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
