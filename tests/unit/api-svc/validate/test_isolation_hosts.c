/* The rules of docs/security.md for hosts, paths and the Service. */
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define INGRESS "api-operator-ingress-store"

static const char *ingress_host(struct served *s)
{
	const struct json *rules =
		json_path(served_get(s, KIND_INGRESS, INGRESS), "spec", "rules", NULL);

	return json_get_str(json_first(rules), "host");
}

static bool gets_ingress(struct served *s, const char *host)
{
	served_spec(s, arena_printf(s->arena, "{'ingressHostname':'%s'}", host));
	served_settle(s);
	return str_eq(ingress_host(s), host);
}

static void a_host_needs_an_entry_for_the_namespace(void **state UNUSED)
{
	static const char *const modes[] = { "default", "clusterIP", "ingress", "route", "istio" };

	for (size_t i = 0; i < ARRAY_LEN(modes); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);

		served_configure(
			s, "controller-config", arena_printf(a, "{'operatorMode':'%s'}", modes[i]));
		assert_false(gets_ingress(s, "shop.example"));
		served_configure(s, "controller-config",
			"{'allowedHosts':'{shop: [shop.example], bank: [bank.example]}'}");
		assert_true(gets_ingress(s, "shop.example"));
		assert_false(gets_ingress(s, "bank.example"));
		assert_true(str_eq(ingress_host(s), "shop.example"));
		served_assert_lacks(s,
			json_format(a, "[%j]", served_get(s, KIND_VIRTUAL_SERVICE, "store")),
			"bank.example");
		served_says(s, "Exposed", "namespace \"shop\" may not serve bank.example; ask");
		served_says(s, "Stalled", "True RefNotPermitted");
		assert_string_equal(json_str(served_status(s, "endpoint")), "<pending>");
		served_configure(s, "controller-config", "{'allowedHosts':'bank: [shop.example]'}");
		served_settle(s);
		assert_null(served_get(s, KIND_INGRESS, INGRESS));
		assert_null(served_get(s, KIND_VIRTUAL_SERVICE, "store"));
	}
}

static void mcp_metadata_goes_with_the_path_of_its_endpoint(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config", "{'allowedHosts':'shop: [shop.example/v1]'}");
	served_spec(s, "{'mcp':{'enabled':true}}");
	assert_true(gets_ingress(s, "shop.example"));
	assert_non_null(strstr(json_text(a, served_get(s, KIND_INGRESS, INGRESS)),
		"\"/.well-known/oauth-protected-resource/v1/mcp\""));
}

static void a_dns_name_needs_one_too(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config",
		"{'allowedHosts':'shop: [shop.example]','allowedServiceAnnotations':'*'}");
	served_spec(s,
		"{'service':{'annotations':{'external-dns.alpha.kubernetes.io/hostname':'shop.example, bank.example'}}}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "may not serve bank.example");
	assert_null(served_get(s, KIND_SERVICE, "store"));
	served_spec(s,
		"{'service':{'annotations':{'external-dns.alpha.kubernetes.io/hostname':'bank.example.,\\n\\tshop.example.\\r\\nshop.example.bank.example'}}}");
	served_settle(s);
	served_says(s, "ResolvedRefs",
		"may not serve bank.example, shop.example.bank.example; ask the operator");
	served_spec(s,
		"{'service':{'annotations':{'external-dns.alpha.kubernetes.io/hostname':'\\tShop.example., shop.example\\n'}}}");
	served_settle(s);
	served_says(s, "Ready", "True");
}

static void a_refusal_names_a_path_only_if_an_entry_has_one(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config", "{'allowedHosts':'shop: [shop.example/v2]'}");
	assert_false(gets_ingress(s, "shop.example"));
	served_says(s, "Exposed", "may not serve shop.example/v1;");
	served_says(s, "Exposed", "another host or base path");
	assert_false(gets_ingress(s, "bank.example"));
	served_assert_lacks(s, served_status(s, "problem"), "path");
}

static void a_name_with_an_umlaut_is_told_its_ascii_form(void **state UNUSED)
{
	static const char *const specs[] = {
		"{'ingressHostname':'bücher.example'}",
		"{'httpRoute':{'hostnames':['bücher.example']}}",
		"{'service':{'redirectHTTP':true,'acmeHosts':['bücher.example']}}",
		"{'sharedGateway':'team','hosts':['*.bücher.example']}",
	};

	for (size_t i = 0; i < ARRAY_LEN(specs); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_spec(s, specs[i]);
		served_settle(s);
		served_says(s, "Accepted", "such as xn--bcher-kva.example");
	}
}

static void give_path_to(struct served *s, const char *ns, const char *path)
{
	const char *claim = arena_printf(s->arena, "mgw.ingress.wso2.com %s", path);

	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'API','metadata':{'namespace':'%s','name':'first'},'spec':{}}",
			ns));
	memory_put(&s->memory,
		arena_printf(s->arena,
			"{'kind':'Ingress','metadata':{'namespace':'%s','name':'first',"
			"'labels':{'apim.wso2.com/claim-%.16s':'true'},"
			"'ownerReferences':[{'kind':'API','name':'first','uid':'%s'}]}}",
			ns, sha256_hex(s->arena, claim, strlen(claim)),
			meta_uid(memory_get(&s->memory, KIND_API, ns, "first"))));
}

static void a_path_below_that_of_another_namespace_is_taken(void **state UNUSED)
{
	static const struct {
		const char *ns, *path;
		bool is_free;
	} cases[] = { { "bank", "/pay", false }, { "bank", "/pa", true },
		{ "shop", "/pay", true } };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);

		served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
		give_path_to(s, cases[i].ns, cases[i].path);
		served_document(s, "pay/login", "");
		served_settle(s);
		assert_int_equal(served_get(s, KIND_INGRESS, INGRESS) != NULL, cases[i].is_free);
		if (!cases[i].is_free)
			served_says(s, "Exposed",
				"/pay is taken by API \"first\" of namespace \"bank\"");
	}
}

static void time_passes(struct served *s)
{
	s->memory.now_ms += 60000;
	s->memory.store.now_us = s->memory.now_ms * 1000;
}

static void the_time_of_a_claim_counts_and_not_the_age_of_its_ingress(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);
	struct json *edited;

	/* What an API writes that edits its base path to /pay in minute 3. */
	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	served_settle(s);
	for (int minute = 0; minute < 3; minute++)
		time_passes(s);
	served_document(s, "pay", "");
	served_settle(s);
	edited = json_format(a,
		"{'kind':'Ingress','metadata':{'namespace':'bank','name':'first','labels':%j,'annotations':%j}}",
		json_path(served_get(s, KIND_INGRESS, INGRESS), "metadata", "labels", NULL),
		json_path(served_get(s, KIND_INGRESS, INGRESS), "metadata", "annotations", NULL));

	/* The bank does that with an Ingress of minute 1. The shop has /pay/v1 since minute 2. */
	s = served_isolated(a);
	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	time_passes(s);
	give_path_to(s, "bank", "/other");
	time_passes(s);
	served_document(s, "pay/v1", "");
	served_settle(s);
	time_passes(s);
	memory_put(&s->memory, json_text(a, edited));
	served_settle(s);
	assert_non_null(served_get(s, KIND_INGRESS, INGRESS));
	served_document(s, "pay/v2", "");
	served_settle(s);
	served_says(s, "Exposed", "/pay is taken by API \"first\"");
}

static void a_refused_api_loses_a_host_that_is_taken_from_it(void **state UNUSED)
{
	static const struct {
		const char *mode, *host, *name;
		enum kind kind;
	} cases[] = { { "ingress", "mgw.ingress.wso2.com", INGRESS, KIND_INGRESS },
		{ "route", "mgw.route.wso2.com", "api-operator-route-store-v1", KIND_ROUTE },
		{ "istio", "internal.wso2.com", "store", KIND_VIRTUAL_SERVICE } };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);

		served_configure(s, "controller-config",
			arena_printf(a, "{'operatorMode':'%s','allowedHosts':'shop: [%s/v1]'}",
				cases[i].mode, cases[i].host));
		served_settle(s);
		memory_delete(&s->memory, KIND_CONFIG_MAP, "shop", "doc");
		served_settle(s);
		assert_non_null(served_get(s, cases[i].kind, cases[i].name));
		served_configure(s, "controller-config",
			arena_printf(a, "{'allowedHosts':'bank: [%s/v1]'}", cases[i].host));
		served_settle(s);
		assert_null(served_get(s, cases[i].kind, cases[i].name));
		served_says(s, "Exposed", "False RefNotPermitted");
	}
}

static struct served *https_only(struct arena *a, const char *mode)
{
	struct served *s = served_new(a);

	served_configure(s, "apim-config", "{'httpsOnly':'true'}");
	served_configure(s, "controller-config", arena_printf(a, "{'operatorMode':'%s'}", mode));
	served_settle(s);
	return s;
}

static void https_only_closes_the_plain_port(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = https_only(a, "default");

	served_configure(s, "ingress-configs", "{'ingressTransportMode':'http'}");
	assert_true(gets_ingress(s, "shop.example"));
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "9090");
	served_assert_lacks(s, json_get(served_template(s), "spec"), ":9090");
	served_assert_has(s, served_template(s), "\"GATEWAY_HTTPS_ONLY\",\"value\":\"1\"");
	served_assert_has(s, served_get(s, KIND_INGRESS, INGRESS), "\"port\":{\"name\":\"https\"}");
	served_assert_has(s, served_get(s, KIND_INGRESS, INGRESS),
		"\"tls\":[{\"hosts\":[\"shop.example\"]}]");
	served_assert_has(s, served_get(s, KIND_INGRESS, INGRESS), "ssl-redirect\":\"true\"");
	served_document(s, "v1", "x-wso2-transports: [http]");
	served_settle(s);
	served_says(s, "Accepted", "httpsOnly of ConfigMap apim-config closes that port");
}

static void a_router_ends_tls_and_keeps_the_port_that_it_calls(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = https_only(a, "route");

	served_assert_has(s, served_get(s, KIND_ROUTE, "api-operator-route-store-v1"),
		"\"tls\":{\"termination\":\"edge\"}");
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "\"port\":9090");
	served_assert_has(s, served_template(s), "\"GATEWAY_REQUIRE_HTTPS\",\"value\":\"1\"");
	served_configure(s, "route-configs", "{'tlsTermination':'passthrough'}");
	served_settle(s);
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "9090");
}

static void only_listed_annotations_reach_the_service(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config",
		"{'allowedServiceAnnotations':'a.example/*, metallb.io/address-pool'}");
	served_spec(s,
		"{'service':{'annotations':{'a.example/internal':'true','metallb.io/address-pool':'x'}}}");
	served_settle(s);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "a.example/internal");
	served_spec(s, "{'service':{'annotations':{'metallb.io/loadBalancerIPs':'192.0.2.1'}}}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "tenantIsolation refuses metallb.io/loadBalancerIPs");
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "192.0.2.1");
}

static void only_a_load_balancer_gets_a_traffic_policy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_configure(s, "controller-config", "{'preserveClientAddress':'true'}");
	served_settle(s);
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "externalTrafficPolicy");
	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	served_settle(s);
	served_assert_has(
		s, served_get(s, KIND_SERVICE, "store"), "\"externalTrafficPolicy\":\"Local\"");
}

static const struct json *routes_of(struct served *s)
{
	return json_format(s->arena, "[%j,%j,%j,%j]", served_get(s, KIND_INGRESS, INGRESS),
		served_get(s, KIND_VIRTUAL_SERVICE, "store"),
		served_get(s, KIND_ROUTE, "api-operator-route-store-v1"),
		served_get(s, KIND_ROUTE, "api-operator-route-store-v2"));
}

static void a_former_base_path_stays_until_the_rollout_ends(void **state UNUSED)
{
	static const char *const modes[] = { "ingress", "route", "istio" };

	for (size_t i = 0; i < ARRAY_LEN(modes); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_isolated(a);

		served_configure(
			s, "controller-config", arena_printf(a, "{'operatorMode':'%s'}", modes[i]));
		served_spec(s, "{'image':'reg:5000/gw/test.store:1'}");
		served_settle(s);
		served_document(s, "v2", "");
		served_reconcile(s);
		served_assert_has(s, routes_of(s), "\"/v1\"");
		served_put(s, "Deployment", "store", "'status':{'replicas':2}");
		served_reconcile(s);
		served_assert_has(s, routes_of(s), "\"/v1\"");
		served_assert_has(s, routes_of(s), "\"/v2\"");
		served_assert_lacks(s, routes_of(s), "/v1//");
		served_settle(s);
		served_says(s, "Programmed", "True");
		served_assert_lacks(s, routes_of(s), "\"/v1\"");
		served_assert_has(s, routes_of(s), "\"/v2\"");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_host_needs_an_entry_for_the_namespace),
		cmocka_unit_test(mcp_metadata_goes_with_the_path_of_its_endpoint),
		cmocka_unit_test(a_dns_name_needs_one_too),
		cmocka_unit_test(a_refusal_names_a_path_only_if_an_entry_has_one),
		cmocka_unit_test(a_name_with_an_umlaut_is_told_its_ascii_form),
		cmocka_unit_test(a_path_below_that_of_another_namespace_is_taken),
		cmocka_unit_test(the_time_of_a_claim_counts_and_not_the_age_of_its_ingress),
		cmocka_unit_test(a_refused_api_loses_a_host_that_is_taken_from_it),
		cmocka_unit_test(https_only_closes_the_plain_port),
		cmocka_unit_test(a_router_ends_tls_and_keeps_the_port_that_it_calls),
		cmocka_unit_test(only_listed_annotations_reach_the_service),
		cmocka_unit_test(only_a_load_balancer_gets_a_traffic_policy),
		cmocka_unit_test(a_former_base_path_stays_until_the_rollout_ends),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
