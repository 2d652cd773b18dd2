/* x-wso2-transports and x-wso2-mutual-ssl. */
#ifndef TOOLKIT_OPENAPI_TRANSPORT_H
#define TOOLKIT_OPENAPI_TRANSPORT_H

#include "toolkit/openapi/model.h"

struct contract_transport transport_of(struct reader *r, struct place root);

/* x-wso2-application-security.optional of the operation, or else of the root. */
bool transport_certificate_suffices(struct reader *r, struct place root, struct place operation);

#endif
