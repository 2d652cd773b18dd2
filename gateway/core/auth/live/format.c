#include "gateway/core/auth/live/format.h"

#include "lib/base/arena.h"
#include "lib/base/hash.h"

enum {
	SUBSCRIPTION_HASH_BYTES = 12,
	CLIENT_TYPE_BYTES = 2, /* "P_" or "S_" */
	MAX_DIGITS = 12,
};

/* ---- hashes ---- */

static void digits_write(char *to, size_t n, const uint64_t sum[2])
{
	for (size_t i = 0; i < n; i++)
		to[i] = "0123456789abcdef"[sum[i / 16] >> (i % 16 * 4) & 15];
}

/* The random part of the client id is the key, so only its holders can find a line. */
static bool hash_by_client(struct span id, struct span text, uint64_t ret[2])
{
	if (id.n < CLIENT_TYPE_BYTES + SIPHASH_KEY_BYTES || id.at[1] != '_')
		return false;
	siphash((const unsigned char *)id.at + CLIENT_TYPE_BYTES, text.at, text.n, ret);
	return true;
}

static void hash_by_api(const char *api, const char *text, uint64_t ret[2])
{
	static const unsigned char zeros[SIPHASH_KEY_BYTES];
	uint64_t key[2];

	siphash(zeros, api, strlen(api), key);
	siphash((const unsigned char *)key, text, strlen(text), ret);
}

struct live_hash live_id_hash(struct span id)
{
	struct live_hash hash = { "" };
	uint64_t sum[2];

	if (hash_by_client(id, id, sum))
		digits_write(hash.text, LIVE_HASH_DIGITS, sum);
	return hash;
}

struct live_hash live_name_hash(const char *api, const char *name)
{
	struct live_hash hash = { "" };
	uint64_t sum[2];

	hash_by_api(api, name, sum);
	digits_write(hash.text, LIVE_HASH_DIGITS, sum);
	return hash;
}

char *live_document_name(struct arena *a, const char *title, const char *version)
{
	const char *name = arena_printf(a, "%s\n%s", title ? title : "", version ? version : "");

	return arena_printf(a, "%.12s", sha256_hex(a, name, strlen(name)));
}

struct revoked_alias revoked_alias(const char *api, const char *base_path)
{
	struct revoked_alias alias = { "~" };
	uint64_t sum[2];

	hash_by_api(api, base_path, sum);
	digits_write(alias.text + 1, sizeof(alias.text) - 2, sum);
	return alias;
}

const char *live_subscription_hash(struct arena *a, enum live_subscription_line kind,
	const char *id, const char *api, const char *key)
{
	const char *prefix = kind == LIVE_BLOCK ? "block:" : "hash:";
	/* No API's name has a blank, so no gateway can take a binding for a plan. */
	const char *salt = kind == LIVE_BINDING ? "joined " : "";
	/* The hash covers the API, the key and an empty text, each with its terminator. */
	const size_t n = strlen(salt) + strlen(api) + strlen(key) + 3;
	char *text = arena_alloc(a, n + strlen(prefix) + (size_t)2 * SUBSCRIPTION_HASH_BYTES);
	uint64_t sum[2];

	stpcpy(stpcpy(stpcpy(text, salt), api) + 1, key);
	if (!hash_by_client(span_of(id), (struct span){ text, n }, sum))
		return NULL;
	stpcpy(stpcpy(text, prefix), hex(a, sum, SUBSCRIPTION_HASH_BYTES));
	return text;
}

const char *live_application_hash(struct arena *a, const char *id)
{
	return live_subscription_hash(a, LIVE_PLAN, id, "", "");
}

/* ---- words ---- */

static bool is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\r';
}

struct span live_next_word(struct span *rest)
{
	struct span word = { rest->at, 0 };
	size_t used;

	while (word.n < rest->n && !is_blank(rest->at[word.n]))
		word.n++;
	used = word.n;
	while (used < rest->n && is_blank(rest->at[used]))
		used++;
	*rest = span_from(*rest, used);
	return word;
}

bool live_words_have(struct span words, const char *prefix, struct live_hash hash)
{
	const size_t n = strlen(prefix);
	const char *found;

	/* A client can have hundreds of words, which memmem skips faster than a loop. */
	while (words.n > n &&
		(found = memmem(words.at + n, words.n - n, hash.text, LIVE_HASH_DIGITS))) {
		if (memcmp(found - n, prefix, n) == 0)
			return true;
		words = span_from(words, (size_t)(found - words.at) + LIVE_HASH_DIGITS);
	}
	return false;
}

bool live_number_parse(struct span text, int64_t *ret)
{
	*ret = 0;
	for (size_t i = 0; i < text.n; i++) {
		if (i == MAX_DIGITS || text.at[i] < '0' || text.at[i] > '9')
			return false;
		*ret = *ret * 10 + (text.at[i] - '0');
	}
	return text.n > 0;
}
