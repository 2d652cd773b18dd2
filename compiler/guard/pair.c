#include "compiler/guard/pair.h"

#include "compiler/guard/advice.h"
#include "compiler/guard/rules.h"
#include "compiler/openapi/backend_key.h"
#include "compiler/setting/backend_path.h"
#include "compiler/setting/security.h"
#include "compiler/setting/setting.h"
#include "gateway/core/http/header_rules.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* ---- the table ---- */

/* How an author states that `lax` does without a guard. */
enum lifting {
	LIFT_NEVER,
	LIFT_BY_OWN_FIELD,   /* its route, or a rule that `strict` lacks, states the guard */
	LIFT_BY_ALIAS,	     /* the same, and it also states its backendPath */
	LIFT_BY_SINGLE_RULE, /* a rule for it alone states the guard */
	LIFT_BY_PATH_RULE,   /* the same, and the rule names its method and path */
};

struct verdicts {
	const char *text; /* continues "lacks the scope of the route R, …" */
	enum lifting lifting;
	unsigned int refuses; /* the guards whose loss is an error, as a mask of enum guard_flag */
	unsigned int warns;
	unsigned int notes;
	bool needs_rule;	/* only the `binding` of a rule makes an error */
	bool keeps_permissions; /* but the loss of scopes or claims is an error without a rule */
	bool passes_headers;	/* `lax` distrusts the headers that `strict` fills */
};

enum {
	ANY = 1 << 30,
	ACCESS = GUARD_OF_ACCESS,
	AT_ANY_BACKEND = ACCESS | GUARD_OF_CLAIM_HEADER,
	TRUSTED_HEADERS = GUARD_OF_CLAIM_HEADER | GUARD_OF_REMOVED_HEADER,
	MINOR = GUARD_OF_HEADER | GUARD_OF_RATE,
};

#define ALL_REACH "whose path at the backend all its calls reach"
#define TAKES_LONGER "whose calls with more segments it takes"

/* clang-format off */
static const struct verdicts relations[] = {
	[RELATION_NARROWER] = { "whose calls it takes", LIFT_BY_OWN_FIELD, ACCESS | TRUSTED_HEADERS, .warns = MINOR, .passes_headers = true },
	[RELATION_ELSEWHERE] = { "whose calls it takes to another backend", LIFT_BY_OWN_FIELD, .refuses = AT_ANY_BACKEND },
	[RELATION_BEYOND_OPEN] = { "which lies above its open route", LIFT_BY_OWN_FIELD, .refuses = GUARD_OF_CLAIM_HEADER },
	[RELATION_SIBLING] = { TAKES_LONGER, LIFT_BY_OWN_FIELD, .refuses = ACCESS | TRUSTED_HEADERS },
	[RELATION_WILDCARD] = { TAKES_LONGER, LIFT_BY_SINGLE_RULE, ACCESS | TRUSTED_HEADERS | GUARD_OF_HEADER | GUARD_OF_INPUT, GUARD_OF_RATE, .notes = ANY },
	[RELATION_HEAD] = { "although a backend may serve both with one handler", LIFT_BY_OWN_FIELD, ACCESS | TRUSTED_HEADERS, MINOR, .notes = ANY, .passes_headers = true },
	[RELATION_ALIAS] = { ALL_REACH, LIFT_BY_ALIAS, ACCESS | TRUSTED_HEADERS, .warns = MINOR, .passes_headers = true },
	[RELATION_BELOW] = { ALL_REACH, LIFT_BY_OWN_FIELD, ACCESS | TRUSTED_HEADERS, .warns = MINOR, .passes_headers = true },
	[RELATION_BELOW_CLOSED] = { ALL_REACH, LIFT_BY_OWN_FIELD, .refuses = ACCESS },
	[RELATION_OVERLAPPING] = { "whose path at the backend some of its calls reach", LIFT_BY_OWN_FIELD, TRUSTED_HEADERS, .warns = MINOR },
	[RELATION_MOVED] = { "whose path it has at the backend", LIFT_BY_SINGLE_RULE, ANY, .notes = ANY, .needs_rule = true, .keeps_permissions = true, .passes_headers = true },
	[RELATION_MAYBE_MOVED] = { "and has a matching path at the backend", LIFT_BY_SINGLE_RULE, .notes = ANY },
	[RELATION_RELEASE] = { .lifting = LIFT_BY_PATH_RULE, .refuses = ANY },
	[RELATION_HEIR] = { .lifting = LIFT_NEVER, .refuses = ACCESS },
	[RELATION_OMITTED] = { .lifting = LIFT_NEVER, .refuses = ACCESS },
	[RELATION_ROLLBACK] = { .lifting = LIFT_BY_SINGLE_RULE, .refuses = ANY, .needs_rule = true },
};
/* clang-format on */

/* ---- losses that are no mistake ---- */

static const char *guard_field(const struct guard *g)
{
	return g->advice ? g->advice->field : g->field;
}

/* Returns whether the rule's field has the member, or is empty and so drops all of its members. */
static bool rule_states(const struct model_rule *rule, const char *field, const char *member)
{
	const struct json *value = json_get(rule->place.at, field);

	return value && (!member || json_get(value, member) || !json_first(value));
}

static bool field_is_own(const struct guard_pair *pair, const char *field, const char *member)
{
	const struct model_operation *lax = pair->lax;
	const struct model_rule *rule = guard_find_rule(lax, field, member);

	/* An operation's own schemes choose among the API's Securities, as a rule would. */
	if (str_eq(field, "security") && securities_are_general(pair->lax_model, lax) &&
		json_get(lax->place.at, "security") && pair->strict->route &&
		(!pair->strict->securities ||
			securities_are_general(pair->strict_model, pair->strict)))
		return true;
	/* Some rules beat a route's value or join it, but the route has still stated it. */
	if (lax->route && rule_states(&lax->route->rule, field, member))
		return true;
	if (!rule)
		rule = guard_find_rule(lax, field, NULL);
	return rule && rule_states(rule, field, member) && !operation_has_rule(pair->strict, rule);
}

struct lift {
	const struct guard_pair *pair;
	enum lifting how;
};

static bool rule_may_lift(
	const void *arg, const struct guard *g UNUSED, const struct model_rule *rule)
{
	const struct lift *lift = arg;
	const struct guard_pair *pair = lift->pair;

	switch (lift->how) {
	case LIFT_NEVER:
		break;
	case LIFT_BY_OWN_FIELD:
		return !operation_has_rule(pair->strict, rule);
	case LIFT_BY_ALIAS:
		return !operation_has_rule(pair->strict, rule) &&
		       field_is_own(pair, "backendPath", NULL);
	case LIFT_BY_SINGLE_RULE:
		return rule_is_for_one(pair->lax, rule);
	case LIFT_BY_PATH_RULE:
		return rule->shape != NULL;
	}
	return false;
}

static bool guard_is_lifted(const struct guard_pair *pair, enum lifting how, const struct guard *g)
{
	const struct model_rule *rule = guard_find_rule(pair->lax, g->field, g->member);
	const char *field = guard_field(g);

	if (g->entries)
		return !entry_find_undecided(pair, g, rule_may_lift, &(struct lift){ pair, how });
	switch (how) {
	case LIFT_NEVER:
		break;
	case LIFT_BY_OWN_FIELD:
		return field_is_own(pair, field, g->member);
	case LIFT_BY_ALIAS:
		return field_is_own(pair, field, g->member) &&
		       (g->flags & MINOR || field_is_own(pair, "backendPath", NULL));
	case LIFT_BY_SINGLE_RULE:
		return guard_is_set_alone(pair->lax, field, g->member) ||
		       guard_is_set_alone(pair->lax, g->binding, g->member);
	case LIFT_BY_PATH_RULE:
		return rule && rule->shape;
	}
	return false;
}

/* Names what `lax` has lost of a guard that is not lifted. */
static const char *loss_describe(
	const struct guard_pair *pair, enum relation relation, const struct guard *g)
{
	if (!g->entries)
		return g->find_lacking(pair);
	return entry_describe(pair->lax_model->reader.a, g->entries,
		entry_find_undecided(pair, g, rule_may_lift,
			&(struct lift){ pair, relations[relation].lifting }));
}

/* Returns whether the guard closes a route for all calls, which then only decides what happens to
 * those that no other route takes. With `methods`, such a route is meant to refuse them all. */
static bool guard_closes_fallback(const struct model_operation *op, const struct guard *g)
{
	return g->flags & GUARD_CLOSES && op->route && !op->route->lists_methods &&
	       str_eq(op->template, "/*") &&
	       guard_find_rule(op, g->field, NULL) == &op->route->rule;
}

/* Returns whether the API or its document gives the guard to the operation. */
static bool guard_has_own_source(
	struct model *m, const struct model_operation *op, const struct guard *g)
{
	const struct setting_row *row = setting_row_of_field(m, g->field);

	return json_path(setting_own_value(m, op, row), g->member, NULL) ||
	       json_path(setting_own_value(m, NULL, row), g->member, NULL);
}

/* Returns whether the two operations differ in the guard only because of a policy, which must not
 * make an API invalid. */
static bool loss_is_by_policy(const struct guard_pair *pair, const struct guard *g)
{
	if (g->flags & (GUARD_OF_INPUT | GUARD_OF_HEADER | TRUSTED_HEADERS))
		return !guard_has_own_source(pair->strict_model, pair->strict, g);
	if (!(g->flags & GUARD_OF_CREDENTIALS))
		return false;
	if (!pair->lax->secured)
		return !security_is_required(pair->strict_model, pair->strict);
	return !security_is_required(pair->lax_model, pair->lax) &&
	       (field_is_own(pair, "open", NULL) || field_is_own(pair, "signIn", NULL));
}

/* Returns the next guard in the mask that `lax` has lost by mistake, or NULL. */
static const struct guard *loss_next(const struct guard_pair *pair, enum relation relation,
	unsigned int mask, const struct guard *g)
{
	const bool is_one_revision = relation < RELATION_RELEASE;

	if (is_one_revision && pair->lax->contract.fixed_response)
		return NULL; /* its calls reach no backend */
	while (mask && (g = guard_next_weakened(pair, g)))
		if ((g->flags | ANY) & mask && !guard_closes_fallback(pair->strict, g) &&
			!guard_is_lifted(pair, relations[relation].lifting, g) &&
			!(is_one_revision && loss_is_by_policy(pair, g)))
			return g;
	return NULL;
}

/* An operation that needs no credentials checks neither scopes nor claims. */
static bool loss_is_of_permission(const struct guard_pair *pair, const struct guard *g)
{
	const struct model_operation *strict = pair->strict;

	if (g->flags & GUARD_OF_CREDENTIALS && !pair->lax->secured)
		return strict->scopes->n > 0 || strict->contract.claims.n > 0;
	return g->flags & (GUARD_IS_SCOPE | GUARD_IS_CLAIM);
}

/* Returns whether the guard holds even where the path of `lax` is its author's choice. */
static bool guard_is_binding(
	const struct guard_pair *pair, const struct verdicts *v, const struct guard *g)
{
	if (pair->strict->is_hidden || pair->lax->contract.fixed_response)
		return false;
	return guard_find_rule(pair->strict, g->binding, g->member) ||
	       (v->keeps_permissions && loss_is_of_permission(pair, g));
}

/* Returns whether `lax` is a route without callers' claims, from which trusted_headers.h withholds
 * the headers that `strict` takes from claims. A policy that closes it must not change this. */
static bool claim_headers_are_withheld(const struct guard_pair *pair)
{
	const struct model_operation *lax = pair->lax;

	return lax->route && !security_is_required(pair->lax_model, lax) &&
	       lax->contract.sign_in != SIGN_IN_REQUIRED && !lax->contract.identifies_callers &&
	       pair->lax_model == pair->strict_model &&
	       operations_share_backend(pair->lax_model, lax, pair->strict);
}

bool pair_omits_claim_header(const struct guard_pair *pair)
{
	const struct header_rules *rules = pair->strict->contract.traffic->request_headers;

	return rules && rules->n_from_claims > 0 && claim_headers_are_withheld(pair) &&
	       loss_next(pair, RELATION_NARROWER, GUARD_OF_CLAIM_HEADER, NULL);
}

const struct guard *pair_next_error(
	const struct guard_pair *pair, enum relation relation, const struct guard *previous)
{
	const struct verdicts *v = &relations[relation];
	const struct guard *g = previous;

	while ((g = loss_next(pair, relation, v->refuses, g))) {
		if (g->flags & GUARD_OF_CLAIM_HEADER && claim_headers_are_withheld(pair))
			continue;
		if (!v->needs_rule || guard_is_binding(pair, v, g))
			return g;
	}
	return NULL;
}

bool pair_loses_access(const struct guard_pair *pair)
{
	return pair_next_error(pair, RELATION_HEIR, NULL) ||
	       (pair->strict->contract.is_refused && !pair->lax->contract.is_refused &&
		       !pair->lax->is_hidden);
}

/* ---- reports within one revision ---- */

static const char *problem_describe(
	const struct guard_pair *pair, enum relation relation, const char *lacking)
{
	struct arena *a = pair->lax_model->reader.a;

	return arena_printf(a, "lacks %s of %s, %s", lacking, operation_describe(a, pair->strict),
		relations[relation].text);
}

static bool errors_report(const struct guard_pair *pair, enum relation relation)
{
	struct reader *r = &pair->lax_model->reader;
	struct loss loss = { 0 };

	for (const struct guard *g = NULL; (g = pair_next_error(pair, relation, g));)
		loss_add(&loss, pair, g, loss_describe(pair, relation, g));
	if (!loss.lacking)
		return false;
	if (relation == RELATION_ALIAS && !field_is_own(pair, "backendPath", NULL))
		loss.lifting = arena_printf(r->a, "%s, backendPath: \"%.200s\"", loss.lifting,
			backend_template(pair->lax));
	reader_refuse_edit(r, "GuardDropped", pair->lax->place, "the gateway refuses these calls",
		"%s; %s", problem_describe(pair, relation, loss.lacking),
		loss_describe_remedy(pair, &loss));
	operation_refuse_for(pair->lax_model, pair->lax, pair->strict_model, pair->strict);
	return true;
}

static void minor_losses_report(const struct guard_pair *pair, enum relation relation)
{
	const struct verdicts *v = &relations[relation];
	struct reader *r = &pair->lax_model->reader;

	for (const struct guard *g = NULL;
		(g = loss_next(pair, relation, v->warns | v->notes, g));) {
		const char *lacking = loss_describe(pair, relation, g);
		const char *problem = problem_describe(pair, relation, lacking);
		struct loss loss = { 0 };

		if (!(g->flags & v->warns)) {
			reader_note(r, pair->lax->place,
				arena_printf(r->a,
					"%s; give both the same %s unless that is intended",
					problem, g->field ? g->field : g->key));
			continue;
		}
		loss_add(&loss, pair, g, lacking);
		reader_warn(r, "SettingDropped", place_get(r, pair->lax->place, g->field), "%s; %s",
			problem, loss_describe_remedy(pair, &loss));
	}
}

static bool headers_are_lifted(const struct guard_pair *pair)
{
	vec_foreach (const struct model_rule *, rule, &pair->lax->rules)
		if (entries_of_removed_headers.is_lifted(json_get(rule->place.at, "headers")) &&
			!operation_has_rule(pair->strict, rule))
			return true;
	return false;
}

void pair_judge(const struct guard_pair *pair, enum relation relation)
{
	const struct model_operation *strict = pair->strict;

	if (relations[relation].passes_headers && !headers_are_lifted(pair))
		operation_add_header_source(pair->lax_model, pair->lax, strict);
	if (!errors_report(pair, relation))
		minor_losses_report(pair, relation);
	if (!strict->stricter || !pair->lax_model->reader.is_accepted_revision)
		return;
	/* Nobody has lifted the guards that `strict` has lost, so they still cover `lax`. */
	vec_foreach (const struct stricter *, s, strict->stricter)
		(void)errors_report(&(struct guard_pair){ s->model, pair->lax_model, s->op,
					    pair->lax, pair->settings },
			relation);
}

/* ---- reports between two revisions ---- */

/* Names the rule that the operation has left or entered. Returns "" if an overlay is the cause. */
static const char *release_cause(
	struct arena *a, const struct guard_pair *pair, const struct guard *g)
{
	const struct model_rule *old = guard_find_rule(pair->strict, g->field, g->member);
	const struct model_rule *fresh = guard_find_rule(pair->lax, g->field, g->member);

	if (pair->strict->method != pair->lax->method)
		return ", because it is declared now, and no longer has the guards of GET";
	if (old && !operation_has_rule(pair->lax, old))
		return arena_printf(a, ", because the rule for \"%.100s\" no longer matches it",
			json_get_str(old->place.at, "match"));
	if (fresh && !operation_has_rule(pair->strict, fresh))
		return arena_printf(a, ", because the rule for \"%.100s\" now matches it",
			json_get_str(fresh->place.at, "match"));
	return "";
}

/* Suggests the `match` for a rule that keeps the guard. */
static const char *release_match(struct arena *a, const struct guard_pair *pair)
{
	const char *tag = json_str(json_first(pair->lax->tags));

	if (pair->strict->method != pair->lax->method)
		return "the new HEAD";
	if (tag && !json_has_str(pair->strict->tags, tag))
		return arena_printf(a, "the new tag \"%.100s\"", tag);
	return "its new tag or operationId";
}

/* Says how to keep the guard, and how to accept its loss. Overlays apply to both releases, so an
 * action that treats both alike accepts the change. */
static const char *release_remedy(
	struct arena *a, const struct guard_pair *pair, const struct guard *g)
{
	const struct model_operation *old = pair->strict;
	const char *route = operation_describe(a, pair->lax);
	const char *field = g->member ? arena_printf(a, "%s.%s", g->field, g->member) : g->field;

	if (field && old->method != pair->lax->method)
		return arena_printf(a,
			"at the end of spec.operations, add an optional rule that sets %s for \"%s\"",
			field, route);
	if (field)
		return arena_printf(a,
			"at the end of spec.operations, add a rule for %s, "
			"or accept the change with a rule that sets %s for \"%s\"",
			release_match(a, pair), field, route);
	/* A tier has two spellings. */
	const char *key =
		str_ends(g->key, "-tier") && old->tier.name ? old->tier.place.key : g->key;

	return arena_printf(a,
		"adapt the overlay's target to %s, or accept the change with a last action "
		"that sets or removes $.paths['%.200s'].%s['%s']",
		release_match(a, pair), json_key(old->item.at), json_key(old->place.at), key);
}

/* The revisions may have several documents, so this adds the base path. */
static const char *operation_address(
	struct arena *a, const struct model *m, const struct model_operation *op)
{
	return arena_printf(a, "%s %.100s%.100s", operation_method(op), m->base_path, op->template);
}

static const char *change_describe(struct arena *a, const struct guard_pair *pair,
	enum relation relation, const struct guard *g)
{
	const char *lacking = loss_describe(pair, relation, g);
	struct loss loss = { 0 };

	if (relation == RELATION_RELEASE)
		return arena_printf(a, "would %s%s; %s", g->effect, release_cause(a, pair, g),
			release_remedy(a, pair, g));
	if (relation == RELATION_HEIR && !pair->strict->place.path)
		return arena_printf(a,
			"was removed by an overlay, but the new document omits it, so its calls go to %s; "
			"to keep callers out, add the rule {match: \"%s\", optional: true, hidden: true}",
			operation_describe(a, pair->lax), operation_describe(a, pair->strict));
	if (relation == RELATION_HEIR)
		return arena_printf(a,
			"%s was removed, so its calls go to %s, which lacks %s; to keep callers out, keep it with hidden: true",
			operation_describe(a, pair->strict), operation_describe(a, pair->lax),
			lacking);
	if (relation == RELATION_OMITTED)
		return arena_printf(a,
			"is no longer documented, so its calls would go to %s, which lacks %s; "
			"add a route for its path with that guard and undocumented: true, "
			"or accept the change with an optional rule that lifts the guard",
			operation_describe(a, pair->lax), lacking);
	loss_add(&loss, pair, g, lacking);
	return arena_printf(a, "%s of the earlier image would bypass %s of %s; %s",
		operation_address(a, pair->lax_model, pair->lax), lacking,
		operation_address(a, pair->strict_model, pair->strict),
		loss_describe_remedy(pair, &loss));
}

bool pair_refuse_change(const struct guard_pair *pair, enum relation relation,
	const struct guard *lost, struct reader *report)
{
	struct place p = { .path = "spec.rollbackTo" };

	if (!lost)
		return true;
	if (relation == RELATION_HEIR && pair->strict->place.path) /* an overlay leaves no place */
		p = pair->strict->place;
	else if (relation != RELATION_ROLLBACK)
		p.path = operation_describe(
			report->a, relation == RELATION_RELEASE ? pair->lax : pair->strict);
	return reader_refuse(
		report, "GuardDropped", p, "%s", change_describe(report->a, pair, relation, lost));
}
