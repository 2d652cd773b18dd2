/* The APIPolicies of one model, in order of strength, and the record of their changes. */
#ifndef COMPILER_POLICY_ATTACHED_H
#define COMPILER_POLICY_ATTACHED_H

#include "compiler/setting/setting.h"

#define IS_OVERRIDDEN "APIPolicy \"%.253s\" overrides this (%s); remove it, or ask an administrator"

struct model_policy {
	const char *name;
	bool is_report;
	const struct json *defaults;
	const struct json *overrides;
	/* Kept out of `defaults`, because a scheme's own Security takes precedence. */
	const char *default_security;
	/* A field in `overrides` that the author wrote as a default, or NULL. */
	const char *pinned_default;
	bool limits_open; /* only the routes in `open` may be called without credentials */
	struct vec open;  /* const char *: "GET /items/{}" */
};

/* Reads m->policies from m->fields. */
void policies_attach(struct model *m);

/* Iterates over the enforced policies, strongest first. *i must start at m->policies.n. `trial` is
 * a policy in report mode that is treated as enforced, or NULL. */
const struct model_policy *policy_next(
	const struct model *m, const struct model_policy *trial, size_t *i);

/* Returns the strongest policy that overrides the field, or NULL. */
const struct model_policy *policy_find_override(
	const struct model *m, const struct model_policy *trial, const char *field);

/* Returns the API's own value of `authorization`, or NULL. */
const struct json *policy_own_service(struct model *m);

/* Records a difference that the policy makes, or would make if it were enforced. */
void policy_add_change(struct model *m, const struct model_policy *p, const char *text);

/* Names an operation in the text of a change. */
const char *policy_route_text(struct model *m, const struct model_operation *op);

#endif
