#include "compiler/route/wider.h"

#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/template.h"
#include "compiler/route/loss.h"
#include "compiler/setting/backend_path.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct search {
	const struct model *m;
	const char **templates; /* the result of template_comparable for each path */
	size_t *thirds; /* the paths that may get calls of the current route before a wider one */
	size_t n_thirds;
	struct vec pairs;
};

static void pair_add(struct search *s, struct wider_pair pair)
{
	struct wider_pair *copy = arena_alloc(s->m->reader.a, sizeof(*copy));

	*copy = pair;
	vec_add(s->m->reader.a, &s->pairs, copy);
}

/* Returns an operation of the path's route without `methods`, if that route would have op's method
 * but for op. Otherwise it returns NULL. */
static const struct model_operation *general_find(
	const struct model_path *p, const struct model_operation *op)
{
	if (!op->route || !op->route->lists_methods || op->method == METHOD_QUERY)
		return NULL;
	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1) {
		const struct model_operation *other =
			model_path_find_operation(p, (enum method)method);

		if (other && !other->route->lists_methods)
			return other;
	}
	return NULL;
}

/* Fills s->thirds for path `own`. A document may have thousands of paths that overlap a route, and
 * comparing each with each would take minutes, so only those count that cover or precede it. */
static void thirds_find(struct search *s, size_t own)
{
	const char *template = s->templates[own];

	s->n_thirds = 0;
	vec_foreach (const struct model_path *, p, &s->m->paths)
		if (p_i != own && templates_overlap(template, s->templates[p_i]) &&
			(p->is_route || template_covers(s->templates[p_i], template) ||
				route_template_precedes(s->templates[p_i], template)))
			s->thirds[s->n_thirds++] = p_i;
}

/* Returns whether a third path would get all calls of the pair before path `wide`. */
static bool pair_is_intercepted(const struct search *s, size_t wide, const struct wider_pair *pair)
{
	for (const size_t *i = s->thirds; i < s->thirds + s->n_thirds; i++)
		if (template_covers(s->templates[*i], pair->common) &&
			route_template_precedes(s->templates[*i], s->templates[wide]) &&
			path_operation(s->m, s->m->paths.at[*i], pair->narrow->method))
			return true;
	return false;
}

/* Adds the pairs of an operation of path `own`. */
static void operation_add(struct search *s, size_t own, const struct model_operation *op)
{
	const struct model_operation *general = general_find(s->m->paths.at[own], op);
	const char *template = s->templates[own];

	if (general) {
		pair_add(s, (struct wider_pair){ op, general, template });
		return;
	}
	vec_foreach (const struct model_path *, p, &s->m->paths) {
		if (!templates_overlap(template, s->templates[p_i]) ||
			!route_template_precedes(template, s->templates[p_i]))
			continue;
		struct wider_pair pair = { op, .wide = path_operation(s->m, p, op->method) };

		if (!pair.wide || (!op->route && !operation_takes_undocumented(pair.wide)))
			continue;
		pair.common = templates_intersect(s->m->reader.a, s->templates[p_i], template);
		if (!pair_is_intercepted(s, p_i, &pair))
			pair_add(s, pair);
	}
}

/* Adds the pairs of a documented path, including those of the operations that an overlay removed.
 */
static void documented_add(struct search *s, size_t own)
{
	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1) {
		const struct model_operation *op =
			path_operation(s->m, s->m->paths.at[own], (enum method)method);

		if (op)
			operation_add(s, own, op);
	}
}

struct vec wider_pairs(const struct model *m)
{
	if (m->routes.n == 0)
		return (struct vec){ 0 };
	struct search s = { m, .templates = templates_comparable(m),
		.thirds = arena_alloc(m->reader.a, m->paths.n * sizeof(size_t)) };

	vec_foreach (const struct model_path *, p, &m->paths) {
		if (!p->is_route && !m->contract.has_partial_document)
			continue;
		thirds_find(&s, p_i);
		if (!p->is_route) {
			documented_add(&s, p_i);
			continue;
		}
		vec_foreach (const struct model_operation *, op, &p->operations)
			operation_add(&s, p_i, op);
		vec_foreach (const struct model_operation *, op, &p->hidden_operations)
			operation_add(&s, p_i, op);
	}
	return s.pairs;
}

/* ---- warnings ---- */

/* A documented operation gets its settings from a rule, which a message must name. */
static const char *rule_hint(struct arena *a, const struct wider_pair *pair)
{
	return pair->narrow->route
		       ? ""
		       : arena_printf(a, " to %s", operation_holder_text(a, pair->narrow));
}

static void backends_check(struct model *m, const struct wider_pair *pair)
{
	struct reader *r = &m->reader;
	const struct json *wide = setting_place(m, pair->wide, "x-apim-backends").at;

	if (!wide || setting_place(m, pair->narrow, "x-apim-backends").at ||
		pair->narrow->production != m->production ||
		json_equal(wide, setting_place(m, NULL, "x-apim-backends").at))
		return;
	const char *text = json_text(r->a, wide);

	reader_warn(r, "InvalidRoute", place_get(r, pair->narrow->place, "backends"),
		"is missing, so this %s sends calls of %s to the API's backend; add backends: %s%s, or repeat the API's backends here",
		pair->narrow->route ? "route" : "operation", operation_describe(r->a, pair->wide),
		strlen(text) <= 200 ? text : "[…]", rule_hint(r->a, pair));
}

static void backend_path_check(struct model *m, const struct wider_pair *pair)
{
	struct reader *r = &m->reader;
	const char *own = pair->narrow->template;
	const char *moved = backend_template_below(r->a, pair->wide, own);

	if (!pair->narrow->contract.backend_path && !str_eq(moved, own))
		reader_warn(r, "InvalidRoute", place_get(r, pair->narrow->place, "backendPath"),
			"is missing, so the backend gets another path than from %s; add backendPath: \"%.200s\"%s, or backendPath: \"%.200s\" to send the path unchanged",
			operation_describe(r->a, pair->wide), moved, rule_hint(r->a, pair), own);
}

/* Warns if the narrower route sends its calls elsewhere only because it inherits nothing. */
static void target_check(struct model *m, const struct wider_pair *pair)
{
	const struct model_operation *wide = pair->wide;

	if (!wide->route || !template_covers(wide->template, pair->narrow->template))
		return;
	/* That is a site beside the API's own backend, to which the other routes belong. */
	if (str_eq(wide->template, "/*") && setting_place(m, wide, "x-apim-backends").at)
		return;
	backends_check(m, pair);
	backend_path_check(m, pair);
}

void wider_pairs_warn(struct model *m)
{
	const struct vec pairs = wider_pairs(m);

	vec_foreach (const struct wider_pair *, pair, &pairs) {
		if (operation_is_closed(pair->narrow))
			continue;
		/* route/check.h refuses a documented operation that lacks a guard. */
		if (pair->narrow->route && !operations_share_backend(m, pair->narrow, pair->wide))
			loss_warn_access(
				&(struct guard_pair){ m, m, pair->wide, pair->narrow, NULL },
				"whose calls it takes to another backend");
		target_check(m, pair);
	}
}
