/* Collects what `apictl check -A` reports about one object. */
#ifndef CLI_MANIFESTS_REVIEW_FINDINGS_H
#define CLI_MANIFESTS_REVIEW_FINDINGS_H

#include "compiler/toolkit.h"
#include "lib/api/object.h"

struct cluster;

struct review {
	const struct cluster *cluster; /* its arena is for temporary values */
	struct ref object;
	struct arena *arena; /* for the diagnostics */
	struct toolkit_diagnostics *diagnostics;
};

/* Adds a diagnostic about the object, unless it has the same one. The texts are copied. */
void review_add(
	struct review *r, enum toolkit_severity severity, const char *code, const char *message);

#endif
