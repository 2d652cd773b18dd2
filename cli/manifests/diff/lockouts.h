/* Finds the edits of manifests that lock callers out, although documents and settings are
 * unchanged. */
#ifndef CLI_MANIFESTS_DIFF_LOCKOUTS_H
#define CLI_MANIFESTS_DIFF_LOCKOUTS_H

#include "cli/manifests/versions.h"

/* Warns of a retired or blocked API, an edited Security and a lower limit. An object is compared
 * only if both versions have it, because it may be kept outside the files. */
void lockouts_warn(struct arena *a, const struct version *old, const struct version *fresh,
	struct toolkit_diagnostics *ret);

#endif
