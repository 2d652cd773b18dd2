#include "api-svc/expose/health_path.h"

#include "api-svc/expose/routes.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool api_has_health_route(const struct api *api)
{
	json_foreach (route, json_get(api->settings, "routes"))
		if (str_eq(json_get_str(route, "path"), "/health"))
			return true;
	return false;
}

bool health_is_left_to_route(const struct inputs *in)
{
	return api_has_health_route(&in->api) && !in->api.shared_gateway &&
	       serving_pods(in).has_load_balancer && !routes_are_wanted(in);
}
