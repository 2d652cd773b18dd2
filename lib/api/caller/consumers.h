/* spec.consumers of a Security of type apiKey: callers that are declared with the hashes of their
 * keys. */
#ifndef LIB_API_CALLER_CONSUMERS_H
#define LIB_API_CALLER_CONSUMERS_H

#include "lib/api/field.h"
#include "lib/base/vec.h"

enum {
	CONSUMERS_MAX = 5000,
	CONSUMERS_MAX_BYTES = 768 * 1024, /* as JSON; a Secret has room for this and a deny list */
};

extern const struct field consumer_fields[6];

struct consumers {
	/* [{name, keySha256, scopes, claims, plan}], or NULL without it; see expiry.h for `expires`
	 */
	struct json *valid;
	struct vec invalid; /* the consumer_key_id (const char *) of each key in an invalid entry */
};

/* Accepts only names that need no escaping in logs and headers. */
bool consumer_name_is_valid(const char *name);

/* Returns "<hash> <name>", which identifies one key of one consumer. */
char *consumer_key_id(struct arena *a, const char *name, const char *hash);

struct consumers consumers_decode(struct findings *f, const struct json *spec);

/* Returns the names of the plans (const char *) that a list of consumers has, each once. */
struct vec consumers_plans(struct arena *a, const struct json *list);

#endif
