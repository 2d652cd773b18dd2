/* SipHash-2-4 with a 128-bit result. */
#include <endian.h>
#include <string.h>

#include "lib/base/hash.h"

static inline uint64_t word_rotate(uint64_t x, unsigned int bits)
{
	return x << bits | x >> (64 - bits);
}

static inline uint64_t word_load(const unsigned char *bytes)
{
	uint64_t x;

	memcpy(&x, bytes, sizeof(x));
	return le64toh(x);
}

static inline void state_round(uint64_t v[4])
{
	v[0] += v[1];
	v[2] += v[3];
	v[1] = word_rotate(v[1], 13) ^ v[0];
	v[3] = word_rotate(v[3], 16) ^ v[2];
	v[0] = word_rotate(v[0], 32) + v[3];
	v[2] += v[1];
	v[1] = word_rotate(v[1], 17) ^ v[2];
	v[3] = word_rotate(v[3], 21) ^ v[0];
	v[2] = word_rotate(v[2], 32);
}

static inline void state_absorb(uint64_t v[4], uint64_t word)
{
	v[3] ^= word;
	state_round(v);
	state_round(v);
	v[0] ^= word;
}

static inline uint64_t state_squeeze(uint64_t v[4])
{
	for (int i = 0; i < 4; i++)
		state_round(v);
	return v[0] ^ v[1] ^ v[2] ^ v[3];
}

void siphash(
	const unsigned char key[SIPHASH_KEY_BYTES], const void *bytes, size_t n, uint64_t ret[2])
{
	const uint64_t k0 = word_load(key), k1 = word_load(key + 8);
	uint64_t v[4] = { k0 ^ 0x736f6d6570736575, k1 ^ 0x646f72616e646f6d ^ 0xee,
		k0 ^ 0x6c7967656e657261, k1 ^ 0x7465646279746573 };
	const unsigned char *at = bytes;
	uint64_t last = (uint64_t)n << 56;

	for (; n >= 8; n -= 8, at += 8)
		state_absorb(v, word_load(at));
	for (size_t i = 0; i < n; i++)
		last |= (uint64_t)at[i] << 8 * i;
	state_absorb(v, last);
	v[2] ^= 0xee;
	ret[0] = state_squeeze(v);
	v[1] ^= 0xdd;
	ret[1] = state_squeeze(v);
}
