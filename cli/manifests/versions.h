/* Finds the APIs in a set of files, with their documents and overlays. */
#ifndef CLI_MANIFESTS_VERSIONS_H
#define CLI_MANIFESTS_VERSIONS_H

#include "compiler/toolkit.h"
#include "lib/api/object.h"

struct cluster;
struct inputs;
struct manifest;
struct manifest_set;

/* One version of an API, as a set of files defines it. */
struct version {
	struct ref ref;			 /* without a name if the files have only documents */
	const char *file;		 /* the file of its manifest */
	const struct manifest *manifest; /* NULL if the files have only documents */
	struct manifest_set *set;

	/* The other members are valid in the result of version_resolve. */
	struct toolkit_inputs inputs;
	const char *shared_gateway; /* NULL if it has its own pods */
	bool has_route;		    /* its manifest asks for an Ingress or an HTTPRoute */

	/* The objects around the API, and api-svc's view of it. Both are NULL without a manifest.
	 */
	const struct cluster *cluster;
	const struct inputs *resolved;
};

/* Returns a struct version for each API in a list of struct toolkit_document, and reports the files
 * with syntax errors. */
struct vec versions_find(struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret);

/* Reads the version's documents and settings into `a`, so that a caller with many versions need not
 * hold all of them. The diagnostics use the arena of versions_find. */
struct version version_resolve(
	struct arena *a, const struct version *v, struct toolkit_diagnostics *ret);

#endif
