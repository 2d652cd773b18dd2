#include "gateway/core/auth/backend_jwt.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/auth/jwt/token_cache.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static struct json *words_json(struct arena *a, const struct contract_words *w)
{
	struct json *list = json_array(a);

	for (size_t i = 0; i < w->n; i++)
		json_add_str(a, list, w->at[i]);
	return list;
}

/* ---- key ---- */

struct assertions {
	const struct contract *contract;
	EVP_PKEY *key; /* NULL: none yet */
	char id[2 * SHA256_BYTES + 1];
	struct cache *made; /* by caller; an entry has backend_jwt and exp */
};

struct assertions *assertions_new(const struct contract *c, struct cache_budget *budget)
{
	struct assertions *s = calloc(1, sizeof(*s));

	if (!s)
		abort();
	s->contract = c;
	s->made = cache_new(c->token_cache_entries);
	cache_join(s->made, budget);
	return s;
}

void assertions_free(struct assertions *s)
{
	if (!s)
		return;
	cache_free(s->made);
	EVP_PKEY_free(s->key);
	free(s);
}

void assertions_retire(struct assertions *s)
{
	cache_disable(s->made);
}

static int no_password(char *buf, int size, int rw, void *arg)
{
	(void)buf;
	(void)size;
	(void)rw;
	(void)arg;
	return -1;
}

static EVP_PKEY *read_key(const char *pem, size_t n)
{
	BIO *in = BIO_new_mem_buf(pem, (int)n);
	EVP_PKEY *key = in ? PEM_read_bio_PrivateKey(in, NULL, no_password, NULL) : NULL;

	BIO_free(in);
	ERR_clear_error();
	return key;
}

/* SHA-256 of the public key's DER, as contract_key.id. */
static bool name_key(EVP_PKEY *key, char *ret)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	unsigned char *der = NULL;
	int n = i2d_PUBKEY(key, &der);

	if (n <= 0)
		return false;
	memcpy(ret, sha256_hex(tmp, der, (size_t)n), (size_t)2 * SHA256_BYTES);
	OPENSSL_free(der);
	return true;
}

static EVP_PKEY *signing_key_read(const char *pem, size_t n, char *ret_id, struct err *err)
{
	EVP_PKEY *key = n <= ASSERTION_MAX_KEY_BYTES ? read_key(pem, n) : NULL;

	if (key && EVP_PKEY_is_a(key, "RSA") && EVP_PKEY_get_bits(key) >= CONTRACT_MIN_RSA_BITS &&
		name_key(key, ret_id))
		return key;
	if (key)
		err_set(err, ERR_INVALID, "expected an RSA key of %d bits or more",
			CONTRACT_MIN_RSA_BITS);
	else
		err_set(err, ERR_INVALID, "expected an unencrypted PEM private key");
	EVP_PKEY_free(key);
	return NULL;
}

bool assertion_key_check(const char *pem, size_t n, struct err *err)
{
	char id[2 * SHA256_BYTES];
	EVP_PKEY *key = signing_key_read(pem, n, id, err);
	const bool is_usable = key != NULL;

	EVP_PKEY_free(key);
	return is_usable;
}

bool assertions_take_key(struct assertions *s, const char *pem, size_t n, struct err *err)
{
	EVP_PKEY *key = signing_key_read(pem, n, s->id, err);

	if (!key)
		return false;
	EVP_PKEY_free(s->key);
	s->key = key;
	cache_clear(s->made);
	return true;
}

/* ---- claims ---- */

struct claims {
	struct arena *a;
	const struct contract_assertion *settings;
	struct json *to;
};

static const char *text_of(struct arena *a, struct span s)
{
	return s.n > 0 ? arena_dupn(a, s.at, s.n) : NULL;
}

/* Under the dialect: "http://wso2.org/claims/enduser". */
static void say(struct claims *c, const char *name, const char *text)
{
	if (!str_empty(text))
		json_set_str(
			c->a, c->to, arena_printf(c->a, "%s/%s", c->settings->dialect, name), text);
}

static void say_application(struct claims *c, const struct json *application, const char *otherwise)
{
	const char *name = json_get_str(application, "name");

	say(c, "applicationid", json_id(c->a, json_get(application, "id")));
	say(c, "applicationUUId", json_get_str(application, "uuid"));
	say(c, "subscriber", json_get_str(application, "owner"));
	say(c, "applicationname", str_empty(name) ? otherwise : name);
	say(c, "applicationtier", json_get_str(application, "tier"));
}

static void say_subscription(struct claims *c, const struct json *subscribed,
	const struct verdict *v, const char *object)
{
	const char *title = v->subscribed_title ? v->subscribed_title : v->api->title;
	const char *version = v->subscribed_title ? v->subscribed_version : v->api->version;

	json_foreach (entry, subscribed) {
		if (!str_eq(json_get_str(entry, "name"), title) ||
			!str_eq(json_get_str(entry, "version"), version) ||
			!subscription_is_for(json_get_str(entry, "gateway"), object))
			continue;
		say(c, "tier", json_get_str(entry, "subscriptionTier"));
		say(c, "enduserTenantDomain", json_get_str(entry, "subscriberTenantDomain"));
		return;
	}
}

static bool is_restricted(const struct contract_assertion *s, const char *name)
{
	static const char *const always[] = { "iss", "sub", "aud", "exp", "nbf", "iat", "jti",
		"application", "tierInfo", "subscribedAPIs", "keytype", "backendJwt" };

	for (size_t i = 0; i < ARRAY_LEN(always); i++)
		if (str_eq(always[i], name))
			return true;
	for (size_t i = 0; i < s->restricted.n; i++)
		if (str_eq(s->restricted.at[i], name))
			return true;
	return false;
}

/* The caller's own claims never take the place of ours. */
static void repeat(struct claims *c, const struct json *payload)
{
	json_foreach (v, payload)
		if (!is_restricted(c->settings, json_key(v)) && !json_get(c->to, json_key(v)))
			json_append(c->a, c->to, json_key(v), json_dup(c->a, v));
}

static void say_standard(struct claims *c, const struct verdict *v, int64_t now_s, const char *id)
{
	const struct contract_words *audience = &c->settings->audience;

	json_set_str(c->a, c->to, "iss", c->settings->issuer);
	json_set_str(c->a, c->to, "sub", text_of(c->a, v->subject));
	if (audience->n == 1)
		json_set_str(c->a, c->to, "aud", audience->at[0]);
	else if (audience->n > 1)
		json_set(c->a, c->to, "aud", words_json(c->a, audience));
	json_set_int(c->a, c->to, "iat", now_s);
	json_set_int(c->a, c->to, "exp", now_s + c->settings->lifetime_s);
	json_set_str(c->a, c->to, "jti", id);
}

static const char *claims_text(struct arena *a, const struct contract *contract,
	const struct verdict *v, int64_t now_s, const char *id)
{
	struct claims c = { a, contract->assertion, json_object(a) };
	const struct json *payload = verdict_claims(a, v);

	say_standard(&c, v, now_s, id);
	say(&c, "enduser", text_of(a, v->subject));
	say_application(&c, json_get(payload, "application"), text_of(a, v->application));
	say(&c, "apiname", v->api->title);
	say(&c, "apicontext", *v->api->base_path ? v->api->base_path : "/");
	say(&c, "version", v->api->version);
	say_subscription(&c, json_get(payload, "subscribedAPIs"), v, contract->object);
	say(&c, "keytype", v->sandbox ? "SANDBOX" : "PRODUCTION");
	say(&c, "usertype", "Application_User");
	repeat(&c, payload);
	return json_text(a, c.to);
}

/* ---- signing ---- */

static const char *signature(struct arena *a, EVP_PKEY *key, const char *text)
{
	EVP_MD_CTX *digest = EVP_MD_CTX_new();
	unsigned char *bytes = NULL;
	size_t n = 0;
	bool ok = digest && EVP_DigestSignInit(digest, NULL, EVP_sha256(), NULL, key) == 1 &&
		  EVP_DigestSign(digest, NULL, &n, (const unsigned char *)text, strlen(text)) == 1;

	if (ok) {
		bytes = arena_alloc(a, n);
		ok = EVP_DigestSign(digest, bytes, &n, (const unsigned char *)text, strlen(text)) ==
		     1;
	}
	EVP_MD_CTX_free(digest);
	ERR_clear_error();
	return ok ? base64url_encode(a, bytes, n) : NULL;
}

static const char *make(struct assertions *s, struct arena *a, const struct verdict *v,
	int64_t now_s, const char *id)
{
	const char *header =
		arena_printf(a, "{\"alg\":\"RS256\",\"kid\":\"%s\",\"typ\":\"JWT\"}", s->id);
	const char *claims = claims_text(a, s->contract, v, now_s, id);
	const char *text = arena_printf(a, "%s.%s", base64url_encode(a, header, strlen(header)),
		base64url_encode(a, claims, strlen(claims)));
	const char *sum = signature(a, s->key, text);

	return sum ? arena_printf(a, "%s.%s", text, sum) : NULL;
}

bool assertion_for(struct assertions *s, struct arena *a, const struct verdict *v, int64_t now_s,
	struct span *ret)
{
	/* A key manager that is asked by SOAP names one application for both types of keys. */
	const struct span caller[] = { span_of(v->api->base_path), span_of(v->sandbox ? "s" : "p"),
		v->token.n > 0 ? v->token : v->consumer, v->subject, v->application };
	const struct cache_key key = cache_key_of(caller, ARRAY_LEN(caller));
	const struct token *known = cache_get(s->made, &key);
	struct token made = { .exp = now_s + s->contract->assertion->lifetime_s / 2 };

	if (known && now_s < known->exp) {
		*ret = span_of(arena_dup(a, known->backend_jwt));
		return true;
	}
	if (s->key)
		made.backend_jwt = make(s, a, v, now_s,
			arena_printf(a, "%.32s-%lld", sha256_hex(a, key.hash, sizeof(key.hash)),
				(long long)now_s));
	if (!made.backend_jwt)
		return false;
	cache_put(s->made, &key, &made);
	*ret = span_of(made.backend_jwt);
	return true;
}
