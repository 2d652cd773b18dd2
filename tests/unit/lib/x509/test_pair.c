#include <openssl/pem.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/x509/make.h"
#include "lib/x509/pair.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static void certificate_needs_its_own_key(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char *certificates[2];
	char *keys[2];
	struct err err;

	for (size_t i = 0; i < 2; i++)
		assert_true(cert_make(a, "x", "DNS:x", &certificates[i], &keys[i], &err));
	assert_true(pair_is_valid(certificates[0], keys[0], &err));
	assert_false(pair_is_valid(certificates[0], keys[1], &err));
	assert_non_null(strstr(err.msg, "does not match"));
	const char *chain = arena_printf(a, "%s%s", certificates[0], certificates[1]);
	struct pair pair;

	assert_false(pair_is_valid(chain, keys[1], &err));
	assert_non_null(strstr(err.msg, "wrong order; put the certificate of tls.key first"));
	assert_false(pair_load(chain, keys[1], &pair, &err));
	assert_non_null(strstr(err.msg, "wrong order"));
	assert_false(pair_is_valid("x", keys[0], &err));
	assert_non_null(strstr(err.msg, "tls.crt is not a PEM certificate"));
	assert_false(pair_is_valid(certificates[0], certificates[0], &err));
	assert_non_null(strstr(err.msg, "tls.key is not an unencrypted PEM private key"));
}

/* The certificate with another key, signed by key 1. */
static const char *reissued(struct arena *a, const char *pem, EVP_PKEY *key, const EVP_MD *digest)
{
	BIO *in = BIO_new_mem_buf(pem, -1);
	BIO *out = BIO_new(BIO_s_mem());
	X509 *x = PEM_read_bio_X509(in, NULL, NULL, NULL);
	char *at = NULL;
	long n;

	assert_int_equal(X509_NAME_add_entry_by_txt(X509_get_issuer_name(x), "O", MBSTRING_ASC,
				 (const unsigned char *)"ca", -1, -1, 0),
		1);
	assert_int_equal(X509_set_pubkey(x, key), 1);
	assert_true(X509_sign(x, test_key(1), digest) > 0);
	assert_int_equal(PEM_write_bio_X509(out, x), 1);
	n = BIO_get_mem_data(out, &at);
	pem = arena_dupn(a, at, (size_t)n);
	X509_free(x);
	BIO_free(out);
	BIO_free(in);
	return pem;
}

static void a_chain_that_nginx_refuses_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	char *pem, *key;
	struct err err;

	assert_true(cert_make(a, "x", "DNS:x", &pem, &key, &err));
	assert_true(pair_chain_is_loadable(
		arena_printf(a, "%s%s%s", reissued(a, pem, test_key(0), EVP_sha256()), pem, key),
		&err));
	assert_false(pair_chain_is_loadable(arena_printf(a, "%s%.200s", pem, pem), &err));
	assert_non_null(strstr(err.msg, "certificate 2 of tls.crt is damaged"));
	assert_false(pair_chain_is_loadable(
		reissued(a, pem, test_key_of("RSA-1024"), EVP_sha256()), &err));
	assert_non_null(strstr(err.msg, "certificate 1 of tls.crt is too weak"));
	assert_false(pair_chain_is_loadable(
		arena_printf(a, "%s%s", pem, reissued(a, pem, test_key(0), EVP_sha1())), &err));
	assert_non_null(strstr(err.msg, "certificate 2 of tls.crt is too weak"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(certificate_needs_its_own_key),
		cmocka_unit_test(a_chain_that_nginx_refuses_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
