/* Resolves and checks the APIs in manifests with api-svc's own code. In diagnostics, a document
 * inside a ConfigMap is called "FILE#CONFIGMAP". */
#ifndef CLI_MANIFESTS_APIS_H
#define CLI_MANIFESTS_APIS_H

#include "cli/manifests/cluster.h"
#include "cli/manifests/manifest.h"
#include "lib/base/map.h"

/* How apis_check treats the objects that APIs refer to. */
enum object_check {
	OBJECTS_IGNORED,
	OBJECTS_OPTIONAL, /* they are checked, and a missing one produces a note */
	OBJECTS_COMPLETE, /* references.h warns of missing ones instead */
};

struct manifest_set {
	struct arena *a;
	const struct vec *manifests;
	struct json *notes; /* a set of strings, or NULL to collect no notes */
	bool is_complete;   /* OBJECTS_COMPLETE applies */
	/* The other members are filled on first use. */
	struct manifest_index index;
	const struct namespaces *namespaces;
	struct map clusters; /* by namespace */
};

/* Extracts the manifests from a list of struct toolkit_document, and generates ConfigMaps for the
 * files that their APIs refer to. Returns the remaining files. */
struct vec files_sort(struct arena *a, const struct vec *files, struct vec *manifests,
	struct toolkit_diagnostics *ret);

/* Reads the API's inputs into `a`, and returns its in-memory cluster. Missing or unreadable
 * documents are reported in *d, which uses the set's arena. */
const struct cluster *api_resolve(struct arena *a, struct manifest_set *set,
	const struct manifest *api, struct inputs *ret, struct toolkit_diagnostics *d);

/* Checks the documents and settings of each API, and returns the number of APIs. */
size_t apis_check(struct arena *a, const struct vec *manifests, enum object_check objects,
	struct toolkit_diagnostics *ret);

/* Does for the documents of no API what OBJECTS_COMPLETE does for an API. They belong to the first
 * namespace that a manifest names. */
void loose_documents_check_references(struct arena *a, const struct vec *manifests,
	const struct toolkit_scan *scan, struct toolkit_diagnostics *ret);

#endif
