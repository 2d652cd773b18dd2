#include "gateway/core/auth/consumers.h"

#include "gateway/core/contract/field.h"
#include "lib/api/caller/admission.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_CONSUMERS = 10000,
	MAX_KEYS = 4,
	KEY_ID_BYTES = 4,
};

struct consumer {
	const char *name;
	const char *scopes; /* separated by spaces */
	const char *claims; /* a JSON object, with `sub` and `scope` */
	const char *plan;   /* "" if it has none */
	int64_t expires_s;  /* INT64_MAX if its keys never expire */
};

static bool scopes_read(struct loader *l, const struct json *v, struct consumer *ret)
{
	const struct json *scopes = json_get(v, "scopes");
	struct str words;

	if (scopes && !json_is_array(scopes))
		return field_bad(l, "scopes", "a list of words");
	str_init(&words, l->tmp, JSON_MAX_TEXT);
	json_foreach (scope, scopes) {
		if (str_empty(json_str(scope)) || strchr(json_str(scope), ' '))
			return field_bad(l, "scopes", "a list of words");
		str_addf(&words, "%s%s", words.len > 0 ? " " : "", json_str(scope));
	}
	ret->scopes = arena_dup(l->a, words.ptr);
	return true;
}

static bool claims_read(struct loader *l, const struct json *v, struct consumer *ret)
{
	const struct json *declared = json_get(v, "claims");
	struct json *claims = declared ? json_dup(l->tmp, declared) : json_object(l->tmp);

	if (!json_is_object(claims))
		return field_bad(l, "claims", "an object");
	ret->expires_s = json_get_int(claims, EXPIRY_CLAIM, INT64_MAX);
	json_remove(claims, EXPIRY_CLAIM);
	json_remove(claims, EXPIRY_KEYS_CLAIM);
	json_set_str(l->tmp, claims, "sub", ret->name);
	json_set_str(l->tmp, claims, "scope", *ret->scopes ? ret->scopes : NULL);
	ret->claims = arena_dup(l->a, json_text(l->tmp, claims));
	return true;
}

static bool hash_parse(const char *text, unsigned char ret[SHA256_BYTES])
{
	if (!text || strlen(text) != (size_t)2 * SHA256_BYTES)
		return false;
	for (size_t i = 0; i < SHA256_BYTES; i++) {
		const int high = hex_digit(text[2 * i]), low = hex_digit(text[2 * i + 1]);

		if (high < 0 || low < 0)
			return false;
		ret[i] = (unsigned char)(high * 16 + low);
	}
	return true;
}

static bool keys_read(
	struct loader *l, const struct json *hashes, struct consumer *c, struct map *ret)
{
	unsigned char hash[SHA256_BYTES];

	json_foreach (text, hashes) {
		if (!hash_parse(json_str(text), hash) || map_get(ret, MAP_KEY(hash)))
			return field_bad(l, "keySha256", "hashes of 64 hex digits, each once");
		map_set(l->a, ret, MAP_KEY(hash), c);
	}
	return true;
}

static bool consumer_read(struct loader *l, const struct json *v, struct map *ret)
{
	static const char *const names[] = { "name", "keySha256", "scopes", "claims", "plan" };
	struct consumer *c = arena_alloc(l->a, sizeof(*c));
	size_t n;

	if (!field_object(l, v, names, ARRAY_LEN(names)) || !field_text(l, v, "name", &c->name) ||
		!field_list(l, v, "keySha256", MAX_KEYS, &n) || !scopes_read(l, v, c) ||
		!claims_read(l, v, c))
		return false;
	c->plan = "";
	if (json_get(v, "plan") && !field_text(l, v, "plan", &c->plan))
		return false;
	if (!*c->name)
		return field_bad(l, "name", "a non-empty string");
	return keys_read(l, json_get(v, "keySha256"), c, ret) &&
	       keys_read(l, json_path(v, "claims", EXPIRY_KEYS_CLAIM, NULL), c, ret);
}

bool consumers_read(struct loader *l, const struct json *root, struct map *ret)
{
	size_t i = 0, n;

	if (!field_list(l, root, "consumers", MAX_CONSUMERS, &n))
		return false;
	json_foreach (v, json_get(root, "consumers")) {
		if (!consumer_read(l, v, ret))
			return field_within(l->err, "consumers", i);
		i++;
	}
	return true;
}

enum refusal_id consumer_find(
	struct arena *a, const struct map *consumers, struct span key, struct token *ret)
{
	unsigned char hash[SHA256_BYTES];
	const struct consumer *c;
	struct err ignored;

	sha256(key.at, key.n, hash);
	c = key.n > 0 ? map_get(consumers, MAP_KEY(hash)) : NULL;
	if (!c)
		return REFUSAL_UNKNOWN_KEY;
	*ret = token_empty();
	ret->is_consumer = true;
	ret->id = hex(a, hash, KEY_ID_BYTES);
	ret->exp = c->expires_s;
	ret->subject = ret->application = ret->application_id = c->name;
	ret->application_tier = "Unlimited";
	ret->scope = c->scopes;
	ret->plan = c->plan;
	ret->introspected = (struct texts){ c->claims, strlen(c->claims) };
	ret->payload = json_parse_exact(a, c->claims, ret->introspected.bytes, &ignored);
	return REFUSAL_NONE;
}
