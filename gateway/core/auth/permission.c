#include "gateway/core/auth/permission.h"

#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/subscription.h"
#include "gateway/core/decision.h"
#include "lib/base/arena.h"

static bool scopes_suffice(const struct contract_operation *op, const struct credential *c)
{
	const struct contract_words *scopes = &c->required_scopes;

	if (scopes->n == 0)
		return true;
	/* A third party's SOAP service judges the document's scopes, but does not know the API's
	 * rules. */
	if (c->token->is_judged && !op->has_rule_scopes)
		return true;
	for (size_t i = 0; op->all_scopes && i < scopes->n; i++)
		if (!token_has_scope(c->token, &scopes->at[i], 1))
			return false;
	return token_has_scope(c->token, scopes->at, scopes->n);
}

/* Returns advice for the log if the token has a missing scope as a role, and otherwise NULL. */
static const char *ignored_role_explain(struct arena *a, const struct credential *c)
{
	for (size_t i = 0; i < c->required_scopes.n; i++) {
		const char *const *scope = &c->required_scopes.at[i];

		if (words_have_any(c->token->ignored_roles, scope, 1) &&
			!token_has_scope(c->token, scope, 1))
			return arena_printf(a,
				"roles do not count as scopes in a token with the claim scope; to require the role instead, write the rule scopes: [], claims: {roles: [\"%.100s\"]}",
				*scope);
	}
	return NULL;
}

/* The portal grants scopes for the token's subscriptions, so they count at no other API. */
static bool subscription_is_needed(const struct core *core, const struct credential *c)
{
	return c->needs_subscription ||
	       (c->required_scopes.n > 0 && token_is_from_portal(core, c->token));
}

static enum refusal_id subscription_refusal(const struct decision *d, const struct credential *c)
{
	const enum refusal_id blocked = subscription_block_refusal(d, c->token);

	if (blocked)
		return blocked;
	if (!subscription_is_needed(d->core, c) || subscription_is_covered(d, c->token))
		return REFUSAL_NONE;
	if (c->kind == CREDENTIAL_PORTAL_KEY)
		return REFUSAL_KEY_COVERAGE;
	return token_is_from_portal(d->core, c->token) ? REFUSAL_TOKEN_COVERAGE
						       : REFUSAL_SUBSCRIPTION;
}

static struct permission conditions_check(const struct decision *d, const struct credential *c)
{
	const struct contract_operation *op = d->verdict->operation;

	if (d->core->has_deny_lists) {
		const struct permission p = deny_lists_match(d, c);

		if (p.refusal)
			return p;
	}
	if (decision_document(d)->is_blocked)
		return (struct permission){ REFUSAL_API_BLOCKED, NULL };
	/* Claims come before scopes, because a client would ask for more scopes in vain. */
	if (op->claims.n > 0 && !c->is_additional) {
		const struct claim_rule *unmet = claim_rules_find_unmet(&op->claims, c->token);

		if (unmet)
			return (struct permission){ REFUSAL_CLAIM,
				claim_rule_explain(d->a, unmet, c->token) };
	}
	if (!scopes_suffice(op, c)) {
		const bool is_opaque = c->kind == CREDENTIAL_OPAQUE_TOKEN;

		return (struct permission){ is_opaque ? REFUSAL_OPAQUE_SCOPE : REFUSAL_SCOPE,
			ignored_role_explain(d->a, c) };
	}
	return (struct permission){ subscription_refusal(d, c), NULL };
}

struct permission permission_decide(const struct decision *d, const struct credential *c)
{
	const struct permission p = conditions_check(d, c);
	const bool is_bearer = c->kind == CREDENTIAL_JWT || c->kind == CREDENTIAL_OPAQUE_TOKEN;
	const bool lacks_grant = p.refusal == REFUSAL_TOKEN_COVERAGE ||
				 p.refusal == REFUSAL_SCOPE || p.refusal == REFUSAL_OPAQUE_SCOPE;

	/* Clients fetch a new token after a 401, but keep theirs after a 403. */
	if (is_bearer && lacks_grant && subscription_was_unblocked(d, c->token))
		return (struct permission){ REFUSAL_TOKEN_EXPIRED,
			"the token was issued while the subscription was blocked; get a new one" };
	return p;
}
