#include "lib/plan/endpoints.h"

#include "lib/api/object.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

bool slice_has_ready_endpoint(const struct json *slice)
{
	/* Kubernetes defines a missing condition as ready. */
	json_foreach (endpoint, json_get(slice, "endpoints"))
		if (json_get_bool(json_get(endpoint, "conditions"), "ready", true))
			return true;
	return false;
}

struct json *ready_endpoints_json(struct arena *a, const struct vec *slices)
{
	vec_foreach (const struct object *, slice, slices)
		if (slice_has_ready_endpoint(slice->json))
			return json_format(a, "{'metadata':{'resourceVersion':'1'}}");
	return NULL;
}
