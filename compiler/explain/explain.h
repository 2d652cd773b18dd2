/* What applies to a call. The gateway's core routes it, and the compiler's merge has the sources.
 */
#ifndef COMPILER_EXPLAIN_EXPLAIN_H
#define COMPILER_EXPLAIN_EXPLAIN_H

#include "compiler/toolkit.h"
#include "gateway/core/contract/endpoint.h"

struct explain_question {
	const char *method; /* NULL: about all operations */
	const char *target;
	const struct policies *limits; /* those of the inputs that are no placeholders */
	struct environment variables;
};

/* {operations: [{method, path, settings: see lines.h}]}. If the gateway answers the call itself,
 * also {answer: {status, reason}}. NULL: *ret has errors. */
struct json *toolkit_explain(struct arena *a, const struct toolkit_inputs *in,
	const struct explain_question *q, struct toolkit_diagnostics *ret);

#endif
