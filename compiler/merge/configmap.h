/* The document in a ConfigMap with several entries: the root, and the files that it refers to.
 *
 * "schemas/pet.yaml" is the entry "schemas_pet.yaml", as apictl writes it, or else "pet.yaml", as
 * kubectl and kustomize do.
 */
#ifndef COMPILER_MERGE_CONFIGMAP_H
#define COMPILER_MERGE_CONFIGMAP_H

#include "compiler/toolkit.h"

/* Merges the entries into one document, which is copied to the arena with its texts. Diagnostics
 * name an entry by `prefix` and its key. Fails with ERR_CONFLICT if there is no root, or no root
 * that refers to all other candidates. Error messages are worded to follow the ConfigMap's name. */
bool configmap_merge(struct arena *a, const struct json *configmap, const char *prefix,
	struct toolkit_document *ret, struct err *err) MUST_CHECK;

#endif
