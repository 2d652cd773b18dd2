/* Checks whether a server can use a certificate with a key. */
#ifndef LIB_X509_PAIR_H
#define LIB_X509_PAIR_H

#include <openssl/x509.h>

#include "lib/base/attr.h"

struct err;

struct pair {
	X509 *certificate;
	STACK_OF(X509) * chain; /* the certificates that follow it */
	EVP_PKEY *key;
};

/* Checks that the key belongs to the certificate, or to the first certificate of a chain. Both are
 * PEM. Error messages never quote the key. */
bool pair_is_valid(const char *certificate, const char *key, struct err *err) MUST_CHECK;

/* Checks that nginx can load each certificate of tls.crt, at OpenSSL's default security level. */
bool pair_chain_is_loadable(const char *certificates, struct err *err) MUST_CHECK;

/* Parses a pair that passes both checks. After a failure, and after pair_free, it is empty. */
bool pair_load(
	const char *certificates, const char *key, struct pair *ret, struct err *err) MUST_CHECK;
void pair_free(struct pair *p);

#endif
