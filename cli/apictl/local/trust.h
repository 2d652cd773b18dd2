/* Certificates of authorities that the user trusts: files in ~/.wso2apictl/certs. */
#ifndef CLI_APICTL_LOCAL_TRUST_H
#define CLI_APICTL_LOCAL_TRUST_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/base/attr.h"

struct arena;
struct err;

/* One or more certificates, PEM or DER; what has none is refused. */
bool trust_read_file(struct arena *a, const char *path, const char **ret, size_t *ret_n,
	struct err *err) MUST_CHECK;

/* All .pem, .crt and .cer files, PEM or DER, as one PEM text; NULL: the folder has no such file. */
bool trust_read_certificates(struct arena *a, const char **ret, struct err *err) MUST_CHECK;

/* What `add-env --ca-cert` keeps for an environment. */
bool trust_certificate_path(
	struct arena *a, const char *environment, const char **ret, struct err *err) MUST_CHECK;
bool trust_has_certificate(struct arena *a, const char *environment);

#endif
