#include "compiler/levels.h"

#include "lib/api/api.h"
#include "lib/api/field.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* ---- fields ---- */

/* Finds a row by its field, or by its extension. */
static const struct setting_row *row_find(const struct model *m, const char *key)
{
	for (const struct setting_row *row = m->settings; row < m->settings + m->n_settings; row++)
		if (str_eq(row->name, key) || (row->field && str_eq(row->field, key)))
			return row;
	return NULL;
}

static bool api_has_field(const char *key)
{
	for (const struct spec_field *f = api_fields; f->field.key; f++)
		if (span_is(span_before(span_of(f->field.key), '.'), key))
			return true;
	return false;
}

static const char *row_locate(struct arena *a, const struct setting_row *row)
{
	if (row->not_in_api)
		return arena_printf(a, "set %s in a rule of the API's spec.operations", row->field);
	if (row->not_in_rule)
		return arena_printf(a, "set spec.%s for the whole API", row->field);
	return arena_printf(
		a, "set %s in the API's spec, or in a rule of its spec.operations", row->field);
}

const char *levels_locate_field(const struct model *m, const char *key)
{
	const struct setting_row *row = row_find(m, key);

	if (row && !row->field)
		return arena_printf(m->reader.a,
			"%s is an extension of documents, and has no field, because %s", key,
			row->no_field);
	return row ? row_locate(m->reader.a, row) : NULL;
}

const char *levels_explain_field(const struct model *m, const char *key, enum field_level level)
{
	struct arena *a = m->reader.a;
	const struct setting_row *row = key ? row_find(m, key) : NULL;

	if (!row && key && level != FIELD_IN_API && api_has_field(key))
		return arena_printf(a, "; set spec.%s of the API", key);
	if (!row)
		return NULL;
	if (!str_eq(row->field, key))
		return arena_printf(a, "; %s", levels_locate_field(m, key));
	const char *const reasons[] = {
		[FIELD_IN_API] = row->not_in_api,
		[FIELD_IN_RULE] = row->not_in_rule,
		[FIELD_IN_POLICY] = row->not_in_policy,
	};

	return reasons[level]
		       ? arena_printf(a, ", because %s; %s", reasons[level], row_locate(a, row))
		       : NULL;
}

/* ---- extensions ---- */

bool levels_allow_extension(const struct setting_row *row, enum extension_level level)
{
	if (level == EXTENSION_AT_OPERATION && row->is_root_extension)
		return false;
	return row->levels & 1U << level;
}

const char *levels_locate_extension(
	struct arena *a, const struct setting_row *row, const struct model_operation *op)
{
	if (!levels_allow_extension(row, EXTENSION_AT_ROOT))
		return "move it to the operation";
	if (levels_allow_extension(row, EXTENSION_AT_OPERATION))
		return "move it to the root or the operation";
	if (row->is_root_extension && op)
		return arena_printf(a,
			"add the rule {match: \"%s %.200s\", %s: ...} to spec.operations of the API",
			operation_method(op), op->template, row->field);
	if (row->is_root_extension)
		return arena_printf(a,
			"set %s in a rule of the API's spec.operations, or move it to the root for the whole API",
			row->field);
	if (op && row->not_in_rule)
		return arena_printf(
			a, "move it to the root for the whole API, because %s", row->not_in_rule);
	return "move it to the root";
}
