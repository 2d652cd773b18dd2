/* Reads the securityConfig and advanceEndpointConfig of an endpoint. */
#ifndef COMPILER_OPENAPI_ENDPOINT_CONFIG_H
#define COMPILER_OPENAPI_ENDPOINT_CONFIG_H

#include "compiler/openapi/model.h"

void endpoint_config_read_login(struct reader *r, struct place p, struct contract_endpoint *ret);
void endpoint_config_read_resilience(
	struct reader *r, struct place p, struct contract_endpoint *ret);

/* Returns a circuit breaker that counts no status as a failure. */
struct contract_breaker endpoint_config_default_breaker(void);

#endif
