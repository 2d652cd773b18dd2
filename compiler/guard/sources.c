#include "compiler/guard/sources.h"

#include "compiler/guard/security_order.h"
#include "compiler/guard/table.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/security.h"
#include "gateway/core/http/source_ranges.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* How many operations the stronger source has, compared with the weaker one. */
enum reach {
	REACH_NARROWER, /* its value is deliberate */
	REACH_EQUAL,	/* its value is deliberate for the members that it names */
	REACH_WIDER,	/* its author may not have thought of the weaker source */
};

/* The source `strong` has replaced the whole value at `weak`. */
struct replacement {
	struct model *m;
	const struct model_operation *op; /* NULL at the root */
	const struct setting_row *row;
	struct place weak;
	const struct setting_origin *strong;
	enum reach reach;
	bool is_declared; /* `weak` is in an operation of the document */
};

/* ---- values ---- */

/* Returns whether a list has the entry. A single value counts as a list of one. */
static bool list_has(const struct json *list, const struct json *entry)
{
	json_foreach (v, list)
		if (json_equal(v, entry))
			return true;
	return json_equal(list, entry);
}

/* Returns an entry of the list `needed` that the list `present` lacks, or NULL. */
static const struct json *entry_find_lacking(const struct json *needed, const struct json *present)
{
	if (!json_is_array(needed))
		return needed && !list_has(present, needed) ? needed : NULL;
	json_foreach (v, needed)
		if (!list_has(present, v))
			return v;
	return NULL;
}

bool guards_are_in_false(const struct json *value)
{
	return json_is_bool(value) && !json_is_true(value);
}

bool guards_are_in_value(const struct json *value)
{
	return setting_has_entries(value) && !json_is_null(value) && !guards_are_in_false(value);
}

/* An entry of OpenAPI's `security` names a scheme even if it lists no scopes. */
bool guards_are_in_security(const struct json *value)
{
	json_foreach (entry, value)
		if (json_first(entry))
			return true;
	return guards_are_in_value(value);
}

/* Returns the first header that the rules for requests remove or set from a claim, or NULL. */
static const char *trusted_header_find(const struct json *request)
{
	const struct json *from_claim = json_first(json_get(request, "fromClaims"));

	return from_claim ? json_key(from_claim)
			  : json_str(json_first(json_get(request, "remove")));
}

bool guards_are_in_headers(const struct json *value)
{
	return trusted_header_find(json_get(value, "request")) != NULL;
}

static bool list_admits_all(const struct json *allow)
{
	return json_has_str(allow, "0.0.0.0/0");
}

bool guards_are_in_ranges(const struct json *value)
{
	return json_first(json_get(value, "deny")) ||
	       (guards_are_in_value(value) && !list_admits_all(json_get(value, "allow")));
}

/* ---- reports ---- */

/* An author may be unable to edit the document, and then needs another way to lift its guard. */
static const char *other_lifting_describe(const struct replacement *r)
{
	struct arena *a = r->m->reader.a;

	if (!r->op)
		return ", or with an overlay";
	if (!r->is_declared)
		return "";
	return arena_printf(
		a, ", or put a rule with %s before that one", guard_lifting_line(a, r->row->field));
}

/* Reports that the guard `name` is lost, which is written at `lost`. */
static void guard_report(const struct replacement *r, struct place lost, const char *name)
{
	struct reader *reader = &r->m->reader;
	struct arena *a = reader->a;
	const char *by = place_settle(reader, r->strong->place).path;

	if (r->reach == REACH_NARROWER) {
		reader_note(reader, lost,
			arena_printf(a,
				"\"%.100s\" does not apply where %s replaces the whole value; repeat it there unless that is intended",
				name, by));
		return;
	}
	reader_refuse_edit(reader, "GuardDropped", lost,
		r->op ? "the gateway refuses the calls that it is meant for"
		      : "the gateway refuses all calls",
		"\"%.100s\" would not apply, because %s replaces the whole value; to keep it, repeat it %s; to lift it, remove it here%s",
		name, by, r->reach == REACH_WIDER ? "there or in a later, narrower rule" : "there",
		other_lifting_describe(r));
	if (r->op)
		operation_refuse(r->m, r->op);
	else
		model_refuse_all(r->m);
}

static void setting_warn(const struct replacement *r, struct place lost, const char *name)
{
	reader_warn(&r->m->reader, "SettingDropped", lost,
		"\"%.100s\" does not apply, because %s replaces the whole value; repeat it there, or remove it here",
		name, place_settle(&r->m->reader, r->strong->place).path);
}

/* ---- single settings ---- */

void guards_check_claims(const struct replacement *r)
{
	json_foreach (claim, r->weak.at) {
		const struct json *values = json_get(r->strong->value, json_key(claim));

		if (json_key(claim) &&
			(!values || (r->reach == REACH_WIDER && entry_find_lacking(values, claim))))
			guard_report(
				r, place_member(&r->m->reader, r->weak, claim), json_key(claim));
	}
}

void guards_check_headers(const struct replacement *r)
{
	struct arena *a = r->m->reader.a;

	json_foreach (member, r->weak.at) {
		const struct place p = place_member(&r->m->reader, r->weak, member);
		const struct vec kept =
			policy_header_names(a, json_get(r->strong->value, json_key(member)));
		const struct json *lost = policy_headers_without(a, member, &kept);
		const struct vec names = policy_header_names(a, lost);

		if (str_eq(json_key(member), "request") && trusted_header_find(lost))
			guard_report(r, p, trusted_header_find(lost));
		else if (names.n > 0)
			setting_warn(r, p, names.at[0]);
	}
}

void guards_check_limits(const struct replacement *r)
{
	const char *lost = json_str(entry_find_lacking(r->weak.at, r->strong->value));

	if (lost && (r->reach == REACH_WIDER || !r->op))
		setting_warn(r, r->weak, lost);
}

/* Returns the ranges of a value, which may have been replaced before anything has validated it. An
 * invalid value admits all addresses. */
static const struct source_ranges *ranges_parse(struct model *m, const struct json *value)
{
	struct arena *a = m->reader.a;
	const uintptr_t key[] = { (uintptr_t)value, (uintptr_t)ranges_parse };
	struct source_ranges *ranges = map_get(&m->shared_values, MAP_KEY(key));
	struct err ignored;

	if (ranges)
		return ranges;
	const struct vec allow = json_texts(a, json_get(value, "allow"));
	const struct vec deny = json_texts(a, json_get(value, "deny"));

	ranges = arena_alloc(a, sizeof(*ranges));
	ranges->allow.texts =
		(struct contract_words){ (const char **)(uintptr_t)allow.at, allow.n };
	ranges->deny.texts = (struct contract_words){ (const char **)(uintptr_t)deny.at, deny.n };
	if (!source_ranges_index(a, ranges, &ignored))
		*ranges = (struct source_ranges){ 0 };
	map_set(a, &m->shared_values, MAP_KEY(key), ranges);
	return ranges;
}

void guards_check_ranges(const struct replacement *r)
{
	const struct place allow = place_get(&r->m->reader, r->weak, "allow");
	const struct place deny = place_get(&r->m->reader, r->weak, "deny");
	const struct json *new_allow = json_get(r->strong->value, "allow");
	const struct json *new_deny = json_get(r->strong->value, "deny");
	const struct source_ranges *strong = ranges_parse(r->m, r->strong->value);
	const struct source_ranges *weak = ranges_parse(r->m, r->weak.at);

	if (allow.at && (r->reach == REACH_WIDER || !new_allow) && !list_admits_all(new_allow) &&
		!source_ranges_contain(&(struct source_ranges){ .allow = weak->allow }, strong))
		guard_report(r, allow, "allow");
	/* An empty deny list drops the denied ranges on purpose. */
	if ((!new_deny || json_first(new_deny)) &&
		!source_ranges_contain(&(struct source_ranges){ .deny = weak->deny }, strong))
		guard_report(r, deny, span_of(json_str(entry_find_lacking(deny.at, new_deny))).at);
}

void guards_check_scopes(const struct replacement *r)
{
	if (r->reach != REACH_WIDER)
		return;
	/* The document's scopes are still in op->scopes. */
	const char *lost = r->weak.at == guards_find_declared_scopes(&r->m->reader, r->op).at
				   ? security_scope_lacking(r->op, r->op->required_scopes)
				   : json_str(entry_find_lacking(r->weak.at, r->strong->value));

	if (lost)
		guard_report(r, r->weak, lost);
}

struct place guards_find_declared_scopes(struct reader *r, const struct model_operation *op)
{
	struct place p =
		place_get(r, op->place, json_get(op->place.at, "x-scope") ? "x-scope" : "security");

	if (p.at && str_eq(p.key, "security") && op->declared_security->scopes.n == 0)
		p.at = NULL;
	return p;
}

bool guards_are_declared(
	struct reader *r, const struct model_operation *op, const struct setting_row *row)
{
	return row->find_declared_guards && row->find_declared_guards(r, op).at;
}

/* ---- all settings ---- */

/* Orders the sources of an operation by how many operations they apply to. It counts the matches,
 * because a gateway gets every `match` as a list of routes. A prefix also has future operations. */
static size_t rule_width(const struct model_rule *rule, const struct model_operation *op)
{
	if (rule && rule->is_for_all)
		return SIZE_MAX;
	const size_t n = rule && rule->operations.n > 1 + op->twins.n ? rule->operations.n : 1;

	return 2 * n + (rule && rule->prefix);
}

/* `rule` is that of the weaker source, or NULL for a part of the document. */
static void replacement_check(
	struct replacement r, struct place weak, const struct model_rule *rule)
{
	const size_t strong_width = r.op ? rule_width(r.strong->rule, r.op) : 0;
	const size_t weak_width = r.op ? rule_width(rule, r.op) : 0;

	r.weak = weak;
	r.is_declared = !rule;
	r.reach = REACH_EQUAL;
	if (strong_width != weak_width)
		r.reach = strong_width < weak_width ? REACH_NARROWER : REACH_WIDER;
	r.row->check_replacement(&r);
}

bool guards_are_lifted_by(const struct json *value)
{
	return !json_first(value) ||
	       (list_admits_all(json_get(value, "allow")) && !guards_are_in_ranges(value));
}

/* Compares the strongest source of a setting with each weaker one. */
static void setting_check(
	struct model *m, const struct model_operation *op, const struct setting_row *row)
{
	const struct vec origins = setting_origins(m, op, row);

	if (origins.n == 0)
		return;
	const struct replacement r = { m, op, row, .strong = origins.at[0] };

	vec_foreach (const struct setting_origin *, origin, &origins) {
		if (guards_are_lifted_by(origin->place.at))
			return;
		if (origin != r.strong && !origin->value)
			replacement_check(r, origin->place, origin->rule);
	}
	/* An operation's own extension has already replaced the declared guards. */
	if (op && !json_get(op->place.at, row->name) && guards_are_declared(&m->reader, op, row))
		replacement_check(r, row->find_declared_guards(&m->reader, op), NULL);
}

/* Checks each setting with guards, for an operation or, if op is NULL, for the document's root. */
static void level_check(struct model *m, const struct model_operation *op)
{
	const enum extension_level level = op ? EXTENSION_AT_OPERATION : EXTENSION_AT_ROOT;

	for (const struct setting_row *row = m->settings; row < m->settings + m->n_settings;
		row++) {
		if (!row->check_replacement || !(row->levels & (1U << level)))
			continue;
		/* A rule that adds entries by name drops no others. */
		if (op && row->merge == MERGE_BY_NAME)
			continue;
		if (!(row->levels & SETTING_NEEDS_CREDENTIALS) || security_is_required(m, op))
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
