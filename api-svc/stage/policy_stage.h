/* Builds a policy update: a copy of the settings that running pods use (their "stage"), in which
 * the APIPolicies are replaced by the current ones (ADR 105).
 *
 * The update must not depend on the OpenAPI documents, because a team can edit or delete them.
 * api-svc therefore cannot compile the update, and leaves that to the gateway.
 */
#ifndef API_SVC_STAGE_POLICY_STAGE_H
#define API_SVC_STAGE_POLICY_STAGE_H

#include "api-svc/stage/stage.h"

struct needs;

enum policy_stage_result {
	POLICY_STAGE_IMPOSSIBLE, /* for example, a policy is invalid or names a missing object */
	POLICY_STAGE_CURRENT,	 /* *ret is the accepted stage, which has the present policies */
	POLICY_STAGE_CHANGED,	 /* *ret is the update */
};

void policy_stage_need(const struct inputs *in, struct needs *n);

/* Requests the API's own Securities, as the Secret's accepted stage names them. secret may be
 * NULL. */
void policy_stage_need_securities(
	const struct inputs *in, const struct json *secret, struct needs *n);

/* Makes the policy update for the Secret of one pod template. secret may be NULL. */
enum policy_stage_result policy_stage_make(
	const struct inputs *in, const struct json *secret, struct stage *ret);

#endif
