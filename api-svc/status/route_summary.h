/* Describes an API's routes for its status and for the audit. */
#ifndef API_SVC_STATUS_ROUTE_SUMMARY_H
#define API_SVC_STATUS_ROUTE_SUMMARY_H

#include "gateway/core/contract/contract.h"

/* Returns whether the operation belongs to a route, although the API or a policy asks for
 * validation. A route has no schemas, so its calls are not validated. */
bool route_evades_validation(const struct contract_api *api, const struct contract_operation *op);

/* Sets the members `routes` and `unvalidatedRoutes` of status.summary, if they have entries. */
void route_summary_add(struct arena *a, const struct contract *c, struct json *summary);

#endif
