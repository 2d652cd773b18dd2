#include "api-svc/inputs/scope_names.h"

#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/json/json.h"

/* Adds the scopes of an OpenAPI 3 flow or a Swagger 2 scheme. */
static void declared_add(struct arena *a, const struct json *flow, struct json *all)
{
	json_foreach (scope, json_get(flow, "scopes"))
		if (json_key(scope) && !json_get(all, json_key(scope)))
			json_set(a, all, json_key(scope), json_dup(a, scope));
}

struct json *scopes_declared(struct arena *a, const struct json *document)
{
	struct json *all = json_object(a);

	json_foreach (scheme, json_path(document, "components", "securitySchemes", NULL))
		json_foreach (flow, json_get(scheme, "flows"))
			declared_add(a, flow, all);
	json_foreach (scheme, json_get(document, "securityDefinitions"))
		declared_add(a, scheme, all);
	return all;
}

bool scope_is_named(const struct inputs *in, const struct json *rules, const char *scope)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	if (toolkit_names_contain(&in->scan.scopes, scope))
		return true;
	json_foreach (rule, rules)
		if (json_has_str(json_get(rule, "scopes"), scope))
			return true;
	for (size_t i = 0; i < in->n_documents; i++)
		if (json_get(scopes_declared(scratch, in->documents[i].root), scope))
			return true;
	return false;
}
