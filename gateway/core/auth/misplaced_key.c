#include "gateway/core/auth/misplaced_key.h"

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
