#include "compiler/route/put.h"

#include "compiler/guard/fall.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/last_slash.h"
#include "compiler/openapi/path_index.h"
#include "compiler/openapi/template.h"
#include "compiler/policy/precedence.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* A route without `methods` keeps the other methods, even if it must refuse them. */
static bool others_may_fall(
	struct model *m, const struct model_path *narrow, const struct model_path *wide)
{
	const struct model_operation *like = wide->others_are_like;

	if (!like || (!narrow->is_route && !operation_takes_undocumented(like)))
		return false;
	vec_foreach (const struct model_operation *, op, &narrow->operations)
		if (op->route && !op->route->lists_methods && !op->is_carved)
			return false;
	return call_may_fall(m, like, narrow);
}

static void fallbacks_put(struct model *m, const struct path_index *index,
	const struct indexed_path *own, struct contract_path *to)
{
	const struct vec others = path_index_find(index, own->template);

	to->fallbacks = arena_alloc(m->reader.a, others.n * sizeof(*to->fallbacks));
	vec_foreach (const struct indexed_path *, wide, &others) {
		if (!wide->path->is_route ||
			!route_template_precedes(own->template, wide->template))
			continue;
		const unsigned int methods =
			route_fallback_methods(m, own->path, wide->path) |
			(others_may_fall(m, own->path, wide->path) ? METHOD_OTHER : 0);

		if (methods)
			to->fallbacks[to->n_fallbacks++] =
				(struct contract_fallback){ (uint32_t)wide->number, methods };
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
	for (unsigned int method = METHOD_GET; method < api_methods_end(&m->contract);
		method <<= 1) {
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

static bool slashes_are_allowed_by_default(struct model *m)
{
	const struct setting_row *row = setting_row_get(m, "x-apim-encoded-slashes");

	return setting_is_on(m, row) && !setting_merge(m, NULL, row).value;
}

void routes_put(struct model *m, struct contract_api *api)
{
	if (m->routes.n == 0)
		return;
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct path_index index = path_index_build(scratch, m);

	api->has_slashes_by_default = slashes_are_allowed_by_default(m);
	vec_foreach (const struct model_path *, p, &m->paths) {
		backends_put(m, p, &api->paths[p_i]);
		if (p->others_are_like)
			api->paths[p_i].others_are_like = p->others_are_like->method;
		if (p->is_route)
			api->paths[p_i].bare_methods = path_bare_methods(m, p);
		if (p->is_route || m->contract.has_partial_document)
			fallbacks_put(m, &index, index.paths.at[p_i], &api->paths[p_i]);
	}
}
