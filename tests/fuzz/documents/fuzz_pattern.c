/* A pattern or the name of a format, a line feed, a text: nothing crashes or takes long. */
#include <stdint.h>

#include "gateway/schema/format.h"
#include "gateway/schema/pattern.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span all = { (const char *)data, n };
	const struct span first = span_before(all, '\n');
	const struct span text = span_from(all, first.n + 1);
	const char *source = arena_dupn(a, first.at, first.n);
	const struct string_format *f = string_format_find(source);
	struct pattern_memory m = { 0 };
	int64_t steps = 100000;
	struct err err;
	const struct pattern *p = pattern_compile(a, source, &err);

	if (f && f->is_valid(text) && f->is_tolerated && !f->is_tolerated(text))
		abort();
	/* Native code reads in aligned blocks, beyond the end of a text. */
	if (p && utf8_ok(text.at, text.n))
		(void)pattern_matches(p, (struct span){ arena_dupn(a, text.at, text.n), text.n },
			false, &m, &steps);
	pattern_memory_fini(&m);
	return 0;
}
