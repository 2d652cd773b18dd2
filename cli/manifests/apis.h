/* The APIs among manifests, as api-svc reads them. A document is called "FILE#CONFIGMAP". */
#ifndef CLI_MANIFESTS_APIS_H
#define CLI_MANIFESTS_APIS_H

#include "cli/manifests/cluster.h"
#include "cli/manifests/manifest.h"
#include "lib/base/map.h"

struct manifest_set {
	struct arena *a;
	const struct vec *manifests;
	struct json *notes;  /* a set of texts; NULL: they are not wanted */
	struct map clusters; /* by namespace */
};

/* Sorts a list of struct toolkit_document into manifests, with ConfigMaps for the files that their
 * APIs name. Returns the other files. */
struct vec files_sort(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret);

/* Returns the API's cluster. A document that is missing or cannot be read is an error in *d. */
const struct cluster *api_resolve(struct manifest_set *set, const struct manifest *api,
	struct inputs *ret, struct toolkit_diagnostics *d);

/* Checks the documents and settings of each API, and returns their number. with_objects: also
 * against the objects that they name. One that the manifests lack is a note. */
size_t apis_check(struct arena *a, const struct vec *manifests, bool with_objects,
	struct toolkit_diagnostics *ret);

#endif
