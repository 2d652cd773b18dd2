#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/x509/make.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define DAY_S INT64_C(86400)
#define WWW "{'name':'www.example','tlsSecretName':'www'}"
#define BARE "{'name':'example','tlsSecretName':'www','redirectTo':'www.example'}"
#define API "{'name':'api.example','tlsSecretName':'api'}"

/* Writes a Secret whose certificate is valid from one day to another, counted from today. The
 * certificate's `hosts` are separated by ",DNS:". */
static const char *secret_put(
	struct served *s, const char *name, const char *hosts, int first_day, int last_day)
{
	const struct authority ca = { .common_name = "test", .seed = { 1 } };
	struct arena *a = s->arena;
	struct issued x;
	struct err err;

	assert_true(authority_issue(a, &ca, hosts, s->memory.now_ms / 1000 + first_day * DAY_S,
		last_day - first_day, &x, &err));
	served_put(s, "Secret", name,
		arena_printf(a, "'data':{'tls.crt':'%s','tls.key':'%s'}",
			base64_encode(a, x.certificate, strlen(x.certificate)),
			base64_encode(a, x.key, strlen(x.key))));
	return x.certificate;
}

static const char *certificate_put(struct served *s, const char *name, int first_day, int last_day)
{
	return secret_put(s, name, "www.example,DNS:example,DNS:api.example", first_day, last_day);
}

static void gateway_set(struct served *s, const char *spec)
{
	served_put(s, "SharedGateway", "team", arena_printf(s->arena, "'spec':%s", spec));
	sharing_settle(s);
}

static void gateway_says(struct served *s, const char *type, const char *text)
{
	sharing_says(s, KIND_SHARED_GATEWAY, "team", type, text);
}

static const struct json *gateway_status(struct served *s, const char *field)
{
	return json_path(served_get(s, KIND_SHARED_GATEWAY, "team"), "status", field, NULL);
}

static const char *template_text(struct served *s)
{
	return json_canonical(s->arena,
		json_path(served_get(s, KIND_DEPLOYMENT, "team"), "spec", "template", NULL));
}

static void a_missing_or_broken_secret_holds_nothing_back(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	certificate_put(s, "www", 0, 90);
	gateway_set(s, "{'hosts':[" WWW "," BARE "," API "]}");
	gateway_says(s, "CertificatesValid", "False CertificatePending: Secret \"api\"");
	gateway_says(s, "Ready", "True");
	const char *before = template_text(s);

	served_put(s, "Secret", "api", "'data':{'tls.crt':'eA==','tls.key':'eA=='}");
	gateway_set(s, "{'hosts':[" API "," BARE "," WWW "]}");
	gateway_says(s, "CertificatesValid", "InvalidSecret: Secret \"api\" of host api.example");
	gateway_says(s, "Ready", "True");
	served_says(s, "Ready", "True");

	certificate_put(s, "api", 0, 90);
	sharing_settle(s);
	gateway_says(s, "CertificatesValid", "absent");
	assert_string_equal(template_text(s), before);
}

static void a_certificate_must_be_for_each_host_that_names_it(void **state UNUSED)
{
	static const struct {
		const char *names, *host, *says;
	} cases[] = {
		{ "other.example", "a.apps.example", "is not valid for www.example" },
		{ "www.example", "a.apps.example", "is not valid for a.apps.example" },
		{ "www.example,DNS:A.apps.example", "a.apps.example", "absent" },
		{ "www.example,DNS:*.apps.example", "a.apps.example", "absent" },
		{ "www.example,DNS:*.apps.example", "*.apps.example", "absent" },
		{ "www.example,DNS:*.apps.example", "apps.example", "False InvalidSecret" },
		{ "www.example,DNS:*.apps.example", "*.a.apps.example", "False InvalidSecret" },
		{ "www.example,DNS:a.apps.example", "*.apps.example", "False InvalidSecret" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		secret_put(s, "www", cases[i].names, 0, 90);
		gateway_set(s,
			arena_printf(a, "{'hosts':[" WWW ",{'name':'%s','tlsSecretName':'www'}]}",
				cases[i].host));
		gateway_says(s, "CertificatesValid", cases[i].says);
		gateway_says(s, "Ready", "True");
	}
}

static void the_dates_of_every_host_count(void **state UNUSED)
{
	static const struct {
		int first_day, last_day;
		const char *says;
	} cases[] = {
		{ -85, 5, "CertificateExpiresSoon: a certificate of Secret \"www\"" },
		{ -90, -1, "CertificateExpired: a certificate of Secret \"www\"" },
		{ 5, 90, "CertificateNotYetValid: no certificate of Secret \"www\"" },
	};
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	certificate_put(s, "api", 0, 90);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		certificate_put(s, "www", cases[i].first_day, cases[i].last_day);
		gateway_set(s, "{'hosts':[" API "," WWW "]}");
		gateway_says(s, "CertificatesValid", cases[i].says);
	}
}

static void one_hosts_problem_does_not_hide_anothers_expiry(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	certificate_put(s, "www", -85, 5);
	gateway_set(s, "{'hosts':[" API "," WWW "]}");
	gateway_says(s, "CertificatesValid", "CertificatePending");
	assert_string_equal(json_str(gateway_status(s, "expiringSecret")), "www");
	certificate_put(s, "www", 0, 90);
	sharing_settle(s);
	assert_null(gateway_status(s, "expiringSecret"));
}

static void pod_loads(struct served *s, const char *pem)
{
	struct arena *a = s->arena;

	sharing_set_report(s, "team",
		arena_printf(a,
			"{'credentials':{},'files':{'/etc/gateway/hosts/www/tls.crt':'%.16s'}}",
			sha256_hex(a, pem, strlen(pem))));
	sharing_settle(s);
}

static void the_gateway_waits_until_its_pods_have_a_renewed_certificate(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);
	const char *first = certificate_put(s, "www", 0, 90);

	gateway_set(s, "{'hosts':[" WWW "]}");
	pod_loads(s, first);
	gateway_says(s, "Reconciling", "absent");
	const char *pod = meta_version(served_get(s, KIND_POD, "team"));
	const char *second = certificate_put(s, "www", 0, 91);

	sharing_settle(s);
	gateway_says(s, "Reconciling", "VolumesSyncing");
	assert_string_not_equal(meta_version(served_get(s, KIND_POD, "team")), pod);
	pod_loads(s, second);
	gateway_says(s, "Reconciling", "absent");
}

static void each_of_100_hosts_gets_its_secret_and_its_solver(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);
	struct json *hosts = json_array(a), *names = json_array(a);
	static const char spec[] = "{'hosts':%j,'service':{'redirectHTTP':true,'acmeHosts':%j}}";

	served_configure(s, "controller-config", "{'operatorMode':'default'}");
	for (int i = 0; i < 100; i++) {
		const char *name = arena_printf(a, "customer-%d.example", i);

		json_add(hosts, json_format(a, "{'name':%s,'tlsSecretName':%s}", name, name));
		json_add_str(a, names, name);
	}
	gateway_set(s, json_text(a, json_format(a, spec, hosts, names)));
	gateway_says(s, "Ready", "True");
	gateway_says(s, "UnusedFields", "absent");
	for (int i = 0; i < 100; i++) {
		assert_non_null(strstr(
			template_text(s), arena_printf(a, "customer-%d.example=team-acme-", i)));
		assert_non_null(strstr(
			template_text(s), arena_printf(a, "customer-%d.example/tls.key", i)));
	}
	json_add_str(a, names, "last.example");
	gateway_set(s, json_text(a, json_format(a, spec, hosts, names)));
	gateway_says(s, "Accepted", "has 101 hosts, the limit is 100");
}

static void the_portal_knows_whether_a_members_host_has_a_certificate(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_configure(s, "portal", "{}");
	served_spec(s, "{'hosts':['www.example']}");
	gateway_set(s, "{'hosts':[" WWW ",{'name':'plain.example'}]}");
	served_assert_has(s, served_get(s, KIND_PORTAL_API, "store"), "\"sharedCertificate\":true");
	served_spec(s, "{'hosts':['plain.example','www.example']}");
	sharing_settle(s);
	served_assert_lacks(s, served_get(s, KIND_PORTAL_API, "store"), "sharedCertificate");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_missing_or_broken_secret_holds_nothing_back),
		cmocka_unit_test(a_certificate_must_be_for_each_host_that_names_it),
		cmocka_unit_test(the_dates_of_every_host_count),
		cmocka_unit_test(one_hosts_problem_does_not_hide_anothers_expiry),
		cmocka_unit_test(the_gateway_waits_until_its_pods_have_a_renewed_certificate),
		cmocka_unit_test(each_of_100_hosts_gets_its_secret_and_its_solver),
		cmocka_unit_test(the_portal_knows_whether_a_members_host_has_a_certificate),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
