/* The routes of members, and the certificate of shared pods. */
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/x509/make.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define INGRESS "api-operator-ingress-store"

static void mode_set(struct served *s, const char *mode)
{
	served_configure(
		s, "controller-config", arena_printf(s->arena, "{'operatorMode':'%s'}", mode));
}

static void certificate_put(struct served *s)
{
	const struct authority ca = { .common_name = "company", .seed = { 1 } };
	struct issued own;
	struct err err;

	assert_true(authority_issue(
		s->arena, &ca, "shop.example", s->memory.now_ms / 1000, 90, &own, &err));
	served_put(s, "Secret", "own",
		arena_printf(s->arena, "'data':{'tls.crt':'%s','tls.key':'%s'}",
			base64_encode(s->arena, own.certificate, strlen(own.certificate)),
			base64_encode(s->arena, own.key, strlen(own.key))));
}

static const char *spec_text(struct served *s, enum kind kind, const char *name)
{
	assert_non_null(served_get(s, kind, name));
	return json_canonical(s->arena, json_get(served_get(s, kind, name), "spec"));
}

static void an_ingress_matches_whole_segments_on_any_controller(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);
	const struct json *ingress;

	mode_set(s, "ingress");
	sharing_settle(s);
	ingress = served_get(s, KIND_INGRESS, INGRESS);
	served_assert_has(s, ingress, "\"path\":\"/v1\",\"pathType\":\"Exact\"");
	served_assert_has(s, ingress, "\"path\":\"/v1/\",\"pathType\":\"Prefix\"");
	served_assert_lacks(s, ingress, "\"path\":\"/v1\",\"pathType\":\"Prefix\"");
	assert_null(served_get(s, KIND_INGRESS, "api-operator-ingress-team"));
	served_spec(s, "{'basePath':'/v2'}");
	sharing_settle(s);
	served_assert_has(s, served_get(s, KIND_INGRESS, INGRESS), "\"/v2/\"");
	served_assert_lacks(s, served_get(s, KIND_INGRESS, INGRESS), "\"/v1");
}

static void the_url_serves_even_if_the_ingress_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	mode_set(s, "ingress");
	served_configure(s, "ingress-configs", "{'ingressHostName':'other.example'}");
	sharing_settle(s);
	served_configure(s, "controller-config", "{'allowedHosts':'other: [other.example]'}");
	sharing_settle(s);
	served_says(s, "Exposed", "False RefNotPermitted");
	assert_string_equal(json_str(served_status(s, "url")), "https://store.shop.svc:9095/v1");
	served_spec(s, SHARING_TYPO);
	sharing_settle(s);
	assert_string_equal(json_str(served_status(s, "url")), "https://store.shop.svc:9095/v1");
}

static void no_route_ever_gets_a_path_that_overlaps_another_member(void **state UNUSED)
{
	static const struct {
		const char *mode;
		enum kind kind;
		const char *name;
	} routes[] = { { "ingress", KIND_INGRESS, INGRESS },
		{ "gateway", KIND_HTTP_ROUTE, "store" }, { "istio", KIND_VIRTUAL_SERVICE, "store" },
		{ "route", KIND_ROUTE, "api-operator-route-store-v1" } };

	for (size_t i = 0; i < ARRAY_LEN(routes); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = sharing_with_member(a);

		mode_set(s, routes[i].mode);
		sharing_add_member(s, "admin", "/internal/admin");
		sharing_settle(s);
		const char *before = spec_text(s, routes[i].kind, routes[i].name);

		served_spec(s, "{'basePath':'/internal'}");
		sharing_add_member(s, "late", "/internal/admin/x");
		for (int step = 0; step < 5; step++) {
			sharing_step(s);
			assert_string_equal(spec_text(s, routes[i].kind, routes[i].name), before);
		}
		/* The store keeps a slot for each object that has ever existed. */
		assert_int_equal(s->memory.store.slots[routes[i].kind].n, 2);
		served_says(s, "Programmed", "BasePathTaken");
	}
}

static void a_route_is_withdrawn_if_another_member_gets_its_path(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_spec(s, "{'ingressHostname':'shop.example'}");
	sharing_settle(s);
	memory_delete(&s->memory, KIND_SHARED_GATEWAY, "shop", "team");
	sharing_settle(s);
	assert_non_null(served_get(s, KIND_INGRESS, INGRESS));

	/* An invalid member cannot write its lost Secret again, so its path becomes free. */
	served_spec(s, SHARING_TYPO);
	memory_delete(&s->memory, KIND_SECRET, "shop", "store.member-of.team");
	sharing_add_member(s, "admin", "/v1/admin");
	served_put(s, "SharedGateway", "team", "'spec':{'replicas':1}");
	sharing_settle(s);
	assert_null(served_get(s, KIND_INGRESS, INGRESS));
	served_says(s, "Exposed", "would reach API \"admin\"");
}

static void a_route_that_shared_pods_cannot_serve_is_refused(void **state UNUSED)
{
	static const char *const cases[][4] = {
		{ "route", "route-configs", "{'tlsTermination':'passthrough'}",
			"the Route passes TLS through" },
		{ "clusterIP", "ingress-configs",
			"{'ingress.properties':'nginx.ingress.kubernetes.io/ssl-passthrough: true'}",
			"the Ingress passes TLS through" },
		{ "clusterIP", "ingress-configs", "{'ingressTransportMode':'http'}",
			"which httpsOnly closes" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = sharing_new(a);

		mode_set(s, cases[i][0]);
		served_configure(s, cases[i][1], cases[i][2]);
		served_configure(s, "apim-config", "{'httpsOnly':'true'}");
		served_spec(s, "{'sharedGateway':'team','ingressHostname':'shop.example'}");
		sharing_settle(s);
		served_says(s, "ResolvedRefs", cases[i][3]);
		served_assert_lacks(s, served_get(s, KIND_API, "store"), "api-operator-");
	}
}

static X509 *certificate_read(struct served *s, const struct json *object, const char *key)
{
	BIO *text = BIO_new_mem_buf(data_entry(s->arena, object, key, NULL), -1);
	X509 *certificate = PEM_read_bio_X509(text, NULL, NULL, NULL);

	BIO_free(text);
	assert_non_null(certificate);
	return certificate;
}

static bool shared_pods_are_verified_as(struct served *s, const char *host)
{
	X509 *pods = certificate_read(s, served_get(s, KIND_SECRET, "team.mgw-tls"), "tls.crt");
	X509 *ca = certificate_read(s, served_get(s, KIND_CONFIG_MAP, "store.mgw-ca"), "ca.crt");
	const bool ok = X509_verify(pods, X509_get0_pubkey(ca)) == 1 &&
			X509_check_host(pods, host, 0, 0, NULL) == 1;

	X509_free(pods);
	X509_free(ca);
	return ok;
}

static void a_move_changes_neither_the_tls_policy_nor_the_shared_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	served_spec(s, "{'httpRoute':{}}");
	sharing_settle(s);
	const char *policy = spec_text(s, KIND_BACKEND_TLS_POLICY, "store.mgw");
	const char *route = spec_text(s, KIND_HTTP_ROUTE, "store");
	const char *pods = spec_text(s, KIND_DEPLOYMENT, "team");
	const char *certificate = meta_version(served_get(s, KIND_SECRET, "team.mgw-tls"));

	served_spec(s, "{'sharedGateway':'team'}");
	for (int step = 0; step < 15; step++) {
		sharing_step(s);
		assert_string_equal(spec_text(s, KIND_BACKEND_TLS_POLICY, "store.mgw"), policy);
		assert_string_equal(spec_text(s, KIND_HTTP_ROUTE, "store"), route);
	}
	assert_null(served_template(s));
	assert_string_equal(spec_text(s, KIND_DEPLOYMENT, "team"), pods);
	assert_string_equal(meta_version(served_get(s, KIND_SECRET, "team.mgw-tls")), certificate);
	assert_non_null(strstr(pods, "team.mgw-tls"));
	assert_non_null(strstr(policy, "\"store.shop.svc\""));
	assert_true(shared_pods_are_verified_as(s, "store.shop.svc"));
	assert_false(shared_pods_are_verified_as(s, "store.bank.svc"));
	assert_null(served_get(s, KIND_BACKEND_TLS_POLICY, "team.mgw"));
}

static void a_users_certificate_is_listed_and_rules_out_an_http_route(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	certificate_put(s);
	mode_set(s, "default");
	served_configure(s, "portal", "{}");
	served_put(s, "SharedGateway", "team", "'spec':{'tlsSecretName':'own'}");
	sharing_settle(s);
	served_assert_lacks(s, served_get(s, KIND_DEPLOYMENT, "team"), "team.mgw-tls");
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "\"sharedCertificate\":true");
	served_spec(s, "{'httpRoute':{}}");
	sharing_settle(s);
	served_says(s, "ResolvedRefs", "cannot verify the pods of SharedGateway \"team\"");
}

static void a_member_has_a_certificate_only_for_its_ingress(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	certificate_put(s);
	served_spec(s, "{'tlsSecretName':'own'}");
	sharing_settle(s);
	served_says(s, "Accepted", "False InvalidField: spec.tlsSecretName");
	served_spec(s, "{'ingressHostname':'shop.example'}");
	sharing_settle(s);
	served_assert_has(s, served_get(s, KIND_INGRESS, INGRESS), "\"secretName\":\"own\"");
	served_says(s, "Reconciling", "absent");
}

static void warnings_about_the_clients_address_follow_the_shared_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_spec(s, "{'httpRoute':{},'sourceRanges':{'allow':['192.0.2.0/24']}}");
	sharing_settle(s);
	served_says(s, "UnusedFields", "also checks the proxy's address");
	served_put(s, "SharedGateway", "team",
		"'spec':{'environmentVariables':['GATEWAY_TRUSTED_PROXIES=1']}");
	sharing_settle(s);
	served_says(s, "UnusedFields", "absent");
}

static void the_portal_lists_a_new_base_path_only_once_it_is_admitted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_configure(s, "portal", "{}");
	sharing_add_member(s, "admin", "/admin");
	sharing_settle(s);
	served_spec(s, "{'basePath':'/admin'}");
	sharing_settle(s);
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "\"context\":\"/v1\"");
	memory_delete(&s->memory, KIND_API, "shop", "admin");
	sharing_settle(s);
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "\"context\":\"/admin\"");
}

static void a_move_cannot_hide_callers_from_the_ranges_of_a_policy(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	mode_set(s, "default");
	sharing_put_policy(s, "{'overrides':{'sourceRanges':{'allow':['10.0.0.0/8']}}}");
	served_spec(s, "{'httpRoute':{}}");
	sharing_settle(s);
	served_says(s, "UnusedFields", "absent");
	served_spec(s, "{'sharedGateway':'team'}");
	sharing_settle_under_calls(s);
	assert_null(sharing_file(s, "team", "store_conf"));
	served_says(s, "ResolvedRefs", "False RefNotPermitted: sourceRanges");
	mode_set(s, "gateway");
	sharing_settle_under_calls(s);
	sharing_assert_file(s, "team", "store_conf", "10.0.0.0/8");
}

static void a_route_that_hides_callers_from_a_new_policy_is_withdrawn(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	static const char *const edits[] = { "{}", SHARING_TYPO, "{'sharedGateway':'missing'}",
		"{'sharedGateway':''}" };

	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		struct served *s = sharing_with_member(a);

		mode_set(s, "default");
		served_spec(s, "{'httpRoute':{}}");
		sharing_settle(s);
		sharing_hold_rollouts(true);
		served_spec(s, edits[i]);
		sharing_put_policy(s,
			"{'mode':'report','overrides':{'sourceRanges':{'allow':['10.0.0.0/8']}}}");
		sharing_settle(s);
		assert_non_null(served_get(s, KIND_HTTP_ROUTE, "store"));
		sharing_put_policy(s,
			"{'mode':'enforce','overrides':{'sourceRanges':{'allow':['10.0.0.0/8']}}}");
		sharing_settle(s);
		assert_null(served_get(s, KIND_HTTP_ROUTE, "store"));
		sharing_assert_file(s, "team", "store_conf", "10.0.0.0/8");
		served_says(s, "Exposed", "False RefNotPermitted: the HTTPRoute is withheld");
		served_says(s, "PolicyApplied", "False RefNotPermitted: the HTTPRoute is withheld");
		sharing_hold_rollouts(false);
		served_spec(s, "{'sharedGateway':'','operations':[]}");
		sharing_settle(s);
		assert_non_null(served_get(s, KIND_HTTP_ROUTE, "store"));
		served_says(s, "PolicyApplied", "True");
	}
}

static void urls_have_a_host_for_which_the_certificate_is_valid(void **state UNUSED)
{
	static const char *const cases[][2] = {
		{ "DNS:store,DNS:store.shop.svc,DNS:*.example,DNS:Shop.example",
			"https://shop.example:9095/" },
		{ "DNS:shop.example,IP:192.0.2.7", "https://192.0.2.7:9095/" },
		{ "DNS:*.shop.example", "https://192.0.2.7:9095/" },
	};

	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = is_member ? sharing_with_member(a) : sharing_new(a);
		const char *name = is_member ? "team" : "store";
		char *certificate, *key;
		struct err err;

		mode_set(s, "default");
		sharing_settle(s);
		served_put(s, "Service", name,
			"'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.7'}]}}");
		served_put(s, is_member ? "SharedGateway" : "API", name,
			"'spec':{'tlsSecretName':'own'}");
		for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
			assert_true(cert_make(a, "store", cases[i][0], &certificate, &key, &err));
			served_put(s, "Secret", "own",
				arena_printf(a, "'data':{'tls.crt':'%s','tls.key':'%s'}",
					base64_encode(a, certificate, strlen(certificate)),
					base64_encode(a, key, strlen(key))));
			sharing_settle(s);
			served_assert_has(s, served_status(s, "urls"), cases[i][1]);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_ingress_matches_whole_segments_on_any_controller),
		cmocka_unit_test(the_url_serves_even_if_the_ingress_is_refused),
		cmocka_unit_test(no_route_ever_gets_a_path_that_overlaps_another_member),
		cmocka_unit_test(a_route_is_withdrawn_if_another_member_gets_its_path),
		cmocka_unit_test(a_route_that_shared_pods_cannot_serve_is_refused),
		cmocka_unit_test(a_move_changes_neither_the_tls_policy_nor_the_shared_pods),
		cmocka_unit_test(a_users_certificate_is_listed_and_rules_out_an_http_route),
		cmocka_unit_test(a_member_has_a_certificate_only_for_its_ingress),
		cmocka_unit_test(warnings_about_the_clients_address_follow_the_shared_pods),
		cmocka_unit_test(the_portal_lists_a_new_base_path_only_once_it_is_admitted),
		cmocka_unit_test(a_move_cannot_hide_callers_from_the_ranges_of_a_policy),
		cmocka_unit_test(a_route_that_hides_callers_from_a_new_policy_is_withdrawn),
		cmocka_unit_test(urls_have_a_host_for_which_the_certificate_is_valid),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
