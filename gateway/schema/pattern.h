/* Regular expressions of ECMA-262 with the flag "u", translated for PCRE2.
 *
 * Syntax that only other dialects have, such as (?i) and [[:alpha:]], keeps its usual meaning. A
 * look-behind must have a fixed length. A compiled pattern is immutable, and threads may share it.
 */
#ifndef GATEWAY_SCHEMA_PATTERN_H
#define GATEWAY_SCHEMA_PATTERN_H

#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct arena;
struct err;
struct pattern;

/* The working memory for the searches of one thread. A zeroed struct is ready for use. */
struct pattern_memory {
	void *data;    /* pcre2_match_data */
	void *context; /* pcre2_match_context */
	void *stack;   /* pcre2_jit_stack, or NULL until a search needs it */
};

void pattern_memory_fini(struct pattern_memory *m);

/* Compiles a pattern, which lives as long as the arena. Returns NULL on an error. */
const struct pattern *pattern_compile(
	struct arena *a, const char *text, struct err *err) MUST_CHECK;
const char *pattern_text(const struct pattern *p);
/* Returns the size of the compiled code, which is allocated outside the arena. */
size_t pattern_bytes(const struct pattern *p);

/* Returns whether the pattern occurs in the UTF-8 text, and subtracts the work from *steps. *steps
 * becomes negative if the search runs out of steps or memory. Unless is_strict is set, a match with
 * Perl's meaning of ".", \s and "[]" is accepted too. */
bool pattern_matches(const struct pattern *p, struct span text, bool is_strict,
	struct pattern_memory *m, int64_t *steps);

#endif
