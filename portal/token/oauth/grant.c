/* POST /oauth2/token (RFC 6749, 3.2). */
#include <stdlib.h>

#include "lib/base/arena.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/keys/rest.h"
#include "portal/people/people.h"
#include "portal/token/access.h"
#include "portal/token/claims.h"
#include "portal/token/endpoints.h"
#include "portal/token/oauth/oauth.h"

enum {
	MAX_REQUESTED_LIFE_S = 999999999,
};

/* Returns validity_period, or 0 if it is not a number. That is no error, because some WSO2 clients
 * send the character with code 3600 (U+0E10) instead of the text "3600". */
static int64_t requested_life_s(const struct txn *t)
{
	return integer_or(oauth_field(t, "validity_period"), 0, MAX_REQUESTED_LIFE_S, 0);
}

/* ---- applications ---- */

static void grant_client_credentials(struct txn *t, const struct oauth_client *c)
{
	struct access_request request = { .scope = oauth_field(t, "scope"),
		.generation = c->generation,
		.life_s = requested_life_s(t) };
	struct access_token token;

	if (suspension_of(t, c->app.owner)) {
		oauth_refuse(t, 400, "unauthorized_client",
			"the account is suspended: the application's page has the reason");
		return;
	}
	vec_foreach (const struct web_pair *, p, &t->request->form) {
		if (!str_eq(p->name, "resource") || !*p->value)
			continue;
		if (!access_has_resource(t, &c->app, c->type, p->value)) {
			oauth_refuse(t, 400, "invalid_target",
				"resource %s is not the URL of an API that application %s subscribed to",
				p->value, c->app.name);
			return;
		}
		vec_add(t->arena, &request.resources, arena_dup(t->arena, p->value));
	}
	if (access_token_issue_for(t, &c->app, c->type, &request, &token))
		oauth_reply(t,
			json_format(t->arena,
				"{'access_token':%s,'scope':%s,'token_type':'Bearer','expires_in':%l}",
				token.text, claims_response_scope(t, token.scope, request.scope),
				token.expires_in_s));
}

/* ---- clients of the REST API ---- */

static void reply_tokens(struct txn *t, const struct rest_tokens *tokens)
{
	oauth_reply(
		t, json_format(t->arena,
			   "{'access_token':%s,'refresh_token':%s,'scope':%s,"
			   "'token_type':'Bearer','expires_in':%l}",
			   tokens->access, tokens->refresh, tokens->scope, tokens->expires_in_s));
}

/* Restores the plus signs in a user name. WSO2's clients do not URL-encode the name, so each "+" is
 * decoded as a space. User names never contain real spaces. */
static const char *user_name(struct arena *a, const char *sent)
{
	char *name = arena_dup(a, sent);

	for (char *c = name; *c; c++)
		if (*c == ' ')
			*c = '+';
	return name;
}

static void grant_password(struct txn *t, const struct oauth_client *c)
{
	const char *user = oauth_field(t, "username");
	const char *password = oauth_field(t, "password");
	struct rest_tokens tokens;
	struct caller caller;
	enum people_result result;
	int64_t wait_s = 0;

	if (!user || !password) {
		oauth_refuse(
			t, 400, "invalid_request", "%s is missing", user ? "password" : "username");
		return;
	}
	result = people_password(t, user_name(t->arena, user), password, &caller, &wait_s);
	if (t->incomplete)
		return;
	if (result == PEOPLE_OK) {
		if (rest_grant(t, c->id, &caller, oauth_field(t, "scope"), requested_life_s(t),
			    &tokens))
			reply_tokens(t, &tokens);
	} else if (result == PEOPLE_WRONG) {
		oauth_refuse(t, 400, "invalid_grant", "wrong user name or password");
	} else {
		oauth_refuse(t, 429, "invalid_grant",
			"too many wrong passwords: try again in %lld s", (long long)wait_s);
		web_reply_header(t->arena, &t->response, "Retry-After",
			arena_printf(t->arena, "%lld", (long long)wait_s));
	}
}

/* Works like rest_refresh, but refuses a grant whose new access token would not be accepted. */
static enum rest_refresh tokens_refresh(
	struct txn *t, const struct oauth_client *c, const char *token, struct rest_tokens *ret)
{
	const enum rest_refresh result =
		rest_refresh(t, c->id, token, oauth_field(t, "scope"), requested_life_s(t), ret);
	struct caller caller;

	if (result != REFRESH_OK || people_token(t, ret->access, &caller))
		return result;
	return t->incomplete ? REFRESH_LATER : REFRESH_INVALID;
}

static void grant_refresh(struct txn *t, const struct oauth_client *c)
{
	const char *token = oauth_field(t, "refresh_token");
	struct rest_tokens tokens;

	if (!token) {
		oauth_refuse(t, 400, "invalid_request", "refresh_token is missing");
		return;
	}
	switch (tokens_refresh(t, c, token, &tokens)) {
	case REFRESH_OK:
		reply_tokens(t, &tokens);
		break;
	case REFRESH_INVALID:
		oauth_refuse(t, 400, "invalid_grant",
			"the refresh token has expired, was revoked or was already used: sign in again");
		break;
	case REFRESH_SCOPE:
		oauth_refuse(t, 400, "invalid_scope",
			"scope contains a scope that was not granted: request only those of the original token");
		break;
	case REFRESH_LATER: /* the handler must return (see txn.h) */
		break;
	}
}

/* ---- the endpoint ---- */

static const struct {
	const char *type;
	bool is_rest; /* for clients of the portal's REST API, rather than for applications */
	void (*grant)(struct txn *t, const struct oauth_client *c);
} grants[] = {
	{ "client_credentials", false, grant_client_credentials },
	{ "password", true, grant_password },
	{ "refresh_token", true, grant_refresh },
};

void endpoint_token(struct txn *t)
{
	const char *type = oauth_field(t, "grant_type");
	struct oauth_client c;

	if (!oauth_client_read(t, &c))
		return;
	if (!type) {
		oauth_refuse(t, 400, "invalid_request",
			"grant_type is missing: send the fields as application/x-www-form-urlencoded");
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(grants); i++) {
		if (!str_eq(type, grants[i].type))
			continue;
		if (grants[i].is_rest == c.is_rest)
			grants[i].grant(t, &c);
		else
			oauth_refuse(t, 400, "unauthorized_client",
				"this client may not use %s: %s", type,
				c.is_rest ? "use password or refresh_token"
					  : "use client_credentials");
		return;
	}
	oauth_refuse(t, 400, "unsupported_grant_type",
		"grant_type %s is not supported: use client_credentials, refresh_token or password",
		type);
}
