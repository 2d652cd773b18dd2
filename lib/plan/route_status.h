/* The status that controllers of the Gateway API write on an HTTPRoute or a BackendTLSPolicy. */
#ifndef LIB_PLAN_ROUTE_STATUS_H
#define LIB_PLAN_ROUTE_STATUS_H

struct json;

/* Returns condition Accepted if one listener serves the object, or else the first of Accepted and
 * ResolvedRefs that is not True. Returns NULL until a controller has reported on the object's
 * generation. An HTTPRoute keeps entries of former parents, which do not count. */
const struct json *route_status_condition(const struct json *object);

/* Returns "Accepted", the reason for the refusal, or "" if no controller has reported yet. */
const char *route_status_state(const struct json *object);

#endif
