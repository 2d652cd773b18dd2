#include "compiler/diff/restored.h"

#include "compiler/diff/release.h"
#include "compiler/guard/rules.h"
#include "compiler/guard/table.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/rule.h"
#include "compiler/setting/setting.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the value that a rule gives to the guard, or NULL. */
static const struct json *guard_value(const struct json *rule, const struct guard *g)
{
	return g->field ? json_path(rule, g->field, g->member, NULL) : NULL;
}

static void guard_value_set(
	struct arena *a, struct json *rule, const struct guard *g, struct json *value)
{
	if (g->member)
		json_set(a, json_sub(a, rule, g->field), g->member, value);
	else
		json_set(a, rule, g->field, value);
}

/* ---- the record ---- */

/* Returns whether no earlier row of the table is set by the same field. */
static bool row_is_first_of_field(size_t row)
{
	const struct guard *g = guard_at(row);

	for (size_t i = 0; i < row; i++)
		if (str_eq(guard_at(i)->field, g->field) && str_eq(guard_at(i)->member, g->member))
			return false;
	return g->field != NULL;
}

/* Returns the rules that set the guard, without their other settings. */
static struct json *rules_reduce(struct arena *a, const struct json *rules, const struct guard *g)
{
	struct json *reduced = json_array(a);

	json_foreach (rule, rules) {
		if (!guard_value(rule, g) || !json_get_str(rule, "match"))
			continue;
		struct json *item = json_format(a, "{'match':%s}", json_get_str(rule, "match"));

		guard_value_set(a, item, g, json_dup(a, guard_value(rule, g)));
		json_add(reduced, item);
	}
	return reduced;
}

struct json *restored_record_make(
	struct arena *a, const struct json *rules, const struct json *before)
{
	struct json *record = json_array(a);

	for (size_t i = 0; guard_at(i); i++) {
		struct map matches = { 0 }; /* a set */

		if (!row_is_first_of_field(i))
			continue;
		json_foreach (item, rules_reduce(a, rules, guard_at(i))) {
			map_set(a, &matches, span_of(json_get_str(item, "match")), record);
			json_add(record, json_dup(a, item));
		}
		json_foreach (item, rules_reduce(a, before, guard_at(i)))
			if (!map_get(&matches, span_of(json_get_str(item, "match"))))
				json_add(record, json_dup(a, item));
	}
	return record;
}

/* ---- restored operations ---- */

/* Returns the operations (struct routed_operation *) that only the target serves. If the newest
 * documents cannot be read, those are all. */
static struct vec restored_list(
	struct arena *a, const struct toolkit_inputs *target, const struct toolkit_inputs *newest)
{
	struct release old = { 0 }, fresh = { 0 };
	struct vec restored = { 0 };

	if (!release_read(a, target, &old))
		return restored; /* the scan reports these errors */
	(void)release_read(a, newest, &fresh);
	vec_foreach (struct routed_operation *, o, &old.operations) {
		const struct routed_operation *same = map_get(&fresh.by_key, o->key);

		if (!o->op->is_hidden && (!same || same->op->is_hidden))
			vec_add(a, &restored, o);
	}
	return restored;
}

static bool operation_is_named(const struct model_operation *op)
{
	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (!rule->is_derived && rule_is_for_one(op, rule))
			return true;
	return false;
}

/* Without a record, only the author can tell which guards a restored operation needs. */
static void unnamed_refuse(struct reader *report, const struct vec *restored)
{
	vec_foreach (const struct routed_operation *, o, restored)
		if (!o->op->route && !operation_is_named(o->op))
			reader_refuse(report, "GuardDropped", (struct place){ .path = o->name },
				"would come back with the rollback, and the history has no record of its guards; "
				"add a rule with them to spec.operations, such as {match: \"%s\", optional: true, scopes: [SCOPE]}, "
				"or with hidden: false if it needs none",
				rule_route_text(report->a, o->op, o->op->template));
}

/* ---- their guards ---- */

/* The target's documents, read with the recorded rules for one guard after the present rules. */
struct guarded {
	const struct guard *guard;
	const struct json *rules; /* the recorded ones */
	const struct toolkit_settings *settings;
	struct release release;
	bool is_valid; /* the recorded rules do not contradict the present ones */
};

static void guarded_read(struct arena *a, const struct toolkit_inputs *target, struct guarded *g)
{
	struct toolkit_inputs inputs = *target;
	struct json *fields = target->fields ? json_dup(a, target->fields) : json_object(a);
	struct json *rules = json_array(a);

	json_foreach (rule, json_get(fields, "operations"))
		json_add(rules, json_dup(a, rule));
	json_foreach (rule, g->rules)
		json_add(rules, json_dup(a, rule));
	json_set(a, fields, "operations", rules);
	inputs.fields = fields;
	g->is_valid = release_read(a, &inputs, &g->release);
}

bool restored_rule_is_new(const void *rules, const struct guard *g, const struct model_rule *rule)
{
	json_foreach (item, rules)
		if (json_equal(json_get(item, "match"), json_get(rule->place.at, "match")) &&
			json_equal(guard_value(item, g), guard_value(rule->place.at, g)))
			return false;
	return true;
}

/* Returns whether `lax` lacks an entry of the guard's field that no new rule changes or lifts. */
static bool entry_is_lost(const struct guarded *g, const struct guard_pair *pair)
{
	for (const struct guard *lost = NULL; (lost = guard_next_weakened(pair, lost));)
		if (lost->entries && str_eq(lost->field, g->guard->field) &&
			entry_find_undecided(pair, lost, restored_rule_is_new, g->rules))
			return true;
	return false;
}

/* Returns whether `lax` has lost the guard that `strict`, the same operation in g, has. A present
 * rule that is in the record is no decision about this operation, because a narrower rule may have
 * overridden it. */
static bool guard_is_lost(const struct guarded *g, const struct routed_operation *strict,
	const struct routed_operation *lax)
{
	const char *field = g->guard->field, *member = g->guard->member;
	const struct model_rule *present = guard_find_rule(lax->op, field, member);
	const struct guard_pair pair = { strict->model, lax->model, strict->op, lax->op,
		g->settings };

	if (!guard_find_rule(strict->op, field, member))
		return false;
	if (present && restored_rule_is_new(g->rules, g->guard, present))
		return g->is_valid && entry_is_lost(g, &pair);
	return g->is_valid ? guard_find_weakened(&pair) != NULL : !present;
}

/* Returns the guard's value from all rules of the operation, whose objects are merged. */
static struct json *value_merge(
	struct arena *a, const struct routed_operation *o, const struct guard *g)
{
	const struct json *merged = NULL;

	vec_foreach (const struct model_rule *, rule, &o->op->rules) {
		const struct json *value = json_get(rule->place.at, g->field);

		if (json_is_object(merged) && json_is_object(value))
			merged = policy_merge(
				a, setting_row_of_field(o->model, g->field), merged, value);
		else if (value)
			merged = value;
	}
	return json_dup(a, g->member ? json_get(merged, g->member) : merged);
}

void restored_rule_extend(struct arena *a, struct json *rules,
	const struct routed_operation *strict, const struct guard *g)
{
	if (!json_get(rules, strict->name))
		json_set(a, rules, strict->name,
			json_format(a, "{'match':%s,'optional':true}",
				rule_route_text(a, strict->op, strict->op->template)));
	guard_value_set(a, json_sub(a, rules, strict->name), g, value_merge(a, strict, g));
}

/* Adds the guard to lost["<operation's name>"] for each restored operation that has lost it. */
static void losses_add(struct arena *a, const struct toolkit_inputs *target, struct guarded *g,
	const struct vec *restored, struct json *lost)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();

	guarded_read(scratch, target, g);
	vec_foreach (const struct routed_operation *, o, restored) {
		const struct routed_operation *strict = map_get(&g->release.by_key, o->key);

		if (strict && guard_is_lost(g, strict, o))
			restored_rule_extend(a, lost, strict, g->guard);
	}
}

void restored_guards_check(struct arena *a, const struct toolkit_inputs *target,
	const struct toolkit_inputs *newest, const struct json *record,
	struct toolkit_diagnostics *ret)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct reader report = { .a = a, .diagnostics = ret, .document = "" };
	const struct vec restored = restored_list(scratch, target, newest);
	struct json *lost = json_object(scratch);

	if (!record)
		unnamed_refuse(&report, &restored);
	for (size_t i = 0; restored.n > 0 && guard_at(i); i++) {
		struct guarded g = { .guard = guard_at(i),
			.rules = rules_reduce(scratch, record, guard_at(i)),
			.settings = &target->settings };

		if (row_is_first_of_field(i) && json_len(g.rules) > 0)
			losses_add(scratch, target, &g, &restored, lost);
	}
	json_foreach (rule, lost)
		reader_refuse(&report, "GuardDropped", (struct place){ .path = "spec.rollbackTo" },
			"%s would come back without a guard that it had; add the rule %s to the end of spec.operations, with other values if you wish",
			json_key(rule), json_text(scratch, rule));
}
