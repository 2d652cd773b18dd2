/* An APIPolicy has `defaults`, which an API may replace, and `overrides`, which it may not.
 * Policies reach the compiler as an extra member of the API's "fields", the settings in its spec.
 * Gateways get those fields in the "stage", their settings file. apply.c does the
 * merging. */
#include "compiler/policy/policy.h"

#include <string.h>

#include "compiler/extension.h"
#include "compiler/levels.h"
#include "compiler/setting/rule.h"
#include "lib/api/finding.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_NAMES = 512, /* bytes of the list of all settings */
};

/* ---- checking ---- */

static const struct setting_row *row_find(const struct model *m, const char *field)
{
	for (size_t i = 0; i < m->n_settings; i++)
		if (m->settings[i].levels & SETTING_IN_POLICY &&
			str_eq(m->settings[i].field, field))
			return &m->settings[i];
	return NULL;
}

static const char *rows_text(struct arena *a, const struct model *m)
{
	struct str names;

	str_init(&names, a, MAX_NAMES);
	for (size_t i = 0; i < m->n_settings; i++)
		if (m->settings[i].levels & SETTING_IN_POLICY)
			str_addf(&names, "%s%s", names.len > 0 ? ", " : "", m->settings[i].field);
	return names.ptr;
}

static void names_check(struct reader *r, struct place list)
{
	size_t i = 0;

	json_foreach (v, list.at) {
		const struct place at = place_element(r, list, i++, v);

		if (json_is_str(v) && !name_is_label(json_str(v)))
			reader_refuse(r, "InvalidSetting", at,
				"is \"%.64s\", expected the name of an object in the operator's namespace, of up to 63 lower-case letters, digits and \"-\"",
				json_str(v));
	}
}

static void member_refuse(struct model *m, struct place p)
{
	struct reader *r = &m->reader;
	const char *text = levels_explain_field(m, json_key(p.at), FIELD_IN_POLICY);

	reader_refuse(r, "InvalidSetting", p, "is not a setting of policies%s",
		text ? text
		     : arena_printf(r->a, "; remove it, or write one of %s", rows_text(r->a, m)));
}

/* Checks defaults or overrides by reading them into a throwaway model. */
static void settings_check(struct reader *r, struct place p)
{
	struct model scratch = { .reader = *r };

	extensions_attach(&scratch);
	json_foreach (v, p.at) {
		const struct setting_row *row = row_find(&scratch, json_key(v));

		if (!row) {
			member_refuse(&scratch, place_member(r, p, v));
			continue;
		}
		if (row->levels & SETTING_NAMES_OBJECTS)
			names_check(r, place_member(r, p, v));
		setting_read(row, &(struct setting){ r, &scratch, .p = place_member(r, p, v) });
	}
}

/* Requires a method and a path in each entry. The author of a document chooses its operationIds and
 * tags, so those cannot grant anything. */
static void open_operations_check(struct reader *r, struct place p)
{
	size_t i = 0;

	if (json_len(p.at) > RULES_MAX)
		reader_refuse(r, "LimitExceeded", p, "has %zu entries, the limit is %d",
			json_len(p.at), RULES_MAX);
	json_foreach (v, p.at) {
		const struct place at = place_element(r, p, i++, v);

		if (!json_is_str(v) || !rule_route_shape(r->a, json_str(v)))
			reader_refuse(r, "InvalidSetting", at,
				"is %.100s, expected a method and a path without the base path, such as \"GET /status\"",
				json_text(r->a, v));
	}
}

static struct place field_place(
	struct arena *a, const char *spec, const char *key, const struct json *value)
{
	return (struct place){
		.path = arena_printf(a, "%s.%s", spec, key), .at = value, .is_field = true
	};
}

void policy_check(struct reader *r, const char *spec, const struct api_policy *policy)
{
	settings_check(r, field_place(r->a, spec, "defaults", policy->defaults));
	settings_check(r, field_place(r->a, spec, "overrides", policy->overrides));
	if (json_len(json_get(policy->defaults, "security")) > 1)
		reader_refuse(r, "InvalidSecurity",
			field_place(r->a, spec, "defaults.security", NULL),
			"takes the place of the default Security, so it has one name; list all issuers in that Security");
	open_operations_check(
		r, field_place(r->a, spec, "openOperations", policy->open_operations));
}

/* ---- selecting ---- */

static const char *policy_error(const struct api_policy *policy, const struct findings *f)
{
	struct toolkit_diagnostics found = { 0 };
	struct reader r = { .a = f->arena, .diagnostics = &found, .document = "" };

	if (findings_fatal(f))
		return findings_fatal_text(f);
	policy_check(&r, "spec", policy);
	vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
		if (d->severity == TOOLKIT_ERROR)
			return toolkit_diagnostic_text(r.a, d);
	return NULL;
}

static int names_compare(const void *x, const void *y)
{
	return strcmp((*(const struct selected_policy *const *)x)->spec.name,
		(*(const struct selected_policy *const *)y)->spec.name);
}

void policy_select(struct arena *a, const struct json *object, const char *ns, struct vec *list)
{
	struct selected_policy *p = arena_alloc(a, sizeof(*p));
	struct findings f;

	findings_init(&f, a);
	api_policy_decode(a, object, &p->spec, &f);
	if (!api_policy_selects(&p->spec, ns))
		return;
	p->error = policy_error(&p->spec, &f);
	vec_foreach (struct selected_policy *, earlier, list)
		if (str_eq(earlier->spec.name, p->spec.name)) {
			*earlier = *p;
			return;
		}
	vec_add(a, list, p);
	qsort(list->at, list->n, sizeof(void *), names_compare);
}

static struct json *policy_json(struct arena *a, const struct api_policy *p)
{
	return json_prune(json_format(a,
		"{'name':%s,'report':%b,'defaults':%j,'overrides':%j,'openOperations':%j}", p->name,
		p->is_report, p->defaults, p->overrides, p->open_operations));
}

const struct json *policy_add_to_fields(
	struct arena *a, const struct json *fields, const struct vec *list)
{
	struct json *policies = json_array(a);
	struct json *all;

	vec_foreach (const struct selected_policy *, p, list)
		if (!p->error)
			json_add(policies, policy_json(a, &p->spec));
	if (!json_first(policies))
		return fields;
	all = fields ? json_dup(a, fields) : json_object(a);
	json_set(a, all, FIELD_API_POLICIES, policies);
	return all;
}

/* ---- the objects that policies name ---- */

static const struct json *part_get(const struct api_policy *p, enum policy_part part)
{
	return part == POLICY_DEFAULTS ? p->defaults : p->overrides;
}

/* The list is sorted by name, and a later policy wins, so the strongest is the last that matches.
 */
const struct api_policy *policy_strongest(
	const struct vec *list, enum policy_part part, const char *field)
{
	const struct api_policy *strongest = NULL;

	vec_foreach (const struct selected_policy *, p, list)
		if (!p->error && !p->spec.is_report && json_get(part_get(&p->spec, part), field))
			strongest = &p->spec;
	return strongest;
}

struct vec policy_objects(
	struct arena *a, const struct vec *list, enum policy_part part, const char *field)
{
	const struct api_policy *p = policy_strongest(list, part, field);
	struct vec names = { 0 };

	if (!p)
		return names;
	json_foreach (name, json_get(part_get(p, part), field))
		vec_add(a, &names, arena_printf(a, API_POLICY_PREFIX "%s", json_str(name)));
	return names;
}

/* Pinning copies the default Security into the same policy's overrides, and marks it as a default.
 */
const struct json *policy_pin_security(
	struct arena *a, const struct json *fields, const struct vec *list)
{
	const struct api_policy *provider = policy_strongest(list, POLICY_DEFAULTS, "security");
	struct json *copy = json_dup(a, fields), *policies = json_array(a);

	if (!provider || policy_strongest(list, POLICY_OVERRIDES, "security"))
		return copy;
	json_foreach (given, json_get(fields, FIELD_API_POLICIES)) {
		struct json *policy = json_dup(a, given);

		json_add(policies, policy);
		if (!str_eq(json_get_str(policy, "name"), provider->name))
			continue;
		json_set(a, json_sub(a, policy, "overrides"), "security",
			json_dup(a, json_get(provider->defaults, "security")));
		json_set_str(a, policy, "pinnedDefault", "security");
	}
	json_set(a, copy, FIELD_API_POLICIES, policies);
	return copy;
}

/* ---- replacing the policies of a stage ---- */

/* The mark "unsettled" means that nobody has checked yet whether a default conflicts with the API.
 */
void policy_replace_in_stage(struct arena *a, struct toolkit_inputs *stage, const struct vec *list)
{
	struct json *fields = stage->fields ? json_dup(a, stage->fields) : json_object(a);
	struct json *policies = json_array(a);

	vec_foreach (const struct selected_policy *, p, list) {
		if (p->error || p->spec.is_report)
			continue;
		struct json *policy = policy_json(a, &p->spec);

		if (p->spec.defaults)
			json_set_bool(a, policy, "unsettled", true);
		json_add(policies, policy);
	}
	json_set(a, fields, FIELD_API_POLICIES, json_first(policies) ? policies : NULL);
	stage->fields = json_first(fields) ? fields : NULL;
}

bool policy_defaults_are_unsettled(const struct json *fields)
{
	json_foreach (policy, json_get(fields, FIELD_API_POLICIES))
		if (json_get_bool(policy, "unsettled", false))
			return true;
	return false;
}
