#include "portal/keys/signing.h"

#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/x509.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"

enum {
	MIN_BITS = 2048, /* RFC 7518, 3.3 */
};

static void free_key(void *key)
{
	EVP_PKEY_free(key);
}

/* ---- reading ---- */

static bool read_pem(const char *pem, size_t n, EVP_PKEY **ret_key, X509 **ret_certificate)
{
	BIO *b = BIO_new_mem_buf(pem, (int)n);

	if (!b)
		abort();
	*ret_key = PEM_read_bio_PrivateKey(b, NULL, NULL, NULL);
	*ret_certificate = *ret_key ? PEM_read_bio_X509(b, NULL, NULL, NULL) : NULL;
	BIO_free(b);
	return *ret_certificate != NULL;
}

/* Returns a parameter of an RSA key, such as its modulus, in base64url. */
static const char *rsa_parameter(struct arena *a, const EVP_PKEY *key, const char *name)
{
	BIGNUM *bn = NULL;
	unsigned char *bytes;
	int n;

	if (EVP_PKEY_get_bn_param(key, name, &bn) != 1)
		abort(); /* every RSA key has it */
	n = BN_num_bytes(bn);
	bytes = arena_alloc(a, (size_t)n);
	BN_bn2bin(bn, bytes);
	BN_free(bn);
	return base64url_encode(a, bytes, (size_t)n);
}

/* Sets the key's id (its RFC 7638 thumbprint), its JWK, and the encoded header of its tokens. */
static void describe(struct arena *a, const X509 *certificate, struct signing_key *k)
{
	const char *e = rsa_parameter(a, k->key, OSSL_PKEY_PARAM_RSA_E);
	const char *n = rsa_parameter(a, k->key, OSSL_PKEY_PARAM_RSA_N);
	const char *canonical =
		arena_printf(a, "{\"e\":\"%s\",\"kty\":\"RSA\",\"n\":\"%s\"}", e, n);
	unsigned char thumbprint[SHA256_BYTES];
	unsigned char x5t[SHA_DIGEST_LENGTH];
	unsigned char *der = NULL;
	int der_n = i2d_X509(certificate, &der);
	const char *header;

	if (der_n <= 0 || !SHA1(der, (size_t)der_n, x5t))
		abort();
	sha256(canonical, strlen(canonical), thumbprint);
	k->kid = base64url_encode(a, thumbprint, sizeof(thumbprint));
	k->jwk = json_format(a,
		"{'kty':'RSA','use':'sig','alg':'RS256','kid':%s,'n':%s,'e':%s,'x5t':%s,'x5c':[%s]}",
		k->kid, n, e, base64url_encode(a, x5t, sizeof(x5t)),
		base64_encode(a, der, (size_t)der_n));
	OPENSSL_free(der);
	header =
		arena_printf(a, "{\"typ\":\"JWT\",\"alg\":\"RS256\",\"kid\":\"%s\",\"x5t\":\"%s\"}",
			k->kid, base64url_encode(a, x5t, sizeof(x5t)));
	k->header = base64url_encode(a, header, strlen(header));
}

bool signing_key_read(struct arena *a, const char *pem, size_t n, struct signing_key *ret)
{
	EVP_PKEY *key;
	X509 *certificate;
	bool ok = read_pem(pem, n, &key, &certificate) && EVP_PKEY_is_a(key, "RSA") &&
		  EVP_PKEY_get_bits(key) >= MIN_BITS &&
		  X509_check_private_key(certificate, key) == 1;

	*ret = (struct signing_key){ .key = ok ? key : NULL };
	if (ok) {
		arena_defer(a, free_key, key);
		describe(a, certificate, ret);
	} else {
		EVP_PKEY_free(key);
	}
	X509_free(certificate);
	return ok;
}

/* ---- tokens ---- */

char *signing_token(struct arena *a, const struct signing_key *k, const struct json *claims)
{
	const char *payload = json_text(a, claims);
	const char *text =
		arena_printf(a, "%s.%s", k->header, base64url_encode(a, payload, strlen(payload)));
	size_t n = (size_t)EVP_PKEY_get_size(k->key);
	unsigned char *signature = arena_alloc(a, n);
	EVP_MD_CTX *ctx = EVP_MD_CTX_new();

	if (!ctx || EVP_DigestSignInit(ctx, NULL, EVP_sha256(), NULL, k->key) != 1 ||
		EVP_DigestSign(ctx, signature, &n, (const unsigned char *)text, strlen(text)) != 1)
		abort();
	EVP_MD_CTX_free(ctx);
	return arena_printf(a, "%s.%s", text, base64url_encode(a, signature, n));
}

static bool signature_is_valid(const struct signing_key *k, const char *text, size_t n,
	const char *signature, size_t signature_n)
{
	EVP_MD_CTX *ctx = EVP_MD_CTX_new();
	bool ok = ctx && EVP_DigestVerifyInit(ctx, NULL, EVP_sha256(), NULL, k->key) == 1 &&
		  EVP_DigestVerify(ctx, (const unsigned char *)signature, signature_n,
			  (const unsigned char *)text, n) == 1;

	EVP_MD_CTX_free(ctx);
	return ok;
}

const struct json *signing_verify(struct arena *a, const struct signing_key *k, const char *token)
{
	/* A token has the form "header.payload.signature". */
	const char *first_dot = strchr(token, '.');
	const char *last_dot = strrchr(token, '.');
	const char *signature;
	const char *text;
	struct err ignored;
	size_t n;

	if (!k->key || !first_dot || first_dot == last_dot)
		return NULL;
	/* The header must equal ours, so a token cannot choose its algorithm (RFC 8725, 3.1). */
	if ((size_t)(first_dot - token) != strlen(k->header) ||
		memcmp(token, k->header, strlen(k->header)) != 0)
		return NULL;
	signature = base64url_decode(a, last_dot + 1, strlen(last_dot + 1), &n);
	if (!signature || !signature_is_valid(k, token, (size_t)(last_dot - token), signature, n))
		return NULL;
	text = base64url_decode(a, first_dot + 1, (size_t)(last_dot - first_dot) - 1, &n);
	return text ? json_parse(a, text, n, &ignored) : NULL;
}
