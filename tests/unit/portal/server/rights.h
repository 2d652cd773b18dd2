/* The rights for each route of the portal, and requests with real tokens. */
#ifndef TESTS_UNIT_PORTAL_SERVER_RIGHTS_H
#define TESTS_UNIT_PORTAL_SERVER_RIGHTS_H

#include "portal/keys/rest.h"
#include "portal/people/binding.h"
#include "portal/server/routes.h"
#include "tests/unit/portal/rest/scene.h"

#define ADMIN "/api/am/admin/v0.16"
#define PUBLISHER "/api/am/publisher/v1"
#define STORE "/api/am/store/v1"
#define OLD "/api/am/store/v0.15"
#define APPLICATION STORE "/applications/{application}"
#define ID "/0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa"

/* A cell for each method. "*": everybody gets the same answer; "c", "s", "p", "a": customers,
 * subscribers, publishers or administrators and whoever may more; ".": there is no such method.
 * "n" is like "p", but includes the publishers of the API's namespace. */
static const char *const methods[] = { "GET", "POST", "PUT", "PATCH", "DELETE" };
static const struct {
	const char *path;
	const char *cells;
} rights[] = {
	{ "/openapi.json", "*...." },

	{ "/auth/login", "*...." },
	{ "/auth/register", "*...." },
	{ "/auth/options", "*...." },
	{ "/auth/callback", "*...." },
	{ "/auth/logout", "*...." },
	{ "/auth/token", "**..." },
	{ "/auth/token/revoke", ".*..." },
	{ "/auth/password", "**..." },
	{ "/auth/me", "c...." },

	/* These check credentials of their own. */
	{ "/client-registration/v0.16/register", ".*..." },
	{ "/oauth2/token", ".*..." },
	{ "/token", ".*..." },
	{ "/oauth2/revoke", ".*..." },
	{ "/revoke", ".*..." },
	{ "/oauth2/introspect", ".*..." },
	{ "/services/APIKeyValidationService", ".*..." },
	{ "/oauth2/jwks", "*...." },
	{ "/.well-known/oauth-authorization-server", "*...." },
	{ "/.well-known/oauth-authorization-server/oauth2/token", "*...." },
	{ "/gateway/live/v2", "*...." },

	{ ADMIN "/import/api", ".p..." },
	{ ADMIN "/export/api", "n...." },
	{ ADMIN "/import/applications", ".s..." },
	{ ADMIN "/export/applications", "s...." },
	{ ADMIN "/applications", "c...." },
	{ ADMIN "/applications/{application}/change-owner", ".s..." },

	{ PUBLISHER "/apis", "cp..." },
	{ PUBLISHER "/search", "c...." },
	/* With other methods these words are ids. */
	{ PUBLISHER "/apis/change-lifecycle", "cnp.p" },
	{ PUBLISHER "/apis/export", "n.p.p" },
	{ PUBLISHER "/apis/import-openapi", "cpp.p" },
	{ PUBLISHER "/apis/validate-openapi", "cnp.p" },
	{ PUBLISHER "/apis/copy-api", "cpp.p" },
	{ PUBLISHER "/apis" ID, "c.p.p" },
	{ PUBLISHER "/apis" ID "/swagger", "n.p.." },
	{ PUBLISHER "/apis" ID "/thumbnail", "n.p.." },
	{ PUBLISHER "/apis" ID "/lifecycle-state", "n...." },
	{ PUBLISHER "/apis" ID "/lifecycle-history", "n...." },
	{ PUBLISHER "/subscriptions", "n...." },
	{ PUBLISHER "/subscriptions/block-subscription", ".n..." },
	{ PUBLISHER "/subscriptions/unblock-subscription", ".n..." },
	{ PUBLISHER "/subscriptions/change-business-plan", ".n..." },

	{ STORE "/apis", "*...." },
	{ STORE "/apis" ID, "*...." },
	{ STORE "/apis" ID "/swagger", "*...." },
	{ STORE "/throttling-policies/application", "c...." },
	{ STORE "/throttling-policies/subscription", "c...." },
	{ STORE "/applications", "cc..." },
	{ APPLICATION, "c.c.c" },
	{ APPLICATION "/generate-keys", ".c..." },
	{ APPLICATION "/map-keys", ".c..." },
	{ APPLICATION "/keys", "c...." },
	{ APPLICATION "/keys/PRODUCTION", "c.c.." },
	{ APPLICATION "/keys/PRODUCTION/regenerate-secret", ".c..." },
	{ APPLICATION "/keys/PRODUCTION/generate-token", ".c..." },
	{ APPLICATION "/api-keys/PRODUCTION/generate", ".c..." },
	{ APPLICATION "/api-keys/PRODUCTION/revoke", ".c..." },
	{ STORE "/subscriptions", "cc..." },
	{ STORE "/subscriptions/{subscription}", "c.c.c" },

	{ OLD "/apis", "c...." },
	{ OLD "/applications", "cc..." },
	{ OLD "/applications/{application}", "c.c.." },
	{ OLD "/applications/scopes/{application}", "c...." },
	{ OLD "/applications/generate-keys", "ccc.." },
	{ OLD "/applications/regenerate-consumersecret", "ccc.." },
	{ OLD "/subscriptions", "cc..." },

	/* The portal's own pages. */
	{ "/api/portal/v1/apis", "*...." },
	{ "/api/portal/v1/apis" ID, "*...." },
	{ "/api/portal/v1/apis" ID "/call", ".c..." },
	{ "/api/portal/v1/apis" ID "/markdown", "*...." },
	{ "/api/portal/v1/apis" ID "/usage", "n...." },
	{ "/api/portal/v1/apis" ID "/impact", ".n..." },
	{ "/api/portal/v1/apis" ID "/settings", "n..n." },
	{ "/api/portal/v1/apis" ID "/deprecate", ".n..." },
	{ "/api/portal/v1/apis" ID "/join", "p.p.p" },
	{ "/api/portal/v1/apis" ID "/join/keys", "p...." },
	{ "/api/portal/v1/brand", "*...." },
	{ "/api/portal/v1/brand/style.css", "*...." },
	{ "/api/portal/v1/brand/files/logo.svg", "*...." },
	{ "/api/portal/v1/token-service", "*...." },
	{ "/api/portal/v1/managed-apis", "n...." },
	{ "/api/portal/v1/requests", "n...." },
	{ "/api/portal/v1/apis" ID "/callers", "n...." },
	{ "/api/portal/v1/apis" ID "/clients", "n...." },
	{ "/api/portal/v1/keys/revoke", ".n..." },
	{ "/api/portal/v1/subscriptions.csv", "n...." },
	{ "/api/portal/v1/customers", "n...." },
	{ "/api/portal/v1/customers/suspend", ".p..." },
	{ "/api/portal/v1/customers/resume", ".p..." },
	{ "/api/portal/v1/usage/2026-11.csv", "n...." },
	{ "/api/portal/v1/applications/{application}", "c...." },
	{ "/api/portal/v1/applications/{application}/keys", ".c..." },
	{ "/api/portal/v1/applications/{application}/keys/any", "....c" },
	{ "/api/portal/v1/applications/{application}/usage", "c...." },
	{ "/api/portal/v1/subscriptions/{subscription}/keys", "c...." },
	{ "/api/portal/v1/subscriber-keys", "n...." },
	{ "/api/portal/v1/catalog-info.yaml", "*...." },
	{ "/llms.txt", "*...." },

	/* What the original has and the portal has not. */
	{ STORE "/apis" ID "/comments", "*****" },
};

static const char all_scopes[] =
	"apim:api_view apim:api_create apim:api_publish apim:api_delete apim:subscribe "
	"apim:app_manage apim:sub_manage apim:api_import_export apim:app_import_export";

static struct caller granted;
static struct rest_tokens tokens;

static inline void grant(struct txn *t)
{
	if (rest_grant(t, "client", &granted, granted.scope, 0, &tokens))
		t->response.status = 200;
}

/* A token as /oauth2/token gives it; NULL for nobody. The user is in the group team-USER, and in
 * one that grants the role. */
static inline const char *token_of(
	struct scene *s, const char *user, enum role role, const char *scope)
{
	struct txn t = { .arena = s->a,
		.portal = &s->portal,
		.clock = &s->clock,
		.now_s = s->memory.now_ms / 1000 };

	if (!user)
		return NULL;
	put(s, "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-people'},'data':{'issuer':'i','clientId':'portal',"
	       "'customers':'customer','subscribers':'subscriber','publishers':'publisher','admins':'admin'}}");
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'%s'},"
		       "'data':{'user':'%s','issuer':'i','subject':'%s','groups':'[\\'team-%s\\',\\'%s\\']'}}",
		       binding_object(&t, user), user, user, user, role_name(role)));
	granted = (struct caller){ .user = user,
		.scope = scope,
		.account = json_format(s->a, "{'issuer':'i','subject':%s}", user) };
	txn_run(&t, grant, &s->kube);
	assert_int_equal(t.response.status, 200);
	return tokens.access;
}

static inline struct answer ask_as(
	struct scene *s, const char *token, const char *method, const char *path, const char *body)
{
	struct web_request r = scene_request(s, method, path);
	struct txn t = { .arena = s->a,
		.portal = &s->portal,
		.router = &portal_router,
		.request = &r,
		.usage = &(struct totals_ops){ s, scene_read_totals },
		.clock = &s->clock,
		.now_s = s->memory.now_ms / 1000 };
	struct err ignored;

	r.body = json_text(s->a, json_format(s->a, body));
	r.body_n = strlen(r.body);
	web_add(s->a, &r.headers, "X-Requested-With", "test");
	if (token)
		web_add(s->a, &r.headers, "Authorization", arena_printf(s->a, "Bearer %s", token));
	txn_run(&t, router_handle, &s->kube);
	response_join(s->a, &t.response);
	return (struct answer){ .status = t.response.status,
		.text = t.response.body ? t.response.body : "",
		.json = json_parse(
			s->a, t.response.body ? t.response.body : "", t.response.body_n, &ignored),
		.headers = t.response.headers };
}

/* The path with ids in their places. */
static inline const char *path_for(
	struct scene *s, const char *path, const char *application, const char *subscription)
{
	const char *at = strchr(path, '{');
	const char *id = at && str_starts(at, "{application}") ? application : subscription;

	return at ? arena_printf(s->a, "%.*s%s%s", (int)(at - path), path, id, strchr(at, '}') + 1)
		  : path;
}

#endif
