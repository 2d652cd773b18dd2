/* Plans with onePerOwner: which application of an owner has such a plan.
 *
 * ConfigMap "portal-plan-<hash of owner, API and plan>" names it, so that only one of two
 * concurrent requests succeeds. Gateways count by application, so a new application would have a
 * fresh quota: the claim moves at most once in a period of the plan's limit.
 */
#ifndef PORTAL_REST_APPLICATION_CLAIM_H
#define PORTAL_REST_APPLICATION_CLAIM_H

#include <stdbool.h>

#include "lib/base/attr.h"

struct application;
struct entry;
struct json;
struct txn;

/* Call it before the application is written. Any other plan succeeds at once, and so does NULL.
 * False: the response is 409, or the claim has to be read first. */
bool plan_claim(struct txn *t, const struct application *app, const struct entry *api,
	const struct json *plan) MUST_CHECK;

#endif
