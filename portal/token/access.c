#include "portal/token/access.h"

#include "gateway/core/auth/live/format.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/keys/keyring.h"
#include "portal/keys/marks.h"
#include "portal/keys/seal.h"
#include "portal/token/claims.h"
#include "portal/token/client.h"
#include "portal/token/grants.h"
#include "portal/token/revocation/denylist.h"
#include "portal/token/revocation/draft.h"

enum {
	/* Header, signature and dots take 600 bytes, and base64 turns three bytes into four. */
	MAX_CLAIMS = (ACCESS_MAX_BYTES - 600) / 4 * 3,
	OTHER_CLAIMS = 400, /* bytes reserved for the claims scope, aud, iat, exp and jti */
};

/* ---- ids ---- */

/* Returns the key's id, with which the jti of each of its tokens begins. One denylist line,
 * "<id>.*", therefore revokes all those tokens. The id then changes, so that new tokens are
 * valid. */
const char *access_key_id(struct txn *t, const struct application *app, enum key_type type)
{
	const char *id = client_id(t->arena, app->id, type);
	int64_t revoked_s = app->keys[type].revoked_before_s;

	return revoked_s == 0 ? id : arena_printf(t->arena, "%s-%lld", id, (long long)revoked_s);
}

/* Gives the key a new id if its current one is revoked, which the denylist can do without updating
 * the application. An id whose tokens have a lost scope is revoked first, or the new token would
 * end together with them. */
static bool key_id_renew(struct txn *t, struct application *app, enum key_type type)
{
	for (;;) {
		const char *all = arena_printf(t->arena, "%s.*", access_key_id(t, app, type));
		bool is_revoked;

		if (!denylist_has(t, app, all, &is_revoked))
			return false;
		if (!is_revoked && !grants_are_outdated(t, app, type))
			return true;
		if (!is_revoked && !denylist_add(t, app, all, t->now_s + ACCESS_MAX_LIFE_S))
			return false;
		key_advance_id(&app->keys[type], t->now_s);
	}
}

/* Returns the jti for a new token. Returns NULL if the handler must return (see txn.h). */
static char *access_new_id(
	struct txn *t, struct application *app, enum key_type type, int64_t generation)
{
	uint64_t bits[2] = { t->clock->random(t->clock->self), t->clock->random(t->clock->self) };

	if (!suspension_require_none(t, app->owner) || !key_id_renew(t, app, type))
		return NULL;
	return arena_printf(t->arena, "%s.%lld.%s", access_key_id(t, app, type),
		(long long)generation, base64url_encode(t->arena, bits, sizeof(bits)));
}

/* ---- issuing ---- */

static int64_t life_of(
	const struct client_key *k, int64_t generation, int64_t requested_s, int64_t now_s)
{
	const struct key_secret *secret = key_find_secret(k, generation);
	int64_t life_s = requested_s > 0 ? requested_s : k->validity_s;

	/* WSO2 uses -1 for a token that never expires. */
	if (life_s <= 0 || life_s > ACCESS_MAX_LIFE_S)
		life_s = ACCESS_MAX_LIFE_S;
	if (secret && secret->expires_s > now_s && secret->expires_s - now_s < life_s)
		return secret->expires_s - now_s;
	return life_s;
}

static char *opaque_token_make(struct txn *t, const char *client,
	const struct access_request *request, const char *jti, const char *scope, int64_t expires_s)
{
	return seal_text(t, SEAL_API_TOKEN,
		json_format(t->arena,
			"{'client':%s,'jti':%s,'scope':%s,'iat':%l,'exp':%l,'resources':%j}",
			client, jti, scope, t->now_s, expires_s,
			json_of_texts(t->arena, &request->resources)),
		expires_s);
}

static void add_standard_claims(struct txn *t, struct json *claims, const char *jti,
	const char *scope, int64_t issued_s, int64_t expires_s)
{
	json_set_str(t->arena, claims, "aud", ACCESS_AUDIENCE);
	json_set_str(t->arena, claims, "scope", scope);
	json_set_int(t->arena, claims, "iat", issued_s);
	json_set_int(t->arena, claims, "exp", expires_s);
	json_set_str(t->arena, claims, "jti", jti);
}

/* Names the blocked APIs (struct subscribed *) in a JWT, as far as they fit. After the block, their
 * gateways answer this token with 401, so that its client fetches one that covers them. */
static void add_blocked_apis(struct arena *a, struct json *claims, const struct vec *blocked)
{
	if (blocked->n == 0)
		return;
	size_t bytes = strlen(json_text(a, claims)) + strlen(",'" LIVE_BLOCKED_CLAIM "':[]");
	struct json *keys = json_array(a);

	vec_foreach (const struct subscribed *, s, blocked) {
		bytes += LIVE_HASH_DIGITS + strlen("'',");
		if (bytes <= MAX_CLAIMS)
			json_add_str(a, keys, document_key(a, s->api));
	}
	json_set(a, claims, LIVE_BLOCKED_CLAIM, json_first(keys) ? keys : NULL);
}

/* Issues a token, and updates the key's id and grants in `app`. */
static bool token_make(struct txn *t, struct application *app, enum key_type type,
	const struct access_request *request, struct access_token *ret)
{
	const struct keyring *k = keyring_get(t);
	struct client_key *key = &app->keys[type];
	const int64_t generation = request->generation > 0 ? request->generation
							   : key_current_generation(key, t->now_s);
	const char *jti = k ? access_new_id(t, app, type, generation) : NULL;
	struct vec apis = claims_apis(t, app, type, &request->resources);
	const struct vec blocked = claims_blocked_apis(t, app, type, &request->resources);
	struct json *claims;

	if (!jti)
		return false;
	ret->expires_in_s = life_of(key, generation, request->life_s, t->now_s);
	ret->scope = claims_scope(t, app, type, &apis, request->scope);
	apis = claims_apis_with_scope(t, &apis, ret->scope);
	grants_record(t, key, &apis, ret->scope);
	if (str_eq_nocase(app->token_type, "OAUTH")) { /* WSO2's name for opaque tokens */
		const char *scope = ret->scope;

		/* This token will cover a blocked API after the block, and then needs its scopes.
		 * Until then, opaque_claims withholds them. */
		if (blocked.n > 0)
			scope = arena_printf(t->arena, "%s %s", scope,
				claims_scope(t, app, type, &blocked, request->scope));
		ret->text = opaque_token_make(t, client_id(t->arena, app->id, type), request, jti,
			scope, t->now_s + ret->expires_in_s);
		return ret->text != NULL;
	}
	claims = claims_of(t, app, type, &apis, MAX_CLAIMS - OTHER_CLAIMS - strlen(ret->scope));
	add_standard_claims(t, claims, jti, ret->scope, t->now_s, t->now_s + ret->expires_in_s);
	add_blocked_apis(t->arena, claims, &blocked);
	ret->text = signing_token(t->arena, &k->keys[KEYRING_CURRENT], claims);
	return true;
}

bool access_token_issue_for(struct txn *t, const struct application *app, enum key_type type,
	const struct access_request *request, struct access_token *ret)
{
	struct application updated = *app;

	if (!token_make(t, &updated, type, request, ret))
		return false;
	if (updated.keys[type].revoked_before_s != app->keys[type].revoked_before_s ||
		updated.keys[type].grants != app->keys[type].grants)
		txn_update(t, app->object, application_json(t->arena, &updated, t->portal->ns));
	return true;
}

bool access_token_issue(struct txn *t, struct application *app, enum key_type type,
	const char *scope, struct access_token *ret)
{
	return token_make(t, app, type, &(struct access_request){ .scope = scope }, ret);
}

bool access_has_resource(
	struct txn *t, const struct application *app, enum key_type type, const char *url)
{
	struct vec one = { .n = 0 };

	vec_add(t->arena, &one, arena_dup(t->arena, url));
	return claims_apis(t, app, type, &one).n > 0;
}

/* ---- reading ---- */

/* Returns the claims of a JWT that one of the keys for access tokens has signed, or NULL if the
 * token is invalid or has expired for all gateways. */
static const struct json *signed_claims(struct txn *t, const struct keyring *k, const char *text)
{
	const struct json *claims = NULL;

	for (int role = 0; role < KEYRING_ROLES && !claims; role++)
		if (role != KEYRING_API_KEYS)
			claims = signing_verify(t->arena, &k->keys[role], text);
	return expiry_has_passed_everywhere(json_get_int(claims, "exp", 0), t->now_s) ? NULL
										      : claims;
}

/* Builds the claims of an opaque token from the current state of its application. The scopes are
 * checked again, because the token also covers APIs that were subscribed to later. */
static const struct json *opaque_claims(struct txn *t, const struct application *app,
	enum key_type type, const struct json *content)
{
	const struct vec resources = json_texts(t->arena, json_get(content, "resources"));
	const struct vec apis = claims_apis(t, app, type, &resources);
	const char *scope = claims_scope(t, app, type, &apis, json_get_str(content, "scope"));
	struct json *claims = claims_of(t, app, type, &apis, SEAL_MAX_TEXT);

	add_standard_claims(t, claims, json_get_str(content, "jti"), scope,
		json_get_int(content, "iat", 0), json_get_int(content, "exp", 0));
	return claims;
}

const struct json *access_token_read_revocable(
	struct txn *t, const char *text, struct application *ret_app, enum key_type *ret_type)
{
	const struct keyring *k = keyring_get(t);
	const struct json *claims = NULL;
	const struct json *content = NULL; /* of an opaque token */
	const struct json *payload;
	bool revoked;

	if (!k || strlen(text) > SEAL_MAX_TEXT)
		return NULL;
	/* A JWT contains dots, and an opaque token does not. */
	if (strchr(text, '.'))
		claims = signed_claims(t, k, text);
	else
		content = seal_open(t, SEAL_API_TOKEN, text);
	payload = claims ? claims : content;
	if (!payload)
		return NULL;
	/* The token's client must still exist, and the token must not be revoked. */
	if (!client_find(
		    t, json_get_str(payload, claims ? "client_id" : "client"), ret_app, ret_type))
		return NULL;
	if (!denylist_has(t, ret_app, json_get_str(payload, "jti"), &revoked) || revoked)
		return NULL;
	return claims ? claims : opaque_claims(t, ret_app, *ret_type, content);
}

const struct json *access_token_read(
	struct txn *t, const char *text, struct application *ret_app, enum key_type *ret_type)
{
	const struct json *claims = access_token_read_revocable(t, text, ret_app, ret_type);

	return json_get_int(claims, "exp", 0) > t->now_s ? claims : NULL;
}

struct json *access_introspection(struct arena *a, const struct json *claims)
{
	struct json *response = json_dup(a, claims);

	json_set_bool(a, response, "active", true);
	json_set_str(a, response, "token_type", "Bearer");
	json_set_str(a, response, "username", json_get_str(claims, "sub"));
	return response;
}
