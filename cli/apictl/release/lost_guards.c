/* The new documents are read with several sets of settings. Each operation, as the target would
 * serve it, is then compared with its other versions by the compiler's table of guards. */
#include "cli/apictl/release/lost_guards.h"

#include <strings.h>

#include "compiler/diff/release.h"
#include "compiler/diff/restored.h"
#include "compiler/diff/rollback.h"
#include "compiler/guard/rules.h"
#include "compiler/guard/table.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum version {
	SERVED,	  /* the target's present documents and settings */
	PROMOTED, /* the new documents with the target's settings */
	UNRULED,  /* the same without rules */
	RULED,	  /* the same with the source's rules, so that only rules make a difference */
	TESTED,	  /* the new documents with the source's settings */
	VERSIONS,
};

/* One operation of the release. */
struct comparison {
	struct arena *a;
	const struct toolkit_settings *settings;
	const struct json *source_rules;
	const struct routed_operation *of[VERSIONS]; /* NULL where a version lacks it */
	struct json *advice;			     /* see restored_rule_extend */
	const struct guard *unadvised;		     /* a lost guard that no rule has set */
};

/* Returns whether it matters that the promoted operation lacks a guard of another version. `entry`
 * is NULL for a whole guard. */
typedef bool loss_fn(const struct comparison *c, const struct guard *g, const char *entry);

/* ---- the versions ---- */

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

static struct json *settings_with_rules(
	struct arena *a, const struct json *settings, const struct json *rules)
{
	struct json *copy = settings ? json_dup(a, settings) : json_object(a);

	json_set(a, copy, "operations", rules_reduce(a, rules));
	return copy;
}

/* Errors are ignored, because a guard counts even if it needs a setting that the target lacks. */
static struct release version_read(
	struct arena *a, struct toolkit_inputs inputs, const struct json *settings)
{
	struct release release = { 0 };

	inputs.fields = settings;
	(void)release_read(a, &inputs, &release);
	return release;
}

/* Identifies an operation without its base path, which differs between environments and may change
 * with a release. */
static struct span relative_key(
	struct arena *a, const struct release *r, const struct routed_operation *o)
{
	size_t document = 0;

	while (r->models.at[document] != o->model)
		document++;
	return span_of(arena_printf(a, "%zu %s %s", document, operation_method(o->op),
		contract_template_shape(a, o->op->template)));
}

static struct map relative_index(struct arena *a, const struct release *r)
{
	struct map index = { 0 };

	vec_foreach (struct routed_operation *, o, &r->operations)
		map_set(a, &index, relative_key(a, r, o), o);
	return index;
}

/* ---- guards and rules ---- */

static struct guard_pair pair_of(const struct comparison *c, enum version strict, enum version lax)
{
	return (struct guard_pair){ c->of[strict]->model, c->of[lax]->model, c->of[strict]->op,
		c->of[lax]->op, c->settings };
}

/* Returns the names (const char *) of the guard's entries that the pair's `lax` lacks. */
static struct vec entries_lost(struct arena *a, const struct guard_pair *p, const struct guard *g)
{
	return g->entries->list_lost(a, g->entries, &p->strict->contract, &p->lax->contract);
}

/* Returns whether `lax` lacks the guard, or its entry, that `strict` has. Guards with the same
 * effect count as one, because a release may move a guard from the document's root to a rule. */
static bool version_lacks(const struct comparison *c, enum version lax, enum version strict,
	const struct guard *g, const char *entry)
{
	if (!c->of[lax] || !c->of[strict])
		return false;
	const struct guard_pair pair = pair_of(c, strict, lax);
	const struct vec lost = entry ? entries_lost(c->a, &pair, g) : (struct vec){ 0 };

	vec_foreach (const char *, name, &lost)
		if (strcasecmp(name, entry) == 0)
			return true;
	for (const struct guard *other = NULL; (other = guard_next_weakened(&pair, other));)
		if (str_eq(other->effect, g->effect) && !(entry && other->entries))
			return true;
	return false;
}

/* Returns the rule of spec.operations that decides the guard or its entry, or NULL. */
static const struct model_rule *rule_find(
	const struct comparison *c, enum version v, const struct guard *g, const char *entry)
{
	const struct model_operation *op = c->of[v]->op;
	const struct model_rule *last = entry ? NULL : guard_find_rule(op, g->field, g->member);

	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (entry && rule_decides_entry(c->a, op, rule, g, entry))
			last = rule;
	return last && !last->is_derived && !last->is_route ? last : NULL;
}

static bool rule_matches(const struct comparison *c, enum version v, const struct model_rule *rule)
{
	vec_foreach (const struct model_rule *, own, &c->of[v]->op->rules)
		if (json_equal(own->place.at, rule->place.at))
			return true;
	return false;
}

/* Returns whether the operation has left any rule for the guard, since some values add up. */
static bool rule_is_left(const struct comparison *c, const struct guard *g, const char *entry)
{
	const struct model_operation *op = c->of[SERVED]->op;

	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (json_path(rule->place.at, g->field, g->member, NULL) &&
			(!entry || rule_decides_entry(c->a, op, rule, g, entry)) &&
			!rule_matches(c, PROMOTED, rule))
			return true;
	return false;
}

/* A rule that the source has, too, is no decision about this operation, because a narrower one may
 * override it there. */
static bool target_decides(const struct comparison *c, const struct guard *g, const char *entry)
{
	const struct model_rule *rule = rule_find(c, PROMOTED, g, entry);

	return rule && restored_rule_is_new(c->source_rules, g, rule);
}

/* An operation that needs no credentials checks neither scopes nor claims, whatever its rules. */
static bool guard_is_void(const struct comparison *c, const struct guard *g)
{
	return g->flags & GUARD_OF_CREDENTIALS && !c->of[PROMOTED]->op->secured;
}

/* ---- the three losses ---- */

/* Only a rule that newly matches can replace the guard. A wider one, which the lost rule has
 * overridden so far, was not written for this operation. */
static bool own_rule_is_lost(const struct comparison *c, const struct guard *g, const char *entry)
{
	const struct model_rule *before = rule_find(c, SERVED, g, entry);
	const struct model_rule *after = rule_find(c, PROMOTED, g, entry);

	if (!before || !after || guard_is_void(c, g))
		return before != NULL;
	if (rule_matches(c, SERVED, after))
		return rule_is_left(c, g, entry);
	return !target_decides(c, g, entry) && !version_lacks(c, UNRULED, PROMOTED, g, entry);
}

static bool kept_guard_is_lost(const struct comparison *c, const struct guard *g, const char *entry)
{
	const bool has_other_value = version_lacks(c, SERVED, PROMOTED, g, entry) &&
				     version_lacks(c, TESTED, SERVED, g, entry);

	return version_lacks(c, PROMOTED, SERVED, g, entry) && !has_other_value &&
	       !target_decides(c, g, entry);
}

static bool source_rule_is_lacking(
	const struct comparison *c, const struct guard *g, const char *entry)
{
	return rule_find(c, RULED, g, NULL) && !target_decides(c, g, entry);
}

/* ---- advice ---- */

static void guard_advise(struct comparison *c, enum version strict, const struct guard *g)
{
	struct routed_operation renamed = *c->of[strict];

	renamed.name = c->of[PROMOTED]->name; /* so that all versions extend the same rule */
	if (rule_find(c, strict, g, NULL))
		restored_rule_extend(c->a, c->advice, &renamed, g);
	else
		c->unadvised = g;
}

/* The table does not list the scopes and claims that are lost together with the credentials. Only a
 * rule for this operation alone decides that for all of them. */
static void credentials_compare(
	struct comparison *c, enum version strict, const struct guard *lost, loss_fn *is_loss)
{
	if (target_decides(c, lost, NULL) &&
		guard_is_set_alone(c->of[PROMOTED]->op, lost->field, NULL))
		return;
	for (size_t i = 0; guard_at(i); i++)
		if (guard_at(i)->flags & GUARD_OF_CREDENTIALS && is_loss(c, guard_at(i), NULL))
			guard_advise(c, strict, guard_at(i));
	/* A later rule has closed the operation again, but one rule cannot do both. */
	if (json_is_true(json_get(json_first(c->advice), "open")))
		json_remove(json_sub(c->a, c->advice, c->of[PROMOTED]->name), "open");
}

static bool guard_is_lost(const struct comparison *c, const struct guard_pair *pair,
	const struct guard *g, loss_fn *is_loss)
{
	if (!g->entries)
		return is_loss(c, g, NULL);
	const struct vec lost = entries_lost(c->a, pair, g);

	vec_foreach (const char *, entry, &lost)
		if (is_loss(c, g, entry))
			return true;
	return false;
}

static void version_compare(struct comparison *c, enum version strict, loss_fn *is_loss)
{
	if (!c->of[strict])
		return;
	const struct guard_pair pair = pair_of(c, strict, PROMOTED);

	for (const struct guard *g = NULL; (g = guard_next_weakened(&pair, g));)
		if (guard_is_void(c, g))
			credentials_compare(c, strict, g, is_loss);
		else if (guard_is_lost(c, &pair, g, is_loss))
			guard_advise(c, strict, g);
}

/* Returns the message for an operation that would lack a guard, or NULL. */
static char *operation_compare(struct arena *a, struct comparison *c)
{
	const struct routed_operation *o = c->of[PROMOTED], *served = c->of[SERVED];
	const bool is_new = !served || served->op->is_hidden || !span_is(served->key, o->key.at);

	/* Routes are the target's own, and no part of the release. */
	if (is_new && !o->op->route)
		version_compare(c, RULED, source_rule_is_lacking);
	if (served) {
		version_compare(c, TESTED, kept_guard_is_lost);
		version_compare(c, SERVED, own_rule_is_lost);
	}
	if (json_first(c->advice))
		return arena_printf(a,
			"%s %s; add the rule %s to the end of the target's spec.operations, with other values if you wish",
			o->name,
			served ? "would lack a guard that it has now, or has in the source"
			       : "is new, and would lack a guard that a rule of the source gives it",
			json_text(c->a, json_first(c->advice)));
	if (c->unadvised)
		return arena_printf(a,
			"%s would %s, although the source's settings keep that guard; set it in the target's spec too, with other values if you wish",
			o->name, c->unadvised->effect);
	return NULL;
}

/* A fixed response needs no guards, unless it only announces maintenance. */
static bool operation_stays_closed(const struct model_operation *op)
{
	return op->contract.fixed_response && !operation_is_in_maintenance(op);
}

/* Adds a message for each removed operation whose calls a route would take without its guards. */
static void omissions_find(struct arena *a, const struct toolkit_inputs *served,
	const struct toolkit_inputs *promoted, struct vec *messages)
{
	struct toolkit_diagnostics found = { 0 };

	rollback_check_omissions(a, promoted, served, &found);
	vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
		vec_add(a, messages, toolkit_diagnostic_text(a, d));
}

struct vec lost_guards_find(struct arena *a, const struct toolkit_inputs *served,
	const struct toolkit_inputs *promoted, const struct json *source_settings)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct json *own = promoted->fields, *rules = json_get(source_settings, "operations");
	const struct release releases[VERSIONS] = {
		[SERVED] = version_read(scratch, *served, served->fields),
		[PROMOTED] = version_read(scratch, *promoted, own),
		[UNRULED] =
			version_read(scratch, *promoted, settings_with_rules(scratch, own, NULL)),
		[RULED] =
			version_read(scratch, *promoted, settings_with_rules(scratch, own, rules)),
		[TESTED] = version_read(scratch, *promoted, source_settings),
	};
	struct map indexes[VERSIONS];
	struct vec messages = { 0 };

	for (enum version v = 0; v < VERSIONS; v++)
		indexes[v] = relative_index(scratch, &releases[v]);
	vec_foreach (const struct routed_operation *, o, &releases[PROMOTED].operations) {
		struct comparison c = { scratch, &promoted->settings, rules,
			.advice = json_object(scratch) };
		const struct span key = relative_key(scratch, &releases[PROMOTED], o);

		for (enum version v = 0; v < VERSIONS; v++)
			c.of[v] = map_get(&indexes[v], key);
		/* The whole path goes first, because the documents may have changed places. */
		if (!c.of[SERVED] || map_get(&releases[PROMOTED].by_key, c.of[SERVED]->key) ||
			map_get(&releases[SERVED].by_key, o->key))
			c.of[SERVED] = map_get(&releases[SERVED].by_key, o->key);
		char *message = operation_stays_closed(o->op) ? NULL : operation_compare(a, &c);

		if (message)
			vec_add(a, &messages, message);
	}
	omissions_find(a, served, promoted, &messages);
	return messages;
}
