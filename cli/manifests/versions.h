/* The APIs among files, with their documents and overlays. */
#ifndef CLI_MANIFESTS_VERSIONS_H
#define CLI_MANIFESTS_VERSIONS_H

#include "compiler/toolkit.h"
#include "lib/api/object.h"

/* An API as one set of files has it. */
struct version {
	struct ref ref;	  /* without a name if the files have only documents */
	const char *file; /* of its manifest */
	struct toolkit_inputs inputs;
};

/* From a list of struct toolkit_document to one of struct version. */
struct vec versions_find(struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret);

#endif
