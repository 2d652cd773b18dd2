#include "gateway/core/auth/jwt/shared_key.h"

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

#define XML_SIGNATURE "http://www.w3.org/2001/04/xmldsig-more#"

static const struct {
	const char *name;
	const char *xml_name; /* of RFC 4051, which .NET writes into "alg" */
	const char *hash;
} algorithms[MAC_ALGS] = {
	[MAC_HS256] = { "HS256", XML_SIGNATURE "hmac-sha256", "SHA256" },
	[MAC_HS384] = { "HS384", XML_SIGNATURE "hmac-sha384", "SHA384" },
	[MAC_HS512] = { "HS512", XML_SIGNATURE "hmac-sha512", "SHA512" },
};

struct shared_key {
	struct span bytes;
	struct key_digest digest;
	/* Created on first use, and kept: looking up an algorithm costs more than running it. */
	EVP_MAC_CTX *contexts[MAC_ALGS];
};

enum mac_alg mac_alg_parse(const char *name)
{
	for (enum mac_alg alg = MAC_HS256; alg < MAC_ALGS; alg++)
		if (str_eq(algorithms[alg].name, name) || str_eq(algorithms[alg].xml_name, name))
			return alg;
	return MAC_NONE;
}

static void key_release(void *shared_key)
{
	struct shared_key *key = shared_key;

	for (size_t i = 0; i < MAC_ALGS; i++)
		EVP_MAC_CTX_free(key->contexts[i]);
}

struct shared_key *shared_key_new(struct arena *a, struct span bytes)
{
	struct shared_key *key = arena_alloc(a, sizeof(*key));
	unsigned char sum[SHA256_BYTES];

	key->bytes = (struct span){ arena_dupn(a, bytes.at, bytes.n), bytes.n };
	sha256(bytes.at, bytes.n, sum);
	memcpy(&key->digest, sum, sizeof(key->digest));
	arena_defer(a, key_release, key);
	return key;
}

struct key_digest shared_key_digest(const struct shared_key *key)
{
	return key->digest;
}

bool shared_key_has_digest(const struct shared_key *key, struct key_digest digest)
{
	return memcmp(&key->digest, &digest, sizeof(digest)) == 0;
}

static EVP_MAC_CTX *context_new(enum mac_alg alg)
{
	const OSSL_PARAM hash[] = {
		OSSL_PARAM_construct_utf8_string(
			OSSL_MAC_PARAM_DIGEST, (char *)(uintptr_t)algorithms[alg].hash, 0),
		OSSL_PARAM_construct_end(),
	};
	EVP_MAC *hmac = EVP_MAC_fetch(NULL, "HMAC", NULL);
	EVP_MAC_CTX *context = hmac ? EVP_MAC_CTX_new(hmac) : NULL;

	EVP_MAC_free(hmac);
	if (!context || EVP_MAC_CTX_set_params(context, hash) != 1)
		abort(); /* out of memory */
	return context;
}

bool shared_key_verify(struct shared_key *key, enum mac_alg alg, struct span bytes, struct span mac)
{
	unsigned char expected[EVP_MAX_MD_SIZE];
	size_t n = 0;

	if (alg == MAC_NONE)
		return false;
	if (!key->contexts[alg])
		key->contexts[alg] = context_new(alg);
	EVP_MAC_CTX *context = key->contexts[alg];

	return EVP_MAC_init(context, (const unsigned char *)key->bytes.at, key->bytes.n, NULL) ==
		       1 &&
	       EVP_MAC_update(context, (const unsigned char *)bytes.at, bytes.n) == 1 &&
	       EVP_MAC_final(context, expected, &n, sizeof(expected)) == 1 && n == mac.n &&
	       CRYPTO_memcmp(expected, mac.at, n) == 0;
}
