/* The response for a refusal, byte for byte as clients of WSO2's gateway know it. */
#ifndef GATEWAY_CORE_FAULT_H
#define GATEWAY_CORE_FAULT_H

#include <stddef.h>

#include "gateway/core/verdict.h"

struct arena;
struct origin;

enum {
	FAULTS_MAX = 64,
};

/* WSO2's texts for a code. Many refusals share one. */
struct fault {
	int code;
	const char *message;
	const char *description; /* without one, the message is sent as plain text */
};

extern const struct fault faults[];
extern const size_t n_faults;

/* NULL when the table has no such code. */
const struct fault *fault_find(int code);

/* Each of these makes *ret a VERDICT_ANSWER. */
void fault_set(struct arena *a, enum refusal_id refusal, struct verdict *ret);
void fault_describe(
	struct arena *a, enum refusal_id refusal, const char *description, struct verdict *ret);
void fault_text(int status, const char *body, struct verdict *ret);
void fault_redirect(
	struct arena *a, const struct origin *to, struct span target, struct verdict *ret);

/* Turns a refusal in plain text into JSON for a client that asks for it. */
void fault_negotiate(struct arena *a, struct span accept, struct verdict *v);

/* {"fault":{"code":…, "message":"…", "description":"…"}} */
struct span fault_json(struct arena *a, int code, const char *message, const char *description);

#endif
