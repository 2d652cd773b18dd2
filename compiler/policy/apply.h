/* APIPolicies as a source of a model's settings (ADR 105).
 *
 * From the weakest to the strongest: the policies' defaults, the API's own source (setting.h), and
 * the policies' overrides. Among policies, the later name is the stronger. Each effect is recorded
 * in m->changes, so a model without changes compiles as it would without policies.
 */
#ifndef COMPILER_POLICY_APPLY_H
#define COMPILER_POLICY_APPLY_H

#include "compiler/policy/precedence.h"

/* Reads m->policies from m->fields and applies them to the root. Call it after the root's own
 * settings are read. */
void policy_apply_to_root(struct model *m);

/* Applies the policies to an operation whose own settings and backends have been read. */
void policy_apply_to_operation(struct model *m, struct model_operation *op);

/* Keeps hooks and the API's own authorization service from changing the request headers that
 * overrides name. Call it after all operations are read. */
void policy_lock_headers(struct model *m);

/* Returns the Security that a policy names in place of the default Security, or NULL, and records
 * that change. Call it only for an API that may need the default. */
const char *policy_apply_default_security(struct model *m);
/* Returns the name of the policy that replaces the default Security, or NULL. */
const char *policy_of_default_security(const struct model *m);

/* Sets ret->changes. Keeps only the enforced policies in `fields`, and none if they change nothing.
 * Returns NULL if no field remains. */
struct json *policy_export(
	struct arena *a, struct json *fields, const struct vec *models, struct toolkit_scan *ret);

#endif
