/* Decides whether a request that passes the rules of one operation (`ours`) could fail those of
 * another (`theirs`). The gateway needs this when a backend might route an ambiguous path to the
 * other operation.
 *
 * An operation's OpenAPI `security` is a list of alternatives, called entries. An entry has a
 * requirement for each API key that it needs, and may have one for a token or a password. */
#include "gateway/core/contract/stricter.h"

#include "gateway/core/auth/claim_rule.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/cors.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/source_ranges.h"
#include "lib/base/str.h"

#define NO_API_KEY SIZE_MAX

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
		if (k < all->n)
			n++;
	}
	return n;
}

bool scopes_imply(const struct contract_words *given, bool all_are_given,
	const struct contract_words *needed, bool needs_all)
{
	if (needed->n == 0)
		return true;
	/* The token has every given scope, so count the needed scopes among them. */
	if (all_are_given)
		return words_count_among(needed, given) >= (needs_all ? needed->n : 1);
	/* The token may have any single scope of `given`, so each of them must suffice alone. */
	return given->n > 0 && words_count_among(given, needed) == given->n &&
	       (!needs_all || needed->n == 1);
}

/* Finds the requirement for an API key's scheme in one entry of `security` or, if key is
 * NO_API_KEY, the requirement for other credentials. Returns NULL if there is none. */
static const struct contract_requirement *requirement_find(
	const struct contract_operation *op, uint32_t entry, size_t key)
{
	for (size_t i = 0; i < op->n_requirements; i++) {
		const struct contract_requirement *r = &op->requirements[i];

		if (r->entry == entry && key == (r->is_key ? r->schemes[0] : NO_API_KEY))
			return r;
	}
	return NULL;
}

/* Returns whether the requirement identifies the client. In an entry with a token and an API key,
 * only the token does. In an entry with only API keys, each key does. */
static bool requirement_identifies_client(
	const struct contract_operation *op, const struct contract_requirement *r)
{
	return !r->is_key || !requirement_find(op, r->entry, NO_API_KEY);
}

/* Returns whether each issuer and scheme that `some` accepts is also accepted by `all`. */
static bool credentials_are_among(
	const struct contract_requirement *some, const struct contract_requirement *all)
{
	return numbers_are_among(some->issuers, some->n_issuers, all->issuers, all->n_issuers) &&
	       numbers_are_among(some->schemes, some->n_schemes, all->schemes, all->n_schemes);
}

/* Returns whether their requirement `needed` holds for every caller that meets our requirement
 * `met`, each taken together with the API keys of its entry. */
static bool requirement_is_implied(const struct contract_operation *theirs,
	const struct contract_requirement *needed, const struct contract_operation *ours,
	const struct contract_requirement *met)
{
	if (!needed->is_key) {
		if (!credentials_are_among(met, needed))
			return false;
		if (!scopes_imply(
			    &met->scopes, ours->all_scopes, &needed->scopes, theirs->all_scopes))
			return false;
	}
	/* Each API key of their entry must also be in ours, with sufficient scopes. */
	for (size_t i = 0; i < theirs->n_requirements; i++) {
		const struct contract_requirement *their_key = &theirs->requirements[i];
		const struct contract_requirement *our_key;

		if (!their_key->is_key || their_key->entry != needed->entry)
			continue;
		our_key = requirement_find(ours, met->entry, their_key->schemes[0]);
		if (!our_key || !scopes_imply(&our_key->scopes, ours->all_scopes,
					&their_key->scopes, theirs->all_scopes))
			return false;
	}
	/* An API key is not enough if their entry also requires other credentials. */
	return requirement_identifies_client(theirs, needed);
}

/* Returns whether a client that the operation `ours` admits might be refused by the operation
 * `theirs`. */
static bool security_is_stricter(
	const struct contract_operation *theirs, const struct contract_operation *ours)
{
	if (!operation_checks_credentials(theirs))
		return false;
	if (!operation_checks_credentials(ours) || (theirs->secured && !ours->secured))
		return true;
	if ((ours->optional && !theirs->optional) ||
		(theirs->has_rule_scopes && !ours->has_rule_scopes) ||
		(theirs->has_rule_security && !ours->has_rule_security) ||
		!claim_rules_imply(&ours->claims, &theirs->claims))
		return true;
	/* Each way to authenticate for `ours` must satisfy some requirement of `theirs`. */
	for (size_t i = 0; i < ours->n_requirements; i++) {
		const struct contract_requirement *met = &ours->requirements[i];
		bool is_implied = false;

		if (!requirement_identifies_client(ours, met))
			continue; /* an additional key is compared as part of its entry */

		for (size_t k = 0; !is_implied && k < theirs->n_requirements; k++)
			is_implied =
				requirement_is_implied(theirs, &theirs->requirements[k], ours, met);
		if (!is_implied)
			return true;
	}
	return false;
}

static bool sign_in_is_stricter(struct api_operation theirs, struct api_operation ours)
{
	const enum sign_in our_use = ours.operation->sign_in;

	if (theirs.operation->sign_in == SIGN_IN_REQUIRED)
		return theirs.api != ours.api || our_use != SIGN_IN_REQUIRED;
	return theirs.operation->sign_in == SIGN_IN_UNSET && theirs.api->authorization &&
	       our_use == SIGN_IN_SKIPPED;
}

static bool cookie_is_read(struct api_operation o)
{
	return o.operation->sign_in == SIGN_IN_REQUIRED ||
	       (o.api->token_cookie && operation_checks_credentials(o.operation));
}

/* Returns whether a page may send its user's cookie to our operation, but not to theirs. */
static bool cookie_origins_are_stricter(struct api_operation theirs, struct api_operation ours)
{
	return cookie_is_read(theirs) && cookie_is_read(ours) &&
	       cors_find_further_credentials(operation_cors(ours.api, ours.operation),
		       operation_cors(theirs.api, theirs.operation));
}

bool access_is_stricter(struct api_operation theirs, struct api_operation ours)
{
	const struct contract_api *api = theirs.api;

	/* If their operation is in another API, any restriction counts as stricter. Even the same
	 * credentials may be refused there, because each API has its own subscriptions. */
	if (api != ours.api && (api->source_ranges || api->transport.only != TRANSPORT_BOTH ||
				       api->transport.client_cert == CLIENT_CERT_MANDATORY ||
				       operation_checks_credentials(theirs.operation)))
		return true;
	if ((theirs.operation->fixed_response && !ours.operation->fixed_response) ||
		(theirs.operation->is_refused && !ours.operation->is_refused))
		return true;
	return sign_in_is_stricter(theirs, ours) || cookie_origins_are_stricter(theirs, ours) ||
	       !source_ranges_contain(
		       theirs.operation->source_ranges, ours.operation->source_ranges) ||
	       security_is_stricter(theirs.operation, ours.operation);
}

bool headers_are_stricter(struct api_operation theirs, struct api_operation ours)
{
	return (theirs.operation->own_traffic || ours.operation->own_traffic) &&
	       header_rules_find_lacking(theirs.operation->traffic->request_headers,
		       ours.operation->traffic->request_headers);
}

static bool hooks_are_stricter(
	const struct contract_hooks *theirs, const struct contract_hooks *ours)
{
	return (theirs->request && theirs->request != ours->request) ||
	       (theirs->response && theirs->response != ours->response);
}

/* Compares two maximum body sizes, where 0 means no limit. */
static bool body_limit_is_stricter(int64_t theirs, int64_t ours)
{
	return theirs > 0 && (ours == 0 || theirs < ours);
}

static bool validation_is_enforced(struct api_operation o)
{
	const enum validation_level level = o.operation->applied_validation.requests;

	/* Invalid parameters are refused only at the level `enforce`. An invalid body may also be
	 * refused at the default level, if the operation has rules for it in `request`. */
	return (o.operation->n_parameters > 0 && level == VALIDATION_ENFORCE) ||
	       (o.operation->request && level != VALIDATION_REPORT);
}

/* Returns whether the operation refuses any invalid request or response. */
static bool document_is_enforced(const struct contract_operation *op)
{
	const struct contract_validation levels = op->applied_validation;

	return (!op->route && levels.requests == VALIDATION_ENFORCE) ||
	       (op->n_answers > 0 && levels.responses != VALIDATION_REPORT);
}

/* An authorization service or an API's request hook always counts as stricter, because it may
 * decide by the operation. So does an operation's rate limit, which has its own counter. */
bool checks_are_stricter(struct api_operation theirs, struct api_operation ours)
{
	const struct contract_operation *their_op = theirs.operation, *our_op = ours.operation;
	const struct contract_api *api = theirs.api;

	if (api != ours.api && (api->tier.name || api->rate_limits.n > 0 || api->hooks.response))
		return true;
	if (api->has_partial_document && our_op->route && document_is_enforced(their_op))
		return true;
	return api->authorization || api->hooks.request ||
	       hooks_are_stricter(&their_op->hooks, &our_op->hooks) || their_op->tier.name ||
	       their_op->rate_limits.n > 0 || validation_is_enforced(theirs) ||
	       body_limit_is_stricter(their_op->max_body_bytes, our_op->max_body_bytes);
}

/* Returns whether `theirs` refuses invalid messages that `ours` does not check in the same way. The
 * loader stores equal rules once, so their addresses can be compared. */
static bool validation_is_skipped(
	const struct contract_operation *theirs, const struct contract_operation *ours)
{
	const struct contract_validation needed = theirs->applied_validation;
	const struct contract_validation given = ours->applied_validation;
	const bool has_same_level =
		needed.requests == given.requests && needed.read_only == given.read_only;

	if (theirs->n_parameters > 0 && needed.requests == VALIDATION_ENFORCE &&
		(theirs->parameters != ours->parameters || !has_same_level))
		return true;
	if (theirs->request && needed.requests != VALIDATION_REPORT &&
		(theirs->request != ours->request || !has_same_level))
		return true;
	return theirs->n_answers > 0 && needed.responses != VALIDATION_REPORT &&
	       (theirs->answers != ours->answers || needed.responses != given.responses);
}

static bool limits_are_equal(const struct contract_operation *x, const struct contract_operation *y)
{
	if (x->tier.limit != y->tier.limit || x->rate_limits.n != y->rate_limits.n)
		return false;
	for (size_t i = 0; i < x->rate_limits.n; i++)
		if (!str_eq(x->rate_limits.at[i].name, y->rate_limits.at[i].name))
			return false;
	return x->max_body_bytes == y->max_body_bytes;
}

static bool either_is_stricter(struct api_operation x, struct api_operation y)
{
	return access_is_stricter(x, y) || access_is_stricter(y, x) || headers_are_stricter(x, y) ||
	       headers_are_stricter(y, x);
}

bool guards_are_shared(struct api_operation theirs, struct api_operation ours)
{
	const struct contract_operation *their_op = theirs.operation, *our_op = ours.operation;

	return !either_is_stricter(theirs, ours) &&
	       !hooks_are_stricter(&their_op->hooks, &our_op->hooks) &&
	       limits_are_equal(their_op, our_op) && !validation_is_skipped(their_op, our_op);
}

bool operation_is_judged(const struct contract_api *api, const struct contract_operation *op)
{
	return operation_asks_service(api, op) || api->hooks.request || op->hooks.request;
}
