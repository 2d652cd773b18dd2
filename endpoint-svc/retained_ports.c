#include "endpoint-svc/retained_ports.h"

#include "endpoint-svc/backend.h"
#include "lib/api/targetendpoint.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	/* A pod of the rollout before has ended by then: Kubernetes gives a gateway 30 s. */
	DRAINED_S = 60,
	RECHECK_S = 10,
	MAX_RETAINED = 16,
};

/* ---- callers ---- */

void retained_need_callers(const struct world *w, struct needs *n)
{
	need_query(n, &(struct world_list){ .kind = KIND_API,
			      .containing = arena_printf(n->arena, "\"%s\"", w->root_ref.name) });
}

static const char *version_read(const struct json *api, struct ref te)
{
	json_foreach (d, json_path(api, "status", "dependencies", NULL))
		if (str_eq(json_get_str(d, "kind"), kind_info(te.kind)->kind) &&
			str_eq(json_get_str(d, "namespace"), te.ns) &&
			str_eq(json_get_str(d, "name"), te.name))
			return json_get_str(d, "resourceVersion");
	return NULL;
}

static bool has_gateway(const struct json *api)
{
	json_foreach (child, json_path(api, "status", "children", NULL))
		if (kind_by_name(json_get_str(child, "kind")) == KIND_DEPLOYMENT)
			return true;
	return json_len(json_path(api, "status", "sharedGateways", NULL)) > 0;
}

/* Its gateways are all of the present generation, and have been for long enough. */
static bool has_settled(const struct json *api, const char *long_ago)
{
	const struct json *ready = status_condition(api, COND_READY);
	const char *since = json_get_str(ready, "lastTransitionTime");

	return json_get_int(json_get(api, "status"), "observedGeneration", 0) ==
		       meta_generation(api) &&
	       str_eq(json_get_str(ready, "status"), "True") && since &&
	       strcmp(since, long_ago) <= 0;
}

bool retained_is_called(const struct world *w)
{
	const struct world_list *apis = world_list(w, KIND_API, NULL, NULL);
	const char *long_ago = clock_rfc3339(w->arena, (w->now_s - DRAINED_S) * 1000);

	if (!apis)
		return false;
	vec_foreach (const struct object *, api, &apis->items) {
		const char *version = version_read(api->json, w->root_ref);

		if (version && has_gateway(api->json) &&
			!(str_eq(version, meta_version(w->root)) &&
				has_settled(api->json, long_ago)))
			return true;
	}
	return false;
}

/* ---- ports ---- */

static const struct json *live_ports(const struct world *w)
{
	const struct json *live = world_get(w, KIND_SERVICE, w->root_ref.ns, w->root_ref.name);

	return backend_is_of(live, meta_uid(w->root)) ? json_path(live, "spec", "ports", NULL)
						      : NULL;
}

static const struct target_port *port_named(const struct target_endpoint *te, const char *name)
{
	vec_foreach (const struct target_port *, p, &te->ports)
		if (str_eq(p->name, name))
			return p;
	return NULL;
}

static bool port_is_removed(const struct target_endpoint *te, const struct json *port)
{
	vec_foreach (const struct target_port *, p, &te->ports)
		if (p->port == json_get_int(port, "port", 0))
			return false;
	return true;
}

void retained_need(const struct world *w, const struct target_endpoint *te, struct needs *n)
{
	need_child(n, KIND_SERVICE, w->root_ref.ns, w->root_ref.name);
	json_foreach (port, live_ports(w))
		if (port_is_removed(te, port))
			retained_need_callers(w, n);
}

/* The number that pods have given that name so far; 0: none. */
static int64_t number_of(const struct world *w, const char *name)
{
	const struct json *live = world_get(w, KIND_DEPLOYMENT, w->root_ref.ns, w->root_ref.name);

	json_foreach (c, json_path(live, "spec", "template", "spec", "containers", NULL))
		json_foreach (p, json_get(c, "ports"))
			if (str_eq(json_get_str(p, "name"), name))
				return json_get_int(p, "containerPort", 0);
	return 0;
}

/* Where it leads: to where the port of its name leads now, else to where it led. */
static struct json *target(
	const struct world *w, const struct target_endpoint *te, const struct json *port)
{
	const struct target_port *same = port_named(te, json_get_str(port, "name"));
	const char *name = json_get_str(port, "targetPort");
	int64_t number = name && !port_named(te, name) ? number_of(w, name) : 0;

	if (same)
		return json_string(w->arena, target_endpoint_port_name(te, same));
	return number > 0 ? json_number(w->arena, (double)number)
			  : json_dup(w->arena, json_get(port, "targetPort"));
}

struct json *retained_ports(const struct world *w, const struct target_endpoint *te)
{
	struct json *kept = json_array(w->arena);

	if (!retained_is_called(w))
		return kept;
	json_foreach (port, live_ports(w))
		if (port_is_removed(te, port) && json_len(kept) < MAX_RETAINED)
			json_add(kept,
				json_format(w->arena,
					"{'name':%s,'port':%l,'targetPort':%j,'protocol':'TCP'}",
					json_get_str(port, "name"), json_get_int(port, "port", 0),
					target(w, te, port)));
	return kept;
}

const char *retained_port_name(
	const struct world *w, const struct json *kept, const struct target_port *port)
{
	json_foreach (live, live_ports(w))
		if (json_get_int(live, "port", 0) == port->port)
			return json_get_str(live, "name");
	json_foreach (old, kept)
		if (str_eq(json_get_str(old, "name"), port->name))
			return arena_printf(
				w->arena, "%.9s-%lld", port->name, (long long)port->port);
	return port->name;
}

struct check retained_check(const struct world *w)
{
	if (!retained_is_called(w))
		return CHECK_NONE;
	return check_again(
		check_progressing(w->arena, CHECK_LIVE, REASON_STILL_CALLED,
			"gateways that are not updated yet still use the previous port or workload; it is removed after their rollout"),
		RECHECK_S);
}
