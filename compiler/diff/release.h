/* The operations of all documents of one image, as a rollback compares them. */
#ifndef COMPILER_DIFF_RELEASE_H
#define COMPILER_DIFF_RELEASE_H

#include "compiler/openapi/model.h"
#include "compiler/toolkit.h"
#include "lib/base/map.h"

struct routed_operation {
	struct model *model;
	const struct model_operation *op;
	const char *name;     /* "GET /store/items/{id}" */
	struct span key;      /* "GET /store/items/{}" */
	struct span template; /* with the base path, in lower case */
	uint32_t spanning;    /* the segment of `template` that takes several, from 1; or 0 */
};

struct release {
	struct vec models;     /* struct model * */
	struct vec operations; /* struct routed_operation *, including hidden ones */
	struct map by_key;
};

/* Adds the documents to *ret. Returns false if one has errors, in which case operations may be
 * missing or incomplete. */
bool release_read(struct arena *a, const struct toolkit_inputs *in, struct release *ret);

#endif
