/* Consumers are the clients that a Security of type apiKey declares. They are looked up by the
 * SHA-256 hash of their API keys:
 *
 *   "consumers": [{"name": …, "keySha256": [hex], "scopes": […], "claims": {…}, "plan": …}]
 *
 * The claims may contain an expiry; see lib/api/caller/expiry.h.
 * Keys are random and cannot be guessed, so a fast hash without a salt is safe.
 */
#ifndef GATEWAY_CORE_AUTH_CONSUMERS_H
#define GATEWAY_CORE_AUTH_CONSUMERS_H

#include "gateway/core/auth/jwt/token.h"

struct contract_api;
struct contract_operation;
struct core;
struct loader;
struct map;

bool consumers_read(struct loader *l, const struct json *root, struct map *ret) MUST_CHECK;

/* Looks up an API key, and describes its consumer as a token whose `sub` and application are the
 * consumer's name, and whose id is the start of the key's hash. The token points into `consumers`,
 * and may have expired. Returns REFUSAL_UNKNOWN_KEY if no consumer has the key. */
enum refusal_id consumer_find(
	struct arena *a, const struct map *consumers, struct span key, struct token *ret);

/* Returns whether a consumer of this scheme passes the operation's deny lists, claims and scopes.
 * The audit uses it, so that it decides as a call would. */
bool consumer_is_permitted(struct core *core, const struct contract_api *api,
	const struct contract_operation *op, size_t scheme, const struct token *consumer);

#endif
