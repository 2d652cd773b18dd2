/* Proposals for calls that the document has no operation for. */
#ifndef COMPILER_LEARN_UNKNOWN_CALL_H
#define COMPILER_LEARN_UNKNOWN_CALL_H

#include "compiler/learn/proposal.h"

/* Proposes a new operation or a multi-segment parameter for a call. `path` is relative to the base
 * path, and begins with "/". Calls that differ only in ids get the same text. */
struct proposal unknown_call_propose(
	struct arena *a, const struct model *m, const char *method, const char *path);

#endif
