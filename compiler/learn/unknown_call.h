/* Proposes changes to an OpenAPI document for logged requests that match none of its operations. */
#ifndef COMPILER_LEARN_UNKNOWN_CALL_H
#define COMPILER_LEARN_UNKNOWN_CALL_H

#include "compiler/learn/proposal.h"

/* Proposes either a new operation, or that a path parameter may contain slashes. `path` is relative
 * to the base path, and begins with "/". Paths that differ only in ids, such as /jobs/17 and
 * /jobs/18, get the same proposal text. */
struct proposal unknown_call_propose(
	struct arena *a, const struct model *m, const char *method, const char *path);

#endif
