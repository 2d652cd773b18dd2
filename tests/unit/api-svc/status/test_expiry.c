#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/x509/make.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define DAY_S INT64_C(86400)

static struct issued certificate_issue(struct served *s, int age_days, int days_left)
{
	const int64_t start_s = s->memory.now_ms / 1000 - age_days * DAY_S;
	const struct authority ca = { .common_name = "test", .seed = { 1 } };
	struct issued ret;
	struct err err;

	assert_true(authority_issue(
		s->arena, &ca, "a.example", start_s, age_days + days_left, &ret, &err));
	return ret;
}

/* Writes a bundle of three certificates, of which one expires in five days. */
static void bundle_put(struct served *s, const char *secret, const char *entry, int expiring)
{
	struct arena *a = s->arena;
	const struct issued first = certificate_issue(s, 100, expiring == 0 ? 5 : 100);
	const char *pem = first.certificate;

	for (int i = 1; i < 3; i++)
		pem = arena_printf(a, "%s%s", pem,
			certificate_issue(s, 100, expiring == i ? 5 : 100).certificate);
	served_put(s, "Secret", secret,
		arena_printf(a, "'data':{'%s':'%s','tls.key':'%s'}", entry,
			base64_encode(a, pem, strlen(pem)),
			base64_encode(a, first.key, strlen(first.key))));
}

static void every_certificate_of_every_bundle_counts(void **state UNUSED)
{
	static const struct {
		const char *secret;
		const char *entry;
		const char *spec;
		const char *extension;
	} bundles[] = {
		{ "gateway-clients", "ca.crt", "{}", "x-wso2-mutual-ssl: optional" },
		{ "backend", "certificate.crt",
			"{'definition':{'endpointCertificates':['backend']}}", "" },
		{ "server", "tls.crt", "{'tlsSecretName':'server'}", "" },
		{ "ingress", "tls.crt", "{'ingressHostname':'a.example'}", "" },
	};

	for (size_t i = 0; i < ARRAY_LEN(bundles); i++)
		for (int expiring = 0; expiring < 3; expiring++) {
			AUTO(arena_auto) struct arena *a = arena_new();
			struct served *s = served_new(a);

			served_configure(s, "ingress-configs", "{'tlsSecretName':'ingress'}");
			served_document(s, "v1", bundles[i].extension);
			served_spec(s, bundles[i].spec);
			bundle_put(s, bundles[i].secret, bundles[i].entry, expiring);
			served_settle(s);
			served_says(s, "CertificatesValid",
				arena_printf(a,
					"CertificateExpiresSoon: a certificate of Secret \"%s\"",
					bundles[i].secret));
		}
}

static void only_the_first_certificate_of_a_bundle_stalls_its_api(void **state UNUSED)
{
	for (int expiring = 0; expiring < 3; expiring++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);

		served_spec(s, "{'definition':{'endpointCertificates':['backend']}}");
		bundle_put(s, "backend", "certificate.crt", expiring);
		s->memory.now_ms += INT64_C(6) * 24 * 3600 * 1000;
		served_settle(s);
		served_says(s, "CertificatesValid", "expired at");
		served_says(s, "Stalled", expiring == 0 ? "True" : "absent");
	}
}

static void the_warning_begins_at_30_days_or_a_quarter_of_the_lifetime(void **state UNUSED)
{
	static const struct {
		int age_days;
		int days_left;
		bool warns;
	} cases[] = { { 30, 15, false }, { 35, 10, true }, { 300, 31, false }, { 300, 29, true } };

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = served_new(a);
		/* A new certificate that ends earlier must not hide the warning. */
		const char *pem = arena_printf(a, "%s%s", certificate_issue(s, 0, 6).certificate,
			certificate_issue(s, cases[i].age_days, cases[i].days_left).certificate);

		served_spec(s, "{'definition':{'endpointCertificates':['backend']}}");
		served_put(s, "Secret", "backend",
			arena_printf(
				a, "'data':{'ca.crt':'%s'}", base64_encode(a, pem, strlen(pem))));
		served_settle(s);
		served_says(s, "CertificatesValid",
			cases[i].warns ? arena_printf(a, "within %d days", cases[i].days_left)
				       : "absent");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_certificate_of_every_bundle_counts),
		cmocka_unit_test(the_warning_begins_at_30_days_or_a_quarter_of_the_lifetime),
		cmocka_unit_test(only_the_first_certificate_of_a_bundle_stalls_its_api),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
