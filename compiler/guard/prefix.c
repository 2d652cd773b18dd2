#include "compiler/guard/prefix.h"

#include <string.h>

#include "compiler/guard/fall.h"
#include "compiler/guard/rules.h"
#include "compiler/guard/table.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/security.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/route.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define CONSEQUENCE "the gateway refuses those calls if they would pass a guard of the rule"

/* One rule for a prefix. All templates are results of template_comparable. */
struct check {
	const char *prefix;
	bool selects_any; /* operation of any document */
	struct vec keys;  /* of the backends of those operations */

	/* The document that is being checked. */
	struct model *m;
	const struct model_rule *rule;
	const char **templates; /* of its paths */
};

static size_t template_count_segments(const char *template)
{
	return contract_template_segment(template, strchr(template, '\0'));
}

/* Returns whether path i is a wildcard that is not selected, and is at least as wide as the prefix.
 */
static bool path_is_wider(const struct check *c, size_t i)
{
	const struct model_path *p = c->m->paths.at[i];
	const char *template = c->templates[i];

	return str_ends(template, "/*") && !template_covers(c->rule->prefix, p->template) &&
	       templates_overlap(template, c->prefix) &&
	       template_count_segments(template) <= template_count_segments(c->prefix);
}

/* Returns the methods for which calls below the prefix get to path i, past all narrower paths. */
static unsigned int methods_reaching(const struct check *c, size_t i)
{
	const struct model_path *wide = c->m->paths.at[i];
	const char *common = templates_intersect(c->m->reader.a, c->prefix, c->templates[i]);
	unsigned int methods = ~0U;

	vec_foreach (const struct model_path *, p, &c->m->paths) {
		const char *template = c->templates[p_i];
		/* A path with segments after its multi-segment parameter takes only some calls. */
		const bool takes_all =
			template_covers(template, common) &&
			(!p->spanning || contract_template_takes_rest(p->template, p->spanning));

		if (takes_all && route_template_precedes(template, c->templates[i]))
			methods &= route_fallback_methods(c->m, p, wide);
	}
	return methods;
}

static bool operation_has_same_backend(const struct check *c, const struct model_operation *op)
{
	const struct model *m = c->m;
	const struct vec keys = operation_backend_keys(m, op);

	if (c->selects_any)
		return backend_keys_overlap(&keys, &c->keys);
	/* The rule is meant for later operations of the document, and so for the API's backend.
	 * Without either of them, it can only be meant for the wildcard. */
	return m->is_stub || !m->production ||
	       operations_share_backend(
		       m, op, &(struct model_operation){ .production = m->production });
}

/* Returns the first setting with which the rule would guard the operation, or NULL. */
static const struct setting_row *missed_guard_find(
	const struct check *c, const struct model_operation *op)
{
	vec_foreach (const struct setting_row *, row, &c->rule->rows) {
		const struct json *value = json_get(c->rule->place.at, row->field);
		const struct model_rule *own = guard_find_rule(op, row->field, NULL);
		const bool is_kept =
			row->levels & SETTING_OPENS_IF_TRUE
				? security_is_required(c->m, op)
				: own && json_equal(value, json_get(own->place.at, row->field));

		if (setting_is_guard(row, value) && !is_kept)
			return row;
	}
	return NULL;
}

/* Refuses the calls below `prefix` that an operation of path i takes past a guard of the rule.
 * Returns that guard's setting, or NULL if there is none. */
static const struct setting_row *calls_refuse(
	const struct check *c, const char *prefix, size_t i, const struct model_operation *op)
{
	const struct setting_row *missed =
		op->contract.fixed_response ? NULL : missed_guard_find(c, op);

	if (missed)
		operation_refuse_part(
			c->m, op, templates_intersect(c->m->reader.a, prefix, c->templates[i]));
	return missed;
}

static void wider_report(const struct check *c, const struct model_operation *wider)
{
	struct reader *r = &c->m->reader;
	const struct place match = place_get(r, c->rule->place, "match");
	const char *text = arena_printf(r->a,
		"\"%.200s\" does not apply to the calls below it that %s takes to the same backend; "
		"add a route with path: %.200s%s",
		c->rule->prefix, operation_describe(r->a, wider), c->rule->prefix,
		c->m->is_stub
			? ""
			: ", or declare that path in the document if it has operations there");

	if (c->rule->is_optional && !wider->route)
		reader_refuse_edit(r, "InvalidRule", match, CONSEQUENCE, "%s", text);
	else
		reader_refuse(r, "InvalidRule", match, "%s", text);
}

/* Refuses the rule if path i is a wider one that takes calls below the prefix to the same backend.
 */
static void wider_check(const struct check *c, size_t i)
{
	const struct model_path *p = c->m->paths.at[i];
	const unsigned int methods = path_is_wider(c, i) ? methods_reaching(c, i) : 0;

	vec_foreach (const struct model_operation *, op, &p->operations)
		if ((op->method & methods) && !op->contract.fixed_response &&
			operation_has_same_backend(c, op)) {
			wider_report(c, op);
			(void)calls_refuse(c, c->prefix, i, op);
		}
}

/* `lost` is the result of missed_guard_find for `missed`, an operation of a route. */
static void route_report(const struct check *c, const struct model_operation *missed,
	const struct setting_row *lost, const char *common, const char *methods)
{
	struct reader *r = &c->m->reader;
	const struct place match = place_get(r, c->rule->place, "match");
	const char *text = arena_printf(r->a,
		"\"%.200s\" does not apply to the calls below it that %s takes; "
		"add the route {path: \"%.200s\", methods: [%s]} with the same settings",
		c->rule->prefix, operation_describe(r->a, missed), common, methods);

	if (lost)
		reader_refuse_edit(r, "GuardDropped", match, CONSEQUENCE,
			"%s; to exempt these calls, also add a last rule such as {match: \"%s %.200s\", %s}",
			text, operation_method(missed), common,
			guard_lifting_line(r->a, lost->field));
	else
		reader_warn(r, "SettingDropped", match, "%s", text);
}

/* Reports if a parameter of path i, which the rule does not select, takes calls below the prefix. A
 * document's parameter gets a note, because its backend usually tells such paths apart. */
static void parameter_check(const struct check *c, size_t i)
{
	struct reader *r = &c->m->reader;
	const struct model_path *p = c->m->paths.at[i];

	if (!strchr(p->template, '{') || template_covers(c->rule->prefix, p->template) ||
		!templates_overlap(c->rule->prefix, p->template))
		return;
	const unsigned int reaching = methods_reaching(c, i);
	const struct model_operation *missed = NULL;
	const struct setting_row *lost = NULL;
	const char *methods = NULL;

	vec_foreach (const struct model_operation *, op, &p->operations) {
		if (!(op->method & reaching) || op->contract.fixed_response)
			continue;
		const struct setting_row *guard =
			op->route ? calls_refuse(c, c->prefix, i, op) : NULL;

		if (!lost) {
			missed = op;
			lost = guard;
		}
		methods = methods ? arena_printf(r->a, "%s, %s", methods, operation_method(op))
				  : operation_method(op);
	}
	if (!missed)
		return;
	const char *common = templates_intersect(r->a, c->rule->prefix, p->template);

	if (p->is_route)
		route_report(c, missed, lost, common, methods);
	else if (operation_has_same_backend(c, missed))
		reader_note(r, place_get(r, c->rule->place, "match"),
			arena_printf(r->a,
				"\"%.200s\" does not apply to the calls below it that %s takes; declare %.200s in the document if it needs the rule",
				c->rule->prefix, operation_describe(r->a, missed), common));
}

/* Refuses the calls of path i that a rule with a regular expression may be meant for.
 * setting/rule.c has reported that rule. */
static void pattern_refuse_calls(const struct check *c, size_t i)
{
	const struct model_path *p = c->m->paths.at[i];
	const char *pattern = str_lower(c->m->reader.a, c->rule->pattern);

	if (templates_overlap(pattern, c->templates[i]))
		vec_foreach (const struct model_operation *, op, &p->operations)
			(void)calls_refuse(c, pattern, i, op);
}

static void selection_add(struct check *c, const struct model *m, const struct model_rule *rule)
{
	vec_foreach (const struct model_operation *, op, &rule->operations) {
		const struct vec keys = operation_backend_keys(m, op);

		c->selects_any = true;
		vec_foreach (void *, key, &keys)
			if (!vec_has_str(&c->keys, key))
				vec_add(m->reader.a, &c->keys, key);
	}
}

/* Checks rule i. `templates` has the result of templates_comparable for each model. */
static void rule_check(const struct vec *models, const struct vec *templates, size_t i)
{
	struct check c = { 0 };

	vec_foreach (const struct model *, m, models)
		selection_add(&c, m, m->rules.at[i]);
	vec_foreach (struct model *, m, models) {
		c.m = m;
		c.rule = m->rules.at[i];
		c.prefix = str_lower(m->reader.a, c.rule->prefix);
		c.templates = templates->at[m_i];
		const size_t errors = m->reader.diagnostics->errors;

		for (size_t k = 0; k < m->paths.n; k++)
			wider_check(&c, k);
		const bool is_refused = m->reader.diagnostics->errors > errors;

		for (size_t k = 0; !is_refused && k < m->paths.n; k++)
			if (c.rule->pattern)
				pattern_refuse_calls(&c, k);
			else
				parameter_check(&c, k);
	}
}

void prefixes_check(const struct vec *models)
{
	const struct model *first = models->n > 0 ? models->at[0] : NULL;
	struct vec templates = { 0 };

	/* Each model has its own copy of the API's rules, in the same order. */
	for (size_t i = 0; first && i < first->rules.n; i++) {
		if (!((const struct model_rule *)first->rules.at[i])->prefix)
			continue;
		while (templates.n < models->n)
			vec_add(first->reader.a, &templates,
				(void *)templates_comparable(models->at[templates.n]));
		rule_check(models, &templates, i);
	}
}
