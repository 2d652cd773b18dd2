/* Reads the extension x-wso2-cors and the field `cors`. */
#ifndef COMPILER_OPENAPI_CORS_H
#define COMPILER_OPENAPI_CORS_H

#include "compiler/openapi/model.h"

struct model;

/* Returns NULL if CORS is absent or off, or after reporting an error. */
struct contract_cors *cors_of(struct reader *r, struct place p);

/* Converts x-wso2-cors to the form of spec.cors. The result is JSON false if CORS is disabled. */
struct json *cors_as_field(struct reader *r, struct place p);

/* Adds a header that carries credentials to the default of allowHeaders, for the API and for its
 * operations. A list that the user wrote is unchanged. The header may be NULL. */
void cors_allow_credentials_in(struct model *m, const char *header);

/* Adds header parameters to the default of allowHeaders: those of all operations for the API's
 * `cors`, and an operation's own for that of a rule. */
void cors_allow_declared_headers(struct model *m);

#endif
