/* The spec of an object among manifests, as the operator decodes it. */
#ifndef CLI_MANIFESTS_MANIFEST_SPEC_H
#define CLI_MANIFESTS_MANIFEST_SPEC_H

#include "compiler/openapi/model.h"
#include "lib/api/kind.h"

struct findings;

/* object.path names the object in messages: "API store". */
void findings_report(struct reader *r, struct place object, const struct findings *f);

/* Reports the decoder's findings, and unknown fields with that severity. kind: one for which
 * kind_is_ours holds. */
void spec_check(
	struct reader *r, struct place object, enum kind kind, enum toolkit_severity unknown);

#endif
