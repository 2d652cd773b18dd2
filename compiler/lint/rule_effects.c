/* A "use" is one setting of one rule at one operation. Each model has its own copy of the API's
 * rules, in the same order. The settings of a route count as a rule. */
#include "compiler/lint/rule_effects.h"

#include "compiler/guard/rules.h"
#include "compiler/guard/sources.h"
#include "compiler/guard/table.h"
#include "compiler/lint/obstacle.h"
#include "compiler/openapi/template.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* The sources of one setting at one operation. */
struct sources {
	struct vec origins;	   /* struct setting_origin *, the strongest first */
	const struct json *merged; /* their result */
};

/* The check of one row of the table of settings. */
struct row_check {
	struct arena *a; /* freed after the row, because many rules can match many operations */
	const struct vec *models;
	const struct setting_row *row;
	struct map sources; /* struct sources *, by operation */
};

/* What has become of a value, or of a member of it, at one operation. */
struct outcome {
	const struct json *remainder;	 /* the part that no stronger source replaces, or NULL */
	const struct json *merged;	 /* the value that applies there, or NULL */
	const struct model_rule *winner; /* the rule that replaces the value there, or NULL */
};

/* What has become of a rule's setting at all of its operations. */
struct fate {
	struct vec outcomes;  /* struct outcome *, for each operation without an obstacle */
	const char *obstacle; /* the first one, or NULL */
	const struct model_rule *winner; /* a rule that replaces the value, or NULL */
};

static const struct sources *sources_get(
	struct row_check *c, struct model *m, const struct model_operation *op)
{
	const uintptr_t key = (uintptr_t)op;
	struct sources *s = map_get(&c->sources, MAP_KEY(key));

	if (s)
		return s;
	struct model scratch = *m;

	scratch.reader.a = c->a;
	s = arena_alloc(c->a, sizeof(*s));
	s->origins = setting_origins(&scratch, op, c->row);
	s->merged = setting_own_value(&scratch, op, c->row);
	map_set(c->a, &c->sources, MAP_KEY(key), s);
	return s;
}

/* ---- the comparison ---- */

static bool value_is_empty(const struct json *v)
{
	return (json_is_object(v) || json_is_array(v)) && !json_first(v);
}

/* Returns whether the value that applies has all that the rule's value has. */
static bool value_is_kept(const struct json *v, const struct json *merged)
{
	if (!json_is_object(v) || value_is_empty(v))
		return merged && json_equal(v, merged);
	json_foreach (member, v)
		if (!value_is_kept(member, json_get(merged, json_key(member))))
			return false;
	return true;
}

static bool value_is_replaced(const struct json *v, const struct vec *outcomes)
{
	vec_foreach (const struct outcome *, o, outcomes)
		if (o->remainder || value_is_kept(v, o->merged))
			return false;
	return true;
}

static void outcome_add(struct arena *a, struct vec *to, struct outcome outcome)
{
	struct outcome *copy = arena_alloc(a, sizeof(*copy));

	*copy = outcome;
	vec_add(a, to, copy);
}

/* Returns the counterpart in `whole` of a map's member or of a list's entry, or NULL. */
static const struct json *part_get(const struct json *whole, const struct json *part)
{
	if (json_key(part))
		return json_get(whole, json_key(part));
	json_foreach (entry, whole)
		if (json_equal(entry, part))
			return entry;
	return NULL;
}

/* Returns the place of the value at p if it is replaced in all outcomes, or else that of its first
 * such part. The result has no value if there is none. */
static struct place replaced_part_find(struct reader *r, struct place p, const struct vec *outcomes)
{
	size_t i = 0;

	if (value_is_replaced(p.at, outcomes))
		return p;
	json_foreach (part, p.at) {
		const struct place at =
			json_key(part) ? place_member(r, p, part) : place_element(r, p, i++, part);
		struct vec inner = { 0 };

		if (!setting_has_entries(part))
			continue;
		vec_foreach (const struct outcome *, o, outcomes)
			outcome_add(r->a, &inner,
				(struct outcome){ part_get(o->remainder, part),
					part_get(o->merged, part), o->winner });
		const struct place replaced = replaced_part_find(r, at, &inner);

		if (replaced.at)
			return replaced;
	}
	return (struct place){ 0 };
}

/* ---- one setting of one rule ---- */

/* Returns the strongest rule above `own` that sets a member of its value. If there is none, the
 * strongest rule has replaced the value as a whole. */
static const struct model_rule *winner_find(
	const struct sources *s, const struct setting_origin *own)
{
	const struct setting_origin *strongest = s->origins.at[0];

	vec_foreach (const struct setting_origin *, o, &s->origins) {
		if (o == own)
			break;
		json_foreach (member, own->place.at)
			if (json_key(member) && json_get(o->place.at, json_key(member)))
				return o->rule;
	}
	return strongest->rule;
}

/* Adds what becomes of the rule's value at one operation. Returns false if all of it has an effect
 * there, so that no other operation needs a look. */
static bool fate_add(struct row_check *c, struct rule_use use, struct fate *fate)
{
	const struct sources *s = sources_get(c, use.m, use.op);
	const struct setting_origin *own = NULL;

	vec_foreach (const struct setting_origin *, o, &s->origins) {
		use.replaces_value |= own && !value_is_empty(o->place.at);
		own = o->rule == use.rule ? o : own;
	}
	if (use.rule->is_route && operation_is_in_maintenance(use.op))
		return false;
	if (!own) {
		fate->obstacle =
			"the routes decide about their credentials themselves; remove the setting, or theirs";
		return true;
	}
	/* An empty value is the way to drop a guard on purpose, even before a later rule. */
	if (setting_lists_guards(c->row) && c->row->merge != MERGE_BY_NAME &&
		value_is_empty(use.value) && use.replaces_value)
		return false;
	const struct json *remainder = own->value;
	const char *obstacle = remainder ? obstacle_find(&use) : NULL;

	if (obstacle) {
		fate->obstacle = fate->obstacle ? fate->obstacle : obstacle;
		return true;
	}
	/* A later rule restates the entries that are not meant to be lifted. */
	if (remainder == use.value || setting_lifts_entries(c->row, use.value))
		return false;
	outcome_add(c->a, &fate->outcomes,
		(struct outcome){ remainder, s->merged, winner_find(s, own) });
	fate->winner = fate->winner ? fate->winner : winner_find(s, own);
	return true;
}

/* Returns whether `wide` is as wide as `rule`, and so will match its future operations, too. A
 * resolved match has no tag, so a tag is known only by its present operations. */
static bool rule_covers(const struct model_rule *wide, const struct model_rule *rule)
{
	size_t n_common = 0;

	if (wide->is_for_all || rule->is_for_all)
		return wide->is_for_all;
	if (rule->prefix)
		return wide->prefix && template_covers(wide->prefix, rule->prefix);
	/* Both lists are in the same order. */
	vec_foreach (const struct model_operation *, op, &wide->operations)
		if (n_common < rule->operations.n && op == rule->operations.at[n_common])
			n_common++;
	return n_common == rule->operations.n;
}

/* Adds what becomes of the rule's value at an operation of a later release, which the narrower
 * rules do not match. A default exists for such operations. */
static void fate_add_future(
	struct row_check *c, struct model *m, const struct model_rule *rule, struct fate *fate)
{
	const struct model_operation *present = rule->operations.at[0];
	struct model_operation *future = arena_alloc(c->a, sizeof(*future));

	vec_foreach (struct model_rule *, other, &present->rules)
		if (!other->is_route && rule_covers(other, rule))
			vec_add(c->a, &future->rules, other);
	future->place = present->place;
	const struct sources *s = sources_get(c, m, future);

	vec_foreach (const struct setting_origin *, o, &s->origins)
		if (o->rule == rule) {
			outcome_add(c->a, &fate->outcomes,
				(struct outcome){ o->value, .merged = s->merged });
			fate->winner = winner_find(s, o);
		}
}

static void replacement_warn(struct reader *r, const struct model_rule *rule, struct place p,
	const struct model_rule *winner)
{
	if (winner->is_route)
		reader_warn(r, "InvalidRule", p,
			"has no effect, because the own fields of routes such as %s beat a rule for \"*\"; remove the setting, or theirs",
			winner->place.path);
	else if (rule->is_route)
		reader_warn(r, "InvalidRule", p,
			"has no effect, because the rule %s replaces it; remove one of the two settings",
			winner->place.path);
	else if (winner->is_for_all)
		reader_warn(r, "InvalidRule", p,
			"is replaced by a later rule for \"*\"; move that rule to the top");
	else
		reader_warn(r, "InvalidRule", p,
			"has no effect, because later rules such as %s replace it for every operation that it matches; "
			"move this rule below them, or remove the setting",
			winner->place.path);
}

/* Returns rule i. The routes continue the list of rules. */
static const struct model_rule *rule_at(const struct model *m, size_t i)
{
	return i < m->rules.n ? m->rules.at[i]
			      : &((const struct model_route *)m->routes.at[i - m->rules.n])->rule;
}

static bool rule_is_wider(const struct model_rule *x, const struct model_rule *y)
{
	return rule_covers(x, y) && !rule_covers(y, x);
}

/* Returns a wider rule that replaces a guard without parts, such as `hidden`, at any operation.
 * Returns NULL if there is none. guard/sources.c judges the other guards. */
static const struct model_rule *overrunning_rule_find(
	const struct row_check *c, const struct model_rule *rule, const struct fate *fate)
{
	const struct json *value = json_get(rule->place.at, c->row->field);
	const struct model_rule *compared = NULL;

	if (setting_lists_guards(c->row) || !setting_is_guard(c->row, value))
		return NULL;
	vec_foreach (const struct outcome *, o, &fate->outcomes) {
		if (!o->winner || o->winner == compared || o->remainder ||
			value_is_kept(value, o->merged))
			continue;
		compared = o->winner;
		if (!compared->is_route && rule_is_wider(compared, rule))
			return compared;
	}
	return NULL;
}

static void guard_refuse(
	const struct row_check *c, size_t i, struct place p, const struct model_rule *winner)
{
	struct model *first = c->models->at[0];

	reader_refuse_edit(&first->reader, "GuardDropped", p,
		"the gateway refuses the calls that it is meant for",
		"would not apply, because the wider rule %s replaces it; to keep it, put it into a rule after that one; to lift it, remove it here",
		winner->place.path);
	vec_foreach (struct model *, m, c->models)
		vec_foreach (const struct model_operation *, op, &rule_at(m, i)->operations)
			operation_refuse(m, op);
}

/* Checks the row's setting in rule i. */
static void setting_check(struct row_check *c, size_t i)
{
	struct model *first = c->models->at[0];
	struct reader *r = &first->reader;
	const struct place p = place_get(r, rule_at(first, i)->place, c->row->field);
	struct fate fate = { 0 };

	if (!p.at)
		return;
	vec_foreach (struct model *, m, c->models) {
		const struct model_rule *rule = rule_at(m, i);

		vec_foreach (const struct model_operation *, op, &rule->operations)
			if (value_lifts_declared_scopes(m, op, c->row, p.at) ||
				!fate_add(c, (struct rule_use){ m, op, rule, c->row, p.at, false },
					&fate))
				return;
		if (fate.winner && !fate.winner->is_route && rule->operations.n > 0)
			fate_add_future(c, m, rule, &fate);
	}
	const struct place replaced =
		replaced_part_find(&(struct reader){ .a = c->a }, p, &fate.outcomes);
	const struct model_rule *wider = overrunning_rule_find(c, rule_at(first, i), &fate);

	if (fate.obstacle && replaced.at == p.at)
		reader_warn(r, "InvalidRule", p, "has no effect, because %s", fate.obstacle);
	else if (wider)
		guard_refuse(c, i, p, wider);
	else if (fate.winner && replaced.at)
		replacement_warn(r, rule_at(first, i), replaced, fate.winner);
}

void rule_effects_check(const struct vec *models)
{
	const struct model *first = models->n > 0 ? models->at[0] : NULL;

	for (size_t k = 0; first && k < first->n_settings; k++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct row_check c = { a, models, .row = &first->settings[k] };

		for (size_t i = 0; c.row->field && i < first->rules.n + first->routes.n; i++)
			setting_check(&c, i);
	}
}
