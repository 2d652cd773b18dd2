#include "compiler/guard/rules.h"

#include "compiler/setting/setting.h"
#include "gateway/core/mock.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	FIRST_ERROR_STATUS = 400,
};

const struct model_rule *guard_find_rule(
	const struct model_operation *op, const char *field, const char *member)
{
	const struct model_rule *last = NULL;

	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (field && json_path(rule->place.at, field, member, NULL) &&
			setting_rule_rank(op, rule, field) == RULE_IN_ORDER)
			last = rule;
	return last;
}

bool operation_is_in_maintenance(const struct model_operation *op)
{
	const struct model_rule *rule = guard_find_rule(op, "respond", NULL);

	return op->contract.fixed_response && rule && rule->is_for_all;
}

bool operation_keeps_callers_out(const struct model_operation *op)
{
	const struct contract_example *response = op->contract.fixed_response;

	return op->is_hidden || (response && response->status >= FIRST_ERROR_STATUS);
}

struct model_operation operation_without_page(const struct model_operation *op)
{
	struct model_operation copy = *op;

	if (!operation_keeps_callers_out(op))
		copy.contract.fixed_response = NULL;
	return copy;
}

bool securities_are_general(const struct model *m, const struct model_operation *op)
{
	const struct model_rule *rule = guard_find_rule(op, "security", NULL);

	return op->securities ? rule && rule->is_for_all : m->securities != NULL;
}

bool rule_decides_entry(struct arena *a, const struct model_operation *op,
	const struct model_rule *rule, const struct guard *g, const char *name)
{
	const struct json *value = json_get(rule->place.at, g->field);

	/* A HEAD's copy of its GET's value has the exceptions that were made for GET. */
	if (value && rule->is_derived && rule != op->inherited)
		return true;
	return value_decides_entry(a, g->entries, value, name);
}

const char *entry_find_undecided(const struct guard_pair *pair, const struct guard *g,
	bool (*counts)(const void *arg, const struct guard *g, const struct model_rule *rule),
	const void *arg)
{
	struct arena *a = pair->lax_model->reader.a;
	const struct vec lost =
		g->entries->list_lost(a, g->entries, &pair->strict->contract, &pair->lax->contract);

	vec_foreach (const char *, name, &lost) {
		bool is_decided = false;

		vec_foreach (const struct model_rule *, rule, &pair->lax->rules)
			is_decided |= rule_decides_entry(a, pair->lax, rule, g, name) &&
				      counts(arg, g, rule);
		if (!is_decided)
			return name;
	}
	return NULL;
}

bool rule_is_for_one(const struct model_operation *op, const struct model_rule *rule)
{
	return !rule->is_for_all && rule->operations.n <= 1 + op->twins.n;
}

/* Returns the field's value if the rule that decides it matches only this operation, or NULL. */
static const struct json *value_set_alone(
	const struct model_operation *op, const char *field, const char *member)
{
	const struct model_rule *rule = guard_find_rule(op, field, member);

	return rule && rule_is_for_one(op, rule) ? json_get(rule->place.at, field) : NULL;
}

bool guard_is_set_alone(const struct model_operation *op, const char *field, const char *member)
{
	if (value_set_alone(op, field, member))
		return true;
	return str_eq(field, "security") &&
	       (json_is_true(value_set_alone(op, "open", NULL)) ||
		       json_is_true(value_set_alone(op, "signIn", NULL)));
}
