/* `toolkit diff` on documents, manifests, or views of a cluster. */
#ifndef CLI_MANIFESTS_DIFF_COMPARE_H
#define CLI_MANIFESTS_DIFF_COMPARE_H

#include "cli/manifests/cluster.h"
#include "compiler/diff/diff.h"

/* Compares the APIs in two lists of struct toolkit_document. APIs are paired by name, unless each
 * side has only one. Documents without an API count as one API. */
void compare_files(struct arena *a, const struct vec *before, const struct vec *after,
	struct toolkit_diagnostics *ret);

/* Returns the names (const char *) of the ConfigMaps that hold the API's documents. */
struct vec compare_definitions(const struct cluster *c, struct ref api);

/* Compares one API in two clusters. `files` maps the ConfigMaps of `after` to file names for
 * diagnostics. See toolkit_diff for ret_broken. */
bool compare_clusters(const struct cluster *before, struct cluster after, struct ref api,
	const struct json *files, struct toolkit_diagnostics *ret, struct vec *ret_broken,
	struct err *err) MUST_CHECK;

/* Adds an error for each client of each broken operation. usage is the portal's response to GET
 * /apis/{id}/clients. */
void compare_name_callers(struct arena *a, const struct broken_document *broken,
	const struct json *usage, struct toolkit_diagnostics *ret);

#endif
