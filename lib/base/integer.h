/* Parses decimal integers in text that nobody has checked. */
#ifndef LIB_BASE_INTEGER_H
#define LIB_BASE_INTEGER_H

#include <stdint.h>

#include "lib/base/span.h"

/* Parses text that has only digits, or a minus sign before them if min is negative. Returns false
 * and leaves *ret unchanged for any other text, or if the number is not from min to max. */
bool integer_parse(struct span text, int64_t min, int64_t max, int64_t *ret);

/* Works like integer_parse for a string that may be NULL, but returns the number, or `otherwise`.
 */
int64_t integer_or(const char *text, int64_t min, int64_t max, int64_t otherwise);

#endif
