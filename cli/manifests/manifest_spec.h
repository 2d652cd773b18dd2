/* Checks the spec of a manifest with the operator's decoders. */
#ifndef CLI_MANIFESTS_MANIFEST_SPEC_H
#define CLI_MANIFESTS_MANIFEST_SPEC_H

#include "compiler/openapi/model.h"
#include "lib/api/kind.h"

struct findings;

/* Turns findings into diagnostics. object.path names the object, as in "API store". */
void findings_report(struct reader *r, struct place object, const struct findings *f);

/* Reports the decoder's findings, and unknown fields with the severity `unknown`. The kind must be
 * one of the operator's. */
void spec_check(
	struct reader *r, struct place object, enum kind kind, enum toolkit_severity unknown);

#endif
