/* Reads an API's OpenAPI documents from the ConfigMaps in spec.definition, and makes the copies
 * that image builds use. The documents are parsed only once in each reconcile. */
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

/* Returns why `text` must not replace the API's only document `stored`, or NULL if no operation
 * would lose a guard. */
const char *definitions_find_lost_guards(
	const struct inputs *in, struct span stored, const char *text);

/* Prepares the compiler's inputs for comparing two versions of a document. They consist of `text`
 * and the API's overlays, settings and Securities. Returns false if the overlays cannot be
 * applied. */
bool definitions_with_text(
	struct arena *a, const struct inputs *in, struct span text, struct toolkit_inputs *ret);

/* Returns a ConfigMap with the complete text of document i, compressed with gzip. */
struct json *definitions_packed(const struct inputs *in, size_t i, const char *name);

/* Returns the name of the ConfigMap with the copy of a document. The usual name can collide: the
 * APIs "store" and "store-v2" get the same one for ConfigMap "store-v2". The API that comes second
 * then uses a longer name permanently. */
const char *definitions_copy_name(const struct inputs *in, const char *config_map);

/* Returns the ConfigMap from which a build reads document i. */
struct json *definitions_copy(const struct inputs *in, size_t i, const char **ret_entry);

#endif
