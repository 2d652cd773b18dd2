#include "lib/api/document/published.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/unit.h"

/* Both in the single-quoted form of json_format. */
static void is_published_as(const char *document, const char *expected)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *got = published_document(a, json_format(a, document), "/store/v1");

	assert_string_equal(json_text(a, got), json_text(a, json_format(a, expected)));
}

static void the_gateway_is_the_only_server(void **state UNUSED)
{
	is_published_as(
		"{'openapi':'3.0.0','servers':[{'url':'http://backend'}],"
		"'paths':{'/a':{'servers':[{'url':'http://other'}],'get':{'servers':[],"
		"'responses':{'200':{'description':'d','links':{'n':{'server':{'url':'http://b'},"
		"'operationId':'o'}}}}}}}}",
		"{'openapi':'3.0.0','paths':{'/a':{'get':{"
		"'responses':{'200':{'description':'d','links':{'n':{'operationId':'o'}}}}}}},"
		"'servers':[{'url':'/store/v1'}]}");
	is_published_as("{'swagger':'2.0','host':'backend:80','basePath':'/b','schemes':['http'],"
			"'paths':{}}",
		"{'swagger':'2.0','paths':{},'basePath':'/store/v1'}");
}

static void extensions_for_gateways_are_left_out_wherever_they_stand(void **state UNUSED)
{
	is_published_as(
		"{'openapi':'3.0.0','x-wso2-production-endpoints':{'urls':['http://b'],"
		"'securityConfig':{'password':'secret'}},'x-wso2-endpoints':[{'e':{'urls':['http://b']}}],"
		"'paths':{'x-any':{'uri':'http://b'},'/a':{'x-amazon-apigateway-integration':{'uri':"
		"'http://b'},'get':{'x-wso2-sandbox-endpoints':{},'x-wso2-disable-security':true,"
		"'x-google-backend':{'address':'http://b'},'responses':{'x-any':{'uri':'http://b'},"
		"'default':{'description':'d','x-any':1}}}}},'components':{'x-any':1}}",
		"{'openapi':'3.0.0','paths':{'/a':{'get':{'x-wso2-disable-security':true,"
		"'responses':{'default':{'description':'d'}}}}},'components':{},"
		"'servers':[{'url':'/store/v1'}]}");
}

static void names_and_examples_of_the_author_stay(void **state UNUSED)
{
	static const char same[] =
		"{'openapi':'3.0.0','info':{'title':'t','description':'long'},'security':[{'x-key':[]}],"
		"'paths':{'/a':{'parameters':[{'name':'x-id','in':'header','example':{'x-e':'host'}}],"
		"'post':{'callbacks':{'c':{'{$request.body#/url}':{'post':{'description':'d'}}}},"
		"'responses':{'200':{'headers':{'x-total':{'schema':{'type':'integer'}}},"
		"'content':{'x-app/json':{'examples':{'x-one':{'value':{'servers':1}}}}}}}}}},"
		"'components':{'schemas':{'x-item':{'required':['servers'],'properties':{"
		"'x-id':{'default':{'x-d':1}},'servers':{'type':'array','items':{'properties':{"
		"'host':{'enum':['x']}}}},'properties':{'type':'string'}}}},"
		"'securitySchemes':{'x-key':{'type':'apiKey'}}},'servers':[{'url':'/store/v1'}]}";

	is_published_as(same, same);
}

static void what_is_no_document_stays_harmless(void **state UNUSED)
{
	is_published_as("{'openapi':1,'paths':[[{'x-a':1}],null,'x'],'components':'text'}",
		"{'openapi':1,'paths':[[{}],null,'x'],'components':'text',"
		"'servers':[{'url':'/store/v1'}]}");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_gateway_is_the_only_server),
		cmocka_unit_test(extensions_for_gateways_are_left_out_wherever_they_stand),
		cmocka_unit_test(names_and_examples_of_the_author_stay),
		cmocka_unit_test(what_is_no_document_stays_harmless),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
