#include "lib/x509/pair.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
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

bool pair_is_valid(const char *certificate, const char *key, struct err *err)
{
	BIO *certificate_bio = BIO_new_mem_buf(certificate, -1);
	BIO *key_bio = BIO_new_mem_buf(key, -1);
	X509 *x = PEM_read_bio_X509(certificate_bio, NULL, no_password, NULL);
	EVP_PKEY *k = PEM_read_bio_PrivateKey(key_bio, NULL, no_password, NULL);
	bool ok = true;

	if (!x)
		ok = err_set(err, ERR_INVALID, "tls.crt is not a PEM certificate");
	else if (!k)
		ok = err_set(err, ERR_INVALID, "tls.key is not an unencrypted PEM private key");
	else if (X509_check_private_key(x, k) != 1)
		ok = err_set(err, ERR_INVALID, "tls.key does not match the certificate in tls.crt");
	ERR_clear_error();
	EVP_PKEY_free(k);
	X509_free(x);
	BIO_free(key_bio);
	BIO_free(certificate_bio);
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

bool pair_chain_is_loadable(const char *certificates, struct err *err)
{
	BIO *in = BIO_new_mem_buf(certificates, -1);
	bool ok = true;
	int n = 1;

	for (X509 *x; ok && (x = PEM_read_bio_X509(in, NULL, no_password, NULL)); n++) {
		ok = certificate_is_strong(x) ||
		     err_set(err, ERR_INVALID,
			     "certificate %d of tls.crt is too weak, expected at least RSA with 2048 bits or P-256, and SHA-256",
			     n);
		X509_free(x);
	}
	if (ok && ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
		ok = err_set(err, ERR_INVALID,
			"certificate %d of tls.crt is damaged; copy it again in full", n);
	ERR_clear_error();
	BIO_free(in);
	return ok;
}
