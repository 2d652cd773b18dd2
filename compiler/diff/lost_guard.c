/* "Fresh" means the new release, and a "shape" is a path without the names of its parameters. */
#include "compiler/diff/lost_guard.h"

#include "compiler/document/openapi.h"
#include "compiler/lint/guard_table.h"
#include "compiler/lint/security_order.h"
#include "compiler/route/undocumented.h"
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

static bool operation_has_rule(const struct model_operation *op, const struct model_rule *wanted)
{
	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (rule->place.at == wanted->place.at)
			return true;
	return false;
}

/* Names the rule that the operation has left or entered. Returns "" if an overlay is the cause. */
static const char *cause_text(const struct change *c, const struct guard *g)
{
	const struct model_rule *old = guard_find_rule(c->old, g->field, g->member);
	const struct model_rule *fresh = guard_find_rule(c->fresh, g->field, g->member);

	if (c->old->method != c->fresh->method)
		return ", because it is declared now, and no longer has the guards of GET";
	if (old && !operation_has_rule(c->fresh, old))
		return arena_printf(c->a, ", because the rule for \"%.100s\" no longer matches it",
			json_get_str(old->place.at, "match"));
	if (fresh && !operation_has_rule(c->old, fresh))
		return arena_printf(c->a, ", because the rule for \"%.100s\" now matches it",
			json_get_str(fresh->place.at, "match"));
	return "";
}

/* Suggests the `match` for a rule that keeps the guard. */
static const char *new_match_text(const struct change *c)
{
	const char *tag = json_str(json_first(c->fresh->tags));

	if (c->old->method != c->fresh->method)
		return "the new HEAD";
	if (tag && !json_has_str(c->old->tags, tag))
		return arena_printf(c->a, "the new tag \"%.100s\"", tag);
	return "its new tag or operationId";
}

/* Says how to keep the guard, and how to accept its loss. Overlays apply to both releases, so an
 * action that treats both alike accepts the change. */
static const char *remedy_text(const struct change *c, const struct guard *g, const char *route)
{
	if (g->field && c->old->method != c->fresh->method)
		return arena_printf(c->a,
			"at the end of spec.operations, add an optional rule that sets %s%s%s for \"%s\"",
			g->field, g->member ? "." : "", g->member ? g->member : "", route);
	if (g->field)
		return arena_printf(c->a,
			"at the end of spec.operations, add a rule for %s, "
			"or accept the change with a rule that sets %s%s%s for \"%s\"",
			new_match_text(c), g->field, g->member ? "." : "",
			g->member ? g->member : "", route);
	/* A tier has two spellings. */
	const char *key =
		str_ends(g->key, "-tier") && c->old->tier.name ? c->old->tier.place.key : g->key;

	return arena_printf(c->a,
		"adapt the overlay's target to %s, or accept the change with a last action "
		"that sets or removes $.paths['%.200s'].%s['%s']",
		new_match_text(c), json_key(c->old->item.at), json_key(c->old->place.at), key);
}

static void guards_compare(const struct change *c, struct reader *report)
{
	const struct guard_pair pair = { c->before->model, c->after->model, c->old, c->fresh,
		&c->after->in->settings };

	for (const struct guard *g = NULL; (g = guard_next_weakened(&pair, g));) {
		const struct model_rule *rule = guard_find_rule(c->fresh, g->field, g->member);
		const bool is_accepted = rule && rule->shape;

		if (is_accepted || guard_belongs_to_service(c, g))
			continue;
		const char *route = arena_printf(
			c->a, "%s %.200s", method_name(c->fresh->method), c->fresh->template);

		reader_refuse(report, "GuardDropped", (struct place){ .path = route },
			"would %s%s; %s", g->effect, cause_text(c, g), remedy_text(c, g, route));
		return;
	}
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
