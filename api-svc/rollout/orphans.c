#include "api-svc/rollout/orphans.h"

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/workload/networkpolicy.h"
#include "api-svc/workload/workload.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* Returns whether the gateway has a Service whose write the status does not record. Every new API
 * reads its Service anyway, so this test costs no request. */
static bool gateway_precedes_status(const struct inputs *in)
{
	struct child recorded;

	if (world_child(in->world, KIND_SERVICE, in->name, &recorded))
		return str_eq(recorded.applied, "");
	return inputs_own_child(in, KIND_SERVICE) != NULL;
}

static void mounted_need(
	const struct inputs *in, struct needs *n, enum kind kind, const struct json *name)
{
	if (json_is_str(name) && str_starts(json_str(name), in->name))
		need_child(n, kind, in->ns, json_str(name));
}

/* api-svc may not list Secrets or ConfigMaps, so it takes their names from the pod template. */
static void template_sources_need(const struct inputs *in, struct needs *n)
{
	const struct json *deployment = world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name);

	json_foreach (v, json_path(deployment, "spec", "template", "spec", "volumes", NULL)) {
		mounted_need(in, n, KIND_SECRET, json_path(v, "secret", "secretName", NULL));
		mounted_need(in, n, KIND_CONFIG_MAP, json_path(v, "configMap", "name", NULL));
		json_foreach (source, json_path(v, "projected", "sources", NULL))
			mounted_need(in, n, KIND_SECRET, json_path(source, "secret", "name", NULL));
	}
}

/* The name of an Ingress is a configurable prefix, followed by the API's name. */
static void ingresses_need(const struct inputs *in, struct needs *n)
{
	const char *selector = arena_printf(in->arena, LABEL_OWNER "=%s", in->name);
	const struct world_list *all = world_list(in->world, KIND_INGRESS, in->ns, selector);

	need_list(n, KIND_INGRESS, in->ns, selector);
	if (!all)
		return;
	vec_foreach (const struct object *, o, &all->items)
		if (str_ends(o->ref.name, arena_printf(in->arena, "-%s", in->name)))
			need_child(n, KIND_INGRESS, in->ns, o->ref.name);
}

/* PortalAPIs are numbered, and the former API may have had more documents than this one. */
static void portal_apis_need(const struct inputs *in, struct needs *n)
{
	size_t next = 0;

	while (world_get(
		in->world, KIND_PORTAL_API, in->ns, names_portal_api(in->arena, in->name, next)))
		next++;
	/* Double the range in each round, because a reconcile has only a few rounds. */
	for (size_t i = 0; i <= 2 * next; i++)
		need_child(n, KIND_PORTAL_API, in->ns, names_portal_api(in->arena, in->name, i));
}

void orphans_need(const struct inputs *in, struct needs *n)
{
	static const enum kind namesakes[] = { KIND_DEPLOYMENT, KIND_PDB, KIND_HTTP_ROUTE,
		KIND_VIRTUAL_SERVICE };

	if (!gateway_precedes_status(in))
		return;
	for (size_t i = 0; i < ARRAY_LEN(namesakes); i++)
		need_child(n, namesakes[i], in->ns, in->name);
	need_child(n, KIND_HPA, in->ns, workload_hpa_name(in));
	need_child(n, KIND_NETWORK_POLICY, in->ns, networkpolicy_name(in));
	ingresses_need(in, n);
	portal_apis_need(in, n);
	template_sources_need(in, n);
}
