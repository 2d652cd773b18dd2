#include "api-svc/status/backend_pods.h"

#include "api-svc/inputs/backend_services.h"
#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define STATUS_UNREADY "unreadyBackends"

enum {
	GRACE_S = 60, /* longer than the restart of a typical backend */
};

/* Returns the names of the Services to check. A TargetEndpoint that runs its own pods reports them
 * itself. */
static struct vec service_names(const struct inputs *in)
{
	struct vec names = backend_services_local(in);

	vec_foreach (const struct backend *, b, &in->backends)
		if (!b->has_workload && str_eq(b->ref.ns, in->ns) && !str_eq(b->ref.name, in->name))
			vec_add(in->arena, &names, arena_dup(in->arena, b->ref.name));
	return names;
}

/* A Service without a selector may work without endpoints, as in a service mesh. */
static bool service_selects_pods(const struct inputs *in, const char *name)
{
	const struct json *spec =
		json_get(world_get(in->world, KIND_SERVICE, in->ns, name), "spec");

	return json_len(json_get(spec, "selector")) > 0 &&
	       !str_eq(json_get_str(spec, "type"), "ExternalName");
}

void backend_pods_need(const struct inputs *in, struct needs *n)
{
	const struct vec names = service_names(in);

	vec_foreach (const char *, name, &names) {
		need_input(n, KIND_SERVICE, in->ns, name);
		if (service_selects_pods(in, name))
			need_input(n, KIND_READY_ENDPOINTS, in->ns, name);
	}
}

static void unready_service_report(struct plan *p, const struct inputs *in, const char *name)
{
	const struct world *w = in->world;
	struct arena *a = p->arena;
	int64_t since_s;

	if (!clock_parse(
		    json_str(json_path(w->root, "status", STATUS_UNREADY, name, NULL)), &since_s))
		since_s = w->now_s;
	const char *since = clock_rfc3339(a, since_s * 1000);

	json_set_str(a, json_sub(a, p->status, STATUS_UNREADY), name, since);
	if (w->now_s < since_s + GRACE_S) {
		plan_revisit(p, since_s + GRACE_S - w->now_s);
		return;
	}
	plan_check(p,
		check_failed(a, COND_BACKEND_UNAVAILABLE, REASON_NO_READY_PODS, PATIENCE_NONE,
			"the backend's Service \"%s\" has had no ready pod since %s; check its pods and its selector with kubectl describe service -n %s %s",
			name, since, in->ns, name));
}

void backend_pods_report(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	const struct vec names = service_names(in);

	vec_foreach (const char *, name, &names)
		if (service_selects_pods(in, name) &&
			!world_get(in->world, KIND_READY_ENDPOINTS, in->ns, name))
			unready_service_report(p, in, name);
}
