#include "toolkit/setting/setting.h"

#include <stdlib.h>

#include "lib/base/str.h"
#include "lib/json/json.h"
#include "toolkit/setting/value.h"

void setting_read(const struct setting_row *row, const struct setting *s)
{
	if (row->since > s->m->need.version && (s->p.is_field || str_starts(row->name, "x-apim-")))
		stage_need_raise(&s->m->need, row->since,
			s->p.is_field ? place_settle(s->r, s->p).path : row->name);
	if (row->flag > 0)
		*(bool *)((char *)&s->m->contract + row->flag) = value_flag(s->r, s->p);
	else if (row->read)
		row->read(s);
}

bool setting_is_on(const struct model *m, const struct setting_row *row)
{
	return *(const bool *)((const char *)&m->contract + row->flag);
}

struct place setting_source(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	struct reader *r = &m->reader;
	const struct place root = { .path = "", .at = r->root };
	const bool has_field = row->field && json_get(m->fields.at, row->field);
	struct place p;

	if (!op)
		return has_field ? place_get(r, m->fields, row->field)
				 : place_get(r, root, row->name);
	p = place_get(r, op->place, row->name);
	if (has_field && row->merge != MERGE_ADDS)
		p.at = NULL;
	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (row->field && json_get(rule->place.at, row->field))
			p = place_get(r, rule->place, row->field);
	return p;
}

struct place setting_place(struct model *m, const struct model_operation *op, const char *name)
{
	for (size_t i = 0; i < m->n_settings; i++)
		if (str_eq(m->settings[i].name, name))
			return setting_source(m, op, &m->settings[i]);
	abort();
}

bool setting_has_field(const struct model *m, const char *field, enum extension_level level)
{
	for (size_t i = 0; i < m->n_settings; i++)
		if (str_eq(m->settings[i].field, field) && m->settings[i].levels & 1U << level)
			return true;
	return false;
}

void settings_read_fields(struct model *m, struct model_operation *op)
{
	const enum extension_level level = op ? EXTENSION_AT_OPERATION : EXTENSION_AT_ROOT;
	struct reader *r = &m->reader;

	for (size_t i = 0; m->fields.at && i < m->n_settings; i++) {
		const struct setting_row *row = &m->settings[i];
		const struct place p = setting_source(m, op, row);

		if (p.is_field && row->levels & 1U << level)
			setting_read(row, &(struct setting){ r, m, op, p });
	}
	json_foreach (v, op ? NULL : m->fields.at)
		if (!str_eq(json_key(v), "operations") &&
			!str_eq(json_key(v), FIELD_DESCRIPTIONS) &&
			!str_eq(json_key(v), FIELD_API_POLICIES) &&
			!setting_has_field(m, json_key(v), level))
			reader_refuse(r, "UnknownField", place_member(r, m->fields, v),
				"is not a setting of the gateway; check its spelling, or remove it");
}
