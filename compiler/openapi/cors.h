/* Reads the extension x-wso2-cors. */
#ifndef COMPILER_OPENAPI_CORS_H
#define COMPILER_OPENAPI_CORS_H

#include "compiler/openapi/model.h"

struct model;

/* Returns NULL if CORS is absent or off, or after reporting an error. */
struct contract_cors *cors_of(struct reader *r, struct place p);

/* Converts x-wso2-cors to the form of spec.cors. The result is JSON false if CORS is disabled. */
struct json *cors_as_field(struct reader *r, struct place p);

/* Adds a header that carries credentials to the default of allowHeaders. A list that the user wrote
 * is unchanged. c and header may be NULL. */
void cors_allow_credentials_in(struct arena *a, struct contract_cors *c, const char *header);

/* Allows the header parameters of the model's operations, unless its `cors` lists the headers. */
void cors_allow_declared_headers(struct model *m);

#endif
