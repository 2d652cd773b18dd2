#include "compiler/route/health.h"

#include "compiler/openapi/model.h"
#include "lib/base/str.h"

#define OTHER_WAYS                                                                                 \
	"name a path below it, such as /health/db, "                                               \
	"or publish the backend's check as {path: /status, methods: [GET], backendPath: /health}"

/* Returns the operation for GET of the route with this template, or NULL. */
static const struct model_operation *route_get(const struct model *m, const char *template)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		if (!str_eq(p->template, template))
			continue;
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->route && op->method == METHOD_GET)
				return op;
	}
	return NULL;
}

bool health_is_forwarded(const struct toolkit_settings *settings, const struct model *m)
{
	if (!settings->forwards_health || !str_eq(m->base_path, ""))
		return false;
	const struct model_operation *op = route_get(m, "/health");

	return op && !op->secured && op->contract.sign_in != SIGN_IN_REQUIRED;
}

/* Warns of each route that names /health. Returns whether there is one. */
static bool named_routes_warn(const struct toolkit_settings *settings, struct model *m)
{
	bool is_named = false;

	vec_foreach (const struct model_route *, route, &m->routes) {
		if (!str_eq(route->template, "/health") && !str_eq(route->template, "/health/*"))
			continue;
		is_named = true;
		reader_warn(&m->reader, "Unreachable", route->rule.place,
			"the gateway answers /health itself, %s" OTHER_WAYS,
			settings->forwards_health
				? "unless an open route has GET of exactly that path; set open: true, "
				: "because probes call it; ");
	}
	return is_named;
}

void health_routes_check(const struct toolkit_settings *settings, struct model *m)
{
	if (!str_eq(m->base_path, "") || health_is_forwarded(settings, m) ||
		named_routes_warn(settings, m))
		return;
	const struct model_operation *wildcard = route_get(m, "/*");

	if (wildcard && !wildcard->contract.fixed_response)
		reader_note(&m->reader, wildcard->route->rule.place,
			"the gateway answers /health itself, even while the backend is down; if the API has its own load balancer, "
			"the route {path: /health, methods: [GET], open: true} forwards that path");
}
