/* Maintains the Secret that passes an API's settings (the "stage") to the pods of one pod template
 * (ADR 100).
 *
 * Edited settings are written as a candidate, beside the accepted stage. The candidate is accepted
 * once every ready pod reports that it has loaded it. All of this state is in the Secret, so any
 * replica of api-svc can continue.
 */
#ifndef API_SVC_ROLLOUT_STAGE_SECRET_H
#define API_SVC_ROLLOUT_STAGE_SECRET_H

#include "lib/base/vec.h"
#include "lib/plan/check.h"

struct inputs;
struct needs;
struct plan;
struct stage;

void stage_secret_need(const struct inputs *in, struct needs *n);

/* Takes the Secret one step towards the wanted stage. Returns the condition Programmed if the pods
 * refuse the stage or do not serve it yet, and otherwise CHECK_NONE. */
struct check stage_secret_apply(
	struct plan *p, const struct inputs *in, const char *name, const struct stage *wanted);

/* Continues an earlier edit while the API's current spec is invalid or its image is being built.
 * Works like stage_secret_apply on the Secret of each running gateway, with the newest stage in
 * that Secret as the wanted one. Skips a Secret that the plan already writes. Returns the result
 * for the gateway that the API wants. */
struct check stage_secret_follow(struct plan *p, const struct inputs *in);

/* Deletes the Secrets of earlier templates once their pods have stopped. */
void stage_secret_delete_unused(struct plan *p, const struct inputs *in, bool rolled_out);

/* Returns the names of the Secrets of all pod templates and SharedGateways, as const char *. */
struct vec stage_secret_names(const struct inputs *in);

#endif
