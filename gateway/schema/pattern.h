/* Regular expressions of ECMA-262 with the flag "u", translated for PCRE2.
 *
 * Syntax that only other dialects have, such as (?i) and [[:alpha:]], keeps its usual meaning. A
 * look-behind must have a fixed length. A compiled pattern is immutable, and threads may share it.
 */
#ifndef GATEWAY_SCHEMA_PATTERN_H
#define GATEWAY_SCHEMA_PATTERN_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/attr.h"
#include "lib/base/span.h"

struct arena;
struct err;
struct pattern;

/* The memory of searches, for one thread. Zero-initialised is ready. */
struct pattern_memory {
	void *data;
	void *context;
	void *stack;
};

void pattern_memory_fini(struct pattern_memory *m);

/* Lives as long as the arena. */
const struct pattern *pattern_compile(
	struct arena *a, const char *text, struct err *err) MUST_CHECK;
const char *pattern_text(const struct pattern *p);
size_t pattern_bytes(const struct pattern *p); /* of its code, which is outside the arena */

/* Searches UTF-8 text, and subtracts the work from *steps. They end below 0 if the search ran out
 * of steps or memory. A search that is not strict also accepts Perl's reading of ".", \s and "[]".
 */
bool pattern_matches(const struct pattern *p, struct span text, bool is_strict,
	struct pattern_memory *m, int64_t *steps);

#endif
