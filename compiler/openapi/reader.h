/* Places in a document, and the diagnostics that name them.
 *
 * A place is a value together with its path, such as "paths./products.get". Reading goes on after
 * an error, so that one run reports all of them.
 */
#ifndef COMPILER_OPENAPI_READER_H
#define COMPILER_OPENAPI_READER_H

#include <stddef.h>

#include "compiler/toolkit.h"
#include "lib/base/attr.h"

struct json;
struct map;
struct reference_index;
struct yaml_lines;

/* One document, and the list that receives its diagnostics. */
struct reader {
	struct arena *a;
	struct toolkit_diagnostics *diagnostics;
	const char *document;
	const struct json *root;
	const struct yaml_lines *lines;
	struct reference_index *index; /* see reference.h; NULL until it is needed */
	size_t n_ignored_guards;       /* see field_report_ignored in spelling.h */
	struct map *parents;	       /* see learn/locate.h; only learn sets it */
	bool swagger2;
	bool only_warns;	   /* errors count as warnings */
	bool is_accepted_revision; /* as in struct toolkit_inputs */
	bool is_after_policies;	   /* the value is merged, so it may name objects of APIPolicies */
	bool has_query;		   /* the document is OpenAPI 3.2, which has the QUERY method */
};

struct place {
	const char *path;
	const char *key;	   /* the last step, unless it is part of path already */
	const struct json *at;	   /* the value, or NULL if it is absent */
	const struct json *around; /* gives the line when the value is absent */
	bool is_field;		   /* in the API object, not in a document */
};

/* These functions add an error or a warning. The same code at the same path is kept once.
 * reader_refuse returns false. */
bool reader_refuse(struct reader *r, const char *code, struct place p, const char *fmt, ...)
	PRINTF_LIKE(4, 5);
void reader_warn(struct reader *r, const char *code, struct place p, const char *fmt, ...)
	PRINTF_LIKE(4, 5);

/* Reports a fault that earlier releases accepted. In an edit it is an error. In an accepted
 * revision it is a warning that ends with `consequence`, such as "the gateway refuses the calls of
 * GET /a". The caller must make that true, and must leave the model fit to be compiled. */
void reader_refuse_edit(struct reader *r, const char *code, struct place p, const char *consequence,
	const char *fmt, ...) PRINTF_LIKE(5, 6);

/* Adds a note about the document or field at p. Unlike a warning, a note fails no strict check. */
void reader_note(struct reader *r, struct place p, const char *text);

/* Copies a diagnostic into the reader's arena and list, without counting it, and returns the copy.
 * If it names no document, the copy names the reader's. */
struct toolkit_diagnostic *reader_copy(struct reader *r, const struct toolkit_diagnostic *d);

/* Copies diagnostics in the same way, and adds their counts. */
void reader_add_all(struct reader *r, const struct toolkit_diagnostics *more, bool with_warnings);

/* These functions return whether a code has been reported, so that a warning is not repeated for
 * every operation. The second considers only paths that end with the key. */
bool reader_has_reported(const struct reader *r, const char *code);
bool reader_has_reported_at(const struct reader *r, const char *code, const char *key);

/* Returns a string's text, or a number or boolean as it was written (`version: 1.10`). Returns NULL
 * for other values. */
const char *reader_text(struct reader *r, const struct json *v);

/* These functions return the place one step below p: by its key, as a member that json_foreach
 * found, or as element i of a list. */
struct place place_get(struct reader *r, struct place p, const char *key);
struct place place_member(struct reader *r, struct place p, const struct json *v);
struct place place_element(struct reader *r, struct place p, size_t i, const struct json *v);

/* Appends the key to the path. This saves allocations for a place with many places below it. */
struct place place_settle(struct reader *r, struct place p);

#endif
