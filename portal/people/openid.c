#include "portal/people/openid.h"

#include <string.h>

#include "gateway/core/auth/jwt/claims.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/auth/jwt/token.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"
#include "portal/people/page.h"
#include "portal/people/provider.h"

enum {
	METADATA_AGE_S = 300,
	SKEW_S = 60,
	MAX_FORM = 16 * 1024,
	BAD_GATEWAY = 502,
};

/* ---- requests ---- */

/* Sends a request to the provider. Returns NULL while the response is pending, or after setting an
 * error page if the provider is unreachable. */
static const struct txn_fetch *provider_fetch(
	struct txn *t, const struct provider *p, struct txn_fetch f)
{
	const struct txn_fetch *r;

	f.ca = p->ca;
	f.plain_http = str_starts(p->issuer, "http://");
	r = txn_fetch(t, f);
	if (r && r->status == 0) {
		page_refuse(t, BAD_GATEWAY, "The OpenID provider is unreachable. %s", r->body);
		return NULL;
	}
	return r;
}

static const struct json *object_of(struct txn *t, const struct txn_fetch *r)
{
	struct err ignored;
	const struct json *v = json_parse(t->arena, r->body, r->body_n, &ignored);

	return json_is_object(v) ? v : NULL;
}

/* Fetches a JSON object. Any other response means a misconfiguration, and sets an error page. */
static const struct json *provider_fetch_object(
	struct txn *t, const struct provider *p, struct txn_fetch f)
{
	const struct txn_fetch *r = provider_fetch(t, p, f);
	const struct json *v = r && r->status == 200 ? object_of(t, r) : NULL;

	if (r && !v)
		page_refuse(t, BAD_GATEWAY,
			"%s answered with status %d, expected 200 and a JSON object.", f.url,
			r->status);
	return v;
}

/* ---- the provider ---- */

const struct json *openid_metadata(struct txn *t, const struct provider *p)
{
	static const char *const needed[] = { "authorization_endpoint", "token_endpoint",
		"jwks_uri" };
	size_t n = strlen(p->issuer);
	const struct json *m;

	if (n > 0 && p->issuer[n - 1] == '/')
		n--;
	m = provider_fetch_object(t, p,
		(struct txn_fetch){
			.url = arena_printf(t->arena, "%.*s/.well-known/openid-configuration",
				(int)n, p->issuer),
			.max_age_s = METADATA_AGE_S });
	if (!m)
		return NULL;
	if (!str_eq(json_get_str(m, "issuer"), p->issuer)) {
		page_refuse(t, BAD_GATEWAY,
			"ConfigMap " PROVIDER_SETTINGS
			" has issuer \"%s\", but the provider's issuer is \"%s\": use exactly that value.",
			p->issuer, json_get_str(m, "issuer") ? json_get_str(m, "issuer") : "");
		return NULL;
	}
	for (size_t i = 0; i < ARRAY_LEN(needed); i++)
		if (!json_get_str(m, needed[i])) {
			page_refuse(
				t, BAD_GATEWAY, "The OpenID provider publishes no %s.", needed[i]);
			return NULL;
		}
	return m;
}

/* ---- the code ---- */

static void add_field(struct str *form, const char *name, const char *value)
{
	str_addf(form, "%s%s=", form->len > 0 ? "&" : "", name);
	percent_add_component(form, value);
}

static const char *encoded(struct arena *a, const char *text)
{
	struct str s;

	str_init(&s, a, MAX_FORM);
	percent_add_component(&s, text);
	return s.ptr;
}

/* Returns the client's Basic credentials, with both parts form-encoded (RFC 6749, 2.3.1). */
static const char *basic_credentials(struct arena *a, const char *id, const char *secret)
{
	const char *pair = arena_printf(a, "%s:%s", encoded(a, id), encoded(a, secret));

	return arena_printf(a, "Basic %s", base64_encode(a, pair, strlen(pair)));
}

/* Returns whether the provider needs client_secret_post instead of the default, client_secret_basic
 * (Discovery 1.0, 3). */
static bool wants_secret_in_form(const struct json *metadata)
{
	const struct json *methods = json_get(metadata, "token_endpoint_auth_methods_supported");
	bool post = false;

	json_foreach (m, methods) {
		if (str_eq(json_str(m), "client_secret_basic"))
			return false;
		post = post || str_eq(json_str(m), "client_secret_post");
	}
	return post;
}

/* Builds the token request. The secret is NULL for a public client. */
static struct txn_fetch token_request(struct txn *t, const struct provider *p, const char *secret,
	const struct json *metadata, const struct openid_code *c)
{
	struct txn_fetch f = { .url = json_get_str(metadata, "token_endpoint") };
	struct str form;

	str_init(&form, t->arena, MAX_FORM);
	add_field(&form, "grant_type", "authorization_code");
	add_field(&form, "code", c->code);
	add_field(&form, "redirect_uri", c->redirect_uri);
	add_field(&form, "code_verifier", c->verifier);
	if (secret && !wants_secret_in_form(metadata))
		f.authorization = basic_credentials(t->arena, p->client_id, secret);
	else
		add_field(&form, "client_id", p->client_id);
	if (secret && !f.authorization)
		add_field(&form, "client_secret", secret);
	f.form = form.ptr;
	return f;
}

/* Exchanges the code for tokens, and returns the token response. */
static const struct json *redeem(struct txn *t, const struct provider *p,
	const struct json *metadata, const struct openid_code *c)
{
	const struct txn_fetch *r;
	const struct json *v;
	const char *secret;
	const char *why;

	if (!provider_secret(t, &secret))
		return NULL;
	r = provider_fetch(t, p, token_request(t, p, secret, metadata, c));
	if (!r)
		return NULL;
	v = object_of(t, r);
	if (r->status == 200 && json_get_str(v, "id_token"))
		return v;
	why = json_get_str(v, "error");
	if (str_eq(why, "invalid_grant"))
		page_refuse(t, 400, "This sign-in was already used or has expired. Sign in again.");
	else
		page_refuse(t, BAD_GATEWAY,
			"The OpenID provider returned no ID token (status %d, %s). Check clientId in "
			"ConfigMap " PROVIDER_SETTINGS
			" and clientSecret in the Secret of that name.",
			r->status, why ? why : "no error named");
	return NULL;
}

/* ---- the ID token ---- */

/* Verifies that the provider issued the ID token for this client and this sign-in. Returns NULL on
 * success, and otherwise the name of the failed check. */
static const char *verify(struct txn *t, const struct provider *p, const struct jwk_set *keys,
	const char *token, const char *nonce, const struct json **ret)
{
	const struct contract_issuer issuer = { .issuer = p->issuer, .audience = p->client_id };
	const struct span sent = { token, strlen(token) };
	struct token_parts parts;
	/* The gateway's table `refusals` names each failure, and has no reason for a success. */
	const char *why = refusals[token_read(t->arena, sent, &parts)].reason;
	const char *authorized_party;

	if (why)
		return why;
	if (!jwk_set_signer(keys, &parts))
		return "signature";
	if (!parts.token.has_exp)
		return "exp";
	why = refusals[token_claims(&parts.token, &issuer, SKEW_S, t->now_s)].reason;
	if (why)
		return why;
	*ret = token_payload(t->arena, sent);
	authorized_party = json_get_str(*ret, "azp");
	if (authorized_party && !str_eq(authorized_party, p->client_id))
		return "azp";
	if (!str_eq(json_get_str(*ret, "nonce"), nonce))
		return "nonce";
	return str_empty(parts.token.subject) ? "sub" : NULL;
}

static const struct json *verified_claims(struct txn *t, const struct provider *p,
	const struct json *metadata, const char *token, const char *nonce)
{
	static const char *const headers[] = { JWKS_ACCEPT, NULL };
	const struct txn_fetch *r = provider_fetch(t, p,
		(struct txn_fetch){
			.url = json_get_str(metadata, "jwks_uri"), .headers = headers });
	const struct json *claims = NULL;
	struct jwk_set keys;
	const char *why;
	struct err err;

	if (!r)
		return NULL;
	if (!jwks_read(t->arena, r->body, r->body_n, &keys, &err)) {
		page_refuse(t, BAD_GATEWAY, "The OpenID provider publishes no keys: %s", err.msg);
		return NULL;
	}
	why = verify(t, p, &keys, token, nonce, &claims);
	if (why) {
		page_refuse(t, BAD_GATEWAY, "The OpenID provider's ID token is not valid: %s", why);
		return NULL;
	}
	return claims;
}

const struct json *openid_claim(struct txn *t UNUSED, const struct json *claims, const char *name)
{
	return claim_find(claims, name, NULL);
}

bool openid_claim_has(struct txn *t, const struct json *claims, const char *name, const char *value)
{
	const struct json *claim = openid_claim(t, claims, name);

	/* A single value that is not a string, such as true, is compared as JSON text. */
	if (!json_is_array(claim))
		return claim &&
		       str_eq(json_is_str(claim) ? json_str(claim) : json_text(t->arena, claim),
			       value);
	json_foreach (v, claim)
		if (str_eq(json_str(v), value))
			return true;
	return false;
}

/* Returns whether the ID token has every claim that the portal needs, so that no userinfo request
 * is necessary. */
static bool claims_are_complete(struct txn *t, const struct provider *p, const struct json *claims)
{
	vec_foreach (const struct required_claim *, c, &p->required_claims)
		if (!openid_claim(t, claims, c->name))
			return false;
	if (str_eq(p->user_claim, "email") && !json_get(claims, "email_verified"))
		return false;
	return openid_claim(t, claims, p->groups_claim) && openid_claim(t, claims, p->user_claim);
}

/* Adds the claims of the userinfo endpoint, because some providers keep the ID token short. */
static const struct json *with_userinfo(struct txn *t, const struct provider *p, const char *url,
	const char *token, const struct json *claims)
{
	struct json *all = json_dup(t->arena, claims);
	const struct json *more = provider_fetch_object(t, p,
		(struct txn_fetch){
			.url = url, .authorization = arena_printf(t->arena, "Bearer %s", token) });

	if (!more)
		return NULL;
	/* The subjects must match, or the claims may be somebody else's (Core 1.0, 5.3.2). */
	if (!str_eq(json_get_str(more, "sub"), json_get_str(claims, "sub"))) {
		page_refuse(t, BAD_GATEWAY,
			"The OpenID provider's userinfo and ID token have different subjects (sub).");
		return NULL;
	}
	json_foreach (v, more)
		if (!json_get(claims, json_key(v)))
			json_set(t->arena, all, json_key(v), json_dup(t->arena, v));
	/* The email_verified of userinfo applies only to the address in userinfo. */
	if (!json_get(claims, "email_verified") &&
		!str_eq(json_get_str(all, "email"), json_get_str(more, "email")))
		json_remove(all, "email_verified");
	return all;
}

const struct json *openid_claims(struct txn *t, const struct provider *p,
	const struct openid_code *c, const char **ret_id_token)
{
	const struct json *metadata = openid_metadata(t, p);
	const struct json *tokens = metadata ? redeem(t, p, metadata, c) : NULL;
	const struct json *claims =
		tokens ? verified_claims(t, p, metadata, json_get_str(tokens, "id_token"), c->nonce)
		       : NULL;
	const char *token = json_get_str(tokens, "access_token");
	const char *url = json_get_str(metadata, "userinfo_endpoint");

	*ret_id_token = json_get_str(tokens, "id_token");
	if (!claims || !token || !url || claims_are_complete(t, p, claims))
		return claims;
	return with_userinfo(t, p, url, token, claims);
}
