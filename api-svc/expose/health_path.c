#include "api-svc/expose/health_path.h"

#include "api-svc/expose/routes.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/stage_version.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool probes_have_moved(const struct inputs *in)
{
	if (in->is_shared_gateway || in->api.shared_gateway)
		return true;
	/* The version is 0 unless the API has been compiled. */
	return in->image_stage_version >= STAGE_VERSION_ONLY_PROXY ||
	       stage_version_of_image(in, false) >= STAGE_VERSION_ONLY_PROXY;
}

const char *health_probe_path(const struct inputs *in)
{
	return probes_have_moved(in) ? "/health/" : "/health";
}

static bool api_has_health_route(const struct api *api)
{
	json_foreach (route, json_get(api->settings, "routes"))
		if (str_eq(json_get_str(route, "path"), "/health"))
			return true;
	return false;
}

bool health_is_left_to_route(const struct inputs *in)
{
	return api_has_health_route(&in->api) && !in->api.shared_gateway && probes_have_moved(in) &&
	       serving_pods(in).has_load_balancer && !routes_are_wanted(in);
}
