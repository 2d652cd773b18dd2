/* The values of the keyword `format` that are enforced. */
#ifndef GATEWAY_SCHEMA_FORMAT_H
#define GATEWAY_SCHEMA_FORMAT_H

#include <stdbool.h>

#include "lib/base/span.h"

struct string_format {
	const char *name;
	const char *expected; /* for messages: "a date such as 2024-12-31" */
	bool (*is_valid)(struct span text);
	bool (*is_tolerated)(struct span text); /* by a check that is not strict; NULL: all texts */
};

struct number_format {
	const char *name;
	const char *minimum;
	const char *maximum;
	bool is_strict_only;
};

/* NULL: no such format for that type. */
const struct string_format *string_format_find(const char *name);
const struct number_format *number_format_find(const char *name);

#endif
