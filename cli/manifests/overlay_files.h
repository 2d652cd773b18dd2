/* Overlays among plain files. All lists have struct toolkit_document *. */
#ifndef CLI_MANIFESTS_OVERLAY_FILES_H
#define CLI_MANIFESTS_OVERLAY_FILES_H

#include "compiler/toolkit.h"

/* The file has the key "overlay", and is no OpenAPI document. Parses it. */
bool file_is_overlay(struct arena *a, struct toolkit_document *file);

/* The documents among the files, with the overlays among them applied in their order. */
struct toolkit_inputs overlay_files_apply(struct arena *a, const struct vec *files);

/* For files that no API has used: warns of the overlays, and returns the others. */
struct vec overlay_files_reject(
	struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret);

/* The first file with all others applied, as YAML. NULL: *ret has errors. */
const char *overlay_files_render(
	struct arena *a, const struct vec *files, struct toolkit_diagnostics *ret);

#endif
