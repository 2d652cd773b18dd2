#include "compiler/policy/attached.h"

#include "compiler/setting/rule.h"
#include "lib/api/apipolicy.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Copies a policy's settings, and adds API_POLICY_PREFIX to the object names in them, so that they
 * cannot clash with objects in the API's namespace. */
static struct json *names_prefix(struct model *m, const struct json *settings)
{
	struct arena *a = m->reader.a;
	struct json *copy = json_is_object(settings) ? json_dup(a, settings) : json_object(a);

	for (const struct setting_row *row = m->settings; row < m->settings + m->n_settings;
		row++) {
		if (!(row->levels & SETTING_NAMES_OBJECTS) || !json_get(settings, row->field))
			continue;
		const struct vec names = json_texts(a, json_get(settings, row->field));

		for (size_t i = 0; i < names.n; i++)
			names.at[i] =
				arena_printf(a, API_POLICY_PREFIX "%s", (const char *)names.at[i]);
		json_set(a, copy, row->field, json_of_texts(a, &names));
	}
	return copy;
}

void policies_attach(struct model *m)
{
	struct arena *a = m->reader.a;

	json_foreach (v, json_get(m->fields.at, FIELD_API_POLICIES)) {
		struct model_policy *p = arena_alloc(a, sizeof(*p));
		struct json *defaults = names_prefix(m, json_get(v, "defaults"));

		p->name = json_get_str(v, "name") ? json_get_str(v, "name") : "";
		p->is_report = json_get_bool(v, "report", false);
		p->default_security = json_str(json_first(json_get(defaults, "security")));
		json_remove(defaults, "security");
		p->defaults = defaults;
		p->pinned_default = json_get_str(v, "pinnedDefault");
		p->overrides = names_prefix(m, json_get(v, "overrides"));
		p->limits_open = json_get(v, "openOperations") != NULL;
		json_foreach (route, json_get(v, "openOperations"))
			if (json_is_str(route))
				vec_add(a, &p->open, rule_route_shape(a, json_str(route)));
		vec_add(a, &m->policies, p);
	}
}

const struct model_policy *policy_next(
	const struct model *m, const struct model_policy *trial, size_t *i)
{
	while (*i > 0) {
		const struct model_policy *p = m->policies.at[--*i];

		if (!p->is_report || p == trial)
			return p;
	}
	return NULL;
}

const struct model_policy *policy_find_override(
	const struct model *m, const struct model_policy *trial, const char *field)
{
	const struct model_policy *p;

	for (size_t i = m->policies.n; (p = policy_next(m, trial, &i));)
		if (json_get(p->overrides, field))
			break;
	return p;
}

const struct json *policy_own_service(struct model *m)
{
	return setting_own_value(m, NULL, setting_row_get(m, "x-apim-authorization"));
}

void policy_add_change(struct model *m, const struct model_policy *p, const char *text)
{
	struct toolkit_change *c = arena_alloc(m->reader.a, sizeof(*c));

	*c = (struct toolkit_change){ p->name, p->is_report, .text = text };
	vec_add(m->reader.a, &m->changes, c);
}

const char *policy_route_text(struct model *m, const struct model_operation *op)
{
	return arena_printf(m->reader.a, "%s %.200s", operation_method(op), op->template);
}
