#include "gateway/core/auth/audience.h"

#include "gateway/core/auth/credentials.h"
#include "gateway/core/decision.h"
#include "lib/api/caller/admission.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Keycloak names the client that may introspect a token, and WSO2's key manager the token's own
 * client. If the latter stands beside another audience, the token is meant for that other one. */
static bool opaque_token_is_for_gateway(const struct token *t, const char *login)
{
	return token_has_default_audience(t) || (login && texts_have(t->audience, login)) ||
	       (t->audience.bytes == strlen(t->client) + 1 && str_eq(t->audience.at, t->client));
}

static bool opaque_token_check(
	struct decision *d, const struct token *t, const char *audience, const char *login)
{
	if (audience)
		return token_has_audience(t, audience) ||
		       decision_refuse_audience(d, t, &(struct contract_words){ &audience, 1 });
	return opaque_token_is_for_gateway(t, login) || audience_refuse_unexpected(d, t);
}

bool audience_check_opaque(struct decision *d, size_t scheme, const struct token *t)
{
	const struct contract_scheme *s = &d->core->contract->schemes[scheme];
	const struct credential_set *file =
		d->core->credentials ? &d->core->credentials->sets[scheme] : NULL;

	if (!opaque_token_check(d, t, s->audience, file ? file->username : NULL))
		return false;
	/* The Security's file is newer than the contract of an invalid API. */
	return s->is_soap || !file || !file->endpoint ||
	       opaque_token_check(d, t, file->audience, file->username);
}

/* Returns whether a Security with this audience would admit the tokens of other applications.
 * Keycloak adds its built-in clients to the tokens of every client. */
static bool audience_is_common(const char *audience)
{
	static const char *const common[] = { "account", "broker", "realm-management",
		SECURITY_ANY_AUDIENCE, "" };

	return str_is_among(audience, common, ARRAY_LEN(common));
}

/* Returns the token's first audience that is not common, or NULL if there is none. */
static const char *specific_audience_find(const struct token *t)
{
	for (size_t at = 0; at < t->audience.bytes; at += strlen(t->audience.at + at) + 1)
		if (!audience_is_common(t->audience.at + at))
			return t->audience.at + at;
	return NULL;
}

static const char *audience_advise(struct arena *a, const struct token *t, bool is_opaque)
{
	const char *specific = specific_audience_find(t);
	const char *shown =
		utf8_repair(a, arena_printf(a, "%.70s", specific ? specific : t->audience.at));

	if (t->resembles_id_token)
		return arena_printf(a,
			"claim aud is \"%s\", and this is an ID token; send an access token, or see the table of providers in the reference for Security",
			shown);
	if (!specific)
		return arena_printf(a,
			"claim aud is \"%s\", as in the tokens of other applications; let the issuer add an audience for this API (in Keycloak, with a mapper)%s",
			shown,
			is_opaque ? "" : ", or add to the Security: claims: {azp: [CLIENT]}");
	return arena_printf(a,
		"claim aud is \"%s\"; if such tokens are meant for this API, add to the Security: audience: \"%s\"",
		shown, shown);
}

bool audience_refuse_unexpected(struct decision *d, const struct token *t)
{
	d->verdict->detail = audience_advise(d->a, t, d->is_opaque);
	return decision_refuse(d, REFUSAL_AUDIENCE);
}
