/* Generates ConfigMaps from the plain files next to manifests, as kubectl or kustomize would. */
#ifndef CLI_MANIFESTS_CONFIGMAPS_H
#define CLI_MANIFESTS_CONFIGMAPS_H

#include "compiler/toolkit.h"

/* Derives a ConfigMap's name from a path: "orders/openapi.json" becomes "orders-openapi". */
char *configmap_name_of(struct arena *a, const char *path);

/* Parses the file, and reports whether it has the key "openapi" or "swagger". */
bool file_is_openapi(struct arena *a, struct toolkit_document *file);

/* Adds the ConfigMaps that APIs refer to but the manifests lack, and returns the unused files
 * (struct toolkit_document).
 *
 * For a document or overlay, it takes the file with the ConfigMap's name, or else the only
 * candidate in the API's folder, or else the only candidate overall. Hooks get all *.lua files. If
 * there is an API, an unused overlay causes a warning and is not returned.
 */
struct vec configmaps_generate(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret);

#endif
