#include "api-svc/inputs/hook_scripts.h"

#include "api-svc/inputs/inputs.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static void add_entry(struct inputs *in, const char *map, const struct json *entry)
{
	struct err err;

	if (!toolkit_script_add(in->scripts, &in->n_scripts, entry, &err))
		inputs_problem(in, PROBLEM_INVALID, REASON_INVALID_DEFINITION,
			"ConfigMap \"%s\" of spec.definition.hooks, %s", map, err.msg);
}

static const struct json *find(const struct world *w, struct inputs *in, const char *map)
{
	const struct object *o = world_find(w, KIND_CONFIG_MAP, in->ns, map);

	if (o && !o->json)
		inputs_problem(in, PROBLEM_UNRESOLVED, REASON_CONFIG_MAP_NOT_FOUND,
			"ConfigMap \"%s\" of spec.definition.hooks not found in namespace \"%s\"; create it with "
			"the scripts as its entries",
			map, in->ns);
	return o ? json_get(o->json, "data") : NULL;
}

void scripts_find(struct inputs *in)
{
	const struct world *w = in->world;
	size_t n = 0;

	vec_foreach (const char *, map, &in->api.hooks)
		n += json_len(find(w, in, map));
	in->scripts = arena_alloc(w->arena, (n + 1) * sizeof(*in->scripts));
	vec_foreach (const char *, map, &in->api.hooks)
		json_foreach (entry, find(w, in, map))
			add_entry(in, map, entry);
}

void scripts_need(const struct inputs *in, struct needs *n)
{
	vec_foreach (const char *, map, &in->api.hooks)
		need_input(n, KIND_CONFIG_MAP, in->ns, map);
}
