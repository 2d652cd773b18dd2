/* Handles overlays that are given as plain files. All lists hold struct toolkit_document *. */
#ifndef CLI_MANIFESTS_OVERLAY_FILES_H
#define CLI_MANIFESTS_OVERLAY_FILES_H

#include "compiler/toolkit.h"

/* Parses the file, and reports whether it has the key "overlay" and is not an OpenAPI document. */
bool file_is_overlay(struct arena *a, struct toolkit_document *file);

/* Applies the overlays among the files to the documents, in order, and returns the documents. */
struct toolkit_inputs overlay_files_apply(struct arena *a, const struct vec *files);

/* Warns of each overlay among files that no API uses, and returns the other files. */
struct vec overlay_files_reject(
	struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret);

/* Applies all other files to the first, and returns it as YAML. Returns NULL after adding errors to
 * *ret. */
const char *overlay_files_render(
	struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret);

#endif
