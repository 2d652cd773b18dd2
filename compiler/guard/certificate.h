/* OpenAPI declares a client certificate as a scheme of the type mutualTLS. No Security checks a
 * certificate, and the backend never sees it, so only x-wso2-mutual-ssl can meet that scheme. */
#ifndef COMPILER_GUARD_CERTIFICATE_H
#define COMPILER_GUARD_CERTIFICATE_H

#include "compiler/openapi/model.h"

/* Refuses an edit if an operation would admit callers without the certificate that it declares. If
 * certificates are mandatory, it removes their schemes from beside other credentials. Call it
 * before access_apply. */
void certificates_check(struct model *m);

#endif
