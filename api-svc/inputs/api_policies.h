/* Reads the APIPolicies that select an API's namespace (ADR 105). The compiler applies them. */
#ifndef API_SVC_INPUTS_API_POLICIES_H
#define API_SVC_INPUTS_API_POLICIES_H

#include "lib/base/vec.h"

struct inputs;
struct needs;

#define STATUS_POLICY_HASH "policyHash"

void api_policies_need(const struct inputs *in, struct needs *n);

/* Returns whether a round of reads has fetched what api_policies_need asks for. */
bool api_policies_are_read(const struct inputs *in);

/* Adds the policies to in->api.settings. An enforced policy that is invalid blocks the API's
 * rollouts, so that nothing is deployed without that policy. */
void api_policies_read(struct inputs *in);

/* Returns a replacement for the value of an environment variable that would weaken a policy's rate
 * limit, or NULL if the value is acceptable. */
const char *api_policies_correct_variable(
	const struct inputs *in, const char *name, const char *value);

/* These describe the enforced policies, and return NULL if there is none. The names read `APIPolicy
 * "a" and "b"`. The hash does not cover the objects that the policies name. */
const char *api_policies_names(const struct inputs *in);
const char *api_policies_hash(const struct inputs *in);

/* Returns whether a policy is enforced, or the gateway still serves one that no longer is. */
bool api_policies_govern(const struct inputs *in);

/* Returns whether all enforced policies are valid. */
bool api_policies_are_valid(const struct inputs *in);

/* Returns the objects that the strongest override and the strongest default name in `security` or
 * `rateLimits`, as const char * with API_POLICY_PREFIX. */
struct vec api_policies_objects(const struct inputs *in, const char *field);

#endif
