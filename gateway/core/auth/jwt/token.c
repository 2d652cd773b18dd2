#include "gateway/core/auth/jwt/token.h"

#include "gateway/core/auth/jwt/signature.h"
#include "gateway/core/contract/required_claim.h"
#include "lib/api/caller/admission.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct token token_empty(void)
{
	return (struct token){ .id = "",
		.client = "",
		.issuer = "",
		.backend_jwt = "",
		.subject = "",
		.application = "",
		.application_id = "",
		.application_tier = "",
		.api_tier = "",
		.plan = "",
		.scope = "",
		.ignored_roles = "" };
}

/* ---- reading ---- */

static struct json *json_part(struct arena *a, struct span part)
{
	struct err ignored;
	size_t n = 0;
	char *text = part.n > 0 ? base64url_decode(a, part.at, part.n, &n) : NULL;
	struct json *v = text && utf8_ok(text, n) ? json_parse_exact(a, text, n, &ignored) : NULL;

	return json_is_object(v) ? v : NULL;
}

static bool cut_in_three(struct span sent, struct span part[3])
{
	for (size_t i = 0; i < 3; i++) {
		const char *dot = sent.n > 0 ? memchr(sent.at, '.', sent.n) : NULL;
		size_t n = dot ? (size_t)(dot - sent.at) : sent.n;

		if (n == 0 || !dot != (i == 2))
			return false;
		part[i] = (struct span){ sent.at, n };
		sent.at += n + (i < 2);
		sent.n -= n + (i < 2);
	}
	return true;
}

static bool type_is_refresh(const struct json *object, const char *name)
{
	return span_starts_nocase(span_of(json_get_str(object, name)), "refresh");
}

static enum refusal_id read_header(
	const struct json *header, bool accepts_mac, struct token_parts *p)
{
	const char *alg = json_get_str(header, "alg");

	p->token.mac = accepts_mac ? mac_alg_parse(alg) : MAC_NONE;
	p->alg = p->token.mac ? 0 : signature_alg_parse(alg);
	if (!p->alg && !p->token.mac)
		return REFUSAL_ALGORITHM;
	p->kid = json_get_str(header, "kid");
	p->token.is_refresh_token = type_is_refresh(header, "typ");
	/* "crit" names extensions that a verifier must understand; we know none. */
	return json_get(header, "crit") ? REFUSAL_CRITICAL_HEADER : REFUSAL_NONE;
}

bool token_read_time(const struct json *claims, const char *name, bool *ret_has, int64_t *ret)
{
	const struct json *v = json_get(claims, name);
	double seconds = 0;

	*ret_has = v != NULL;
	if (!json_num(v, &seconds) || seconds < -0x1p53 || seconds > 0x1p53)
		return !v;
	*ret = (int64_t)seconds;
	return true;
}

static const char *or_empty(const char *text)
{
	return text ? text : "";
}

static void add_text(struct str *s, const char *text)
{
	str_addn(s, text, strlen(text) + 1);
}

struct texts token_audience(struct arena *a, const struct json *aud)
{
	struct str s;

	str_init(&s, a, TOKEN_MAX_BYTES);
	if (json_is_str(aud))
		add_text(&s, json_str(aud));
	else if (json_is_array(aud))
		json_foreach (v, aud)
			if (json_is_str(v))
				add_text(&s, json_str(v));
	return (struct texts){ s.ptr, s.len };
}

static void words_add(struct str *s, const char *words)
{
	if (s->len > 0)
		str_add(s, " ");
	str_add(s, words);
}

static void claim_words_add(struct str *s, const struct json *claim)
{
	if (json_is_str(claim))
		words_add(s, json_str(claim));
	json_foreach (v, json_is_array(claim) ? claim : NULL)
		if (!str_empty(json_str(v)) && !strchr(json_str(v), ' '))
			words_add(s, json_str(v));
}

void token_read_scopes(struct arena *a, const struct json *claims, struct token *t)
{
	const struct json *scope = json_get(claims, "scope");
	struct str scopes, ignored;

	str_init(&scopes, a, (size_t)4 * TOKEN_MAX_BYTES);
	str_init(&ignored, a, TOKEN_MAX_BYTES);
	claim_words_add(&scopes, scope);
	claim_words_add(&scopes, json_get(claims, "scp"));
	claim_words_add(
		scope && !json_is_null(scope) ? &ignored : &scopes, json_get(claims, "roles"));
	t->scope = scopes.ptr;
	t->ignored_roles = ignored.ptr;
}

struct texts token_subscribed(struct arena *a, const struct json *apis)
{
	struct str s;

	str_init(&s, a, TOKEN_MAX_BYTES);
	if (json_is_array(apis)) {
		json_foreach (v, apis) {
			const char *name = json_get_str(v, "name");
			const char *version = json_get_str(v, "version");

			if (name && version) {
				add_text(&s, name);
				add_text(&s, version);
				add_text(&s, or_empty(json_get_str(v, "subscriptionTier")));
				add_text(&s, or_empty(json_get_str(v, "gateway")));
			}
		}
	}
	return (struct texts){ s.ptr, s.len };
}

/* OpenID Connect, RFC 9068, Okta, and version 1 of Entra ID. */
static const char *client_id_read(const struct json *claims)
{
	static const char *const names[] = { "azp", "client_id", "cid", "appid" };

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (!str_empty(json_get_str(claims, names[i])))
			return json_get_str(claims, names[i]);
	return "";
}

void token_read_application(
	struct arena *a, const struct json *claims, const struct json *application, struct token *t)
{
	const char *name = json_get_str(application, "name");
	const char *id = or_empty(json_id(a, json_get(application, "id")));

	t->has_application = *id != '\0';
	t->application_id = t->has_application ? id : client_id_read(claims);
	t->application = str_empty(name) ? t->application_id : name;
	t->application_tier = or_empty(json_get_str(application, "tier"));
}

const char *token_backend_jwt(const char *text)
{
	for (const char *p = or_empty(text); *p; p++)
		if (*p <= ' ' || *p >= 0x7f)
			return "";
	return or_empty(text);
}

/* Cognito marks its ID tokens. Other issuers only add claims of OpenID Connect, but some put the
 * nonce into access tokens, too. */
static bool claims_resemble_id_token(const struct json *claims)
{
	return str_eq(json_get_str(claims, "token_use"), "id") || json_get(claims, "at_hash") ||
	       (json_get(claims, "nonce") && !json_get(claims, "scope") &&
		       !json_get(claims, "scp"));
}

void token_read_purpose(const struct json *claims, struct token *t)
{
	static const char *const names[] = { "token_type", "tokenType", "token_use", "type",
		"typ" };
	const char *type = json_get_str(claims, "typ");
	const struct json *cnf = json_get(claims, "cnf");

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		t->is_refresh_token |= type_is_refresh(claims, names[i]);
	/* Keycloak's offline tokens are refresh tokens that outlive the session. */
	t->is_refresh_token |= str_eq(type, "Offline");
	t->has_id_type = str_eq(type, "ID") || str_eq(type, "Logout");
	t->resembles_id_token = t->has_id_type || claims_resemble_id_token(claims);
	if (!cnf || json_is_null(cnf) || (json_is_object(cnf) && !json_first(cnf)))
		return;
	t->binding = json_len(cnf) == 1 ? or_empty(json_get_str(cnf, "x5t#S256")) : "";
}

static enum refusal_id read_claims(struct arena *a, const struct json *claims, struct token *t)
{
	const char *issuer = json_get_str(claims, "iss");

	if (!issuer && !t->mac)
		return REFUSAL_NO_ISSUER;
	t->issuer = or_empty(issuer);
	if (!token_read_time(claims, "exp", &t->has_exp, &t->exp) ||
		!token_read_time(claims, "nbf", &t->has_nbf, &t->nbf))
		return REFUSAL_TIME_NOT_A_NUMBER;
	t->payload = claims;
	t->audience = token_audience(a, json_get(claims, "aud"));
	t->backend_jwt = token_backend_jwt(json_get_str(claims, "backendJwt"));
	t->id = or_empty(json_get_str(claims, "jti"));
	t->client = "";
	t->subject = or_empty(json_id(a, json_get(claims, "sub")));
	token_read_application(a, claims, json_get(claims, "application"), t);
	token_read_scopes(a, claims, t);
	t->subscribed = token_subscribed(a, json_get(claims, "subscribedAPIs"));
	t->sandbox = str_eq(json_get_str(claims, "keytype"), "SANDBOX");
	t->has_anon_role = str_eq(json_get_str(claims, "role"), "anon");
	token_read_purpose(claims, t);
	return REFUSAL_NONE;
}

static enum refusal_id parts_read(
	struct arena *a, struct span sent, bool accepts_mac, struct token_parts *ret)
{
	struct token_parts p = { 0 };
	const struct json *header;
	const struct json *claims;
	struct span part[3];
	enum refusal_id why;

	if (sent.n > TOKEN_MAX_BYTES)
		return REFUSAL_TOKEN_TOO_LONG;
	if (!cut_in_three(sent, part))
		return REFUSAL_NOT_THREE_PARTS;
	p.signed_bytes = (struct span){ sent.at, (size_t)(part[2].at - sent.at) - 1 };
	p.signature.at = base64url_decode(a, part[2].at, part[2].n, &p.signature.n);
	header = json_part(a, part[0]);
	claims = json_part(a, part[1]);
	if (!p.signature.at || !header || !claims)
		return REFUSAL_MALFORMED_TOKEN;
	why = read_header(header, accepts_mac, &p);
	if (!why)
		why = read_claims(a, claims, &p.token);
	if (!why)
		*ret = p;
	return why;
}

enum refusal_id token_read(struct arena *a, struct span sent, struct token_parts *ret)
{
	return parts_read(a, sent, false, ret);
}

enum refusal_id token_read_any(struct arena *a, struct span sent, struct token_parts *ret)
{
	return parts_read(a, sent, true, ret);
}

const struct json *token_payload(struct arena *a, struct span verified)
{
	struct span part[3];

	return cut_in_three(verified, part) ? json_part(a, part[1]) : NULL;
}

struct span token_payload_text(struct arena *a, struct span verified)
{
	struct span part[3];
	struct span text = span_of("");

	if (cut_in_three(verified, part))
		text.at = base64url_decode(a, part[1].at, part[1].n, &text.n);
	return text;
}

const struct json *verdict_claims(struct arena *a, const struct verdict *v)
{
	struct err ignored;

	if (v->consumer.n > 0)
		return json_parse_exact(a, v->consumer.at, v->consumer.n, &ignored);
	return token_payload(a, v->token);
}

/* ---- verifying ---- */

bool token_signed_by(const struct token_parts *p, const struct contract_key *k)
{
	return signature_ok(k->verifies, p->alg, p->signed_bytes, p->signature);
}

bool texts_have(struct texts list, const char *text)
{
	for (const char *p = list.at; p < list.at + list.bytes; p += strlen(p) + 1)
		if (strcmp(p, text) == 0)
			return true;
	return false;
}

bool token_has_audience(const struct token *t, const char *audience)
{
	return str_eq(audience, SECURITY_ANY_AUDIENCE) || texts_have(t->audience, audience);
}

bool token_has_default_audience(const struct token *t)
{
	return t->audience.bytes <= sizeof("") ||
	       texts_have(t->audience, SECURITY_GATEWAY_AUDIENCE);
}

/* A shared key belongs to one application, so any claim suffices beside it. */
static bool issuer_selects_application(const struct contract_issuer *s)
{
	for (size_t i = 0; i < s->claims.n; i++)
		if (s->shared_key || claim_replaces_audience(s->claims.at[i].name))
			return true;
	return s->validate_subscription;
}

bool issuer_accepts_audience(const struct contract_issuer *s, const struct token *t)
{
	if (s->audience)
		return token_has_audience(t, s->audience);
	return token_has_default_audience(t) || issuer_selects_application(s);
}

bool issuer_lacks_owner(const struct contract_issuer *s)
{
	const struct public_issuer *issuer = public_issuer_find(s->issuer, s->audience);

	for (size_t i = 0; issuer && i < s->claims.n; i++)
		if (public_issuer_has_owner_claim(issuer, s->claims.at[i].name))
			return false;
	return issuer != NULL;
}

enum refusal_id token_claims(
	const struct token *t, const struct contract_issuer *s, int64_t skew_s, int64_t now_s)
{
	if (!s->ignores_iss && strcmp(t->issuer, s->issuer) != 0)
		return REFUSAL_ISSUER;
	if (!issuer_accepts_audience(s, t))
		return REFUSAL_AUDIENCE;
	if (t->has_exp && t->exp + skew_s <= now_s)
		return REFUSAL_TOKEN_EXPIRED;
	if (t->has_nbf && t->nbf - skew_s > now_s)
		return REFUSAL_TOKEN_NOT_YET_VALID;
	return REFUSAL_NONE;
}

bool key_is_current(const struct contract_key *k, int64_t now_s)
{
	if (k->not_before == 0 && k->not_after == 0)
		return true;
	return k->not_before <= now_s && now_s <= k->not_after;
}

bool words_have_any(const char *words, const char *const *wanted, size_t n)
{
	for (const char *p = words; *p; p += *p == ' ') {
		size_t len = strcspn(p, " ");

		for (size_t i = 0; len > 0 && i < n; i++)
			if (strlen(wanted[i]) == len && memcmp(wanted[i], p, len) == 0)
				return true;
		p += len;
	}
	return false;
}

bool token_has_scope(const struct token *t, const char *const *scopes, size_t n)
{
	return words_have_any(t->scope, scopes, n);
}

bool subscription_is_for(const char *gateway, const char *object)
{
	return str_empty(gateway) || str_empty(object) || strcmp(gateway, object) == 0;
}

static const char *texts_next(struct texts *rest)
{
	const char *text = rest->at;
	const size_t n = strnlen(text, rest->bytes) + 1;

	if (n > rest->bytes)
		return NULL;
	rest->at += n;
	rest->bytes -= n;
	return text;
}

bool token_subscription_next(struct texts *rest, const char *object, struct token_subscription *ret)
{
	while (rest->bytes > 0) {
		const char *gateway;

		ret->title = texts_next(rest);
		ret->version = texts_next(rest);
		ret->tier = texts_next(rest);
		gateway = texts_next(rest);
		if (!gateway) /* the list was too long, and is cut off here */
			return false;
		ret->names_gateway = *gateway != '\0';
		if (subscription_is_for(gateway, object))
			return true;
	}
	return false;
}

struct token_subscription token_subscription_find(
	const struct token *t, const char *name, const char *version, const char *object)
{
	struct token_subscription found = { 0 };
	struct texts rest = t->subscribed;
	struct token_subscription s;

	while (!found.names_gateway && token_subscription_next(&rest, object, &s))
		if ((!found.tier || s.names_gateway) && strcmp(s.title, name) == 0 &&
			strcmp(s.version, version) == 0)
			found = s;
	return found;
}

bool token_is_subscribed(
	const struct token *t, const char *name, const char *version, const char *object)
{
	return token_subscription_find(t, name, version, object).tier != NULL;
}
