/* An input of KIND_READY_ENDPOINTS exists while the Service of that name has a ready endpoint. Its
 * version is constant, so other changes of the Service's EndpointSlices cause no reconcile. */
#ifndef LIB_PLAN_ENDPOINTS_H
#define LIB_PLAN_ENDPOINTS_H

struct arena;
struct json;
struct vec;

bool slice_has_ready_endpoint(const struct json *slice);

/* Returns the input for a Service's slices (struct object *), or NULL if no endpoint is ready. */
struct json *ready_endpoints_json(struct arena *a, const struct vec *slices);

#endif
