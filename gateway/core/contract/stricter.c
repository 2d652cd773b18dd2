/* Decides whether a request that passes the rules of one operation (`ours`) could fail those of
 * another (`theirs`). The gateway needs this when a backend might route an ambiguous path to the
 * other operation.
 *
 * An operation's OpenAPI `security` is a list of alternatives, called entries. An entry has a
 * requirement for each API key that it needs, and may have one for a token or a password. */
#include "gateway/core/contract/stricter.h"

#include "gateway/core/auth/claim_rule.h"
#include "lib/base/str.h"

static bool numbers_are_among(const size_t *some, size_t n_some, const size_t *all, size_t n_all)
{
	for (size_t i = 0; i < n_some; i++) {
		size_t k = 0;

		while (k < n_all && all[k] != some[i])
			k++;
		if (k == n_all)
			return false;
	}
	return true;
}

static size_t words_count_among(const struct contract_words *some, const struct contract_words *all)
{
	size_t n = 0;

	for (size_t i = 0; i < some->n; i++) {
		size_t k = 0;

		while (k < all->n && !str_eq(all->at[k], some->at[i]))
			k++;
		/* Count the word if the search has found it. */
		n += k < all->n;
	}
	return n;
}

/* Returns whether every token that satisfies `had` also satisfies `needed`. The flags mean that all
 * scopes of that list are required, rather than any one. */
static bool scopes_imply(const struct contract_words *had, bool has_all,
	const struct contract_words *needed, bool needs_all)
{
	if (needed->n == 0)
		return true;
	if (has_all)
		return words_count_among(needed, had) >= (needs_all ? needed->n : 1);
	/* The token may have any single scope of `had`, so each of them must suffice alone. */
	return had->n > 0 && words_count_among(had, needed) == had->n &&
	       (!needs_all || needed->n == 1);
}

/* Finds the requirement for an API key's scheme in one entry of `security` or, if key is SIZE_MAX,
 * the requirement for other credentials. Returns NULL if there is none. */
static const struct contract_requirement *entry_find(
	const struct contract_operation *op, uint32_t entry, size_t key)
{
	for (size_t i = 0; i < op->n_requirements; i++) {
		const struct contract_requirement *r = &op->requirements[i];

		if (r->entry == entry && key == (r->is_key ? r->schemes[0] : SIZE_MAX))
			return r;
	}
	return NULL;
}

/* Returns whether the requirement is the one that identifies the client. An API key is only an
 * addition if its entry of `security` also requires other credentials. */
static bool requirement_identifies_client(
	const struct contract_operation *op, const struct contract_requirement *r)
{
	return !r->is_key || !entry_find(op, r->entry, SIZE_MAX);
}

/* Returns whether every caller that meets p also meets q, each taken together with the API keys of
 * its entry. */
static bool requirement_implies(const struct contract_operation *ours,
	const struct contract_requirement *p, const struct contract_operation *theirs,
	const struct contract_requirement *q)
{
	if (!q->is_key &&
		!(numbers_are_among(p->issuers, p->n_issuers, q->issuers, q->n_issuers) &&
			numbers_are_among(p->schemes, p->n_schemes, q->schemes, q->n_schemes) &&
			scopes_imply(&p->scopes, ours->all_scopes, &q->scopes, theirs->all_scopes)))
		return false;
	/* Each API key of q's entry must also be in p's entry, with sufficient scopes. */
	for (size_t i = 0; i < theirs->n_requirements; i++) {
		const struct contract_requirement *r = &theirs->requirements[i];
		const struct contract_requirement *our_key;

		if (!r->is_key || r->entry != q->entry)
			continue;
		our_key = entry_find(ours, p->entry, r->schemes[0]);
		if (!our_key || !scopes_imply(&our_key->scopes, ours->all_scopes, &r->scopes,
					theirs->all_scopes))
			return false;
	}
	return requirement_identifies_client(theirs, q);
}

/* Returns whether a client that the operation `ours` admits might be refused by the operation
 * `theirs`. */
static bool security_is_stricter(
	const struct contract_operation *theirs, const struct contract_operation *ours)
{
	if (!theirs->secured)
		return false;
	if (!ours->secured || (ours->optional && !theirs->optional) ||
		!claim_rules_imply(&ours->claims, &theirs->claims))
		return true;
	/* Each way to authenticate for `ours` must satisfy some requirement of `theirs`. */
	for (size_t i = 0; i < ours->n_requirements; i++) {
		const struct contract_requirement *p = &ours->requirements[i];
		bool is_implied = !requirement_identifies_client(ours, p);

		for (size_t k = 0; !is_implied && k < theirs->n_requirements; k++)
			is_implied = requirement_implies(ours, p, theirs, &theirs->requirements[k]);
		if (!is_implied)
			return true;
	}
	return false;
}

bool access_is_stricter(struct api_operation theirs, struct api_operation ours)
{
	const struct contract_api *api = theirs.api;

	if (api != ours.api &&
		(api->source_ranges || api->transport.only != TRANSPORT_BOTH ||
			api->transport.client_cert == CLIENT_CERT_MANDATORY ||
			theirs.operation->secured)) /* another API has its own subscriptions */
		return true;
	return security_is_stricter(theirs.operation, ours.operation);
}

static bool hooks_are_stricter(
	const struct contract_hooks *theirs, const struct contract_hooks *ours)
{
	return (theirs->request && theirs->request != ours->request) ||
	       (theirs->response && theirs->response != ours->response);
}

static bool validation_is_enforced(struct api_operation o)
{
	const enum validation_level level = validation_of(o.api, o.operation).requests;

	return (o.operation->n_parameters > 0 && level == VALIDATION_ENFORCE) ||
	       (o.operation->request && level != VALIDATION_REPORT);
}

/* An authorization service or an API's request hook always counts as stricter, because it may
 * decide by the operation. So does an operation's rate limit, which has its own counter. */
bool checks_are_stricter(struct api_operation theirs, struct api_operation ours)
{
	const struct contract_operation *x = theirs.operation, *y = ours.operation;
	const struct contract_api *api = theirs.api;

	if (api != ours.api && (api->tier.name || api->rate_limits.n > 0 || api->hooks.response))
		return true;
	return api->authorization || api->hooks.request ||
	       hooks_are_stricter(&x->hooks, &y->hooks) || x->tier.name || x->rate_limits.n > 0 ||
	       validation_is_enforced(theirs) ||
	       (x->max_body_bytes > 0 &&
		       (y->max_body_bytes == 0 || x->max_body_bytes < y->max_body_bytes));
}
