#include "gateway/core/auth/permission.h"

#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/decision.h"
#include "lib/base/str.h"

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

/* The portal grants scopes for the token's subscriptions, so they count at no other API. */
static bool subscription_is_needed(const struct core *core, const struct credential *c)
{
	return c->needs_subscription ||
	       (c->required_scopes.n > 0 && str_eq(c->token->issuer, core->portal.issuer));
}

static bool caller_is_subscribed(const struct decision *d, const struct token *t)
{
	const struct contract_api *api = d->route.api;
	const struct core *core = d->core;
	const char *object = core->contract->object;
	const struct token_subscription s =
		token_subscription_find(t, api->title, api->version, object);

	if (!s.tier)
		return false;
	if (s.names_gateway || !object || !str_eq(t->issuer, core->portal.issuer))
		return true;
	/* The portal issued this for an import that had not joined a running API. */
	return revoked_is_bound(core->live, d->a, t->id, api->title, api->version);
}

struct permission permission_decide(const struct decision *d, const struct credential *c)
{
	const struct contract_operation *op = d->verdict->operation;

	if (d->core->has_deny_lists) {
		const struct permission p = deny_lists_match(d, c);

		if (p.refusal)
			return p;
	}
	if (revoked_blocks_api(d->core->live))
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
			NULL };
	}
	if (subscription_is_needed(d->core, c) && !caller_is_subscribed(d, c->token))
		return (struct permission){ REFUSAL_SUBSCRIPTION, NULL };
	return (struct permission){ REFUSAL_NONE, NULL };
}
