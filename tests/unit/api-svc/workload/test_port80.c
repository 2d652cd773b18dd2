/* spec.service.redirectHTTP and acmeHosts. */
#include <time.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/x509/make.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define REDIRECT "'port':443,'redirectHTTP':true"
#define ACME REDIRECT ",'acmeHosts':['shop.example','www.shop.example']"
#define PORT_80                                                                                    \
	"{\"name\":\"http-redirect\",\"port\":80,\"protocol\":\"TCP\",\"targetPort\":\"http-redirect\"}"
#define ADDRESS "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.7'}]}}"

/* The hosts' checksums, as Python's zlib.adler32 computes them. */
#define SHOP "525796565"
#define WWW "916194920"

static struct served *balanced(struct served *s)
{
	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	return s;
}

static void service_set(struct served *s, const char *fields)
{
	served_spec(s, arena_printf(s->arena, "{'service':{%s}}", fields));
	served_settle(s);
}

static void port_80_is_opened_and_closed_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = balanced(served_new(a));
	const struct json *before;

	served_configure(s, "controller-config", "{'networkPolicies':'true'}");
	served_settle(s);
	before = json_dup(a, served_template(s));
	service_set(s, REDIRECT);
	served_says(s, "Ready", "True");
	served_assert_has(s, served_get(s, KIND_SERVICE, "store"), PORT_80);
	served_assert_has(s, served_template(s), "\"GATEWAY_REDIRECT_TO\",\"value\":\"443\"");
	served_assert_has(
		s, served_template(s), "{\"containerPort\":9097,\"name\":\"http-redirect\"");
	served_assert_has(s, served_get(s, KIND_NETWORK_POLICY, "store-mgw"), "9097");
	assert_non_null(strstr(served_stage(s), "\"version\":10"));
	service_set(s, "'redirectHTTP':false");
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "http-redirect");
	served_assert_lacks(s, served_get(s, KIND_NETWORK_POLICY, "store-mgw"), "9097");
	assert_true(json_equal(before, served_template(s)));
}

static void what_cannot_work_is_refused_with_a_remedy(void **state UNUSED)
{
	static const struct {
		const char *config_map, *data, *spec, *message;
	} cases[] = {
		{ "controller-config", "{'operatorMode':'ingress'}", "{}", "default operatorMode" },
		{ .spec = "{'service':{'type':'ClusterIP'}}",
			.message = "spec.service.type removes" },
		{ .spec = "{'httpRoute':{'parentRef':{'name':'edge'}}}",
			.message = "with spec.httpRoute" },
		{ .spec = "{'service':{'port':80}}", .message = "set spec.service.port to 443" },
		{ "apim-config", "{'httpsPort':'9097'}", "{}", "needs port 9097" },
		{ .spec = "{'sharedGateway':'team'}", .message = "move it to SharedGateway" },
		{ .spec = "{'service':{'redirectHTTP':false,'acmeHosts':['a.example']}}",
			.message = "set spec.service.redirectHTTP" },
		{ .spec = "{'service':{'acmeHosts':['*.shop.example']}}", .message = "use DNS-01" },
		{ .spec = "{'service':{'acmeHosts':['Shop.example']}}",
			.message = "in lower case" },
		{ .spec = "{'service':{'acmeHosts':['a=b:1,c']}}",
			.message = "expected a host name" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = balanced(served_new(a));

		if (cases[i].config_map)
			served_configure(s, cases[i].config_map, cases[i].data);
		served_spec(s, "{'service':{" REDIRECT "}}");
		served_spec(s, cases[i].spec);
		served_settle(s);
		served_says(s, "Accepted", cases[i].message);
		assert_null(served_get(s, KIND_SERVICE, "store"));
	}
}

static void each_host_has_a_service_for_as_long_as_it_is_listed(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = balanced(served_new(a));

	service_set(s, ACME);
	served_assert_has(s, served_get(s, KIND_SERVICE, "store-acme-" SHOP),
		"\"selector\":{\"acme.cert-manager.io/http-domain\":\"" SHOP
		"\",\"acme.cert-manager.io/http01-solver\":\"true\"}");
	served_assert_has(s, served_template(s),
		"\"shop.example=store-acme-" SHOP ".shop.svc:8089,www.shop.example=store-acme-" WWW
		".shop.svc:8089\"");
	service_set(s, "'acmeHosts':['www.shop.example','www.shop.example']");
	assert_null(served_get(s, KIND_SERVICE, "store-acme-" SHOP));
	assert_non_null(served_get(s, KIND_SERVICE, "store-acme-" WWW));
	service_set(s, "'acmeHosts':[]");
	assert_null(served_get(s, KIND_SERVICE, "store-acme-" WWW));
	assert_non_null(served_get(s, KIND_SERVICE, "store"));
}

static void a_host_must_be_allowed_as_a_whole_and_can_be_withdrawn(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = balanced(served_isolated(a));

	service_set(s, ACME);
	served_says(s, "ResolvedRefs", "may not serve shop.example, www.shop.example; ask");
	served_assert_lacks(s, served_status(s, "problem"), "path");
	served_configure(s, "controller-config",
		"{'allowedHosts':'shop: [shop.example, www.shop.example]'}");
	served_settle(s);
	served_says(s, "Ready", "True");
	assert_non_null(served_get(s, KIND_SERVICE, "store-acme-" WWW));
	served_configure(s, "controller-config",
		"{'allowedHosts':'shop: [shop.example, www.shop.example/v1]'}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "may not serve www.shop.example; ask");
	served_says(s, "ResolvedRefs", "the entry www.shop.example/v1 allows only that path");
	assert_null(served_get(s, KIND_SERVICE, "store-acme-" WWW));
	assert_non_null(served_get(s, KIND_SERVICE, "store-acme-" SHOP));
}

static void settings_that_defeat_the_challenges_get_a_warning(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = balanced(served_new(a));

	service_set(s, ACME);
	served_says(s, "UnusedFields", "set spec.tlsSecretName");
	served_spec(s, "{'tlsSecretName':'tls'}");
	served_settle(s);
	served_says(s, "UnusedFields", "absent");
	service_set(s, "'loadBalancerSourceRanges':['10.0.0.0/8']");
	served_says(s, "UnusedFields", "from outside spec.service.loadBalancerSourceRanges");
}

static void certificate_put(struct served *s)
{
	struct arena *a = s->arena;
	char *pem, *key;
	struct err err;

	assert_true(
		cert_make(a, "shop", "DNS:www.shop.example,DNS:shop.example", &pem, &key, &err));
	s->memory.now_ms = 1000 * (int64_t)time(NULL);
	served_put(s, "Secret", "tls",
		arena_printf(a, "'data':{'tls.crt':'%s','tls.key':'%s'}",
			base64_encode(a, pem, strlen(pem)), base64_encode(a, key, strlen(key))));
}

static void the_gateway_runs_before_its_first_certificate_and_keeps_its_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = balanced(served_new(a));
	const struct json *before;

	served_spec(s, "{'tlsSecretName':'tls'}");
	service_set(s, REDIRECT);
	served_says(s, "Ready", "False SecretNotFound");
	service_set(s, ACME);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "CertificatePending: waiting for cert-manager");
	served_reconcile_after(s, 301);
	served_says(s, "Stalled", "CertificatePending");
	before = json_dup(a, served_template(s));
	certificate_put(s);
	served_put(s, "Service", "store", ADDRESS);
	served_settle(s);
	served_says(s, "CertificatesValid", "absent");
	assert_true(json_equal(before, served_template(s)));
	served_assert_has(s, served_status(s, "urls"), "[\"https://shop.example/v1\"]");
}

static void a_shared_gateway_has_port_80_for_its_members(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = balanced(sharing_with_member(a));
	const struct json *pods;

	served_put(
		s, "SharedGateway", "team", "'spec':{'tlsSecretName':'tls','service':{" ACME "}}");
	sharing_settle(s);
	served_put(s, "Service", "team", ADDRESS);
	sharing_settle(s);
	sharing_says(s, KIND_SHARED_GATEWAY, "team", "CertificatesValid", "CertificatePending");
	served_says(s, "Ready", "True");
	pods = served_get(s, KIND_DEPLOYMENT, "team");
	served_assert_has(s, pods, "shop.example=team-acme-" SHOP);
	served_assert_has(s, pods, "redirectHTTP");
	assert_non_null(served_get(s, KIND_SERVICE, "team-acme-" SHOP));
	served_assert_has(s, served_get(s, KIND_SERVICE, "team"), PORT_80);
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "http-redirect");
	served_assert_has(s, served_status(s, "urls"), "[\"https://shop.example/v1\"]");
}

static void an_api_that_joins_a_shared_gateway_loses_its_solvers(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = balanced(sharing_new(a));

	served_spec(s, "{'service':{" ACME "}}");
	sharing_settle(s);
	assert_non_null(served_get(s, KIND_SERVICE, "store-acme-" SHOP));
	served_spec(s, "{'service':null,'sharedGateway':'team'}");
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
	assert_null(served_get(s, KIND_SERVICE, "store-acme-" SHOP));
	served_assert_lacks(s, served_get(s, KIND_SERVICE, "store"), "http-redirect");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(port_80_is_opened_and_closed_again),
		cmocka_unit_test(what_cannot_work_is_refused_with_a_remedy),
		cmocka_unit_test(each_host_has_a_service_for_as_long_as_it_is_listed),
		cmocka_unit_test(a_host_must_be_allowed_as_a_whole_and_can_be_withdrawn),
		cmocka_unit_test(settings_that_defeat_the_challenges_get_a_warning),
		cmocka_unit_test(the_gateway_runs_before_its_first_certificate_and_keeps_its_pods),
		cmocka_unit_test(a_shared_gateway_has_port_80_for_its_members),
		cmocka_unit_test(an_api_that_joins_a_shared_gateway_loses_its_solvers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
