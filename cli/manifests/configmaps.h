/* Plain files beside manifests, in place of the ConfigMaps that kubectl or kustomize makes of them.
 */
#ifndef CLI_MANIFESTS_CONFIGMAPS_H
#define CLI_MANIFESTS_CONFIGMAPS_H

#include "compiler/toolkit.h"

/* The path as the name of a ConfigMap: "orders/openapi.json" is "orders-openapi". */
char *configmap_name_of(struct arena *a, const char *path);

/* The file has the key "openapi" or "swagger". Parses it. */
bool file_is_openapi(struct arena *a, struct toolkit_document *file);

/* Adds the ConfigMaps that APIs name and the manifests lack. That of a document gets the file of
 * its name, else the only document of the API's folder, else the only one of all; overlays
 * likewise. That of hooks gets the *.lua files. files and the result, those that were not used, are
 * lists of struct toolkit_document. Beside an API, an unused overlay is a warning instead. */
struct vec configmaps_generate(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret);

#endif
