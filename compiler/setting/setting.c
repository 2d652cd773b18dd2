/* An "origin" is one source of a setting: a rule of spec.operations, a field of the API, or an
 * extension in the document. setting_origins lists them by precedence, and reduces each value to
 * the part that no stronger origin replaces. The other functions build on that list. */
#include "compiler/setting/setting.h"

#include <stdlib.h>

#include "compiler/levels.h"
#include "compiler/setting/hosts.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/value.h"
#include "lib/api/api.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct contract_traffic *operation_own_traffic(struct arena *a, struct model_operation *op)
{
	struct contract_operation *c = &op->contract;

	if (!c->own_traffic) {
		c->own_traffic = arena_alloc(a, sizeof(*c->own_traffic));
		*c->own_traffic = *c->traffic;
		c->traffic = c->own_traffic;
	}
	return c->own_traffic;
}

struct contract_traffic *setting_traffic(const struct setting *s)
{
	return s->op ? operation_own_traffic(s->r->a, s->op) : &s->m->contract.traffic;
}

void setting_read(const struct setting_row *row, const struct setting *s)
{
	if (row->flag > 0)
		*(bool *)((char *)&s->m->contract + row->flag) = value_flag(s->r, s->p);
	else if (row->traffic_flag > 0)
		*(bool *)((char *)setting_traffic(s) + row->traffic_flag) = value_flag(s->r, s->p);
	else if (row->read)
		row->read(s);
}

bool setting_is_on(const struct model *m, const struct setting_row *row)
{
	return *(const bool *)((const char *)&m->contract + row->flag);
}

/* ---- the API's own sources ---- */

/* Returns the part of `weak` that is not overridden by `strong`, which has a higher precedence.
 * Returns NULL if nothing remains. */
static const struct json *value_remainder(struct arena *a, const struct setting_row *row,
	const struct json *weak, const struct json *strong)
{
	struct json *rest;

	if (!strong)
		return weak;
	if (row->merge != MERGE_MEMBERS || !json_is_object(weak) || !json_is_object(strong))
		return NULL;
	rest = json_dup(a, weak);
	json_foreach (member, strong)
		json_remove(rest, json_key(member));
	if (!json_first(rest))
		return NULL;
	/* Prefer the original, because a copy has no line numbers. */
	return json_len(rest) == json_len(weak) ? weak : rest;
}

bool setting_has_entries(const struct json *v)
{
	json_foreach (member, v)
		if (setting_has_entries(member))
			return true;
	return v && !json_is_object(v) && !json_is_array(v);
}

/* Works like value_remainder for two rules with a MERGE_BY_NAME setting. */
static const struct json *entries_remainder(struct arena *a, const struct setting_row *row,
	const struct json *weak, const struct json *strong)
{
	if (!strong || !setting_has_entries(weak))
		return weak;
	const struct json *rest =
		row->remainder(a, &(struct setting_pair){ weak, .strong = strong });

	if (json_equal(rest, weak))
		return weak;
	return setting_has_entries(rest) ? rest : NULL;
}

static void origin_add(struct arena *a, const struct setting_row *row, struct setting_origin weak,
	struct vec *origins)
{
	struct setting_origin *o;

	if (!weak.place.at)
		return;
	o = arena_alloc(a, sizeof(*o));
	*o = weak;
	vec_foreach (const struct setting_origin *, strong, origins)
		o->value = o->rule && row->merge == MERGE_BY_NAME
				   ? entries_remainder(a, row, o->value, strong->value)
				   : value_remainder(a, row, o->value, strong->value);
	vec_add(a, origins, o);
}

static struct place extension_place(
	struct reader *r, const struct model_operation *op, const struct setting_row *row)
{
	struct place p = place_get(
		r, op ? op->place : (struct place){ .path = "", .at = r->root }, row->name);

	if (op && row->is_root_extension)
		p.at = NULL;
	return p;
}

bool rules_close(const struct model_operation *op, size_t first, bool counts_rules_for_all)
{
	static const char *const fields[] = { "security", "scopes", "claims" };

	for (size_t k = 0; k < ARRAY_LEN(fields); k++) {
		const struct json *value = NULL;

		for (size_t i = op->rules.n; !value && i-- > first;) {
			const struct model_rule *rule = op->rules.at[i];

			if (!rule->is_for_all || counts_rules_for_all)
				value = json_get(rule->place.at, fields[k]);
		}
		if (json_first(value))
			return true;
	}
	return false;
}

size_t rules_count_to_opener(const struct model_operation *op, bool is_for_all)
{
	for (size_t n = op->rules.n; n > 0; n--) {
		const struct model_rule *rule = op->rules.at[n - 1];
		const struct json *open = json_get(rule->place.at, "open");

		if (open && rule->is_for_all == is_for_all)
			return json_is_true(open) ? n : 0;
	}
	return 0;
}

/* Returns whether the route, or else a later rule that is not for "*", opens the operation. */
static bool route_is_opened(const struct model_operation *op)
{
	const size_t n = rules_count_to_opener(op, false);

	return n > 0 && !rules_close(op, n, false);
}

static bool rule_needs_credentials(const struct model_rule *rule)
{
	vec_foreach (const struct setting_row *, row, &rule->rows)
		if (row->levels & SETTING_NEEDS_CREDENTIALS &&
			json_first(json_get(rule->place.at, row->field)))
			return true;
	return false;
}

/* Returns the SETTING_* flags of a field that the rule has. */
static unsigned int field_flags(const struct model_rule *rule, const char *field)
{
	vec_foreach (const struct setting_row *, row, &rule->rows)
		if (str_eq(row->field, field))
			return row->levels;
	return 0;
}

enum rule_rank setting_rule_rank(
	const struct model_operation *op, const struct model_rule *rule, const char *field)
{
	if (rule->is_for_all && op->inherited && json_get(op->inherited->place.at, field))
		return RULE_BELOW_ROUTE;
	if (!op->route || !rule->is_for_all)
		return RULE_IN_ORDER;
	const unsigned int flags = field_flags(rule, field);

	if (flags & SETTING_CLOSES)
		return RULE_IN_ORDER;
	if (flags & SETTING_NEEDS_CREDENTIALS && route_is_opened(op))
		return RULE_IGNORED;
	if (flags & SETTING_OPENS_IF_TRUE && rule_needs_credentials(&op->route->rule))
		return RULE_IGNORED;
	return json_get(op->route->rule.place.at, field) ? RULE_BELOW_ROUTE : RULE_IN_ORDER;
}

bool setting_joins_route(
	const struct model_operation *op, const struct model_rule *rule, const char *field)
{
	return op->route && rule && rule->prefix && !route_is_opened(op) &&
	       field_flags(&op->route->rule, field) & SETTING_JOINS_ROUTE;
}

/* Adds the operation's rules of one rank, backwards because the last one takes precedence. */
static void rule_origins_add(struct reader *r, const struct model_operation *op,
	const struct setting_row *row, enum rule_rank rank, struct vec *origins)
{
	for (size_t i = op && row->field ? op->rules.n : 0; i-- > 0;) {
		const struct model_rule *rule = op->rules.at[i];
		const struct place p = place_get(r, rule->place, row->field);

		if (!p.at || setting_rule_rank(op, rule, row->field) != rank)
			continue;
		origin_add(r->a, row, (struct setting_origin){ p, p.at, .rule = rule }, origins);
		const struct setting_origin *strongest = origins->at[0];
		struct setting_origin *own = origins->at[origins->n - 1];

		if (rule->is_route && setting_joins_route(op, strongest->rule, row->field))
			own->value = p.at;
	}
}

struct vec setting_origins(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	struct reader *r = &m->reader;
	const struct place field =
		row->field ? place_get(r, m->fields, row->field) : (struct place){ 0 };
	const struct place extension = extension_place(r, op, row);
	/* The API's field replaces the extension, unless an operation's list is added to it. */
	const struct json *replacing = op && row->merge == MERGE_ADDS ? NULL : field.at;
	struct vec origins = { 0 };

	rule_origins_add(r, op, row, RULE_IN_ORDER, &origins);
	if (op && (op->route || op->inherited))
		rule_origins_add(r, op, row, RULE_BELOW_ROUTE, &origins);
	if (!op)
		origin_add(
			r->a, row, (struct setting_origin){ field, .value = field.at }, &origins);
	origin_add(r->a, row,
		(struct setting_origin){
			extension, .value = value_remainder(r->a, row, extension.at, replacing) },
		&origins);
	return origins;
}

const struct json *setting_own_value(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	const struct vec origins = setting_origins(m, op, row);
	const struct json *value = NULL;

	vec_foreach (const struct setting_origin *, o, &origins)
		value = policy_merge(m->reader.a, row, o->value, value);
	return value;
}

struct place setting_source(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	struct place p = extension_place(&m->reader, op, row);
	struct vec origins = { 0 };

	/* Avoid allocating in the common case, in which only the extension can apply. */
	if (row->field && (json_get(m->fields.at, row->field) || (op && op->rules.n > 0)))
		origins = setting_origins(m, op, row);
	if (origins.n > 0) {
		const struct setting_origin *first = origins.at[0];

		p = first->place;
		p.at = first->value;
	}
	return p;
}

const struct setting_row *setting_row_get(const struct model *m, const char *name)
{
	for (size_t i = 0; i < m->n_settings; i++)
		if (str_eq(m->settings[i].name, name))
			return &m->settings[i];
	abort();
}

const struct setting_row *setting_row_of_field(const struct model *m, const char *field)
{
	for (size_t i = 0; i < m->n_settings; i++)
		if (str_eq(m->settings[i].field, field))
			return &m->settings[i];
	abort();
}

struct place setting_place(struct model *m, const struct model_operation *op, const char *name)
{
	return setting_source(m, op, setting_row_get(m, name));
}

struct place setting_nearest_place(
	struct model *m, const struct model_operation *op, const char *name)
{
	const struct place own = setting_place(m, op, name);

	return own.at ? own : setting_place(m, NULL, name);
}

bool setting_has_field(const struct model *m, const char *field, enum extension_level level)
{
	for (size_t i = 0; i < m->n_settings; i++)
		if (str_eq(m->settings[i].field, field) && m->settings[i].levels & 1U << level)
			return true;
	return false;
}

const struct model_operation *setting_find_peer(
	struct model *m, struct model_operation *op, const struct setting_row *row)
{
	if (!op || !row->share)
		return NULL;
	uintptr_t key[1 + 1 + RULES_MAX] = { (uintptr_t)row }; /* the row, a route and the rules */
	size_t n = 1;

	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (json_get(rule->place.at, row->field))
			key[n++] = (uintptr_t)rule;
	if (n == 1)
		return NULL;
	const struct span bytes = { (const char *)key, n * sizeof(*key) };
	const struct model_operation *first = map_get(&m->shared_values, bytes);

	if (!first)
		map_set(m->reader.a, &m->shared_values, bytes, op);
	return first == op ? NULL : first;
}

/* Reads a setting's fields and rules into the model. Its extension is read here only if it is
 * merged with them member by member. */
static void origins_read(struct model *m, struct model_operation *op, const struct setting_row *row)
{
	const struct model_operation *peer = setting_find_peer(m, op, row);

	if (peer) {
		row->share(m->reader.a, peer, op);
		return;
	}
	const struct vec origins = setting_origins(m, op, row);
	const bool is_merged = row->merge == MERGE_MEMBERS && row->read &&
			       (origins.n > 1 || json_get(m->fields.at, row->field));

	vec_foreach (const struct setting_origin *, o, &origins) {
		struct place p = o->place;

		p.at = o->value;
		if (!p.at || (!p.is_field && !is_merged))
			continue;
		setting_read(row, &(struct setting){ &m->reader, m, op, .p = p });
	}
}

static void field_refuse(struct model *m, struct place p)
{
	const char *text = levels_explain_field(m, json_key(p.at), FIELD_IN_API);

	if (text)
		reader_refuse(
			&m->reader, "UnknownField", p, "is not a setting of the whole API%s", text);
	else
		reader_refuse(&m->reader, "UnknownField", p,
			"is not a setting of the gateway; check its spelling, or remove it");
}

void settings_read_fields(struct model *m, struct model_operation *op)
{
	const enum extension_level level = op ? EXTENSION_AT_OPERATION : EXTENSION_AT_ROOT;
	struct reader *r = &m->reader;

	for (size_t i = 0; m->fields.at && i < m->n_settings; i++)
		if (m->settings[i].field && m->settings[i].levels & 1U << level)
			origins_read(m, op, &m->settings[i]);
	if (op)
		return; /* unknown fields are reported once, for the root */
	json_foreach (v, m->fields.at)
		if (!str_eq(json_key(v), "operations") && !str_eq(json_key(v), "routes") &&
			!str_eq(json_key(v), FIELD_HOSTS) &&
			!str_eq(json_key(v), API_SETTING_NAMESPACE) &&
			!str_eq(json_key(v), FIELD_DESCRIPTIONS) &&
			!str_eq(json_key(v), FIELD_API_POLICIES) &&
			!setting_has_field(m, json_key(v), level))
			field_refuse(m, place_member(r, m->fields, v));
}
