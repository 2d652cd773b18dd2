/* Collects the lines about one operation, each of which has a name, a value and a source.
 *
 * Values come from the contract (the gateway's compiled configuration) or from the merged settings.
 * Sources come from the model, which records where each value was written: in a line of a document,
 * a field of the API or an APIPolicy. */
#ifndef COMPILER_EXPLAIN_WRITER_H
#define COMPILER_EXPLAIN_WRITER_H

#include "compiler/policy/precedence.h"
#include "compiler/setting/row.h"

struct map;
struct verdict;

/* The operation to explain, both as the model has it (m, op) and as compiled (api, compiled). */
struct explained {
	struct model *m;
	const struct model_operation *op;
	const struct toolkit_settings *settings;
	const struct policies *limits;	 /* the rate limits whose values are known */
	const struct contract *contract; /* as a gateway loads it */
	const struct contract_api *api;
	const struct contract_operation *compiled; /* NULL if the operation is hidden */
	const struct verdict *call;		   /* NULL if the whole operation is explained */
	struct map *root_values; /* struct merged, by row: the operations of m share them */
};

struct line_writer {
	struct arena *a;
	const struct explained *subject;
	struct reader *r;
	struct place root;
	struct json *lines;
};

void line_add(const struct line_writer *w, const char *name, const char *value, const char *source);

/* Appends `more` to `head`, with the separator unless `head` is empty. */
const char *text_join(struct arena *a, const char *head, const char *separator, const char *more);

/* Returns a string without its quotes, a list with commas, and any other value as JSON. */
const char *value_text(struct arena *a, const struct json *v);

/* Returns the path of a field of the API, or the file and line in a document. */
const char *place_text(const struct line_writer *w, struct place p);

const char *setting_origin_text(const struct line_writer *w, const struct setting_origin *o);

/* Returns the root's merged value. It is merged only once, because many policies make that costly.
 */
struct merged root_merge(const struct line_writer *w, const struct setting_row *row);

/* Describes the source with the highest precedence for a setting of op, or of the root if op is
 * NULL. */
const char *source_text(const struct line_writer *w, const struct model_operation *op,
	const char *extension, const char *otherwise);

/* Strips the prefix of an object that belongs to an APIPolicy, which the source already names. */
const char *object_name(const char *name);

#endif
