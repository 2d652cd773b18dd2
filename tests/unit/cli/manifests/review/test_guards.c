/* `apictl check -A` lists the APIs that the stricter guards affect. */
#include "lib/base/arena.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/review.h"
#include "tests/support/unit.h"

static void a_header_that_a_wider_route_fills_is_listed(void **state)
{
#define ROUTES(more)                                                                                \
	"{'routes':[{'path':'/site/*','open':true,'headers':{'request':{'set':{'X-Tenant':'a'}}}}," \
	"{'path':'/site/files/*','open':true" more "}],'backends':[{'url':'http://web'}]}"
	struct served *s = served_new(*state);

	served_spec(s, ROUTES(""));
	review_assert_has(s, "the route /site/files/*: will drop the caller's header X-Tenant");
	served_spec(s, ROUTES(",'headers':{'request':{}}"));
	review_assert_lacks(s, "X-Tenant");
}

static void cors_without_origins_is_listed(void **state)
{
	struct served *s = served_new(*state);

	served_document(s, "v1", "x-wso2-cors: {}\n");
	review_assert_has(s, "accessControlAllowOrigins: is missing");
	served_document(s, "v1", "x-wso2-cors: {accessControlAllowOrigins: [\"*\"]}\n");
	review_assert_lacks(s, "accessControlAllowOrigins");
}

static void an_unbound_security_that_loses_an_operation_is_listed(void **state)
{
#define LISTED "'security':['staff','customers','partners'],'backends':[{'url':'http://web'}]"
	static const char *const names[] = { "staff", "customers", "partners" };
	struct served *s = served_new(*state);

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		served_put(s, "Security", names[i],
			arena_printf(*state,
				"'spec':{'type':'JWT','issuer':'https://%s.example','audience':'shop'}",
				names[i]));
	served_put(s, "ConfigMap", "doc",
		"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, "
		"components: {securitySchemes: {staff: {type: http, scheme: bearer}, customers: {type: http, scheme: bearer}}}, "
		"paths: {/all: {get: {security: [staff: [], customers: []]}}, /pay: {get: {security: [staff: []]}}}}'}");
	served_spec(s, "{" LISTED "}");
	review_assert_has(s, "GET /pay: will refuse the callers of Security \"partners\"");
	review_assert_lacks(s, "GET /all");
	served_spec(s,
		"{" LISTED ",'operations':[{'match':'GET /pay','security':['staff','partners']}]}");
	review_assert_lacks(s, "will refuse the callers");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_ARENA(a_header_that_a_wider_route_fills_is_listed),
		WITH_ARENA(cors_without_origins_is_listed),
		WITH_ARENA(an_unbound_security_that_loses_an_operation_is_listed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
