/* The release is read twice with the target's settings: with the target's rules, and with the
 * source's. So only rules can make an operation differ, and equal rules never do. */
#include "cli/apictl/release/lost_guards.h"

#include "compiler/diff/release.h"
#include "compiler/diff/restored.h"
#include "compiler/guard/rules.h"
#include "compiler/guard/table.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* A new operation. */
struct comparison {
	struct arena *a;
	const struct json *source_rules;
	const struct routed_operation *tested; /* with the source's rules */
	struct guard_pair pair; /* `strict` is the tested one, and `lax` has the target's rules */
	struct json *advice;	/* see restored_rule_extend */
};

/* Returns the rules without the settings that are no guards, which may not fit the target. */
static struct json *rules_reduce(struct arena *a, const struct json *rules)
{
	struct json *reduced = json_array(a);

	json_foreach (rule, rules) {
		struct json *copy =
			json_format(a, "{'match':%j,'optional':true}", json_get(rule, "match"));

		for (size_t i = 0; guard_at(i); i++) {
			const char *field = guard_at(i)->field;

			if (field)
				json_set(a, copy, field, json_dup(a, json_get(rule, field)));
		}
		json_add(reduced, copy);
	}
	return reduced;
}

static struct release tested_read(
	struct arena *a, const struct toolkit_inputs *promoted, const struct json *source_rules)
{
	struct json *fields = promoted->fields ? json_dup(a, promoted->fields) : json_object(a);
	struct toolkit_inputs inputs = *promoted;
	struct release tested = { 0 };

	json_set(a, fields, "operations", rules_reduce(a, source_rules));
	inputs.fields = fields;
	/* A guard counts even if it needs a setting that the target lacks, which is an error. */
	(void)release_read(a, &inputs, &tested);
	return tested;
}

/* Returns the rule of spec.operations that decides the guard, or NULL. */
static const struct model_rule *written_rule(
	const struct model_operation *op, const struct guard *g)
{
	const struct model_rule *rule = guard_find_rule(op, g->field, g->member);

	return rule && !rule->is_derived ? rule : NULL;
}

/* A rule that the source has, too, is no decision about this operation, because a narrower one may
 * override it there. */
static bool rule_is_deliberate(
	const void *source_rules, const struct guard *g, const struct model_rule *rule)
{
	return !rule->is_derived && restored_rule_is_new(source_rules, g, rule);
}

/* Returns whether rules of the target state the guard's field, and each of its lost entries. */
static bool guard_is_decided(const struct comparison *c, const struct guard *g)
{
	const struct model_rule *own = written_rule(c->pair.lax, g);

	return own && rule_is_deliberate(c->source_rules, g, own) &&
	       !(g->entries &&
		       entry_find_undecided(&c->pair, g, rule_is_deliberate, c->source_rules));
}

static void guard_advise(const struct comparison *c, const struct guard *g)
{
	if (written_rule(c->tested->op, g) && !guard_is_decided(c, g))
		restored_rule_extend(c->a, c->advice, c->tested, g);
}

/* An operation that needs no credentials also lacks their scopes and claims, which the table does
 * not list separately. Only a rule for this operation alone decides that for all of them. */
static void credentials_advise(const struct comparison *c, const struct guard *lost)
{
	if (guard_is_decided(c, lost) && guard_is_set_alone(c->pair.lax, lost->field, NULL))
		return;
	for (size_t i = 0; guard_at(i); i++)
		if (guard_at(i)->flags & GUARD_OF_CREDENTIALS)
			guard_advise(c, guard_at(i));
}

/* A fixed response needs no guards, unless a rule for "*" gives it, as during maintenance. */
static bool operation_stays_closed(const struct model_operation *op)
{
	const struct model_rule *rule = guard_find_rule(op, "respond", NULL);

	return op->contract.fixed_response && !(rule && rule->is_for_all);
}

struct vec lost_guards_find(struct arena *a, const struct toolkit_inputs *served,
	const struct toolkit_inputs *promoted, const struct json *source_rules)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct vec added = restored_list(scratch, promoted, served);
	const struct release tested = tested_read(scratch, promoted, source_rules);
	struct vec messages = { 0 };

	vec_foreach (const struct routed_operation *, o, &added) {
		const struct routed_operation *same = map_get(&tested.by_key, o->key);

		/* Routes are the target's own, and no part of the release. */
		if (!same || o->op->route || operation_stays_closed(o->op))
			continue;
		const struct comparison c = { scratch, source_rules, same,
			{ same->model, o->model, same->op, o->op, &promoted->settings },
			json_object(scratch) };

		for (const struct guard *g = NULL; (g = guard_next_weakened(&c.pair, g));)
			if (g->flags & GUARD_OF_CREDENTIALS && !o->op->secured)
				credentials_advise(&c, g);
			else
				guard_advise(&c, g);
		json_foreach (rule, c.advice)
			vec_add(a, &messages,
				arena_printf(a,
					"%s is new, and would lack a guard that a rule of the source gives it; add the rule %s to the end of the target's spec.operations, with other values if you wish",
					o->name, json_text(scratch, rule)));
	}
	return messages;
}
