/* spec.portal.scopeGroups. */
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

#define FOR_HR "{'portal':{'scopeGroups':{'admin':['hr']}}}"

static void document_put(struct served *s, const char *flow)
{
	served_put(s, "ConfigMap", "doc",
		arena_printf(s->arena,
			"'data':{'a.yaml':'{openapi: 3.0.0, info: {title: t, version: v1}, paths: {/refunds: {post: {}}}, "
			"components: {securitySchemes: {o: {type: oauth2, flows: {password: {%s}}}}}}'}",
			flow));
}

static void edit(struct served *s, const char *spec)
{
	served_spec(s, spec);
	sharing_settle(s);
}

/* Returns an API with a rule that requires the scope "admin" in the portal's tokens. */
static struct served *guarded(struct arena *a, bool is_member)
{
	struct served *s = sharing_new(a);

	served_configure(s, "portal", "{'issuer':'i','statusNamespace':'wso2'}");
	sharing_put_security(s, "login", SHARING_JWT("x"));
	document_put(s, "");
	served_spec(s, is_member ? "{'sharedGateway':'team'}" : "{}");
	edit(s, "{'basePath':'/t','backends':[{'url':'http://b.example'}],'security':['login'],"
		"'operations':[{'match':'POST /refunds','scopes':['admin']}]}");
	served_says(s, "Ready", "True");
	return s;
}

static const char *admin_groups(struct served *s)
{
	json_foreach (
		scope, json_path(served_get(s, KIND_PORTAL_API, "store"), "spec", "scopes", NULL))
		if (str_eq(json_get_str(scope, "name"), "admin"))
			return json_get(scope, "roles")
				       ? json_text(s->arena, json_get(scope, "roles"))
				       : "none";
	return "not listed";
}

static void a_scope_gets_its_groups_without_a_rollout(void **state UNUSED)
{
	for (int is_member = 0; is_member < 2; is_member++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = guarded(a, is_member);
		const struct json *revision = served_status(s, "revision");

		assert_string_equal(admin_groups(s), "none");
		edit(s, FOR_HR);
		assert_string_equal(admin_groups(s), "[\"hr\"]");
		assert_true(json_equal(served_status(s, "revision"), revision));
		edit(s, "{'portal':{'scopeGroups':null}}");
		assert_string_equal(admin_groups(s), "none");
		edit(s, "{'portal':{'scopeGroups':{'admin':['*']}}}");
		assert_string_equal(admin_groups(s), "[\"*\"]");
	}
}

static void an_unknown_scope_is_refused_while_the_others_are_restricted(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = guarded(a, false);

	edit(s, "{'portal':{'scopeGroups':{'admin':['hr'],'audit':['it']}}}");
	served_says(s, "Accepted", "no rule or document has the scope \"audit\"");
	assert_string_equal(admin_groups(s), "[\"hr\"]");
	document_put(s, "scopes: {audit: Read the log}");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	edit(s, "{'portal':{'scopeGroups':{'admin':[]}}}");
	served_says(s, "Accepted", "expected a list of groups");
	assert_string_equal(admin_groups(s), "[\"hr\"]");
}

static void a_conflict_with_the_document_is_refused_and_admits_nobody(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = guarded(a, false);

	document_put(s, "x-scopes-bindings: {admin: [it, audit]}");
	sharing_settle(s);
	edit(s, FOR_HR);
	served_says(s, "Accepted", "x-scopes-bindings of a document has [\"it\",\"audit\"]");
	assert_string_equal(admin_groups(s), "[\"it\",\"audit\"]");
	edit(s, "{'portal':{'scopeGroups':{'admin':['audit','it']}}}");
	served_says(s, "Ready", "True");
}

static void a_release_that_adds_a_restricted_scope_can_be_rolled_back(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = guarded(a, false);
	const char *first = json_get_str(served_status(s, "image"), "digest");

	document_put(s, "scopes: {audit: Read the log}");
	edit(s, "{'portal':{'scopeGroups':{'audit':['it']}}}");
	edit(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
	served_says(s, "Ready", "True");
}

static void the_portal_is_recognised_by_its_service_or_its_address(void **state UNUSED)
{
	static const char issuer[] = "https://example.com/oauth2/token";

	assert_true(portal_has_url(NULL, "https://wso2apim.wso2:9443/oauth2/jwks"));
	assert_true(portal_has_url(issuer, "https://example.com"));
	assert_true(portal_has_url(issuer, "https://example.com/oauth2/introspect"));
	assert_false(portal_has_url(issuer, "https://example.com/realms/staff"));
	assert_false(portal_has_url(issuer, "https://example.community"));
	assert_false(portal_has_url(issuer, "https://wso2apim-old"));
	assert_false(portal_has_url(issuer, NULL));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_scope_gets_its_groups_without_a_rollout),
		cmocka_unit_test(an_unknown_scope_is_refused_while_the_others_are_restricted),
		cmocka_unit_test(a_conflict_with_the_document_is_refused_and_admits_nobody),
		cmocka_unit_test(a_release_that_adds_a_restricted_scope_can_be_rolled_back),
		cmocka_unit_test(the_portal_is_recognised_by_its_service_or_its_address),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
