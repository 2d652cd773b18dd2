#include "compiler/guard/table.h"

#include "compiler/guard/security_order.h"
#include "compiler/setting/headers.h"
#include "compiler/setting/mcp.h"
#include "compiler/setting/rate_limits.h"
#include "compiler/setting/security.h"
#include "compiler/setting/setting.h"
#include "compiler/setting/sign_in.h"
#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/cors.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/source_ranges.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static const char *named(const struct guard_pair *p, const char *kind, const char *name)
{
	return arena_printf(p->lax_model->reader.a, "the %s \"%.100s\"", kind, name);
}

/* Names the first entry of this kind that `lax` lacks, or returns NULL. */
static const char *entry_lacking(const struct guard_pair *p, const struct entry_kind *kind)
{
	struct arena *a = p->lax_model->reader.a;
	const struct vec lost = kind->list_lost(a, kind, &p->strict->contract, &p->lax->contract);

	return lost.n > 0 ? entry_describe(a, kind, lost.at[0]) : NULL;
}

/* ---- the values that restrict ---- */

static bool value_is_false(const struct json *value)
{
	return json_is_bool(value) && !json_is_true(value);
}

static bool value_is_set(const struct json *value)
{
	return setting_has_entries(value) && !json_is_null(value) && !value_is_false(value);
}

/* An entry of OpenAPI's `security` names a scheme even if it lists no scopes. */
static bool value_names_scheme(const struct json *value)
{
	json_foreach (entry, value)
		if (json_first(entry))
			return true;
	return value_is_set(value);
}

static bool value_allows_some(const struct json *value)
{
	return value_is_set(value) && !entries_of_allow.is_lifted(value);
}

static bool value_denies_some(const struct json *value)
{
	return json_first(json_get(value, "deny")) != NULL;
}

static bool value_takes_claims(const struct json *value)
{
	return json_first(json_path(value, "request", "fromClaims", NULL)) != NULL;
}

static bool value_removes_headers(const struct json *value)
{
	return json_first(json_path(value, "request", "remove", NULL)) != NULL;
}

/* ---- who may call ---- */

static bool both_are_secured(const struct guard_pair *p)
{
	return p->strict->secured && p->lax->secured;
}

static const char *hiding_lacking(const struct guard_pair *p)
{
	return p->strict->is_hidden ? "the setting hidden" : NULL;
}

static const char *credentials_lacking(const struct guard_pair *p)
{
	return p->strict->secured && model_operation_is_open(p->lax) ? "the credentials" : NULL;
}

static const char *credentials_replaced(const struct guard_pair *p)
{
	const bool needs_only_sign_in =
		!p->lax->secured && p->lax->contract.sign_in == SIGN_IN_REQUIRED;

	return p->strict->secured && needs_only_sign_in ? "the credentials" : NULL;
}

static bool service_is_asked(const struct model *m, const struct model_operation *op)
{
	return api_uses_forward_auth(&m->contract) && op->contract.sign_in != SIGN_IN_SKIPPED;
}

static const char *sign_in_lacking(const struct guard_pair *p)
{
	if (p->lax->contract.sign_in == SIGN_IN_REQUIRED)
		return NULL;
	const bool is_required = p->strict->contract.sign_in == SIGN_IN_REQUIRED;

	/* An open operation admits everybody once its service is gone. */
	if (service_is_asked(p->lax_model, p->lax))
		return is_required && !p->lax->secured ? "the sign-in" : NULL;
	return is_required || service_is_asked(p->strict_model, p->strict) ? "the sign-in" : NULL;
}

static const char *identification_lacking(const struct guard_pair *p)
{
	if (!p->strict->contract.identifies_callers || model_checks_credentials(p->lax))
		return NULL;
	return "the setting identifyCallers";
}

static const char *scopes_lacking(const struct guard_pair *p)
{
	if (!both_are_secured(p) || security_implies(p->lax, p->strict, SECURITY_SCOPES))
		return NULL;
	return "the required scopes";
}

/* Works like scopes_lacking, but only for a scope that no alternative of `lax` mentions. */
static const char *named_scope_lacking(const struct guard_pair *p)
{
	const char *scope = security_scope_lacking(p->strict, p->lax->scopes);

	return scope && scopes_lacking(p) ? named(p, "scope", scope) : NULL;
}

/* Compares the credentials if a rule sets those of either operation, or if they are bound. */
static const char *securities_lacking(const struct guard_pair *p)
{
	const struct model_security *strict = model_securities(p->strict_model, p->strict);
	const struct model_security *lax = model_securities(p->lax_model, p->lax);

	if (!both_are_secured(p))
		return NULL;
	if (lax && security_binding_is_lost(p->strict_model, p->strict, p->lax))
		return "the Securities";
	if (!p->strict->securities && !p->lax->securities)
		return NULL;
	if (!strict || !lax) {
		/* A hidden operation still has the document's schemes. */
		const bool is_comparable = !strict || !p->strict->is_hidden;

		return is_comparable && security_implies(p->lax, p->strict, SECURITY_SCHEMES)
			       ? NULL
			       : "the Securities";
	}
	vec_foreach (const struct model_name *, n, &lax->names)
		if (!security_lists(strict, n->name))
			return "the Securities";
	return NULL;
}

static const char *scheme_lacking(const struct guard_pair *p)
{
	if (p->strict->securities || p->lax->securities)
		return NULL; /* securities_lacking compares them */
	/* The API's Securities have not replaced the schemes of a hidden operation. */
	if (!both_are_secured(p) || (p->strict->is_hidden && p->strict_model->securities))
		return NULL;
	/* Weaker scopes have their own row. Otherwise, each scheme must keep its own scopes. */
	const unsigned int parts = SECURITY_SCHEMES | (scopes_lacking(p) ? 0 : SECURITY_SCOPES);

	return security_implies(p->lax, p->strict, parts) ? NULL : "the security schemes";
}

static const char *further_credentials_lacking(const struct guard_pair *p)
{
	if (!both_are_secured(p) || p->strict->optional || !p->lax->optional)
		return NULL;
	return "the credentials besides the client certificate";
}

static const char *claim_lacking(const struct guard_pair *p)
{
	return p->lax->secured ? entry_lacking(p, &entries_of_claims) : NULL;
}

static bool cookie_is_read(struct model *m, const struct model_operation *op)
{
	if (op->contract.sign_in == SIGN_IN_REQUIRED)
		return true;
	return m->contract.token_cookie && model_checks_credentials(op) &&
	       (op->contract.identifies_callers || security_is_required(m, op));
}

/* Compares the origins whose pages may send a token's cookie or use a sign-in, if a rule sets those
 * of either operation. Whatever a policy adds is left out, because it must not make an API invalid.
 */
static const char *cookie_origins_lacking(const struct guard_pair *p)
{
	const struct contract_operation *strict = &p->strict->contract, *lax = &p->lax->contract;

	if (!strict->traffic->replaces_cors && !lax->traffic->replaces_cors)
		return NULL;
	if (!cookie_is_read(p->strict_model, p->strict) || !cookie_is_read(p->lax_model, p->lax) ||
		!setting_nearest_place(p->lax_model, p->lax, "x-wso2-cors").at)
		return NULL;
	const char *origin =
		cors_find_further_credentials(operation_cors(&p->lax_model->contract, lax),
			operation_cors(&p->strict_model->contract, strict));

	return origin ? named(p, "ban on cookies from", origin) : NULL;
}

static const char *tool_exclusion_lacking(const struct guard_pair *p)
{
	const bool can_be_tool = p->lax_model->mcp && !p->lax_model->mcp->is_backend &&
				 !str_ends(p->lax->template, "/*");

	if (!can_be_tool || tool_is_enabled(p->strict_model, p->strict))
		return NULL;
	return tool_is_enabled(p->lax_model, p->lax) ? "the setting tool.enabled" : NULL;
}

static const char *source_ranges_lacking(const struct guard_pair *p)
{
	if (source_ranges_contain(
		    p->strict_model->contract.source_ranges, p->lax_model->contract.source_ranges))
		return NULL;
	return "the source ranges";
}

static const char *allow_lacking(const struct guard_pair *p)
{
	return entry_lacking(p, &entries_of_allow);
}

static const char *deny_lacking(const struct guard_pair *p)
{
	return entry_lacking(p, &entries_of_deny);
}

static const char *fixed_response_lacking(const struct guard_pair *p)
{
	if (!p->strict->contract.fixed_response || p->lax->contract.fixed_response)
		return NULL;
	return "the setting respond";
}

static const char *certificate_lacking(const struct guard_pair *p)
{
	if (p->strict_model->contract.transport.client_cert != CLIENT_CERT_MANDATORY ||
		p->lax_model->contract.transport.client_cert == CLIENT_CERT_MANDATORY)
		return NULL;
	return "the client certificate";
}

static const char *service_lacking(const struct guard_pair *p)
{
	const struct contract_authorization *needed;

	for (size_t i = 0; (needed = api_service(&p->strict_model->contract, i)); i++) {
		const struct contract_authorization *asked =
			api_service(&p->lax_model->contract, i);

		if (!asked || !str_eq(asked->url, needed->url))
			return "the authorization service";
	}
	return NULL;
}

/* ---- hooks ---- */

/* Any hook may refuse a call or remove data, so only the same script is as strict. It may be the
 * operation's own, or that of the document's root. */
static bool hook_is_lost(const struct model_script *strict, const struct model_script *own,
	const struct model_script *root)
{
	return strict && !(own && str_eq(strict->text, own->text)) &&
	       !(root && str_eq(strict->text, root->text));
}

static const char *request_hook_lacking(const struct guard_pair *p)
{
	const struct model_script *own = p->lax->hooks.request, *root = p->lax_model->hooks.request;
	const bool is_lost = hook_is_lost(p->strict->hooks.request, own, root) ||
			     hook_is_lost(p->strict_model->hooks.request, own, root);

	return is_lost ? "the request hook" : NULL;
}

static const char *response_hook_lacking(const struct guard_pair *p)
{
	const struct model_script *own = p->lax->hooks.response,
				  *root = p->lax_model->hooks.response;
	const bool is_lost = hook_is_lost(p->strict->hooks.response, own, root) ||
			     hook_is_lost(p->strict_model->hooks.response, own, root);

	return is_lost ? "the response hook" : NULL;
}

/* ---- what may be sent ---- */

static const char *limit_find_lacking(
	const struct guard_pair *p, const struct tiers *needed, const struct tiers *given)
{
	for (size_t i = 0; i < needed->n; i++)
		if (!rate_limits_contain(given, needed->at[i].name))
			return named(p, "limit", needed->at[i].name);
	return NULL;
}

static const char *limit_lacking(const struct guard_pair *p)
{
	return limit_find_lacking(
		p, &p->strict->contract.rate_limits, &p->lax->contract.rate_limits);
}

static const char *root_limit_lacking(const struct guard_pair *p)
{
	return limit_find_lacking(
		p, &p->strict_model->contract.rate_limits, &p->lax_model->contract.rate_limits);
}

static const char *tier_of(const struct model *m, const struct model_operation *op)
{
	return m->tier.name ? m->tier.name : op->tier.name;
}

static const char *tier_lacking(const struct guard_pair *p)
{
	const char *tier = tier_of(p->strict_model, p->strict);

	if (!tier || str_eq(tier, "Unlimited") || str_eq(tier, tier_of(p->lax_model, p->lax)))
		return NULL;
	return named(p, "throttling tier", tier);
}

/* Request headers are compared only if a rule changes those of either operation. */
static bool headers_are_compared(const struct guard_pair *p)
{
	return p->strict->contract.traffic->request_headers &&
	       (headers_are_changed_by_rule(p->strict_model, p->strict) ||
		       headers_are_changed_by_rule(p->lax_model, p->lax));
}

static const char *claim_header_lacking(const struct guard_pair *p)
{
	return headers_are_compared(p) ? entry_lacking(p, &entries_of_claim_headers) : NULL;
}

static const char *removed_header_lacking(const struct guard_pair *p)
{
	return headers_are_compared(p) ? entry_lacking(p, &entries_of_removed_headers) : NULL;
}

static const char *other_header_lacking(const struct guard_pair *p)
{
	if (!headers_are_compared(p))
		return NULL;
	struct header_rules needed = *p->strict->contract.traffic->request_headers;

	needed.n_from_claims = needed.remove.n = 0;
	const char *name =
		header_rules_find_lacking(&needed, p->lax->contract.traffic->request_headers);

	return name ? named(p, "rule for the request header", name) : NULL;
}

static const char *body_size_lacking(const struct guard_pair *p)
{
	/* A size of 0 means that the operation sets no limit. */
	const int64_t strict = p->strict->contract.max_body_bytes;
	const int64_t lax = p->lax->contract.max_body_bytes;

	return strict > 0 && (lax == 0 || lax > strict) ? "the maxBodySize" : NULL;
}

static struct contract_validation strict_validation(const struct guard_pair *p)
{
	return validation_of(&p->strict_model->contract, &p->strict->contract);
}

static struct contract_validation lax_validation(const struct guard_pair *p)
{
	return validation_of(&p->lax_model->contract, &p->lax->contract);
}

/* Returns whether `lax` lets messages pass that `strict` refuses. The default level refuses some
 * messages if the operator's configuration turns validation on. */
static bool level_is_lower(
	enum validation_level strict, enum validation_level lax, bool default_refuses)
{
	if (lax == strict || lax == VALIDATION_ENFORCE)
		return false;
	return strict == VALIDATION_ENFORCE || (strict == VALIDATION_COMPATIBLE && default_refuses);
}

static const char *request_validation_lacking(const struct guard_pair *p)
{
	const bool is_lower = level_is_lower(strict_validation(p).requests,
		lax_validation(p).requests, p->settings && p->settings->validate_requests);

	return is_lower ? "the request validation" : NULL;
}

static const char *response_validation_lacking(const struct guard_pair *p)
{
	const bool is_lower = level_is_lower(strict_validation(p).responses,
		lax_validation(p).responses, p->settings && p->settings->validate_responses);

	return is_lower ? "the response validation" : NULL;
}

static const char *read_only_lacking(const struct guard_pair *p)
{
	if (strict_validation(p).read_only == READ_ONLY_ALLOW ||
		lax_validation(p).read_only != READ_ONLY_ALLOW)
		return NULL;
	return "the setting validation.readOnly";
}

static bool body_is_enforced(const struct model_operation *op, struct contract_validation levels)
{
	bool has_body = op->request_body.at != NULL;

	vec_foreach (const struct model_parameter *, p, &op->parameters)
		has_body |= str_eq(json_get_str(p->place.at, "in"), "body");
	return has_body && levels.requests == VALIDATION_ENFORCE;
}

static const char *body_schema_lacking(const struct guard_pair *p)
{
	if (!body_is_enforced(p->strict, strict_validation(p)) ||
		body_is_enforced(p->lax, lax_validation(p)))
		return NULL;
	return "the body validation";
}

/* ---- all guards ---- */

enum {
	ACCESS = GUARD_OF_ACCESS,
	CREDENTIALS = GUARD_OF_ACCESS | GUARD_OF_CREDENTIALS,
};

/* clang-format off */
static const struct guard_advice set_hidden = { "hidden", "true", "false" };
static const struct guard_advice set_open = { "open", "false", "true" };
static const struct guard_advice set_sign_in = { "signIn", "true", "false" };
static const struct guard_advice set_security = { "security", "[NAME]", "[OTHER]" };
static const struct guard_advice set_scopes = { "scopes", "[SCOPE]", "[]" };
static const struct guard_advice set_claims = { "claims", "{NAME: [VALUE]}", "{}" };
static const struct guard_advice set_ranges = { "sourceRanges", "{allow: [RANGE]}", "{allow: [0.0.0.0/0, \"::/0\"]}" };
static const struct guard_advice set_denied = { "sourceRanges", "{deny: [RANGE]}", "{deny: []}" };
static const struct guard_advice set_respond = { "respond", "{status: STATUS}", "{}" };
static const struct guard_advice set_headers = { "headers", "{request: {…}}", "{request: {}}" };
static const struct guard_advice set_cors = { "cors", "{allowOrigins: [ORIGIN]}", "{allowOrigins: [ORIGIN], allowCredentials: true}" };
static const struct guard_advice set_limits = { "rateLimits", "[NAME]", "[]" };
static const struct guard_advice set_body_size = { "maxBodySize", "SIZE", "LARGER_SIZE" };
static const struct guard_advice set_validation = { "validation", NULL, "{requests: none}" };

static const struct guard guards[] = {
	{ hiding_lacking, "no longer be hidden", ACCESS | GUARD_CLOSES, .field = "hidden", .advice = &set_hidden,
	  .restricts = value_is_set },
	{ credentials_lacking, "need no credentials", CREDENTIALS, .field = "open", .binding = "security", .advice = &set_open,
	  .restricts = value_is_false },
	{ credentials_replaced, "accept a sign-in instead of credentials", CREDENTIALS, .field = "signIn", .binding = "security", .advice = &set_sign_in },
	{ sign_in_lacking, "no longer require a sign-in", ACCESS, .field = "signIn", .advice = &set_sign_in,
	  .restricts = value_is_set },
	{ identification_lacking, "pass credentials on unchecked", .field = "identifyCallers" },
	{ named_scope_lacking, "lose a required scope", CREDENTIALS | GUARD_IN_SECURITY | GUARD_IS_SCOPE, .field = "scopes", .advice = &set_scopes,
	  .key = "x-scope", .restricts = value_is_set },
	{ scopes_lacking, "lose a required scope", CREDENTIALS | GUARD_IN_SECURITY | GUARD_IS_SCOPE, .field = "scopes", .advice = &set_scopes },
	{ securities_lacking, "accept other credentials", CREDENTIALS, .field = "security", .binding = "security", .advice = &set_security,
	  .restricts = value_names_scheme },
	{ allow_lacking, "admit other addresses", ACCESS, .field = "sourceRanges", .binding = "sourceRanges", .advice = &set_ranges,
	  .restricts = value_allows_some, .entries = &entries_of_allow },
	{ deny_lacking, "admit other addresses", ACCESS, .field = "sourceRanges", .binding = "sourceRanges", .advice = &set_denied,
	  .restricts = value_denies_some, .entries = &entries_of_deny },
	{ fixed_response_lacking, "lose its fixed response", ACCESS | GUARD_CLOSES, .field = "respond", .binding = "respond", .advice = &set_respond,
	  .restricts = value_is_set },
	{ claim_header_lacking, "lose a rule for a request header", GUARD_OF_CLAIM_HEADER, .field = "headers", .member = "request", .binding = "headers", .advice = &set_headers,
	  .restricts = value_takes_claims, .entries = &entries_of_claim_headers },
	{ removed_header_lacking, "lose a rule for a request header", GUARD_OF_REMOVED_HEADER, .field = "headers", .member = "request", .binding = "headers", .advice = &set_headers,
	  .restricts = value_removes_headers, .entries = &entries_of_removed_headers },
	{ other_header_lacking, "lose a rule for a request header", GUARD_OF_HEADER, .field = "headers", .member = "request", .binding = "headers", .advice = &set_headers },
	{ scheme_lacking, "accept other credentials", CREDENTIALS | GUARD_IN_SECURITY, .key = "security", .advice = &set_security },
	{ claim_lacking, "admit callers with other claims", CREDENTIALS | GUARD_IS_CLAIM, .field = "claims", .advice = &set_claims,
	  .restricts = value_is_set, .entries = &entries_of_claims },
	{ further_credentials_lacking, "need only a client certificate", CREDENTIALS, .key = "x-wso2-application-security", .binding = "security", .advice = &set_security },
	{ cookie_origins_lacking, "accept cookies from other origins", ACCESS, .field = "cors", .advice = &set_cors },
	{ tool_exclusion_lacking, "become an MCP tool", .field = "tool", .member = "enabled" },
	{ request_hook_lacking, "lose its request hook", .key = "x-apim-request-hook", .restricts = value_is_set },
	{ response_hook_lacking, "lose its response hook", .key = "x-apim-response-hook", .restricts = value_is_set },
	{ limit_lacking, "lose a rate limit", GUARD_OF_RATE, .field = "rateLimits", .advice = &set_limits },
	{ tier_lacking, "lose its throttling tier", .key = "x-wso2-throttling-tier" },
	{ body_size_lacking, "accept larger bodies", GUARD_OF_INPUT | GUARD_OF_BODY, .field = "maxBodySize", .advice = &set_body_size },
	{ request_validation_lacking, "accept invalid requests", .field = "validation", .member = "requests" },
	{ response_validation_lacking, "return invalid responses", GUARD_OF_BODY, .field = "validation", .member = "responses" },
	{ read_only_lacking, "accept read-only properties", GUARD_OF_BODY, .field = "validation", .member = "readOnly" },
	{ body_schema_lacking, "accept any body", GUARD_OF_INPUT | GUARD_IN_SCHEMA | GUARD_OF_BODY, .field = "validation", .member = "requests", .advice = &set_validation },
	{ source_ranges_lacking, "admit other addresses", .key = "x-apim-source-ranges" },
	{ certificate_lacking, "need no client certificate", .key = "x-wso2-mutual-ssl", .restricts = value_is_set },
	{ service_lacking, "lose its authorization service", .key = "x-apim-authorization", .restricts = value_is_set },
	{ root_limit_lacking, "lose a rate limit", .key = "x-apim-rate-limits" },
};
/* clang-format on */

const struct guard *guard_at(size_t i)
{
	return i < ARRAY_LEN(guards) ? &guards[i] : NULL;
}

static bool guard_is_of_setting(const struct guard *g, const struct setting_row *row)
{
	return (g->field && str_eq(g->field, row->field)) || str_eq(g->key, row->name);
}

bool setting_is_guard(const struct setting_row *row, const struct json *value)
{
	for (const struct guard *g = guards; g < guards + ARRAY_LEN(guards); g++)
		if (g->restricts && guard_is_of_setting(g, row) && g->restricts(value))
			return true;
	return false;
}

bool setting_lists_guards(const struct setting_row *row)
{
	for (const struct guard *g = guards; g < guards + ARRAY_LEN(guards); g++)
		if ((g->entries || g->flags & (GUARD_IS_SCOPE | GUARD_OF_RATE)) &&
			str_eq(g->field, row->field))
			return true;
	return false;
}

bool setting_lifts_entries(const struct setting_row *row, const struct json *value)
{
	for (const struct guard *g = guards; g < guards + ARRAY_LEN(guards); g++)
		if (g->entries && guard_is_of_setting(g, row) && g->entries->is_lifted(value))
			return true;
	return false;
}

const char *guard_lifting_line(struct arena *a, const char *field)
{
	for (const struct guard *g = guards; g < guards + ARRAY_LEN(guards); g++)
		if (g->advice && str_eq(g->advice->field, field))
			return arena_printf(a, "%s: %s", field, g->advice->exception);
	return field;
}

const struct guard *guard_next_weakened(const struct guard_pair *pair, const struct guard *previous)
{
	const bool is_head_of_get =
		pair->lax->method == METHOD_HEAD && pair->strict->method == METHOD_GET;

	if (pair->lax->is_hidden)
		return NULL;
	for (const struct guard *g = previous ? previous + 1 : guards;
		g < guards + ARRAY_LEN(guards); g++)
		if (!(is_head_of_get && (g->flags & GUARD_OF_BODY)) && g->find_lacking(pair))
			return g;
	return NULL;
}

const struct guard *guard_find_weakened(const struct guard_pair *pair)
{
	return guard_next_weakened(pair, NULL);
}
