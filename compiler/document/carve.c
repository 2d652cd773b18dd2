#include "compiler/document/carve.h"

#include <string.h>

#include "compiler/document/inherit.h"
#include "compiler/document/paths.h"
#include "compiler/guard/fall.h"
#include "compiler/guard/table.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/rule.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static bool rule_has_guard(const struct model_rule *rule)
{
	vec_foreach (const struct setting_row *, row, &rule->rows) {
		const struct json *value = json_get(rule->place.at, row->field);

		if (setting_is_guard(row, value) ||
			(setting_lists_guards(row) && row->merge == MERGE_ADDS &&
				json_first(value)))
			return true;
	}
	return false;
}

/* The method and the path that a rule names. */
struct named_call {
	enum method method;
	const char *template;
};

/* Parses a text such as "DELETE /users/{id}". Returns false unless that is one method and path. */
static bool call_parse(struct model *m, const char *text, struct named_call *ret)
{
	struct arena *a = m->reader.a;
	const size_t n = strcspn(text, " ");

	ret->method = api_find_method(&m->contract, (struct span){ text, n });
	ret->template = text[n] ? model_path_template(a, text + n + 1) : NULL;
	return ret->template && !strchr(ret->template, '*') &&
	       contract_template_ok(ret->template, &(struct err){ 0 });
}

/* Returns the path's operation if that is a route's, and forwards some of the calls. */
static const struct model_operation *taker_of(
	struct model *m, const struct model_path *p, struct named_call call)
{
	const enum method method = call.method == METHOD_HEAD ? METHOD_GET : call.method;
	const struct model_operation *op = model_path_find_operation(p, method);

	if (!op || !op->route || operation_is_closed(op))
		return NULL;
	return path_gets_calls(m, &m->paths, p, call.template, method) ? op : NULL;
}

/* Returns the operation of a route that forwards calls of the whole template, or NULL. */
static const struct model_operation *whole_taker_find(struct model *m, struct named_call call)
{
	vec_foreach (const struct model_path *, p, &m->paths) {
		const struct model_operation *op =
			template_covers(p->template, call.template) ? taker_of(m, p, call) : NULL;

		if (op)
			return op;
	}
	return NULL;
}

/* Returns whether a new path with the template would take calls from a documented one. */
static bool template_shadows_document(const struct model *m, const char *template)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		if (!p->is_route && templates_overlap(p->template, template) &&
			route_template_precedes(template, p->template))
			return true;
	return false;
}

static struct model_path *path_find(
	struct model *m, const struct map *by_shape, const char *template)
{
	return map_get(by_shape, span_of(contract_template_shape(m->reader.a, template)));
}

/* Carves the call's path, unless it has that operation already, or cannot have it. */
static void path_carve(struct model *m, struct map *by_shape, struct named_call call)
{
	struct model_path *path = path_find(m, by_shape, call.template);

	if (path && model_path_operation(m, path, call.method))
		return;
	const struct model_operation *whole = whole_taker_find(m, call);

	if (!whole || (!path && template_shadows_document(m, call.template)) ||
		(whole->contract.backend_path && !template_can_be_mapped(call.template)))
		return;
	paths_carve(m, path, whole, call.method, call.template);
	*by_shape = model_paths_by_shape(m->reader.a, m);
}

/* Refuses the rule's calls that routes would still forward without its guard. A route that is
 * narrower than the rule is meant to differ from it. */
static void uncarved_calls_refuse(struct model *m, const struct map *by_shape,
	struct model_rule *rule, struct named_call call)
{
	struct reader *r = &m->reader;
	const struct model_path *path = path_find(m, by_shape, call.template);
	const struct model_operation *own =
		path ? model_path_operation(m, path, call.method) : NULL;

	if (own && !own->is_carved)
		return;
	vec_foreach (const struct model_path *, p, &m->paths) {
		const struct model_operation *op = taker_of(m, p, call);

		if (!op || op->is_carved || template_covers(call.template, p->template))
			continue;
		const char *common = templates_intersect(r->a, call.template, p->template);

		operation_refuse_part(m, op, common);
		if (!own)
			rule->refused_call = arena_printf(r->a, "%s %s",
				api_method_name(&m->contract, call.method), call.template);
		reader_warn(r, "Unreachable", place_get(r, rule->place, "match"),
			"its guard cannot be applied on %s, so the gateway refuses %s %.200s; %s",
			operation_describe(r->a, op), api_method_name(&m->contract, call.method),
			common,
			str_eq(common, call.template) ? "describe that operation in a document"
						      : "add a rule for that path");
	}
}

/* Returns the calls (struct named_call *) that the rule must guard even without an operation. */
static struct vec guarded_calls(struct model *m, const struct model_rule *rule)
{
	struct arena *a = m->reader.a;
	struct vec texts = { 0 }, calls = { 0 };

	if (rule->prefix || !rule_has_guard(rule))
		return calls;
	if (rule->shape && rule->is_optional)
		vec_add(a, &texts, arena_dup(a, json_get_str(rule->place.at, "match")));
	json_foreach (text, rule->resolved)
		if (json_is_str(text))
			vec_add(a, &texts, arena_dup(a, json_str(text)));
	vec_foreach (const char *, text, &texts) {
		struct named_call *call = arena_alloc(a, sizeof(*call));

		if (call_parse(m, text, call))
			vec_add(a, &calls, call);
	}
	return calls;
}

/* The gateway gets only the calls that a rule has matched, so it would not know this guard. */
static void unlisted_method_refuse(struct model *m, const struct model_rule *rule)
{
	struct reader *r = &m->reader;
	const char *text = rule->operation_id;

	if (!text || rule->shape || rule->operations.n > 0 || !rule->is_optional ||
		!rule_route_shape(r->a, text) || !rule_has_guard(rule))
		return;
	reader_refuse_edit(r, "InvalidRule", place_get(r, rule->place, "match"),
		"the rule has no effect",
		"no route lists the method of \"%.200s\", so the rule cannot guard it; add a route that lists this method",
		text);
}

void carve_guarded_paths(struct model *m)
{
	struct arena *a = m->reader.a;

	if (m->routes.n == 0 || m->rules.n == 0 || m->reader.diagnostics->errors > 0)
		return;
	struct map by_shape = model_paths_by_shape(a, m);
	struct vec *calls = arena_alloc(a, m->rules.n * sizeof(*calls));

	vec_foreach (const struct model_rule *, rule, &m->rules) {
		unlisted_method_refuse(m, rule);
		calls[rule_i] = guarded_calls(m, rule);
		vec_foreach (const struct named_call *, call, &calls[rule_i])
			path_carve(m, &by_shape, *call);
	}
	vec_foreach (struct model_rule *, rule, &m->rules)
		vec_foreach (const struct named_call *, call, &calls[rule_i])
			uncarved_calls_refuse(m, &by_shape, rule, *call);
}

void carve_note_pathless_rules(struct model *m)
{
	struct reader *r = &m->reader;

	vec_foreach (const struct model_rule *, rule, &m->rules)
		if (m->contract.has_partial_document && rule->operations.n == 0 && !rule->shape &&
			(rule->tag || rule->operation_id) && rule_has_guard(rule))
			reader_note(r, place_get(r, rule->place, "match"),
				"matches nothing yet; to guard calls before they are documented, match their method and path");
}
