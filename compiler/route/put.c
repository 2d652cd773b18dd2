#include "compiler/route/put.h"

#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/template.h"
#include "compiler/route/loss.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"

static bool guards_are_no_weaker(
	struct model *m, const struct model_operation *wide, const struct model_path *narrow)
{
	vec_foreach (const struct model_operation *, op, &narrow->operations)
		if (loss_find(&(struct guard_pair){ m, m, op, wide, NULL }))
			return false;
	return !narrow->hidden || wide->is_hidden;
}

unsigned int route_fallback_methods(
	struct model *m, const struct model_path *narrow, const struct model_path *wide)
{
	unsigned int methods = 0;

	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1) {
		const struct model_operation *op =
			model_path_find_operation(wide, (enum method)method);

		if (op && !model_path_find_operation(narrow, (enum method)method) &&
			guards_are_no_weaker(m, op, narrow))
			methods |= method;
	}
	return methods;
}

/* `templates` has the result of template_comparable for each path. */
static void fallbacks_put(
	struct model *m, const char *const *templates, size_t own, struct contract_path *to)
{
	to->fallbacks = arena_alloc(m->reader.a, m->routes.n * sizeof(*to->fallbacks));
	vec_foreach (const struct model_path *, wide, &m->paths) {
		if (!wide->is_route || !templates_overlap(templates[own], templates[wide_i]) ||
			!route_template_precedes(templates[own], templates[wide_i]))
			continue;
		const unsigned int methods = route_fallback_methods(m, m->paths.at[own], wide);

		if (methods)
			to->fallbacks[to->n_fallbacks++] =
				(struct contract_fallback){ (uint32_t)wide_i, methods };
	}
}

static struct contract_words words_of(const struct vec *texts)
{
	return (struct contract_words){ (const char **)(uintptr_t)texts->at, texts->n };
}

static void backends_put(
	const struct model *m, const struct model_path *p, struct contract_path *to)
{
	struct vec all = { 0 };

	vec_foreach (const struct model_operation *, op, &p->operations) {
		const struct vec keys = operation_backend_keys(m, op);

		to->operations[op_i].backends = words_of(&keys);
	}
	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1) {
		const struct model_operation *op =
			model_path_find_operation(p, (enum method)method);

		if (!op)
			continue;
		const struct vec keys = operation_backend_keys(m, op);

		if (keys.n == 0)
			return;
		vec_foreach (void *, key, &keys)
			if (!vec_has_str(&all, key))
				vec_add(m->reader.a, &all, key);
	}
	if (!p->removed)
		to->backends = words_of(&all);
}

void routes_put(struct model *m, struct contract_api *api)
{
	if (m->routes.n == 0)
		return;
	const char **templates = templates_comparable(m);

	vec_foreach (const struct model_path *, p, &m->paths) {
		backends_put(m, p, &api->paths[p_i]);
		if (p->is_route)
			fallbacks_put(m, templates, p_i, &api->paths[p_i]);
	}
}
