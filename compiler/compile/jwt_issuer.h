/* Compiles one issuer of a Security of type JWT, with its keys or the URL that publishes them. */
#ifndef COMPILER_COMPILE_JWT_ISSUER_H
#define COMPILER_COMPILE_JWT_ISSUER_H

#include "compiler/openapi/model.h"

/* Fills *to from the Security's issuer with that index, and reports errors to r. */
void jwt_issuer_put(struct reader *r, const struct toolkit_security *security, size_t number,
	struct contract_issuer *to);

#endif
