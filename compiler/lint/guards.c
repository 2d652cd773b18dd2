/* A guard can be lost in two ways, and this file has a section for each.
 *
 * A setting can have several sources ("origins"): an extension in the document, a field of the API,
 * and rules in spec.operations. The strongest replaces the others, with their guards.
 *
 * A wildcard path can bypass the guards of its "sibling", which has a parameter in place of the
 * wildcard. For example, /files/{name} requires a scope, but a request for /files/a/b matches only
 * the wildcard below /files, which requires none. */
#include "compiler/lint/guards.h"

#include <string.h>

#include "compiler/lint/bypass.h"
#include "compiler/lint/guard_table.h"
#include "compiler/lint/security_order.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/setting.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"

/* Returns a string of the JSON list `needed` that the list `present` lacks, or NULL. */
static const char *entry_lacking(
	struct arena *a, const struct json *needed, const struct json *present)
{
	const struct vec needed_texts = json_texts(a, needed);
	const struct vec present_texts = json_texts(a, present);

	vec_foreach (const char *, text, &needed_texts)
		if (!vec_has_str(&present_texts, text))
			return text;
	return NULL;
}

/* ---- sources ---- */

/* Returns how many operations a source of a setting applies to: SIZE_MAX for a field or rule that
 * covers the whole API, and 1 for an extension in the document. */
static size_t origin_width(const struct setting_origin *o)
{
	if (o->rule && !o->rule->is_for_all)
		return o->rule->operations.n;
	return o->place.is_field ? SIZE_MAX : 1;
}

/* Warns that the source at `by` drops a guard of the source at `lost`. Does nothing if guard is
 * NULL. */
static void loss_warn(struct reader *r, struct place lost, const char *guard, struct place by)
{
	if (guard)
		reader_warn(r, "GuardDropped", lost,
			"\"%.100s\" does not apply, because %s replaces the whole value; repeat it there, or remove it here",
			guard, place_settle(r, by).path);
}

const char *guards_find_lost_header(
	struct arena *a, const struct json *member, const struct json *replacement)
{
	const struct vec kept = policy_header_names(a, replacement);
	const struct vec lost = policy_header_names(a, policy_headers_without(a, member, &kept));

	return lost.n > 0 ? lost.at[0] : NULL;
}

const char *guards_find_lost_range(
	struct arena *a, const struct json *member, const struct json *replacement)
{
	if (!str_eq(json_key(member), "deny"))
		return replacement ? NULL : json_key(member);
	/* An empty deny list drops the denied ranges on purpose. */
	return replacement && !json_first(replacement) ? NULL
						       : entry_lacking(a, member, replacement);
}

/* Returns the name of a guard that `member` has and its replacement lacks, or NULL. */
static const char *member_lacking(struct arena *a, const struct setting_row *row,
	const struct json *member, const struct json *replacement)
{
	if (row->find_lost_guard)
		return row->find_lost_guard(a, member, replacement);
	return replacement ? NULL : json_key(member);
}

/* Warns of each guard that is lost because the source `strong` replaces the value of `weak`. */
static void origins_compare(struct reader *r, const struct setting_row *row,
	const struct setting_origin *weak, const struct setting_origin *strong)
{
	if (json_is_object(weak->place.at))
		json_foreach (v, weak->place.at)
			loss_warn(r, place_member(r, weak->place, v),
				member_lacking(r->a, row, v, json_get(strong->value, json_key(v))),
				strong->place);
	/* An override for the same number of operations, or for fewer, is deliberate. */
	else if (origin_width(strong) > origin_width(weak))
		loss_warn(r, weak->place, entry_lacking(r->a, weak->place.at, strong->value),
			strong->place);
}

/* Warns if a broader source replaces the scopes of the operation's own `security` or x-scope. The
 * document's scopes are still in op->scopes, and their replacement is op->required_scopes. */
void guards_check_declared_scopes(
	struct reader *r, const struct model_operation *op, const struct setting_origin *strong)
{
	const struct place p =
		place_get(r, op->place, json_get(op->place.at, "x-scope") ? "x-scope" : "security");

	if (p.at && op->required_scopes && origin_width(strong) > 1)
		loss_warn(r, p, security_scope_lacking(op, op->required_scopes), strong->place);
}

bool guards_are_declared(const struct model_operation *op, const struct setting_row *row)
{
	if (!row->check_declared_guards)
		return false;
	return json_get(op->place.at, "x-scope") ||
	       (json_get(op->place.at, "security") && op->declared_security->scopes.n > 0);
}

/* Compares the strongest source of a setting with each weaker one. */
static void setting_check(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	const struct vec origins = setting_origins(m, op, row);

	if (origins.n == 0)
		return;
	const struct setting_origin *strongest = origins.at[0];

	vec_foreach (const struct setting_origin *, origin, &origins) {
		if (!json_first(origin->place.at))
			return; /* an empty value drops all weaker guards on purpose */
		if (origin != strongest && !origin->value)
			origins_compare(&m->reader, row, origin, strongest);
	}
	/* An operation's own extension has already replaced the declared guards. */
	if (op && row->check_declared_guards && !json_get(op->place.at, row->name))
		row->check_declared_guards(&m->reader, op, strongest);
}

/* Checks each setting with guards, for an operation or, if op is NULL, for the document's root. */
static void level_check(struct model *m, const struct model_operation *op)
{
	const enum extension_level level = op ? EXTENSION_AT_OPERATION : EXTENSION_AT_ROOT;

	for (size_t i = 0; i < m->n_settings; i++) {
		const struct setting_row *row = &m->settings[i];
		const bool has_guards = row->levels & SETTING_HAS_GUARDS;
		const bool applies_at_level = row->levels & (1U << level);

		/* A rule that adds entries by name drops no others. */
		if (has_guards && applies_at_level && !(op && row->merge == MERGE_BY_NAME))
			setting_check(m, op, row);
	}
}

void guards_check_sources(struct model *m)
{
	if (m->reader.diagnostics->errors > 0)
		return;
	level_check(m, NULL);
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (op->rules.n > 0 && !op->is_hidden)
				level_check(m, op);
}

/* ---- wildcards ---- */

/* Reports each guard of the sibling (pair->strict) that the wildcard lacks, up to the first that
 * deserves an error or a warning. */
static void wildcard_check(const struct guard_pair *pair)
{
	struct reader *r = &pair->lax_model->reader;
	struct bypass b;

	if (bypass_find(pair, &b)) {
		reader_refuse(r, "GuardDropped", pair->lax->place,
			"would bypass %s of %s %.200s, whose calls with more segments it takes; %s",
			b.guard, method_name(pair->strict->method), pair->strict->template,
			b.remedy);
		return;
	}
	for (const struct guard *g = NULL; (g = guard_next_weakened(pair, g));) {
		const char *text = arena_printf(r->a,
			"lacks %s of %s %.200s, and takes its calls that have more segments; give both the same guards, or replace the wildcard by " EXTENSION_MULTI_SEGMENT,
			g->find_lacking(pair), method_name(pair->strict->method),
			pair->strict->template);

		if ((g->flags & GUARD_WARNS) && !bypass_is_cleared(pair->lax, g)) {
			reader_warn(r, "GuardDropped", pair->lax->place, "%s", text);
			return;
		}
		reader_note(r, pair->lax->place, text);
	}
}

static void siblings_compare(
	struct model *m, const struct vec *siblings, const struct model_path *path)
{
	vec_foreach (const struct model_operation *, sibling, siblings)
		vec_foreach (const struct model_operation *, wildcard, &path->operations)
			if (wildcard->method == sibling->method)
				wildcard_check(
					&(struct guard_pair){ m, m, sibling, wildcard, NULL });
}

void guards_check_wildcards(struct model *m)
{
	struct arena *a = m->reader.a;
	/* The wildcard paths, keyed by their sibling's template without parameter names, such as
	 * "/files/{}". */
	struct map wildcards = { 0 };

	vec_foreach (struct model_path *, p, &m->paths)
		if (str_ends(p->template, "/*")) {
			const char *shape = contract_template_shape(a, p->template);

			map_set(a, &wildcards,
				span_of(arena_printf(a, "%.*s{}", (int)strlen(shape) - 1, shape)),
				p);
		}
	if (wildcards.n == 0 || m->reader.diagnostics->errors > 0)
		return;
	vec_foreach (const struct model_path *, p, &m->paths) {
		const struct model_path *wildcard =
			map_get(&wildcards, span_of(contract_template_shape(a, p->template)));

		if (wildcard && !wildcard->is_route && !p->is_route) {
			siblings_compare(m, &p->operations, wildcard);
			siblings_compare(m, &p->hidden_operations, wildcard);
		}
	}
}
