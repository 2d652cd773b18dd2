#include "api-svc/inputs/deleted_security.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "lib/api/apipolicy.h"
#include "lib/api/security.h"
#include "lib/base/str.h"
#include "lib/plan/world.h"

static bool object_is_absent(
	const struct world *w, enum kind kind, const char *ns, const char *name)
{
	const struct object *o = world_find(w, kind, ns, name);

	return o && !o->json;
}

static bool policy_is_absent(const struct world *w, struct ref security)
{
	return object_is_absent(
		w, KIND_SECRET, security.ns, security_policy_name(w->arena, security.name));
}

/* Returns the last Security that the name can refer to. */
static struct ref security_ref(const struct inputs *in, const char *name)
{
	const struct world *w = in->world;
	const struct ref own = { KIND_SECURITY, in->ns, name };

	if (api_policy_object(name))
		return (struct ref){ KIND_SECURITY, w->system_ns, api_policy_object(name) };
	if (str_eq(name, DEFAULT_SECURITY) && policy_is_absent(w, own) &&
		!securities_has_own_default(in))
		return (struct ref){ KIND_SECURITY, w->system_ns, name };
	return own;
}

void security_need_presence(const struct inputs *in, struct needs *n, const char *name)
{
	const struct ref security = security_ref(in, name);

	securities_need_policy(in, n, name);
	if (!policy_is_absent(in->world, security))
		return;
	need_input(n, KIND_SECURITY, security.ns, security.name);
	if (str_eq(security.ns, in->world->system_ns))
		need_child(n, KIND_NAMESPACE, security.ns, security.ns);
}

static bool operator_is_leaving(const struct world *w)
{
	return !world_get(w, KIND_CONFIG_MAP, w->system_ns, conf_object_name(CONF_CONTROLLER)) ||
	       meta_deleting(world_get(w, KIND_NAMESPACE, w->system_ns, w->system_ns));
}

bool security_is_deleted(const struct inputs *in, const char *name)
{
	const struct world *w = in->world;
	const struct ref security = security_ref(in, name);

	return policy_is_absent(w, security) &&
	       object_is_absent(w, KIND_SECURITY, security.ns, security.name) &&
	       !(str_eq(security.ns, w->system_ns) && operator_is_leaving(w));
}
