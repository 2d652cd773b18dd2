/* The files of one gateway: manifests, documents, overlays and scripts. */
#ifndef CLI_MANIFESTS_FOLDER_H
#define CLI_MANIFESTS_FOLDER_H

#include "compiler/toolkit.h"

/* paths: of folders or files. Fills a list of struct manifest, with ConfigMaps for the other files,
 * and with an API if there is none. The list stays empty if no file is a manifest. */
bool manifests_read(struct arena *a, const struct vec *paths, struct vec *manifests,
	struct toolkit_diagnostics *ret, struct err *err) MUST_CHECK;

#endif
