/* The OpenAPI documents of an API. They are parsed once in a reconcile, and kept in its context. */
#ifndef API_SVC_INPUTS_DEFINITIONS_H
#define API_SVC_INPUTS_DEFINITIONS_H

#include <stddef.h>

#include "lib/base/span.h"

/* The key in world->env that maps ConfigMap names to files. It exists only without a cluster. */
#define ENV_FILES "files"

struct arena;
struct inputs;
struct json;
struct needs;
struct toolkit_inputs;

void definitions_read(struct inputs *in);
void definitions_need(const struct inputs *in, struct needs *n);

/* Returns the errors that the API would have with this text as its only document, or NULL. */
const char *definitions_try(const struct inputs *in, const char *text);

/* Makes the inputs for a comparison: the text with the API's overlays, settings and Securities.
 * Returns false if the overlays cannot be applied. */
bool definitions_with_text(
	struct arena *a, const struct inputs *in, struct span text, struct toolkit_inputs *ret);

/* Returns a ConfigMap with document i and its descriptions, in gzip. */
struct json *definitions_packed(const struct inputs *in, size_t i, const char *name);

/* Returns the name for the copy of a document. The APIs "store" and "store-v2" would get the same
 * name for ConfigMap "store-v2", so the later API uses the long form and keeps it. */
const char *definitions_copy_name(const struct inputs *in, const char *config_map);

/* Returns the ConfigMap from which a build reads document i. */
struct json *definitions_copy(const struct inputs *in, size_t i, const char **ret_entry);

#endif
