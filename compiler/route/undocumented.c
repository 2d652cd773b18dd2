#include "compiler/route/undocumented.h"

#include "compiler/lint/guard_pair.h"
#include "compiler/openapi/template.h"
#include "compiler/route/put.h"
#include "compiler/setting/row.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

const struct model_operation *undocumented_find_taker(
	struct model *m, enum method method, const char *template)
{
	if (method == METHOD_HEAD)
		method = METHOD_GET;
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->method == method && operation_takes_undocumented(op) &&
				!op->contract.fixed_response &&
				path_gets_calls(m, p, template, method))
				return op;
	return NULL;
}

/* Returns the first field of the rule that keeps callers out, or NULL. */
static const char *rule_find_guard(const struct model_rule *rule)
{
	const unsigned int flags = SETTING_HAS_GUARDS | SETTING_NEEDS_CREDENTIALS | SETTING_CLOSES;

	vec_foreach (const struct setting_row *, row, &rule->rows) {
		const struct json *value = json_get(rule->place.at, row->field);

		if (row->levels & flags && (json_is_true(value) || json_first(value)))
			return row->field;
	}
	return NULL;
}

/* A rule for a tag or an operationId names no path, so any route with the field may get its calls.
 */
static const struct model_route *rule_find_taker(struct model *m, const struct model_rule *rule)
{
	if (rule->shape) {
		const struct span method = span_before(span_of(rule->shape), ' ');
		const struct model_operation *op = undocumented_find_taker(
			m, method_parse(method.at, method.n), rule->shape + method.n + 1);

		return op ? op->route : NULL;
	}
	vec_foreach (const struct model_route *, route, &m->routes)
		if (route->takes_undocumented && (rule->tag || rule->operation_id))
			return route;
	return NULL;
}

void undocumented_check_rules(struct model *m)
{
	struct reader *r = &m->reader;

	vec_foreach (const struct model_rule *, rule, &m->rules) {
		const char *guard = rule->operations.n == 0 ? rule_find_guard(rule) : NULL;
		const struct model_route *taker = guard ? rule_find_taker(m, rule) : NULL;

		if (taker)
			reader_warn(r, "GuardDropped", place_get(r, rule->place, "match"),
				"matches nothing, so its %s does not apply to the undocumented calls that the route %.200s forwards; "
				"document the operation, or move the setting to a route for its path",
				guard, taker->name);
	}
}

static void path_check_omissions(struct model *before, struct model *after,
	const struct model_path *old, const struct toolkit_settings *settings,
	struct reader *report)
{
	for (unsigned int bit = METHOD_GET; bit < METHOD_OTHER; bit <<= 1) {
		const enum method method = (enum method)bit;
		const struct model_operation *op = model_path_operation(before, old, method);
		const struct model_operation *taker =
			op ? undocumented_find_taker(after, method, old->template) : NULL;
		const struct guard_pair pair = { before, after, op, taker, settings };

		if (taker)
			(void)pair_refuse_change(&pair, RELATION_OMITTED,
				pair_next_error(&pair, RELATION_OMITTED, NULL), report);
	}
}

void undocumented_check_omissions(struct model *before, struct model *after,
	const struct toolkit_settings *settings, struct reader *report)
{
	if (!after->contract.has_partial_document && !after->is_stub)
		return;
	vec_foreach (const struct model_path *, old, &before->paths)
		if (!old->is_route)
			path_check_omissions(before, after, old, settings, report);
}
