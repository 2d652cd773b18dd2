/* Percent-encoding (RFC 3986). */
#ifndef LIB_BASE_PERCENT_H
#define LIB_BASE_PERCENT_H

#include "lib/base/span.h"

struct arena;
struct str;

#define PERCENT_UNRESERVED "-._~"

/* Appends the text, and encodes everything but letters, digits and the characters in `kept`. */
void percent_encode(struct str *s, struct span text, const char *kept);

/* Appends the text as one path segment or query value. */
void percent_add_component(struct str *s, const char *text);

/* Decodes %XX, and turns the character `blank` into a space: pass '+' for a form, and ' ' to
 * replace nothing. Returns false if a "%" is invalid, but copies it and still sets *ret. If there
 * is nothing to decode, *ret is the text itself. */
bool percent_decode(struct arena *a, struct span text, char blank, struct span *ret);

/* Returns a decoded copy, in which an invalid "%" stands for itself. */
char *percent_decode_string(struct arena *a, const char *text);

#endif
