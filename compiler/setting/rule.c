#include "compiler/setting/rule.h"

#include <string.h>

#include "compiler/levels.h"
#include "compiler/openapi/pattern.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/setting.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/multimap.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define MATCH_ALL "*"

/* Finds rules by the texts that they match, so that an operation is not compared with each rule.
 * The lists have the addresses of the rules' places in m->rules. */
struct rule_index {
	struct vec for_all;
	struct multimap by_route;
	struct multimap by_tag;
	struct multimap by_shape;
	struct multimap by_operation_id;
	struct multimap by_prefix; /* by the segments before the first parameter or wildcard */
};

/* ---- reading ---- */

char *rule_route_shape(struct arena *a, const char *text)
{
	const size_t n = strcspn(text, " ");
	char *path;

	if (!method_is_forwardable((struct span){ text, n }) || !str_starts(text + n, " /"))
		return NULL;
	path = model_path_decode(a, text + n + 1);
	if (!path)
		return NULL;
	if (path[1] && str_ends(path, "/"))
		path[strlen(path) - 1] = '\0';
	model_path_respell_wildcard(path);
	return arena_printf(a, "%.*s %s", (int)n, text, contract_template_shape(a, path));
}

const char *rule_prefix_parse(struct arena *a, const char *text)
{
	const char *template = text && *text == '/' ? model_path_template(a, text) : NULL;
	struct err ignored;

	return template && str_ends(template, "/*") && contract_template_ok(template, &ignored)
		       ? template
		       : NULL;
}

bool rule_configures_tool(const struct model_rule *rule)
{
	const struct json *tool = json_get(rule->place.at, "tool");

	return json_is_true(json_get(tool, "enabled")) || json_get(tool, "name") ||
	       json_get(tool, "description");
}

/* Returns whether the rule's value for this setting may admit further callers. */
static bool value_opens(const struct model_rule *rule, const struct setting_row *row)
{
	if (row->levels & SETTING_OPENS_IF_TRUE)
		return json_is_true(json_get(rule->place.at, row->field));
	return row->levels & SETTING_OPENS;
}

const char *rule_find_narrow_field(const struct model_rule *rule)
{
	vec_foreach (const struct setting_row *, row, &rule->rows)
		if (value_opens(rule, row) || row->levels & SETTING_FOR_ONE_PATH)
			return row->field;
	return rule_configures_tool(rule) ? "tool" : NULL;
}

void rule_init(const struct model *m, struct model_rule *rule, struct place p)
{
	*rule = (struct model_rule){ .place = p };
	for (const struct setting_row *row = m->settings; row < m->settings + m->n_settings; row++)
		if (row->field && json_get(p.at, row->field))
			vec_add(m->reader.a, &rule->rows, (void *)(uintptr_t)row);
}

struct model_rule *rule_derive(const struct model *m, const char *path, const struct json *settings)
{
	struct model_rule *rule = arena_alloc(m->reader.a, sizeof(*rule));

	rule_init(m, rule, (struct place){ .path = path, .at = settings, .is_field = true });
	rule->is_derived = true;
	return rule;
}

/* Only an optional rule needs this check, because any other rule that matches nothing is an error.
 */
static void pattern_check(struct reader *r, struct model_rule *rule, struct place prefix)
{
	const char *general = pattern_generalize(r->a, json_str(prefix.at));

	if (!general || !rule->is_optional)
		return;
	rule->pattern = model_path_template(r->a, general);
	if (prefix.at == json_get(rule->place.at, "match")) /* a resolved match would repeat it */
		pattern_refuse(r, "InvalidRule", prefix, general);
}

/* Reads which operations a rule selects. Users write a string. An object comes from rules_resolve,
 * and lists the matched routes by base path. */
static bool match_read(struct model *m, struct model_rule *rule)
{
	struct reader *r = &m->reader;
	const struct place match = place_get(r, rule->place, "match");
	const char *text = json_str(match.at);

	rule->is_optional = json_get_bool(rule->place.at, "optional", false);
	if (json_is_object(match.at)) {
		rule->resolved = m->base_path ? json_get(match.at, m->base_path) : NULL;
		rule->prefix = rule_prefix_parse(r->a, json_get_str(match.at, "prefix"));
		rule->is_optional = json_get_bool(match.at, "optional", false);
		if (rule->prefix)
			pattern_check(r, rule, place_get(r, match, "prefix"));
		return true;
	}
	if (str_empty(text))
		return reader_refuse(
			r, "InvalidRule", match, "is missing; write " RULE_MATCH_FORMS);
	if (str_eq(text, MATCH_ALL)) {
		rule->is_for_all = true;
		return true;
	}
	if (str_starts(text, RULE_TAG_PREFIX)) {
		rule->tag = text + strlen(RULE_TAG_PREFIX);
		return true;
	}
	/* Earlier releases accepted an optional rule with any fields for a prefix, and ignored it.
	 * If a prefix cannot have them, the rule must neither apply nor make the API invalid. */
	if (!rule->is_optional || !rule_find_narrow_field(rule))
		rule->prefix = rule_prefix_parse(r->a, text);
	if (rule->prefix) {
		pattern_check(r, rule, match);
		return true;
	}
	/* The text is a route if it has a shape, and otherwise an operationId. */
	rule->operation_id = text;
	if (api_find_method(&m->contract, span_before(span_of(text), ' ')) != METHOD_OTHER)
		rule->shape = rule_route_shape(r->a, text);
	return true;
}

/* Reports whether a member of a rule is a setting. The others select the operations. */
static bool member_is_setting(const struct json *member)
{
	return !str_eq(json_key(member), "match") && !str_eq(json_key(member), "optional");
}

const char *rule_group_kind(const struct model_rule *rule)
{
	if (rule->tag)
		return "tag";
	return rule->prefix ? "prefix" : NULL;
}

/* Refuses the fields that replace credentials if the rule matches by tag or by prefix. */
static void group_check(struct reader *r, const struct model_rule *rule)
{
	const char *kind = rule_group_kind(rule);
	const char *remedy = rule->prefix ? "set it in a route, write one rule for each operation"
					  : "write one rule for each operation";

	if (!kind)
		return;
	vec_foreach (const struct setting_row *, row, &rule->rows) {
		const struct place p = place_get(r, rule->place, row->field);

		if (row->levels & SETTING_OPENS)
			reader_refuse(r, "InvalidRule", p,
				"cannot be used with a %s, because it would change who may call a new operation with that %s, too; "
				"%s, or match \"*\"",
				kind, kind, remedy);
		else if (value_opens(rule, row))
			reader_refuse(r, "InvalidRule", p,
				"cannot be used with a %s, because a new operation with that %s would be open, too; "
				"%s, or match \"*\" to open all",
				kind, kind, remedy);
	}
}

static void member_refuse(struct model *m, const struct model_rule *rule, struct place p)
{
	const char *list = rule->is_route ? "routes" : "operations";
	const char *text = levels_explain_field(m, json_key(p.at), FIELD_IN_RULE);

	reader_refuse(&m->reader, "InvalidRule", p, "is not a setting of %s%s%s", list,
		text ? text : "; check its spelling with kubectl explain api.spec.",
		text ? "" : list);
}

void rule_check_settings(struct model *m, const struct model_rule *rule)
{
	struct reader *r = &m->reader;
	const struct place open = place_get(r, rule->place, "open");
	const struct place optional = place_get(r, rule->place, "optional");

	if (optional.at && !json_is_bool(optional.at))
		reader_refuse(r, "InvalidRule", optional, "is %.60s, expected true or false",
			json_text(r->a, optional.at));
	json_foreach (v, rule->place.at)
		if (member_is_setting(v) &&
			!setting_has_field(m, json_key(v), EXTENSION_AT_OPERATION))
			member_refuse(m, rule, place_member(r, rule->place, v));
	/* A rule needs at least one member besides `match` and `optional`. */
	if (!rule->is_route && json_len(rule->place.at) < (optional.at ? 3 : 2))
		reader_warn(r, "InvalidRule", rule->place,
			"has no setting, and so no effect; add one such as scopes, or remove the rule");
	group_check(r, rule);
	if (json_is_true(open.at) && json_len(json_get(rule->place.at, "scopes")) > 0)
		reader_refuse(r, "InvalidRule", open,
			"needs no credentials, so the rule's scopes cannot be checked; remove one of them");
}

static void rule_index_add(struct arena *a, struct rule_index *index, void **slot)
{
	const struct model_rule *rule = *slot;

	if (rule->is_for_all)
		vec_add(a, &index->for_all, slot);
	json_foreach (route, rule->resolved)
		if (json_is_str(route))
			multimap_add(a, &index->by_route, span_of(json_str(route)), slot);
	if (rule->tag)
		multimap_add(a, &index->by_tag, span_of(rule->tag), slot);
	if (rule->prefix) {
		const char *end = memrchr(rule->prefix, '/', strcspn(rule->prefix, "{*"));

		multimap_add(a, &index->by_prefix,
			(struct span){ rule->prefix, (size_t)(end - rule->prefix) }, slot);
	} else if (rule->shape) {
		multimap_add(a, &index->by_shape, span_of(rule->shape), slot);
	} else if (rule->operation_id) {
		multimap_add(a, &index->by_operation_id, span_of(rule->operation_id), slot);
	}
}

void rules_read(struct model *m)
{
	struct reader *r = &m->reader;
	const struct place list = place_get(r, m->fields, "operations");
	size_t i = 0;

	if (list.at && (!json_is_array(list.at) || json_len(list.at) > RULES_MAX)) {
		reader_refuse(
			r, "InvalidRule", list, "expected a list of at most %d rules", RULES_MAX);
		return;
	}
	json_foreach (v, list.at) {
		struct model_rule *rule = arena_alloc(r->a, sizeof(*rule));

		rule_init(m, rule, place_element(r, list, i++, v));
		vec_add(r->a, &m->rules, rule);
		if (!json_is_object(v))
			reader_refuse(r, "InvalidRule", rule->place,
				"%s, expected a rule such as {match: GET /status, open: true}",
				json_type_name(v));
		else if (match_read(m, rule))
			rule_check_settings(m, rule);
	}
	m->rule_index = arena_alloc(r->a, sizeof(*m->rule_index));
	for (size_t k = 0; k < m->rules.n; k++)
		rule_index_add(r->a, m->rule_index, &m->rules.at[k]);
}

bool rules_open_all(const struct model *m)
{
	vec_foreach (const struct model_rule *, rule, &m->rules)
		if (rule->is_for_all && json_is_true(json_get(rule->place.at, "open")))
			return true;
	return false;
}

/* ---- matching ---- */

const char *rule_route_text(struct arena *a, const struct model_operation *op, const char *template)
{
	return arena_printf(a, "%s %s", operation_method(op), template);
}

bool rule_opens(const struct model_rule *rule)
{
	vec_foreach (const struct setting_row *, row, &rule->rows)
		if (value_opens(rule, row))
			return true;
	return false;
}

/* Links a rule and an operation that it matches. A rule must not open several operations through a
 * duplicated operationId. */
static void rule_add_operation(
	struct reader *r, struct model_rule *rule, struct model_operation *op)
{
	const struct model_operation *first = rule->operations.n ? rule->operations.at[0] : op;
	const bool matches_by_id = !rule->shape && rule->operation_id;

	if (first != op && matches_by_id && rule_opens(rule))
		reader_refuse(r, "InvalidRule", place_get(r, rule->place, "match"),
			"\"%.100s\" is the operationId of several operations; write \"%s %.200s\" to open only that one",
			rule->operation_id, operation_method(first), first->template);
	vec_add(r->a, &rule->operations, op);
	vec_add(r->a, &op->rules, rule);
}

/* A set of the model's rules, by their positions. */
struct rule_set {
	bool has[RULES_MAX];
};

static void rule_set_add(const struct model *m, struct vec slots, struct rule_set *set)
{
	vec_foreach (void **, slot, &slots)
		set->has[slot - m->rules.at] = true;
}

/* Adds the rules whose prefix covers the template. */
static void rule_set_add_prefixes(const struct model *m, const char *template, struct rule_set *set)
{
	for (const char *end = template;; end = strchrnul(end + 1, '/')) {
		const struct vec slots = multimap_get(&m->rule_index->by_prefix,
			(struct span){ template, (size_t)(end - template) });

		vec_foreach (void **, slot, &slots)
			if (template_covers(((const struct model_rule *)*slot)->prefix, template))
				set->has[slot - m->rules.at] = true;
		if (!*end)
			return;
	}
}

/* Returns the rules that would select the operation if it had this template. */
static struct rule_set rules_select(
	const struct model *m, const struct model_operation *op, const char *template)
{
	const struct rule_index *index = m->rule_index;
	struct arena *a = m->reader.a;
	struct rule_set set = { 0 };

	if (m->rules.n == 0)
		return set;
	const char *route = rule_route_text(a, op, template);
	const char *shape = rule_route_text(a, op, contract_template_shape(a, template));

	rule_set_add(m, index->for_all, &set);
	rule_set_add(m, multimap_get(&index->by_route, span_of(route)), &set);
	rule_set_add(m, multimap_get(&index->by_shape, span_of(shape)), &set);
	if (op->operation_id)
		rule_set_add(
			m, multimap_get(&index->by_operation_id, span_of(op->operation_id)), &set);
	json_foreach (tag, op->tags)
		if (json_is_str(tag))
			rule_set_add(m, multimap_get(&index->by_tag, span_of(json_str(tag))), &set);
	rule_set_add_prefixes(m, template, &set);
	return set;
}

void rules_match(struct model *m, struct model_operation *op)
{
	const struct rule_set own = rules_select(m, op, op->template);
	const struct rule_set whole =
		op->route && op->is_carved ? rules_select(m, op, op->route->template) : own;

	if (op->route)
		rule_add_operation(&m->reader, &op->route->rule, op);
	for (size_t i = 0; i < m->rules.n; i++)
		if (own.has[i])
			rule_add_operation(&m->reader, m->rules.at[i], op);
		else if (whole.has[i])
			vec_add(m->reader.a, &op->rules, m->rules.at[i]);
}

struct model_operation rules_preview_route(
	struct model *m, struct model_route *route, enum method method)
{
	struct arena *a = m->reader.a;
	struct model_operation op = { .place = { .path = route->rule.place.path, .is_field = true },
		.method = method,
		.template = route->template,
		.route = route };
	const struct rule_set selecting = rules_select(m, &op, route->template);

	vec_add(a, &op.rules, &route->rule);
	vec_foreach (struct model_rule *, rule, &m->rules)
		if (selecting.has[rule_i])
			vec_add(a, &op.rules, rule);
	return op;
}

/* Returns a setting's value from the operation's last rule that has it, or NULL. */
static const struct json *rules_value(const struct model_operation *op, const char *key)
{
	const struct json *value = NULL;

	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (json_get(rule->place.at, key))
			value = json_get(rule->place.at, key);
	return value;
}

/* Returns whether every setting in x's rules has the same final value in y's rules. */
static bool rules_are_kept(const struct model_operation *x, const struct model_operation *y)
{
	vec_foreach (const struct model_rule *, rule, &x->rules)
		json_foreach (v, rule->place.at) {
			const struct json *other = rules_value(y, json_key(v));

			if (member_is_setting(v) && !rule->is_derived &&
				!(other && json_equal(rules_value(x, json_key(v)), other)))
				return false;
		}
	return true;
}

bool rules_are_equal(const struct model_operation *x, const struct model_operation *y)
{
	return rules_are_kept(x, y) && rules_are_kept(y, x);
}

/* ---- resolving ---- */

static int routes_compare(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

/* Returns the rule's prefix as its author wrote it, even if the match is resolved already. */
static const char *prefix_text(const struct model_rule *rule)
{
	const struct json *match = json_get(rule->place.at, "match");

	return json_is_str(match) ? json_str(match) : json_get_str(match, "prefix");
}

/* Returns the routes that rule i matches, by base path. They are sorted, so that the order of a
 * document's paths causes no rollout. */
static struct json *match_resolve(struct arena *a, const struct vec *models, size_t i)
{
	const struct model_rule *first = ((const struct model *)models->at[0])->rules.at[i];
	/* guard/prefix.h needs the prefix after the backends are resolved. */
	struct json *match = first->prefix ? json_format(a, "{'prefix':%s,'optional':%b}",
						     prefix_text(first), first->is_optional)
					   : json_object(a);

	vec_foreach (const struct model *, m, models) {
		const struct model_rule *rule = m->rules.at[i];
		struct vec routes = { 0 };

		vec_foreach (const struct model_operation *, op, &rule->operations)
			vec_add(a, &routes, arena_dup(a, rule_route_text(a, op, op->template)));
		if (rule->refused_call)
			vec_add(a, &routes, arena_dup(a, rule->refused_call));
		if (routes.n == 0 || !m->base_path)
			continue;
		qsort(routes.at, routes.n, sizeof(void *), routes_compare);
		json_set(a, match, m->base_path, json_of_texts(a, &routes));
	}
	return match;
}

struct json *rules_resolve(struct arena *a, const struct json *fields, const struct vec *models)
{
	const struct model *first = models->n > 0 ? models->at[0] : NULL;
	struct json *resolved = json_dup(a, fields), *rules = json_array(a);

	if (!first || first->rules.n == 0)
		return resolved;
	for (size_t i = 0; i < first->rules.n; i++) {
		const struct model_rule *rule = first->rules.at[i];
		struct json *copy = json_dup(a, rule->place.at);

		if (json_is_object(copy) && !rule->is_for_all)
			json_set(a, copy, "match", match_resolve(a, models, i));
		/* `optional` is not needed, because a resolved match may be empty anyway. */
		if (json_get(copy, "optional"))
			json_remove(copy, "optional");
		json_add(rules, copy);
	}
	json_set(a, resolved, "operations", rules);
	return resolved;
}
