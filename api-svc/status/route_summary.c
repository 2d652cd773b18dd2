#include "api-svc/status/route_summary.h"

#include "lib/json/json.h"

static bool mode_validates(enum validation_level mode)
{
	return mode == VALIDATION_REPORT || mode == VALIDATION_ENFORCE;
}

bool route_evades_validation(const struct contract_api *api, const struct contract_operation *op)
{
	const struct contract_validation modes = validation_of(api, op);

	return op->route && (mode_validates(modes.requests) || mode_validates(modes.responses));
}

static void name_add(struct arena *a, struct json *names, const char *name)
{
	if (!json_has_str(names, name))
		json_add_str(a, names, name);
}

void route_summary_add(struct arena *a, const struct contract *c, struct json *summary)
{
	struct json *all = json_array(a), *unvalidated = json_array(a);

	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (const struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++)
			for (size_t i = 0; p->is_route && i < p->n_operations; i++) {
				name_add(a, all, p->operations[i].route);
				if (route_evades_validation(api, &p->operations[i]))
					name_add(a, unvalidated, p->operations[i].route);
			}
	json_set(a, summary, "routes", json_first(all) ? all : NULL);
	json_set(a, summary, "unvalidatedRoutes", json_first(unvalidated) ? unvalidated : NULL);
}
