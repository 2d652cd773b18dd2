#include "gateway/core/auth/apikey.h"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include "gateway/core/auth/credentials.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	ID_BYTES = 16,
	LONGEST_S = 50 * 366 * 24 * 3600, /* fifty years */
};

static void mac(const struct credential_set *set, const char *text, size_t n,
	unsigned char ret[API_KEY_MAC_BYTES])
{
	hmac_sha256(set->mac_key, API_KEY_MAC_BYTES, text, n, ret);
}

/* ---- issuing ---- */

/* -1: no end. */
static bool read_request(struct arena *a, struct span request, int64_t *ret)
{
	const struct json *o;
	struct err ignored;

	*ret = -1;
	if (request.n == 0)
		return true;
	o = json_parse(a, request.at, request.n, &ignored);
	if (!json_is_object(o))
		return false;
	return !json_get(o, "validityTime") ||
	       (json_int(json_get(o, "validityTime"), ret) && *ret >= -1 && *ret != 0 &&
		       *ret <= LONGEST_S);
}

static char *random_id(struct arena *a)
{
	unsigned char bytes[ID_BYTES];

	if (RAND_bytes(bytes, sizeof(bytes)) != 1)
		abort();
	return hex(a, bytes, sizeof(bytes));
}

static struct json *all_apis(struct arena *a, const struct contract *c)
{
	struct json *list = json_array(a);

	for (size_t i = 0; i < c->n_apis; i++)
		json_add(list, json_format(a, "{'name':%s,'version':%s}", c->apis[i].title,
				       c->apis[i].version));
	return list;
}

bool api_key_issue(struct arena *a, const struct credential_set *set, const struct contract *c,
	const char *user, struct span request, int64_t now_s, struct span *ret)
{
	static const char header[] = "{\"alg\":\"HS256\",\"typ\":\"JWT\"}";
	const struct api_key_rule *rule = &set->rules[0];
	unsigned char sum[API_KEY_MAC_BYTES];
	struct json *claims;
	int64_t validity_s;
	const char *text;

	if (!read_request(a, request, &validity_s))
		return false;
	if (c->api_key_max_s > 0 && (validity_s < 0 || validity_s > c->api_key_max_s))
		validity_s = c->api_key_max_s;
	claims = json_prune(json_format(a,
		"{'iss':%s,'aud':%s,'sub':%s,'jti':%s,'iat':%l,'keytype':'PRODUCTION',"
		"'allowedAPIs':%j}",
		rule->issuer, rule->audience, user, random_id(a), now_s, all_apis(a, c)));
	if (validity_s > 0)
		json_set_int(a, claims, "exp", now_s + validity_s);
	text = json_text(a, claims);
	text = arena_printf(a, "%s.%s", base64url_encode(a, header, sizeof(header) - 1),
		base64url_encode(a, text, strlen(text)));
	mac(set, text, strlen(text), sum);
	text = arena_printf(a, "%s.%s", text, base64url_encode(a, sum, sizeof(sum)));
	*ret = (struct span){ text, strlen(text) };
	return true;
}

/* ---- checking ---- */

static bool is_ours(struct arena *a, const struct credential_set *set, struct span sent,
	struct span *ret_payload)
{
	unsigned char sum[API_KEY_MAC_BYTES];
	const char *last = memrchr(sent.at, '.', sent.n);
	const char *first = memchr(sent.at, '.', sent.n);
	const char *given;
	size_t n = 0;

	if (!last || first == last)
		return false;
	given = base64url_decode(a, last + 1, sent.n - (size_t)(last + 1 - sent.at), &n);
	mac(set, sent.at, (size_t)(last - sent.at), sum);
	*ret_payload = (struct span){ first + 1, (size_t)(last - first - 1) };
	return given && n == sizeof(sum) && CRYPTO_memcmp(given, sum, n) == 0;
}

enum refusal_id api_key_read(
	struct arena *a, const struct credential_set *set, struct span sent, struct token *ret)
{
	const struct json *claims;
	struct span payload;
	struct err ignored;
	const char *text;
	size_t n;

	*ret = token_empty();
	if (set->n_rules == 0)
		return REFUSAL_FOREIGN_KEY; /* such a set has no key for a MAC */
	if (sent.n == 0 || sent.n > TOKEN_MAX_BYTES || !is_ours(a, set, sent, &payload))
		return REFUSAL_FOREIGN_KEY;
	text = base64url_decode(a, payload.at, payload.n, &n);
	claims = text ? json_parse(a, text, n, &ignored) : NULL;
	if (!json_get_str(claims, "sub"))
		return REFUSAL_MALFORMED_TOKEN;
	ret->has_exp = json_get(claims, "exp") != NULL;
	if (ret->has_exp && !json_int(json_get(claims, "exp"), &ret->exp))
		return REFUSAL_KEY_EXPIRED;
	if (!json_get_str(claims, "iss"))
		return REFUSAL_ISSUER;
	ret->payload = claims;
	ret->issuer = json_get_str(claims, "iss");
	ret->audience = token_audience(a, json_get(claims, "aud"));
	ret->subscribed = token_subscribed(a, json_get(claims, "allowedAPIs"));
	ret->id = json_get_str(claims, "jti") ? json_get_str(claims, "jti") : "";
	ret->subject = json_get_str(claims, "sub");
	ret->application_tier = "Unlimited";
	return REFUSAL_NONE;
}

static bool allows(const struct token *key, const struct contract_api *api)
{
	return token_is_subscribed(key, api->title, api->version, NULL) ||
	       token_is_subscribed(key, api->title, "*", NULL);
}

static enum refusal_id why_not(
	const struct api_key_rule *rule, const struct token *key, const struct contract_api *api)
{
	if (!str_eq(key->issuer, rule->issuer))
		return REFUSAL_ISSUER;
	if (rule->audience && !token_has_audience(key, rule->audience))
		return REFUSAL_AUDIENCE;
	if (rule->validate_allowed_apis && !allows(key, api))
		return REFUSAL_API_NOT_ALLOWED;
	return REFUSAL_NONE;
}

enum refusal_id api_key_judge(const struct credential_set *set, const struct token *key,
	const struct contract_api *api, int64_t skew_s, int64_t now_s)
{
	enum refusal_id why = REFUSAL_ISSUER;

	if (key->has_exp && key->exp + skew_s <= now_s)
		return REFUSAL_KEY_EXPIRED;
	for (size_t i = 0; why && i < set->n_rules; i++)
		why = why_not(&set->rules[i], key, api);
	return why;
}

/* ---- keys of the portal ---- */

bool portal_key_read(
	struct arena *a, const struct api_key_portal *portal, struct span sent, struct token *ret)
{
	struct token_parts p;

	if (!portal->issuer || token_read(a, sent, &p))
		return false;
	p.token.signer = jwk_set_signer(&portal->keys, &p);
	if (p.token.signer)
		*ret = p.token;
	return p.token.signer != NULL;
}

enum refusal_id portal_key_judge(
	const struct api_key_portal *portal, const struct token *key, int64_t skew_s, int64_t now_s)
{
	const struct contract_issuer issuer = { .issuer = portal->issuer,
		.audience = API_KEY_PORTAL_AUDIENCE };
	const struct contract_key *expected = jwk_set_api_key_signer(&portal->keys);
	const enum refusal_id why = token_claims(key, &issuer, skew_s, now_s);

	/* A pod keeps the portal's keys for tokens after their rotation, so they must not sign API
	 * keys. The portal of an earlier release marks no key. */
	return !why && expected && key->signer != expected ? REFUSAL_SIGNATURE : why;
}
