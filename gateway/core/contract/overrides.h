/* Finds the methods that a POST to a route may name in X-HTTP-Method-Override. The gateway checks
 * such a call as a POST, so the other method must have exactly the same settings. */
#ifndef GATEWAY_CORE_CONTRACT_OVERRIDES_H
#define GATEWAY_CORE_CONTRACT_OVERRIDES_H

#include "gateway/core/contract/contract.h"

enum {
	OVERRIDE_METHODS = METHOD_PUT | METHOD_PATCH | METHOD_DELETE,
};

/* Returns those of OVERRIDE_METHODS whose operation has the route and the settings of the path's
 * POST. The contract's lists to which operations refer must already be loaded. */
unsigned int path_find_overrides(const struct contract *c, const struct contract_path *p);

#endif
