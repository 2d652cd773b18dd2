/* An "heir" is an operation of the new version that gets calls of a removed one. */
#include "compiler/diff/routes.h"

#include "compiler/guard/fall.h"
#include "compiler/guard/pair.h"
#include "compiler/guard/undocumented.h"
#include "compiler/openapi/template.h"
#include "gateway/core/http/route.h"

bool diff_path_gets_calls(struct diff *d, struct model *m, const struct model_path *path,
	const char *template, enum method method)
{
	return templates_overlap(template, path->template) && diff_spend(d, m->paths.n) &&
	       path_gets_calls(m, &m->paths, path, template, method);
}

const struct model_operation *diff_find_taker(
	struct diff *d, struct model *m, enum method method, const char *template)
{
	struct path_index *index = m == d->old_model ? &d->old_paths : &d->fresh_paths;

	if (!m->contract.has_partial_document)
		return NULL;
	if (!index->root)
		*index = path_index_build(d->a, m);
	const struct vec candidates = path_index_find_paths(index, template);

	if (!diff_spend(d, candidates.n))
		return NULL;
	return undocumented_find_taker(m, &candidates, method, template);
}

/* Returns the operation of a new path if it is an heir of `old`, and one of them is a route. */
static const struct model_operation *heir_in(
	struct diff *d, const struct model_operation *old, const struct model_path *path)
{
	const struct model_operation *op = model_path_find_operation(path, old->method);

	if (!op || op->contract.needs_listing || (!old->route && !op->route) ||
		!route_template_precedes(old->template, path->template))
		return NULL;
	return diff_path_gets_calls(d, d->fresh_model, path, old->template, old->method) ? op
											 : NULL;
}

static bool loss_is_reported(
	struct diff *d, const struct model_operation *old, const struct model_operation *heir)
{
	const struct guard_pair pair = { d->old_model, d->fresh_model, old, heir,
		&d->after->settings };

	return !pair_refuse_change(
		&pair, RELATION_HEIR, pair_next_error(&pair, RELATION_HEIR, NULL), d->old);
}

bool diff_report_weaker_heir(
	struct diff *d, const struct model_operation *old, const struct model_operation *now)
{
	/* The route for the other methods of a path is wider than one that lists its methods. */
	if (now)
		return old->route && old->route->lists_methods && now->route &&
		       !now->route->lists_methods && loss_is_reported(d, old, now);
	if (!old->route && d->fresh_model->routes.n == 0)
		return false;
	vec_foreach (const struct model_path *, path, &d->fresh_model->paths) {
		const struct model_operation *heir = heir_in(d, old, path);

		if (heir && loss_is_reported(d, old, heir))
			return true;
	}
	return false;
}

const struct model_operation *diff_find_heir(struct diff *d, const struct model_operation *old)
{
	if (!old->route)
		return NULL;
	vec_foreach (const struct model_path *, path, &d->fresh_model->paths) {
		const struct model_operation *heir = template_covers(path->template, old->template)
							     ? heir_in(d, old, path)
							     : NULL;

		if (heir && heir->route && !heir->is_hidden)
			return heir;
	}
	return NULL;
}
