/* Enforces a plan's onePerOwner setting: only one application of each owner may subscribe with that
 * plan.
 *
 * That application holds a claim, which is the ConfigMap "portal-plan-<hash of owner, API and
 * plan>". Concurrent writes to it conflict, so only one request succeeds.
 *
 * Quotas are counted by application, so an owner could get a fresh quota by switching applications.
 * To prevent that, a claim can move only once in each period of the plan's limit.
 */
#ifndef PORTAL_REST_APPLICATION_CLAIM_H
#define PORTAL_REST_APPLICATION_CLAIM_H

#include "lib/base/attr.h"

struct application;
struct entry;
struct json;
struct txn;

/* Claims the plan for the application. Call it before the application is written. It succeeds at
 * once if the plan is NULL or lacks onePerOwner. Returns false if it has responded with 409, or if
 * the claim has to be read first. */
bool plan_claim(struct txn *t, const struct application *app, const struct entry *api,
	const struct json *plan) MUST_CHECK;

#endif
