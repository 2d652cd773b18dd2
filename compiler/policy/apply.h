/* APIPolicies as a source of a model's settings (ADR 105).
 *
 * From the weakest to the strongest: the policies' defaults, the API's own source (setting.h), and
 * the policies' overrides. Among policies, the later name is the stronger. Each effect is recorded
 * in m->changes, so a model without changes compiles as it would without policies.
 */
#ifndef COMPILER_POLICY_APPLY_H
#define COMPILER_POLICY_APPLY_H

#include "compiler/setting/setting.h"

struct merged {
	const struct json *value; /* in the form of a field; NULL: no source has one */
	/* struct setting_origin *, the strongest first. A part of the value is from the first that
	 * has that part. */
	struct vec origins;
};

/* A setting with a field, from all its sources, as the compiler has read it. op NULL: at the root.
 * An operation inherits what its value lacks. */
struct merged setting_merge(
	struct model *m, const struct model_operation *op, const struct setting_row *row);

/* After the root's own settings are read. Sets m->policies from m->fields. */
void policy_apply_to_root(struct model *m);

/* For an operation that its own sources open. Needs its method, template and rules. */
bool policy_closes(struct model *m, const struct model_operation *op);

/* The name of the policy that does so; NULL: none. */
const char *policy_closer(const struct model *m, const struct model_operation *op);

/* After the operation's own settings and its backends are read. */
void policy_apply_to_operation(struct model *m, struct model_operation *op);

/* After all operations are read: keeps hooks and the API's own authorization service from changing
 * the request headers that overrides name. */
void policy_lock_headers(struct model *m);

/* For an API that may need the default Security: the one that a policy names instead, or NULL. */
const char *policy_apply_default_security(struct model *m);
const char *policy_of_default_security(const struct model *m); /* that policy's name */

/* Sets ret->changes. Leaves in fields what a gateway needs: the enforced policies, if they change
 * anything. Returns NULL if no field remains. */
struct json *policy_export(
	struct arena *a, struct json *fields, const struct vec *models, struct toolkit_scan *ret);

#endif
