/* The routes of the WSO2-compatible REST API. portal/core/route.h describes the columns. */
#include "portal/rest/handlers.h"
#include "portal/rest/rest.h"

/* STORE_OLD also matches admin/v0.15, because WSO2's 3.0.x clients send their store requests there
 * if no store URL is configured. */
#define ADMIN "/api/am/admin/{version:v0.15|v0.16}"
#define ADMIN_NEW "/api/am/admin/{version:v0.16}"
#define PUBLISHER "/api/am/publisher/{version:v0.15|v1}"
#define PUBLISHER_NEW "/api/am/publisher/{version:v1}"
#define STORE "/api/am/store/{version:v1}"
#define STORE_OLD "/api/am/{part:store|admin}/v0.15"

/* Sets of scopes. A token needs any one scope of its route's set. */
#define VIEW "apim:api_view apim:api_publish apim:api_create"
#define CREATE "apim:api_create apim:api_import_export"
#define PUBLISH "apim:api_publish"
#define SUBSCRIBE "apim:subscribe apim:app_manage apim:sub_manage"
#define API_KEY SUBSCRIBE " apim:api_key"
#define MOVE "apim:app_import_export"

/* Fields that several routes share. "?limit" is a query parameter, and "name!" is required. */
#define PAGE "?limit ?offset"
#define ACCESS "description policies tags visibility visibleRoles"
#define APPLICATION "throttlingPolicy description contact tokenType attributes"

#define ROUTE(method, path, role, scope, body, summary, handler, fields)                           \
	{                                                                                          \
		method, path, role, scope, body, false, summary, handler, fields, false, false     \
	}
/* A route for publishers, including those of single namespaces. */
#define NAMESPACED(method, path, scope, body, summary, handler, fields)                            \
	{                                                                                          \
		method, path, ROLE_PUBLISHER, scope, body, false, summary, handler, fields, true,  \
			false                                                                      \
	}
#define MISSING(method, body)                                                                      \
	{                                                                                          \
		method, "/api/am/" ROUTE_ALL_BELOW, ROLE_NONE, NULL, body, false, NULL,            \
			rest_missing, NULL, false, false                                           \
	}

static const struct route routes[] = {
	/* projects and applications as archives */
	ROUTE("POST", ADMIN "/import/api", ROLE_PUBLISHER, CREATE, BODY_FILE,
		"import a project of apictl", rest_import_api,
		"file! ?overwrite ?preserveProvider"),
	NAMESPACED("GET", ADMIN "/export/api", CREATE, BODY_NONE, "an API as a project of apictl",
		rest_export_api, "?apiId ?name ?version ?providerName ?format ?preserveStatus"),
	ROUTE("POST", ADMIN "/import/applications", ROLE_SUBSCRIBER, MOVE, BODY_FILE,
		"import an application", rest_import_application,
		"file! ?appOwner ?update ?preserveOwner ?skipSubscriptions ?skipApplicationKeys"),
	ROUTE("GET", ADMIN "/export/applications", ROLE_SUBSCRIBER, MOVE, BODY_NONE,
		"an application as an archive", rest_export_application,
		"?appName! ?appOwner ?withKeys"),
	ROUTE("GET", ADMIN_NEW "/applications", ROLE_CUSTOMER, SUBSCRIBE " " MOVE, BODY_NONE,
		"applications; all for administrators", rest_applications, "?query ?user " PAGE),
	ROUTE("POST", ADMIN "/applications/{id}/change-owner", ROLE_SUBSCRIBER,
		SUBSCRIBE " apim:app_owner_change", BODY_NONE,
		"give an application to group:NAME; administrators also to a user",
		rest_application_transfer, "?owner! ?keepCredentials"),

	/* The publisher API. Subscribers may read it too, because `apictl get-keys` starts here. */
	ROUTE("GET", PUBLISHER "/apis", ROLE_CUSTOMER, VIEW, BODY_NONE,
		"search APIs: name, version, provider", rest_apis, "?query " PAGE),
	ROUTE("GET", PUBLISHER_NEW "/search", ROLE_CUSTOMER, VIEW, BODY_NONE, "search APIs",
		rest_apis, "?query " PAGE),
	NAMESPACED("GET", PUBLISHER_NEW "/apis/export", CREATE, BODY_NONE,
		"an API as a project of apictl; apiId names one of several", rest_export_api,
		"?apiId ?name ?version ?providerName ?format ?preserveStatus"),
	NAMESPACED("POST", PUBLISHER "/apis/change-lifecycle", PUBLISH, BODY_JSON,
		"change the state of an API", rest_api_action,
		"?apiId! ?action! ?lifecycleChecklist"),
	ROUTE("GET", PUBLISHER "/apis/{id}", ROLE_CUSTOMER, VIEW, BODY_NONE, "an API", rest_api,
		NULL),
	ROUTE("DELETE", PUBLISHER "/apis/{id}", ROLE_PUBLISHER, "apim:api_delete", BODY_NONE,
		"delete an imported API", rest_api_delete, NULL),
	/* These two routes accept a large body, which ROUTE cannot express. */
	{ "POST", PUBLISHER_NEW "/apis", ROLE_PUBLISHER, CREATE, BODY_JSON, true, "create an API",
		rest_api_create, "name! version! context! operations endpointConfig " ACCESS, false,
		false },
	{ "PUT", PUBLISHER_NEW "/apis/{id}", ROLE_PUBLISHER, CREATE, BODY_JSON, true,
		"change description, tiers, tags and visibility", rest_api_update, ACCESS, false,
		false },
	ROUTE("POST", PUBLISHER_NEW "/apis/import-openapi", ROLE_PUBLISHER, CREATE, BODY_FILE,
		"create an API from its OpenAPI document", rest_api_import_document,
		"file! additionalProperties"),
	NAMESPACED("POST", PUBLISHER_NEW "/apis/validate-openapi", CREATE, BODY_FILE,
		"check an OpenAPI document", rest_api_validate, "file!"),
	ROUTE("POST", PUBLISHER_NEW "/apis/copy-api", ROLE_PUBLISHER, CREATE, BODY_JSON,
		"a new version of an API", rest_api_copy, "?apiId! ?newVersion!"),
	NAMESPACED("GET", PUBLISHER_NEW "/apis/{id}/swagger", VIEW, BODY_NONE,
		"the OpenAPI document", rest_api_document, NULL),
	ROUTE("PUT", PUBLISHER_NEW "/apis/{id}/swagger", ROLE_PUBLISHER, CREATE, BODY_FILE,
		"replace the OpenAPI document", rest_api_set_document, "file apiDefinition"),
	NAMESPACED("GET", PUBLISHER_NEW "/apis/{id}/thumbnail", VIEW, BODY_NONE,
		"the picture of an API", rest_api_thumbnail, NULL),
	ROUTE("PUT", PUBLISHER_NEW "/apis/{id}/thumbnail", ROLE_PUBLISHER, CREATE, BODY_FILE,
		"replace the picture", rest_api_set_thumbnail, "file!"),
	NAMESPACED("GET", PUBLISHER_NEW "/apis/{id}/lifecycle-state", VIEW, BODY_NONE,
		"state and possible actions", rest_api_lifecycle, NULL),
	NAMESPACED("GET", PUBLISHER_NEW "/apis/{id}/lifecycle-history", VIEW, BODY_NONE,
		"earlier states", rest_api_history, NULL),
	NAMESPACED("GET", PUBLISHER_NEW "/subscriptions", VIEW, BODY_NONE,
		"who has subscribed to an API", rest_subscribers, "?apiId! " PAGE),
	NAMESPACED("POST", PUBLISHER_NEW "/subscriptions/block-subscription", PUBLISH, BODY_JSON,
		"block a subscription, or reject one that waits", rest_subscription_block,
		"?subscriptionId! ?blockState ?reason"),
	NAMESPACED("POST", PUBLISHER_NEW "/subscriptions/unblock-subscription", PUBLISH, BODY_JSON,
		"accept or unblock a subscription", rest_subscription_unblock,
		"?subscriptionId! ?reason"),
	NAMESPACED("POST", PUBLISHER_NEW "/subscriptions/change-business-plan", PUBLISH, BODY_NONE,
		"move a subscription to another plan", rest_subscription_move,
		"?subscriptionId! ?throttlingPolicy! ?reason"),

	/* store */
	ROUTE("GET", STORE "/apis", ROLE_NONE, NULL, BODY_NONE, "search published APIs",
		rest_offers, "?query " PAGE),
	ROUTE("GET", STORE "/apis/{id}", ROLE_NONE, NULL, BODY_NONE, "a published API", rest_offer,
		NULL),
	ROUTE("GET", STORE "/apis/{id}/swagger", ROLE_NONE, NULL, BODY_NONE, "its OpenAPI document",
		rest_offer_document, NULL),
	ROUTE("GET", STORE "/throttling-policies/{level:application|subscription}", ROLE_CUSTOMER,
		SUBSCRIBE, BODY_NONE, "tiers, the usual one first", rest_tiers, NULL),
	ROUTE("GET", STORE "/applications", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"one's applications; query is a name", rest_applications, "?query ?user " PAGE),
	ROUTE("POST", STORE "/applications", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"make an application", rest_application_create, "name! owner " APPLICATION),
	ROUTE("GET", STORE "/applications/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"an application", rest_application, NULL),
	ROUTE("PUT", STORE "/applications/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"change an application", rest_application_update, "name " APPLICATION),
	ROUTE("DELETE", STORE "/applications/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"delete an application; its tokens end", rest_application_delete, NULL),
	ROUTE("POST", STORE "/applications/{id}/generate-keys", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"make an OAuth client", rest_key_generate,
		"keyType validityTime callbackUrl grantTypesToBeSupported scopes"),
	ROUTE("POST", STORE "/applications/{id}/map-keys", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"use an OAuth client of this portal", rest_key_map, "consumerKey!"),
	ROUTE("GET", STORE "/applications/{id}/keys", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"OAuth clients with their secrets", rest_keys, NULL),
	ROUTE("GET", STORE "/applications/{id}/keys/{type}", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"the OAuth client for PRODUCTION or SANDBOX", rest_key, NULL),
	ROUTE("PUT", STORE "/applications/{id}/keys/{type}", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"change callback and validity", rest_key_update,
		"validityTime callbackUrl supportedGrantTypes"),
	ROUTE("POST", STORE "/applications/{id}/keys/{type}/regenerate-secret", ROLE_CUSTOMER,
		SUBSCRIBE, BODY_JSON, "a new secret; the former is valid for an hour",
		rest_secret_regenerate, NULL),
	ROUTE("POST", STORE "/applications/{id}/keys/{type}/generate-token", ROLE_CUSTOMER,
		SUBSCRIBE, BODY_JSON, "an access token for APIs", rest_token_generate,
		"scopes validityPeriod consumerSecret apiIds"),
	ROUTE("POST", STORE "/applications/{id}/api-keys/{type}/generate", ROLE_CUSTOMER, API_KEY,
		BODY_JSON, "an API key for the APIs that the application subscribed to",
		rest_api_key_generate, "validityPeriod name apiIds"),
	{ "POST", STORE "/applications/{id}/api-keys/{type}/revoke", ROLE_CUSTOMER, API_KEY,
		BODY_JSON, false, "end an API key", rest_api_key_revoke, "apikey!",
		.only_revokes = true },
	ROUTE("GET", STORE "/subscriptions", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"subscriptions of an application, or to an API", rest_subscriptions,
		"?applicationId ?apiId " PAGE),
	ROUTE("POST", STORE "/subscriptions", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"subscribe an application to an API", rest_subscribe,
		"applicationId! apiId! throttlingPolicy reason"),
	ROUTE("GET", STORE "/subscriptions/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"a subscription", rest_subscription, NULL),
	ROUTE("PUT", STORE "/subscriptions/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"change the plan, or request one that needs approval", rest_subscription_update,
		"throttlingPolicy requestedThrottlingPolicy reason"),
	ROUTE("DELETE", STORE "/subscriptions/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"end a subscription", rest_unsubscribe, NULL),

	/* the store API for clients of 3.0.x */
	ROUTE("GET", STORE_OLD "/apis", ROLE_CUSTOMER, SUBSCRIBE " " VIEW, BODY_NONE,
		"search published APIs", rest_offers, "?query " PAGE),
	ROUTE("GET", STORE_OLD "/applications", ROLE_CUSTOMER, SUBSCRIBE " " MOVE, BODY_NONE,
		"one's applications; all for administrators", rest_applications,
		"?query ?user " PAGE),
	ROUTE("POST", STORE_OLD "/applications", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"make an application", rest_application_create,
		"name! throttlingTier description tokenType"),
	ROUTE("GET", STORE_OLD "/applications/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"an application with its keys", rest_application, NULL),
	ROUTE("PUT", STORE_OLD "/applications/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"change an application", rest_application_update,
		"name throttlingTier description tokenType"),
	ROUTE("GET", STORE_OLD "/applications/scopes/{id}", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"scopes of its APIs", rest_application_scopes, NULL),
	ROUTE("POST", STORE_OLD "/applications/generate-keys", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"make an OAuth client", rest_key_generate,
		"?applicationId! keyType validityTime callbackUrl scopes"),
	ROUTE("POST", STORE_OLD "/applications/regenerate-consumersecret", ROLE_CUSTOMER, SUBSCRIBE,
		BODY_JSON, "a new secret", rest_secret_regenerate_by_key, "consumerKey!"),
	ROUTE("GET", STORE_OLD "/subscriptions", ROLE_CUSTOMER, SUBSCRIBE, BODY_NONE,
		"subscriptions of an application, or to an API", rest_subscriptions,
		"?applicationId ?apiIdentifier " PAGE),
	ROUTE("POST", STORE_OLD "/subscriptions", ROLE_CUSTOMER, SUBSCRIBE, BODY_JSON,
		"subscribe an application to an API", rest_subscribe,
		"applicationId! apiIdentifier! tier"),

	/* All other paths get 501, and their bodies are ignored. */
	MISSING("GET", BODY_NONE),
	MISSING("POST", BODY_FORM),
	MISSING("PUT", BODY_FORM),
	MISSING("PATCH", BODY_FORM),
	MISSING("DELETE", BODY_FORM),
};

const struct route_table rest_routes = { routes, ARRAY_LEN(routes) };
