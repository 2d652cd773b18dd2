/* A route "takes calls of" a wider path if some path matches both, and the router prefers the
 * route. Routes inherit nothing from each other, so such a route must repeat the wider one's guards
 * or state that it does without them. */
#include "compiler/route/check.h"

#include "compiler/lint/bypass.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/template.h"
#include "compiler/route/closed_methods.h"
#include "compiler/route/loss.h"
#include "compiler/route/wider.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* A path with the result of template_comparable. */
struct entry {
	const struct model_path *path;
	const char *template;
};

struct check {
	struct model *m;
	struct vec entries; /* struct entry *, for each path of the model */
};

/* Returns the path's operation for the method, even if an overlay has removed it, or NULL. */
static const struct model_operation *operation_find(
	const struct check *c, const struct model_path *p, enum method method)
{
	return path_operation(c->m, p, method);
}

static struct guard_pair pair_of(const struct check *c, const struct model_operation *strict,
	const struct model_operation *lax)
{
	return (struct guard_pair){ c->m, c->m, strict, lax, NULL };
}

/* ---- documented paths ---- */

/* Refuses a route that covers a documented path of its own backend, unless it is meant to. */
static bool document_is_kept(const struct check *c, const struct entry *own,
	const struct model_operation *op, const struct entry *documented)
{
	if (operation_takes_undocumented(op))
		return true;
	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1) {
		const struct model_operation *other =
			operation_find(c, documented->path, (enum method)method);

		if (!other || !operations_share_backend(c->m, op, other))
			continue;
		return reader_refuse(&c->m->reader, "InvalidRoute", op->place,
			"%.200s covers the documented path %.200s and has the same backend, so it would publish the paths that the document omits; "
			"if you want that, add undocumented: true; otherwise write a narrower path or other backends, or guard the documented operations with a rule such as {match: \"%.200s\"} in spec.operations",
			op->template, other->template,
			str_ends(own->template, "/*") && !str_eq(own->template, "/*") ? op->template
										      : "*");
	}
	return true;
}

/* ---- narrower and wider ---- */

/* Returns whether a third path gets all those calls before `wide` would. Only the next wider path
 * of the same backend counts, so that an exception holds for the routes below it. */
static bool calls_are_intercepted(const struct check *c, const struct entry *narrow,
	const struct entry *wide, const struct guard_pair *pair)
{
	const char *common = templates_intersect(c->m->reader.a, narrow->template, wide->template);

	vec_foreach (const struct entry *, e, &c->entries) {
		if (e == narrow || !template_covers(e->template, common) ||
			!route_template_precedes(e->template, wide->template))
			continue;
		const struct model_operation *op = operation_find(c, e->path, pair->lax->method);

		if (op && (route_template_precedes(e->template, narrow->template) ||
				  (route_template_precedes(narrow->template, e->template) &&
					  operations_share_backend(c->m, op, pair->lax) &&
					  operations_share_backend(c->m, op, pair->strict))))
			return true;
	}
	return false;
}

static void wider_check(const struct check *c, const struct entry *own,
	const struct model_operation *op, const struct entry *wide)
{
	const struct guard_pair pair = pair_of(c, operation_find(c, wide->path, op->method), op);

	if (pair.strict && operations_share_backend(c->m, op, pair.strict) &&
		!calls_are_intercepted(c, own, wide, &pair))
		loss_report(&pair, "whose calls it takes");
}

/* Compares a route that lists methods with the route for the other methods of its path. */
static void general_check(
	const struct check *c, const struct model_path *p, const struct model_operation *op)
{
	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1) {
		const struct guard_pair pair =
			pair_of(c, model_path_find_operation(p, (enum method)method), op);

		if (pair.strict && !pair.strict->route->lists_methods &&
			operations_share_backend(c->m, op, pair.strict)) {
			loss_report(&pair, "whose calls it takes");
			return;
		}
	}
}

/* ---- routes for undocumented calls ---- */

/* Checks one method of a route with `undocumented: true` against a documented path that overlaps
 * it. The backends do not matter, because the author has said that both belong together. */
static void partial_document_check(const struct check *c, const struct entry *own,
	const struct entry *documented, enum method method)
{
	/* A route has no HEAD, because its GET serves that method. */
	const struct model_operation *op =
		operation_find(c, own->path, method == METHOD_HEAD ? METHOD_GET : method);
	const struct guard_pair pair = pair_of(c, op, operation_find(c, documented->path, method));

	if (!op || !operation_takes_undocumented(op) || !pair.lax)
		return;
	if (!route_template_precedes(documented->template, own->template))
		reader_refuse(&c->m->reader, "InvalidRoute", op->place,
			"%.200s is at least as specific as the documented path %.200s, so it would take calls that the document describes; write a wider path",
			op->template, pair.lax->template);
	else if (!pair.lax->is_hidden && !pair.lax->contract.fixed_response &&
		 !calls_are_intercepted(c, documented, own, &pair))
		loss_report(&pair, "whose calls it takes");
}

/* ---- siblings ---- */

/* Returns whether the templates are equal, except that `sibling` ends with a parameter in place of
 * the wildcard. */
static bool templates_are_siblings(struct arena *a, const char *wildcard, const char *sibling)
{
	if (!str_ends(wildcard, "/*") || !str_ends(sibling, "}"))
		return false;
	const char *shape = contract_template_shape(a, wildcard);

	return str_eq(arena_printf(a, "%.*s{}", (int)strlen(shape) - 1, shape),
		contract_template_shape(a, sibling));
}

/* The backend may read the further segments of the wildcard's calls as part of the parameter. As
 * in a document, only the guards of lint/bypass.h make that an error. */
static void sibling_check(const struct check *c, const struct model_operation *wildcard,
	const struct model_path *sibling)
{
	struct reader *r = &c->m->reader;
	const struct guard_pair pair =
		pair_of(c, model_path_find_operation(sibling, wildcard->method), wildcard);

	if (!pair.strict || !operations_share_backend(c->m, wildcard, pair.strict))
		return;
	const char *text = loss_describe(&pair, "whose calls with more segments it takes");

	if (text && bypass_find(&pair, &(struct bypass){ 0 }))
		reader_refuse(r, "GuardDropped", wildcard->place, "%s", text);
	else if (text)
		reader_warn(r, "GuardDropped", place_get(r, wildcard->place, "path"), "%s", text);
}

/* ---- all ---- */

static void pair_check(const struct check *c, const struct entry *own, const struct entry *other)
{
	const bool is_narrower = route_template_precedes(own->template, other->template);
	const bool covers_document =
		!other->path->is_route && template_covers(own->template, other->template);
	const bool is_sibling =
		templates_are_siblings(c->m->reader.a, own->template, other->template);

	for (unsigned int m = METHOD_GET; !other->path->is_route && m < METHOD_OTHER; m <<= 1)
		partial_document_check(c, own, other, (enum method)m);
	vec_foreach (const struct model_operation *, op, &own->path->hidden_operations)
		if (covers_document)
			(void)document_is_kept(c, own, op, other);
	vec_foreach (const struct model_operation *, op, &own->path->operations) {
		if (covers_document && !document_is_kept(c, own, op, other))
			continue;
		if (op->contract.fixed_response) /* its calls reach no backend */
			continue;
		if (own == other && op->route->lists_methods)
			general_check(c, own->path, op);
		if (is_narrower)
			wider_check(c, own, op, other);
		if (is_sibling)
			sibling_check(c, op, other->path);
	}
}

static void model_check(struct model *m)
{
	struct arena *a = m->reader.a;
	struct check c = { m, { 0 } };

	vec_foreach (const struct model_path *, p, &m->paths) {
		struct entry *e = arena_alloc(a, sizeof(*e));

		*e = (struct entry){ p, template_comparable(a, p) };
		vec_add(a, &c.entries, e);
	}
	vec_foreach (const struct entry *, own, &c.entries) {
		if (!own->path->is_route)
			continue;
		vec_foreach (const struct entry *, other, &c.entries)
			if (templates_overlap(own->template, other->template))
				pair_check(&c, own, other);
	}
	wider_pairs_warn(m);
	closed_methods_note(m);
}

void routes_check(const struct vec *models)
{
	vec_foreach (struct model *, m, models)
		if (m->routes.n > 0)
			model_check(m);
}
