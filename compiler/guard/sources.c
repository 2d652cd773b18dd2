#include "compiler/guard/sources.h"

#include "compiler/guard/advice.h"
#include "compiler/guard/rules.h"
#include "compiler/guard/security_order.h"
#include "compiler/openapi/template.h"
#include "compiler/setting/merge.h"
#include "compiler/setting/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Which operations the stronger of two sources has, compared with the weaker one. */
enum reach {
	REACH_NARROWER,
	REACH_EQUAL,
	/* From here on, its author may not have thought of the weaker source. */
	REACH_WIDER,
	REACH_OVERLAPPING,
};

/* The sources of one guard's setting, for an operation or the root. */
struct sources {
	struct model *m;
	const struct model_operation *op; /* NULL at the root */
	const struct guard *guard;
	const struct setting_row *row;
	struct vec origins; /* struct setting_origin *, the strongest first */
};

/* ---- reach ---- */

/* Orders the sources of an operation by how many operations they apply to. It counts the matches,
 * because a gateway gets every `match` as a list of routes. A prefix also has future operations.
 * `rule` is NULL for a part of the document. */
static size_t rule_width(const struct model_rule *rule, const struct model_operation *op)
{
	if (!rule)
		return 2;
	if (rule->is_for_all || rule == op->inherited)
		return SIZE_MAX;
	return 2 * (rule_is_for_one(op, rule) ? 1 : rule->operations.n) + (rule->prefix != NULL);
}

static enum reach reach_by_width(
	const struct sources *s, const struct model_rule *strong, const struct model_rule *weak)
{
	if (!s->op || rule_width(strong, s->op) == rule_width(weak, s->op))
		return REACH_EQUAL;
	return rule_width(strong, s->op) < rule_width(weak, s->op) ? REACH_NARROWER : REACH_WIDER;
}

/* Returns whether `outer` matches every operation of `inner`. The result is stored, because each of
 * these operations asks for it. */
static bool rule_is_within(
	struct model *m, const struct model_rule *inner, const struct model_rule *outer)
{
	const uintptr_t key[] = { (uintptr_t)inner, (uintptr_t)outer };
	bool *is_within = map_get(&m->shared_values, MAP_KEY(key));

	if (is_within)
		return *is_within;
	is_within = arena_alloc(m->reader.a, sizeof(*is_within));
	*is_within = true;
	vec_foreach (const struct model_operation *, op, &inner->operations)
		*is_within &= operation_has_rule(op, outer);
	map_set(m->reader.a, &m->shared_values, MAP_KEY(key), is_within);
	return *is_within;
}

static enum reach reach_of_prefixes(const char *strong, const char *weak)
{
	if (template_covers(weak, strong))
		return template_covers(strong, weak) ? REACH_EQUAL : REACH_NARROWER;
	return template_covers(strong, weak) ? REACH_WIDER : REACH_OVERLAPPING;
}

static enum reach reach_of(
	const struct sources *s, const struct model_rule *strong, const struct model_rule *weak)
{
	const enum reach reach = reach_by_width(s, strong, weak);

	if (!s->op || !strong || !weak || rule_width(weak, s->op) == SIZE_MAX ||
		rule_width(strong, s->op) == SIZE_MAX)
		return reach;
	if (strong->prefix && weak->prefix)
		return reach_of_prefixes(strong->prefix, weak->prefix);
	if (reach < REACH_WIDER &&
		(rule_is_for_one(s->op, strong) || rule_is_within(s->m, strong, weak)))
		return reach;
	return !weak->prefix && rule_is_within(s->m, weak, strong) ? REACH_WIDER
								   : REACH_OVERLAPPING;
}

/* ---- reports ---- */

static const char *origin_path(const struct sources *s, const struct setting_origin *o)
{
	return place_settle(&s->m->reader, o->place).path;
}

static void loss_refuse(const struct sources *s, struct place lost, const char *name,
	const struct setting_origin *strong, const char *remedy)
{
	reader_refuse_edit(&s->m->reader, "GuardDropped", lost,
		s->op ? "the gateway refuses the calls that it is meant for"
		      : "the gateway refuses all calls",
		"\"%.100s\" would not apply, because %s replaces it; %s", name,
		origin_path(s, strong), remedy);
	if (s->op)
		operation_refuse(s->m, s->op);
	else
		model_refuse_all(s->m);
}

static void loss_warn(const struct sources *s, struct place lost, const char *name)
{
	reader_warn(&s->m->reader, "SettingDropped", lost,
		"\"%.100s\" does not apply, because %s replaces the whole value; repeat it there, or remove it here",
		name, origin_path(s, s->origins.at[0]));
}

/* Names both values, and advises neither, because only the author knows which is the stricter. */
static const char *conflict_describe(const struct sources *s, const struct setting_origin *weak,
	const struct setting_origin *strong)
{
	struct arena *a = s->m->reader.a;

	return arena_printf(a,
		"%s is %.*s, but %s is %.*s; decide between them with a last rule that has match: \"%s %.200s\"",
		origin_path(s, weak), GUARD_MAX_SHOWN_BYTES, json_text(a, weak->place.at),
		origin_path(s, strong), GUARD_MAX_SHOWN_BYTES, json_text(a, strong->place.at),
		operation_method(s->op), s->op->template);
}

/* Says how a source that is not wider lifts the entry. */
static const char *lifting_describe(const struct sources *s, const struct setting_origin *strong)
{
	const struct entry_kind *kind = s->guard->entries;
	struct arena *a = s->m->reader.a;
	const char *line = guard_lifting_line(a, s->row->field);

	if (kind->lifted_part)
		return arena_printf(a, "write %s: %s", s->row->field,
			entry_lifting_text(a, kind, strong->place.at));
	if (!s->op)
		return "remove it here, or with an overlay";
	if (strong->rule->is_route)
		return arena_printf(a, "write %s, and restate the other entries in a rule", line);
	return arena_printf(a, "put a rule with the same match and %s before that one", line);
}

/* Returns the merged value of source i and of the weaker ones whose entries it must keep. */
static const struct json *needed_merge(const struct sources *s, size_t i)
{
	const struct json *needed = NULL;

	for (size_t k = i; k < s->origins.n; k++) {
		const struct setting_origin *o = s->origins.at[k];

		needed = policy_merge(s->m->reader.a, s->row, o->place.at, needed);
		if (setting_lifts_entries(s->row, o->place.at))
			break;
	}
	return needed;
}

static const char *entry_remedy(
	const struct sources *s, size_t i, const struct setting_origin *strong)
{
	struct arena *a = s->m->reader.a;
	const struct setting_origin *weak = s->origins.at[i];
	const struct json *needed = needed_merge(s, i);

	if (reach_of(s, strong->rule, weak->rule) < REACH_WIDER)
		return arena_printf(a, "to keep it, write %s there; to lift it, %s",
			advice_keeping_line(
				a, s->guard, policy_merge(a, s->row, needed, strong->place.at)),
			lifting_describe(s, strong));
	const struct json *both = policy_merge(a, s->row, strong->place.at, needed);
	const struct entry_kind *kind = s->guard->entries;

	return arena_printf(a,
		"to keep it, repeat it there, or add a last rule with match: \"%s %.200s\" and %s; "
		"to lift it, remove it here, or write %s in that rule",
		operation_method(s->op), s->op->template, advice_keeping_line(a, s->guard, both),
		kind->lifted_part ? arena_printf(a, "%s: %s", s->row->field,
					    entry_lifting_text(a, kind, both))
				  : guard_lifting_line(a, s->row->field));
}

/* ---- entries ---- */

/* Returns whether a stronger source changes or lifts the entry of `weak`, and may do so. */
static bool entry_is_decided(const struct sources *s, const struct guard_entry *entry,
	const struct setting_origin *weak, const struct setting_origin *strong)
{
	struct arena *a = s->m->reader.a;
	const enum reach reach = reach_of(s, strong->rule, weak->rule);
	const bool is_stated =
		strong->rule ? rule_decides_entry(a, s->op, strong->rule, s->guard, entry->name)
			     : value_decides_entry(a, entry->kind, strong->place.at, entry->name);

	/* The calls of an operation with a fixed response reach no backend. */
	return (reach < REACH_WIDER && is_stated) ||
	       (reach == REACH_NARROWER && s->op && s->op->contract.fixed_response);
}

/* Returns the source that drops an entry of source i by accident, or NULL if there is none. A still
 * stronger source may restore the entry, or decide about it. */
static const struct setting_origin *dropper_find(
	const struct sources *s, size_t i, const struct guard_entry *entry)
{
	const struct setting_origin *weak = s->origins.at[i], *dropper = NULL;
	const bool is_by_name = s->op && s->row->merge == MERGE_BY_NAME;

	if (weak->value && entry->kind->is_kept(s->m, entry, weak->value))
		return NULL;
	for (size_t k = 0; k < i; k++) {
		const struct setting_origin *strong = s->origins.at[k];
		const bool keeps = entry->kind->is_kept(s->m, entry, strong->place.at);

		if ((keeps && strong->value && entry->kind->is_kept(s->m, entry, strong->value)) ||
			(!keeps && entry_is_decided(s, entry, weak, strong)))
			return NULL;
		if (!keeps && (!is_by_name || entry->kind->is_named(s->m->reader.a,
						      strong->place.at, entry->name)))
			dropper = strong;
	}
	return dropper;
}

/* Returns whether `other` has its own value for an entry of `value`, and does not keep that entry.
 * It looks at all guards of the setting, because an advised line has them all. */
static bool value_changes_entry(
	const struct sources *s, const struct json *value, const struct json *other)
{
	struct arena *a = s->m->reader.a;
	const struct guard *g;

	for (size_t i = 0; (g = guard_at(i)); i++) {
		const struct entry_kind *kind = g->entries;

		if (!kind || kind->adds_up || !str_eq(g->field, s->row->field))
			continue;
		const struct vec names = kind->list(a, kind, value);

		vec_foreach (const char *, name, &names)
			if (kind->is_named(a, other, name) &&
				!kind->is_kept(
					s->m, &(struct guard_entry){ kind, value, name }, other))
				return true;
	}
	return false;
}

/* Describes two sources that differ in an entry which the stronger one may not change. Returns NULL
 * if there are none. */
static const char *conflict_find(const struct sources *s)
{
	vec_foreach (const struct setting_origin *, weak, &s->origins)
		for (size_t k = 0; k < weak_i; k++) {
			const struct setting_origin *strong = s->origins.at[k];

			if (reach_of(s, strong->rule, weak->rule) >= REACH_WIDER &&
				(value_changes_entry(s, weak->place.at, strong->place.at) ||
					value_changes_entry(s, strong->place.at, weak->place.at)))
				return conflict_describe(s, weak, strong);
		}
	return NULL;
}

static void entries_check(const struct sources *s)
{
	const struct entry_kind *kind = s->guard->entries;
	struct reader *r = &s->m->reader;
	const char *conflict = NULL;
	bool has_loss = false;

	for (size_t i = 1; i < s->origins.n; i++) {
		const struct setting_origin *weak = s->origins.at[i];
		const struct vec names = kind->list(r->a, kind, weak->place.at);

		vec_foreach (const char *, name, &names) {
			const struct setting_origin *dropper = dropper_find(
				s, i, &(struct guard_entry){ kind, weak->place.at, name });
			const char *key = s->guard->member ? s->guard->member : name;

			if (!dropper)
				continue;
			if (!has_loss)
				conflict = conflict_find(s);
			has_loss = true;
			loss_refuse(s, place_get(r, weak->place, key), name, dropper,
				conflict ? conflict : entry_remedy(s, i, dropper));
		}
	}
}

/* ---- scopes, `hidden` and `respond`, which a narrower source replaces as a whole ---- */

/* Returns where the operation declares scopes outside their extension. The result has no value if
 * it declares none. */
static struct place declared_scopes_find(struct reader *r, const struct model_operation *op)
{
	struct place p =
		place_get(r, op->place, json_get(op->place.at, "x-scope") ? "x-scope" : "security");

	if (p.at && str_eq(p.key, "security") && op->declared_security->scopes.n == 0)
		p.at = NULL;
	return p;
}

bool value_lifts_declared_scopes(struct model *m, const struct model_operation *op,
	const struct setting_row *row, const struct json *value)
{
	return str_eq(row->field, "scopes") && !json_first(value) &&
	       declared_scopes_find(&m->reader, op).at;
}

/* Returns whether one of the n strongest sources may replace the value of `weak`, which is NULL for
 * a part of the document. A wider source may do so only with an empty list. */
static bool value_is_decided(const struct sources *s, size_t n, const struct model_rule *weak)
{
	for (size_t k = 0; k < n; k++) {
		const struct setting_origin *strong = s->origins.at[k];
		const enum reach reach = reach_of(s, strong->rule, weak);
		const struct json *value = strong->place.at;

		if (reach < REACH_WIDER ||
			(reach == REACH_WIDER && json_is_array(value) && !json_first(value)))
			return true;
	}
	return false;
}

#define SCOPE_REMEDY                                                                               \
	"to keep it, repeat it there or in a later, narrower rule; to lift it, remove it here"

static void scopes_check(const struct sources *s)
{
	const struct setting_origin *strong = s->origins.at[0];
	const struct model_operation *op = s->op;

	vec_foreach (const struct setting_origin *, weak, &s->origins) {
		const char *lost = json_str(list_find_lacking(weak->place.at, strong->value));

		if (!lost || weak->value || value_is_decided(s, weak_i, weak->rule))
			continue;
		loss_refuse(s, weak->place, lost, strong,
			reach_of(s, strong->rule, weak->rule) == REACH_OVERLAPPING
				? conflict_describe(s, weak, strong)
				: SCOPE_REMEDY);
	}
	/* An operation's own extension has already replaced the declared scopes. */
	if (json_get(op->place.at, s->row->name))
		return;
	const struct place declared = declared_scopes_find(&s->m->reader, op);
	const char *lost = declared.at ? security_scope_lacking(op, op->required_scopes) : NULL;

	/* An author may be unable to edit the document, and then needs a rule to lift its scope. */
	if (lost && !value_is_decided(s, s->origins.n, NULL))
		loss_refuse(s, declared, lost, strong,
			SCOPE_REMEDY ", or put a rule with scopes: [] before that one");
}

/* Checks `hidden` or `respond` against an overlapping rule. lint/rule_effects.c refuses a wider
 * rule, as it does for every guard without parts. */
static void closure_check(const struct sources *s)
{
	const struct setting_origin *strong = s->origins.at[0];

	vec_foreach (const struct setting_origin *, weak, &s->origins)
		if (s->guard->restricts(weak->place.at) &&
			!json_equal(weak->place.at, strong->place.at) &&
			reach_of(s, strong->rule, weak->rule) == REACH_OVERLAPPING &&
			!value_is_decided(s, weak_i, weak->rule))
			loss_refuse(s, weak->place, s->row->field, strong,
				conflict_describe(s, weak, strong));
}

/* ---- limits and other headers, whose loss gets a warning ---- */

static void headers_compare(const struct sources *s, const struct setting_origin *weak)
{
	const struct setting_origin *strong = s->origins.at[0];
	struct reader *r = &s->m->reader;

	json_foreach (direction, weak->place.at) {
		const struct json *own = json_get(strong->value, json_key(direction));
		const struct vec kept = policy_header_names(r->a, own);
		const struct vec lost =
			policy_header_names(r->a, policy_headers_without(r->a, direction, &kept));

		if (lost.n > 0 && (!own || kept.n > 0) &&
			!reader_has_reported_at(r, "GuardDropped", json_key(direction)))
			loss_warn(s, place_member(r, weak->place, direction), lost.at[0]);
	}
}

static void limits_compare(const struct sources *s, const struct setting_origin *weak)
{
	const struct setting_origin *strong = s->origins.at[0];
	const char *lost = json_str(list_find_lacking(weak->place.at, strong->value));

	if (lost && (!s->op || reach_of(s, strong->rule, weak->rule) >= REACH_WIDER))
		loss_warn(s, weak->place, lost);
}

/* Compares the strongest source with each weaker one, up to the first empty value. */
static void values_check(const struct sources *s)
{
	vec_foreach (const struct setting_origin *, o, &s->origins) {
		if (!json_first(o->place.at))
			return;
		if (o_i == 0 || o->value)
			continue;
		if (!(s->guard->flags & GUARD_OF_HEADER))
			limits_compare(s, o);
		else if (!s->op) /* a rule that adds headers by name drops no others */
			headers_compare(s, o);
	}
}

/* ---- all guards ---- */

static bool guard_has_sources(const struct guard *g)
{
	return g->entries ||
	       g->flags & (GUARD_IS_SCOPE | GUARD_CLOSES | GUARD_OF_RATE | GUARD_OF_HEADER);
}

static void level_check(struct sources s, const struct model_operation *op)
{
	const enum extension_level level = op ? EXTENSION_AT_OPERATION : EXTENSION_AT_ROOT;

	if (!(s.row->levels & 1U << level) || (op && (op->rules.n == 0 || op->is_hidden)))
		return;
	s.op = op;
	s.origins = setting_origins(s.m, op, s.row);
	if (s.origins.n == 0 ||
		(s.row->levels & SETTING_NEEDS_CREDENTIALS && !security_is_required(s.m, op)))
		return;
	if (s.guard->entries)
		entries_check(&s);
	else if (s.guard->flags & GUARD_IS_SCOPE)
		scopes_check(&s);
	else if (s.guard->flags & GUARD_CLOSES)
		closure_check(&s);
	else
		values_check(&s);
}

/* Checks one operation or, if `only` is NULL, the whole model. */
static void guards_check(struct model *m, const struct model_operation *only)
{
	const struct guard *g;

	if (m->reader.diagnostics->errors > 0)
		return;
	for (size_t i = 0; (g = guard_at(i)); i++) {
		if (!guard_has_sources(g))
			continue;
		const struct sources s = { m, .guard = g,
			.row = setting_row_of_field(m, g->field) };

		level_check(s, only);
		for (size_t k = 0; !only && k < m->paths.n; k++) {
			const struct model_path *p = m->paths.at[k];

			vec_foreach (const struct model_operation *, op, &p->operations)
				level_check(s, op);
		}
	}
}

void sources_check(struct model *m)
{
	guards_check(m, NULL);
}

void sources_check_operation(struct model *m, const struct model_operation *op)
{
	guards_check(m, op);
}
