/* Enforces onePerOwner, which allows only one application of each owner to have a plan.
 *
 * The ConfigMap "portal-plan-<hash of owner, API and plan>" names that application, so that only
 * one of two concurrent requests succeeds. Gateways count by application, so a new application
 * would have a fresh quota. The claim therefore moves at most once in a period of the plan's limit.
 */
#ifndef PORTAL_REST_APPLICATION_CLAIM_H
#define PORTAL_REST_APPLICATION_CLAIM_H

#include <stdbool.h>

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
