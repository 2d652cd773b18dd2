/* spec.service.type and spec.service.port, and all that follows them. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define TRUSTS_ONE "GATEWAY_TRUSTED_PROXIES\",\"value\":\"1\""
#define INTERNAL "'service':{'type':'ClusterIP'}"
#define RANGES "'sourceRanges':{'allow':['10.0.0.0/8']}"
#define PORT_443 "\"port\":443,\"protocol\":\"TCP\",\"targetPort\":9095"

static struct served *in_default_mode(struct served *s)
{
	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	return s;
}

static const char *type_of(struct served *s, const char *service)
{
	return json_str(json_path(served_get(s, KIND_SERVICE, service), "spec", "type", NULL));
}

static const char *first_url(struct served *s)
{
	return json_str(json_first(served_status(s, "urls")));
}

static void address_assign(struct served *s, const char *service)
{
	served_put(s, "Service", service,
		"'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}");
}

static void edit(struct served *s, const char *spec)
{
	served_spec(s, spec);
	served_settle(s);
}

static void the_remedy_of_both_warnings_makes_an_allow_list_work(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_default_mode(served_new(a));
	const char *image;

	edit(s, "{'ingressHostname':'shop.example'," RANGES "}");
	image = json_canonical(a, served_status(s, "image"));
	served_says(s, "UnusedFields", "through the Ingress; set spec.service.type to ClusterIP");
	served_configure(s, "controller-config", "{'trustedProxies':'1'}");
	served_settle(s);
	served_says(s, "UnusedFields", "X-Forwarded-For; set spec.service.type to ClusterIP");
	served_configure(s, "controller-config", "{'trustedProxies':null}");
	edit(s, "{" INTERNAL "}");
	served_says(s, "UnusedFields", "absent");
	assert_string_equal(type_of(s, "store"), "ClusterIP");
	served_assert_has(s, served_template(s), TRUSTS_ONE);
	assert_string_equal(json_canonical(a, served_status(s, "image")), image);
	edit(s, "{'service':null}");
	assert_string_equal(type_of(s, "store"), "LoadBalancer");
	served_assert_lacks(s, served_template(s), "TRUSTED_PROXIES");
}

static void the_type_changes_trust_only_by_default_and_behind_a_route(void **state UNUSED)
{
	static const struct {
		const char *configuration;
		const char *spec;
		const char *trusted; /* NULL if no proxy is */
	} cases[] = {
		{ "{}", "{" INTERNAL "}", NULL },
		{ "{}", "{'httpRoute':{}," INTERNAL "}", TRUSTS_ONE },
		{ "{'trustedProxies':'0'}", "{'ingressHostname':'a.example'," INTERNAL "}", NULL },
		{ "{'trustedProxies':'2'}", "{" INTERNAL "}", "PROXIES\",\"value\":\"2\"" },
		{ "{'operatorMode':'clusterIP'}", "{" INTERNAL "}", TRUSTS_ONE },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = in_default_mode(served_new(a));

		served_installation_key(s, 'k');
		served_configure(s, "controller-config", cases[i].configuration);
		edit(s, cases[i].spec);
		assert_string_equal(type_of(s, "store"), "ClusterIP");
		if (cases[i].trusted)
			served_assert_has(s, served_template(s), cases[i].trusted);
		else
			served_assert_lacks(s, served_template(s), "TRUSTED_PROXIES");
	}
}

static void the_type_load_balancer_changes_nothing(void **state UNUSED)
{
	static const char *const modes[][3] = { { "default", "LoadBalancer", "absent" },
		{ "clusterIP", "ClusterIP", "type: has no effect" } };

	for (size_t i = 0; i < ARRAY_LEN(modes); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_configure(s, "controller-config",
			arena_printf(a, "{'operatorMode':'%s'}", modes[i][0]));
		edit(s, "{'ingressHostname':'shop.example'}");
		const struct json *template = served_template(s);

		edit(s, "{'service':{'type':'LoadBalancer'}}");
		assert_string_equal(type_of(s, "store"), modes[i][1]);
		served_says(s, "UnusedFields", modes[i][2]);
		assert_true(json_equal(served_template(s), template));
	}
}

static void invalid_and_ineffective_values_are_reported(void **state UNUSED)
{
	static const char *const cases[][3] = {
		{ "'type':'NodePort'", "Accepted",
			"type: is \"NodePort\", expected ClusterIP or LoadBalancer" },
		{ "'port':9090", "Accepted", "port: is 9090, which is the gateway's port" },
		{ "'port':9797", "Accepted", "port: is 9797" },
		{ "'port':65536", "Accepted", "spec.service.port" },
		{ "'type':'ClusterIP','loadBalancerClass':'a'", "UnusedFields",
			"no load balancer" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = in_default_mode(served_new(a));

		edit(s, arena_printf(a, "{'service':{%s}}", cases[i][0]));
		served_says(s, cases[i][1], cases[i][2]);
	}
}

static void urls_follow_the_port_and_the_pods_are_unchanged(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_default_mode(served_new(a));
	const char *template;

	served_settle(s);
	template = json_canonical(a, served_template(s));
	address_assign(s, "store");
	edit(s, "{'service':{'port':443}}");
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), PORT_443);
	assert_string_equal(first_url(s), "https://192.0.2.1/v1");
	assert_string_equal(json_canonical(a, served_template(s)), template);
	edit(s, "{'service':{'port':8443,'type':'ClusterIP'}}");
	served_says(s, "Exposed", "True ClusterInternal");
	assert_string_equal(first_url(s), "https://store.shop.svc:8443/v1");
}

static void routes_call_the_port_of_the_service(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_default_mode(served_new(a));

	served_installation_key(s, 'k');
	served_configure(s, "controller-config", "{'operatorMode':'gateway'}");
	edit(s, "{'service':{'port':8443}}");
	served_assert_has(s, served_get(s, KIND_HTTP_ROUTE, "store"), "\"port\":8443");
	served_configure(s, "controller-config", "{'operatorMode':'istio'}");
	served_configure(s, "istio-configs", "{'tls':'enabled: true'}");
	served_settle(s);
	served_assert_has(s, served_get(s, KIND_VIRTUAL_SERVICE, "store"), "\"number\":8443");
}

static void members_follow_the_service_of_their_gateway(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_default_mode(sharing_with_member(a));

	served_put(s, "SharedGateway", "team", "'spec':{'service':{'port':443}}");
	sharing_settle(s);
	address_assign(s, "team");
	sharing_settle(s);
	served_assert_has(s, served_get(s, KIND_SERVICE, "team"), PORT_443);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), PORT_443);
	assert_string_equal(first_url(s), "https://192.0.2.1/v1");

	served_put(s, "SharedGateway", "team", "'spec':{" INTERNAL "}");
	sharing_settle(s);
	assert_string_equal(type_of(s, "team"), "ClusterIP");
	served_assert_has(s, served_get(s, KIND_DEPLOYMENT, "team"), TRUSTS_ONE);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "True");
	assert_string_equal(first_url(s), "https://store.shop.svc/v1");
	served_spec(s, "{'ingressHostname':'shop.example'," RANGES "}");
	sharing_settle(s);
	served_says(s, "UnusedFields", "absent");
	served_spec(s, "{'service':{'port':8443}}");
	sharing_settle(s);
	served_says(s, "Accepted", "spec.service.port: cannot be set for a member");
}

static void members_ignore_a_refused_edit_of_their_gateway(void **state UNUSED)
{
	static const char *const edits[] = {
		"'spec':{'service':{'port':80,'redirectHTTP':true}}",
		"'spec':{'service':{'port':9797}}",
		"'spec':{'service':{'port':8443},'tlsSecretName':'missing'}",
		"'spec':{" INTERNAL ",'tlsSecretName':'missing'}",
	};

	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = in_default_mode(sharing_with_member(a));

		served_put(s, "SharedGateway", "team", "'spec':{'service':{'port':443}}");
		sharing_settle(s);
		address_assign(s, "team");
		served_put(s, "SharedGateway", "team", edits[i]);
		sharing_settle(s);
		sharing_says(s, KIND_SHARED_GATEWAY, "team", "Ready", "False");
		served_assert_has(s, served_get(s, KIND_SERVICE, "team"), PORT_443);
		served_assert_has(s, served_get(s, KIND_SERVICE, "store"), PORT_443);
		assert_string_equal(first_url(s), "https://192.0.2.1/v1");

		served_put(s, "SharedGateway", "team",
			"'spec':{'service':{'port':8443,'type':null},'tlsSecretName':null}");
		sharing_settle(s);
		assert_string_equal(first_url(s), "https://192.0.2.1:8443/v1");
	}
}

static void the_urls_of_an_invalid_member_follow_its_gateway(void **state UNUSED)
{
	static const char *const edits[] = {
		"{'routes':[{'path':'/admin'}]}",
		"{'basePath':'/new','definition':{'configmapName':'missing'}}",
		"{'service':{'port':8443}}",
	};

	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = in_default_mode(sharing_with_member(a));

		sharing_settle(s);
		address_assign(s, "team");
		sharing_settle(s);
		served_spec(s, edits[i]);
		sharing_settle(s);
		served_says(s, "Ready", "False");
		assert_string_equal(first_url(s), "https://192.0.2.1:9095/v1");

		served_put(s, "SharedGateway", "team", "'spec':{'service':{'port':443}}");
		sharing_settle(s);
		assert_string_equal(first_url(s), "https://192.0.2.1/v1");
		served_put(s, "Service", "team",
			"'status':{'loadBalancer':{'ingress':[{'ip':'2001:db8::1'}]}}");
		sharing_settle(s);
		assert_string_equal(first_url(s), "https://[2001:db8::1]/v1");

		/* The member's own Service keeps its port until the member is valid. */
		served_put(s, "SharedGateway", "team", "'spec':{" INTERNAL "}");
		sharing_settle(s);
		served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"port\":9095");
		assert_string_equal(first_url(s), "https://store.shop.svc:9095/v1");
	}
}

static void a_route_keeps_the_port_of_the_service_until_a_move_switches_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	served_configure(s, "controller-config", "{'operatorMode':'gateway'}");
	served_spec(s, "{'service':{'port':8443}}");
	sharing_settle(s);
	sharing_block_reports(true);
	served_spec(s, "{'service':null,'sharedGateway':'team'}");
	sharing_settle(s);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"port\":8443");
	served_assert_has(s, served_get(s, KIND_HTTP_ROUTE, "store"), "\"port\":8443");
	sharing_block_reports(false);
	sharing_settle(s);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"port\":9095");
	served_assert_has(s, served_get(s, KIND_HTTP_ROUTE, "store"), "\"port\":9095");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_remedy_of_both_warnings_makes_an_allow_list_work),
		cmocka_unit_test(the_type_changes_trust_only_by_default_and_behind_a_route),
		cmocka_unit_test(the_type_load_balancer_changes_nothing),
		cmocka_unit_test(invalid_and_ineffective_values_are_reported),
		cmocka_unit_test(urls_follow_the_port_and_the_pods_are_unchanged),
		cmocka_unit_test(routes_call_the_port_of_the_service),
		cmocka_unit_test(members_follow_the_service_of_their_gateway),
		cmocka_unit_test(members_ignore_a_refused_edit_of_their_gateway),
		cmocka_unit_test(the_urls_of_an_invalid_member_follow_its_gateway),
		cmocka_unit_test(a_route_keeps_the_port_of_the_service_until_a_move_switches_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
