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
	CLAIMS_MAX_NAMES = 16,	 /* of one rule */
	CLAIMS_MAX_VALUES = 100, /* of one of its claims */
	CLAIMS_MAX_TEXT = 1024,	 /* bytes of a name or a value */
};

/* Each returns what is wrong, in words that follow the path; NULL if nothing is. */
const char *claims_error(struct arena *a, const struct json *claims);
const char *claim_values_error(struct arena *a, const struct json *list, size_t max);

/* const char *: the values of the list, without those that are not valid. */
struct vec claim_values_texts(struct arena *a, const struct json *list);

#endif
