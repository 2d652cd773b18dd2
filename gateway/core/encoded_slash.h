/* An API without a document accepts "%2F" by default. Flask and FastAPI decode it before they
 * route, so that "/products/7%2Fcosts" would lead from the route "/products/{id}" to a path that
 * the API does not publish. */
#ifndef GATEWAY_CORE_ENCODED_SLASH_H
#define GATEWAY_CORE_ENCODED_SLASH_H

#include "gateway/core/http/route.h"

/* Returns whether only the default allows a "%2F" in one of the call's parameters, and no route
 * sends the decoded path to the same path of the same backend. */
bool encoded_slash_leaves_routes(const struct routed_call *call);

#endif
