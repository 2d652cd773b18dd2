/* The files of one gateway: manifests, documents, overlays and scripts. */
#ifndef CLI_MANIFESTS_FOLDER_H
#define CLI_MANIFESTS_FOLDER_H

#include "compiler/toolkit.h"

/* Reads folders or files into a list of struct manifest. Generates ConfigMaps for the plain files,
 * and a default API if there is none. The list remains empty if no file is a manifest. */
bool manifests_read(struct arena *a, const struct vec *paths, struct vec *manifests,
	struct toolkit_diagnostics *ret, struct err *err) MUST_CHECK;

/* Returns the manifests (struct manifest *) of a folder or file, without those of the files that
 * cannot be read or parsed. *ret_is_complete is false if there is such a file. */
struct vec manifests_read_valid(struct arena *a, const char *path, bool *ret_is_complete);

#endif
