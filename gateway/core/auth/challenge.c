#include "gateway/core/auth/challenge.h"

#include "gateway/core/auth/hints.h"
#include "gateway/core/decision.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_CHALLENGE = 2048, /* many proxies accept only 4 kB of response headers */
};

const char *scope_at_server(const struct decision *d, const struct contract_operation *op,
	struct span server, const char *scope)
{
	for (size_t i = 0; i < op->n_issuers; i++) {
		const struct contract_issuer *s = &d->core->contract->issuers[op->issuers[i]];

		if (s->scope_prefix && span_is(server, s->issuer))
			return arena_printf(d->a, "%s%s", s->scope_prefix, scope);
	}
	return scope;
}

void challenge_add_scopes(const struct decision *d, struct span server, struct str *s)
{
	const struct contract_operation *op = d->verdict->operation;
	bool has_scope = false;

	for (size_t i = 0; i < op->n_scopes; i++) {
		const char *scope = scope_at_server(d, op, server, op->scopes[i]);

		if (span_is_printable(span_of(scope)) && !strpbrk(scope, "\"\\")) {
			str_addf(s, "%s%s", has_scope ? " " : ", scope=\"", scope);
			has_scope = true;
		}
	}
	str_add(s, has_scope ? "\"" : "");
}

static void login_challenges_add(struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation; /* /apikey has none */
	const char *const texts[] = {
		[SCHEME_BASIC] = "Basic realm=\"api\", charset=\"UTF-8\"",
		[SCHEME_OAUTH] = d->verdict->fault_code == refusals[REFUSAL_INACTIVE].code &&
						 d->credentials.n > 0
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

/* Returns whether callers can send a token, or an API key in place of one. */
static bool operation_accepts_bearer(const struct decision *d)
{
	const struct contract_operation *op = d->verdict->operation;

	for (size_t i = 0; i < op->n_schemes; i++) {
		const enum scheme_type type = d->core->contract->schemes[op->schemes[i]].type;

		if (type == SCHEME_OAUTH || (type == SCHEME_API_KEY && d->route.api->auth_scheme))
			return true;
	}
	return op->n_issuers > 0;
}

static void scope_challenge_add(struct decision *d)
{
	struct answer_header *header = arena_alloc(d->a, sizeof(*header));
	struct str s;

	str_init(&s, d->a, MAX_CHALLENGE);
	str_add(&s, CHALLENGE_INSUFFICIENT_SCOPE);
	challenge_add_scopes(d, d->verdict->issuer, &s);
	header->name = "WWW-Authenticate";
	header->value = s.overflow ? CHALLENGE_INSUFFICIENT_SCOPE : s.ptr;
	d->verdict->headers = header;
	d->verdict->n_headers = 1;
}

void challenges_add(struct decision *d)
{
	const struct verdict *v = d->verdict;
	const bool lacks_scope = v->refusal == REFUSAL_SCOPE || v->refusal == REFUSAL_OPAQUE_SCOPE;

	if (v->status == 401) {
		missing_credentials_explain(d);
		login_challenges_add(d);
	}
	/* mcp_challenge_add writes this challenge for a tool call, with further parameters. */
	if (lacks_scope && !d->mcp && operation_accepts_bearer(d))
		scope_challenge_add(d);
}
