/* Certificates and keys that only a running gateway would find unusable. */
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/x509/cert.h"
#include "lib/x509/make.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define DAY_MS (24LL * 60 * 60 * 1000)

static const char *authority(struct arena *a, size_t divisor)
{
	const char *pem = test_file(a, "tests/data/wso2am300.pem", NULL);

	return base64_encode(a, pem, strlen(pem) / divisor);
}

static void put_entry(struct served *s, const char *secret, const char *key, const char *encoded)
{
	served_put(s, "Secret", secret, arena_printf(s->arena, "'data':{'%s':'%s'}", key, encoded));
	served_settle(s);
}

static void mandatory_client_certificates_need_their_secret(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_document(s, "v1", "x-wso2-mutual-ssl: mandatory");
	served_settle(s);
	served_says(s, "Reconciling", "Secret \"gateway-clients\" is missing");
	put_entry(s, "gateway-clients", "ca.cer", authority(a, 1));
	served_says(s, "Stalled", "has no entry *.crt or *.pem");
	put_entry(s, "gateway-clients", "ca.crt", authority(a, 1));
	served_says(s, "CertificatesValid", "absent");
	served_says(s, "Stalled", "absent");
	put_entry(s, "gateway-clients", "cut.pem", authority(a, 2));
	served_says(s, "Stalled", "has a damaged certificate in entry cut.pem");
}

static void an_authority_that_the_gateway_skips_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_document(s, "v1", "x-wso2-mutual-ssl: optional");
	served_settle(s);
	served_says(s, "UnusedFields", "Secret \"gateway-clients\" is missing");
	served_says(s, "Reconciling", "absent");
	put_entry(s, "gateway-clients", "tls.key", "eA==");
	put_entry(s, "gateway-clients", "ca.crt", authority(a, 1));
	served_says(s, "UnusedFields", "absent");
	put_entry(s, "gateway-clients", "partner.cer", authority(a, 1));
	served_says(s, "UnusedFields", "entry partner.cer");
	put_entry(s, "gateway-clients", "binary.crt", "eA==");
	served_says(s, "UnusedFields", "entry binary.crt");
}

static void an_expired_authority_of_clients_stalls_the_api(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	s->memory.now_ms += 3650 * DAY_MS;
	served_document(s, "v1", "x-wso2-mutual-ssl: mandatory");
	put_entry(s, "gateway-clients", "ca.crt", authority(a, 1));
	served_says(s, "Stalled", "True CertificateExpired");
}

static void put_issuer(struct served *s, int64_t not_before_s, int64_t other_not_before_s)
{
	struct arena *a = s->arena;
	const char *key = "{'id':%s,'pem':%s,'notBefore':%l,'notAfter':4000000000}";
	const char *text = json_text(
		a, json_format(a, "{'type':'jwt','entries':[{'issuer':'i','keys':[%j,%j]}]}",
			   json_format(a, key, "a", test_key_pem(a, test_key(0)), not_before_s),
			   json_format(
				   a, key, "b", test_key_pem(a, test_key(1)), other_not_before_s)));

	put_entry(s, "staff-security", SECURITY_POLICY_KEY, base64_encode(a, text, strlen(text)));
}

static void an_issuer_needs_one_certificate_that_is_valid_already(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const int64_t tomorrow_s = (s->memory.now_ms + DAY_MS) / 1000;

	served_document(s, "v1", "security: [staff: []]");
	put_issuer(s, 1, tomorrow_s);
	served_says(s, "Ready", "True");
	served_says(s, "Reconciling", "absent");
	put_issuer(s, tomorrow_s, tomorrow_s);
	served_says(s, "Reconciling", "True CertificateNotYetValid");
	s->memory.now_ms += DAY_MS;
	served_settle(s);
	served_says(s, "CertificatesValid", "absent");
}

static void a_key_that_cannot_sign_backend_jwts_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *const wrong[] = { "eA==", test_key_private_base64(a, test_key_of("P-256")),
		test_key_private_base64(a, test_key_of("RSA-1024")) };

	served_configure(s, "apim-config", "{'enabledJwtGenerator':'true'}");
	for (size_t i = 0; i < ARRAY_LEN(wrong); i++) {
		put_entry(s, "gateway-backend-jwt", "tls.key", wrong[i]);
		served_says(s, "ResolvedRefs", "False InvalidSecret");
	}
	put_entry(s, "gateway-backend-jwt", "tls.key", test_key_private_base64(a, test_key(0)));
	served_says(s, "Ready", "True");
}

static void the_first_day_of_other_certificates_is_awaited(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	const char *older = test_file(a, "tests/data/wso2am300.pem", NULL);
	char *pem, *key, *both;
	struct cert made, old;
	struct err err;

	assert_true(cert_make(a, "store", "DNS:store", &pem, &key, &err));
	assert_true(cert_read(a, pem, strlen(pem), &made, &err));
	assert_true(cert_read(a, older, strlen(older), &old, &err));
	s->memory.now_ms = 1000 * old.not_before + DAY_MS;
	served_document(s, "v1", "x-wso2-mutual-ssl: mandatory");
	put_entry(s, "gateway-clients", "ca.crt", base64_encode(a, pem, strlen(pem)));
	served_says(s, "Reconciling",
		"CertificateNotYetValid: no certificate of Secret \"gateway-clients\"");
	both = arena_printf(a, "%s%s", pem, older);
	put_entry(s, "gateway-clients", "ca.crt", base64_encode(a, both, strlen(both)));
	served_says(s, "CertificatesValid", "absent");
	served_spec(s, "{'tlsSecretName':'tls'}");
	put_entry(s, "tls", "tls.key", base64_encode(a, key, strlen(key)));
	put_entry(s, "tls", "tls.crt", base64_encode(a, pem, strlen(pem)));
	served_says(s, "Reconciling", "CertificateNotYetValid: no certificate of Secret \"tls\"");
	served_document(s, "v1", "");
	s->memory.now_ms = 1000 * made.not_before;
	served_settle(s);
	served_says(s, "CertificatesValid", "absent");
}

static void a_truncated_chain_of_the_gateway_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);
	char *pem, *key;
	struct err err;

	assert_true(cert_make(a, "store", "DNS:store", &pem, &key, &err));
	pem = arena_printf(a, "%s%.200s", pem, pem);
	served_spec(s, "{'tlsSecretName':'tls'}");
	put_entry(s, "tls", "tls.key", base64_encode(a, key, strlen(key)));
	put_entry(s, "tls", "tls.crt", base64_encode(a, pem, strlen(pem)));
	served_says(s, "Stalled", "certificate 2 of tls.crt is damaged");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(mandatory_client_certificates_need_their_secret),
		cmocka_unit_test(an_authority_that_the_gateway_skips_is_reported),
		cmocka_unit_test(an_expired_authority_of_clients_stalls_the_api),
		cmocka_unit_test(an_issuer_needs_one_certificate_that_is_valid_already),
		cmocka_unit_test(a_key_that_cannot_sign_backend_jwts_is_refused),
		cmocka_unit_test(the_first_day_of_other_certificates_is_awaited),
		cmocka_unit_test(a_truncated_chain_of_the_gateway_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
