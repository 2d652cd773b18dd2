/* Reads the CA certificates with which a gateway verifies its backends. */
#ifndef COMPILER_COMPILE_TRUST_H
#define COMPILER_COMPILE_TRUST_H

#include "compiler/openapi/reader.h"

/* Returns sorted PEM texts without duplicates. Reports a certificate that cannot be read. */
const char **trust_read(struct reader *whole, const struct toolkit_inputs *in, size_t *ret_n);

#endif
