/* A proposal is a change to an OpenAPI document, written as overlay actions, that needs a person's
 * review. `learn` prints proposals as comments. */
#ifndef COMPILER_LEARN_PROPOSAL_H
#define COMPILER_LEARN_PROPOSAL_H

#include "compiler/learn/locate.h"

struct proposal {
	const char *text;
	struct json *actions;  /* a list, which may be empty */
	const char *otherwise; /* describes when to use the alternative; NULL if there is none */
	const struct json *alternative; /* one action */
	bool is_rule;			/* the actions are rules for spec.operations */
};

/* Returns an action that updates this value of the document. */
struct json *proposal_update(
	const struct reader *r, const struct json *at, const struct json *update);

/* Adds the narrowest action that permits the logged validation error (`cause`), and appends details
 * to the proposal's text. */
void proposal_admit(struct reader *r, const struct model_operation *op, const struct site *s,
	const struct json *cause, struct proposal *to);

#endif
