/* The files of one gateway: manifests, documents, overlays and scripts. */
#ifndef LAPTOP_CHECK_FOLDER_H
#define LAPTOP_CHECK_FOLDER_H

#include "toolkit/toolkit.h"

/* paths: of folders or files. Fills a list of struct manifest, with ConfigMaps for the other files,
 * and with an API if there is none. The list stays empty if no file is a manifest. */
bool manifests_read(struct arena *a, const struct vec *paths, struct vec *manifests,
	struct toolkit_diagnostics *ret, struct err *err) MUST_CHECK;

#endif
