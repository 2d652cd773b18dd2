#include "portal/core/offer.h"

#include <string.h>

#include "lib/api/document/outline.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"

/* ---- the address ---- */

/* Returns whether the API is behind an Ingress, Route, VirtualService or HTTPRoute. Clients then
 * use the default port of the URL's scheme instead of the gateway's port. */
static bool is_routed(const struct json *status)
{
	json_foreach (child, json_get(status, "children")) {
		const char *kind = json_get_str(child, "kind");

		if (str_eq(kind, "Ingress") || str_eq(kind, "Route") ||
			str_eq(kind, "VirtualService") || str_eq(kind, "HTTPRoute"))
			return true;
	}
	return false;
}

struct offer_address offer_address(struct arena *a, const struct portal *p, const struct entry *e)
{
	const struct json *api =
		e->api.name ? indexer_get(p->apis, a, e->api.ns, e->api.name) : NULL;
	const struct json *status = json_get(api, "status");
	const char *endpoint = json_get_str(status, "endpoint");
	const bool is_self_signed = str_eq(e->scheme, "https") && !is_routed(status) &&
				    !e->has_shared_certificate &&
				    !json_path(api, "spec", "tlsSecretName", NULL);
	struct offer_address address = { .is_self_signed = is_self_signed };

	if (str_empty(endpoint) || *endpoint == '<') /* the placeholder "<pending>" */
		return address;
	address.host = arena_dupn(a, endpoint, strcspn(endpoint, ",")); /* the first address */
	if (json_get_str(status, "certificateHost"))
		address.host = json_get_str(status, "certificateHost");
	/* Append the gateway's port. An IPv6 address needs brackets for that. */
	if (!is_routed(status))
		address.host = arena_printf(a, strchr(address.host, ':') ? "[%s]:%lld" : "%s:%lld",
			address.host, (long long)e->port);
	address.url = arena_printf(
		a, "%s://%s%s", e->scheme, address.host, str_eq(e->context, "/") ? "" : e->context);
	return address;
}

/* ---- security schemes ---- */

struct rewrite {
	struct arena *arena;
	const struct portal *portal;
	const struct entry *entry;
	bool is_swagger;
	const struct json *original_schemes; /* as the document's author wrote them */
	struct json *schemes;		     /* the schemes of the rewritten document */
};

/* Adds a security scheme and returns its name. That is `wanted`, with a number appended if a
 * different scheme already has the name. */
static const char *scheme_add(struct rewrite *r, const char *wanted, struct json *scheme)
{
	const char *name = wanted;

	for (int i = 2; json_get(r->schemes, name); i++) {
		if (json_equal(json_get(r->schemes, name), scheme))
			return name;
		name = arena_printf(r->arena, "%s%d", wanted, i);
	}
	json_set(r->arena, r->schemes, name, scheme);
	return name;
}

static bool uses_authorization_header(const struct rewrite *r)
{
	return str_eq_nocase(r->entry->auth_header, "Authorization");
}

/* Describes the credentials as an API key in a header. OpenAPI has no other way to name a custom
 * header, and Swagger 2 has no bearer scheme. */
static struct json *header_scheme(const struct rewrite *r, const char *description)
{
	return json_format(r->arena, "{'type':'apiKey','in':'header','name':%s,'description':%s}",
		r->entry->auth_header, description);
}

static struct json *portal_token_scheme(const struct rewrite *r)
{
	struct arena *a = r->arena;
	const char *url = arena_printf(a, "%s/oauth2/token", r->portal->url);
	struct json *scopes = json_object(a);

	if (!uses_authorization_header(r))
		return header_scheme(
			r, arena_printf(a, "\"Bearer \" and an access token of %s", url));
	json_foreach (scope, r->entry->scopes) {
		const char *description = json_get_str(scope, "description");

		if (json_get_str(scope, "name"))
			json_set_str(a, scopes, json_get_str(scope, "name"),
				description ? description : "");
	}
	return json_format(a,
		r->is_swagger
			? "{'type':'oauth2','flow':'application','tokenUrl':%s,'scopes':%j}"
			: "{'type':'oauth2','flows':{'clientCredentials':{'tokenUrl':%s,'scopes':%j}}}",
		url, scopes);
}

static struct json *external_token_scheme(const struct rewrite *r, const struct json *issuers)
{
	const char *text = NULL;

	/* Build a description such as "JWT of issuer A or B". */
	json_foreach (issuer, issuers)
		text = arena_printf(r->arena, "%s %s",
			text ? arena_printf(r->arena, "%s or", text) : "JWT of issuer",
			json_str(issuer) ? json_str(issuer) : "");
	if (r->is_swagger || !uses_authorization_header(r))
		return header_scheme(r, arena_printf(r->arena, "\"Bearer \" and a %s", text));
	return json_format(r->arena,
		"{'type':'http','scheme':'bearer','bearerFormat':'JWT','description':%s}", text);
}

static struct json *basic_scheme(const struct rewrite *r)
{
	if (!uses_authorization_header(r))
		return header_scheme(r, "\"Basic \" and user:password in base64");
	return json_format(
		r->arena, r->is_swagger ? "{'type':'basic'}" : "{'type':'http','scheme':'basic'}");
}

/* ---- security requirements ---- */

/* Returns the security requirement for "basic", "jwt" or "oauth", and NULL for other types. */
static struct json *requirement_of(
	struct rewrite *r, const struct json *operation, const char *auth_type)
{
	const struct json *issuers = json_get(operation, "issuers");
	const struct json *scopes = NULL;
	const char *name;

	if (str_eq(auth_type, "basic")) {
		name = scheme_add(r, "basicAuth", basic_scheme(r));
	} else if (str_eq(auth_type, "jwt") && json_len(issuers) > 0) {
		name = scheme_add(r, "bearerAuth", external_token_scheme(r, issuers));
	} else if (str_eq(auth_type, "jwt") || str_eq(auth_type, "oauth")) {
		name = scheme_add(r, "accessToken", portal_token_scheme(r));
		/* With a custom header, the scheme has the type apiKey, which has no scopes. */
		scopes = uses_authorization_header(r) ? json_get(operation, "scopes") : NULL;
	} else {
		return NULL;
	}
	return json_format(r->arena, "{%s:%j}", name, scopes ? scopes : json_array(r->arena));
}

static bool list_has(const struct json *list, const struct json *item)
{
	json_foreach (v, list)
		if (json_equal(v, item))
			return true;
	return false;
}

/* Returns the security requirements for an item of the PortalAPI's spec.operations. */
static struct json *security_of(struct rewrite *r, const struct json *operation)
{
	struct arena *a = r->arena;
	const struct json *auth_types = json_get(operation, "security");
	const struct json *key = json_get(operation, "apiKey");
	const bool needs_key = json_get_bool(key, "required", false);
	struct json *list = json_array(a);
	const char *key_name = NULL;

	if (json_get_bool(operation, "open", false))
		return list;
	if (key)
		key_name = scheme_add(r, "apiKey",
			json_format(a, "{'type':'apiKey','in':%s,'name':%s}",
				json_get_str(key, "in"), json_get_str(key, "name")));
	if (!auth_types)
		auth_types = json_of_texts(a, &r->entry->security);
	/* The requirements are alternatives, so a required API key is added to each of them. */
	json_foreach (auth_type, auth_types) {
		struct json *requirement = requirement_of(r, operation, json_str(auth_type));

		if (requirement && needs_key)
			json_set(a, requirement, key_name, json_array(a));
		if (requirement && !list_has(list, requirement))
			json_add(list, requirement);
	}
	/* The API key alone is enough if it is an alternative to the other credentials, or if there
	 * are no others. */
	if (key && (!needs_key || json_len(list) == 0))
		json_add(list, json_format(a, "{%s:[]}", key_name));
	return list;
}

/* Keeps the author's schemes for a webhook or callback, which does not pass through the gateway. */
static void path_item_keep_schemes(struct rewrite *r, const struct json *item)
{
	json_foreach (operation, item)
		json_foreach (requirement, json_get(operation, "security"))
			json_foreach (scheme, requirement)
				if (json_key(scheme))
					json_set(r->arena, r->schemes, json_key(scheme),
						json_dup(r->arena, json_get(r->original_schemes,
									   json_key(scheme))));
}

/* Returns the paths with each $ref replaced by a copy, because paths that share an item may differ
 * in their security. */
static struct json *paths_resolve(struct arena *a, const struct json *document)
{
	struct json *paths = json_object(a);

	json_foreach (item, json_get(document, "paths")) {
		const char *path = json_key(item);
		const struct json *target = json_get(item, "$ref") && path
						    ? outline_path_item(a, document, path)
						    : NULL;
		struct json *copy = json_dup(a, target ? target : item);

		/* Fields beside the $ref override those of its target. */
		if (json_is_object(target))
			json_foreach (sibling, item)
				if (!str_eq(json_key(sibling), "$ref"))
					json_set(a, copy, json_key(sibling), json_dup(a, sibling));
		if (path)
			json_append(a, paths, path, copy);
	}
	return paths;
}

/* Removes the "security" field of every operation, but keeps the schemes that callbacks use. */
static void paths_clear_security(struct rewrite *r, struct json *paths)
{
	json_foreach (item, paths)
		json_foreach (operation, item) {
			if (!json_key(item) || !json_key(operation) || !json_is_object(operation))
				continue;
			/* The loop variables are const, so look up the operation again to change
			 * it. */
			json_remove(json_sub(r->arena, json_sub(r->arena, paths, json_key(item)),
					    json_key(operation)),
				"security");
			json_foreach (callback, json_get(operation, "callbacks"))
				json_foreach (target, callback)
					path_item_keep_schemes(r, target);
		}
}

/* Sets an operation's security. The requirements of the first secured operation become the
 * document's default. Any other operation gets a "security" field only if its requirements differ
 * from that default. */
static void operation_set_security(
	struct rewrite *r, struct json *document, const struct json *operation)
{
	struct arena *a = r->arena;
	const char *path = operation_document_path(operation);
	const char *method = str_lower(a, json_get_str(operation, "method"));
	struct json *security = security_of(r, operation);

	if (!json_get(document, "security") && json_len(security) > 0)
		json_set(a, document, "security", security);
	else if (path && method && !json_equal(security, json_get(document, "security")) &&
		 json_is_object(json_path(document, "paths", path, method, NULL)))
		json_set(a, json_sub(a, json_sub(a, json_sub(a, document, "paths"), path), method),
			"security", security);
}

/* Replaces the document's security schemes and requirements with those that the gateway
 * enforces. */
static void security_rewrite(struct rewrite *r, struct json *document)
{
	struct arena *a = r->arena;
	struct json *owner = r->is_swagger ? document : json_sub(a, document, "components");
	const char *key = r->is_swagger ? "securityDefinitions" : "securitySchemes";

	r->original_schemes = json_get(owner, key);
	r->schemes = json_object(a);
	json_foreach (item, json_get(document, "webhooks"))
		path_item_keep_schemes(r, item);
	json_foreach (item, json_get(owner, "pathItems"))
		path_item_keep_schemes(r, item);
	json_set(a, document, "paths", paths_resolve(a, document));
	paths_clear_security(r, json_sub(a, document, "paths"));
	json_remove(document, "security");
	json_foreach (operation, r->entry->operations)
		if (!operation_is_route(operation))
			operation_set_security(r, document, operation);
	json_set(a, owner, key, json_len(r->schemes) > 0 ? r->schemes : NULL);
}

void offer_rewrite_document(
	struct arena *a, const struct portal *p, const struct entry *e, struct json *document)
{
	const struct offer_address address = offer_address(a, p, e);
	struct rewrite r = { .arena = a,
		.portal = p,
		.entry = e,
		.is_swagger = json_get(document, "swagger") != NULL };

	if (address.host && r.is_swagger) {
		json_set_str(a, document, "host", address.host);
		json_set(a, document, "schemes", json_format(a, "[%s]", e->scheme));
	} else if (address.host) {
		json_set(a, document, "servers", json_format(a, "[{'url':%s}]", address.url));
	}
	/* Without operations, the portal does not know what the gateway enforces. */
	if (json_len(e->operations) > 0)
		security_rewrite(&r, document);
}
