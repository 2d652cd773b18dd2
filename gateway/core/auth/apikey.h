/* API keys: tokens that gateways issue and check themselves.
 *
 * JSON Web Tokens with HS256. The MAC's key belongs to one Security of one installation and is the
 * same in all its gateways, so that a key issued by one is known to the others; whoever could read
 * it could issue as well, so that a key pair would add nothing (ADR 18). What a key says it may
 * be used for is checked if the Security's entry says so.
 */
#ifndef GATEWAY_CORE_AUTH_APIKEY_H
#define GATEWAY_CORE_AUTH_APIKEY_H

#include <stddef.h>
#include <stdint.h>

#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/verdict.h"
#include "lib/base/attr.h"

struct arena;
struct credential_set;

enum {
	API_KEY_MAC_BYTES = 32,
	API_KEY_MAX_REQUEST = 4096, /* bytes of the body that asks for one */
};

/* The API portal, which signs the keys that it gives to applications (ADR 38). */
struct api_key_portal {
	const char *issuer; /* NULL: there is none */
	struct jwk_set keys;
};

#define API_KEY_PORTAL_AUDIENCE "http://org.wso2.apimgt/apikey"

/* A fresh key for that user and for all APIs of the contract. request is the body of the call,
 * empty or {"validityTime": seconds}, which contract.api_key_max_s bounds. false: it is something
 * else. */
bool api_key_issue(struct arena *a, const struct credential_set *set, const struct contract *c,
	const char *user, struct span request, int64_t now_s, struct span *ret) MUST_CHECK;

/* What a key says: good as long as the MAC's key is. */
enum refusal_id api_key_read(
	struct arena *a, const struct credential_set *set, struct span sent, struct token *ret);

/* REFUSAL_NONE if it may be used for the API now. */
enum refusal_id api_key_judge(const struct credential_set *set, const struct token *key,
	const struct contract_api *api, int64_t skew_s, int64_t now_s);

/* Whether the portal signed it. */
bool portal_key_read(struct arena *a, const struct api_key_portal *portal, struct span sent,
	struct token *ret) MUST_CHECK;

/* Checks the key's issuer, audience, lifetime and signer. */
enum refusal_id portal_key_judge(const struct api_key_portal *portal, const struct token *key,
	int64_t skew_s, int64_t now_s);

#endif
