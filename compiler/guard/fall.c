#include "compiler/guard/fall.h"

#include "compiler/guard/pair.h"
#include "compiler/guard/rules.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/template.h"
#include "gateway/core/http/route.h"
#include "lib/base/str.h"

static bool operation_calls_backend(const struct model_operation *op)
{
	return !operation_is_closed(op) && (op->production || op->sandbox);
}

/* Returns whether the rule may be meant for the backend of `wide`, as guard/prefix.h judges it. */
static bool rule_concerns_backend(
	const struct model *m, const struct model_rule *rule, const struct model_operation *wide)
{
	vec_foreach (const struct model_operation *, op, &rule->operations)
		if (operations_share_backend(m, op, wide))
			return true;
	return rule->operations.n == 0;
}

/* Returns whether calls that fall from `narrow` to `wide` would escape a rule for a prefix. */
static bool fall_escapes_rule(
	const struct model *m, const struct model_operation *wide, const struct model_path *narrow)
{
	struct arena *a = m->reader.a;

	vec_foreach (const struct model_rule *, rule, &m->rules)
		if (rule->prefix && !template_covers(rule->prefix, wide->template) &&
			templates_overlap(
				str_lower(a, rule->prefix), template_comparable(a, narrow)) &&
			rule_concerns_backend(m, rule, wide))
			return true;
	return false;
}

/* Returns whether `wide` serves pages from other backends than those that `op` guards. Only GET
 * counts, because a front end may pass writes on to the API. */
static bool page_is_apart(
	const struct model *m, const struct model_operation *wide, const struct model_operation *op)
{
	return wide->method == METHOD_GET && operation_calls_backend(wide) &&
	       operation_calls_backend(op) && !operations_share_backend(m, op, wide);
}

bool route_claims_options(const struct model_operation *op, const struct model_path *documented)
{
	return op->method == METHOD_OPTIONS && operation_takes_undocumented(op) &&
	       op->route->lists_methods && !documented->is_route && !documented->hidden;
}

bool call_may_fall(
	struct model *m, const struct model_operation *wide, const struct model_path *narrow)
{
	bool is_weaker = false;

	if (narrow->hidden && !wide->is_hidden)
		return false;
	if (route_claims_options(wide, narrow))
		return true;
	vec_foreach (const struct model_operation *, op, &narrow->operations) {
		const struct model_operation guards = operation_without_page(op);

		if (op->is_carved ||
			!pair_loses_access(&(struct guard_pair){ m, m, &guards, wide, NULL }))
			continue;
		if (!op->route || !page_is_apart(m, wide, op))
			return false;
		is_weaker = true;
	}
	return !is_weaker || !fall_escapes_rule(m, wide, narrow);
}

unsigned int route_fallback_methods(
	struct model *m, const struct model_path *narrow, const struct model_path *wide)
{
	unsigned int methods = 0;

	for (unsigned int method = METHOD_GET; method < api_methods_end(&m->contract);
		method <<= 1) {
		const struct model_operation *op =
			model_path_find_operation(wide, (enum method)method);

		if (!op || !op->route || model_path_find_operation(narrow, (enum method)method))
			continue;
		if ((narrow->is_route || operation_takes_undocumented(op)) &&
			call_may_fall(m, op, narrow))
			methods |= method;
	}
	return methods;
}

bool path_gets_calls(struct model *m, const struct vec *candidates, const struct model_path *path,
	const char *template, enum method method)
{
	if (!templates_overlap(template, path->template))
		return false;
	const char *common = templates_intersect(m->reader.a, template, path->template);

	vec_foreach (const struct model_path *, narrower, candidates)
		if (template_covers(narrower->template, common) &&
			route_template_precedes(narrower->template, path->template) &&
			!(route_fallback_methods(m, narrower, path) & method))
			return false;
	return true;
}
