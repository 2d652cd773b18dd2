/* Tokens are not stored. Each is JSON that the portal has "sealed" (encrypted and authenticated,
 * see seal.h), and contains the id of its grant. Refresh tokens also have a serial number. A
 * grant's "mark" is a stored record of the last serial that was used, which reveals a second
 * use. */
#include "portal/keys/rest.h"

#include <openssl/crypto.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/txn.h"
#include "portal/keys/grant.h"
#include "portal/keys/marks.h"
#include "portal/keys/seal.h"

#define CLIENT_PREFIX "R_"

enum {
	/* A token stores its role minus this base: 0 for a customer, and 1 for a subscriber. */
	ROLE_BASE = ROLE_SUBSCRIBER - 1,
};

/* ---- clients ---- */

/* Derives an id of the form that WSO2's clients expect: 28 characters [A-Za-z0-9_] that end in
 * "a". */
char *rest_client_id(struct txn *t, const char *user, const char *name)
{
	const int mac_characters = KEY_ID_CHARACTERS - (int)strlen(CLIENT_PREFIX "a");
	/* The length of the user's name keeps ("a b", "c") distinct from ("a", "b c"). */
	char *mac = seal_mac(
		t, "REST client", arena_printf(t->arena, "%zu %s %s", strlen(user), user, name));

	if (!mac)
		return NULL;
	for (char *c = mac; *c; c++)
		*c = *c == '-' ? '_' : *c;
	return arena_printf(t->arena, CLIENT_PREFIX "%.*sa", mac_characters, mac);
}

char *rest_client_secret(struct txn *t, const char *id)
{
	return seal_mac(t, "REST client secret", id);
}

bool rest_client_is_valid(struct txn *t, const char *id, const char *secret)
{
	const char *expected = str_starts(id, CLIENT_PREFIX) && strlen(id) == KEY_ID_CHARACTERS
				       ? rest_client_secret(t, id)
				       : NULL;

	return expected && strlen(secret) == SEAL_MAC_CHARACTERS &&
	       CRYPTO_memcmp(expected, secret, SEAL_MAC_CHARACTERS) == 0;
}

/* ---- scopes ---- */

static const char *next_word(const char *word)
{
	const char *end = word + strcspn(word, " ");

	return *end == ' ' ? end + 1 : end;
}

/* Returns whether a space-separated list contains the word, which has n bytes. */
static bool has_word(const char *list, const char *word, size_t n)
{
	for (const char *p = list; *p; p = next_word(p))
		if (strcspn(p, " ") == n && memcmp(p, word, n) == 0)
			return true;
	return false;
}

/* Returns the requested scopes that begin with "apim:". If there are none, returns "default", which
 * gives access only to routes that require no scope. */
static const char *granted_scope(struct arena *a, const char *requested)
{
	char *rest = arena_dup(a, requested ? requested : "");
	struct str s;
	char *word;

	str_init(&s, a, strlen(rest) + sizeof("default"));
	while ((word = strsep(&rest, " ")))
		if (str_starts(word, "apim:") && !has_word(s.ptr, word, strlen(word)))
			str_addf(&s, "%s%s", s.len > 0 ? " " : "", word);
	return s.len > 0 ? s.ptr : "default";
}

static bool scope_is_subset(const char *scope, const char *whole)
{
	for (const char *p = scope; *p; p = next_word(p))
		if (!has_word(whole, p, strcspn(p, " ")))
			return false;
	return true;
}

/* ---- tokens ---- */

static int64_t min_of(int64_t x, int64_t y)
{
	return x < y ? x : y;
}

/* Issues an access token and a refresh token. `grant` is the refresh token's content: {user, role,
 * account, password, groups, scope, client, grant, serial, end}. */
static bool issue(struct txn *t, const struct json *grant, const char *scope, int64_t life_s,
	struct rest_tokens *ret)
{
	struct json *access = json_dup(t->arena, grant);
	const int64_t end_s = json_get_int(grant, "end", 0);

	json_remove(access, "serial");
	json_set_str(t->arena, access, "scope", scope);
	ret->scope = scope;
	ret->expires_in_s = min_of(life_s > 0 ? life_s : REST_TOKEN_LIFE_S, end_s - t->now_s);
	ret->access = seal_text(t, SEAL_REST_TOKEN, access, t->now_s + ret->expires_in_s);
	ret->refresh = seal_text(t, SEAL_REFRESH_TOKEN, grant, end_s);
	return ret->access && ret->refresh;
}

bool rest_grant(struct txn *t, const char *client, const struct caller *caller, const char *scope,
	int64_t life_s, struct rest_tokens *ret)
{
	struct json *grant;

	scope = granted_scope(t->arena, scope);
	grant = json_format(t->arena,
		"{'user':%s,'role':%d,'groups':%j,'scope':%s,'client':%s,'grant':%s,'serial':1,'end':%l}",
		caller->user, (int)caller->role - ROLE_BASE,
		json_of_texts(t->arena, &caller->groups), scope, client, txn_uuid(t),
		t->now_s + REST_GRANT_LIFE_S);
	json_set(t->arena, grant, "account", json_dup(t->arena, caller->account));
	json_set_str(t->arena, grant, "password", caller->password_mac);
	return issue(t, grant, scope, life_s, ret);
}

enum rest_refresh rest_refresh(struct txn *t, const char *client, const char *token,
	const char *scope, int64_t life_s, struct rest_tokens *ret)
{
	const struct json *old = seal_open(t, SEAL_REFRESH_TOKEN, token);
	const char *granted = json_get_str(old, "scope");
	const int64_t serial = json_get_int(old, "serial", 0);
	struct json *grant;
	int64_t used_serial;

	if (t->incomplete)
		return REFRESH_LATER;
	if (!old || !str_eq(json_get_str(old, "client"), client))
		return REFRESH_INVALID;
	if (!grant_get_mark(t, old, &used_serial))
		return REFRESH_LATER;
	if (serial <= used_serial) {
		/* A refresh token that is used twice was stolen. End the whole grant, because
		 * either request could be the thief's. */
		if (!grant_set_mark(t, old, MARK_ENDED))
			return REFRESH_LATER;
		return REFRESH_INVALID;
	}
	if (scope && !scope_is_subset(scope, granted))
		return REFRESH_SCOPE;
	if (!grant_set_mark(t, old, serial))
		return REFRESH_LATER;
	grant = json_dup(t->arena, old);
	json_set_int(t->arena, grant, "serial", serial + 1);
	return issue(t, grant, scope ? scope : granted, life_s, ret) ? REFRESH_OK : REFRESH_LATER;
}

bool rest_token_read(struct txn *t, const char *text, struct caller *ret)
{
	const struct json *token = seal_open(t, SEAL_REST_TOKEN, text);
	int64_t used_serial;

	if (!token || !grant_get_mark(t, token, &used_serial) || used_serial == MARK_ENDED)
		return false;
	*ret = (struct caller){ .user = json_get_str(token, "user"),
		.groups = json_texts(t->arena, json_get(token, "groups")),
		.role = (enum role)(ROLE_BASE + json_get_int(token, "role", 0)),
		.account = json_get(token, "account"),
		.password_mac = json_get_str(token, "password"),
		.scope = json_get_str(token, "scope") };
	return true;
}

enum rest_revocation rest_revoke(struct txn *t, const char *client, const char *token)
{
	const struct json *grant = seal_open(t, SEAL_REFRESH_TOKEN, token);

	grant = grant ? grant : seal_open(t, SEAL_REST_TOKEN, token);
	if (t->incomplete)
		return REVOKE_LATER;
	if (!grant)
		return REVOKE_UNKNOWN;
	if (!str_eq(json_get_str(grant, "client"), client))
		return REVOKE_NOT_CLIENTS;
	return grant_set_mark(t, grant, MARK_ENDED) ? REVOKE_DONE : REVOKE_LATER;
}
