/* The checks of finish.h for the contract's own objects. */
#include <stdlib.h>
#include <string.h>

#include "gateway/core/auth/jwt/claims.h"
#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/auth/jwt/signature.h"
#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/contract/method.h"
#include "gateway/core/error_body.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/limit/condition.h"
#include "gateway/core/limit/per.h"
#include "gateway/core/mcp/tool.h"
#include "gateway/core/mock.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/x509/chain.h"

/* ---- security ---- */

bool key_finish(struct loader *l, void *object)
{
	struct contract_key *k = object;

	k->verifies = signature_key_pem(l->a, k->pem, l->err);
	return k->verifies || err_wrap(l->err, "pem");
}

bool issuer_finish(struct loader *l, void *object)
{
	const struct contract_issuer *s = object;
	struct contract_target target;
	const char *path;

	if (str_empty(s->issuer))
		return field_bad(l, "issuer", "a non-empty string");
	if (s->shared_key)
		return (s->n_keys == 0 && !s->jwks_url) ||
		       field_bad(l, "sharedKey", "neither keys nor jwksUrl beside it");
	if (s->ignores_iss)
		return field_bad(l, "ignoreIss", "sharedKey beside it");
	if (!s->jwks_url)
		return s->n_keys > 0 || field_bad(l, "keys", "at least one key, or jwksUrl");
	return jwks_url_parse(l->tmp, s->jwks_url, &target, &path, l->err) ||
	       err_wrap(l->err, "jwksUrl");
}

static bool key_manager_finish(struct loader *l, struct contract_scheme *s)
{
	struct contract_target *to = &s->key_manager;
	const char *url = to->url;

	if (!url)
		return field_bad(l, "url", "a string");
	if (!jwks_url_parse(l->a, url, to, &s->request_target, l->err))
		return false;
	to->url = url;
	if (!s->has_exact_url && *to->path)
		s->request_target = to->path;
	return true;
}

bool key_location_finish(struct loader *l, void *object)
{
	const struct key_location *k = object;

	if (str_empty(k->name) || (k->in == KEY_IN_HEADER && !header_name_is_lower(k->name)))
		return field_bad(
			l, "name", "the name of a parameter, or of a header in lower case");
	return true;
}

bool scheme_finish(struct loader *l, void *object)
{
	struct contract_scheme *s = object;
	struct key_location location = scheme_key_location(s);

	if ((s->type == SCHEME_API_KEY) != (s->in != KEY_NOWHERE))
		return field_bad(l, "in", "header, query or cookie, with type apikey only");
	if (s->in != KEY_NOWHERE && !key_location_finish(l, &location))
		return false;
	return s->type != SCHEME_OAUTH || key_manager_finish(l, s);
}

bool requirement_finish(struct loader *l, void *object)
{
	struct contract_requirement *r = object;

	r->is_key = r->n_schemes > 0 && l->c->schemes[r->schemes[0]].type == SCHEME_API_KEY;
	return !r->is_key || r->n_issuers + r->n_schemes == 1 ||
	       field_bad(l, "schemes", "an API key alone");
}

/* The header with any issuer or scheme; or, with keyToo besides it, any one of the API keys. */
static void requirements_derive(struct loader *l, struct contract_operation *op)
{
	struct contract_requirement header = { 0, op->issuers, op->n_issuers, op->schemes,
		op->n_schemes, { op->scopes, op->n_scopes }, false };

	op->has_derived_requirements = true;
	op->requirements = arena_alloc(l->a, (2 * op->n_schemes + 1) * sizeof(header));
	if (!op->key_too)
		op->requirements[op->n_requirements++] = header;
	for (size_t i = 0; i < op->n_schemes; i++) {
		if (l->c->schemes[op->schemes[i]].type != SCHEME_API_KEY)
			continue;
		header.entry++;
		if (op->key_too)
			op->requirements[op->n_requirements++] = header;
		op->requirements[op->n_requirements++] =
			(struct contract_requirement){ .entry = header.entry,
				.schemes = &op->schemes[i],
				.n_schemes = 1,
				.is_key = true };
	}
}

/* ---- limits and hooks ---- */

bool limit_finish(struct loader *l, void *object)
{
	struct limit *limit = object;

	if (!per_finish(l, limit))
		return false;
	if (limit->burst)
		limit->burst->name = limit->name;
	if (limit->counts_cost && limit->bytes == 0)
		return field_bad(l, "countsCost", "a limit that also has bytes");
	if (limit->header_value && !limit->header)
		return field_bad(l, "header", "a header name");
	if (limit->claim_value && !limit->claim)
		return field_bad(l, "claim", "a claim's name");
	if (limit->claim && !claims_register(l, &l->c->rule_claims, limit->claim))
		return false;
	limit->has_address = limit->address_first || limit->address_last || limit->address_not;
	if (!limit->has_address)
		return true;
	if (!address_parse(span_of(limit->address_first), limit->address_from) ||
		!address_parse(span_of(limit->address_last), limit->address_to))
		return field_bad(l, "addressFirst", "two addresses");
	return memcmp(limit->address_from, limit->address_to, ADDRESS_BYTES) <= 0 ||
	       field_bad(l, "addressLast", "an address that is not below addressFirst");
}

bool limits_finish(struct loader *l, void *object)
{
	struct limits *limits = object;

	limits->given = true;
	for (enum limit_list list = LIMIT_APPLICATION; list < LIMIT_LISTS; list++)
		for (size_t i = 0; i < limits->n[list]; i++)
			if (limits->lists[list][i].per != LIMIT_PER_NOTHING)
				return field_bad(l, "per", "a resource policy");
	for (enum limit_list list = 0; list < LIMIT_LISTS; list++)
		for (size_t i = 1; i < limits->n[list]; i++)
			if (strcmp(limits->lists[list][i - 1].name, limits->lists[list][i].name) >=
				0)
				return field_bad(l, limits->lists[list][i].name,
					"policies sorted by name, each name once");
	return true;
}

bool scripts_finish(struct loader *l, void *object)
{
	struct contract_scripts *s = object;
	size_t bytes = 0;

	for (size_t i = 0; i < s->n; i++) {
		s->at[i].number = i;
		bytes += strlen(s->at[i].text);
		if (!script_asks(s->at[i].text, s->kilobytes, &s->at[i].body, l->err))
			return err_wrap(l->err, "scripts[%zu]", i);
	}
	return bytes <= SCRIPT_MAX_ALL_BYTES ||
	       field_bad(l, "scripts", "262144 bytes together at most");
}

/* ---- documents ---- */

static bool tier_finish(struct loader *l, struct tier *t)
{
	if (!t->name)
		return true;
	t->limit = limits_find(&l->c->limits, LIMIT_RESOURCE, t->name);
	return l->c->limits.given || field_bad(l, "tier", "a contract that has limits");
}

static bool tiers_finish(struct loader *l, struct tiers *list)
{
	for (size_t i = 0; i < list->n; i++) {
		struct tier *t = &list->at[i];

		t->limit = limits_find(&l->c->limits, LIMIT_RESOURCE, t->name);
		if (!t->limit)
			return field_bad(l, "rateLimits", "names of resource policies");
	}
	return true;
}

bool traffic_finish(struct loader *l, void *object)
{
	const struct contract_traffic *t = object;

	l->c->compresses |= t->compresses;
	l->c->caches_responses |= t->cache_s > 0;
	return true;
}

bool operation_finish(struct loader *l, void *object)
{
	struct contract_operation *op = object;

	op->method |= op->other_method;
	if (__builtin_popcount(op->method) != 1)
		return field_bad(l, "method", "the name of an HTTP method");
	if (operation_checks_credentials(op) && op->n_issuers + op->n_schemes == 0)
		return field_bad(
			l, "issuers", "at least one, or a scheme, since the operation is secured");
	if ((op->endpoint == SIZE_MAX && op->sandbox == SIZE_MAX) == (op->n_examples == 0) &&
		!(op->route && op->fixed_response))
		return field_bad(l, "endpoint", "an endpoint or a sandbox, or examples");
	if (op->fixed_response && op->fixed_response->status < 200)
		return field_bad(l, "respond", "a response with a status of at least 200");
	if (op->redirect_template && !contract_template_ok(op->redirect_template, l->err))
		return err_wrap(l->err, "redirectTemplate");
	if (op->secured && op->identifies_callers)
		return field_bad(l, "identifyCallers", "an operation that is not secured");
	if (op->claims.n > 0 && (!op->secured || op->optional))
		return field_bad(l, "claims", "an operation that always needs credentials");
	if (operation_checks_credentials(op) && op->n_requirements == 0)
		requirements_derive(l, op);
	op->number = l->c->n_operations++;
	if (op->number == CONTRACT_MAX_OPERATIONS)
		return field_bad(l, "operations", "10000 in all at most");
	return tier_finish(l, &op->tier) && tiers_finish(l, &op->rate_limits);
}

bool path_finish(struct loader *l, void *object)
{
	struct contract_path *p = object;

	if (p->n_operations == 0 && !p->hidden)
		return field_bad(l, "operations", "at least one");
	for (size_t i = 0; i < p->n_operations; i++) {
		if ((p->methods | p->hidden) & p->operations[i].method)
			return field_bad(l, "operations", "each method once");
		p->methods |= p->operations[i].method;
	}
	return contract_template_ok(p->template, l->err) || err_wrap(l->err, "template");
}

static int by_text(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

/* Two equal texts in the list, or NULL. */
static const char *twice(const char **texts, size_t n)
{
	if (n > 1)
		qsort(texts, n, sizeof(*texts), by_text);
	for (size_t i = 1; i < n; i++)
		if (str_eq(texts[i - 1], texts[i]))
			return texts[i];
	return NULL;
}

static bool paths_differ(struct loader *l, const struct contract_api *api)
{
	const char **shapes = arena_alloc(l->tmp, (api->n_paths + 1) * sizeof(*shapes));
	const char *same;

	for (size_t i = 0; i < api->n_paths; i++)
		shapes[i] = contract_template_shape(l->tmp, api->paths[i].template);
	same = twice(shapes, api->n_paths);
	return !same || err_set(l->err, ERR_INVALID,
				"paths: two templates match the same requests, \"%.200s\"", same);
}

static void operations_inherit(struct contract_api *api)
{
	for (size_t i = 0; i < api->n_paths; i++)
		for (size_t k = 0; k < api->paths[i].n_operations; k++) {
			struct contract_operation *op = &api->paths[i].operations[k];

			operation_inherit(api, op);
			api->caches_responses |= op->traffic->cache_s > 0;
		}
}

/* Gives each path that forwards METHOD_OTHER an operation for it, with its own number. */
static bool other_operations_add(struct loader *l, struct contract_api *api)
{
	for (struct contract_path *p = api->paths; p < api->paths + api->n_paths; p++) {
		if (!p->others_are_like)
			continue;
		const struct contract_operation *like =
			contract_path_operation(p, (enum method)p->others_are_like);

		if (!like)
			return field_bad(l, "othersAreLike", "a method of the path");
		p->other = arena_alloc(l->a, sizeof(*p->other));
		*p->other = *like;
		p->other->method = METHOD_OTHER;
		p->other->id = arena_printf(l->a, "%s %s", method_name(METHOD_OTHER), p->template);
		p->other->number = l->c->n_operations++;
		p->methods |= METHOD_OTHER;
	}
	return true;
}

bool api_finish(struct loader *l, void *object)
{
	struct contract_api *api = object;

	l->c->asks_for_certificates |= api->transport.client_cert != CLIENT_CERT_NONE;
	operations_inherit(api);
	if (api->transport.client_cert == CLIENT_CERT_MANDATORY &&
		api->transport.only == TRANSPORT_HTTP)
		return field_bad(l, "mutualSsl", "https among the transports");
	if (api->cost == COST_IN_HEADER && !api->cost_header)
		return field_bad(l, "costHeader", "a header name");
	if (api->second_authorization && !api->authorization)
		return field_bad(l, "secondAuthorization", "an API that also has authorization");
	if (!contract_base_path_ok(api->base_path, l->err))
		return err_wrap(l->err, "basePath");
	if (api->error_body) {
		api->error_template = error_body_parse(l->a, api->error_body, l->err);
		if (!api->error_template)
			return err_wrap(l->err, "errorBody");
	}
	return traffic_finish(l, &api->traffic) && tier_finish(l, &api->tier) &&
	       tiers_finish(l, &api->rate_limits) && paths_differ(l, api) &&
	       other_operations_add(l, api) && (!api->mcp || mcp_finish(l, api));
}

/* ---- the whole ---- */

static const struct contract_api *common_api_find(const struct contract *c)
{
	for (size_t i = 1; i < c->n_apis; i++)
		if (c->apis[i].errors != c->apis[0].errors ||
			!str_eq(c->apis[i].error_body, c->apis[0].error_body) ||
			!header_rules_eq(c->apis[i].traffic.response_headers,
				c->apis[0].traffic.response_headers))
			return NULL;
	return c->n_apis > 0 ? &c->apis[0] : NULL;
}

bool contract_finish(struct loader *l, void *object)
{
	struct contract *c = object;
	const char **bases = arena_alloc(l->tmp, c->n_apis * sizeof(*bases));
	const char *same;

	for (size_t i = 0; i < c->trust.n; i++) {
		c->trust.at[i] = chain_pem(l->a, c->trust.at[i], strlen(c->trust.at[i]), l->err);
		if (!c->trust.at[i])
			return field_within(l->err, "trust", i);
	}
	for (size_t i = 0; i < c->n_apis; i++)
		bases[i] = c->apis[i].base_path;
	same = twice(bases, c->n_apis);
	if (same)
		return err_set(
			l->err, ERR_INVALID, "apis: two with the base path \"%.200s\"", same);
	c->common_api = common_api_find(c);
	return body_schemas_link(l) && endpoints_link(l->a, c, l->err);
}
