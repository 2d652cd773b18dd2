/* Documents for the portal's readers. */
#include "lib/api/document/openapi.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

static void published_as(const char *document, const char *expected)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_string_equal(
		json_text(a, openapi_published(a, json_format(a, document), "/store/v1")),
		json_text(a, json_format(a, expected)));
}

static void backends_are_left_out(void **state)
{
	(void)state;
	published_as(
		"{'swagger':'2.0','host':'10.0.0.7','schemes':['http'],'basePath':'/inner',"
		"'info':{'title':'Store','x-logo':'l'},"
		"'x-wso2-production-endpoints':{'urls':['http://10.0.0.7']},"
		"'x-unknown':{'password':'p'},"
		"'paths':{'/a':{'x-backend':'b','get':{'x-wso2-sandbox-endpoints':{},'x-scope':'read',"
		"'x-mediation-script':'s','summary':'all'}}}}",
		"{'swagger':'2.0','info':{'title':'Store','x-logo':'l'},"
		"'paths':{'/a':{'get':{'x-scope':'read','summary':'all'}}},'basePath':'/store/v1'}");
	published_as(
		"{'openapi':'3.0.1','servers':[{'url':'http://10.0.0.7'}],"
		"'paths':{'/a':{'servers':[],'get':{'servers':[{'url':'http://b'}],'tags':['x']}}}}",
		"{'openapi':'3.0.1','paths':{'/a':{'get':{'tags':['x']}}},'servers':[{'url':'/store/v1'}]}");
}

static void names_that_look_like_extensions_stay(void **state)
{
	(void)state;
	published_as(
		"{'openapi':'3.0.1','paths':{'/a':{'get':{'parameters':[{'name':'x-id','in':'header'}],"
		"'requestBody':{'content':{'x-yaml':{'schema':{'properties':{'x-y':{},'host':{}}}}}}}}}}",
		"{'openapi':'3.0.1','paths':{'/a':{'get':{'parameters':[{'name':'x-id','in':'header'}],"
		"'requestBody':{'content':{'x-yaml':{'schema':{'properties':{'x-y':{},'host':{}}}}}}}}},"
		"'servers':[{'url':'/store/v1'}]}");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(backends_are_left_out),
		cmocka_unit_test(names_that_look_like_extensions_stay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
