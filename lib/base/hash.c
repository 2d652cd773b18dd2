#include "lib/base/hash.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "lib/base/arena.h"

void sha256(const void *bytes, size_t n, unsigned char ret[SHA256_BYTES])
{
	if (EVP_Digest(bytes, n, ret, NULL, EVP_sha256(), NULL) != 1)
		abort();
}

void hmac_sha256(
	const void *key, size_t key_n, const void *bytes, size_t n, unsigned char ret[SHA256_BYTES])
{
	if (!HMAC(EVP_sha256(), key, (int)key_n, bytes, n, ret, NULL))
		abort();
}

char *hex(struct arena *a, const void *bytes, size_t n)
{
	static const char digits[] = "0123456789abcdef";
	const unsigned char *in = bytes;
	char *out = arena_alloc(a, 2 * n + 1);

	for (size_t i = 0; i < n; i++) {
		out[2 * i] = digits[in[i] >> 4];
		out[2 * i + 1] = digits[in[i] & 15];
	}
	return out;
}

char *sha256_hex(struct arena *a, const void *bytes, size_t n)
{
	unsigned char sum[SHA256_BYTES];

	sha256(bytes, n, sum);
	return hex(a, sum, sizeof(sum));
}

char *base64_encode(struct arena *a, const void *bytes, size_t n)
{
	char *out = arena_alloc(a, 4 * ((n + 2) / 3) + 1);

	EVP_EncodeBlock((unsigned char *)out, bytes, (int)n);
	return out;
}

/* clang-format off */
#define LETTERS_AND_DIGITS \
	['A'] = 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, \
		14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, \
	['a'] = 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, \
		40, 41, 42, 43, 44, 45, 46, 47, 48, 49, 50, 51, 52, \
	['0'] = 53, 54, 55, 56, 57, 58, 59, 60, 61, 62
/* clang-format on */

/* An alphabet maps each digit to one more than its value, and any other character to 0. */
static const unsigned char standard_alphabet[256] = { LETTERS_AND_DIGITS, ['+'] = 63, ['/'] = 64 };
static const unsigned char url_alphabet[256] = { LETTERS_AND_DIGITS, ['-'] = 63, ['_'] = 64 };

/* Has all bits set, so that it survives a bitwise or with digits. */
static constexpr unsigned int NO_DIGIT = ~0U;

static unsigned int digit(char c, const unsigned char *alphabet)
{
	return alphabet[(unsigned char)c] - 1U;
}

/* Decodes groups of four digits into three bytes each, up to the first group that contains another
 * character. Returns the number of digits that it has read. */
static size_t decode_fours(const char *text, size_t n, const unsigned char *alphabet, char *out)
{
	size_t i = 0;

	for (; n - i >= 4; i += 4) {
		const unsigned int bits =
			digit(text[i], alphabet) << 18 | digit(text[i + 1], alphabet) << 12 |
			digit(text[i + 2], alphabet) << 6 | digit(text[i + 3], alphabet);

		if (bits >> 24)
			break;
		*out++ = (char)(bits >> 16);
		*out++ = (char)(bits >> 8);
		*out++ = (char)bits;
	}
	return i;
}

static bool is_space(char c)
{
	return c == ' ' || c == '\n' || c == '\r' || c == '\t';
}

static char *decode(struct arena *a, const char *text, size_t n, const unsigned char *alphabet,
	bool spaces, size_t *ret_n)
{
	char *out = arena_alloc(a, n / 4 * 3 + 4);
	unsigned int bits = 0;
	size_t digits = decode_fours(text, n, alphabet, out);
	size_t len = digits / 4 * 3;
	size_t pad = 0;

	for (size_t i = digits; i < n; i++) {
		unsigned int d = digit(text[i], alphabet);

		if (spaces && is_space(text[i]))
			continue;
		if (text[i] == '=') {
			pad++;
			continue;
		}
		if (d == NO_DIGIT || pad > 0)
			return NULL;
		bits = bits << 6 | d;
		if (++digits % 4 != 1)
			out[len++] = (char)(bits >> (6 - 2 * ((digits - 1) % 4)) & 0xff);
	}
	/* One left-over digit holds no byte; unused bits of the last digit must be zero (no two
	 * spellings). */
	if (digits % 4 == 1 || pad > 2 || (pad > 0 && (digits + pad) % 4 != 0))
		return NULL;
	if ((digits % 4 == 2 && (bits & 15)) || (digits % 4 == 3 && (bits & 3)))
		return NULL;
	out[len] = '\0';
	*ret_n = len;
	return out;
}

char *base64_decode(struct arena *a, const char *text, size_t n, size_t *ret_n)
{
	return decode(a, text, n, standard_alphabet, true, ret_n);
}

char *base64url_decode(struct arena *a, const char *text, size_t n, size_t *ret_n)
{
	return decode(a, text, n, url_alphabet, false, ret_n);
}

char *base64url_encode(struct arena *a, const void *bytes, size_t n)
{
	char *text = base64_encode(a, bytes, n);

	for (char *p = text; *p; p++) {
		if (*p == '+')
			*p = '-';
		if (*p == '/')
			*p = '_';
		if (*p == '=')
			*p = '\0';
	}
	return text;
}

int hex_digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	if (c >= 'a' && c <= 'f')
		return c - 'a' + 10;
	return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}
