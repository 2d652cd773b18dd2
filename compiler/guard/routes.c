/* Lists the pairs of paths of which one takes calls of the other, for guard/pair.h. Routes
 * inherit nothing from each other, so a narrower route must repeat the wider one's guards or state
 * that it does without them. */
#include "compiler/guard/routes.h"

#include "compiler/guard/closed_methods.h"
#include "compiler/guard/pair.h"
#include "compiler/guard/wider.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/template.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* ---- routes and documented paths ---- */

static void covering_refuse(
	struct model *m, const struct model_operation *op, const struct model_operation *documented)
{
	reader_refuse(&m->reader, "InvalidRoute", op->place,
		"%.200s covers the documented path %.200s and has the same backend, so it would publish the paths that the document omits; "
		"if you want that, add undocumented: true; otherwise write a narrower path or other backends, or guard the documented operations with a rule such as {match: \"%.200s\"} in spec.operations",
		op->template, documented->template,
		str_ends(op->template, "/*") && !str_eq(op->template, "/*") ? op->template : "*");
}

/* Refuses a route that covers a documented path of its own backend unless it is meant to, and one
 * for undocumented calls that would take documented ones. */
static void document_check(struct model *m, const struct indexed_path *own,
	const struct model_operation *op, const struct indexed_path *documented)
{
	const unsigned int served =
		op->method == METHOD_GET ? METHOD_GET | METHOD_HEAD : op->method;
	const bool is_partial = operation_takes_undocumented(op);

	if (is_partial ? route_template_precedes(documented->template, own->template)
		       : !template_covers(own->template, documented->template))
		return;
	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1) {
		const struct model_operation *other =
			model_path_operation(m, documented->path, (enum method)method);

		if (other && !is_partial && operations_share_backend(m, op, other))
			covering_refuse(m, op, other);
		else if (other && is_partial && method & served)
			reader_refuse(&m->reader, "InvalidRoute", op->place,
				"%.200s is at least as specific as the documented path %.200s, so it would take calls that the document describes; write a wider path",
				op->template, other->template);
	}
}

static void route_check_documents(
	struct model *m, const struct path_index *index, const struct indexed_path *own)
{
	const struct vec others = path_index_find(index, own->template);

	vec_foreach (const struct indexed_path *, other, &others) {
		if (other->path->is_route)
			continue;
		vec_foreach (const struct model_operation *, op, &own->path->operations)
			document_check(m, own, op, other);
		vec_foreach (const struct model_operation *, op, &own->path->hidden_operations)
			document_check(m, own, op, other);
	}
}

/* ---- narrower and wider ---- */

static void wider_judge(struct model *m, const struct wider_pair *pair)
{
	/* The author has said that a document and its route belong together. */
	const bool has_same_backend =
		!pair->narrow->route || operations_share_backend(m, pair->narrow, pair->wide);
	const enum relation relation = has_same_backend ? RELATION_NARROWER : RELATION_ELSEWHERE;

	pair_judge(&(struct guard_pair){ m, m, pair->wide, pair->narrow, NULL },
		pair->is_beyond_open ? RELATION_BEYOND_OPEN : relation);
}

static void wider_pairs_check(struct model *m, const struct path_index *index)
{
	const struct vec pairs = wider_pairs(m, index);
	size_t n_refused;

	/* The guard that a refused route has lost still covers the routes below it. */
	do {
		n_refused = m->n_refused;
		vec_foreach (const struct wider_pair *, pair, &pairs)
			wider_judge(m, pair);
	} while (m->reader.is_accepted_revision && m->n_refused > n_refused);
	vec_foreach (const struct wider_pair *, pair, &pairs)
		wider_check_target(m, pair);
}

/* ---- siblings ---- */

/* Returns whether the templates are equal, except that `sibling` ends with a parameter in place of
 * the wildcard. */
static bool templates_are_siblings(struct arena *a, const char *wildcard, const char *sibling)
{
	if (!str_ends(sibling, "}"))
		return false;
	const char *shape = contract_template_shape(a, wildcard);

	return str_eq_nocase(arena_printf(a, "%.*s{}", (int)strlen(shape) - 1, shape),
		contract_template_shape(a, sibling));
}

/* A backend may read the further segments of a wildcard's calls as part of the sibling's parameter.
 */
static void siblings_check(
	struct model *m, const struct path_index *index, const struct indexed_path *own)
{
	const struct vec others = path_index_find(index, own->template);

	vec_foreach (const struct indexed_path *, other, &others) {
		if (!templates_are_siblings(m->reader.a, own->template, other->path->template))
			continue;
		vec_foreach (const struct model_operation *, op, &own->path->operations) {
			const struct model_operation *sibling =
				model_path_find_operation(other->path, op->method);

			if (sibling && ((!op->route && !sibling->route) ||
					       operations_share_backend(m, op, sibling)))
				pair_judge(&(struct guard_pair){ m, m, sibling, op, NULL },
					op->route ? RELATION_SIBLING : RELATION_WILDCARD);
		}
	}
}

/* A declared HEAD has most guards of its GET (guard/head.h), unless it states others. */
static void head_check(struct model *m, const struct model_path *p)
{
	const struct model_operation *get = model_path_find_operation(p, METHOD_GET);
	const struct model_operation *head = model_path_find_operation(p, METHOD_HEAD);

	if (!get || !head)
		return;
	pair_judge(&(struct guard_pair){ m, m, get, head, NULL }, RELATION_HEAD);
	if (get->contract.is_refused && head->has_guards_of_get)
		operation_refuse(m, head);
}

/* ---- regular expressions ---- */

/* Refuses the calls that a route with a regular expression may be meant for, if they go to a weaker
 * path. route/read.c has reported that route. */
static void pattern_refuse_calls(
	struct model *m, const struct path_index *index, const struct model_operation *op)
{
	const char *pattern = str_lower(m->reader.a, op->route->rule.pattern);
	const struct vec others = path_index_find(index, pattern);

	vec_foreach (const struct indexed_path *, other, &others) {
		const struct model_operation *taker =
			model_path_find_operation(other->path, op->method);

		if (taker && !route_template_precedes(other->template, pattern) &&
			pair_loses_access(&(struct guard_pair){ m, m, op, taker, NULL }))
			operation_refuse_part(m, taker,
				templates_intersect(m->reader.a, pattern, other->template));
	}
}

static void patterns_check(struct model *m, const struct path_index *index)
{
	vec_foreach (const struct model_route *, route, &m->routes)
		if (route->rule.pattern)
			vec_foreach (const struct model_operation *, op, &route->rule.operations)
				pattern_refuse_calls(m, index, op);
}

/* ---- all ---- */

static void model_check(struct model *m)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct path_index index = path_index_build(scratch, m);
	const size_t errors = m->reader.diagnostics->errors;

	vec_foreach (const struct indexed_path *, own, &index.paths)
		if (own->path->is_route)
			route_check_documents(m, &index, own);
	if (m->reader.diagnostics->errors > errors)
		return;
	vec_foreach (const struct indexed_path *, own, &index.paths) {
		if (str_ends(own->path->template, "/*"))
			siblings_check(m, &index, own);
		head_check(m, own->path);
	}
	if (m->routes.n == 0)
		return;
	wider_pairs_check(m, &index);
	patterns_check(m, &index);
	closed_methods_note(m, &index);
}

void routes_check(const struct vec *models)
{
	vec_foreach (struct model *, m, models)
		model_check(m);
}
