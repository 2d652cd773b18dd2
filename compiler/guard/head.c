#include "compiler/guard/head.h"

#include "compiler/extension.h"
#include "compiler/guard/security_order.h"
#include "compiler/guard/table.h"
#include "compiler/setting/rule.h"
#include "compiler/setting/security.h"
#include "compiler/setting/setting.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

struct head_pair {
	struct model *m;
	struct model_operation *head;
	const struct model_operation *get;
};

/* Returns the field's value in the last rule that matches HEAD but not GET, or NULL. */
static const struct json *exception_find(const struct head_pair *p, const char *field)
{
	const struct json *value = NULL;

	vec_foreach (const struct model_rule *, rule, &p->head->rules)
		if (!rule->is_derived && json_get(rule->place.at, field) &&
			!operation_has_rule(p->get, rule))
			value = json_get(rule->place.at, field);
	return value;
}

static void field_take(const struct head_pair *p, const char *field, const struct json *value)
{
	struct arena *a = p->m->reader.a;
	const char *get = operation_describe(a, p->get);
	struct json *settings = json_format(a, "{'match':%s}", get);

	json_set(a, settings, field, json_dup(a, value));
	vec_add(a, &p->head->rules, rule_derive(p->m, get, settings));
	p->head->has_guards_of_get = true;
}

/* Returns whether the row's value at GET is a guard that HEAD neither has nor replaces itself. */
static bool guard_is_missing(
	const struct head_pair *p, const struct setting_row *row, const struct json *value)
{
	const bool has_guard = setting_is_guard(row, value) ||
			       (setting_lists_guards(row) && row->merge != MERGE_REPLACES &&
				       setting_has_entries(value));

	if (!has_guard || json_equal(value, setting_own_value(p->m, p->head, row)))
		return false;
	return !exception_find(p, row->field) &&
	       (row->is_root_extension || !json_get(p->head->place.at, row->name));
}

/* Takes what the document requires of GET's callers, and no field of a rule does. */
static void credentials_take(const struct head_pair *p)
{
	struct arena *a = p->m->reader.a;
	const bool has_scopes = setting_place(p->m, p->head, "x-apim-scopes").at;

	/* The scopes of the document cannot be checked with a sign-in. */
	if (!has_scopes && p->get->required_scopes && p->get->contract.sign_in == SIGN_IN_REQUIRED)
		field_take(p, "scopes", json_array(a));
	if (!security_is_required(p->m, p->get))
		return;
	if (!has_scopes && !p->get->required_scopes && json_get(p->get->place.at, "x-scope") &&
		!json_get(p->head->place.at, "x-scope"))
		field_take(p, "scopes", json_of_texts(a, p->get->scopes));
	if (!security_is_required(p->m, p->head))
		field_take(p, "open", json_boolean(a, false));
}

void head_take_settings(
	struct model *m, struct model_operation *head, const struct model_operation *get)
{
	const struct head_pair p = { m, head, get };
	const bool has_other_callers =
		json_is_true(exception_find(&p, "open")) || exception_find(&p, "signIn");

	for (const struct setting_row *row = m->settings; row < m->settings + m->n_settings;
		row++) {
		if (!row->field || !(row->levels & 1U << EXTENSION_AT_OPERATION) ||
			row->levels & SETTING_OPENS_IF_TRUE ||
			(has_other_callers &&
				row->levels & (SETTING_NEEDS_CREDENTIALS | SETTING_OPENS)))
			continue;
		const struct json *value = setting_own_value(m, get, row);

		if (value && guard_is_missing(&p, row, value))
			field_take(&p, row->field, value);
	}
	if (!has_other_callers)
		credentials_take(&p);
}

static void security_take(const struct head_pair *p)
{
	struct model_operation *head = p->head;
	struct model_security *own = security_of(&p->m->reader, p->get->place);

	if (own)
		own->is_copy = true;
	head->declared_security = head->security = own ? own : p->get->security;
	head->scopes = security_scopes_of(&p->m->reader, head->place, head->security);
	head->contract.all_scopes = p->get->contract.all_scopes;
	head->has_guards_of_get = true;
}

void head_take_declarations(
	struct model *m, struct model_operation *head, const struct model_operation *get)
{
	const struct model_hooks hooks = extension_hooks_of(&m->reader, get->place);

	if (get->secured && head->secured && get->security && get->security->names.n > 0 &&
		m->reader.diagnostics->errors == 0 &&
		!security_implies(head, get,
			SECURITY_SCHEMES | (head->required_scopes ? 0 : SECURITY_SCOPES)))
		security_take(&(struct head_pair){ m, head, get });
	if (hooks.request && !head->hooks.request) {
		head->hooks.request = hooks.request;
		head->has_guards_of_get = true;
	}
}
