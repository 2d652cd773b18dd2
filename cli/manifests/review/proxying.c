#include "cli/manifests/review/proxying.h"

#include "api-svc/inputs/backend_services.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/variables.h"
#include "cli/manifests/cluster.h"
#include "cli/manifests/review/findings.h"
#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/forward.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *variable_get(const void *variables, const char *name)
{
	return json_get_str(variables, name);
}

/* Returns the contract as a gateway has it after applying its variables, or NULL. */
static const struct contract *contract_as_served(
	struct arena *a, const struct inputs *in, const struct contract *compiled)
{
	const struct environment env = { variable_get, variables_for_backends(in) };
	const char *text = toolkit_contract_text(a, compiled);
	struct err ignored;
	struct contract *c = contract_load(a, text, strlen(text), &ignored);

	return c && contract_override(a, c, &env, &ignored) ? c : NULL;
}

/* Returns a backend that gets the caller's Host although no setting asks for that, or NULL. */
static const char *backend_with_new_host(
	const struct inputs *in, const struct contract *c, const struct verdict *v)
{
	const struct contract_operation *op = v->operation;

	if (op->endpoint == SIZE_MAX || op->fixed_response ||
		op->traffic->preserve_host != TOGGLE_UNSET)
		return NULL;
	const struct contract_endpoint *e = &c->endpoints[op->endpoint];

	for (size_t i = 0; i < e->n_urls; i++) {
		const struct contract_target *t = &c->targets[e->targets[i]];

		if (verdict_preserves_host(
			    v, t, backend_services_have(in, str_lower(in->arena, t->host))))
			return t->authority;
	}
	return NULL;
}

static void hosts_review(struct review *r, const struct inputs *in, const struct contract *c,
	const struct contract_api *api)
{
	for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
		for (size_t i = 0; i < p->n_operations; i++) {
			const struct verdict v = {
				.api = api, .path = p, .operation = &p->operations[i]
			};
			const char *backend = backend_with_new_host(in, c, &v);

			if (backend)
				review_change(r,
					"%s%s: the backend will get the caller's Host instead of %s; set preserveHost: false "
					"if it expects its own name or has several virtual hosts, and otherwise preserveHost: true",
					p->is_route ? "route " : "documented operations",
					p->is_route ? p->template : "", backend);
		}
}

/* In 0.9.0, only a route with exactly that path got /health. */
static void health_review(struct review *r, const struct contract *c)
{
	struct arena *a = r->cluster->arena;
	const struct route_table *table = route_table_new(a, c);
	struct target target;
	struct route route;
	const char *why;

	if (!target_read(a, span_of("/health"), &target, &why))
		return;
	route_find(table, &target, &route);
	route_fall_through(table, &target, METHOD_GET, &route);
	if (route_is_health(&route, &target) ||
		(route.path->is_route && str_eq(route.path->template, "/health")))
		return;
	review_change(r,
		"%s %s: the API will get the calls for /health, which the gateway answers now; "
		"point the health checks of load balancers at /health/",
		route.path->is_route ? "route" : "path", route.path->template);
}

void proxying_review(struct review *r, const struct inputs *in, const struct contract *compiled)
{
	const struct contract *c = contract_as_served(r->cluster->arena, in, compiled);

	if (!c)
		return;
	health_review(r, c);
	for (size_t i = 0; !r->cluster->has_mesh && i < c->n_apis; i++)
		hosts_review(r, in, c, &c->apis[i]);
}
