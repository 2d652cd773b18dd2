#include "compiler/document/carve.h"

#include <string.h>

#include "compiler/document/inherit.h"
#include "compiler/document/paths.h"
#include "compiler/openapi/template.h"
#include "compiler/route/put.h"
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
			(row->levels & SETTING_HAS_GUARDS && row->merge == MERGE_ADDS &&
				json_first(value)))
			return true;
	}
	return false;
}

/* Returns the operation of a route that forwards calls of the whole template, or NULL. */
static const struct model_operation *taker_find(
	struct model *m, enum method method, const char *template)
{
	if (method == METHOD_HEAD)
		method = METHOD_GET;
	vec_foreach (const struct model_path *, p, &m->paths) {
		const struct model_operation *op = model_path_find_operation(p, method);

		if (op && op->route && !operation_is_closed(op) &&
			template_covers(p->template, template) &&
			path_gets_calls(m, &m->paths, p, template, method))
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

/* Carves the path that a text such as "DELETE /users/{id}" names, unless it has that operation. */
static void path_carve(struct model *m, struct map *by_shape, const char *text)
{
	struct arena *a = m->reader.a;
	const size_t n = strcspn(text, " ");
	const enum method method = method_parse(text, n);
	const char *template = text[n] ? model_path_template(a, text + n + 1) : NULL;

	if (!template || strchr(template, '*') ||
		!contract_template_ok(template, &(struct err){ 0 }))
		return;
	struct model_path *path = map_get(by_shape, span_of(contract_template_shape(a, template)));

	if (path && model_path_operation(m, path, method))
		return;
	const struct model_operation *whole = taker_find(m, method, template);

	if (!whole)
		return;
	/* If the guard cannot be applied, nobody gets past it. */
	if ((!path && template_shadows_document(m, template)) ||
		(whole->contract.backend_path && !template_can_be_mapped(template))) {
		operation_refuse_part(m, whole, template);
		return;
	}
	paths_carve(m, path, whole, method, template);
	*by_shape = model_paths_by_shape(a, m);
}

void carve_guarded_paths(struct model *m)
{
	if (m->routes.n == 0 || m->rules.n == 0 || m->reader.diagnostics->errors > 0)
		return;
	struct map by_shape = model_paths_by_shape(m->reader.a, m);

	vec_foreach (const struct model_rule *, rule, &m->rules) {
		if (rule->prefix || !rule_has_guard(rule))
			continue;
		if (rule->shape && rule->is_optional)
			path_carve(m, &by_shape, json_get_str(rule->place.at, "match"));
		json_foreach (text, rule->resolved)
			if (json_is_str(text))
				path_carve(m, &by_shape, json_str(text));
	}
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
