/* The APIPolicies that select an API's namespace (ADR 105): reading them, status.policies, and
 * condition PolicyApplied. The toolkit applies them.
 */
#ifndef API_SVC_INPUTS_API_POLICIES_H
#define API_SVC_INPUTS_API_POLICIES_H

#include <stdbool.h>

struct inputs;
struct needs;
struct plan;

void api_policies_need(const struct inputs *in, struct needs *n);

/* Adds them to in->api.settings. An invalid one in mode enforce is a problem, so that no revision
 * is made without it. */
void api_policies_read(struct inputs *in);

/* For an image that may have other documents than the API, and reads no policy: nothing shows that
 * it complies. Adds a problem if a policy is enforced. */
void api_policies_refuse_image(struct inputs *in);

/* After the required checks. */
void api_policies_record(struct plan *p, const struct inputs *in, bool rolled_out);

/* Returns the value that a tenant's variable must have instead, because it would weaken a policy's
 * rate limit. Returns NULL if the value may stay. */
const char *api_policies_correct_variable(
	const struct inputs *in, const char *name, const char *value);

#endif
