/* Keeps the limits of deleted plans in the stage, because tokens and consumers may still name them.
 * api-svc does not know who subscribes to a plan, so it also keeps those that seem unused. */
#ifndef API_SVC_STAGE_RETIRED_PLANS_H
#define API_SVC_STAGE_RETIRED_PLANS_H

struct inputs;

/* Adds the plans that only the deployed stage has to in->policies, and their names to
 * in->retired_plans. Reports those that consumers have. Call it after tiers_read. */
void retired_plans_read(struct inputs *in);

#endif
