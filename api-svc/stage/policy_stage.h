/* Makes a policy update: the accepted stage of running pods, with the present APIPolicies and their
 * objects in place of the earlier ones (ADR 105).
 *
 * No document is read for it, because a team can edit or delete every copy that api-svc has. So
 * only the gateway compiles the result.
 */
#ifndef API_SVC_STAGE_POLICY_STAGE_H
#define API_SVC_STAGE_POLICY_STAGE_H

#include "api-svc/stage/stage.h"

struct needs;

enum policy_stage_result {
	POLICY_STAGE_IMPOSSIBLE, /* for example, a policy is invalid or names a missing object */
	POLICY_STAGE_CURRENT,	 /* *ret is the accepted stage, which has the present policies */
	POLICY_STAGE_CHANGED,
};

void policy_stage_need(const struct inputs *in, struct needs *n);

/* Makes the policy update for the Secret of one pod template. secret may be NULL. */
enum policy_stage_result policy_stage_make(
	const struct inputs *in, const struct json *secret, struct stage *ret);

#endif
