/* Checks whether a server can use a certificate with a key. */
#ifndef LIB_X509_PAIR_H
#define LIB_X509_PAIR_H

#include "lib/base/attr.h"

struct err;

/* Checks that the key belongs to the certificate, or to the first certificate of a chain. Both are
 * PEM. Error messages never quote the key. */
bool pair_is_valid(const char *certificate, const char *key, struct err *err) MUST_CHECK;

/* Checks that nginx can load each certificate of tls.crt, at OpenSSL's default security level. */
bool pair_chain_is_loadable(const char *certificates, struct err *err) MUST_CHECK;

#endif
