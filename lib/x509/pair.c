#include "lib/x509/pair.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/err.h"

enum {
	SECURITY_BITS = 112, /* OpenSSL's security level 2: RSA with 2048 bits, no SHA-1 */
};

/* A password callback that always fails, so that OpenSSL never prompts on the terminal. */
static int no_password(char *buffer UNUSED, int n UNUSED, int writes UNUSED, void *arg UNUSED)
{
	return -1;
}

void pair_free(struct pair *p)
{
	X509_free(p->certificate);
	sk_X509_pop_free(p->chain, X509_free);
	EVP_PKEY_free(p->key);
	*p = (struct pair){ 0 };
}

static bool any_certificate_has_key(const char *certificates, const EVP_PKEY *key)
{
	BIO *in = BIO_new_mem_buf(certificates, -1);
	bool has_key = false;

	for (X509 *x; !has_key && (x = PEM_read_bio_X509(in, NULL, no_password, NULL));) {
		has_key = X509_check_private_key(x, key) == 1;
		X509_free(x);
	}
	BIO_free(in);
	return has_key;
}

/* Reads the key of a pair whose first certificate has been read, and compares the two. */
static bool key_read(const char *certificates, const char *key, struct pair *p, struct err *err)
{
	BIO *in = BIO_new_mem_buf(key, -1);
	bool ok = true;

	p->key = PEM_read_bio_PrivateKey(in, NULL, no_password, NULL);
	if (!p->certificate)
		ok = err_set(err, ERR_INVALID, "tls.crt is not a PEM certificate");
	else if (!p->key)
		ok = err_set(err, ERR_INVALID, "tls.key is not an unencrypted PEM private key");
	else if (X509_check_private_key(p->certificate, p->key) != 1)
		ok = any_certificate_has_key(certificates, p->key)
			     ? err_set(err, ERR_INVALID,
				       "tls.crt is in the wrong order; put the certificate of tls.key first, and its issuers after it")
			     : err_set(err, ERR_INVALID,
				       "tls.key does not match the certificate in tls.crt");
	ERR_clear_error();
	BIO_free(in);
	return ok;
}

bool pair_is_valid(const char *certificate, const char *key, struct err *err)
{
	BIO *in = BIO_new_mem_buf(certificate, -1);
	struct pair p = { .certificate = PEM_read_bio_X509(in, NULL, no_password, NULL) };
	const bool ok = key_read(certificate, key, &p, err);

	pair_free(&p);
	BIO_free(in);
	return ok;
}

/* Returns whether the key and the signature reach SECURITY_BITS. Like OpenSSL, it ignores the
 * signature of a self-signed certificate. */
static bool certificate_is_strong(X509 *x)
{
	const EVP_PKEY *key = X509_get0_pubkey(x);
	int bits = 0;

	return key && EVP_PKEY_get_security_bits(key) >= SECURITY_BITS &&
	       ((X509_get_extension_flags(x) & EXFLAG_SS) ||
		       (X509_get_signature_info(x, NULL, NULL, &bits, NULL) == 1 &&
			       bits >= SECURITY_BITS));
}

/* Reads all certificates into the pair's chain. */
static bool chain_read(const char *certificates, struct pair *p, struct err *err)
{
	BIO *in = BIO_new_mem_buf(certificates, -1);
	bool ok = true;
	int n = 1;

	p->chain = sk_X509_new_null();
	for (X509 *x; ok && (x = PEM_read_bio_X509(in, NULL, no_password, NULL)); n++) {
		ok = certificate_is_strong(x) ||
		     err_set(err, ERR_INVALID,
			     "certificate %d of tls.crt is too weak, expected at least RSA with 2048 bits or P-256, and SHA-256",
			     n);
		if (sk_X509_push(p->chain, x) <= 0)
			abort(); /* out of memory */
	}
	if (ok && ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
		ok = err_set(err, ERR_INVALID,
			"certificate %d of tls.crt is damaged; copy it again in full", n);
	ERR_clear_error();
	BIO_free(in);
	return ok;
}

bool pair_chain_is_loadable(const char *certificates, struct err *err)
{
	struct pair p = { 0 };
	const bool ok = chain_read(certificates, &p, err);

	pair_free(&p);
	return ok;
}

bool pair_load(const char *certificates, const char *key, struct pair *ret, struct err *err)
{
	*ret = (struct pair){ 0 };
	if (chain_read(certificates, ret, err)) {
		ret->certificate = sk_X509_shift(ret->chain);
		if (key_read(certificates, key, ret, err))
			return true;
	}
	pair_free(ret);
	return false;
}
