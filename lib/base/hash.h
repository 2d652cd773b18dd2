/* Hash functions, such as SHA-256 (FIPS 180-4, by OpenSSL), and base64 (RFC 4648). */
#ifndef LIB_BASE_HASH_H
#define LIB_BASE_HASH_H

#include <stddef.h>
#include <stdint.h>

#include "lib/base/attr.h"

struct arena;

enum {
	SHA256_BYTES = 32,
	SIPHASH_KEY_BYTES = 16,
};

void sha256(const void *bytes, size_t n, unsigned char ret[SHA256_BYTES]);
void hmac_sha256(const void *key, size_t key_n, const void *bytes, size_t n,
	unsigned char ret[SHA256_BYTES]); /* RFC 2104 */

/* SipHash-2-4 with 128 bits. OpenSSL's takes longer to set up than to hash a short text. */
void siphash(
	const unsigned char key[SIPHASH_KEY_BYTES], const void *bytes, size_t n, uint64_t ret[2]);

#define FNV_START UINT64_C(0xcbf29ce484222325)

/* FNV-1a, which is fast, but not for texts that an attacker chooses freely. h is FNV_START, or the
 * hash of the bytes that come before these. */
static inline uint64_t fnv(uint64_t h, const void *bytes, size_t n)
{
	for (size_t i = 0; i < n; i++)
		h = (h ^ ((const unsigned char *)bytes)[i]) * UINT64_C(0x100000001b3);
	return h;
}

char *sha256_hex(struct arena *a, const void *bytes, size_t n); /* 64 lower-case digits */
char *hex(struct arena *a, const void *bytes, size_t n);

int hex_digit(char c); /* -1 for any other character */

char *base64_encode(struct arena *a, const void *bytes, size_t n);

/* Standard alphabet, padded; line breaks and spaces are skipped. NULL when the text is not base64.
 * The result is NUL-terminated behind its *ret_n bytes. */
char *base64_decode(struct arena *a, const char *text, size_t n, size_t *ret_n) MUST_CHECK;

/* URL alphabet, without padding. */
char *base64url_encode(struct arena *a, const void *bytes, size_t n);

/* URL alphabet, padding optional. */
char *base64url_decode(struct arena *a, const char *text, size_t n, size_t *ret_n) MUST_CHECK;

#endif
