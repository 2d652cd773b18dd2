/* Rules on claims as users write them: {client_id: [shop, kiosk]}.
 *
 * A value is a string, an integer or a boolean, and is compared as text.
 */
#ifndef LIB_API_CALLER_CLAIMS_H
#define LIB_API_CALLER_CLAIMS_H

#include <stddef.h>

#include "lib/base/vec.h"

struct arena;
struct json;

enum {
	CLAIMS_MAX_NAMES = 16,	 /* claims in one rule */
	CLAIMS_MAX_VALUES = 100, /* values of one claim */
	CLAIMS_MAX_TEXT = 1024,	 /* bytes of a name or a value */
};

/* These validate a rule, or the values of one claim. They return an error message that is meant to
 * follow the field's path, or NULL if the input is valid. */
const char *claims_error(struct arena *a, const struct json *claims);
const char *claim_values_error(struct arena *a, const struct json *list, size_t max);

/* Returns the valid values of the list as strings (const char *). */
struct vec claim_values_texts(struct arena *a, const struct json *list);

#endif
