/* New keys and certificates for servers: self-signed, or from a certificate authority. */
#ifndef LIB_X509_MAKE_H
#define LIB_X509_MAKE_H

#include <stdint.h>

#include "lib/base/attr.h"

struct arena;
struct err;

/* Generates a P-256 key and a self-signed certificate, both in PEM. The certificate is valid from
 * yesterday for ten years. `names` has the form "DNS:localhost,IP:127.0.0.1". */
bool cert_make(struct arena *a, const char *common_name, const char *names, char **ret_certificate,
	char **ret_key, struct err *err) MUST_CHECK;

enum {
	AUTHORITY_SEED_BYTES = 32,
};

/* A certificate authority whose P-256 key is derived from a secret, so that nothing is stored. */
struct authority {
	const char *common_name;
	bool is_for_peers; /* issued certificates are also valid as client certificates */
	unsigned char seed[AUTHORITY_SEED_BYTES];
};

/* A certificate, its key and the CA's certificate, all in PEM. The CA's key never changes, so any
 * of its CA certificates verifies everything that it has issued. */
struct issued {
	const char *certificate;
	const char *key;
	const char *authority;
};

/* Issues a new P-256 key and a certificate for the host, valid from a day before now_s. */
bool authority_issue(struct arena *a, const struct authority *ca, const char *host, int64_t now_s,
	int days, struct issued *ret, struct err *err) MUST_CHECK;

/* Returns whether the authority signed both certificates, and the server's certificate matches the
 * key and the host. Dates are not checked. */
bool authority_has_issued(const struct authority *ca, const char *host, const struct issued *x);

#endif
