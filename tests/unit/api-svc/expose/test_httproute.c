/* An API behind a Gateway: the HTTPRoute, its status, the certificate, and changes of mode. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/x509/cert.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define INGRESS "api-operator-ingress-store"
#define ACCEPTED "{'type':'Accepted','status':'True','reason':'Accepted','observedGeneration':99}"

enum {
	DAY_S = 24 * 60 * 60,
};

static struct served *in_mode(struct arena *a, const char *mode)
{
	struct served *s = served_new(a);

	served_installation_key(s, 'k');
	served_configure(s, "controller-config", arena_printf(a, "{'operatorMode':'%s'}", mode));
	served_configure(
		s, "gateway-configs", "{'gatewayName':'edge/public','host':'api.example'}");
	memory_put(&s->memory,
		"{'apiVersion':'gateway.networking.k8s.io/v1','kind':'Gateway','metadata':{'namespace':'edge','name':'public'},"
		"'spec':{'listeners':[{'name':'web','protocol':'HTTP','port':8000},{'name':'tls','protocol':'HTTPS','port':443}]},"
		"'status':{'addresses':[{'value':'192.0.2.7'}]}}");
	served_settle(s);
	return s;
}

static const struct json *route_of(struct served *s)
{
	return served_get(s, KIND_HTTP_ROUTE, "store");
}

/* Plays the Gateway's controller. */
static void report(struct served *s, const char *conditions)
{
	const struct json *parent = json_first(json_path(route_of(s), "spec", "parentRefs", NULL));

	assert_non_null(parent);
	served_put(s, "HTTPRoute", "store",
		arena_printf(s->arena, "'status':{'parents':[{'parentRef':%s,'conditions':[%s]}]}",
			json_text(s->arena, parent), conditions));
	served_reconcile(s);
}

static void accept_all(struct served *s)
{
	if (served_get(s, KIND_BACKEND_TLS_POLICY, "store.mgw"))
		served_put(s, "BackendTLSPolicy", "store.mgw",
			"'status':{'ancestors':[{'conditions':[" ACCEPTED "]}]}");
	report(s, ACCEPTED);
}

static const char *certificate_of(struct served *s)
{
	size_t n;

	return data_entry(s->arena, served_get(s, KIND_SECRET, "store.mgw-tls"), "tls.crt", &n);
}

static void exposed_follows_the_route_and_the_policy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "gateway");

	served_says(s, "Exposed", "False NotAdmitted: no controller has accepted HTTPRoute store");
	report(s,
		"{'type':'Accepted','status':'False','reason':'NotAllowedByListeners','message':'no','observedGeneration':99}");
	served_says(s, "Exposed",
		"refuses HTTPRoute store: NotAllowedByListeners: no; check the listeners and their allowedRoutes");
	report(s, ACCEPTED
		",{'type':'ResolvedRefs','status':'False','reason':'BackendNotFound','observedGeneration':99}");
	served_says(s, "Exposed", "refuses HTTPRoute store: BackendNotFound");
	report(s, "{'type':'Accepted','status':'True','observedGeneration':0}");
	served_says(s, "Exposed", "no controller has accepted HTTPRoute");
	report(s, ACCEPTED);
	served_says(s, "Exposed", "no controller has accepted BackendTLSPolicy store.mgw");
	accept_all(s);
	served_says(s, "Exposed",
		"True AddressAssigned: Gateway edge/public serves HTTPRoute store at https://api.example");
	served_spec(s, "{'httpRoute':{'parentRef':{'sectionName':'web'}}}");
	served_settle(s);
	served_says(s, "Exposed", "no controller has accepted HTTPRoute");
	accept_all(s);
	served_says(s, "Exposed", "at http://api.example:8000");
	served_spec(s, "{'httpRoute':{'parentRef':{'name':'other'}}}");
	served_settle(s);
	served_says(
		s, "Exposed", "GatewayNotFound: Gateway \"other\" not found in namespace \"shop\"");
}

static void the_field_replaces_the_load_balancer(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "default");

	assert_null(certificate_of(s));
	served_assert_lacks(s, served_status(s, "dependencies"), "gateway-configs");
	served_configure(s, "gateway-configs", "{'host':''}");
	served_spec(s, "{'httpRoute':{}}");
	served_settle(s);
	accept_all(s);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "ClusterIP");
	served_assert_has(s, served_template(s), "GATEWAY_TRUSTED_PROXIES");
	served_assert_lacks(s, route_of(s), "hostnames");
	assert_string_equal(json_str(served_status(s, "endpoint")), "192.0.2.7");
	served_configure(s, "controller-config", "{'allowedHosts':'bank: [bank.example]'}");
	served_settle(s);
	served_says(
		s, "Exposed", "RefNotPermitted: allowedHosts refuses an HTTPRoute without a host");
	assert_null(route_of(s));
}

static void each_host_must_be_allowed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "gateway");

	served_configure(s, "controller-config", "{'allowedHosts':'shop: [a.example, b.example]'}");
	served_spec(s, "{'httpRoute':{'hostnames':['a.example','b.example']}}");
	served_settle(s);
	served_assert_has(s, route_of(s), "[\"a.example\",\"b.example\"]");
	served_spec(s, "{'httpRoute':{'hostnames':['a.example','c.example','bank.example']}}");
	served_settle(s);
	served_says(s, "Exposed", "may not serve c.example, bank.example; ask");
	served_assert_has(s, route_of(s), "[\"a.example\",\"b.example\"]");
	served_configure(s, "controller-config", "{'allowedHosts':'shop: [a.example]'}");
	served_settle(s);
	assert_null(route_of(s));
	served_spec(s, "{'httpRoute':{'hostnames':['https://a.example']}}");
	served_settle(s);
	served_says(s, "Accepted", "spec.httpRoute.hostnames: \"https://a.example\" is not a host");
}

static void the_certificate_is_renewed_without_a_rollout(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "gateway");
	const char *pods = json_canonical(a, served_template(s));
	const char *first = certificate_of(s);
	struct cert cert;
	struct err err;

	served_reconcile_after(s, 44 * DAY_S);
	assert_string_equal(certificate_of(s), first);
	served_put(s, "ConfigMap", "doc", "'data':{'a.yaml':'broken: ['}");
	served_reconcile_after(s, 2 * DAY_S);
	assert_true(cert_read(a, certificate_of(s), strlen(certificate_of(s)), &cert, &err));
	assert_int_equal(cert.not_after, s->memory.now_ms / 1000 + 90 * DAY_S);
	assert_string_equal(cert.subject, "CN=store.shop.svc");
	assert_string_equal(json_canonical(a, served_template(s)), pods);
}

static void a_damaged_or_foreign_certificate_is_replaced(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "gateway");
	const char *before = certificate_of(s);

	served_put(s, "Secret", "store.mgw-tls", "'data':{'tls.key':'eA=='}");
	served_reconcile(s);
	assert_string_not_equal(certificate_of(s), before);
	before = certificate_of(s);
	served_installation_key(s, 'n');
	served_reconcile(s);
	assert_string_not_equal(certificate_of(s), before);
}

static void an_ingress_stays_until_the_route_serves(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "ingress");

	served_configure(s, "apim-config", "{'httpsOnly':'true'}");
	served_configure(s, "ingress-configs",
		"{'ingressTransportMode':'http','ingressHostName':'api.example'}");
	served_settle(s);
	served_configure(
		s, "controller-config", "{'operatorMode':'gateway','tenantIsolation':'true'}");
	served_reconcile(s);
	served_says(s, "Exposed", "HTTPRoute store waits for the rollout");
	assert_null(route_of(s));
	served_assert_has(s, served_template(s), "store.mgw-tls");
	served_settle(s);
	assert_non_null(served_get(s, KIND_INGRESS, INGRESS));
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), "9090");
	accept_all(s);
	assert_null(served_get(s, KIND_INGRESS, INGRESS));
	served_settle(s);
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "9090");
}

static void the_route_stays_until_an_ingress_serves(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "gateway");

	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	served_settle(s);
	assert_non_null(route_of(s));
	served_assert_has(s, served_template(s), "store.mgw-tls");
	served_put(s, "Ingress", INGRESS,
		"'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.7'}]}}");
	served_settle(s);
	assert_null(route_of(s));
	served_assert_lacks(s, served_template(s), "store.mgw-tls");
	assert_null(certificate_of(s));
	assert_null(served_get(s, KIND_CONFIG_MAP, "store.mgw-ca"));
	assert_null(served_get(s, KIND_BACKEND_TLS_POLICY, "store.mgw"));
}

static void a_gateway_of_gke_checks_the_health_path(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "gateway");

	assert_null(served_get(s, KIND_HEALTH_CHECK_POLICY, "store-mgw"));
	memory_put(&s->memory,
		"{'apiVersion':'gateway.networking.k8s.io/v1','kind':'Gateway','metadata':{'namespace':'edge','name':'google'},"
		"'spec':{'gatewayClassName':'gke-l7-rilb'}}");
	served_configure(s, "gateway-configs", "{'gatewayName':'edge/google'}");
	served_settle(s);
	served_assert_has(s, served_get(s, KIND_HEALTH_CHECK_POLICY, "store-mgw"), "\"/health/\"");
	served_configure(s, "controller-config", "{'operatorMode':'ingress'}");
	served_settle(s);
	assert_non_null(served_get(s, KIND_HEALTH_CHECK_POLICY, "store-mgw"));
	served_put(s, "Ingress", INGRESS,
		"'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.7'}]}}");
	served_settle(s);
	assert_null(served_get(s, KIND_HEALTH_CHECK_POLICY, "store-mgw"));
}

static void the_route_changes_its_port_after_the_rollout(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "gateway");

	served_configure(s, "apim-config", "{'httpsOnly':'true'}");
	served_settle(s);
	served_configure(s, "gateway-configs", "{'transportMode':'http'}");
	served_reconcile(s);
	served_assert_has(s, route_of(s), "\"port\":9095");
	served_assert_has(s, served_template(s), "store.mgw-tls");
	served_settle(s);
	served_assert_has(s, route_of(s), "\"port\":9090");
	served_settle(s);
	assert_null(certificate_of(s));
}

static void an_escaped_base_path_is_recorded_as_the_document_spells_it(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = in_mode(a, "gateway");
	const struct kube_query query = { .kind = KIND_CONFIG_MAP,
		.labels = "apim.wso2.com/holder" };
	struct vec records = { 0 };
	struct err err;

	served_document(s, "käse", "");
	served_settle(s);
	served_assert_has(s, route_of(s), "/k%C3%A4se");
	assert_true(s->rt.kube.list(s->rt.kube.self, a, &query, &records, &err));
	assert_int_equal(records.n, 1);
	vec_foreach (const struct object *, record, &records)
		served_assert_has(s, record->json, "\"/käse\"");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(exposed_follows_the_route_and_the_policy),
		cmocka_unit_test(the_field_replaces_the_load_balancer),
		cmocka_unit_test(each_host_must_be_allowed),
		cmocka_unit_test(the_certificate_is_renewed_without_a_rollout),
		cmocka_unit_test(a_damaged_or_foreign_certificate_is_replaced),
		cmocka_unit_test(an_ingress_stays_until_the_route_serves),
		cmocka_unit_test(the_route_stays_until_an_ingress_serves),
		cmocka_unit_test(a_gateway_of_gke_checks_the_health_path),
		cmocka_unit_test(the_route_changes_its_port_after_the_rollout),
		cmocka_unit_test(an_escaped_base_path_is_recorded_as_the_document_spells_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
