#include "compiler/guard/advice.h"

#include "compiler/guard/rules.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/setting.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns what the document requires of `lax` in a field, or NULL. A rule replaces that value, so
 * both lines must repeat it. */
static struct json *declared_value(const struct guard_pair *pair, const char *field)
{
	const struct model_operation *lax = pair->lax;
	struct arena *a = pair->lax_model->reader.a;
	struct vec names = { 0 };

	if (lax->route || !lax->secured)
		return NULL;
	if (str_eq(field, "scopes"))
		names = *lax->scopes;
	if (str_eq(field, "security") && lax->security && lax->declared_security)
		vec_foreach (const struct model_name *, n, &lax->security->names)
			if (!vec_has_str(&names, n->name))
				vec_add(a, &names, arena_dup(a, n->name));
	return names.n > 0 ? json_of_texts(a, &names) : NULL;
}

/* Merges the entries that `lax` gets from its own sources into a value, which may be NULL. */
static const struct json *own_entries_add(
	const struct guard_pair *pair, const struct guard *g, const struct json *value)
{
	const struct setting_row *row = setting_row_of_field(pair->lax_model, g->field);
	const struct vec origins = setting_origins(pair->lax_model, pair->lax, row);

	for (size_t i = origins.n; i-- > 0;) {
		const struct setting_origin *o = origins.at[i];

		if (!o->rule || !operation_has_rule(pair->strict, o->rule))
			value = policy_merge(pair->lax_model->reader.a, row, value, o->value);
	}
	return value;
}

/* Returns the value of the field that `lax` must repeat, or NULL if no source has it. */
static const struct json *strict_value(const struct guard_pair *pair, const struct guard *g)
{
	const char *field = g->advice->field;
	const struct model_rule *rule = guard_find_rule(pair->strict, field, g->member);

	if (setting_joins_route(pair->strict, rule, field) && operation_has_rule(pair->lax, rule))
		return json_get(pair->strict->route->rule.place.at, field);
	if (g->entries)
		return setting_own_value(pair->strict_model, pair->strict,
			setting_row_of_field(pair->strict_model, field));
	return rule ? json_get(rule->place.at, field) : NULL;
}

static const struct json *scopes_needed(const struct guard_pair *pair, const struct json *of_rule)
{
	struct arena *a = pair->lax_model->reader.a;
	const struct vec *scopes = pair->strict->scopes;
	const struct json *needed = of_rule || scopes->n == 0 ? of_rule : json_of_texts(a, scopes);
	struct json *both = declared_value(pair, "scopes");

	if (!both || !needed)
		return needed;
	json_foreach (scope, needed)
		if (!json_has_str(both, json_str(scope)))
			json_add_str(a, both, json_str(scope));
	return both;
}

const char *advice_keeping_line(struct arena *a, const struct guard *g, const struct json *value)
{
	const struct json *shown = json_path(value, g->member, NULL);
	const char *field = g->advice->field;

	if (!shown || strlen(json_text(a, shown)) > GUARD_MAX_SHOWN_BYTES)
		return arena_printf(a, "%s: %s", field, g->advice->example);
	return g->member ? arena_printf(a, "%s: {%s: %s}", field, g->member, json_text(a, shown))
			 : arena_printf(a, "%s: %s", field, json_text(a, shown));
}

static const char *keeping_line(const struct guard_pair *pair, const struct guard *g)
{
	const struct json *value = strict_value(pair, g);

	if (g->flags & GUARD_IS_SCOPE)
		value = scopes_needed(pair, value);
	else if (g->entries && value)
		value = own_entries_add(pair, g, value);
	return advice_keeping_line(pair->lax_model->reader.a, g, value);
}

static const char *lifting_line(const struct guard_pair *pair, const struct guard *g)
{
	struct arena *a = pair->lax_model->reader.a;
	const char *field = g->advice->field;
	const struct json *declared = declared_value(pair, field);

	if (str_eq(field, "security") && pair->lax->contract.sign_in == SIGN_IN_REQUIRED)
		return "signIn: true";
	if (g->entries && g->entries->lifted_part)
		return arena_printf(a, "%s: %s", field,
			entry_lifting_text(a, g->entries, own_entries_add(pair, g, NULL)));
	return declared ? arena_printf(a, "%s: %s", field, json_text(a, declared))
			: guard_lifting_line(a, field);
}

const char *operation_holder_text(struct arena *a, const struct model_operation *op)
{
	if (op->route)
		return "this route";
	return arena_printf(a, "a rule with match: \"%s %.200s\" in spec.operations",
		operation_method(op), op->template);
}

static const char *list_add(struct arena *a, const char *list, const char *word, const char *item)
{
	return list ? arena_printf(a, "%s%s%s", list, word, item) : item;
}

/* Returns the path of a rule that sets the guard's field for `lax`, but not for `strict`. */
static const char *own_rule_find(const struct guard_pair *pair, const struct guard *g)
{
	const struct model_rule *rule = guard_find_rule(pair->lax, g->field, g->member);

	return rule && !rule->is_route && !operation_has_rule(pair->strict, rule) ? rule->place.path
										  : NULL;
}

void loss_add(struct loss *loss, const struct guard_pair *pair, const struct guard *g,
	const char *lacking)
{
	struct arena *a = pair->lax_model->reader.a;

	/* No rule keeps a guard that follows from a schema, so it needs a message of its own. */
	if (vec_has_str(&loss->fields, g->advice->field) ||
		(g->flags & GUARD_IN_SCHEMA && loss->lacking))
		return;
	vec_add(a, &loss->fields, arena_dup(a, g->advice->field));
	loss->lacking = list_add(a, loss->lacking, " and ", lacking);
	loss->lifting = list_add(a, loss->lifting, ", ", lifting_line(pair, g));
	if (g->entries && pair->lax->route && !loss->rule)
		loss->rule = own_rule_find(pair, g);
	if (g->entries && !g->entries->lifted_part)
		loss->has_other_entries |= setting_has_entries(
			json_path(own_entries_add(pair, g, NULL), g->member, NULL));
	if (!(g->flags & GUARD_IN_SCHEMA))
		loss->keeping = list_add(a, loss->keeping, ", ", keeping_line(pair, g));
}

/* Returns whether `strict` is a second way to the backend path of `lax`. Its request headers then
 * often serve to tell the two apart, so copying them would be wrong. */
static bool strict_is_second_entry(const struct guard_pair *pair)
{
	return pair->strict->contract.backend_path && !pair->lax->contract.backend_path &&
	       !template_covers(pair->strict->template, pair->lax->template);
}

const char *loss_describe_remedy(const struct guard_pair *pair, const struct loss *loss)
{
	struct arena *a = pair->lax_model->reader.a;
	const char *holder = loss->rule ? loss->rule : operation_holder_text(a, pair->lax);
	const char *lifting = arena_printf(a, "%s%s", loss->lifting,
		loss->has_other_entries ? ", and restate its other entries in a later rule" : "");

	if (!loss->keeping)
		return arena_printf(a,
			"give it the same requestBody, or make it an exception with %s in %s",
			lifting, holder);
	if (str_eq(loss->fields.at[0], "headers") && strict_is_second_entry(pair))
		return arena_printf(a,
			"if that rule is meant only for %.200s, make it an exception with %s; otherwise add %s to %s",
			pair->strict->template, lifting, loss->keeping, holder);
	return arena_printf(
		a, "add %s to %s, or make it an exception with %s", loss->keeping, holder, lifting);
}
