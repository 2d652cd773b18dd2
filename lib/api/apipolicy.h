/* Decodes the spec of an APIPolicy. Its settings are checked and applied in compiler/policy. */
#ifndef LIB_API_APIPOLICY_H
#define LIB_API_APIPOLICY_H

#include "lib/base/vec.h"

struct arena;
struct findings;
struct json;

/* A policy names Securities and RateLimitings of the operator's namespace. In a gateway, their
 * names have this prefix. No object's name has "_", so a team's object cannot take their place. */
#define API_POLICY_PREFIX "policy_"

/* Returns the name without API_POLICY_PREFIX, or NULL if it does not have that prefix. */
const char *api_policy_object(const char *name);

struct api_policy {
	const char *name;
	/* Patterns (const char *) with at most one "*" each. An empty list selects all
	 * namespaces. */
	struct vec namespaces;
	struct vec except_namespaces; /* patterns of the namespaces that are exempt */
	bool is_report;		      /* mode: report */

	/* Each of these is NULL if the field is absent. */
	const struct json *defaults;
	const struct json *overrides;
	const struct json *open_operations;
};

void api_policy_decode(
	struct arena *a, const struct json *object, struct api_policy *ret, struct findings *f);

/* Returns whether the policy applies to the namespace. ns is NULL for a manifest without a
 * namespace, which every policy selects. */
bool api_policy_selects(const struct api_policy *policy, const char *ns);

#endif
