/* Who calls, and whether that satisfies an entry of the operation's `security`. */
#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/consumers.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/hints.h"
#include "gateway/core/auth/jwt/claims.h"
#include "gateway/core/auth/jwt/token_cache.h"
#include "gateway/core/auth/permission.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/cors.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/telemetry/usage.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

static enum live_status token_status(const struct decision *d, const struct token *t)
{
	const struct core *core = d->core;

	if (*t->id)
		return revoked_judge(core->live, d->a, t->id);
	/* Without an id, only the client is known. */
	if (revoked_is_suspended(core->live, d->a, t->client))
		return LIVE_SUSPENDED;
	return revoked_has_key(core->live, t->client) ? LIVE_REVOKED : LIVE_VALID;
}

bool token_is_not_revoked(struct decision *d, const struct token *t)
{
	const struct core *core = d->core;
	const enum live_status status = token_status(d, t);

	if (status == LIVE_SUSPENDED)
		return decision_refuse(d, REFUSAL_SUSPENDED);
	if (status == LIVE_REVOKED || revoked_has(core->revoked, t->id))
		return decision_refuse(d, REFUSAL_REVOKED);
	if (!core->live && token_is_from_portal(core, t))
		return decision_refuse(d, REFUSAL_REVOCATIONS_NOT_LOADED);
	return true;
}

static struct span text_copy(struct arena *a, const char *text)
{
	return span_of(str_empty(text) ? "" : arena_dup(a, text));
}

/* ---- the header ---- */

static bool user_is_good(struct decision *d)
{
	const struct user *u;
	const enum refusal_id why = basic_check(d->a, d->core->contract, d->required,
		d->core->credentials, d->credentials, &u, &d->scheme);

	if ((!why || why == REFUSAL_WRONG_PASSWORD) && !decision_may_use_scheme(d, d->scheme))
		return false;
	if (why) {
		d->verdict->subject = basic_user_name(d->a, d->credentials);
		return decision_refuse(d, why);
	}
	d->user = token_empty();
	d->user.subject = u->name;
	d->user.application = d->user.application_id = "anonymous";
	d->user.application_tier = "Unlimited";
	d->user.scope = u->scopes;
	token_select_values(d->a, d->core, &d->user);
	d->token = &d->user;
	return true;
}

/* Bearer always counts: the portal's samples and MCP clients know no other scheme. */
static bool token_find(const struct contract_api *api, struct span header, struct span *ret)
{
	if (credentials_by(header, "bearer", ret))
		return true;
	if (!api->auth_scheme)
		return false;
	if (*api->auth_scheme)
		return credentials_by(header, api->auth_scheme, ret);
	if (span_before(header, ' ').n < header.n)
		return false;
	*ret = header;
	return true;
}

/* `tokenFrom`. Browsers also send a cookie with the requests that other sites cause. */
static enum refusal_id token_find_elsewhere(const struct decision *d, struct span *ret)
{
	const struct contract_api *api = d->route.api;
	struct span cookies;

	if (api->token_query && query_find(d->a, d->target.query, api->token_query, ret) &&
		ret->n > 0)
		return REFUSAL_NONE;
	if (!api->token_cookie || decision_header(d, "cookie", &cookies) == 0 ||
		!cookie_find(cookies, api->token_cookie, true, ret) || ret->n == 0)
		return REFUSAL_NO_CREDENTIALS;
	*ret = cookie_unquote(*ret);
	if (!cors_admits_cookie(d->a, operation_cors(api, d->verdict->operation), d->request))
		return REFUSAL_COOKIE_ORIGIN;
	return REFUSAL_NONE;
}

static bool header_is_good(struct decision *d)
{
	struct span value;
	size_t n = decision_header(d, d->route.api->auth_header, &value);

	if (value.n == 0) {
		const enum refusal_id why = token_find_elsewhere(d, &d->credentials);

		return why ? decision_refuse(d, why) : bearer_is_good(d);
	}
	if (n > 1)
		return decision_refuse(d, REFUSAL_CREDENTIALS_TWICE);
	if (token_find(d->route.api, value, &d->credentials))
		return bearer_is_good(d);
	if (!credentials_by(value, "basic", &d->credentials))
		return decision_refuse(d, REFUSAL_UNKNOWN_SCHEME);
	if (!decision_accepts(d, SCHEME_BASIC, &n))
		return decision_refuse(d, REFUSAL_BASIC_NOT_ACCEPTED);
	return decision_may_log_in(d) && user_is_good(d);
}

/* ---- API keys ---- */

/* How often the key was sent. One that belongs in a cookie may stand in a header of its name. */
static size_t key_find_at(const struct decision *d, const struct key_location *k, struct span *ret)
{
	struct span cookies;

	if (k->in == KEY_IN_QUERY)
		return query_find(d->a, d->target.query, k->name, ret);
	if (k->in == KEY_IN_COOKIE && decision_header(d, "cookie", &cookies) > 0 &&
		key_cookie_find(cookies, k, ret))
		return 1;
	return decision_header(d, k->name, ret);
}

/* Returns whether the value is a token or a password. Swagger 2 declares bearer tokens as an API
 * key in Authorization. */
static bool value_is_other_credential(
	const struct contract_api *api, const struct key_location *k, struct span value)
{
	if (k->in == KEY_IN_QUERY)
		return str_eq(k->name, api->token_query);
	if (k->in == KEY_IN_COOKIE)
		return str_eq(k->cookie ? k->cookie : k->name, api->token_cookie);
	return str_eq(k->name, api->auth_header) &&
	       (token_find(api, value, &value) || credentials_by(value, "basic", &value));
}

/* Looks for a key in the scheme's location, and then in the operation's. Returns how often it was
 * sent in the first location that has one. */
static size_t key_find(const struct decision *d, const struct contract_scheme *s, struct span *ret)
{
	const struct contract_operation *op = d->verdict->operation;
	const struct key_location own = scheme_key_location(s);
	size_t n = key_find_at(d, &own, ret);

	for (size_t i = 0; n == 0 && i < op->n_key_locations; i++) {
		const struct key_location *k =
			&d->core->contract->key_locations[op->key_locations[i]];

		n = key_find_at(d, k, ret);
		if (n > 0 && value_is_other_credential(d->route.api, k, *ret))
			n = 0;
	}
	return n;
}

static bool key_is_genuine(struct decision *d, size_t scheme, struct span sent)
{
	const struct cache_key key =
		question_key(&(struct core_question){ .scheme = scheme, .token = sent });
	const struct credential_set *set = &d->core->credentials->sets[scheme];
	const struct token *known = cache_get(d->core->keys, &key);
	enum refusal_id why = REFUSAL_NONE;

	if (known) {
		d->key = *known;
		return true;
	}
	if (!decision_may_log_in(d))
		return false;
	if (set->has_consumers)
		why = consumer_find(d->a, &set->consumers, sent, &d->key);
	else if (!portal_key_read(d->a, &d->core->portal, sent, &d->key))
		why = api_key_read(d->a, set, sent, &d->key);
	if (why)
		return decision_refuse(d, why);
	if (d->key.is_consumer || d->key.signer)
		claims_select(d->a, d->core->contract, &d->key);
	token_select_values(d->a, d->core, &d->key);
	cache_put(d->core->keys, &key, &d->key);
	return true;
}

/* The portal's keys are signed, and those of gateways have a MAC. */
static bool issued_key_is_valid(struct decision *d, const struct credential_set *set)
{
	const struct contract *c = d->core->contract;
	const int64_t now_s = d->request->now_s;
	const char *audience =
		d->key.signer ? API_KEY_PORTAL_AUDIENCE : set->rules[set->n_rules - 1].audience;
	enum refusal_id why =
		d->key.signer ? portal_key_judge(&d->core->portal, &d->key, c->clock_skew_s, now_s)
			      : api_key_judge(set, &d->key, d->route.api, c->clock_skew_s, now_s);

	if (why == REFUSAL_AUDIENCE)
		return decision_refuse_audience(
			d, &d->key, &(struct contract_words){ &audience, 1 });
	return why ? decision_refuse(d, why) : token_is_not_revoked(d, &d->key);
}

static bool consumer_key_is_valid(struct decision *d)
{
	struct verdict_consumer *holder = arena_alloc(d->a, sizeof(*holder));

	*holder = (struct verdict_consumer){ span_of(d->key_security),
		text_copy(d->a, d->key.subject), text_copy(d->a, d->key.plan) };
	d->verdict->key_holder = holder;
	return d->request->now_s < d->key.exp || decision_refuse(d, REFUSAL_KEY_EXPIRED);
}

/* If `sent` is empty, the key is in its own place. */
static bool key_is_good(struct decision *d, size_t scheme, struct span sent)
{
	const struct credentials *credentials = d->core->credentials;
	const size_t n = sent.n > 0 ? 1 : key_find(d, &d->core->contract->schemes[scheme], &sent);

	if (n == 0)
		return decision_refuse(d, d->token ? REFUSAL_NO_API_KEY : REFUSAL_NO_CREDENTIALS);
	if (n > 1)
		return decision_refuse(d, REFUSAL_KEY_TWICE);
	if (!credentials || !credentials->sets[scheme].is_loaded)
		return decision_refuse(d, REFUSAL_CREDENTIALS_NOT_LOADED);
	if (!decision_may_use_scheme(d, scheme) || !key_is_genuine(d, scheme, sent))
		return false;
	d->key_text = sent;
	d->key_security = d->core->contract->schemes[scheme].security;
	d->verdict->api_key_id = text_copy(d->a, d->key.id);
	if (!d->token)
		d->token = &d->key;
	if (d->token == &d->key)
		d->scheme = scheme;
	return d->key.is_consumer ? consumer_key_is_valid(d)
				  : issued_key_is_valid(d, &credentials->sets[scheme]);
}

/* ---- entries of `security` ---- */

static void caller_describe(struct decision *d)
{
	const struct token *t = d->token;
	struct verdict *v = d->verdict;

	v->has_caller = true;
	if (!t->has_application)
		v->issuer = text_copy(d->a, t->issuer);
	v->subject = text_copy(d->a, t->subject);
	v->application = text_copy(d->a, t->application);
	v->sandbox = t->sandbox;
	v->backend_jwt = text_copy(d->a, t->backend_jwt);
	if (d->issuer)
		v->token = d->credentials;
	else if (t == &d->key && t->signer)
		v->token = d->key_text;
	if (t->is_consumer)
		v->consumer =
			(struct span){ arena_dupn(d->a, t->introspected.at, t->introspected.bytes),
				t->introspected.bytes };
}

static struct permission header_permission(const struct decision *d)
{
	struct credential c = { .kind = CREDENTIAL_PASSWORD,
		.token = d->token,
		.required_scopes = d->required->scopes };

	if (d->issuer) {
		c.kind = CREDENTIAL_JWT;
		c.needs_subscription =
			d->issuer->validate_subscription || d->token->is_signed_by_portal;
	} else if (d->is_opaque) {
		c.kind = CREDENTIAL_OPAQUE_TOKEN;
		c.needs_subscription = d->token->needs_subscription;
	}
	return permission_decide(d, &c);
}

/* Returns the next API key of the entry that is being tried, or its first if `previous` is NULL. */
static const struct contract_requirement *entry_next_key(
	const struct decision *d, const struct contract_requirement *previous)
{
	const struct contract_operation *op = d->verdict->operation;
	const struct contract_requirement *r = previous ? previous + 1 : op->requirements;

	for (; r < op->requirements + op->n_requirements; r++)
		if (r->is_key && r->entry == d->required->entry)
			return r;
	return NULL;
}

static struct permission key_permission(
	const struct decision *d, const struct contract_requirement *r)
{
	/* In an entry that has only keys, the last one identifies the caller. */
	struct credential c = { .kind = CREDENTIAL_GATEWAY_KEY,
		.token = &d->key,
		.required_scopes = r->scopes,
		.is_additional = !d->required->is_key || entry_next_key(d, r) };

	if (d->key.is_consumer) {
		c.kind = CREDENTIAL_CONSUMER_KEY;
	} else if (d->key.signer) {
		c.kind = CREDENTIAL_PORTAL_KEY;
		c.needs_subscription = true;
	}
	return permission_decide(d, &c);
}

/* Returns the earlier refusal, unless the later one is the only one or has a higher rank. */
static struct permission permissions_combine(struct permission earlier, struct permission later)
{
	if (!earlier.refusal || refusals[later.refusal].rank > refusals[earlier.refusal].rank)
		return later;
	return earlier;
}

static bool permission_enforce(struct decision *d, struct permission p)
{
	if (!p.refusal)
		return true;
	d->verdict->detail = p.detail;
	return decision_refuse(d, p.refusal);
}

/* The portal of another installation gives its tokens ids of the same form. This installation's
 * portal would not know their applications, and would suspend them. */
static bool token_is_from_elsewhere(const struct core *core, const struct token *t)
{
	return core->portal.issuer && !str_empty(t->issuer) && !token_is_from_portal(core, t);
}

/* Checks d->required, and all API keys of its entry. first_key is optional. A missing or invalid
 * credential is reported rather than a lack of permission. */
static bool entry_is_satisfied(struct decision *d, struct span first_key)
{
	const struct contract_requirement *r = NULL;
	struct permission permission = { REFUSAL_NONE, NULL };
	bool ok = d->required->is_key || header_is_good(d);
	struct span key;

	if (ok && !d->required->is_key)
		permission = header_permission(d);
	while (ok && (r = entry_next_key(d, r))) {
		ok = key_is_good(d, r->schemes[0], r == d->required ? first_key : span_of(""));
		if (ok)
			permission = permissions_combine(permission, key_permission(d, r));
	}
	if (!d->token)
		return false;
	/* A genuine token counts for its application even if it is expired or revoked. */
	key = usage_key_id(d->token->id);
	if (key.n > 0 && !token_is_from_elsewhere(d->core, d->token))
		d->verdict->key_id = (struct span){ arena_dupn(d->a, key.at, key.n), key.n };
	d->verdict->application_id = text_copy(d->a, d->token->application_id);
	if (!ok) {
		d->verdict->refused_application = text_copy(d->a, d->token->application);
		return false;
	}
	caller_describe(d);
	return permission_enforce(d, permission);
}

/* An API key is tried by itself only where its entry has nothing but keys. */
static bool requirement_leads(
	const struct contract_operation *op, const struct contract_requirement *r)
{
	for (size_t i = 0; r->is_key && i < op->n_requirements; i++)
		if (op->requirements[i].entry == r->entry &&
			(!op->requirements[i].is_key || &op->requirements[i] < r))
			return false;
	return true;
}

bool consumer_is_permitted(struct core *core, const struct contract_api *api,
	const struct contract_operation *op, size_t scheme, const struct token *consumer)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct verdict v = { .operation = op };
	struct decision d = {
		.core = core, .a = a, .route.api = api, .key = *consumer, .verdict = &v
	};

	token_select_values(a, core, &d.key);
	for (size_t i = 0; i < op->n_requirements; i++) {
		d.required = &op->requirements[i];
		if (!requirement_leads(op, d.required))
			continue;
		for (const struct contract_requirement *r = NULL; (r = entry_next_key(&d, r));)
			if (r->schemes[0] == scheme && !key_permission(&d, r).refusal)
				return true;
	}
	return false;
}

static enum refusal_rank verdict_rank(const struct verdict *v)
{
	if (v->kind != VERDICT_WAIT)
		return refusals[v->refusal].rank;
	return v->wait.kind == WAIT_ISSUER_KEYS ? RANK_FETCHING_KEYS : RANK_INTROSPECTING;
}

bool client_is_known(struct decision *d)
{
	if (d->route.api->transport.client_cert != CLIENT_CERT_MANDATORY ||
		d->request->client_is_verified)
		return true;
	return decision_refuse(d, REFUSAL_NO_CLIENT_CERTIFICATE);
}

/* The portal signs its tokens as it signs its keys. */
static bool caller_has_key(const struct decision *d)
{
	return d->token && (!d->key.signer || texts_have(d->key.audience, API_KEY_PORTAL_AUDIENCE));
}

/* Many SDKs send an API key like a token, which `authHeader` allows. This is tried last, so that
 * tokens cost no more, but before a key manager gets to see it. *best is the verdict so far, which
 * stays if this is no key either, unless it claims that credentials are missing or have the wrong
 * scheme. */
static bool bearer_key_is_good(struct decision *d, struct verdict *best)
{
	const struct contract_operation *op = d->verdict->operation;
	const struct contract_api *api = d->route.api;
	struct span key, other;

	if (!api->auth_scheme || decision_header(d, api->auth_header, &key) != 1 ||
		!token_find(api, key, &key) || key.n == 0)
		return false;
	for (size_t i = 0; i < op->n_requirements; i++) {
		const struct contract_scheme *s;

		d->required = &op->requirements[i];
		if (!d->required->is_key || !requirement_leads(op, d->required))
			continue;
		s = &d->core->contract->schemes[d->required->schemes[0]];
		d->verdict->has_wrong_header =
			!str_eq(s->name, api->auth_header) && key_find(d, s, &other) > 0;
		if (entry_is_satisfied(d, key))
			return true;
		if (d->verdict->kind == VERDICT_WAIT) {
			*best = *d->verdict;
			return false;
		}
		if (caller_has_key(d) || verdict_rank(best) == RANK_ABSENT ||
			verdict_rank(best) == RANK_OTHER_SCHEME)
			*best = *d->verdict;
		decision_forget_refusal(d);
	}
	return false;
}

static bool any_entry_is_satisfied(struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;
	struct verdict *best = NULL;
	enum refusal_rank best_rank = RANK_NONE;
	bool has_wrong_header = false;
	bool is_introspecting = false;

	for (size_t i = 0; i < op->n_requirements; i++) {
		d->required = &op->requirements[i];
		/* A token that the key manager knows goes before an API key. A revoked token is
		 * good for no entry. */
		if (!requirement_leads(op, d->required) ||
			(d->required->is_key ? is_introspecting && best_rank != RANK_REVOKED
					     : best_rank == RANK_REVOKED))
			continue;
		d->verdict->has_wrong_header = d->required->is_key && has_wrong_header;
		if (entry_is_satisfied(d, span_of("")))
			return true;
		if (d->verdict->kind == VERDICT_WAIT && d->verdict->wait.kind == WAIT_LOGIN_BUDGET)
			return false;
		is_introspecting |= verdict_rank(d->verdict) == RANK_INTROSPECTING;
		if (verdict_rank(d->verdict) >= best_rank) {
			best = memcpy(arena_alloc(d->a, sizeof(*best)), d->verdict, sizeof(*best));
			best_rank = verdict_rank(best);
		}
		if (!d->required->is_key)
			has_wrong_header = best_rank == RANK_INVALID ||
					   best_rank == RANK_UNAVAILABLE ||
					   best_rank == RANK_FETCHING_KEYS;
		decision_forget_refusal(d);
	}
	if (!best)
		return decision_refuse(d, REFUSAL_NO_CREDENTIALS);
	if (best_rank != RANK_FORBIDDEN && best_rank != RANK_REVOKED && bearer_key_is_good(d, best))
		return true;
	*d->verdict = *best;
	misplaced_key_explain(d);
	return false;
}

/* Returns whether the request has something in any place from which the operation reads
 * credentials. */
static bool credentials_are_sent(const struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;
	struct span value;

	if (decision_header(d, d->route.api->auth_header, &value) > 0 ||
		token_find_elsewhere(d, &value) == REFUSAL_NONE)
		return true;
	for (size_t i = 0; i < op->n_schemes; i++) {
		const struct contract_scheme *s = &d->core->contract->schemes[op->schemes[i]];

		if (s->type == SCHEME_API_KEY && key_find(d, s, &value) > 0)
			return true;
	}
	return false;
}

/* Decides about a credential that has neither claims nor scopes. */
static struct permission bare_permission(const struct decision *d, enum credential_kind kind)
{
	const struct token nobody = token_empty();

	return permission_decide(d, &(struct credential){ .kind = kind, .token = &nobody });
}

bool caller_is_authorized(struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;

	if (!op->secured && !(op->identifies_callers && credentials_are_sent(d)))
		return operation_is_open(op) ||
		       permission_enforce(d, bare_permission(d, CREDENTIAL_SESSION));
	if (op->optional && d->request->client_is_verified && !credentials_are_sent(d))
		return permission_enforce(d, bare_permission(d, CREDENTIAL_CERTIFICATE));
	return any_entry_is_satisfied(d);
}
