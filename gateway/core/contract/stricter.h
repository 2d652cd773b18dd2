/* Whether a request that passes the rules of `ours` may fail those of `theirs`. */
#ifndef GATEWAY_CORE_CONTRACT_STRICTER_H
#define GATEWAY_CORE_CONTRACT_STRICTER_H

#include "gateway/core/contract/contract.h"

struct api_operation {
	const struct contract_api *api;
	const struct contract_operation *operation;
};

/* Credentials, scopes, claims, client certificates and source ranges. */
bool access_is_stricter(struct api_operation theirs, struct api_operation ours);

/* The authorization service, hooks, rate limits, validation and the body's size. */
bool checks_are_stricter(struct api_operation theirs, struct api_operation ours);

#endif
