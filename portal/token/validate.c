/* POST /services/APIKeyValidationService checks whether a token is valid for one operation of an
 * API.
 *
 * The response has two parts (ADR 141). Its header describes the token, and our gateways decide
 * from that. Its body has a verdict for WSO2's gateways. The request does not
 * identify the gateway, so that verdict must be right for every API with the request's context and
 * version. */
#include "gateway/core/auth/live/format.h"
#include "lib/api/document/published.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/token/access.h"
#include "portal/token/claims.h"
#include "portal/token/endpoints.h"
#include "portal/token/oauth/inquirer.h"
#include "portal/token/oauth/oauth.h"
#include "portal/token/revocation/draft.h"
#include "portal/token/soap.h"

/* WSO2's error codes. */
enum {
	REFUSED_TOKEN = 900901,
	REFUSED_SUBSCRIPTION = 900908,
	REFUSED_SCOPE = 900910,
};

/* ---- finding the subscription ---- */

/* Ignores the version, because pods have the former one until a rollout ends. */
static bool has_requested_path(
	struct arena *a, const struct entry *e, const struct soap_request *request)
{
	const char *base_path = str_eq(e->context, "/") ? "" : e->context;

	return str_eq(base_path, request->context) ||
	       (request->version && str_eq(arena_printf(a, "%s/%s", base_path, request->version),
					    request->context));
}

static bool is_requested_api(
	struct arena *a, const struct entry *e, const struct soap_request *request)
{
	return str_eq(e->version, request->version) && has_requested_path(a, e, request);
}

static bool item_names_document(struct arena *a, const struct json *item, const struct entry *e)
{
	const char *title = json_get_str(item, "name");
	const char *version = json_get_str(item, "version");

	return (str_eq(title, e->title) && str_eq(version, e->version)) ||
	       vec_has_str(&e->accepted_names, live_document_name(a, title, version));
}

/* Returns the API's item of the claim subscribedAPIs, or NULL. A token may cover only some of the
 * subscriptions. */
static const struct json *claim_item_find(
	struct arena *a, const struct json *claims, const struct entry *e)
{
	json_foreach (item, json_get(claims, "subscribedAPIs")) {
		const char *gateway = json_get_str(item, "gateway");

		if ((!gateway || str_eq(gateway, e->gateway)) && item_names_document(a, item, e))
			return item;
	}
	return NULL;
}

/* Returns the active subscriptions (struct subscribed *) that the token covers, and that the
 * request could be about. */
static struct vec subscriptions_find(struct txn *t, const struct application *app,
	enum key_type type, const struct json *claims, const struct soap_request *request)
{
	const struct vec apis = claims_apis(t, app, type, NULL);
	struct vec found = { .n = 0 };

	vec_foreach (struct subscribed *, s, &apis)
		if (has_requested_path(t->arena, s->api, request) &&
			claim_item_find(t->arena, claims, s->api))
			vec_add(t->arena, &found, s);
	return found;
}

/* Returns whether the request could be about a subscription that was blocked when the token was
 * issued, and is active now. */
static bool block_has_ended(struct txn *t, const struct application *app, enum key_type type,
	const struct json *claims, const struct soap_request *request)
{
	const struct json *blocked = json_get(claims, LIVE_BLOCKED_CLAIM);
	const struct vec apis = blocked ? claims_apis(t, app, type, NULL) : (struct vec){ 0 };

	vec_foreach (const struct subscribed *, s, &apis)
		if (s->api->gateway && has_requested_path(t->arena, s->api, request) &&
			json_has_str(blocked, document_key(t->arena, s->api)))
			return true;
	return false;
}

/* Returns the subscriptions that also have the request's version. Only they count for the body. */
static struct vec subscriptions_of_version(
	struct arena *a, const struct vec *subscriptions, const struct soap_request *request)
{
	struct vec found = { .n = 0 };

	vec_foreach (struct subscribed *, s, subscriptions)
		if (is_requested_api(a, s->api, request))
			vec_add(a, &found, s);
	return found;
}

static bool subscriptions_include(const struct vec *subscriptions, const struct entry *e)
{
	vec_foreach (const struct subscribed *, s, subscriptions)
		if (str_eq(s->api->id, e->id))
			return true;
	return false;
}

/* Returns whether there is a subscription to each running API that could have sent the request. */
static bool subscriptions_cover_namesakes(
	struct txn *t, const struct vec *subscriptions, const struct soap_request *request)
{
	const struct vec *entries = catalog_entries(t->portal->catalog);

	vec_foreach (const struct entry *, e, entries)
		if (e->api.name && is_requested_api(t->arena, e, request) &&
			!subscriptions_include(subscriptions, e))
			return false;
	return subscriptions->n > 0;
}

/* ---- scopes ---- */

/* Returns whether the space-separated scopes contain the word. */
static bool has_word(const char *scope, const char *word)
{
	size_t n = strlen(word);

	for (const char *p = scope; p && *p;) {
		const size_t length = strcspn(p, " ");

		if (length == n && memcmp(p, word, n) == 0)
			return true;
		p += length;
		if (*p == ' ')
			p++;
	}
	return false;
}

static bool scopes_suffice(const struct json *required, bool needs_all, const char *scope)
{
	size_t n_granted = 0;

	json_foreach (word, required)
		if (json_str(word) && has_word(scope, json_str(word)))
			n_granted++;
	if (n_granted == json_len(required))
		return true;
	return n_granted > 0 && !needs_all;
}

/* Checks the token's scopes against an item of the PortalAPI's spec.operations. */
static bool operation_accepts(const struct json *operation, const char *scope)
{
	const struct json *alternatives = json_get(operation, "soapScopes");
	const bool needs_all = json_get_bool(operation, "allScopes", false);

	if (!alternatives)
		return scopes_suffice(json_get(operation, "scopes"), needs_all, scope);
	json_foreach (required, alternatives)
		if (scopes_suffice(required, needs_all, scope))
			return true;
	return false;
}

/* Finds the request's operation, whose path may end with a slash in the document. */
static const struct json *document_operation(
	struct arena *a, const struct json *document, const struct soap_request *request)
{
	const char *method = str_lower(a, request->method);
	const struct json *paths = json_get(document, "paths");
	const struct json *exact = json_path(paths, request->path, method, NULL);

	return exact ? exact
		     : json_path(paths, arena_printf(a, "%s/", request->path), method, NULL);
}

/* Checks the token's scopes against an operation of an OpenAPI document. Any one is enough. */
static bool document_accepts(
	const struct json *document, const struct json *operation, const char *scope)
{
	const struct json *security = json_get(operation, "security");
	const char *x_scope = json_get_str(operation, "x-scope");
	bool needs_scope = false;

	if (!operation)
		return false;
	if (x_scope)
		return has_word(scope, x_scope);
	/* "security" looks like [{"oauth": ["read", "write"]}]. */
	json_foreach (requirement, security ? security : json_get(document, "security"))
		json_foreach (scheme, requirement)
			json_foreach (word, scheme) {
				needs_scope = true;
				if (json_str(word) && has_word(scope, json_str(word)))
					return true;
			}
	return !needs_scope;
}

/* Returns whether the scopes allow the operation, or false if the document has to be read first.
 * The compiled operations take precedence, because they include the scopes that the API's rules
 * set. An imported API has only its document. */
static bool may_use(
	struct txn *t, const struct entry *e, const struct soap_request *request, const char *scope)
{
	const struct json *object;
	const struct json *document;
	const char *text;
	struct err ignored;

	json_foreach (operation, e->operations)
		if (str_eq(json_get_str(operation, "path"), request->path) &&
			str_eq_nocase(json_get_str(operation, "method"), request->method))
			return operation_accepts(operation, scope);
	if (json_len(e->operations) > 0)
		return false;
	if (json_len(e->scopes) == 0)
		return true;
	if (!txn_get(t, e->document, &object))
		return false;
	text = published_unpack(t->arena, json_get_str(json_get(object, "spec"), "document"));
	document = text ? yaml_parse(t->arena, text, strlen(text), NULL, &ignored) : NULL;
	if (!document)
		return false;
	return document_accepts(document, document_operation(t->arena, document, request), scope);
}

/* ---- the response ---- */

static void reply(struct txn *t, const struct soap_response *result)
{
	web_reply_text(
		&t->response, 200, "text/xml; charset=utf-8", soap_response_text(t->arena, result));
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
}

static bool is_to_joined_import(const struct subscribed *s)
{
	return s->api->join == JOIN_DONE && str_eq(s->subscription->api, s->api->record->id);
}

/* Returns the token's introspection response, with the present state of those subscriptions. */
static const char *introspection_text(
	struct arena *a, const struct json *claims, const struct vec *subscriptions)
{
	struct json *response = access_introspection(a, claims);
	struct json *items = json_array(a);

	vec_foreach (const struct subscribed *, s, subscriptions) {
		struct json *item = json_dup(a, claim_item_find(a, claims, s->api));

		/* An item without a gateway was issued for an import, and not for its namesakes. */
		if (!json_get(item, "gateway") && s->api->gateway && !is_to_joined_import(s))
			continue;
		json_set_str(a, item, "subscriptionTier", s->subscription->policy);
		json_set_str(a, item, "gateway", s->api->gateway);
		json_add(items, item);
	}
	json_set(a, response, "subscribedAPIs", items);
	return json_text(a, response);
}

/* Returns the error code for the response's body, or 0 if the call is authorized. */
static int refusal_find(struct txn *t, const struct vec *subscriptions,
	const struct soap_request *request, const char *scope)
{
	if (!subscriptions_cover_namesakes(t, subscriptions, request))
		return REFUSED_SUBSCRIPTION;
	vec_foreach (const struct subscribed *, s, subscriptions)
		if (!may_use(t, s->api, request, scope))
			return REFUSED_SCOPE;
	return 0;
}

static void validate_token(
	struct txn *t, const struct soap_request *request, struct soap_response *result)
{
	struct application app;
	enum key_type type;
	const struct json *claims = access_token_read(t, request->token, &app, &type);
	struct vec subscriptions = { .n = 0 };
	const struct subscribed *s;
	struct vec exact;

	if (claims)
		subscriptions = subscriptions_find(t, &app, type, claims, request);
	if (subscriptions.n == 0 || suspension_of(t, app.owner)) {
		const bool needs_new_token =
			!claims || block_has_ended(t, &app, type, claims, request);

		result->refused = needs_new_token ? REFUSED_TOKEN : REFUSED_SUBSCRIPTION;
		return;
	}
	exact = subscriptions_of_version(t->arena, &subscriptions, request);
	s = exact.n > 0 ? exact.at[0] : subscriptions.at[0];
	*result = (struct soap_response){ .tier = s->subscription->policy,
		.application_tier = app.policy,
		.application_id = arena_printf(t->arena, "%lld", (long long)app.number),
		.application = app.name,
		.key_type = key_type_name(type),
		.user = json_get_str(claims, "sub"),
		.client = json_get_str(claims, "client_id"),
		.issued_s = json_get_int(claims, "iat", 0),
		.expires_s = json_get_int(claims, "exp", 0) };
	result->refused = refusal_find(t, &exact, request, json_get_str(claims, "scope"));
	result->introspection = introspection_text(t->arena, claims, &subscriptions);
}

void endpoint_soap(struct txn *t)
{
	struct soap_response result = { .refused = 0 };
	struct soap_request request;

	if (!inquirer_is_known(t))
		return;
	if (!soap_request_read(t->arena, t->request->body, t->request->body_n, &request)) {
		oauth_refuse(t, 400, "invalid_request",
			"the body is not a SOAP request validateKey with an accessToken");
		return;
	}
	validate_token(t, &request, &result);
	if (!t->incomplete)
		reply(t, &result);
}
