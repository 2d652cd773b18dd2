#include <openssl/pem.h>

#include "gateway/nginx/fetch/authorities.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/x509/make.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

static struct issued issue(struct arena *a, const char *ca_name, unsigned char ca_key)
{
	const struct authority ca = { .common_name = ca_name, .seed = { 1, ca_key } };
	struct issued issued;
	struct err err;

	assert_true(authority_issue(a, &ca, "backend", time(NULL), 30, &issued, &err));
	return issued;
}

static bool add(X509_STORE *store, const char *pem)
{
	return authorities_add(store, BIO_new_mem_buf(pem, -1));
}

static bool is_trusted(X509_STORE *store, const char *pem)
{
	BIO *in = BIO_new_mem_buf(pem, -1);
	X509 *certificate = PEM_read_bio_X509(in, NULL, NULL, NULL);
	X509_STORE_CTX *chain = X509_STORE_CTX_new();
	bool ok;

	assert_int_equal(X509_STORE_CTX_init(chain, store, certificate, NULL), 1);
	ok = X509_verify_cert(chain) == 1;
	X509_STORE_CTX_free(chain);
	X509_free(certificate);
	BIO_free(in);
	return ok;
}

static int count_parsed(X509_STORE *store)
{
	return sk_X509_OBJECT_num(X509_STORE_get0_objects(store));
}

static void only_the_authorities_that_a_chain_names_are_parsed(void **state)
{
	const struct issued first = issue(*state, "first", 1), second = issue(*state, "second", 2);
	X509_STORE *store = authorities_new();

	assert_true(add(store,
		arena_printf(*state, "%s# a comment\n%s", first.authority, second.authority)));
	assert_false(is_trusted(store, issue(*state, "third", 3).certificate));
	assert_int_equal(count_parsed(store), 0);
	assert_true(is_trusted(store, second.certificate));
	assert_int_equal(count_parsed(store), 1);
	assert_true(is_trusted(store, first.certificate));
	X509_STORE_free(store);
}

static void authorities_of_one_name_are_told_apart_by_their_keys(void **state)
{
	const struct issued old = issue(*state, "company", 1), new = issue(*state, "company", 2);
	X509_STORE *store = authorities_new();

	assert_true(add(store, old.authority));
	assert_true(add(store, new.authority));
	assert_true(is_trusted(store, new.certificate));
	assert_true(is_trusted(store, old.certificate));
	assert_false(is_trusted(store, issue(*state, "company", 3).certificate));
	X509_STORE_free(store);
}

static void a_servers_own_certificate_is_trusted_only_with_partial_chains(void **state)
{
	const struct issued server = issue(*state, "company", 1);
	X509_STORE *store = authorities_new();

	assert_true(add(store, server.certificate));
	assert_false(is_trusted(store, server.certificate));
	X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
	assert_true(is_trusted(store, server.certificate));
	assert_false(is_trusted(store, issue(*state, "company", 1).certificate));
	X509_STORE_free(store);
}

static void missing_and_damaged_certificates_are_refused(void **state)
{
	const struct issued server = issue(*state, "company", 1);
	X509_STORE *store = authorities_new();

	assert_false(authorities_add(store, NULL));
	assert_false(add(store, server.key));
	assert_false(
		add(store, arena_printf(*state, "%s%.200s", server.authority, server.certificate)));
	X509_STORE_free(store);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(only_the_authorities_that_a_chain_names_are_parsed),
		WITH_ARENA(authorities_of_one_name_are_told_apart_by_their_keys),
		WITH_ARENA(a_servers_own_certificate_is_trusted_only_with_partial_chains),
		WITH_ARENA(missing_and_damaged_certificates_are_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
