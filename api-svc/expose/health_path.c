#include "api-svc/expose/health_path.h"

#include "api-svc/expose/routes.h"
#include "api-svc/expose/serving_pods.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/str.h"

static bool api_is_at_root(const struct inputs *in)
{
	for (size_t i = 0; i < in->scan.n_documents; i++)
		if (str_eq(in->scan.documents[i].base_path, ""))
			return true;
	return false;
}

bool health_is_left_to_api(const struct inputs *in)
{
	if (in->is_on_laptop)
		return true;
	return api_is_at_root(in) && !in->api.shared_gateway &&
	       serving_pods(in).has_load_balancer && !routes_are_wanted(in);
}
