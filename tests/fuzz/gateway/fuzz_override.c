/* The search for _method gives the same verdict however a body is cut. The input's first line is
 * the Content-Type, and the rest is the body. */
#include <stdint.h>
#include <stdlib.h>
#include <sys/param.h>

#include "gateway/core/contract/method.h"
#include "gateway/core/http/pair.h"
#include "gateway/core/override/search.h"
#include "lib/base/arena.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

/* Feeds pieces of up to max_bytes, whose sizes the body chooses, and then an empty last piece. Each
 * piece has its own allocation, so that the sanitizer sees any access beyond it. */
static bool pieces_pass(struct override_search *s, struct span body, size_t max_bytes)
{
	for (size_t at = 0, size; at < body.n; at += size) {
		size = MIN(body.n - at, 1 + ((uint8_t)body.at[at] + body.n) % max_bytes);
		char *piece = malloc(size);

		if (!piece)
			abort();
		memcpy(piece, body.at + at, size);
		(void)override_search_feed(s, (struct span){ piece, size }, false);
		free(piece);
	}
	return override_search_feed(s, span_of(""), true);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	static const size_t max_sizes[] = { 1, 3, 16, 256 };
	const unsigned int allowed = METHOD_POST | METHOD_PUT;
	const struct span input = { (const char *)data, n };
	struct pair type = { .name = span_of("content-type"), .value = span_before(input, '\n') };
	const struct span body = span_from(input, MIN(n, type.value.n + 1));
	const struct pairs headers = { &type, 1 };
	AUTO(arena_auto) struct arena *a = arena_new();
	struct override_search *whole = override_search_new(a, &headers, allowed);

	if (!whole)
		return 0;
	const bool passes = override_search_feed(whole, body, true);

	for (size_t i = 0; i < ARRAY_LEN(max_sizes); i++)
		if (pieces_pass(override_search_new(a, &headers, allowed), body, max_sizes[i]) !=
			passes)
			abort();
	return 0;
}
