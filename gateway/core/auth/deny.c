/* Refuses callers whose claims match the deny list of a Security resource. The lists come from
 * mounted files, and can change while tokens are cached.
 *
 * A Security appears in the gateway's configuration as an issuer (JWTs) or as a scheme (passwords,
 * API keys or opaque tokens). Each has one credential set, which contains its deny list. */
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/permission.h"
#include "gateway/core/decision.h"
#include "lib/api/caller/admission.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	/* If the claims extracted from a token exceed this size, they all count as unreadable. */
	MAX_VALUES_BYTES = 256 * 1024,
};

/* Returns the length of credentials->sets, which has a set for each scheme and each issuer. */
static size_t sets_count(const struct core *core)
{
	return core->credentials ? core->contract->n_schemes + core->contract->n_issuers : 0;
}

/* Returns whether the issuer's deny list is invalid, or is required but not loaded. */
static bool issuer_lacks_list(const struct core *core, size_t issuer)
{
	const struct credential_set *set =
		core->credentials ? &core->credentials->issuers[issuer] : NULL;

	if (set && set->is_missing)
		return true;
	if (set && (set->is_loaded || set->is_invalid))
		return set->is_invalid;
	return core->contract->issuers[issuer].needs_deny_list;
}

/* Hashes all claim names together, by using each hash as the key for the next name. */
static void name_hash_add(uint64_t hash[2], const char *name)
{
	siphash((const unsigned char *)hash, name, strlen(name), hash);
}

void deny_lists_update(struct core *core)
{
	uint64_t names_hash[2] = { 0 };

	core->has_deny_lists = false;
	core->has_file_claims = false;
	/* A missing list counts too, so that the check runs and refuses that issuer's tokens. */
	for (size_t i = 0; i < core->contract->n_issuers; i++)
		core->has_deny_lists |= issuer_lacks_list(core, i);
	for (size_t i = 0; i < sets_count(core); i++) {
		const struct claim_rules *deny = &core->credentials->sets[i].deny;

		core->has_deny_lists |= deny->n > 0 || core->credentials->sets[i].is_missing ||
					core->credentials->sets[i].closure;
		core->has_file_claims |=
			deny->n > 0 || core->credentials->sets[i].issuer_claims.n > 0;
		for (size_t k = 0; k < deny->n; k++)
			name_hash_add(names_hash, deny->at[k].name);
		vec_foreach (const char *, name, &core->credentials->sets[i].issuer_claims)
			name_hash_add(names_hash, name);
	}
	/* A cached token has only the claims that rules named when it was verified, so the caches
	 * are cleared when the hash of those names changes. */
	if (memcmp(names_hash, core->file_claims_hash, sizeof(names_hash)) != 0) {
		cache_clear(core->cache);
		cache_clear(core->active);
	}
	memcpy(core->file_claims_hash, names_hash, sizeof(names_hash));
}

static void value_ensure(struct str *values, const struct token *t, const char *name)
{
	if (!values->overflow &&
		!claim_values_have((struct texts){ values->ptr, values->len }, name))
		claim_values_add(values, t, name);
}

/* Extracts into t->values every claim that the contract or a Security's file names. */
void token_select_values(struct arena *a, const struct core *core, struct token *t)
{
	const struct contract_words *names = &core->contract->rule_claims;
	struct str values;

	if (names->n == 0 && !core->has_file_claims)
		return;
	str_init(&values, a, MAX_VALUES_BYTES);
	for (size_t i = 0; i < names->n; i++)
		claim_values_add(&values, t, names->at[i]);
	for (size_t i = 0; i < sets_count(core); i++) {
		const struct claim_rules *deny = &core->credentials->sets[i].deny;

		for (size_t k = 0; k < deny->n; k++)
			value_ensure(&values, t, deny->at[k].name);
		vec_foreach (const char *, name, &core->credentials->sets[i].issuer_claims)
			value_ensure(&values, t, name);
	}
	t->values = (struct texts){ values.ptr, values.overflow ? 0 : values.len };
}

/* Matches a deny rule. For an opaque token, `sub` also matches the username, because that is what
 * the log shows as `user`, and people copy it from there. */
static enum claim_match rule_match(const struct claim_rule *rule, const struct credential *c)
{
	const struct token *t = c->token;

	if (c->kind == CREDENTIAL_OPAQUE_TOKEN && str_eq(rule->name, "sub") &&
		map_get(&rule->set, span_of(t->subject)))
		return CLAIM_MATCHES;
	if (t->has_partial_claims && !claim_has(t, rule->name, NULL))
		return CLAIM_UNREADABLE;
	return claim_rule_match(rule, t);
}

/* Refuses the caller if a rule of the deny list matches. A claim that cannot be read counts as a
 * match, and so does a list that was too large to load. */
static struct permission list_apply(struct arena *a, const struct credential *c,
	const struct credential_set *set, const char *security)
{
	const struct claim_rules *deny = &set->deny;

	if (str_eq(set->closure, SECURITY_DENY_TOO_LARGE))
		return (struct permission){ REFUSAL_SECURITY_CLOSED,
			arena_printf(a, "Security %s %s", security, set->closure) };
	for (size_t i = 0; i < deny->n; i++) {
		const enum claim_match match = rule_match(&deny->at[i], c);

		if (match != CLAIM_DIFFERS)
			return (struct permission){ REFUSAL_DENIED,
				arena_printf(a, "claim %s %s deny of Security %s", deny->at[i].name,
					match == CLAIM_MATCHES ? "matches" : "cannot be read for",
					security) };
	}
	return (struct permission){ REFUSAL_NONE, NULL };
}

/* An opaque token whose key manager names no issuer could be from any. Securities with the same
 * shared key know the same users, whatever they call the issuer. */
static bool issuer_may_know(const struct core *core, size_t issuer, const struct credential *c)
{
	const struct contract_issuer *s = &core->contract->issuers[issuer];

	if (c->token->mac && s->shared_key) {
		const struct shared_key *key =
			credentials_shared_key(core->credentials, core->contract, issuer);

		if (key ? shared_key_has_digest(key, c->token->mac_key)
			: issuer_lacks_list(core, issuer))
			return true;
	}
	return str_eq(s->issuer, c->token->issuer) ||
	       (c->kind == CREDENTIAL_OPAQUE_TOKEN && str_empty(c->token->issuer));
}

static bool scheme_may_know(
	const struct core *core, const struct contract_scheme *s, const struct credential *c)
{
	switch (c->kind) {
	case CREDENTIAL_CERTIFICATE:
	case CREDENTIAL_SESSION:
		return false;
	case CREDENTIAL_PASSWORD:
		return s->type == SCHEME_BASIC;
	case CREDENTIAL_CONSUMER_KEY:
	case CREDENTIAL_GATEWAY_KEY:
		return s->type == SCHEME_API_KEY;
	case CREDENTIAL_PORTAL_KEY:
		/* The portal could be the key manager. */
		return s->type == SCHEME_API_KEY || s->type == SCHEME_OAUTH;
	case CREDENTIAL_JWT:
	case CREDENTIAL_OPAQUE_TOKEN:
		/* A Security without consumers accepts the portal's keys. */
		if (s->type == SCHEME_API_KEY)
			return !s->has_consumers && str_eq(c->token->issuer, core->portal.issuer);
		/* A key manager's issuer is not configured, so it could be the token's. */
		return s->type == SCHEME_OAUTH;
	}
	return true;
}

/* Returns whether a scheme's deny list concerns the operation. The compiler removes the schemes of
 * issued API keys from an operation with scopes, which must not lift their lists for tokens. */
static bool scheme_guards(const struct decision *d, size_t scheme, const struct credential *c)
{
	const struct contract_operation *op = d->verdict->operation;
	const bool is_token = c->kind == CREDENTIAL_JWT || c->kind == CREDENTIAL_OPAQUE_TOKEN;

	for (size_t i = 0; i < op->n_schemes; i++)
		if (op->schemes[i] == scheme)
			return true;
	if (op->has_rule_security && !d->core->contract->schemes[scheme].is_only_in_rules)
		return true;
	return is_token && op->n_scopes > 0 &&
	       d->core->contract->schemes[scheme].type == SCHEME_API_KEY;
}

/* Returns whether an issuer's deny list concerns the operation. */
static bool issuer_guards(const struct decision *d, size_t issuer)
{
	const struct contract_operation *op = d->verdict->operation;

	for (size_t i = 0; i < op->n_issuers; i++)
		if (op->issuers[i] == issuer)
			return true;
	return op->has_rule_security && !d->core->contract->issuers[issuer].is_only_in_rules;
}

struct permission deny_lists_match(const struct decision *d, const struct credential *c)
{
	const struct core *core = d->core;
	const struct credentials *files = core->credentials;
	struct permission p = { REFUSAL_NONE, NULL };

	for (size_t i = 0; files && !p.refusal && i < core->contract->n_schemes; i++) {
		const struct contract_scheme *s = &core->contract->schemes[i];

		if (!scheme_guards(d, i, c) || !scheme_may_know(core, s, c))
			continue;
		if (files->sets[i].is_missing)
			p.refusal = REFUSAL_CREDENTIALS_NOT_LOADED;
		else
			p = list_apply(d->a, c, &files->sets[i], s->security);
	}
	for (size_t i = 0; !p.refusal && i < core->contract->n_issuers; i++) {
		const struct contract_issuer *s = &core->contract->issuers[i];

		if (!issuer_guards(d, i) || !issuer_may_know(core, i, c))
			continue;
		if (issuer_lacks_list(core, i))
			p.refusal = REFUSAL_CREDENTIALS_NOT_LOADED;
		else if (files)
			p = list_apply(d->a, c, &files->issuers[i], s->security);
	}
	return p;
}
