#include "lib/api/derived_name.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/hash.h"

enum {
	HASH_DIGITS = 8,
};

char *name_fit(struct arena *a, const char *stem, const char *end, size_t max_chars)
{
	const size_t room = max_chars - strlen(end);
	size_t n_kept = room - HASH_DIGITS - 1;

	if (strlen(stem) <= room)
		return arena_printf(a, "%s%s", stem, end);
	/* No "-" may follow a dot. A "-" is kept, because existing objects have such names. */
	if (stem[n_kept - 1] == '.')
		n_kept--;
	return arena_printf(a, "%.*s-%.*s%s", (int)n_kept, stem, HASH_DIGITS,
		sha256_hex(a, stem, strlen(stem)), end);
}

char *name_cut(struct arena *a, const char *name, size_t max_chars)
{
	size_t n = strnlen(name, max_chars);

	while (n > 0 && strchr(".-", name[n - 1]))
		n--;
	return arena_dupn(a, name, n);
}
