/* Validates the schema keywords that contain no subschemas, and converts them for the contract. */
#ifndef COMPILER_SCHEMA_KEYWORD_H
#define COMPILER_SCHEMA_KEYWORD_H

#include "compiler/openapi/reader.h"
#include "lib/base/map.h"

struct keyword_reader {
	struct reader *r;
	struct arena *a;      /* for the results */
	struct map *patterns; /* the patterns that are known to be valid, in r->a */
	bool only_warns;      /* an invalid keyword is left out with a warning */
};

/* Reports an invalid keyword, and returns NULL. */
struct json *keyword_refuse(struct keyword_reader *k, struct place p, const char *fmt, ...)
	PRINTF_LIKE(3, 4);

/* Each of these functions returns the value for the contract, or NULL if the keyword is invalid or
 * has no effect. */
struct json *keyword_type(struct keyword_reader *k, struct place p);
struct json *keyword_count(struct keyword_reader *k, struct place p);
struct json *keyword_number(struct keyword_reader *k, struct place p);
struct json *keyword_divisor(struct keyword_reader *k, struct place p);
struct json *keyword_flag(struct keyword_reader *k, struct place p);
struct json *keyword_mark(struct keyword_reader *k, struct place p); /* ignores all but `true` */
struct json *keyword_format(struct keyword_reader *k, struct place p);
struct json *keyword_pattern(struct keyword_reader *k, struct place p);
struct json *keyword_required(struct keyword_reader *k, struct place p);
struct json *keyword_dependent_required(struct keyword_reader *k, struct place p);
struct json *keyword_enum(struct keyword_reader *k, struct place p); /* a list of JSON texts */
struct json *keyword_const(struct keyword_reader *k, struct place p);
struct json *keyword_recursive_ref(struct keyword_reader *k, struct place p);

/* Returns whether an array's schema has an enum of scalars. No array can match that, so it applies
 * to the items, as generators such as Flask-RESTX intend. */
bool schema_enum_is_for_items(const struct json *schema);

/* Returns whether the text is a valid regular expression, and reports it at p if it is not. */
bool keyword_pattern_is_valid(struct keyword_reader *k, struct place p, const char *text);

#endif
