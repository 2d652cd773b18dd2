/* Rewrites a regular expression of ECMA-262 in the syntax of PCRE2, for pattern.c. */
#ifndef GATEWAY_SCHEMA_ECMA_H
#define GATEWAY_SCHEMA_ECMA_H

#include <stddef.h>

struct arena;

enum {
	ECMA_MAX_PATTERN = 64 * 1024,
};

enum ecma_flag {
	ECMA_LIKE_PERL = 1 << 0, /* leaves ".", \s, \S and "[]" as they are */
	ECMA_COMPACT = 1 << 1,	 /* counted groups become subroutines, which PCRE2 does not copy */
};

/* A callout is a point in a pattern at which PCRE2 calls back, so that the caller can limit a
 * search's work. These properties of a pattern bound the work between two callouts. */
struct ecma_cost {
	size_t longest_run; /* the greatest m of a quantifier {m} or {m,n} */
	bool has_back_reference;
};

/* Returns the pattern in the syntax of PCRE2. To let the caller count steps, the result has a
 * callout at its start, after each "|" and after each quantifier with a variable count. Syntax
 * errors are left for PCRE2 to report. */
const char *ecma_translate(
	struct arena *a, const char *text, unsigned int flags, struct ecma_cost *ret_cost);

#endif
