/* Decides where APIPolicies require credentials or a sign-in that the API itself does not. */
#ifndef COMPILER_POLICY_CLOSURE_H
#define COMPILER_POLICY_CLOSURE_H

#include "compiler/setting/setting.h"

/* Returns whether a policy requires credentials for an operation that the API opens or leaves to
 * a sign-in, and records that change. The operation's method, template, rules and signIn must be
 * set. */
bool policy_closes(struct model *m, const struct model_operation *op);

/* Names the policy and the field that close the operation, or returns NULL. */
const char *policy_closer(struct model *m, const struct model_operation *op);

/* Keeps `signIn: false` from skipping a service that a policy enforces. */
void policy_restrict_skip(struct model *m, struct model_operation *op);

#endif
