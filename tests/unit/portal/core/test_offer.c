/* The downloaded document has the security that the gateway enforces. */
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/offer.h"
#include "tests/unit/portal/people/scene.h"

#define AUTHORS                                                                                    \
	"{'openapi':'3.1.0','security':[{'own':[]}],'paths':{'/a':{'get':{},"                      \
	"'put':{'security':[{'own':['x']}]}}},'components':{'securitySchemes':{'own':{'type':'http'}}}}"

static const struct json *rewritten(struct scene *s, const char *document, const char *spec)
{
	struct json *copy = json_format(s->a, document);
	struct entry e;

	entry_decode(s->a,
		json_format(s->a,
			"{'kind':'PortalAPI','metadata':{'namespace':'shop','name':'a'},'spec':%j}",
			json_format(s->a, spec)),
		&e);
	offer_rewrite_document(s->a, &s->portal, &e, copy);
	return copy;
}

static void assert_is(struct scene *s, const struct json *found, const char *expected)
{
	assert_non_null(found);
	assert_string_equal(json_text(s->a, found), json_text(s->a, json_format(s->a, expected)));
}

static void tokens_of_the_portal_replace_the_authors_schemes(void **state)
{
	const struct json *d = rewritten(*state, AUTHORS,
		"{'security':['jwt'],'scopes':[{'name':'write'}],'operations':[{'method':'GET','path':'/a'},"
		"{'method':'PUT','path':'/a','scopes':['write']}]}");

	assert_is(*state, json_path(d, "components", "securitySchemes", NULL),
		"{'accessToken':{'type':'oauth2','flows':{'clientCredentials':"
		"{'tokenUrl':'https://portal/oauth2/token','scopes':{'write':''}}}}}");
	assert_is(*state, json_get(d, "security"), "[{'accessToken':[]}]");
	assert_is(*state, json_path(d, "paths", "/a", NULL),
		"{'get':{},'put':{'security':[{'accessToken':['write']}]}}");
}

static void an_open_operation_needs_nothing(void **state)
{
	const struct json *d = rewritten(*state, AUTHORS,
		"{'operations':[{'method':'GET','path':'/a','open':true},"
		"{'method':'PUT','path':'/a','security':['basic']}]}");

	assert_is(*state, json_get(d, "security"), "[{'basicAuth':[]}]");
	assert_is(*state, json_path(d, "paths", "/a", NULL), "{'get':{'security':[]},'put':{}}");
}

static void a_key_is_an_alternative_or_needed_beside_the_token(void **state)
{
	const struct json *d = rewritten(*state, AUTHORS,
		"{'operations':[{'method':'GET','path':'/a','security':['jwt','apiKey'],'issuers':['https://id'],"
		"'apiKey':{'name':'k','in':'query'}},{'method':'PUT','path':'/a','security':['jwt','apiKey'],"
		"'issuers':['https://id'],'apiKey':{'name':'k','in':'query','required':true}}]}");

	assert_is(*state, json_path(d, "components", "securitySchemes", NULL),
		"{'apiKey':{'type':'apiKey','in':'query','name':'k'},'bearerAuth':{'type':'http',"
		"'scheme':'bearer','bearerFormat':'JWT','description':'JWT of issuer https://id'}}");
	assert_is(*state, json_get(d, "security"), "[{'bearerAuth':[]},{'apiKey':[]}]");
	assert_is(*state, json_path(d, "paths", "/a", "put", "security", NULL),
		"[{'bearerAuth':[],'apiKey':[]}]");
}

static void swagger_2_gets_its_own_words(void **state)
{
	const struct json *d = rewritten(*state, "{'swagger':'2.0','paths':{'/a':{'get':{}}}}",
		"{'operations':[{'method':'GET','path':'/a','security':['oauth','basic']}]}");

	assert_is(*state, json_get(d, "securityDefinitions"),
		"{'accessToken':{'type':'oauth2','flow':'application','tokenUrl':"
		"'https://portal/oauth2/token','scopes':{}},'basicAuth':{'type':'basic'}}");
}

static void another_header_is_described_as_a_key(void **state)
{
	const struct json *d = rewritten(*state, AUTHORS,
		"{'authHeader':'X-Token','operations':[{'method':'GET','path':'/a','security':['jwt']}]}");

	assert_is(*state, json_path(d, "components", "securitySchemes", "accessToken", NULL),
		"{'type':'apiKey','in':'header','name':'X-Token','description':"
		"'\\\"Bearer \\\" and an access token of https://portal/oauth2/token'}");
}

static void a_webhook_keeps_the_authors_scheme(void **state)
{
	const struct json *d = rewritten(*state,
		"{'openapi':'3.1.0','paths':{'/a':{'get':{}}},'webhooks':{'w':{'post':{'security':[{'own':[]}]}}},"
		"'components':{'securitySchemes':{'own':{'type':'http'},'unused':{}}}}",
		"{'operations':[{'method':'GET','path':'/a','open':true}]}");

	assert_is(*state, json_path(d, "components", "securitySchemes", NULL),
		"{'own':{'type':'http'}}");
}

static void a_path_item_behind_a_reference_gets_its_security(void **state)
{
	const struct json *d = rewritten(*state,
		"{'openapi':'3.2.0','paths':{'/a':{'query':{}},'/b':{'$ref':'#/paths/~1a','summary':'B'}}}",
		"{'operations':[{'method':'QUERY','path':'/a','security':['basic']},"
		"{'method':'QUERY','path':'/b','open':true}]}");

	assert_is(*state, json_get(d, "paths"),
		"{'/a':{'query':{}},'/b':{'query':{'security':[]},'summary':'B'}}");
}

#define a_test(name) cmocka_unit_test_setup_teardown(name, scene_begin, scene_end)

static void a_member_has_the_certificate_of_its_shared_gateway(void **state)
{
	struct scene *s = *state;
	struct entry e;

	for (int has_certificate = 0; has_certificate < 2; has_certificate++) {
		entry_decode(s->a,
			json_format(s->a,
				"{'kind':'PortalAPI','metadata':{'namespace':'shop','name':'a'},'spec':{'api':'a','sharedCertificate':%b}}",
				has_certificate),
			&e);
		assert_int_equal(
			offer_address(s->a, &s->portal, &e).is_self_signed, !has_certificate);
	}
}

static void the_address_has_the_name_in_the_certificate(void **state)
{
	struct scene *s = *state;
	const struct entry e = {
		.api = { KIND_API, "shop", "a" }, .scheme = "https", .port = 9095, .context = "/a"
	};

	portal_cache_object(&s->portal, e.api,
		json_format(s->a,
			"{'kind':'API','metadata':{'namespace':'shop','name':'a','resourceVersion':'99'},"
			"'status':{'endpoint':'192.0.2.7','certificateHost':'shop.example'}}"));
	assert_string_equal(offer_address(s->a, &s->portal, &e).url, "https://shop.example:9095/a");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		a_test(tokens_of_the_portal_replace_the_authors_schemes),
		a_test(an_open_operation_needs_nothing),
		a_test(a_key_is_an_alternative_or_needed_beside_the_token),
		a_test(swagger_2_gets_its_own_words),
		a_test(another_header_is_described_as_a_key),
		a_test(a_path_item_behind_a_reference_gets_its_security),
		a_test(a_webhook_keeps_the_authors_scheme),
		a_test(a_member_has_the_certificate_of_its_shared_gateway),
		a_test(the_address_has_the_name_in_the_certificate),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
