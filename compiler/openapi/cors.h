/* x-wso2-cors. */
#ifndef COMPILER_OPENAPI_CORS_H
#define COMPILER_OPENAPI_CORS_H

#include "compiler/openapi/model.h"

/* Returns NULL if CORS is absent or off, or after reporting an error. */
struct contract_cors *cors_of(struct reader *r, struct place p);

/* x-wso2-cors with the names of spec.cors; false if it is disabled. */
struct json *cors_as_field(struct reader *r, struct place p);

#endif
