/* Explains which settings apply to a call. The gateway's core routes the call, and the compiler's
 * merge records the source of each setting. */
#ifndef COMPILER_EXPLAIN_EXPLAIN_H
#define COMPILER_EXPLAIN_EXPLAIN_H

#include "compiler/toolkit.h"
#include "gateway/core/contract/endpoint.h"

struct explained;

struct explain_question {
	const char *method; /* NULL asks about all operations */
	const char *target;
	const struct policies *limits; /* the inputs' rate limits, without placeholders */
	struct environment variables;
	/* Adds further members to the result for one operation. It may be NULL. */
	void (*extend)(void *arg, const struct explained *subject, struct json *operation);
	void *arg;
	bool is_member;	    /* of a shared gateway */
	struct json *notes; /* a list that gets further notes; may be NULL */
};

/* Returns {operations: [{method, path, open, securities, settings}]}, with the settings of lines.h.
 * If the gateway responds to the call itself, the result also has {answer: {status, reason}}.
 * Returns NULL if it has added errors to *ret. */
struct json *toolkit_explain(struct arena *a, const struct toolkit_inputs *in,
	const struct explain_question *q, struct toolkit_diagnostics *ret);

#endif
