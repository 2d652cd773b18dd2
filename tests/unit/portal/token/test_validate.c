/* The original's way to ask about tokens, by the words of our gateways. */
#include "gateway/core/auth/introspection.h"
#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/auth/soap.h"
#include "portal/token/soap.h"
#include "tests/unit/portal/token/scene.h"

static struct contract_api api = {
	.title = "Online-Store", .version = "v1.0.0", .base_path = "/store/v1.0.0"
};
static const struct contract_path products = { .template = "/products" };
static const struct contract_operation get = { .method = METHOD_GET };
static const struct contract_operation post = { .method = METHOD_POST };

static void entry_edit(struct scene *s, const char *members)
{
	scene_put(s, arena_printf(s->a,
			     "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':"
			     "{'namespace':'shop','name':'online-store'},'spec':{%s}}",
			     members));
}

static int setup(void **state)
{
	const int status = scene_begin_shop(state);

	entry_edit(*state, "'document':'{paths: {/products: {get: {}, post: {}}}}'");
	return status;
}

static const char *get_token(struct scene *s, const char *scope)
{
	return text_of(scene_post(s, "/oauth2/token", scene_client(s, APPLICATION),
			       arena_printf(s->a, "grant_type=client_credentials&scope=%s", scope)),
		"access_token");
}

static struct introspection validate(struct scene *s, const char *token,
	const struct contract_operation *operation, bool reads_header)
{
	const struct core_question q = { .token = { token, strlen(token) },
		.api = &api,
		.path = &products,
		.operation = operation };
	const struct span body = soap_question(s->a, &q);
	struct introspection i;
	struct answer a;
	char *text, *namespace;

	scene_request(s, "POST", "/services/APIKeyValidationService", "admin:secret");
	s->request.body = body.at;
	s->request.body_n = body.n;
	a = scene_ask_on(s, &s->portal);
	text = arena_dup(s->a, a.text);
	namespace = strstr(text, "urn:apim.wso2.com:portal");
	if (namespace && !reads_header)
		*namespace = 'x';
	soap_read(s->a, &q, a.status, span_of(text), s->memory.now_ms / 1000, 7200, &i);
	assert_null(i.failure);
	return i;
}

/* Asks as a gateway of WSO2 does, which does not know the portal's header. */
static struct introspection ask_about(
	struct scene *s, const char *token, const struct contract_operation *operation)
{
	return validate(s, token, operation, false);
}

static void gateway_hears_whose_the_token_is(void **state)
{
	struct scene *s = *state;
	struct application app = scene_application(s);
	struct introspection i;

	app.token_type = "OAUTH";
	app.name = "a <b> & \"c\"";
	scene_store(s, &app);
	scene_learn(s, KIND_PORTAL_APPLICATION, "wso2", APPLICATION);
	i = ask_about(s, get_token(s, ""), &get);
	assert_true(i.is_active);
	assert_string_equal(i.token.subject, "ann@carbon.super");
	assert_string_equal(i.token.application, "a <b> & \"c\"");
	assert_string_equal(i.token.application_id, "7");
	assert_string_equal(i.token.application_tier, "Unlimited");
	assert_string_equal(
		token_subscription_find(&i.token, "Online-Store", "v1.0.0", "shop/online-store")
			.tier,
		"Gold");
	assert_int_equal(i.token.exp, s->memory.now_ms / 1000 + 3600);
	assert_false(i.token.over_quota);
}

static void pod_with_the_former_version_still_hears_of_the_subscription(void **state)
{
	struct scene *s = *state;
	const char *token;

	entry_edit(s, "'version':'v2'");
	token = get_token(s, "");
	assert_true(validate(s, token, &get, true).is_active);
	assert_false(ask_about(s, token, &get).is_active);
}

static void refusal_names_its_reason(void **state)
{
	struct scene *s = *state;
	struct introspection i = ask_about(s, "nonsense", &get);

	assert_false(i.is_active);
	assert_int_equal(i.token.refused, 900901);
	api.base_path = "/other/v1.0.0";
	i = ask_about(s, get_token(s, ""), &get);
	api.base_path = "/store/v1.0.0";
	assert_false(i.is_active);
	assert_int_equal(i.token.refused, 900908);
}

static void suspended_owner_passes_neither_soap_nor_introspection(void **state)
{
	struct scene *s = *state;
	const char *token = get_token(s, "");
	const char *form = arena_printf(s->a, "token=%s", token);

	assert_true(json_get_bool(
		scene_post(s, "/oauth2/introspect", "admin:secret", form).json, "active", false));
	scene_put(s,
		arena_printf(s->a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-suspension-%.32s',"
			"'labels':{'app.kubernetes.io/part-of':'apim.wso2.com'}},'data':{'owner':'ann'}}",
			sha256_hex(s->a, "ann", 3)));
	assert_int_equal(ask_about(s, token, &get).token.refused, 900908);
	assert_false(json_get_bool(
		scene_post(s, "/oauth2/introspect", "admin:secret", form).json, "active", true));
}

static void scope_of_the_operation_is_looked_at(void **state)
{
	struct scene *s = *state;

	entry_edit(s, "'document':'{paths: {/products: {get: {security: [{oauth: []}]}, "
		      "post: {security: [{oauth: [read, write]}]}}}}'");
	assert_true(ask_about(s, get_token(s, ""), &get).is_active);
	assert_int_equal(ask_about(s, get_token(s, ""), &post).token.refused, 900910);
	assert_true(ask_about(s, get_token(s, "read"), &post).is_active);
}

static void scopes_that_the_document_lacks_are_required_too(void **state)
{
	struct scene *s = *state;

	entry_edit(s, "'operations':[{'method':'GET','path':'/products'},"
		      "{'method':'POST','path':'/products','scopes':['read','write']}]");
	assert_true(ask_about(s, get_token(s, ""), &get).is_active);
	assert_int_equal(ask_about(s, get_token(s, ""), &post).token.refused, 900910);
	assert_true(ask_about(s, get_token(s, "read"), &post).is_active);
}

static void an_operation_can_require_all_of_its_scopes(void **state)
{
	struct scene *s = *state;

	entry_edit(s,
		"'scopes':[{'name':'read','roles':['*']},{'name':'list','roles':['*']}],'operations':["
		"{'method':'GET','path':'/products','scopes':['read','list'],'allScopes':true}]");
	assert_int_equal(ask_about(s, get_token(s, "read"), &get).token.refused, 900910);
	assert_true(ask_about(s, get_token(s, "read list"), &get).is_active);
}

static void a_call_is_refused_if_its_scopes_cannot_be_determined(void **state)
{
	struct scene *s = *state;

	entry_edit(s, "'document':'{paths: ['");
	assert_int_equal(ask_about(s, get_token(s, ""), &post).token.refused, 900910);
	entry_edit(s, "'document':null");
	assert_int_equal(ask_about(s, get_token(s, ""), &post).token.refused, 900910);
}

static void an_unknown_operation_is_refused(void **state)
{
	struct scene *s = *state;

	entry_edit(s, "'document':'{paths: {/products/: {get: {}}}}'");
	assert_true(ask_about(s, get_token(s, ""), &get).is_active);
	assert_int_equal(ask_about(s, get_token(s, ""), &post).token.refused, 900910);
	entry_edit(s, "'operations':[{'method':'POST','path':'/products'}]");
	assert_int_equal(ask_about(s, get_token(s, ""), &get).token.refused, 900910);
}

static void scopes_of_another_alternative_do_not_count(void **state)
{
	struct scene *s = *state;

	entry_edit(s,
		"'scopes':[{'name':'read','roles':['*']},{'name':'list','roles':['*']}],'operations':["
		"{'method':'GET','path':'/products','scopes':['read','list'],'soapScopes':[['list']]}]");
	assert_int_equal(ask_about(s, get_token(s, "read"), &get).token.refused, 900910);
	assert_true(ask_about(s, get_token(s, "list"), &get).is_active);
}

static void among_namesakes_only_a_gateway_that_decides_itself_admits_the_token(void **state)
{
	struct scene *s = *state;
	const char *token = get_token(s, "read");
	struct introspection i;

	scene_put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':"
		     "{'namespace':'live','name':'online-store'},'spec':{'title':'Online-Store',"
		     "'version':'v1.0.0','context':'/store/v1.0.0','api':'online-store'}}");
	assert_int_equal(ask_about(s, token, &get).token.refused, 900908);
	i = validate(s, token, &get, true);
	assert_true(i.is_active && i.token.needs_subscription && !i.token.is_judged);
	assert_string_equal(i.token.scope, "am_application_scope read");
	assert_true(token_is_subscribed(&i.token, api.title, api.version, "shop/online-store"));
	assert_false(token_is_subscribed(&i.token, api.title, api.version, "live/online-store"));
}

static void other_documents_are_no_questions(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct soap_request q;
	static const char *const texts[] = {
		"", "<a/>", "<validateKey>", "<validateKey><version>1</version></validateKey>",
		"<!DOCTYPE a [<!ENTITY b \"c\">]><validateKey><accessToken>&b;</accessToken></validateKey>"
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		assert_false(soap_request_read(a, texts[i], strlen(texts[i]), &q));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(gateway_hears_whose_the_token_is),
		TEST(pod_with_the_former_version_still_hears_of_the_subscription),
		TEST(refusal_names_its_reason),
		TEST(suspended_owner_passes_neither_soap_nor_introspection),
		TEST(scope_of_the_operation_is_looked_at),
		TEST(scopes_that_the_document_lacks_are_required_too),
		TEST(an_operation_can_require_all_of_its_scopes),
		TEST(a_call_is_refused_if_its_scopes_cannot_be_determined),
		TEST(an_unknown_operation_is_refused),
		TEST(scopes_of_another_alternative_do_not_count),
		TEST(among_namesakes_only_a_gateway_that_decides_itself_admits_the_token),
		cmocka_unit_test(other_documents_are_no_questions),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
