#include "api-svc/expose/health_check.h"

#include "api-svc/expose/health_path.h"
#include "api-svc/expose/httproute.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

static struct ref policy_ref(const struct inputs *in)
{
	return (struct ref){ KIND_HEALTH_CHECK_POLICY, in->ns,
		arena_printf(in->arena, "%s-mgw", in->name) };
}

/* Returns whether the Gateway has a GKE class. Checking this first saves other clusters a lookup of
 * the missing CRD in every reconcile. */
static bool is_wanted(const struct inputs *in)
{
	const char *class = httproute_gateway_class(in);

	return in->conf.deploy && class && str_starts(class, "gke-");
}

void health_check_need(const struct inputs *in, struct needs *n)
{
	if (is_wanted(in))
		need_child(n, KIND_HEALTH_CHECK_POLICY, in->ns, policy_ref(in).name);
}

/* Builds the policy. It probes the https port, which is open whichever port the route calls. */
static struct json *policy_manifest(const struct inputs *in)
{
	return json_format(in->arena,
		"{'apiVersion':'networking.gke.io/v1','kind':'HealthCheckPolicy','metadata':{'name':%s},"
		"'spec':{'targetRef':{'group':'','kind':'Service','name':%s},"
		"'default':{'config':{'type':'HTTPS','httpsHealthCheck':"
		"{'portSpecification':'USE_FIXED_PORT','port':%l,'requestPath':%s}}}}}",
		policy_ref(in).name, in->name, in->conf.https_port, HEALTH_PROBE_PATH);
}

/* Writes or deletes the policy. It is deleted only after the HTTPRoute, because an obsolete route
 * still serves requests until its replacement is ready. */
void health_check_apply(struct plan *p, const struct inputs *in)
{
	const struct ref ref = policy_ref(in);
	const struct object *live = world_find(in->world, ref.kind, ref.ns, ref.name);

	if (is_wanted(in) && live && !live->no_kind)
		plan_apply(p, policy_manifest(in), 0);
	else if (inputs_have_child(in, ref.kind) && !inputs_have_child(in, KIND_HTTP_ROUTE))
		plan_delete(p, ref, NULL);
}
