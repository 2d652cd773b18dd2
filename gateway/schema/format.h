/* The values of the keyword `format` that are enforced. */
#ifndef GATEWAY_SCHEMA_FORMAT_H
#define GATEWAY_SCHEMA_FORMAT_H

#include "lib/base/span.h"

struct string_format {
	const char *name;
	const char *expected; /* for messages: "a date such as 2024-12-31" */
	bool (*is_valid)(struct span text);
	/* The check for lenient validation. If it is NULL, any text is accepted. */
	bool (*is_tolerated)(struct span text);
};

struct number_format {
	const char *name;
	const char *minimum;
	const char *maximum;
	bool is_strict_only; /* lenient validation does not check this range */
};

/* These return the format with that name, or NULL if the type has no such format. */
const struct string_format *string_format_find(const char *name);
const struct number_format *number_format_find(const char *name);

/* Returns whether the format is a time, and the text has that format if its offset is read in the
 * basic form of ISO 8601, such as "+0530". */
bool string_format_accepts_basic_offset(const struct string_format *format, struct span text);

#endif
