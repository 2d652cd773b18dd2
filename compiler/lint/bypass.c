#include "compiler/lint/bypass.h"

#include "compiler/setting/setting.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns the field's value if the rule that decides it matches only this operation, or NULL. It
 * counts the matches, because a gateway gets every `match` as a list of routes. */
static const struct json *own_value(
	const struct model_operation *op, const char *field, const char *member)
{
	const struct model_rule *rule = guard_find_rule(op, field, member);

	if (!rule || rule->is_for_all || rule->operations.n > 1 + op->twins.n)
		return NULL;
	return json_get(rule->place.at, field);
}

bool bypass_is_exception(const struct model_operation *op, const char *field, const char *member)
{
	if (own_value(op, field, member))
		return true;
	return str_eq(field, "security") && (json_is_true(own_value(op, "open", NULL)) ||
						    json_is_true(own_value(op, "signIn", NULL)));
}

bool bypass_is_cleared(const struct model_operation *op, const struct guard *g)
{
	const struct json *value = own_value(op, g->field, g->member);

	return value && !setting_has_entries(g->member ? json_get(value, g->member) : value);
}

/* Names the setting that makes the operation an exception. */
static const char *exception_text(const struct model_operation *op, const char *field)
{
	if (str_eq(field, "respond"))
		return "respond: {}";
	if (str_eq(field, "headers"))
		return "headers: {request: {}}";
	if (!str_eq(field, "security") || op->secured)
		return field;
	return op->contract.sign_in == SIGN_IN_REQUIRED ? "signIn: true" : "open: true";
}

bool bypass_find(const struct guard_pair *pair, struct bypass *ret)
{
	if (pair->strict->is_hidden || pair->lax->contract.fixed_response)
		return false;
	for (const struct guard *g = NULL; (g = guard_next_weakened(pair, g));) {
		if (!g->binding || !guard_find_rule(pair->strict, g->binding, g->member) ||
			bypass_is_exception(pair->lax, g->binding, g->member))
			continue;
		ret->guard = g->find_lacking(pair);
		ret->remedy = arena_printf(pair->lax_model->reader.a,
			"give it the same %s, or set %s in a rule for \"%s %.200s\" to make an exception",
			g->binding, exception_text(pair->lax, g->binding),
			method_name(pair->lax->method), pair->lax->template);
		return true;
	}
	return false;
}
