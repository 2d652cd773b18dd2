/* Tells the gateway about the API keys that the document declares, but that only the backend reads.
 * The response cache and redirects must know that they are credentials. */
#ifndef COMPILER_COMPILE_DECLARED_KEYS_H
#define COMPILER_COMPILE_DECLARED_KEYS_H

#include "compiler/openapi/model.h"

/* Sets the API's backend_keys, as far as its settings need them. The contract must have the key
 * locations of all documents. */
void declared_keys_put(struct model *m, const struct contract *c, struct contract_api *api);

#endif
