#include "api-svc/inputs/portal_status.h"

#include "api-svc/inputs/inputs.h"
#include "lib/api/name.h"
#include "lib/api/portal.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

bool portal_status_find(const struct inputs *in, struct ref *ret)
{
	const struct json *portal =
		world_get(in->world, KIND_CONFIG_MAP, in->world->system_ns, PORTAL_CONFIG_MAP);
	const char *ns = json_get_str(json_get(portal, "data"), PORTAL_STATUS_NAMESPACE);

	if (!ns || !name_is_label(ns) || in->is_shared_gateway)
		return false;
	*ret = (struct ref){ KIND_CONFIG_MAP, ns, portal_status_name(in->arena, in->ns, in->name) };
	return true;
}

const char *portal_status_entry(const struct inputs *in, const char *key)
{
	struct ref source;

	if (!portal_status_find(in, &source))
		return NULL;
	return json_str(json_path(
		world_get(in->world, source.kind, source.ns, source.name), "data", key, NULL));
}
