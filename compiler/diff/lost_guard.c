/* The table `guards` has a row for each field of a rule that protects an operation. "Fresh" means
 * the new release, and a "shape" is a path without the names of its parameters. */
#include "compiler/diff/lost_guard.h"

#include "compiler/document/openapi.h"
#include "compiler/setting/mcp.h"
#include "compiler/setting/rate_limits.h"
#include "gateway/core/auth/claim_rule.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* One operation in both releases. */
struct change {
	struct arena *a;
	const struct toolkit_settings *settings;
	struct model *old_model;
	struct model *fresh_model;
	const struct model_operation *old;
	const struct model_operation *fresh;
};

/* ---- who may call ---- */

static bool is_revealed(const struct change *c)
{
	return c->old->is_hidden;
}

static bool is_opened(const struct change *c)
{
	return c->old->secured && !c->fresh->secured;
}

static bool credentials_go_unchecked(const struct change *c)
{
	return c->old->contract.identifies_callers && !c->fresh->contract.identifies_callers &&
	       !c->fresh->secured;
}

/* Returns whether a rule or an overlay sets the scopes. Otherwise the document's own apply. */
static bool scopes_are_configured(const struct model_operation *op)
{
	return op->required_scopes || json_get(op->place.at, "x-scope");
}

/* The scopes of one alternative of an operation's security. */
struct scope_demand {
	const struct vec *scopes;
	bool needs_all; /* otherwise, any one of them is enough */
};

static size_t demand_count(const struct model_operation *op)
{
	return scopes_are_configured(op) || op->scopes->n == 0 ? 1 : op->security->names.n;
}

static struct scope_demand demand_at(const struct model_operation *op, size_t i)
{
	if (op->required_scopes)
		return (struct scope_demand){ op->required_scopes, true };
	if (scopes_are_configured(op) || op->scopes->n == 0)
		return (struct scope_demand){ op->scopes, true };
	const struct model_name *name = op->security->names.at[i];

	return (struct scope_demand){ &name->scopes,
		op->contract.all_scopes || name->scopes.n < 2 };
}

/* Returns whether every caller who meets `given` also meets `needed`. */
static bool demand_implies(struct scope_demand given, struct scope_demand needed)
{
	size_t n_shared = 0;

	vec_foreach (const char *, scope, given.scopes)
		n_shared += vec_has_str(needed.scopes, scope);
	if (needed.scopes->n == 0)
		return true;
	if (!given.needs_all)
		return !needed.needs_all && n_shared == given.scopes->n;
	return needed.needs_all ? n_shared == needed.scopes->n : n_shared > 0;
}

static bool scopes_are_weaker(const struct change *c)
{
	/* The service decides about the scopes that only its document declares. */
	if (!scopes_are_configured(c->old) && !scopes_are_configured(c->fresh))
		return false;
	if (!c->old->secured || !c->fresh->secured)
		return false;
	for (size_t i = 0; i < demand_count(c->fresh); i++) {
		bool was_enough = false;

		for (size_t k = 0; k < demand_count(c->old) && !was_enough; k++)
			was_enough = demand_implies(demand_at(c->fresh, i), demand_at(c->old, k));
		if (!was_enough)
			return true;
	}
	return false;
}

static bool claims_are_weaker(const struct change *c)
{
	return c->fresh->secured &&
	       !claim_rules_imply(&c->fresh->contract.claims, &c->old->contract.claims);
}

static bool is_new_tool(const struct change *c)
{
	return c->fresh_model->mcp && !tool_is_enabled(c->old_model, c->old) &&
	       tool_is_enabled(c->fresh_model, c->fresh);
}

/* ---- what may be sent ---- */

static bool limit_is_dropped(const struct change *c)
{
	const struct tiers *old = &c->old->contract.rate_limits;

	for (size_t i = 0; i < old->n; i++)
		if (!rate_limits_contain(&c->fresh->contract.rate_limits, old->at[i].name))
			return true;
	return false;
}

static bool body_may_be_larger(const struct change *c)
{
	/* A size of 0 means that the operation sets no limit. */
	const int64_t old = c->old->contract.max_body_bytes;
	const int64_t fresh = c->fresh->contract.max_body_bytes;

	return old > 0 && (fresh == 0 || fresh > old);
}

static struct contract_validation old_validation(const struct change *c)
{
	return validation_of(&c->old_model->contract, &c->old->contract);
}

static struct contract_validation fresh_validation(const struct change *c)
{
	return validation_of(&c->fresh_model->contract, &c->fresh->contract);
}

/* Returns whether `fresh` lets messages pass that `old` refused. The default level refuses some
 * messages if the operator's configuration turns validation on. */
static bool level_is_lower(
	enum validation_level old, enum validation_level fresh, bool default_refuses)
{
	if (fresh == old || fresh == VALIDATION_ENFORCE)
		return false;
	return old == VALIDATION_ENFORCE || (old == VALIDATION_COMPATIBLE && default_refuses);
}

static bool requests_are_checked_less(const struct change *c)
{
	return level_is_lower(old_validation(c).requests, fresh_validation(c).requests,
		c->settings->validate_requests);
}

static bool responses_are_checked_less(const struct change *c)
{
	return level_is_lower(old_validation(c).responses, fresh_validation(c).responses,
		c->settings->validate_responses);
}

static bool read_only_is_newly_allowed(const struct change *c)
{
	return old_validation(c).read_only != READ_ONLY_ALLOW &&
	       fresh_validation(c).read_only == READ_ONLY_ALLOW;
}

/* ---- all guards ---- */

static const struct guard {
	const char *field;
	const char *member; /* of the field, or NULL if the field applies as a whole */
	bool (*is_weakened)(const struct change *c);
	const char *effect;
} guards[] = {
	{ "hidden", NULL, is_revealed, "no longer be hidden" },
	{ "open", NULL, is_opened, "need no credentials" },
	{ "identifyCallers", NULL, credentials_go_unchecked, "pass credentials on unchecked" },
	{ "scopes", NULL, scopes_are_weaker, "lose a required scope" },
	{ "claims", NULL, claims_are_weaker, "admit callers with other claims" },
	{ "tool", "enabled", is_new_tool, "become an MCP tool" },
	{ "rateLimits", NULL, limit_is_dropped, "lose a rate limit" },
	{ "maxBodySize", NULL, body_may_be_larger, "accept larger bodies" },
	{ "validation", "requests", requests_are_checked_less, "accept invalid requests" },
	{ "validation", "responses", responses_are_checked_less, "return invalid responses" },
	{ "validation", "readOnly", read_only_is_newly_allowed, "accept read-only properties" },
};

/* Returns the operation's last rule that sets the guard's field, or NULL. */
static const struct model_rule *deciding_rule(
	const struct model_operation *op, const struct guard *g)
{
	const struct model_rule *last = NULL;

	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (json_path(rule->place.at, g->field, g->member, NULL))
			last = rule;
	return last;
}

static bool operation_has_rule(const struct model_operation *op, const struct model_rule *wanted)
{
	vec_foreach (const struct model_rule *, rule, &op->rules)
		if (rule->place.at == wanted->place.at)
			return true;
	return false;
}

/* Names the rule that the operation has left or entered. Returns "" if an overlay is the cause. */
static const char *cause_text(const struct change *c, const struct guard *g)
{
	const struct model_rule *old = deciding_rule(c->old, g),
				*fresh = deciding_rule(c->fresh, g);

	if (old && !operation_has_rule(c->fresh, old))
		return arena_printf(c->a, ", because the rule for \"%.100s\" no longer matches it",
			json_get_str(old->place.at, "match"));
	if (fresh && !operation_has_rule(c->old, fresh))
		return arena_printf(c->a, ", because the rule for \"%.100s\" now matches it",
			json_get_str(fresh->place.at, "match"));
	return "";
}

/* Suggests the `match` for a rule that keeps the guard. */
static const char *new_match_text(const struct change *c)
{
	const char *tag = json_str(json_first(c->fresh->tags));

	if (tag && !json_has_str(c->old->tags, tag))
		return arena_printf(c->a, "the new tag \"%.100s\"", tag);
	return "its new tag or operationId";
}

static void guards_compare(const struct change *c, struct reader *report)
{
	for (const struct guard *g = guards; g < guards + ARRAY_LEN(guards); g++) {
		const struct model_rule *rule = deciding_rule(c->fresh, g);
		const bool is_accepted = rule && rule->shape;

		if (is_accepted || !g->is_weakened(c))
			continue;
		const char *route = arena_printf(
			c->a, "%s %.200s", method_name(c->fresh->method), c->fresh->template);
		const char *field =
			g->member ? arena_printf(c->a, "%s.%s", g->field, g->member) : g->field;

		reader_refuse(report, "GuardDropped", (struct place){ .path = route },
			"would %s%s; at the end of spec.operations, add a rule for %s, "
			"or accept the change with a rule that sets %s for \"%s\"",
			g->effect, cause_text(c, g), new_match_text(c), field, route);
	}
}

static const struct model_operation *operation_find(const struct model_path *p, enum method method)
{
	vec_foreach (const struct model_operation *, op, &p->operations)
		if (op->method == method)
			return op;
	vec_foreach (const struct model_operation *, op, &p->hidden_operations)
		if (op->method == method)
			return op;
	return NULL;
}

static void paths_compare(struct change c, const struct model_path *old,
	const struct model_path *fresh, struct reader *report)
{
	vec_foreach (const struct model_operation *, op, &fresh->operations) {
		/* An operation that an overlay removed has no model. It counts as hidden. */
		struct model_operation removed = *op;

		removed.is_hidden = true;
		c.fresh = op;
		c.old = old->removed & op->method ? &removed : operation_find(old, op->method);
		if (c.old)
			guards_compare(&c, report);
	}
}

void toolkit_find_lost_guards(struct arena *a, const struct toolkit_inputs *before,
	const struct toolkit_inputs *after, struct toolkit_diagnostics *ret)
{
	/* The old release need not be valid any more: the fields may be meant for the new one. */
	struct toolkit_diagnostics old_ignored = { 0 }, fresh_ignored = { 0 };
	const struct change c = { a, &after->settings,
		.old_model = openapi_read(a, before->documents, before->fields, &old_ignored),
		.fresh_model = openapi_read(a, after->documents, after->fields, &fresh_ignored) };
	struct reader report = { .a = a, .diagnostics = ret, .document = "" };

	if (!c.old_model || !c.fresh_model)
		return;
	const struct map old_paths = model_paths_by_shape(a, c.old_model);

	vec_foreach (const struct model_path *, fresh, &c.fresh_model->paths) {
		const struct model_path *old =
			map_get(&old_paths, span_of(contract_template_shape(a, fresh->template)));

		if (old)
			paths_compare(c, old, fresh, &report);
	}
}
