/* The CA certificates that the user trusts, which are files in ~/.wso2apictl/certs. */
#ifndef CLI_APICTL_LOCAL_TRUST_H
#define CLI_APICTL_LOCAL_TRUST_H

#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;

/* Reads a PEM or DER file, and fails if it contains no certificate. */
bool trust_read_file(struct arena *a, const char *path, const char **ret, size_t *ret_n,
	struct err *err) MUST_CHECK;

/* Joins all .pem, .crt and .cer files into one PEM text. *ret is NULL if there are none. */
bool trust_read_certificates(struct arena *a, const char **ret, struct err *err) MUST_CHECK;

/* Builds the path where `add-env --ca-cert` stores an environment's certificate. */
bool trust_certificate_path(
	struct arena *a, const char *environment, const char **ret, struct err *err) MUST_CHECK;
bool trust_has_certificate(struct arena *a, const char *environment);

#endif
