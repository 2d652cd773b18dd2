/* An OpenID provider in memory, and a browser that signs in at it. */
#ifndef TESTS_UNIT_PORTAL_PEOPLE_PROVIDER_H
#define TESTS_UNIT_PORTAL_PEOPLE_PROVIDER_H

#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/route.h"
#include "portal/keys/keygen.h"
#include "portal/keys/signing.h"
#include "portal/people/people.h"
#include "portal/people/session.h"
#include "portal/people/sign_in.h"
#include "tests/unit/portal/people/scene.h"

#define ISSUER "https://id.example/realms/shop"

static const struct route_table *const tables[] = { &people_routes };
static const struct router router = { tables, 1, people_identify };

/* ---- the provider ---- */

static struct {
	struct signing_key key;
	struct signing_key published; /* the same, unless a test changes it */
	const char *nonce;	      /* of the authorization request */
	const char *challenge;
	const char *claims;   /* besides the usual ones, or instead of them */
	const char *userinfo; /* NULL: none */
	const char *issuer;   /* in its metadata */
	bool away;
	int codes; /* redeemed */
} provider;

static inline struct signing_key new_key(struct arena *a)
{
	const char *pem = keygen_rsa(a, 1797000000);
	struct signing_key k;

	assert_true(signing_key_read(a, pem, strlen(pem), &k));
	return k;
}

static inline const char *id_token(struct arena *a)
{
	struct json *claims = json_format(a,
		"{'iss':'" ISSUER
		"','sub':'4711','aud':'portal','azp':'portal','exp':%l,'nonce':%s,"
		"'preferred_username':'ann','groups':['/sales','/api-makers']}",
		(int64_t)4000000000, provider.nonce);

	if (provider.claims)
		json_foreach (v, json_format(a, provider.claims))
			json_set(a, claims, json_key(v), json_is_null(v) ? NULL : json_dup(a, v));
	return signing_token(a, &provider.key, claims);
}

static inline const char *field(struct arena *a, const char *form, const char *name)
{
	const char *at = strstr(form, arena_printf(a, "%s=", name));

	assert_non_null(at);
	at += strlen(name) + 1;
	return arena_dupn(a, at, strcspn(at, "&"));
}

static inline void respond(struct txn_fetch *f, const char *body)
{
	f->status = 200;
	f->body = body;
	f->body_n = strlen(body);
}

static inline void redeem(struct arena *a, struct txn_fetch *f)
{
	const char *verifier = field(a, f->form, "code_verifier");
	unsigned char sum[SHA256_BYTES];

	sha256(verifier, strlen(verifier), sum);
	assert_true(strlen(verifier) >= 43);
	assert_string_equal(base64url_encode(a, sum, sizeof(sum)), provider.challenge);
	assert_string_equal(
		field(a, f->form, "redirect_uri"), "https%3A%2F%2Fportal%2Fauth%2Fcallback");
	/* "portal:s%26c%20ret" */
	assert_string_equal(f->authorization, "Basic cG9ydGFsOnMlMjZjJTIwcmV0");
	if (provider.codes++ == 0) {
		respond(f, arena_printf(a, "{\"id_token\":\"%s\",\"access_token\":\"opaque\"}",
				   id_token(a)));
	} else {
		respond(f, "{\"error\":\"invalid_grant\"}");
		f->status = 400;
	}
}

static inline void fetch(void *self, struct arena *a, struct txn_fetch *f)
{
	(void)self;
	assert_string_equal(f->ca, "PEM");
	f->status = 0;
	f->body = "cannot be reached";
	if (provider.away)
		return;
	if (str_eq(f->url, ISSUER "/.well-known/openid-configuration"))
		respond(f,
			json_text(a,
				json_format(a,
					"{'issuer':%s,'authorization_endpoint':'https://id.example/auth?a=b',"
					"'token_endpoint':'https://id.example/token','jwks_uri':'https://id.example/keys',"
					"'prompt_values_supported':['login','create'],"
					"'userinfo_endpoint':'https://id.example/me',"
					"'end_session_endpoint':'https://id.example/end'}",
					provider.issuer)));
	else if (str_eq(f->url, "https://id.example/token"))
		redeem(a, f);
	else if (str_eq(f->url, "https://id.example/keys"))
		respond(f, json_text(a, json_format(a, "{'keys':[%j]}", provider.published.jwk)));
	else if (str_eq(f->url, "https://id.example/me") && provider.userinfo)
		respond(f, json_text(a, json_format(a, provider.userinfo)));
	else
		fail_msg("unexpected request: %s", f->url);
}

/* ---- the portal ---- */

static inline int begin(void **state)
{
	static struct arena *keys;
	static struct signing_key key;
	struct scene *s;

	(void)scene_begin(state);
	s = *state;
	s->router = &router;
	s->fetch = (struct fetch_ops){ .fetch = fetch };
	if (!keys) {
		keys = arena_new();
		key = new_key(keys);
	}
	memset(&provider, 0, sizeof(provider));
	provider.key = provider.published = key;
	provider.issuer = ISSUER;
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-people'},"
		"'data':{'issuer':'" ISSUER "','clientId':'portal','publishers':'/api-makers\\n',"
		"'defaultRole':'subscriber',"
		"'admins':'/api-admins\\n','hosts':'other.example:32001\\n','ca.crt':'PEM'}}");
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'portal-people'},"
		"'data':{'clientSecret':'cyZjIHJldA0K'}}");
	return 0;
}

static inline void header(struct scene *s, const char *name, const char *value)
{
	web_add(s->a, &s->request.headers, name, value);
}

static inline struct web_response get(
	struct scene *s, const char *path, const char *cookie, const char *host)
{
	s->request.method = "GET";
	s->request.path = path;
	s->request.headers = (struct vec){ .n = 0 };
	header(s, "Host", host);
	if (cookie)
		header(s, "Cookie", cookie);
	return scene_run(s, router_handle).response;
}

static inline const char *cookie_of(struct scene *s, const struct web_response *r)
{
	const char *set = web_get(&r->headers, "Set-Cookie");

	assert_non_null(set);
	return arena_dupn(s->a, set, strcspn(set, ";"));
}

static inline void set_query(struct scene *s, const char *name, const char *value)
{
	web_add(s->a, &s->request.query, name, value);
}

/* As far as the provider's page. Fills the query of the way back. */
static inline const char *go(struct scene *s, const char *to)
{
	struct web_response r;
	const char *url;

	s->request.query = (struct vec){ .n = 0 };
	set_query(s, "to", to);
	r = get(s, "/auth/login", NULL, "portal");
	assert_int_equal(r.status, 303);
	url = web_get(&r.headers, "Location");
	assert_true(str_starts(
		url, "https://id.example/auth?a=b&response_type=code&client_id=portal&"));
	assert_string_equal(field(s->a, url, "code_challenge_method"), "S256");
	provider.nonce = field(s->a, url, "nonce");
	provider.challenge = field(s->a, url, "code_challenge");
	s->request.query = (struct vec){ .n = 0 };
	set_query(s, "state", field(s->a, url, "state"));
	set_query(s, "code", "abc");
	return cookie_of(s, &r);
}

static inline struct web_response come_back(struct scene *s)
{
	const char *cookie = go(s, "/devportal");

	return get(s, "/auth/callback", cookie, "portal");
}

static inline const char *me(struct scene *s, const char *cookie)
{
	return get(s, "/auth/me", cookie, "portal").body;
}

/* entries: those of ConfigMap portal-people besides the provider's address, as "'key':'value'". */
static inline void configure(struct scene *s, const char *entries)
{
	memory_delete(&s->memory, KIND_CONFIG_MAP, "wso2", "portal-people");
	memory_put(&s->memory,
		arena_printf(s->a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2',"
			"'name':'portal-people'},'data':{'issuer':'" ISSUER
			"','clientId':'portal','ca.crt':'PEM',%s}}",
			entries));
}

static inline struct web_response sign_in_with(struct scene *s, const char *claims)
{
	provider.claims = claims;
	provider.codes = 0;
	return come_back(s);
}

#endif
