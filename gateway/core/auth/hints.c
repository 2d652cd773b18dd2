#include "gateway/core/auth/hints.h"

#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/place.h"
#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/telemetry/usage.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Returns the number of the operation's scheme for issued API keys, or SIZE_MAX if it has none. */
static size_t key_scheme_find(const struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;

	for (size_t i = 0; i < op->n_schemes; i++) {
		const struct contract_scheme *s = &d->core->contract->schemes[op->schemes[i]];

		if (s->type == SCHEME_API_KEY && !s->has_consumers)
			return op->schemes[i];
	}
	return SIZE_MAX;
}

/* Returns the place of API keys that the portal's pages name, too. */
static struct key_location key_location_of(const struct decision *d, size_t scheme)
{
	const struct contract_operation *op = d->verdict->operation;
	const struct contract *c = d->core->contract;

	return op->n_key_locations > 0 ? c->key_locations[op->key_locations[0]]
				       : scheme_key_location(&c->schemes[scheme]);
}

/* Returns whether a key was checked and refused, so that its place is not the problem. */
static bool key_was_checked(const struct decision *d, const struct key_location *k)
{
	const struct contract_api *api = d->route.api;
	struct span value;

	if (api->auth_scheme)
		return true;
	if (k->in == KEY_IN_QUERY)
		return query_find(d->a, d->target.query, k->name, &value);
	return !str_eq(k->name, api->auth_header) && decision_header(d, k->name, &value) > 0;
}

/* Returns whether the portal has issued the key. If so, the call counts for the key's application,
 * whose page then shows the error. */
static bool portal_key_attribute(struct decision *d, struct span sent)
{
	struct token_parts unverified;
	struct token key;
	struct span id;

	if (token_read(d->a, sent, &unverified) ||
		!token_is_from_portal(d->core, &unverified.token) ||
		!texts_have(unverified.token.audience, API_KEY_PORTAL_AUDIENCE) ||
		!decision_may_log_in(d) || !portal_key_read(d->a, &d->core->portal, sent, &key))
		return false;
	id = usage_key_id(key.id);
	if (id.n > 0)
		d->verdict->key_id = id;
	d->verdict->application_id = span_of(key.application_id);
	d->verdict->refused_application = span_of(key.application);
	return true;
}

/* Consumers' keys are not recognized, because that would allow guesses outside the budget. */
static bool key_is_from_gateway(const struct decision *d, size_t scheme, struct span sent)
{
	const struct credentials *credentials = d->core->credentials;
	struct token key;

	return scheme != SIZE_MAX && credentials && credentials->sets[scheme].is_loaded &&
	       api_key_read(d->a, &credentials->sets[scheme], sent, &key) == REFUSAL_NONE;
}

void misplaced_key_explain(struct decision *d)
{
	struct verdict *v = d->verdict;
	const size_t scheme = key_scheme_find(d);
	const char *remedy = "This operation does not accept such keys";
	struct span sent;

	if (v->kind != VERDICT_ANSWER || v->status != 401 ||
		decision_header(d, d->route.api->auth_header, &sent) != 1 ||
		!credentials_by(sent, "bearer", &sent))
		return;
	if (scheme != SIZE_MAX) {
		const struct key_location k = key_location_of(d, scheme);

		if (key_was_checked(d, &k))
			return;
		remedy = arena_printf(d->a, "Send the key alone, without Bearer, in the %s %s",
			k.in == KEY_IN_QUERY ? "query parameter" : "header", k.name);
	}
	if (key_is_from_gateway(d, scheme, sent) || portal_key_attribute(d, sent))
		fault_describe(d->a, v->refusal,
			arena_printf(d->a, "An API key was sent as an access token. %s", remedy),
			v);
}

static bool entry_has_several_keys(const struct contract_operation *op, uint32_t entry)
{
	size_t n = 0;

	for (size_t i = 0; i < op->n_requirements; i++)
		n += op->requirements[i].is_key && op->requirements[i].entry == entry;
	return n > 1;
}

static const char *key_describe(const struct decision *d, const struct contract_requirement *r)
{
	const struct key_location k =
		entry_has_several_keys(d->verdict->operation, r->entry)
			? scheme_key_location(&d->core->contract->schemes[r->schemes[0]])
			: key_location_of(d, r->schemes[0]);

	if (k.in == KEY_IN_COOKIE)
		return arena_printf(
			d->a, "an API key in the cookie %s", k.cookie ? k.cookie : k.name);
	return arena_printf(d->a, "an API key in the %s %s",
		k.in == KEY_IN_QUERY ? "query parameter" : "header", k.name);
}

/* Returns NULL for the header of an operation that accepts only keys. */
static const char *requirement_describe(
	const struct decision *d, const struct contract_requirement *r)
{
	bool has_tokens = r->n_issuers > 0;
	bool has_users = false;
	const char *credential;

	if (r->is_key)
		return key_describe(d, r);
	for (size_t i = 0; i < r->n_schemes; i++) {
		const enum scheme_type type = d->core->contract->schemes[r->schemes[i]].type;

		has_tokens |= type == SCHEME_OAUTH;
		has_users |= type == SCHEME_BASIC;
	}
	if (!has_tokens && !has_users)
		return NULL;
	if (!has_users)
		credential = "a Bearer token";
	else
		credential =
			has_tokens ? "a Bearer token or Basic credentials" : "Basic credentials";
	return arena_printf(d->a, "%s in the header %s", credential, d->route.api->auth_header);
}

/* Describes each entry of the operation's `security`, and leaves out repetitions. */
static struct vec alternatives_list(const struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;
	struct vec alternatives = { 0 };
	char *text = NULL;

	for (size_t i = 0; i < op->n_requirements; i++) {
		const struct contract_requirement *r = &op->requirements[i];
		const char *credential = requirement_describe(d, r);

		if (!credential)
			continue;
		text = arena_printf(
			d->a, "%s%s%s", text ? text : "", text ? " and " : "", credential);
		if (i + 1 < op->n_requirements && r[1].entry == r->entry)
			continue;
		if (!vec_has_str(&alternatives, text))
			vec_add(d->a, &alternatives, text);
		text = NULL;
	}
	return alternatives;
}

/* Returns whether the refused credential may be an API key that was sent as a token. */
static bool key_may_be_misplaced(const struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;
	const enum refusal_id why = d->verdict->refusal;

	/* With authHeader.scheme, a bearer token has been tried as a key. */
	if (d->route.api->auth_scheme ||
		(why != REFUSAL_TOKEN_NOT_ACCEPTED && why != REFUSAL_BASIC_NOT_ACCEPTED &&
			why != REFUSAL_UNKNOWN_SCHEME && why != REFUSAL_NOT_THREE_PARTS &&
			why != REFUSAL_INACTIVE))
		return false;
	for (size_t i = 0; i < op->n_requirements; i++)
		if (op->requirements[i].is_key)
			return true;
	return false;
}

void missing_credentials_explain(struct decision *d)
{
	struct verdict *v = d->verdict;
	const int code = refusals[v->refusal].code;

	/* Another description is more specific. The endpoint /apikey has no operation. */
	if (!v->operation || !v->refusal || v->description != fault_find(code)->description)
		return;
	if (code != refusals[REFUSAL_NO_CREDENTIALS].code && !key_may_be_misplaced(d))
		return;
	const char *description = v->description;
	const struct vec alternatives = alternatives_list(d);

	vec_foreach (const char *, text, &alternatives)
		description = arena_printf(
			d->a, "%s%s%s", description, text_i == 0 ? ": send " : ", or ", text);
	fault_describe(d->a, v->refusal, description, v);
}
