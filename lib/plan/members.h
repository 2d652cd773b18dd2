/* The input by which a SharedGateway finds its members: kind API with the name ALL_NAMES.
 *
 * Its version depends only on which APIs have which gateways. An API's other edits and status
 * updates therefore cause no reconcile of a SharedGateway. */
#ifndef LIB_PLAN_MEMBERS_H
#define LIB_PLAN_MEMBERS_H

#include <stdint.h>

#include "lib/base/vec.h"

/* In a SharedGateway's status: how much of each of its limits the members use. */
#define STATUS_USED_PERCENT "usedPercent"

/* In the status of one with hosts: a Secret whose certificate expires soon or has expired. */
#define STATUS_EXPIRING_SECRET "expiringSecret"

struct arena;
struct json;

/* Returns the names (const char *) of the SharedGateways that an API wants or has not left yet. */
struct vec members_gateways(struct arena *a, const struct json *api);

/* Returns the API's part in the input's version, which is the exclusive or of all parts. The part
 * is 0 if the API has no SharedGateway or is being deleted. */
uint64_t members_part(struct arena *a, const struct json *api);

/* Makes the input from a namespace's APIs (struct object *). Each of its `items` has `name`, `uid`,
 * `created` and `gateways`. Returns NULL if no API is a member. Nothing is borrowed. */
struct json *members_json(struct arena *a, const struct vec *apis);

#endif
