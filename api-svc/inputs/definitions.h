/* The OpenAPI documents of an API. They are parsed once in a reconcile, and kept in its context. */
#ifndef API_SVC_INPUTS_DEFINITIONS_H
#define API_SVC_INPUTS_DEFINITIONS_H

#include <stddef.h>

/* In world->env, only without a cluster: the file of each ConfigMap, by its name. */
#define ENV_FILES "files"

struct inputs;
struct json;
struct needs;

void definitions_read(struct inputs *in);
void definitions_need(const struct inputs *in, struct needs *n);

/* The errors that the API would have with this text as its only document; NULL: none. */
const char *definitions_try(const struct inputs *in, const char *text);

/* A ConfigMap with document i and its descriptions, in gzip. */
struct json *definitions_packed(const struct inputs *in, size_t i, const char *name);

/* ConfigMap store-v2 is named after APIs store and store-v2. The later one gets the long name for
 * its copy, and keeps it. */
const char *definitions_copy_name(const struct inputs *in, const char *config_map);

/* The ConfigMap from which a build reads document i. */
struct json *definitions_copy(const struct inputs *in, size_t i, const char **ret_entry);

#endif
