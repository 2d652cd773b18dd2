/* Who calls, and whether that satisfies an entry of the operation's `security`. */
#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/auth/token_cache.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/telemetry/usage.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

bool token_is_revoked(const struct core *core, const struct token *t)
{
	return revoked_has(core->revoked, t->id) || revoked_has(core->live, t->id) ||
	       revoked_has_key(core->live, t->client);
}

/* ---- the header ---- */

static bool user_is_good(struct decision *d)
{
	const struct user *u;
	const char *why;
	int code = basic_check(d->a, d->core->contract, d->required, d->core->credentials,
		d->credentials, &u, &why);

	if (code != 0) {
		d->verdict->subject = basic_user_name(d->a, d->credentials);
		return decision_refuse(d, code, why);
	}
	d->user = token_empty();
	d->user.subject = u->name;
	d->user.application = d->user.application_id = "anonymous";
	d->user.application_tier = "Unlimited";
	d->user.scope = u->scopes;
	d->token = &d->user;
	return true;
}

static bool header_is_good(struct decision *d)
{
	struct span value;
	size_t n = decision_header(d, d->route.api->auth_header, &value);

	if (value.n == 0)
		return decision_refuse(d, 900902, "no credentials");
	if (n > 1)
		return decision_refuse(d, 900901, "credentials given twice");
	if (credentials_by(value, "bearer", &d->credentials))
		return bearer_is_good(d);
	if (!credentials_by(value, "basic", &d->credentials))
		return decision_refuse(d, 900901, "unknown scheme");
	if (!decision_accepts(d, SCHEME_BASIC, &n))
		return decision_refuse(d, 900917, "basic credentials");
	return decision_may_log_in(d) && user_is_good(d);
}

/* ---- API keys ---- */

/* How often the key was sent. One that belongs in a cookie may stand in a header of its name. */
static size_t key_find(const struct decision *d, const struct contract_scheme *s, struct span *ret)
{
	struct span cookies;

	if (s->in == KEY_IN_QUERY)
		return query_find(d->a, d->target.query, s->name, ret);
	if (s->in == KEY_IN_COOKIE && decision_header(d, "cookie", &cookies) > 0 &&
		cookie_find(cookies, s->name, ret))
		return 1;
	return decision_header(d, s->name, ret);
}

static bool key_is_genuine(struct decision *d, size_t scheme, struct span sent)
{
	const struct cache_key key =
		question_key(&(struct core_question){ .scheme = scheme, .token = sent });
	const struct token *known = cache_get(d->core->keys, &key);
	const char *why = NULL;

	if (known) {
		d->key = *known;
		return true;
	}
	if (!decision_may_log_in(d))
		return false;
	if (!portal_key_read(d->a, &d->core->portal, sent, &d->key))
		why = api_key_read(d->a, &d->core->credentials->sets[scheme], sent, &d->key);
	if (why)
		return decision_refuse(d, 900901, why);
	cache_put(d->core->keys, &key, &d->key);
	return true;
}

static bool key_is_good(struct decision *d, size_t scheme)
{
	const struct credentials *credentials = d->core->credentials;
	const struct contract *c = d->core->contract;
	const int64_t now_s = d->request->now_s;
	struct span sent;
	const size_t n = key_find(d, &c->schemes[scheme], &sent);
	const char *why;

	if (n == 0)
		return decision_refuse(d, 900902, d->token ? "no API key" : "no credentials");
	if (n > 1)
		return decision_refuse(d, 900901, "key given twice");
	if (!credentials || !credentials->sets[scheme].is_loaded)
		return decision_refuse(d, 900900, "credentials not loaded");
	if (!key_is_genuine(d, scheme, sent))
		return false;
	if (!d->token)
		d->token = &d->key;
	/* The portal's keys are signed, the others have a MAC. */
	why = d->key.signer ? portal_key_judge(&d->core->portal, &d->key, d->route.api, c->object,
				      c->clock_skew_s, now_s)
			    : api_key_judge(&credentials->sets[scheme], &d->key, d->route.api,
				      c->clock_skew_s, now_s);
	if (!why && token_is_revoked(d->core, &d->key))
		why = "revoked";
	return !why || decision_refuse(d, str_eq(why, "subscription") ? 900908 : 900901, why);
}

/* ---- entries of `security` ---- */

static struct span text_copy(struct arena *a, const char *text)
{
	return span_of(str_empty(text) ? "" : arena_dup(a, text));
}

static bool scopes_suffice(const struct decision *d)
{
	const struct contract_words *scopes = &d->required->scopes;

	if (scopes->n == 0 || d->required->is_key || d->token->is_judged)
		return true;
	for (size_t i = 0; d->verdict->operation->all_scopes && i < scopes->n; i++)
		if (!token_has_scope(d->token, &scopes->at[i], 1))
			return false;
	return token_has_scope(d->token, scopes->at, scopes->n);
}

static bool caller_is_permitted(struct decision *d)
{
	const struct contract_api *api = d->route.api;

	if (!d->token->has_application)
		d->verdict->issuer = text_copy(d->a, d->token->issuer);
	d->verdict->subject = text_copy(d->a, d->token->subject);
	d->verdict->application = text_copy(d->a, d->token->application);
	d->verdict->sandbox = d->token->sandbox;
	d->verdict->backend_jwt = text_copy(d->a, d->token->backend_jwt);
	if (d->issuer)
		d->verdict->token = d->credentials;
	if (revoked_blocks_api(d->core->live))
		return decision_refuse(d, 900907, "API blocked");
	if (!scopes_suffice(d)) {
		if (!d->is_opaque)
			return decision_refuse(d, 900910, "scope");
		fault_opaque_scope(d->a, d->verdict);
		return false;
	}
	if ((d->token->needs_subscription || (d->issuer && d->issuer->validate_subscription)) &&
		!token_is_subscribed(d->token, api->title, api->version, d->core->contract->object))
		return decision_refuse(d, 900908, "subscription");
	return true;
}

/* d->required, and all API keys of its entry. */
static bool entry_is_satisfied(struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;
	bool ok = d->required->is_key || header_is_good(d);
	struct span key;

	for (size_t i = 0; ok && i < op->n_requirements; i++)
		if (op->requirements[i].is_key && op->requirements[i].entry == d->required->entry)
			ok = key_is_good(d, op->requirements[i].schemes[0]);
	if (!d->token)
		return false;
	/* A genuine token counts for its application even if it is expired or revoked. */
	key = usage_key_id(d->token->id);
	if (key.n > 0)
		d->verdict->key_id = (struct span){ arena_dupn(d->a, key.at, key.n), key.n };
	d->verdict->application_id = text_copy(d->a, d->token->application_id);
	return ok && caller_is_permitted(d);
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

/* The caller gets the refusal of the entry that it came closest to. */
enum rank {
	RANK_ABSENT,
	RANK_OTHER_SCHEME,
	RANK_OTHER_ISSUER,
	RANK_INVALID,
	RANK_FORBIDDEN,
	RANK_UNDECIDED,
	RANK_REVOKED,
};

static enum rank refusal_rank(const struct verdict *v)
{
	if (str_eq(v->reason, "revoked"))
		return RANK_REVOKED;
	if (v->kind == VERDICT_ASK)
		return RANK_UNDECIDED;
	if (v->status == 403 || v->fault_code == 900907)
		return RANK_FORBIDDEN;
	if (str_eq(v->reason, "issuer"))
		return RANK_OTHER_ISSUER;
	if (v->fault_code == 900917)
		return RANK_OTHER_SCHEME;
	return str_eq(v->reason, "no credentials") ? RANK_ABSENT : RANK_INVALID;
}

/* A token that the key manager knows goes before an API key. A revoked one is good for no entry. */
static bool refusal_excludes(const struct verdict *v, const struct contract_requirement *r)
{
	return v && (r->is_key ? v->kind == VERDICT_ASK : str_eq(v->reason, "revoked"));
}

bool caller_is_authorized(struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;
	struct verdict *best = NULL;
	enum rank header_rank = RANK_ABSENT;

	for (size_t i = 0; i < op->n_requirements; i++) {
		d->required = &op->requirements[i];
		if (!requirement_leads(op, d->required) || refusal_excludes(best, d->required))
			continue;
		d->verdict->has_wrong_header = d->required->is_key && header_rank == RANK_INVALID;
		if (entry_is_satisfied(d))
			return true;
		if (d->verdict->kind == VERDICT_LATER)
			return false;
		if (!best || refusal_rank(d->verdict) >= refusal_rank(best))
			best = memcpy(arena_alloc(d->a, sizeof(*best)), d->verdict, sizeof(*best));
		if (!d->required->is_key)
			header_rank = refusal_rank(best);
		decision_forget_refusal(d);
	}
	if (!best)
		return decision_refuse(d, 900902, "no credentials");
	best->fetch_keys_of = d->verdict->fetch_keys_of;
	best->has_unknown_kid = d->verdict->has_unknown_kid;
	*d->verdict = *best;
	return false;
}

void challenges_add(struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation; /* /apikey has none */
	const char *const texts[] = {
		[SCHEME_BASIC] = "Basic realm=\"api\", charset=\"UTF-8\"",
		[SCHEME_OAUTH] = d->verdict->fault_code == 900901 && d->credentials.n > 0
					 ? "Bearer realm=\"api\", error=\"invalid_token\""
					 : "Bearer realm=\"api\"",
		[SCHEME_API_KEY] = "ApiKey realm=\"api\"",
	};
	bool accepted[ARRAY_LEN(texts)] = {
		[SCHEME_BASIC] = !op, [SCHEME_OAUTH] = op && op->n_issuers > 0
	};
	struct answer_header *headers = arena_alloc(d->a, ARRAY_LEN(texts) * sizeof(*headers));

	for (size_t i = 0; op && i < op->n_schemes; i++)
		accepted[d->core->contract->schemes[op->schemes[i]].type] = true;
	d->verdict->headers = headers;
	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		if (accepted[i])
			headers[d->verdict->n_headers++] =
				(struct answer_header){ "WWW-Authenticate", texts[i] };
}
