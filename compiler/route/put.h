/* Writes into the contract what the gateway needs in order to route beside routes without comparing
 * guards for each call: where a call may fall through, and which paths share a backend. */
#ifndef COMPILER_ROUTE_PUT_H
#define COMPILER_ROUTE_PUT_H

#include "compiler/openapi/model.h"

/* `api` must have the model's paths and operations, in the same order. Does nothing if the model
 * has no routes. */
void routes_put(struct model *m, struct contract_api *api);

#endif
