/* Tokens in the header: those that say themselves what they are, and those that a key manager
 * knows. */
#include "gateway/core/auth/audience.h"
#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/introspection.h"
#include "gateway/core/auth/jwt/claims.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/auth/jwt/token_cache.h"
#include "gateway/core/core.h"
#include "gateway/core/decision.h"
#include "lib/api/caller/admission.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Checks the binding of a token to a client certificate (RFC 8705, 3). */
static bool binding_is_proven(struct decision *d, const struct token *t)
{
	const struct core_request *r = d->request;
	const char *shown = r->thumbprint ? r->thumbprint(r->arg, d->a) : NULL;

	if (str_eq(shown, t->binding))
		return true;
	if (!*t->binding)
		d->verdict->detail =
			"the gateway verifies only x5t#S256; if a proxy in front verifies cnf, set proxyVerifiesBinding in the Security";
	else if (!shown)
		d->verdict->detail =
			"no client certificate; set x-wso2-mutual-ssl, or proxyVerifiesBinding in the Security if a proxy in front verifies cnf";
	else
		d->verdict->detail = "the token is bound to another client certificate";
	return decision_refuse(d, REFUSAL_BINDING);
}

/* Returns whether this caller may use a genuine token for a call. */
static bool token_is_usable(struct decision *d, const struct token *t, bool proxy_verifies_binding)
{
	if (t->is_refresh_token)
		return decision_refuse(d, REFUSAL_REFRESH_TOKEN);
	if (t->binding && !proxy_verifies_binding && !binding_is_proven(d, t))
		return false;
	return token_is_not_revoked(d, t);
}

/* ---- opaque tokens ---- */

void core_learn(struct core *core, const struct core_question *asked,
	const struct introspection *introspection)
{
	const struct cache_key key = question_key(asked);
	AUTO(arena_auto) struct arena *a = arena_new();
	struct token t = introspection->token;

	if (introspection->failure)
		return;
	claims_select(a, core->contract, &t);
	token_select_values(a, core, &t);
	if (!core->contract->asks_for_authorization)
		t.introspected.bytes = 0;
	cache_put(introspection->is_active ? core->active : core->inactive, &key, &t);
}

static const struct token *fresh(struct cache *c, const struct cache_key *key, int64_t now_s)
{
	const struct token *t = cache_get(c, key);

	return t && t->exp > now_s ? t : NULL;
}

static struct core_question question(const struct decision *d, size_t scheme)
{
	const struct verdict *v = d->verdict;
	struct core_question q = { .scheme = scheme, .token = d->credentials };

	if (d->core->contract->schemes[scheme].is_soap) {
		q.api = v->api;
		q.path = v->path;
		q.operation = v->operation;
	}
	return q;
}

/* NULL: the caches do not have the token. */
static const struct token *opaque_cached(
	struct decision *d, const struct core_question *q, bool *ret_is_active)
{
	const struct cache_key key = question_key(q);
	const struct token *t = fresh(d->core->active, &key, d->request->now_s);

	*ret_is_active = t != NULL;
	if (!t)
		t = fresh(d->core->inactive, &key, d->request->now_s);
	d->verdict->token_cached = t != NULL;
	*(t ? &d->core->hits : &d->core->misses) += 1;
	return t;
}

/* A SOAP key manager names a fault code. */
static enum refusal_id inactive_refusal(const struct token *t)
{
	for (enum refusal_id r = REFUSAL_SOAP_EXPIRED; r <= REFUSAL_OPAQUE_SCOPE; r++)
		if (refusals[r].code == t->refused)
			return r;
	return REFUSAL_INACTIVE;
}

static bool introspection_is_accepted(
	struct decision *d, size_t scheme, const struct token *t, bool is_active)
{
	const struct contract_scheme *s = &d->core->contract->schemes[scheme];

	d->token = t;
	d->scheme = scheme;
	d->is_opaque = true;
	if (!is_active)
		return decision_refuse(d, inactive_refusal(t));
	if (t->has_id_type)
		return decision_refuse(d, REFUSAL_ID_TOKEN);
	return audience_check_opaque(d, scheme, t) &&
	       token_is_usable(d, t, s->proxy_verifies_binding);
}

static bool opaque_is_good(struct decision *d, size_t scheme)
{
	struct wait w = { .kind = WAIT_INTROSPECTION,
		.introspection.question = question(d, scheme) };
	const struct core_question *q = &w.introspection.question;
	const struct introspection *result;
	const struct token *cached;
	bool is_active;

	if (q->token.n == 0 || q->token.n > TOKEN_MAX_BYTES ||
		(q->operation && !span_is_printable(q->token)))
		return decision_refuse(d, REFUSAL_NO_TOKEN);
	if (!decision_may_use_scheme(d, scheme))
		return false;
	/* A request's own result goes before the caches, and counts as no hit. */
	if (!d->request->poll || !d->request->poll(d->request->arg, &w)) {
		cached = opaque_cached(d, q, &is_active);
		if (cached)
			return introspection_is_accepted(d, scheme, cached, is_active);
		if (!decision_may_log_in(d) || !verdict_await(d->request, &w, d->verdict))
			return false;
	}
	result = w.introspection.result;
	if (!result->failure) {
		d->user = result->token;
		claims_select(d->a, d->core->contract, &d->user);
		token_select_values(d->a, d->core, &d->user);
		return introspection_is_accepted(d, scheme, &d->user, result->is_active);
	}
	(void)decision_refuse(d, REFUSAL_KEY_MANAGER_FAILED);
	d->verdict->reason = result->failure;
	return false;
}

/* ---- tokens that say themselves what they are ---- */

/* A key that is not among the fetched ones may have been published since. */
static enum refusal_id jwks_verify(
	struct decision *d, const struct contract_issuer *s, struct token_parts *p)
{
	const size_t number = (size_t)(s - d->core->contract->issuers);
	struct wait w = { .kind = WAIT_ISSUER_KEYS,
		.keys = { .issuer = s, .has_kid = p->kid != NULL } };

	p->token.signer = jwks_signer(d->core->jwks, number, p);
	if (p->token.signer)
		return REFUSAL_NONE;
	if (!jwks_may_be_old(d->core->jwks, number, p))
		return REFUSAL_SIGNATURE;
	if (!verdict_await(d->request, &w, d->verdict) || !jwks_has_keys(d->core->jwks, number))
		return REFUSAL_ISSUER_KEYS;
	return w.keys.has_failed && p->kid ? REFUSAL_ISSUER_KEYS : REFUSAL_SIGNATURE;
}

/* Returns whether a configured key is valid now, and its Security still names it. */
static bool key_is_trusted(
	const struct decision *d, const struct contract_issuer *s, const struct contract_key *k)
{
	const struct contract *c = d->core->contract;

	return key_is_current(k, d->request->now_s) &&
	       credentials_name_issuer(
		       d->core->credentials, c, (size_t)(s - c->issuers), s->issuer, k);
}

/* Sets the token's signer, if that is one of the issuer's configured keys that are valid now. */
static bool configured_signer_find(
	const struct decision *d, const struct contract_issuer *s, struct token_parts *p)
{
	for (size_t i = 0; i < s->n_keys; i++) {
		const struct contract_key *k = &s->keys[i];

		if (key_is_trusted(d, s, k) && token_signed_by(p, k)) {
			p->token.signer = k;
			return true;
		}
	}
	return false;
}

static enum refusal_id signature_verify(
	struct decision *d, const struct contract_issuer *s, struct token_parts *p)
{
	if (configured_signer_find(d, s, p))
		return REFUSAL_NONE;
	return s->jwks_url ? jwks_verify(d, s, p) : REFUSAL_SIGNATURE;
}

/* Checks the HMAC of a token, or for a cached token that the issuer has the key that verified it.
 */
static enum refusal_id mac_verify(const struct decision *d, size_t issuer, const struct token *t,
	struct token_parts *unverified)
{
	const struct credentials *files = d->core->credentials;
	struct shared_key *key = credentials_shared_key(files, d->core->contract, issuer);

	if (!files || !files->issuers[issuer].is_loaded)
		return REFUSAL_CREDENTIALS_NOT_LOADED;
	if (!key)
		return REFUSAL_SIGNATURE;
	if (!unverified)
		return shared_key_has_digest(key, t->mac_key) ? REFUSAL_NONE : REFUSAL_SIGNATURE;
	if (!shared_key_verify(key, t->mac, unverified->signed_bytes, unverified->signature))
		return REFUSAL_SIGNATURE;
	unverified->token.mac_key = shared_key_digest(key);
	unverified->has_valid_mac = true;
	return REFUSAL_NONE;
}

/* Returns whether a token that was refused for its claims has a valid signature, so that the log
 * may name its client. No keys are fetched for this. */
static bool refused_token_is_genuine(const struct decision *d, struct token_parts *p)
{
	if (p->token.mac)
		return p->has_valid_mac;
	for (size_t i = 0; i < d->required->n_issuers && !p->token.signer; i++) {
		const size_t number = d->required->issuers[i];
		const struct contract_issuer *s = &d->core->contract->issuers[number];

		if (str_eq(s->issuer, p->token.issuer) && !configured_signer_find(d, s, p) &&
			s->jwks_url)
			p->token.signer = jwks_signer(d->core->jwks, number, p);
	}
	return p->token.signer != NULL;
}

/* The signature is known to be good; it must be by a key of this issuer that is valid today. */
static bool signer_is_trusted(const struct decision *d, const struct contract_issuer *s,
	const struct contract_key *signer)
{
	for (size_t i = 0; i < s->n_keys; i++)
		if ((&s->keys[i] == signer || str_eq(s->keys[i].pem, signer->pem)) &&
			key_is_trusted(d, s, &s->keys[i]))
			return true;
	return s->jwks_url &&
	       jwks_knows(d->core->jwks, (size_t)(s - d->core->contract->issuers), signer);
}

static const char *issuer_closure(const struct decision *d, size_t issuer)
{
	return d->core->credentials ? d->core->credentials->issuers[issuer].closure : NULL;
}

/* Checks a token's standard claims and its signature or HMAC. The kind of the issuer's key decides
 * which of the two it verifies. `unverified` is NULL for a cached token. */
static enum refusal_id issuer_verify(
	struct decision *d, size_t issuer, const struct token *t, struct token_parts *unverified)
{
	const struct contract *c = d->core->contract;
	const struct contract_issuer *s = &c->issuers[issuer];
	const enum refusal_id why = token_claims(t, s, c->clock_skew_s, d->request->now_s);

	if (why == REFUSAL_ISSUER || !t->mac != !s->shared_key)
		return REFUSAL_ISSUER;
	if (!why && issuer_closure(d, issuer))
		return REFUSAL_SECURITY_CLOSED;
	if (!credentials_name_issuer(d->core->credentials, c, issuer, t->issuer, NULL))
		return t->mac ? REFUSAL_SIGNATURE : REFUSAL_ISSUER;
	if (t->mac) {
		/* Only the key shows whose token this is, so it is checked before the claims. */
		const enum refusal_id mac = mac_verify(d, issuer, t, unverified);

		return mac ? mac : why;
	}
	if (why)
		return why;
	if (unverified)
		return signature_verify(d, s, unverified);
	return signer_is_trusted(d, s, t->signer) ? REFUSAL_NONE : REFUSAL_SIGNATURE;
}

/* Returns whether an entry that refuses the token for `why` came closer to accepting it than an
 * earlier one. */
static bool refusal_is_closer(const struct token *t, enum refusal_id why, enum refusal_id earlier)
{
	if (t->mac && why == REFUSAL_SIGNATURE)
		return earlier == REFUSAL_ISSUER;
	/* An entry that refuses only a claim came closer than one for another audience. */
	return refusals[why].rank >= refusals[earlier].rank &&
	       (earlier != REFUSAL_ISSUER_CLAIM || why != REFUSAL_AUDIENCE);
}

/* Checks a genuine token against the entry's claims. Supabase's public key and ID tokens are
 * refused unless the entry has a rule for the claim that marks them, which then decides. */
static enum refusal_id issuer_claims_check(const struct contract_issuer *s, const struct token *t)
{
	if (issuer_lacks_owner(s) || claim_rules_find_unmet(&s->claims, t))
		return REFUSAL_ISSUER_CLAIM;
	if (t->has_anon_role && s->shared_key && !claim_rules_have(&s->claims, "role"))
		return REFUSAL_PUBLIC_TOKEN;
	if (t->has_id_type && !claim_rules_have(&s->claims, "typ"))
		return REFUSAL_ID_TOKEN;
	return REFUSAL_NONE;
}

static bool issuer_rules_are_met(const struct contract_issuer *s, const struct token *t)
{
	return issuer_accepts_audience(s, t) && issuer_claims_check(s, t) == REFUSAL_NONE;
}

/* Sets d->issuer to the first issuer of the requirement that accepts the token. `unverified` is
 * NULL for a cached token. */
static enum refusal_id issuer_find(
	struct decision *d, const struct token *t, struct token_parts *unverified)
{
	const struct contract *c = d->core->contract;
	enum refusal_id closest = REFUSAL_ISSUER;

	for (size_t i = 0; i < d->required->n_issuers; i++) {
		const struct contract_issuer *s = &c->issuers[d->required->issuers[i]];
		enum refusal_id why = issuer_verify(d, d->required->issuers[i], t, unverified);

		if (!why && unverified)
			token_select_values(d->a, d->core, &unverified->token);
		if (!why)
			why = issuer_claims_check(s, t);
		if (!why && !credentials_admit_token(d->core->credentials, c,
				    d->required->issuers[i], t, issuer_rules_are_met))
			why = REFUSAL_ISSUER_CLAIM;
		if (!why) {
			d->issuer = s;
			d->verdict->kind =
				VERDICT_FORWARD; /* no wait for an earlier issuer's keys */
			return REFUSAL_NONE;
		}
		if (refusal_is_closer(t, why, closest))
			closest = why;
	}
	return closest;
}

/* Names the token's issuer and the expected ones. Returns NULL if the token's is among them. */
static const char *issuer_mismatch_text(const struct decision *d, const struct token *t)
{
	const struct contract_requirement *r = d->required;
	const char **names = arena_alloc(d->a, r->n_issuers * sizeof(*names));
	size_t n = 0;

	for (size_t i = 0; i < r->n_issuers; i++) {
		const struct contract_issuer *s = &d->core->contract->issuers[r->issuers[i]];

		if (!s->ignores_iss && !str_is_among(s->issuer, names, n))
			names[n++] = s->issuer;
	}
	if (n == 0 || str_is_among(t->issuer, names, n))
		return NULL;
	return claim_mismatch_text(d->a, "iss",
		(struct texts){ t->issuer, *t->issuer ? strlen(t->issuer) + 1 : 0 },
		&(struct contract_words){ names, n });
}

/* Tells the log what the Security's entries for the token's issuer expect. */
static bool token_refuse(struct decision *d, const struct token *t, enum refusal_id why)
{
	const struct contract_requirement *r = d->required;
	struct contract_words audiences = { 0 };

	for (size_t i = 0; why == REFUSAL_SECURITY_CLOSED && i < r->n_issuers; i++)
		if (issuer_closure(d, r->issuers[i]))
			return decision_refuse_closed(d,
				d->core->contract->issuers[r->issuers[i]].security,
				issuer_closure(d, r->issuers[i]));
	if (why == REFUSAL_ISSUER)
		d->verdict->detail = issuer_mismatch_text(d, t);
	if (why == REFUSAL_PUBLIC_TOKEN)
		d->verdict->detail =
			"claim role is \"anon\"; to admit it, list it in the Security: claims: {role: [anon, authenticated]}";
	if (why == REFUSAL_ID_TOKEN)
		d->verdict->detail =
			"claim typ is \"ID\" or \"Logout\"; send an access token, or list the type in the Security: claims: {typ: [Bearer, ID]}";
	if (why != REFUSAL_AUDIENCE && why != REFUSAL_ISSUER_CLAIM)
		return decision_refuse(d, why);
	audiences.at = arena_alloc(d->a, r->n_issuers * sizeof(*audiences.at));
	for (size_t i = 0; i < r->n_issuers; i++) {
		const struct contract_issuer *s = &d->core->contract->issuers[r->issuers[i]];
		const struct claim_rule *unmet = claim_rules_find_unmet(&s->claims, t);

		if (s->ignores_iss ? !t->mac : !str_eq(s->issuer, t->issuer))
			continue;
		if (s->audience && !token_has_audience(t, s->audience))
			audiences.at[audiences.n++] = s->audience;
		else if (why == REFUSAL_ISSUER_CLAIM && issuer_lacks_owner(s))
			d->verdict->detail = public_issuer_explain(
				d->a, public_issuer_find(s->issuer, s->audience));
		else if (why == REFUSAL_ISSUER_CLAIM && unmet)
			d->verdict->detail = claim_rule_explain(d->a, unmet, t);
		else if (why == REFUSAL_ISSUER_CLAIM && !d->verdict->detail)
			d->verdict->detail = arena_printf(d->a,
				"Security %s no longer accepts the audience or the claims of this token",
				s->security);
	}
	if (why != REFUSAL_AUDIENCE)
		return decision_refuse(d, why);
	return audiences.n > 0 ? decision_refuse_audience(d, t, &audiences)
			       : audience_refuse_unexpected(d, t);
}

static bool operation_has_shared_key(const struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;

	for (size_t i = 0; i < op->n_issuers; i++)
		if (d->core->contract->issuers[op->issuers[i]].shared_key)
			return true;
	return false;
}

static const struct cache_key *token_key_get(struct decision *d)
{
	if (d->hashed.at != d->credentials.at || d->hashed.n != d->credentials.n) {
		d->hashed = d->credentials;
		d->token_key = cache_key_of_signed(d->credentials);
	}
	return &d->token_key;
}

/* Returns whether one of the portal's keys has signed the token that d->issuer has just verified.
 * The issuer's name does not suffice, because WSO2's sample token has the same one. The keys that
 * the pod got at its start do not suffice either, because the portal rotates them. */
static bool signer_is_portal(const struct decision *d, const struct token *t)
{
	const struct core *core = d->core;
	const size_t issuer = (size_t)(d->issuer - core->contract->issuers);

	if (!t->signer)
		return false;
	if (jwks_are_from_portal(core->jwks, issuer) && jwks_knows(core->jwks, issuer, t->signer))
		return true;
	return token_is_from_portal(core, t) && jwk_set_has_key(&core->portal.keys, t->signer);
}

static bool token_is_good(struct decision *d)
{
	const struct cache_key *key = token_key_get(d);
	enum refusal_id why;

	d->token = cache_get(d->core->cache, key);
	if (d->token) {
		why = issuer_find(d, d->token, NULL);
		d->verdict->token_cached = true;
		d->core->hits++;
		if (why != REFUSAL_SIGNATURE)
			return !why || token_refuse(d, d->token, why);
		/* Another operation trusts another key: verify for this one. */
	}
	d->verdict->token_cached = false;
	if (!decision_may_log_in(d))
		return false;
	d->core->misses++;
	why = operation_has_shared_key(d) ? token_read_any(d->a, d->credentials, &d->parts)
					  : token_read(d->a, d->credentials, &d->parts);
	if (why)
		return decision_refuse(d, why);
	why = issuer_find(d, &d->parts.token, &d->parts);
	if (why && d->verdict->kind == VERDICT_WAIT)
		return false;
	if (why) {
		if (why != REFUSAL_SIGNATURE && why != REFUSAL_ISSUER_KEYS &&
			refused_token_is_genuine(d, &d->parts))
			d->token = &d->parts.token;
		return token_refuse(d, &d->parts.token, why);
	}
	d->parts.token.is_signed_by_portal = signer_is_portal(d, &d->parts.token);
	claims_select(d->a, d->core->contract, &d->parts.token);
	d->token = &d->parts.token;
	cache_put(d->core->cache, key, d->token);
	return true;
}

/* Replaces an unchecked "iss" by the Security's name. Otherwise, a token could pose as one of
 * another issuer, and use up the limits of that issuer's users. */
static void token_name_issuer(struct decision *d)
{
	d->user = *d->token;
	d->user.issuer = d->issuer->issuer;
	d->token = &d->user;
}

/* A token that no issuer accepts may still be one that the key manager knows. */
bool bearer_is_good(struct decision *d)
{
	bool by_issuer = d->required->n_issuers > 0;
	size_t scheme;

	if (by_issuer && token_is_good(d)) {
		if (d->issuer->ignores_iss)
			token_name_issuer(d);
		/* This is final, whatever a key manager says. */
		return token_is_usable(d, d->token, d->issuer->proxy_verifies_binding);
	}
	if (d->verdict->kind == VERDICT_WAIT || !decision_accepts(d, SCHEME_OAUTH, &scheme))
		return by_issuer ? false : decision_refuse(d, REFUSAL_TOKEN_NOT_ACCEPTED);
	decision_forget_refusal(d);
	return opaque_is_good(d, scheme);
}
