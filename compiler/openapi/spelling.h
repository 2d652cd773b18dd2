/* Detects unknown and misspelt names. */
#ifndef COMPILER_OPENAPI_SPELLING_H
#define COMPILER_OPENAPI_SPELLING_H

#include "compiler/openapi/reader.h"

/* Returns whether the words are equal except for case and typos. `word` may be NULL. */
bool word_is_close(const char *word, const char *known);

/* Warns of a name that is probably not meant as an application's own method, such as DELTE. */
void method_warn_misspelt(struct reader *r, const char *code, struct place p, const char *name);

bool key_is_extension(const char *key); /* "x-…" or "X-…" */

/* Warns of a member of a document that is misspelt or misplaced. If it is a guard, the edit is
 * refused instead. r->n_ignored_guards then grows, and the caller refuses the operations around it.
 */
void field_report_ignored(
	struct reader *r, const char *code, struct place p, bool is_guard, const char *text);

/* Reports a member and returns true if it is a misspelt `security` that names a scheme. */
bool field_refuse_misspelt_security(struct reader *r, struct place p);

/* Warns of an unknown field. In the API object it is an error, as it is for kubectl. */
void field_warn_unknown(struct reader *r, struct place p);

/* Reports each member of the object that is not in `known`. */
void fields_check(struct reader *r, struct place p, const char *const *known, size_t n);

/* Works like fields_check, but allows extensions, as OpenAPI's objects do. It is meant for the
 * objects that may have `security`. */
void fields_check_extensible(struct reader *r, struct place p, const char *const *known, size_t n);

#endif
