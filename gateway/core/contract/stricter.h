/* Compares the rules of two operations. `theirs` is stricter than `ours` if a request that passes
 * `ours` may fail `theirs`. http/reading.h uses this to detect paths that bypass a rule. */
#ifndef GATEWAY_CORE_CONTRACT_STRICTER_H
#define GATEWAY_CORE_CONTRACT_STRICTER_H

#include "gateway/core/contract/contract.h"

struct api_operation {
	const struct contract_api *api;
	const struct contract_operation *operation;
};

/* Returns whether every token that satisfies `given` also satisfies `needed`. The flags mean that
 * all scopes of that list are required, rather than any one. */
bool scopes_imply(const struct contract_words *given, bool all_are_given,
	const struct contract_words *needed, bool needs_all);

/* Compares credentials, sign-in, scopes, claims, client certificates, source ranges and fixed
 * responses. */
bool access_is_stricter(struct api_operation theirs, struct api_operation ours);

/* Compares the rules for request headers, if either operation has settings of its own. */
bool headers_are_stricter(struct api_operation theirs, struct api_operation ours);

/* Compares the authorization service, hooks, rate limits, validation and the body's size. */
bool checks_are_stricter(struct api_operation theirs, struct api_operation ours);

/* Returns whether two operations of one API have the same guards, so that a call that has passed
 * `ours` may run as one of `theirs`. It does not consider the API's services and hooks. */
bool guards_are_shared(struct api_operation theirs, struct api_operation ours);

/* Returns whether a service or a request hook sees the calls. Either may decide by the method. */
bool operation_is_judged(const struct contract_api *api, const struct contract_operation *op);

#endif
