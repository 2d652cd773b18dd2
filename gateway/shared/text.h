/* Foreign bytes made safe for a line of text. All write at most `end - at` bytes, and return the
 * new `at`. */
#ifndef GATEWAY_SHARED_TEXT_H
#define GATEWAY_SHARED_TEXT_H

#include <stddef.h>

#include "gateway/core/verdict.h"

/* Between the quotes of a JSON string. Bytes that are not UTF-8, and NUL, become U+FFFD. */
char *text_json(char *at, const char *end, struct span s);

/* A request path between the quotes of a JSON string: all that is not printable ASCII is
 * percent-encoded. */
char *text_path(char *at, const char *end, struct span s);

/* Between the quotes of a Prometheus label value. */
char *text_label(char *at, const char *end, struct span s);

/* Inline, so that a literal is copied without a call. */
static inline char *text_add(char *at, const char *end, const char *s)
{
	return (size_t)(end - at) < strlen(s) ? at : mempcpy(at, s, strlen(s));
}

char *text_number(char *at, const char *end, uint64_t n);

#endif
