/* Reads x-wso2-transports and x-wso2-mutual-ssl. */
#ifndef COMPILER_OPENAPI_TRANSPORT_H
#define COMPILER_OPENAPI_TRANSPORT_H

#include "compiler/openapi/model.h"

struct contract_transport transport_of(struct reader *r, struct place root);

/* Returns x-wso2-application-security.optional of the operation, or else of the root. */
bool transport_certificate_suffices(struct reader *r, struct place root, struct place operation);

#endif
