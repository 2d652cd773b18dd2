#include "gateway/core/auth/subscription.h"

#include "gateway/core/auth/apikey.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/core/decision.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* Returns a text that begins with the token's client id. */
static const char *client_of(const struct token *t)
{
	return *t->id ? t->id : t->client;
}

static bool has_name_of(const struct token_subscription *s, const struct contract_api *api)
{
	return str_eq(s->title, api->title) && str_eq(s->version, api->version);
}

static bool has_listed_name(const struct decision *d, const struct token_subscription *s)
{
	const struct span names = decision_document(d)->names;
	const char *object = d->core->contract->object;

	return names.n > 0 && object &&
	       live_words_have(names, "",
		       live_name_hash(object, live_document_name(d->a, s->title, s->version)));
}

/* Finds the subscription under any name of the document, and prefers one that names the gateway.
 * Other issuers do not know which names the portal treats as one document. */
static struct token_subscription subscription_find(const struct decision *d, const struct token *t)
{
	const struct contract_api *api = d->route.api;
	const char *object = d->core->contract->object;
	struct token_subscription found = { 0 };
	struct texts rest = t->subscribed;
	struct token_subscription s;

	if (!token_is_from_portal(d->core, t))
		return token_subscription_find(t, api->title, api->version, object);
	while (!found.names_gateway && token_subscription_next(&rest, object, &s)) {
		if (!has_name_of(&s, api) && !has_listed_name(d, &s))
			continue;
		if (!found.tier || s.names_gateway)
			found = s;
	}
	return found;
}

bool subscription_is_covered(const struct decision *d, const struct token *t)
{
	const struct token_subscription s = subscription_find(d, t);
	const struct core *core = d->core;

	if (!s.tier)
		return false;
	if (s.names_gateway || !core->contract->object || !token_is_from_portal(core, t))
		return true;
	/* The portal issued this for an import that had not joined a running API. */
	return revoked_is_bound(core->live, d->a, t->id, decision_document(d)->key.text);
}

enum refusal_id subscription_block_refusal(const struct decision *d, const struct token *t)
{
	const enum live_block block = revoked_subscription_block(
		d->core->live, d->a, client_of(t), decision_document(d)->key.text);

	if (block == LIVE_BLOCKS_API_KEYS && texts_have(t->audience, API_KEY_PORTAL_AUDIENCE))
		return REFUSAL_KEY_COVERAGE;
	return block == LIVE_BLOCKS_CLIENT ? REFUSAL_SUBSCRIPTION_BLOCKED : REFUSAL_NONE;
}

bool subscription_was_unblocked(const struct decision *d, const struct token *t)
{
	if (!token_is_from_portal(d->core, t) || subscription_block_refusal(d, t))
		return false;
	/* The cache does not keep this claim, because only a refusal needs it. */
	const struct json *keys = json_get(token_payload(d->a, d->credentials), LIVE_BLOCKED_CLAIM);

	return json_has_str(keys, decision_document(d)->key.text);
}

const char *subscription_resolve(struct decision *d)
{
	const struct token_subscription s = subscription_find(d, d->token);
	const struct contract_api *api = d->route.api;
	const char *changed;

	if (str_empty(s.tier))
		return "";
	if (!has_name_of(&s, api)) {
		d->verdict->subscribed_title = arena_dup(d->a, s.title);
		d->verdict->subscribed_version = arena_dup(d->a, s.version);
	}
	changed = revoked_plan(
		d->core->live, d->a, client_of(d->token), decision_document(d)->key.text);
	return changed ? changed : s.tier;
}
