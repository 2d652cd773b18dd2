/* `toolkit diff` on documents, manifests, or views of a cluster. */
#ifndef CLI_MANIFESTS_COMPARE_H
#define CLI_MANIFESTS_COMPARE_H

#include "cli/manifests/cluster.h"
#include "compiler/diff/diff.h"

/* Compares each API of the old files with the one of its name in the new files; a single API with
 * a single one of any name. Without an API, the documents count as one. before and after are lists
 * of struct toolkit_document. */
void compare_files(struct arena *a, const struct vec *before, const struct vec *after,
	struct toolkit_diagnostics *ret);

/* The API's ConfigMaps with documents, const char *. */
struct vec compare_definitions(const struct cluster *c, struct ref api);

/* files has a name for diagnostics, by ConfigMap of `after`. ret_broken: as for toolkit_diff. */
bool compare_clusters(const struct cluster *before, struct cluster after, struct ref api,
	const struct json *files, struct toolkit_diagnostics *ret, struct vec *ret_broken,
	struct err *err) MUST_CHECK;

/* Adds an error for each client of each operation. usage is the portal's response to GET
 * /apis/{id}/clients. */
void compare_name_callers(struct arena *a, const struct broken_document *broken,
	const struct json *usage, struct toolkit_diagnostics *ret);

#endif
