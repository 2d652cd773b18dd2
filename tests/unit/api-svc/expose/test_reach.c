/* An Ingress, Route or VirtualService that exists, but brings no call to the document. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define INGRESS "api-operator-ingress-store"

static struct served *exposed(struct arena *a, const char *mode, const char *ingress_configs)
{
	struct served *s = served_new(a);

	served_configure(s, "controller-config", arena_printf(a, "{'operatorMode':'%s'}", mode));
	served_configure(s, "ingress-configs", ingress_configs);
	served_settle(s);
	return s;
}

static void documents_that_the_proxy_cannot_reach_warn(void **state UNUSED)
{
	static const char *const cases[][4] = {
		{ "ingress", "{}", "x-wso2-transports: [https]", "absent" },
		{ "ingress", "{}", "x-wso2-transports: [http]", "calls the https port" },
		{ "ingress", "{'ingressTransportMode':'http'}", "x-wso2-transports: [https]",
			"absent" },
		{ "ingress", "{}", "x-wso2-mutual-ssl: mandatory", "ends TLS" },
		{ "ingress",
			"{'ingress.properties':'nginx.ingress.kubernetes.io/ssl-passthrough: true'}",
			"x-wso2-mutual-ssl: mandatory", "absent" },
		{ "route", "{}", "x-wso2-transports: [https]", "absent" },
		{ "istio", "{}", "x-wso2-mutual-ssl: mandatory", "calls the http port" },
		{ "default", "{}", "x-wso2-mutual-ssl: mandatory", "absent" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = exposed(a, cases[i][0], cases[i][1]);

		served_document(s, "v1", cases[i][2]);
		served_settle(s);
		served_says(s, "UnusedFields", cases[i][3]);
	}
}

static void https_only_behind_the_http_port_needs_a_trusted_proxy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = exposed(a, "ingress", "{'ingressTransportMode':'http'}");

	served_document(s, "v1", "x-wso2-transports: [https]");
	served_spec(s, "{'environmentVariables':['GATEWAY_TRUSTED_PROXIES=0']}");
	served_settle(s);
	served_says(s, "UnusedFields", "calls the http port");
}

static void proxies_are_configured_for_the_port_that_they_call(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = exposed(
		a, "default", "{'ingressTransportMode':'http','ingress.properties':'a: b'}");

	served_spec(s, "{'ingressHostname':'shop.example'}");
	served_settle(s);
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "upstream-protocol");
	served_configure(s, "apim-config", "{'httpsOnly':'true'}");
	served_settle(s);
	served_assert_has(s, served_get(s, KIND_INGRESS, INGRESS), "backend-protocol\":\"HTTPS");
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"),
		"projectcontour.io/upstream-protocol.tls\":\"https");
}

static const char *url_through_ingress(struct served *s)
{
	served_settle(s);
	served_put(s, "Ingress", INGRESS,
		"'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}");
	served_reconcile(s);
	return json_str(json_first(served_status(s, "urls")));
}

static void urls_can_be_called_as_they_are(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = exposed(a, "ingress", "{'ingressHostName':'a.example'}");

	assert_string_equal(url_through_ingress(s), "http://a.example/v1");
	served_configure(s, "apim-config", "{'httpsOnly':'true'}");
	assert_string_equal(url_through_ingress(s), "https://a.example/v1");
	served_document(s, "a%20b:%C3%B6", "");
	assert_string_equal(url_through_ingress(s), "https://a.example/a%20b:%C3%B6");
	served_says(s, "UnusedFields", "need percent-encoding");
}

static void a_damaged_certificate_of_the_ingress_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = exposed(a, "ingress", "{'tlsSecretName':'front'}");

	served_put(s, "Secret", "front", "'data':{'tls.crt':'eA==','tls.key':'eA=='}");
	served_settle(s);
	served_says(s, "Stalled", "True InvalidSecret: Secret \"front\" of the Ingress");
}

static void a_limit_by_address_needs_a_trusted_proxy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = exposed(a, "default", "{}");

	served_put(s, "RateLimiting", "office",
		"'spec':{'type':'advance','timeUnit':'min','unitTime':1,'requestCount':{'limit':2},"
		"'conditions':{'ipCondition':{'type':'IPSPECIFIC','specificIp':'192.0.2.7'}}}");
	served_document(s, "v1", "x-wso2-throttling-tier: office");
	served_settle(s);
	served_says(s, "UnusedFields", "absent");
	served_spec(s, "{'ingressHostname':'shop.example'}");
	served_settle(s);
	served_says(s, "UnusedFields", "RateLimiting \"office\"");
	served_configure(s, "controller-config", "{'trustedProxies':'1'}");
	served_settle(s);
	served_says(s, "UnusedFields", "absent");
}

static void service_and_route_exist_during_the_first_build(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	served_configure(s, "ingress-configs", "{}");
	served_reconcile(s);
	assert_non_null(served_get(s, KIND_SERVICE, "store"));
	assert_non_null(served_get(s, KIND_INGRESS, INGRESS));
	assert_null(served_get(s, KIND_DEPLOYMENT, "store"));

	served_put(s, "Ingress", INGRESS,
		"'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.1'}]}}");
	served_reconcile(s);
	served_says(s, "Exposed", "no gateway was started yet");
	assert_string_equal(json_str(served_status(s, "endpoint")), "<pending>");
	assert_int_equal(json_len(served_status(s, "urls")), 0);

	served_settle(s);
	served_says(s, "Exposed", "True");
}

static void a_counter_for_each_address_needs_a_trusted_proxy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = exposed(a, "default", "{}");

	served_put(s, "RateLimiting", "each",
		"'spec':{'type':'advance','timeUnit':'min','unitTime':1,'requestCount':{'limit':2},"
		"'per':{'address':true}}");
	served_spec(s, "{'ingressHostname':'shop.example','rateLimits':['each']}");
	served_settle(s);
	served_says(s, "UnusedFields", "its per.address sees the proxy's address");
}

static void source_ranges_warn_of_an_address_that_is_not_the_callers(void **state UNUSED)
{
	static const char no_passthrough[] =
		"{'ingress.properties':'nginx.ingress.kubernetes.io/ssl-passthrough: \\\"false\\\"'}";
	static const char passthrough[] =
		"{'ingress.properties':'nginx.ingress.kubernetes.io/ssl-passthrough: true'}";
	static const char *const cases[][4] = {
		{ "default", "{}", "{}", "sourceRanges: the gateway may see a node's address" },
		{ "default", "{}", "{'preserveClientAddress':'true'}", "absent" },
		{ "default", "{}", "{'preserveClientAddress':'true','trustedProxies':'1'}",
			"can forge" },
		{ "clusterIP", "{}", "{}", "absent" },
		{ "clusterIP", "{}", "{'trustedProxies':'0'}", "absent" },
		{ "clusterIP", "{}", "{'trustedProxies':'1'}", "absent" },
		{ "ingress", "{}", "{}", "absent" },
		{ "ingress", "{}", "{'trustedProxies':'0'}", "calls through the Ingress" },
		{ "ingress", no_passthrough, "{}", "absent" },
		{ "ingress", passthrough, "{}", "passes TLS through, so callers can forge" },
		{ "ingress", passthrough, "{'trustedProxies':'0'}", "sees the proxy's address" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = exposed(a, cases[i][0], cases[i][1]);

		served_configure(s, "controller-config", cases[i][2]);
		served_settle(s);
		served_says(s, "UnusedFields", "absent");
		served_spec(s, "{'sourceRanges':{'allow':['10.0.0.0/8']}}");
		served_settle(s);
		served_says(s, "UnusedFields", cases[i][3]);
		served_says(s, "Ready", "True");
		served_spec(s,
			"{'sourceRanges':null,'operations':[{'match':'*','sourceRanges':{'allow':['10.0.0.0/8']}}]}");
		served_settle(s);
		served_says(s, "UnusedFields", cases[i][3]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(documents_that_the_proxy_cannot_reach_warn),
		cmocka_unit_test(https_only_behind_the_http_port_needs_a_trusted_proxy),
		cmocka_unit_test(proxies_are_configured_for_the_port_that_they_call),
		cmocka_unit_test(urls_can_be_called_as_they_are),
		cmocka_unit_test(a_damaged_certificate_of_the_ingress_is_reported),
		cmocka_unit_test(a_limit_by_address_needs_a_trusted_proxy),
		cmocka_unit_test(service_and_route_exist_during_the_first_build),
		cmocka_unit_test(a_counter_for_each_address_needs_a_trusted_proxy),
		cmocka_unit_test(source_ranges_warn_of_an_address_that_is_not_the_callers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
