#include "compiler/guard/wider.h"

#include "compiler/guard/advice.h"
#include "compiler/guard/pair.h"
#include "compiler/guard/rules.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/backend_path.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct search {
	struct model *m;
	const struct path_index *index;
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
	if (!op->route || !op->route->lists_methods)
		return NULL;
	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1) {
		const struct model_operation *other =
			model_path_find_operation(p, (enum method)method);

		if (other && other->route && !other->route->lists_methods)
			return other;
	}
	return NULL;
}

/* A route has no HEAD, because its GET serves that method. */
static const struct model_operation *taker_find(
	const struct search *s, const struct indexed_path *p, enum method method)
{
	return model_path_operation(
		s->m, p->path, method == METHOD_HEAD && p->path->is_route ? METHOD_GET : method);
}

/* Returns whether `op`, of the third path, is itself compared with the wide one. A closed path
 * needs no guards, and neither does one whose calls in common with it all go to the narrow path. */
static bool path_stands_in(const struct search *s, const struct indexed_path *third,
	const struct model_operation *op, const struct indexed_path *narrow,
	const struct indexed_path *wide)
{
	if (operation_is_closed(op) && !operation_is_in_maintenance(op))
		return false;
	return !template_covers(narrow->template,
		templates_intersect(s->m->reader.a, wide->template, third->template));
}

/* Returns whether a third path takes all calls of the pair away from it, or lies between the two at
 * their backend, so that an exception holds for the routes below it. Otherwise it notes in the
 * pair what lies between them. */
static bool pair_is_intercepted(const struct search *s, const struct indexed_path *narrow,
	const struct indexed_path *wide, struct wider_pair *pair)
{
	const struct vec thirds = path_index_find(s->index, pair->common);

	vec_foreach (const struct indexed_path *, third, &thirds) {
		if (third == narrow || !template_covers(third->template, pair->common) ||
			!route_template_precedes(third->template, wide->template))
			continue;
		const struct model_operation *op = taker_find(s, third, pair->narrow->method);

		if (!op)
			continue;
		if (route_template_precedes(third->template, narrow->template))
			return true;
		pair->is_next = false;
		if (!path_stands_in(s, third, op, narrow, wide))
			continue;
		if (pair_omits_claim_header(
			    &(struct guard_pair){ s->m, s->m, pair->wide, op, NULL })) {
			pair->is_beyond_open = true;
			continue;
		}
		if (route_template_precedes(narrow->template, third->template) &&
			operations_share_backend(s->m, op, pair->narrow) &&
			operations_share_backend(s->m, op, pair->wide))
			return true;
		pair->needs_same_backend = true;
	}
	return false;
}

/* Adds the pairs of an operation. `others` are the paths that overlap its own. */
static void operation_add(struct search *s, const struct indexed_path *own,
	const struct vec *others, const struct model_operation *op)
{
	const struct model_operation *general = general_find(own->path, op);

	/* The route for the other methods would not get QUERY. */
	if (general && (op->method != METHOD_QUERY || operations_share_backend(s->m, op, general)))
		pair_add(s, (struct wider_pair){ op, general, own->template,
				    .is_next = op->method != METHOD_QUERY });
	vec_foreach (const struct indexed_path *, wide, others) {
		if (!route_template_precedes(own->template, wide->template))
			continue;
		struct wider_pair pair = { op, taker_find(s, wide, op->method),
			.is_next = op->method != METHOD_HEAD &&
				   (!general || op->method == METHOD_QUERY) };

		pair.needs_same_backend = !pair.is_next;
		if (!pair.wide || (!op->route && !operation_takes_undocumented(pair.wide)))
			continue;
		pair.common = templates_intersect(s->m->reader.a, wide->template, own->template);
		if (!pair_is_intercepted(s, own, wide, &pair) &&
			(!pair.needs_same_backend || !op->route ||
				operations_share_backend(s->m, op, pair.wide)))
			pair_add(s, pair);
	}
}

struct vec wider_pairs(struct model *m, const struct path_index *index)
{
	struct search s = { m, .index = index };

	vec_foreach (const struct indexed_path *, own, &index->paths) {
		if (!own->path->is_route && !m->contract.has_partial_document)
			continue;
		const struct vec others = path_index_find(index, own->template);

		for (unsigned int method = METHOD_GET; method < api_methods_end(&m->contract);
			method <<= 1) {
			const struct model_operation *op =
				model_path_operation(m, own->path, (enum method)method);

			if (op)
				operation_add(&s, own, &others, op);
		}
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

void wider_check_target(struct model *m, const struct wider_pair *pair)
{
	const struct model_operation *wide = pair->wide;

	if (!pair->is_next || operation_is_closed(pair->narrow) || !wide->route ||
		!template_covers(wide->template, pair->narrow->template))
		return;
	/* That is a site beside the API's own backend, to which the other routes belong. */
	if (str_eq(wide->template, "/*") && setting_place(m, wide, "x-apim-backends").at)
		return;
	backends_check(m, pair);
	backend_path_check(m, pair);
}
