/* "Fresh" means the new release, and a "shape" is a path without the names of its parameters. */
#include "compiler/diff/lost_guard.h"

#include "compiler/document/openapi.h"
#include "compiler/guard/pair.h"
#include "compiler/guard/security_order.h"
#include "compiler/guard/undocumented.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct release {
	const struct toolkit_inputs *in;
	struct model *model;
	const struct model *original; /* the document without overlays, or NULL */
	struct map original_paths;    /* struct model_path *, by shape */
};

/* One operation in both releases. */
struct change {
	struct arena *a;
	const struct release *before;
	const struct release *after;
	const struct model_operation *old;
	const struct model_operation *fresh;
};

/* Reads a release. Errors are ignored, because the API's fields may be meant for the other one. */
static struct release release_read(struct arena *a, const struct toolkit_inputs *in)
{
	struct toolkit_diagnostics *ignored = arena_alloc(a, sizeof(*ignored));
	struct release r = { in, .model = openapi_read(a, in->documents, in, ignored) };

	if (in->documents->original)
		r.original = openapi_read(
			a, in->documents->original, &(struct toolkit_inputs){ 0 }, ignored);
	if (r.original)
		r.original_paths = model_paths_by_shape(a, r.original);
	return r;
}

/* ---- guards that belong to the service ---- */

static const struct json *security_written(const struct model *m, const struct model_operation *op)
{
	const struct json *own = json_get(op->place.at, "security");

	return own ? own : json_get(m->reader.root, "security");
}

/* Returns whether an overlay has changed the `security` that applies to the operation. */
static bool security_is_overlaid(
	struct arena *a, const struct release *r, const struct model_operation *op)
{
	if (!r->in->documents->original)
		return false;
	const struct model_path *path =
		map_get(&r->original_paths, span_of(contract_template_shape(a, op->template)));
	const struct model_operation *original =
		path ? model_path_find_operation(path, op->method) : NULL;
	const struct json *declared = original ? security_written(r->original, original) : NULL;
	const struct json *applied = security_written(r->model, op);

	return declared != applied && !json_equal(declared, applied);
}

/* Returns whether only the service's own document declares the guard, so that a release may drop
 * it. */
static bool guard_belongs_to_service(const struct change *c, const struct guard *g)
{
	if (!(g->flags & GUARD_IN_SECURITY))
		return g->flags & GUARD_IN_SCHEMA;
	const bool scopes_are_configured =
		security_scopes_are_replaced(c->old) || security_scopes_are_replaced(c->fresh) ||
		c->old->contract.all_scopes != c->fresh->contract.all_scopes;

	if ((g->flags & GUARD_IS_SCOPE) && scopes_are_configured)
		return false;
	return !security_is_overlaid(c->a, c->before, c->old) &&
	       !security_is_overlaid(c->a, c->after, c->fresh);
}

/* ---- the comparison ---- */

static void guards_compare(const struct change *c, struct reader *report)
{
	const struct guard_pair pair = { c->before->model, c->after->model, c->old, c->fresh,
		&c->after->in->settings };
	const struct guard *lost = pair_next_error(&pair, RELATION_RELEASE, NULL);

	while (lost && guard_belongs_to_service(c, lost))
		lost = pair_next_error(&pair, RELATION_RELEASE, lost);
	(void)pair_refuse_change(&pair, RELATION_RELEASE, lost, report);
}

/* Returns the method of the operation that gets such calls. GET serves HEAD unless the path has
 * its own. */
static enum method serving_method(const struct model_path *p, enum method method)
{
	const bool has_head =
		(p->removed & METHOD_HEAD) || model_path_find_operation(p, METHOD_HEAD);

	return method == METHOD_HEAD && !has_head ? METHOD_GET : method;
}

static void paths_compare(struct change c, const struct model_path *old,
	const struct model_path *fresh, struct reader *report)
{
	vec_foreach (const struct model_operation *, op, &fresh->operations) {
		const enum method method = serving_method(old, op->method);
		/* An operation that an overlay removed has no model. It counts as hidden. */
		struct model_operation removed = *op;

		removed.is_hidden = true;
		c.fresh = op;
		c.old = old->removed & method ? &removed : model_path_find_operation(old, method);
		if (c.old)
			guards_compare(&c, report);
	}
}

void toolkit_find_lost_guards(struct arena *a, const struct toolkit_inputs *before,
	const struct toolkit_inputs *after, struct toolkit_diagnostics *ret)
{
	const struct release old_release = release_read(a, before);
	const struct release fresh_release = release_read(a, after);
	const struct change c = { a, .before = &old_release, .after = &fresh_release };
	struct reader report = { .a = a, .diagnostics = ret, .document = "" };

	if (!old_release.model || !fresh_release.model)
		return;
	const struct map old_paths = model_paths_by_shape(a, old_release.model);

	vec_foreach (const struct model_path *, fresh, &fresh_release.model->paths) {
		const struct model_path *old =
			map_get(&old_paths, span_of(contract_template_shape(a, fresh->template)));

		if (old && !old->is_route && !fresh->is_route)
			paths_compare(c, old, fresh, &report);
	}
	undocumented_check_omissions(
		old_release.model, fresh_release.model, &after->settings, &report);
}
