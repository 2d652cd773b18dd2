/* The rules of docs/security.md for the passwords of backends. */
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static void passwords_outside_a_backend_secret_are_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);

	served_variable(s, "t_v1_prod_basic_password=sesame");
	served_says(s, "Accepted", "spec.backendSecrets");
	served_assert_lacks(s, served_status(s, "conditions"), "sesame");

	s = served_isolated(a);
	served_document(s, "v1",
		"x-wso2-production-endpoints: {urls: [\"http://b\"], "
		"securityConfig: {type: basic, username: u, password: sesame}}");
	served_settle(s);
	served_says(s, "Accepted", "refuses a password in a document");
	assert_null(served_get(s, KIND_CONFIG_MAP, "store-dockerfile"));

	s = served_isolated(a);
	served_configure(s, "all", "{'t_v1_prod_basic_password':'sesame'}");
	served_configure(
		s, "mgw-deployment-configs", "{'mgwConfigMaps':'[{name: all, asEnvVar: true}]'}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "gives every gateway the password t_v1_prod_basic_password");
	assert_null(served_template(s));
}

static void many_warnings_do_not_hide_a_password_in_a_document(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);
	const char *text = "x-wso2-production-endpoints: {urls: [\"http://b\"], "
			   "securityConfig: {type: basic, username: u, password: sesame}}";

	for (int i = 0; i < 300; i++)
		text = arena_printf(a, "x-wso2-unknown%d: 1\n%s", i, text);
	served_document(s, "v1", text);
	served_settle(s);
	served_says(s, "Accepted", "refuses a password in a document");
}

static void use_login(struct served *s, const char *api, const char *backends, const char *password)
{
	struct arena *a = s->arena;

	served_put(s, "Secret", "login",
		arena_printf(a,
			"'data':{'api':'%s','backends':'%s','username':'eA==','password':'%s'}",
			base64_encode(a, api, strlen(api)),
			base64_encode(a, backends, strlen(backends)),
			base64_encode(a, password, strlen(password))));
	served_spec(s, "{'backendSecrets':['login']}");
	served_settle(s);
}

static void a_backend_secret_is_only_referred_to_and_its_edit_rolls_the_pods(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_isolated(a);
	const struct json *before;

	use_login(s, "store", "http://products", "sesame");
	served_says(s, "Accepted", "True Valid");
	served_assert_has(s, served_template(s),
		"{\"name\":\"GATEWAY_LOGIN_0_password\",\"valueFrom\":{\"secretKeyRef\":{\"key\":\"password\",\"name\":\"login\"}}}");
	served_assert_lacks(s, served_template(s), "sesame");
	before = json_dup(a, served_template(s));
	use_login(s, "store", "http://products", "another");
	assert_false(json_equal(before, served_template(s)));
}

static void a_secret_has_to_name_the_api_and_its_backends(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s, "{'backendSecrets':['payroll']}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "False SecretNotFound");
	served_put(s, "Secret", "payroll", "'data':{'username':'eA==','password':'eA=='}");
	served_settle(s);
	served_says(s, "ResolvedRefs", "is not meant for this API");
	use_login(s, "other", "http://products", "x");
	served_says(s, "ResolvedRefs", "is not meant for this API");
	use_login(s, "store", "products", "x");
	served_says(s, "ResolvedRefs", "False InvalidSecret");
	assert_null(served_template(s));
	use_login(s, "store", "https://products", "x");
	served_says(s, "UnusedFields", "no backend gets Secret \"login\"");
	served_variable(s, "GATEWAY_LOGIN_0_backends=http://mine");
	served_says(s, "Accepted", "False InvalidEnv");
}

static void a_secret_that_a_variable_or_another_secret_displaces_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	use_login(s, "store", "http://products", "x");
	served_variable(s, "t_v1_prod_endpoint_0=http://moved");
	served_says(s, "UnusedFields", "no backend gets Secret \"login\"");
	use_login(s, "store", "http://moved", "x");
	served_says(s, "UnusedFields", "absent");
	served_put(s, "Secret", "later",
		"'data':{'api':'c3RvcmU=','backends':'aHR0cDovL21vdmVk','username':'eA==','password':'eA=='}");
	served_spec(s, "{'backendSecrets':['login','later']}");
	served_settle(s);
	served_says(s, "UnusedFields", "Secret \"later\" replaces");
}

static void a_canary_without_the_secret_is_named(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_spec(s,
		"{'backends':[{'url':'http://products'},{'url':'http://next:81/v2','weight':0}]}");
	use_login(s, "store", "http://products, http://next:81", "x");
	served_says(s, "UnusedFields", "absent");
	use_login(s, "store", "http://products", "x");
	served_says(s, "UnusedFields", "calls to http://next:81 go without Secret \"login\"");
}

static void a_user_name_that_is_replaced_or_lacks_its_password_is_reported(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_variable(s, "t_v1_prod_basic_username=other");
	served_says(s, "UnusedFields", "user name but no password");
	use_login(s, "store", "http://products", "x");
	served_says(s, "UnusedFields", "replaces the user name or password");
	served_variable(s, "t_v1_prod_basic_username=x");
	served_says(s, "UnusedFields", "absent");
}

/* The value is "sesame", and the backend http://products. */
static void header_secret_put(struct served *s, const char *name, const char *header)
{
	served_put(s, "Secret", name,
		arena_printf(s->arena,
			"'data':{'api':'c3RvcmU=','backends':'aHR0cDovL3Byb2R1Y3Rz','header':'%s','value':'c2VzYW1l'}",
			base64_encode(s->arena, header, strlen(header))));
}

static void a_secrets_header_is_only_referred_to(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	header_secret_put(s, "id", "X-Id");
	header_secret_put(s, "key", "X-Key");
	served_spec(s, "{'backendSecrets':['id','key']}");
	served_settle(s);
	served_says(s, "UnusedFields", "absent");
	served_assert_has(s, served_template(s),
		"{\"name\":\"GATEWAY_LOGIN_1_value\",\"valueFrom\":{\"secretKeyRef\":{\"key\":\"value\",\"name\":\"key\"}}}");
	served_assert_lacks(s, served_template(s), "_password");
	served_assert_lacks(s, served_template(s), "sesame");
	assert_null(strstr(served_stage(s), "sesame"));
	header_secret_put(s, "key", "x_id");
	served_settle(s);
	served_says(s, "UnusedFields", "Secret \"key\" replaces Secret \"id\"");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_canary_without_the_secret_is_named),
		cmocka_unit_test(passwords_outside_a_backend_secret_are_refused),
		cmocka_unit_test(many_warnings_do_not_hide_a_password_in_a_document),
		cmocka_unit_test(a_backend_secret_is_only_referred_to_and_its_edit_rolls_the_pods),
		cmocka_unit_test(a_secret_has_to_name_the_api_and_its_backends),
		cmocka_unit_test(a_secret_that_a_variable_or_another_secret_displaces_is_reported),
		cmocka_unit_test(a_user_name_that_is_replaced_or_lacks_its_password_is_reported),
		cmocka_unit_test(a_secrets_header_is_only_referred_to),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
