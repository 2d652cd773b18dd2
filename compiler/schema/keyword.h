/* The keywords of a schema whose values are no schemas, checked and in the form of a contract. */
#ifndef COMPILER_SCHEMA_KEYWORD_H
#define COMPILER_SCHEMA_KEYWORD_H

#include "compiler/openapi/reader.h"
#include "lib/base/map.h"

struct keyword_reader {
	struct reader *r;
	struct arena *a;      /* for the results */
	struct map *patterns; /* those that have compiled, in r->a */
	bool only_warns;      /* an invalid keyword is left out with a warning */
};

/* Reports an invalid keyword, and returns NULL. */
struct json *keyword_refuse(struct keyword_reader *k, struct place p, const char *fmt, ...)
	PRINTF_LIKE(3, 4);

/* Each returns the value for the contract. NULL: the keyword has no effect, or is invalid. */
struct json *keyword_type(struct keyword_reader *k, struct place p);
struct json *keyword_count(struct keyword_reader *k, struct place p);
struct json *keyword_number(struct keyword_reader *k, struct place p);
struct json *keyword_divisor(struct keyword_reader *k, struct place p);
struct json *keyword_flag(struct keyword_reader *k, struct place p);
struct json *keyword_mark(struct keyword_reader *k, struct place p); /* only `true` counts */
struct json *keyword_format(struct keyword_reader *k, struct place p);
struct json *keyword_pattern(struct keyword_reader *k, struct place p);
struct json *keyword_required(struct keyword_reader *k, struct place p);
struct json *keyword_dependent_required(struct keyword_reader *k, struct place p);
struct json *keyword_enum(struct keyword_reader *k, struct place p); /* as enumJson */
struct json *keyword_const(struct keyword_reader *k, struct place p);
struct json *keyword_recursive_ref(struct keyword_reader *k, struct place p);

/* Reports at p if the text is no regular expression. */
bool keyword_pattern_is_valid(struct keyword_reader *k, struct place p, const char *text);

#endif
