#include "portal/keys/seal.h"

#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "portal/core/txn.h"
#include "portal/keys/keyring.h"

/* A sealed text consists of salt, IV, ciphertext and tag. Its key is derived from the salt, so the
 * limit of 2^32 random IVs for one key (NIST SP 800-38D, 8.3) is never reached. */
enum {
	SALT_BYTES = 16,
	IV_BYTES = 12,
	TAG_BYTES = 16,
	HEAD_BYTES = SALT_BYTES + IV_BYTES,
};

static const char *const uses[] = {
	[SEAL_REST_TOKEN] = "rest",
	[SEAL_REFRESH_TOKEN] = "refresh",
	[SEAL_API_TOKEN] = "api",
	[SEAL_SESSION] = "session",
	[SEAL_SIGN_IN] = "sign-in",
};

/* Computes HMAC(HMAC(master key, purpose), bytes), so that each purpose has an independent key. */
static void derive(const struct keyring *k, const char *purpose, const void *bytes, size_t n,
	unsigned char ret[SHA256_BYTES])
{
	unsigned char key[SHA256_BYTES];

	hmac_sha256(k->master, sizeof(k->master), purpose, strlen(purpose), key);
	hmac_sha256(key, sizeof(key), bytes, n, ret);
}

static void text_key(const struct txn *t, const struct keyring *k, enum seal_use use,
	const void *salt, unsigned char ret[SHA256_BYTES])
{
	derive(k, arena_printf(t->arena, "seal %s", uses[use]), salt, SALT_BYTES, ret);
}

static void add_random(const struct txn *t, unsigned char *ret, size_t n)
{
	for (size_t i = 0; i < n; i += sizeof(uint64_t)) {
		uint64_t bits = t->clock->random(t->clock->self);

		memcpy(ret + i, &bits, n - i < sizeof(bits) ? n - i : sizeof(bits));
	}
}

char *seal_text(struct txn *t, enum seal_use use, const struct json *content, int64_t expires_s)
{
	const struct keyring *k = keyring_get(t);
	unsigned char key[SHA256_BYTES];
	EVP_CIPHER_CTX *ctx;
	unsigned char *out;
	const char *text;
	int n;

	if (!k)
		return NULL;
	text = arena_printf(
		t->arena, "%lld %s", (long long)expires_s, json_text(t->arena, content));
	n = (int)strlen(text);
	out = arena_alloc(t->arena, HEAD_BYTES + (size_t)n + TAG_BYTES);
	add_random(t, out, HEAD_BYTES);
	text_key(t, k, use, out, key);
	ctx = EVP_CIPHER_CTX_new();
	if (!ctx || EVP_EncryptInit_ex(ctx, EVP_aes_256_gcm(), NULL, key, out + SALT_BYTES) != 1 ||
		EVP_EncryptUpdate(ctx, out + HEAD_BYTES, &n, (const unsigned char *)text, n) != 1 ||
		EVP_EncryptFinal_ex(ctx, out + HEAD_BYTES + n, &(int){ 0 }) != 1 ||
		EVP_CIPHER_CTX_ctrl(ctx, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, out + HEAD_BYTES + n) !=
			1)
		abort();
	EVP_CIPHER_CTX_free(ctx);
	return base64url_encode(t->arena, out, HEAD_BYTES + (size_t)n + TAG_BYTES);
}

/* Returns the plaintext, or NULL if authentication fails. */
static char *decrypt(struct arena *a, const unsigned char key[SHA256_BYTES], char *sealed, size_t n)
{
	unsigned char *in = (unsigned char *)sealed;
	int text_n = (int)(n - HEAD_BYTES - TAG_BYTES);
	unsigned char *text = arena_alloc(a, (size_t)text_n + 1);
	EVP_CIPHER_CTX *ctx = EVP_CIPHER_CTX_new();
	bool ok;

	if (!ctx || EVP_DecryptInit_ex(ctx, EVP_aes_256_gcm(), NULL, key, in + SALT_BYTES) != 1)
		abort();
	ok = EVP_DecryptUpdate(ctx, text, &text_n, in + HEAD_BYTES, text_n) == 1 &&
	     EVP_CIPHER_CTX_ctrl(ctx, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, in + n - TAG_BYTES) == 1 &&
	     EVP_DecryptFinal_ex(ctx, text + text_n, &(int){ 0 }) == 1;
	EVP_CIPHER_CTX_free(ctx);
	return ok ? (char *)text : NULL;
}

const struct json *seal_open_stamped(
	struct txn *t, enum seal_use use, const char *text, struct seal_stamp *ret)
{
	const struct keyring *k = keyring_get(t);
	unsigned char key[SHA256_BYTES];
	struct err ignored;
	char *content;
	char *sealed;
	size_t n;

	if (!k || !text || strlen(text) > SEAL_MAX_TEXT)
		return NULL;
	sealed = base64url_decode(t->arena, text, strlen(text), &n);
	if (!sealed || n <= HEAD_BYTES + TAG_BYTES)
		return NULL;
	text_key(t, k, use, sealed, key);
	content = decrypt(t->arena, key, sealed, n);
	if (!content)
		return NULL;
	ret->id = base64url_encode(t->arena, sealed, SALT_BYTES);
	/* The plaintext is "<expiry> <JSON>", and strtoll advances to the JSON. */
	ret->expires_s = strtoll(content, &content, 10);
	if (ret->expires_s <= t->now_s)
		return NULL;
	return json_parse(t->arena, content, strlen(content), &ignored);
}

const struct json *seal_open(struct txn *t, enum seal_use use, const char *text)
{
	struct seal_stamp ignored;

	return seal_open_stamped(t, use, text, &ignored);
}

char *seal_mac(struct txn *t, const char *purpose, const char *text)
{
	const struct keyring *k = keyring_get(t);
	unsigned char mac[SHA256_BYTES];

	if (!k)
		return NULL;
	derive(k, arena_printf(t->arena, "mac %s", purpose), text, strlen(text), mac);
	return base64url_encode(t->arena, mac, sizeof(mac));
}
