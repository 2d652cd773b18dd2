#include "compiler/diff/rollback.h"

#include <string.h>

#include "compiler/diff/release.h"
#include "compiler/guard/pair.h"
#include "compiler/guard/undocumented.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* ---- rules ---- */

/* Each model has its own copy of the API's rules, in the same order. */
static bool release_matches_rule(const struct release *r, size_t rule)
{
	vec_foreach (const struct model *, m, &r->models)
		if (((const struct model_rule *)m->rules.at[rule])->operations.n > 0)
			return true;
	return false;
}

/* ---- routing ---- */

/* Returns whether segment i can stand for several, as "a%2Fb" does for some backends. */
static bool segment_takes_several(const struct routed_operation *o, struct span segment, uint32_t i)
{
	return span_is(segment, "*") || i == o->spanning ||
	       (o->model->contract.allows_encoded_slashes && segment_has_parameter(segment));
}

static bool segments_are_equal(struct span x, struct span y)
{
	return x.n == y.n && memcmp(x.at, y.at, x.n) == 0;
}

static bool segments_may_overlap(struct span x, struct span y)
{
	if (segment_has_parameter(x))
		return segment_has_parameter(y) || segment_matches(x, y);
	return segment_has_parameter(y) ? segment_matches(y, x) : segments_are_equal(x, y);
}

static bool methods_overlap(enum method x, enum method y)
{
	return x == y || (x | y) == (METHOD_GET | METHOD_HEAD);
}

/* Returns whether `old` may get a call that the newest release routes to `ruled`. In doubt, it
 * returns true. Letter case is ignored, as by some backends. */
static bool operation_may_take_calls(
	const struct routed_operation *old, const struct routed_operation *ruled)
{
	struct span x = old->template, y = ruled->template;
	bool is_same_so_far = str_eq(old->model->base_path, ruled->model->base_path);

	if (old->op->is_hidden || !methods_overlap(old->op->method, ruled->op->method))
		return false;
	for (uint32_t i = 1; x.n > 0 && y.n > 0; i++) {
		const struct span s = segment_cut(&x), t = segment_cut(&y);

		if (segment_takes_several(old, s, i))
			return true;
		/* A literal goes before a parameter, so `old` has these calls in both releases. */
		if (is_same_so_far && !segment_has_parameter(s) &&
			(segment_has_parameter(t) || span_is(t, "*")))
			return false;
		if (segment_takes_several(ruled, t, i))
			return true;
		if (!segments_may_overlap(s, t))
			return false;
		is_same_so_far &= segments_are_equal(s, t) ||
				  (segment_is_parameter(s) && segment_is_parameter(t));
	}
	/* A wildcard also matches no segment at all. */
	return (x.n == 0 && y.n == 0) || span_is(x, "/*") || (span_is(y, "/*") && !is_same_so_far);
}

/* ---- objections ---- */

/* Describes an operation of the target that would get calls of the rule's operations, or returns
 * NULL. */
static const char *routing_objection(
	struct arena *a, const struct release *target, const struct release *newest, size_t rule)
{
	vec_foreach (const struct routed_operation *, ruled, &newest->operations) {
		if (!operation_has_rule(ruled->op, ruled->model->rules.at[rule]))
			continue;
		vec_foreach (const struct routed_operation *, old, &target->operations)
			if (operation_may_take_calls(old, ruled))
				return str_eq(old->name, ruled->name)
					       ? arena_printf(a,
							 "%s would be served without the rule",
							 old->name)
					       : arena_printf(a, "%s would take calls of %s",
							 old->name, ruled->name);
	}
	return NULL;
}

static struct guard_pair pair_of(const struct routed_operation *fresh,
	const struct routed_operation *old, const struct toolkit_settings *settings)
{
	return (struct guard_pair){ fresh->model, old->model, fresh->op, old->op, settings };
}

/* Describes an operation of the target that the newest release lacks or guards more strictly, or
 * returns NULL. */
static const char *guard_objection(struct arena *a, const struct release *target,
	const struct release *newest, const struct toolkit_settings *settings)
{
	vec_foreach (const struct routed_operation *, old, &target->operations) {
		const struct routed_operation *fresh = map_get(&newest->by_key, old->key);

		if (old->op->is_hidden)
			continue;
		if (!fresh || fresh->spanning != old->spanning)
			return arena_printf(a,
				"%s is not in the newest image, so the rule may be meant for it",
				old->name);
		const struct guard_pair pair = pair_of(fresh, old, settings);
		const struct guard *lost = guard_find_weakened(&pair);

		if (lost)
			return arena_printf(a, "%s would %s", old->name, lost->effect);
	}
	return NULL;
}

static void objection_report(const struct release *target, size_t i, const char *objection,
	struct toolkit_diagnostics *ret)
{
	const struct model *first = target->models.at[0];
	const struct model_rule *rule = first->rules.at[i];
	struct reader report = { .a = first->reader.a, .diagnostics = ret, .document = "" };
	const struct place match = place_get(&report, rule->place, "match");

	reader_refuse(&report, "OperationNotFound", match,
		"\"%.100s\" matches no operation of the earlier image, whose %s; "
		"give that operation the rule it needs, and set optional: true in this one",
		json_str(match.at), objection);
}

/* Reports an error and returns false if `old` would bypass a rule of `fresh`. */
static bool rule_is_kept(const struct routed_operation *fresh, const struct routed_operation *old,
	const struct toolkit_settings *settings, struct toolkit_diagnostics *ret)
{
	const struct guard_pair pair = pair_of(fresh, old, settings);
	struct reader report = { .a = old->model->reader.a, .diagnostics = ret, .document = "" };

	return pair_refuse_change(
		&pair, RELATION_ROLLBACK, pair_next_error(&pair, RELATION_ROLLBACK, NULL), &report);
}

/* Checks the operations that would get the calls of the newest release's. A rule can match in both
 * releases and still lose some of them, because tags differ or an operation is new. */
static bool rules_are_kept(const struct release *target, const struct release *newest,
	const struct toolkit_settings *settings, struct toolkit_diagnostics *ret)
{
	vec_foreach (const struct routed_operation *, fresh, &newest->operations) {
		const struct routed_operation *same = map_get(&target->by_key, fresh->key);

		if (fresh->op->rules.n == 0)
			continue;
		if (same && !rule_is_kept(fresh, same, settings, ret))
			return false;
		if (same && same->spanning == fresh->spanning)
			continue;
		vec_foreach (const struct routed_operation *, old, &target->operations)
			if (operation_may_take_calls(old, fresh) &&
				!rule_is_kept(fresh, old, settings, ret))
				return false;
	}
	return true;
}

const struct json *rollback_excuse_rules(struct arena *a, const struct toolkit_inputs *target,
	const struct toolkit_inputs *newest, struct toolkit_diagnostics *ret)
{
	struct json *fields = json_dup(a, target->fields), *rules = json_array(a);
	struct release old = { 0 }, fresh = { 0 };
	size_t i = 0;

	if (!release_read(a, target, &old) || !release_read(a, newest, &fresh))
		return fields;
	const char *weakened = guard_objection(a, &old, &fresh, &target->settings);

	json_foreach (rule, json_get(fields, "operations")) {
		struct json *copy = json_dup(a, rule);

		if (!json_get_bool(rule, "optional", false) && !release_matches_rule(&old, i) &&
			release_matches_rule(&fresh, i)) {
			const char *objection =
				weakened ? weakened : routing_objection(a, &old, &fresh, i);

			if (objection) {
				objection_report(&old, i, objection, ret);
				return NULL;
			}
			json_set_bool(a, copy, "optional", true);
		}
		json_add(rules, copy);
		i++;
	}
	json_set(a, fields, "operations", rules);
	return rules_are_kept(&old, &fresh, &target->settings, ret) ? fields : NULL;
}

void rollback_check_omissions(struct arena *a, const struct toolkit_inputs *target,
	const struct toolkit_inputs *newest, struct toolkit_diagnostics *ret)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct reader report = { .a = a, .diagnostics = ret, .document = "" };
	struct release old = { 0 }, fresh = { 0 };

	if (!json_get(target->fields, "routes") || !release_read(scratch, target, &old))
		return;
	/* A route that was added for the rollback may contradict the newest documents. */
	(void)release_read(scratch, newest, &fresh);
	vec_foreach (struct model *, before, &fresh.models)
		vec_foreach (struct model *, after, &old.models)
			undocumented_check_omissions(before, after, &target->settings, &report);
}
