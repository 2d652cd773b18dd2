/* The document in a ConfigMap with several entries: the root, and the files that it refers to.
 *
 * "schemas/pet.yaml" is the entry "schemas_pet.yaml", as apictl writes it, or else "pet.yaml", as
 * kubectl and kustomize do.
 */
#ifndef COMPILER_MERGE_CONFIGMAP_H
#define COMPILER_MERGE_CONFIGMAP_H

#include "compiler/toolkit.h"

/* Diagnostics name an entry as `prefix` and its key. The result is in the arena, with its texts.
 * ERR_CONFLICT: there is no root, or none that refers to all others. The message continues the
 * ConfigMap's name. */
bool configmap_merge(struct arena *a, const struct json *configmap, const char *prefix,
	struct toolkit_document *ret, struct err *err) MUST_CHECK;

#endif
