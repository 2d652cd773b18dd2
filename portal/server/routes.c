#include "portal/server/routes.h"

#include "lib/base/attr.h"
#include "lib/json/json.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "portal/people/people.h"
#include "portal/rest/rest.h"
#include "portal/site/site.h"
#include "portal/token/routes.h"

static void openapi(struct txn *t)
{
	web_reply_json(
		t->arena, &t->response, 200, router_openapi(t->router, t->arena, t->portal->url));
}

static const struct route own[] = {
	{ .method = "GET",
		.path = "/openapi.json",
		.summary = "this API as an OpenAPI document",
		.handle = openapi },
};

static const struct route_table own_routes = { own, ARRAY_LEN(own) };

static const struct route_table *const tables[] = {
	&own_routes,
	&people_routes,
	&token_routes,
	&rest_routes,
	&site_routes,
};

const struct router portal_router = { tables, ARRAY_LEN(tables), people_identify };
