/* Names that the compiler does not know, and those that were probably meant. */
#ifndef COMPILER_OPENAPI_SPELLING_H
#define COMPILER_OPENAPI_SPELLING_H

#include "compiler/openapi/reader.h"

/* Equal but for case and a slip of the keyboard. Accepts NULL as word. */
bool word_is_close(const char *word, const char *known);

bool key_is_extension(const char *key); /* "x-…" or "X-…" */

/* In a field of the API it is an error, as it is for kubectl. */
void field_warn_unknown(struct reader *r, struct place p);

/* Warns of each other member of the object. */
void fields_check(struct reader *r, struct place p, const char *const *known, size_t n);

/* The same for an object of OpenAPI, which may have extensions. */
void fields_check_extensible(struct reader *r, struct place p, const char *const *known, size_t n);

#endif
