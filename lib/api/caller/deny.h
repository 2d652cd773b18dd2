/* spec.deny of a Security: the callers that it refuses although their credentials are valid. */
#ifndef LIB_API_CALLER_DENY_H
#define LIB_API_CALLER_DENY_H

#include "lib/api/field.h"

enum {
	DENY_MAX_ENTRIES = 1000,
	DENY_MAX_BYTES = 128 * 1024, /* as JSON; the lists of an API's issuers share one Secret */
	/* A list that exceeds the limit by no more than this is invalid, but still applies. */
	DENY_RESERVE_BYTES = 64 * 1024,
};

extern const struct field deny_fields[2];

/* Decodes spec.deny into [{claim, values}], with each claim once and its values as strings. Returns
 * NULL if nobody is denied. Invalid parts are reported as findings and left out. A list that
 * gateways could not load also results in NULL, and sets *ret_is_too_large. */
struct json *deny_decode(struct findings *f, const struct json *spec, bool *ret_is_too_large);

/* Returns the union of two decoded lists. Either may be NULL, and so may the result. */
struct json *deny_union(struct arena *a, const struct json *x, const struct json *y);

#endif
