/* POST /services/APIKeyValidationService checks whether a token is valid for one operation of an
 * API. */
#include "lib/api/document/published.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"
#include "portal/core/catalog.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/token/access.h"
#include "portal/token/claims.h"
#include "portal/token/endpoints.h"
#include "portal/token/oauth/inquirer.h"
#include "portal/token/oauth/oauth.h"
#include "portal/token/soap.h"

/* WSO2's error codes. */
enum {
	REFUSED_TOKEN = 900901,
	REFUSED_SUBSCRIPTION = 900908,
	REFUSED_SCOPE = 900910,
};

/* ---- finding the subscription ---- */

static bool is_requested_api(
	struct arena *a, const struct entry *e, const struct soap_request *request)
{
	return str_eq(e->version, request->version) &&
	       (str_eq(e->context, request->context) ||
		       str_eq(arena_printf(a, "%s/%s", e->context, e->version), request->context));
}

/* Returns whether the token includes the API. A token may cover only some of the subscriptions. */
static bool is_in_token(const struct json *claims, const struct entry *e)
{
	json_foreach (api, json_get(claims, "subscribedAPIs"))
		if (str_eq(json_get_str(api, "name"), e->title) &&
			str_eq(json_get_str(api, "version"), e->version))
			return true;
	return false;
}

static const struct subscribed *subscription_find(struct txn *t, const struct application *app,
	enum key_type type, const struct json *claims, const struct soap_request *request)
{
	const struct vec apis = claims_apis(t, app, type, NULL);

	vec_foreach (const struct subscribed *, s, &apis)
		if (is_requested_api(t->arena, s->api, request) && is_in_token(claims, s->api))
			return s;
	return NULL;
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

/* Checks the token's scopes against an item of the PortalAPI's spec.operations. */
static bool operation_accepts(const struct json *operation, const char *scope)
{
	const struct json *required = json_get(operation, "scopes");
	size_t n_granted = 0;

	json_foreach (word, required)
		if (json_str(word) && has_word(scope, json_str(word)))
			n_granted++;
	if (n_granted == json_len(required))
		return true;
	return n_granted > 0 && !json_get_bool(operation, "allScopes", false);
}

/* Checks the token's scopes against an operation of an OpenAPI document. Any one is enough. */
static bool document_accepts(
	const struct json *document, const struct json *operation, const char *scope)
{
	const struct json *security = json_get(operation, "security");
	const char *x_scope = json_get_str(operation, "x-scope");
	bool needs_scope = false;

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
	if (json_len(e->scopes) == 0)
		return true;
	if (!txn_get(t, e->document, &object))
		return false;
	text = published_unpack(t->arena, json_get_str(json_get(object, "spec"), "document"));
	document = text ? yaml_parse(t->arena, text, strlen(text), NULL, &ignored) : NULL;
	if (!document)
		return false;
	return document_accepts(document,
		json_path(document, "paths", request->path, str_lower(t->arena, request->method),
			NULL),
		scope);
}

/* ---- the response ---- */

static void reply(struct txn *t, const struct soap_response *result)
{
	web_reply_text(
		&t->response, 200, "text/xml; charset=utf-8", soap_response_text(t->arena, result));
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
}

static void validate_token(
	struct txn *t, const struct soap_request *request, struct soap_response *result)
{
	struct application app;
	enum key_type type;
	const struct json *claims = access_token_read(t, request->token, &app, &type);
	const struct subscribed *s =
		claims ? subscription_find(t, &app, type, claims, request) : NULL;

	if (!s || suspension_of(t, app.owner)) {
		result->refused = claims ? REFUSED_SUBSCRIPTION : REFUSED_TOKEN;
		return;
	}
	*result = (struct soap_response){ .tier = s->subscription->policy,
		.application_tier = app.policy,
		.application_id = arena_printf(t->arena, "%lld", (long long)app.number),
		.application = app.name,
		.key_type = key_type_name(type),
		.user = json_get_str(claims, "sub"),
		.client = json_get_str(claims, "client_id"),
		.issued_s = json_get_int(claims, "iat", 0),
		.expires_s = json_get_int(claims, "exp", 0) };
	if (!may_use(t, s->api, request, json_get_str(claims, "scope")))
		result->refused = REFUSED_SCOPE;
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
