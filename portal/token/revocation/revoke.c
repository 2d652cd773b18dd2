#include "portal/token/revocation/revoke.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"
#include "portal/keys/rest.h"
#include "portal/token/access.h"
#include "portal/token/endpoints.h"
#include "portal/token/longkey.h"
#include "portal/token/oauth/oauth.h"
#include "portal/token/revocation/denylist.h"

bool client_tokens_revoke(struct txn *t, struct application *app, enum key_type type)
{
	struct client_key *k = &app->keys[type];
	const char *all = arena_printf(t->arena, "%s.*", access_key_id(t, app, type));

	if (!k->exists)
		return true;
	if (!denylist_add(t, app, all, t->now_s + ACCESS_MAX_LIFE_S))
		return false;
	key_advance_id(k, t->now_s);
	return true;
}

static bool generation_revoke(
	struct txn *t, const struct application *app, enum key_type type, int64_t generation)
{
	const char *tokens = arena_printf(
		t->arena, "%s.%lld.*", access_key_id(t, app, type), (long long)generation);

	return denylist_add(t, app, tokens, t->now_s + ACCESS_MAX_LIFE_S);
}

bool client_secret_revoke(struct txn *t, struct application *app, enum key_type type, size_t i)
{
	struct client_key *k = &app->keys[type];
	const int64_t revoked = k->secrets[i].generation;
	const int64_t first = k->ended_below;

	key_remove_secret(k, i);
	if (k->n_secrets == 0 || k->generation - first > DENYLIST_MAX_TOKENS)
		return client_tokens_revoke(t, app, type);
	for (int64_t generation = first; generation <= k->generation; generation++)
		if (!key_find_secret(k, generation) && !generation_revoke(t, app, type, generation))
			return false;
	k->ended_below = k->generation;
	return revoked >= first || generation_revoke(t, app, type, revoked);
}

/* ---- POST /oauth2/revoke (RFC 7009) ---- */

static void reply_ok(struct txn *t)
{
	t->response.status = 200;
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
}

static void refuse_foreign_token(struct txn *t)
{
	oauth_refuse(t, 400, "unauthorized_client", "the token belongs to another client");
}

static void rest_api_token_revoke(struct txn *t, const struct oauth_client *c, const char *token)
{
	switch (rest_revoke(t, c->id, token)) {
	case REVOKE_DONE:
	case REVOKE_UNKNOWN: /* an invalid token is no error (section 2.2) */
		reply_ok(t);
		break;
	case REVOKE_NOT_CLIENTS:
		refuse_foreign_token(t);
		break;
	case REVOKE_LATER:
		break;
	}
}

static void application_token_revoke(
	struct txn *t, const struct oauth_client *c, const struct json *claims)
{
	const char *id = json_get_str(claims, "jti");

	if (!str_eq(json_get_str(claims, "client_id"), c->id)) {
		refuse_foreign_token(t);
		return;
	}
	if (!denylist_add(t, &c->app, id, json_get_int(claims, "exp", 0)))
		return;
	txn_event(t, "token.revoked", arena_printf(t->arena, "%s/%s", c->app.owner, c->app.name),
		json_format(t->arena, "{'client':%s,'token':%s}", c->id, id));
	reply_ok(t);
}

static void api_key_revoke(struct txn *t, const struct oauth_client *c, const struct json *claims)
{
	if (!str_eq(json_get_str(claims, "client_id"), c->id))
		refuse_foreign_token(t);
	else if (long_key_revoke_presented(t, claims))
		reply_ok(t);
}

void endpoint_revoke(struct txn *t)
{
	const char *token = oauth_field(t, "token");
	const struct json *claims;
	struct application app;
	struct oauth_client c;
	enum key_type type;

	if (!oauth_client_read(t, &c))
		return;
	if (!token) {
		oauth_refuse(t, 400, "invalid_request", "token is missing");
		return;
	}
	claims = long_key_claims(t, token);
	if (claims) {
		api_key_revoke(t, &c, claims);
		return;
	}
	claims = access_token_read_revocable(t, token, &app, &type);
	if (t->incomplete)
		return;
	if (claims)
		application_token_revoke(t, &c, claims);
	else
		rest_api_token_revoke(t, &c, token);
}
