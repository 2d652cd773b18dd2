#include "gateway/core/auth/credentials.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/consumers.h"
#include "gateway/core/auth/jwt/shared_key.h"
#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/contract/field.h"
#include "lib/api/caller/admission.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct credentials *credentials_new(struct arena *a, const struct contract *c)
{
	struct credentials *to = arena_alloc(a, sizeof(*to));

	to->sets = arena_alloc(a, (c->n_schemes + c->n_issuers + 1) * sizeof(*to->sets));
	to->issuers = to->sets + c->n_schemes;
	return to;
}

/* ---- passwords ---- */

static bool read_digest(const char *text, size_t digits, struct user *u)
{
	for (size_t i = 0; i < digits; i += 2) {
		int high = hex_digit(text[i]);
		int low = high < 0 ? -1 : hex_digit(text[i + 1]);

		if (low < 0)
			return false;
		u->digest[i / 2] = (unsigned char)(high * 16 + low);
	}
	u->n = digits / 2;
	return true;
}

static bool read_password(const char *text, struct user *u)
{
	static const struct {
		const char *before;
		size_t digits;
		const char *after;
	} forms[] = {
		{ "", 40, "" },
		{ "@sha256:{", 64, "}" },
		{ "@sha384:{", 96, "}" },
		{ "@sha512:{", 128, "}" },
	};
	size_t n = strlen(text);

	for (size_t i = 0; i < ARRAY_LEN(forms); i++) {
		size_t before = strlen(forms[i].before);

		if (n == before + forms[i].digits + strlen(forms[i].after) &&
			str_starts(text, forms[i].before) && str_ends(text, forms[i].after))
			return read_digest(text + before, forms[i].digits, u);
	}
	return false;
}

/* ---- entries ---- */

/* "a,b" and ["a", "b"] → "a b" */
static bool read_scopes(struct loader *l, const struct json *v, const char **ret)
{
	const struct json *scopes = json_get(v, "scopes");
	const char *text = json_str(scopes);
	struct str words;

	if (scopes && !text && !json_is_array(scopes) && !json_is_null(scopes))
		return field_bad(l, "scopes", "\"read,write\" or [\"read\", \"write\"]");
	str_init(&words, l->a, CREDENTIALS_MAX_BYTES);
	str_add(&words, text ? text : "");
	json_foreach (scope, scopes) {
		if (!json_is_str(scope))
			return field_bad(l, "scopes", "a list of strings");
		str_addf(&words, "%s%s", words.len > 0 ? " " : "", json_str(scope));
	}
	for (char *c = words.ptr; *c; c++)
		if (*c == ',')
			*c = ' ';
	*ret = words.ptr;
	return true;
}

static bool read_user(struct loader *l, const struct json *v, struct user *u)
{
	static const char *const names[] = { "username", "password", "scopes" };
	const char *password = json_get_str(v, "password");

	if (!field_object(l, v, names, ARRAY_LEN(names)) || !field_text(l, v, "username", &u->name))
		return false;
	if (str_empty(u->name) || strchr(u->name, ':'))
		return field_bad(l, "username", "a name without \":\"");
	if (!password || !read_password(password, u))
		return field_bad(l, "password",
			"40 hex digits of SHA-1, or @sha256:{hex}, @sha384:{hex}, @sha512:{hex}");
	return read_scopes(l, v, &u->scopes);
}

/* ---- key managers ---- */

static void free_key(void *key)
{
	EVP_PKEY_free(key);
}

static bool read_key(struct loader *l, const struct json *v, struct evp_pkey_st **ret)
{
	const char *pem = json_get_str(v, "pem");
	BIO *in = pem ? BIO_new_mem_buf(pem, -1) : NULL;

	*ret = in ? PEM_read_bio_PUBKEY(in, NULL, NULL, NULL) : NULL;
	BIO_free(in);
	ERR_clear_error();
	if (!*ret)
		return field_bad(l, "pem", "a PEM public key");
	arena_defer(l->a, free_key, *ret);
	return true;
}

static bool read_key_manager(struct loader *l, const struct json *v, struct credential_set *set)
{
	static const char *const names[] = { "endpoint", "audience", "username", "password", "keys",
		"proxyVerifiesBinding" };
	size_t i = 0;

	if (!field_object(l, v, names, ARRAY_LEN(names)) ||
		!field_text(l, v, "username", &set->username) ||
		!field_text(l, v, "password", &set->password) ||
		!field_list(l, v, "keys", CREDENTIALS_MAX_KEYS, &set->n_keys))
		return false;
	set->endpoint = arena_dup(l->a, json_get_str(v, "endpoint"));
	if (!str_empty(json_get_str(v, "audience")))
		set->audience = arena_dup(l->a, json_get_str(v, "audience"));
	set->keys = arena_alloc(l->a, (set->n_keys + 1) * sizeof(struct evp_pkey_st *));
	json_foreach (key, json_get(v, "keys")) {
		if (!read_key(l, key, &set->keys[i]))
			return field_within(l->err, "keys", i);
		i++;
	}
	return true;
}

static bool read_one(struct loader *l, const struct json *root, struct credential_set *set)
{
	const struct json *entries = json_get(root, "entries");

	if (!json_is_array(entries) || json_len(entries) != 1)
		return field_bad(l, "entries", "one key manager");
	return read_key_manager(l, json_at(entries, 0), set) || field_within(l->err, "entries", 0);
}

const char *credentials_closure(
	const struct credentials *credentials, const struct contract *c, size_t scheme)
{
	const struct credential_set *set = credentials ? &credentials->sets[scheme] : NULL;
	const char *asked = c->schemes[scheme].endpoint;

	if (!set)
		return NULL;
	/* The file marks an introspectionUrl with a fragment. */
	if (asked && set->endpoint && !span_is(span_before(span_of(set->endpoint), '#'), asked))
		return SECURITY_OTHER_KEY_MANAGER;
	return set->closure;
}

/* ---- users ---- */

static int by_name(const void *x, const void *y)
{
	const struct user *a = x;
	const struct user *b = y;

	return strcmp(a->name, b->name);
}

static bool read_users(struct loader *l, const struct json *root, struct credential_set *set)
{
	size_t i = 0;

	if (!field_list(l, root, "entries", CREDENTIALS_MAX_USERS, &set->n_users))
		return false;
	set->users = arena_alloc(l->a, (set->n_users + 1) * sizeof(*set->users));
	json_foreach (v, json_get(root, "entries")) {
		if (!read_user(l, v, &set->users[i]))
			return field_within(l->err, "entries", i);
		i++;
	}
	if (set->n_users > 1)
		qsort(set->users, set->n_users, sizeof(*set->users), by_name);
	return true;
}

/* ---- API keys ---- */

static bool read_mac_key(struct loader *l, const struct json *v, struct credential_set *set)
{
	const char *text = json_get_str(v, "key");
	struct user u;

	if (!text || strlen(text) != 64 || !read_digest(text, 64, &u))
		return field_bad(l, "key", "64 hex digits");
	memcpy(set->mac_key, u.digest, sizeof(set->mac_key));
	return true;
}

static bool read_rule(struct loader *l, const struct json *v, struct credential_set *set)
{
	static const char *const names[] = { "issuer", "audience", "alias", "validateAllowedAPIs",
		"key", "username", "password", "scopes" };
	struct api_key_rule *rule = &set->rules[set->n_rules++];
	const char *issuer = json_get_str(v, "issuer");
	struct json *user = json_object(l->tmp);

	if (!field_object(l, v, names, ARRAY_LEN(names)) || !read_mac_key(l, v, set) ||
		!field_flag(l, v, "validateAllowedAPIs", &rule->validate_allowed_apis))
		return false;
	rule->issuer = arena_dup(l->a, str_empty(issuer) ? API_KEY_ISSUER : issuer);
	rule->audience = arena_dup(l->a, json_get_str(v, "audience"));
	if (!json_get(v, "username"))
		return true;
	for (size_t i = 5; i < ARRAY_LEN(names); i++)
		json_set(l->tmp, user, names[i], json_dup(l->tmp, json_get(v, names[i])));
	return read_user(l, user, &set->users[set->n_users++]);
}

static bool read_rules(struct loader *l, const struct json *root, struct credential_set *set)
{
	size_t n;

	set->has_consumers = json_get(root, "consumers") != NULL;
	if (set->has_consumers)
		return consumers_read(l, root, &set->consumers);
	if (!json_get(root, "entries"))
		return true; /* the set accepts only the portal's keys */
	if (!field_list(l, root, "entries", CREDENTIALS_MAX_USERS, &n))
		return false;
	if (n == 0)
		return field_bad(l, "entries", "at least one");
	set->rules = arena_alloc(l->a, n * sizeof(*set->rules));
	set->users = arena_alloc(l->a, n * sizeof(*set->users));
	json_foreach (v, json_get(root, "entries"))
		if (!read_rule(l, v, set))
			return field_within(l->err, "entries", set->n_rules - 1);
	qsort(set->users, set->n_users, sizeof(*set->users), by_name);
	return true;
}

/* ---- issuers ---- */

struct named_issuer {
	/* Has the rules, but no keys. Its `issuer` may be NULL with a shared key. */
	struct contract_issuer entry;
	struct vec key_ids;
	bool has_jwks;
};

/* Reads {"azp": ["web", "kiosk"]}. */
static bool read_issuer_claims(struct loader *l, const struct json *claims,
	struct credential_set *set, struct claim_rules *ret)
{
	ret->at = arena_alloc(l->a, (json_len(claims) + 1) * sizeof(*ret->at));
	json_foreach (claim, claims) {
		struct claim_rule *rule = &ret->at[ret->n++];
		struct json *texts = json_array(l->tmp);

		json_foreach (value, claim)
			json_add_str(l->tmp, texts, span_of(claim_value_text(l->tmp, value)).at);
		if (!form_read(l, &claim_rule_form,
			    json_format(l->tmp, "{'claim':%s,'values':%j}", json_key(claim), texts),
			    rule))
			return err_wrap(l->err, "claims");
		if (!vec_has_str(&set->issuer_claims, rule->name))
			vec_add(l->a, &set->issuer_claims, arena_dup(l->a, rule->name));
	}
	return true;
}

/* Only api-svc expands the placeholders that an APIPolicy's Security may have. It updates the
 * contract for such a Security even while the API is invalid, so the file need not check it. */
static const char *read_audience(struct arena *a, const struct json *v)
{
	const char *audience = json_get_str(v, "audience");

	if (str_empty(audience))
		return NULL;
	if (strstr(audience, "{namespace}") || strstr(audience, "{api}"))
		return SECURITY_ANY_AUDIENCE;
	return arena_dup(a, audience);
}

static bool read_issuer(struct loader *l, const struct json *v, struct credential_set *set)
{
	struct arena *a = l->a;
	struct named_issuer *named = arena_alloc(a, sizeof(*named));

	named->entry = (struct contract_issuer){ .issuer = arena_dup(a, json_get_str(v, "issuer")),
		.shared_key = arena_dup(a, json_get_str(v, "sharedKey")),
		.audience = read_audience(a, v),
		.validate_subscription = json_get_bool(v, "validateSubscription", false) };
	named->has_jwks = json_get(v, "jwksURL") != NULL;
	json_foreach (key, json_get(v, "keys"))
		vec_add(a, &named->key_ids, arena_dup(a, json_get_str(key, "id")));
	vec_add(a, &set->issuers, named);
	return read_issuer_claims(l, json_get(v, "claims"), set, &named->entry.claims);
}

static bool named_is_issuer(
	const struct named_issuer *named, const struct contract_issuer *s, const char *iss)
{
	return str_eq(named->entry.shared_key, s->shared_key) &&
	       (!named->entry.issuer || str_eq(named->entry.issuer, iss));
}

bool credentials_name_issuer(const struct credentials *credentials, const struct contract *c,
	size_t issuer, const char *iss, const struct contract_key *key)
{
	if (!credentials || !credentials->issuers[issuer].lists_issuers)
		return true;
	vec_foreach (const struct named_issuer *, named, &credentials->issuers[issuer].issuers)
		if (named_is_issuer(named, &c->issuers[issuer], iss) &&
			(!key || vec_has_str(&named->key_ids, key->id)))
			return true;
	return false;
}

static bool named_has_signer(
	const struct named_issuer *named, const struct contract_issuer *s, const struct token *t)
{
	return (s->jwks_url && named->has_jwks) ||
	       (t->signer && t->signer->id && vec_has_str(&named->key_ids, t->signer->id));
}

/* The entries with the token's key decide. If no entry has that key, all of the issuer's entries
 * decide. That happens with a shared key, which identifies its entries by name, and while a
 * certificate replaces a jwksURL. */
bool credentials_admit_token(const struct credentials *credentials, const struct contract *c,
	size_t issuer, const struct token *t, issuer_rules_fn *accepts)
{
	const struct contract_issuer *s = &c->issuers[issuer];
	bool has_signer = false;
	bool is_accepted = false;

	if (!credentials || !credentials->issuers[issuer].lists_issuers)
		return true;
	vec_foreach (const struct named_issuer *, named, &credentials->issuers[issuer].issuers) {
		if (!named_is_issuer(named, s, t->issuer))
			continue;
		if (!named_has_signer(named, s, t))
			is_accepted |= accepts(&named->entry, t);
		else if (accepts(&named->entry, t))
			return true;
		else
			has_signer = true;
	}
	return is_accepted && !has_signer;
}

static bool read_shared_key(struct loader *l, const struct json *v, struct credential_set *set)
{
	const struct span text = span_of(json_get_str(v, "key"));
	const char *name;
	struct span key;

	if (!field_text(l, v, "sharedKey", &name))
		return false;
	key.at = base64_decode(l->tmp, text.at, text.n, &key.n);
	if (!key.at || key.n < SHARED_KEY_MIN_BYTES)
		return field_bad(l, "key", "at least 32 bytes in base64");
	map_set(l->a, &set->shared_keys, span_of(name), shared_key_new(l->a, key));
	return true;
}

/* An entry without "key" has had its key withdrawn, and verifies no token. */
static bool read_issuers(struct loader *l, const struct json *root, struct credential_set *set)
{
	size_t i = 0;

	set->lists_issuers = json_get(root, "entries") != NULL;
	json_foreach (v, json_get(root, "entries")) {
		const bool has_shared_key = json_get(v, "sharedKey") && json_get(v, "key");

		if (!read_issuer(l, v, set) || (has_shared_key && !read_shared_key(l, v, set)))
			return field_within(l->err, "entries", i);
		i++;
	}
	return true;
}

struct shared_key *credentials_shared_key(
	const struct credentials *credentials, const struct contract *c, size_t issuer)
{
	const char *name = c->issuers[issuer].shared_key;

	if (!credentials || !name)
		return NULL;
	return map_get(&credentials->issuers[issuer].shared_keys, span_of(name));
}

/* ---- files ---- */

typedef bool entries_read_fn(struct loader *l, const struct json *root, struct credential_set *set);

static entries_read_fn *const readers[] = {
	[SCHEME_BASIC] = read_users,
	[SCHEME_OAUTH] = read_one,
	[SCHEME_API_KEY] = read_rules,
};

static bool read_deny(struct loader *l, const struct json *root, struct credential_set *set)
{
	struct claim_rules *ret = &set->deny;
	size_t n = 0;

	if (json_get(root, "deny") && !field_list(l, root, "deny", CREDENTIALS_MAX_DENY, &n))
		return false;
	ret->at = arena_alloc(l->a, (n + 1) * sizeof(*ret->at));
	json_foreach (v, json_get(root, "deny")) {
		ret->at[ret->n] = (struct claim_rule){ 0 };
		if (!form_read(l, &claim_rule_form, v, &ret->at[ret->n]))
			return field_within(l->err, "deny", ret->n);
		if (str_eq(ret->at[ret->n].name, SECURITY_CLOSURE_CLAIM))
			set->closure = ret->at[ret->n].values.at[0];
		else
			ret->n++;
	}
	return true;
}

static bool read_file(struct arena *a, const char *type, entries_read_fn *read, struct span text,
	struct credential_set *ret, struct err *err)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	static const char *const names[] = { "type", "entries", "deny", "consumers" };
	struct loader l = { .a = a, .tmp = tmp, .err = err };
	struct credential_set set = { .is_loaded = true };
	const struct json *root;

	if (text.n > CREDENTIALS_MAX_BYTES)
		return err_set(err, ERR_LIMIT, "%zu bytes, the limit is %d", text.n,
			CREDENTIALS_MAX_BYTES);
	root = json_parse(tmp, text.at, text.n, err);
	if (!root)
		return false;
	const char *found = json_get_str(root, "type");

	if (!str_eq(found, type))
		return err_set(
			err, found ? ERR_CONFLICT : ERR_INVALID, "type: expected \"%s\"", type);
	if (!field_object(&l, root, names, ARRAY_LEN(names) - (read != read_rules)) ||
		!read_deny(&l, root, &set) || !read(&l, root, &set))
		return false;
	*ret = set;
	return true;
}

bool credential_set_read(struct arena *a, enum scheme_type scheme, const char *text, size_t n,
	struct credential_set *ret, struct err *err)
{
	return read_file(
		a, scheme_type_name(scheme), readers[scheme], (struct span){ text, n }, ret, err);
}

bool credential_set_read_jwt(
	struct arena *a, const char *text, size_t n, struct credential_set *ret, struct err *err)
{
	return read_file(a, "jwt", read_issuers, (struct span){ text, n }, ret, err);
}
