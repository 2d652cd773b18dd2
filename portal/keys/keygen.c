#include "portal/keys/keygen.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>
#include <stdlib.h>

#include "lib/base/arena.h"

#define COMMON_NAME "wso2apim tokens"

/* Sets a random serial number of 63 bits that is never zero. */
static bool set_serial(X509 *x)
{
	uint64_t serial;

	return RAND_bytes((unsigned char *)&serial, sizeof(serial)) == 1 &&
	       ASN1_INTEGER_set_uint64(X509_get_serialNumber(x), serial >> 1 | 1) == 1;
}

/* Fills in a self-signed certificate. Its validity begins a day ago, to allow for clock skew. */
static bool sign(X509 *x, EVP_PKEY *key, int64_t now_s)
{
	X509_NAME *name = X509_get_subject_name(x);
	time_t now = (time_t)now_s;

	return X509_set_version(x, X509_VERSION_3) == 1 && set_serial(x) &&
	       X509_time_adj_ex(X509_getm_notBefore(x), -1, 0, &now) &&
	       X509_time_adj_ex(X509_getm_notAfter(x), KEYGEN_DAYS, 0, &now) &&
	       X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
		       (const unsigned char *)COMMON_NAME, -1, -1, 0) == 1 &&
	       X509_set_issuer_name(x, name) == 1 && X509_set_pubkey(x, key) == 1 &&
	       X509_sign(x, key, EVP_sha256()) > 0;
}

char *keygen_rsa(struct arena *a, int64_t now_s)
{
	EVP_PKEY *key = EVP_RSA_gen(KEYGEN_RSA_BITS);
	X509 *x = X509_new();
	BIO *pem = BIO_new(BIO_s_mem());
	char *bytes;
	char *text;
	long n;

	/* These calls fail only without memory or entropy, and a retry would not help. */
	if (!key || !x || !pem || !sign(x, key, now_s) ||
		PEM_write_bio_PrivateKey(pem, key, NULL, NULL, 0, NULL, NULL) != 1 ||
		PEM_write_bio_X509(pem, x) != 1)
		abort();
	n = BIO_get_mem_data(pem, &bytes);
	text = arena_dupn(a, bytes, (size_t)n);
	BIO_free(pem);
	X509_free(x);
	EVP_PKEY_free(key);
	return text;
}
