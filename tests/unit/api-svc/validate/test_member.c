/* A member is refused what needs its own pods. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/sharing.h"
#include "tests/support/unit.h"

static void the_refusal_names_the_field_and_the_remedy(void **state UNUSED)
{
	/* The spec, further lines of the document, and the field. */
	static const char *const cases[][3] = {
		{ "{'replicas':2}", "", "spec.replicas" },
		{ "{'environmentVariables':['GATEWAY_WORKERS=1']}", "", "GATEWAY_WORKERS" },
		{ "{'environmentVariables':['OTEL_SERVICE_NAME=x']}", "",
			"OTEL_SERVICE_NAME cannot be set" },
		{ "{'environmentVariables':['t_v1_prod_endpoint_0=$(A)']}", "",
			"t_v1_prod_endpoint_0" },
		{ "{'mode':'sidecar'}", "x-wso2-production-endpoints: {urls: [pets]}",
			"spec.mode" },
		{ "{}", "x-wso2-mutual-ssl: optional", "x-wso2-mutual-ssl" },
		{ "{'image':'reg:5000/gw/other:1'}", "", "spec.image" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct served *s = sharing_with_member(a);
		const char *revision = sharing_file(s, "team", "store_revision");

		served_put(s, "TargetEndpoint", "pets",
			"'spec':{'protocol':'https','deploy':{'dockerImage':'pets:1'}}");
		served_spec(s, cases[i][0]);
		served_document(s, "v1", cases[i][1]);
		sharing_settle_under_calls(s);
		served_says(s, "Accepted", "False");
		served_says(s, "Accepted", cases[i][2]);
		served_says(s, "Accepted", "remove spec.sharedGateway");
		sharing_assert_file(s, "team", "store_revision", revision);
	}
}

static void a_release_that_no_secret_could_hold_twice_is_refused(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_document(s, "v1",
		arena_printf(a, "components: {schemas: {A: {enum: [x%s]}}}",
			sharing_noise(s, "", 800000)));
	served_reconcile(s);
	served_says(s, "Accepted", "False SharedGatewayFull");
}

static void a_member_that_needs_an_endpoint_of_the_gateway_is_warned(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_says(s, "UnusedFields", "absent");
	sharing_protect(s);
	sharing_put_security(s, "login",
		"{'type':'oauth','entries':[{'endpoint':'https://keys','username':'u','password':'p'}]}");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	served_says(s, "UnusedFields", "no /apikey");
	served_says(s, "UnusedFields", "/token");
}

static void a_provided_image_with_the_same_documents_survives_an_upgrade(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_spec(s,
		arena_printf(a, "{'image':'%s'}", json_get_str(served_status(s, "image"), "ref")));
	sharing_settle(s);
	served_says(s, "Built", "ImageProvided");
	s->rt.env = json_format(a, "{'TOOLKIT_IMAGE':'t:2','RUNTIME_IMAGE':'g:2'}");
	sharing_settle(s);
	served_says(s, "Ready", "True");
	served_document(s, "v2", "");
	served_reconcile(s);
	served_says(s, "Accepted", "False ImageMismatch");
}

static void a_rollback_needs_the_hooks_of_its_image(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_with_member(a);

	served_put(s, "ConfigMap", "hooks", "'data':{'a.lua':'local a = 1'}");
	served_spec(s, "{'definition':{'hooks':['hooks']}}");
	served_document(s, "v1", "x-apim-request-hook: a.lua");
	sharing_settle(s);
	const char *rollback = arena_printf(
		a, "{'rollbackTo':'%s'}", json_get_str(served_status(s, "image"), "digest"));

	served_document(s, "v2", "x-apim-request-hook: a.lua");
	sharing_settle(s);
	served_spec(s, rollback);
	sharing_settle_under_calls(s);
	sharing_assert_file(s, "team", "store_base-paths", "/v1\n");
	served_put(s, "ConfigMap", "hooks", "'data':{'a.lua':'local a = 2'}");
	served_reconcile(s);
	served_says(s, "Accepted", "False ImageMismatch: spec.rollbackTo");
}

static void a_rollback_to_an_image_of_its_own_pods_survives_an_upgrade(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = sharing_new(a);

	sharing_settle(s);
	served_spec(s, arena_printf(a, "{'sharedGateway':'team','rollbackTo':'%s'}",
			       json_get_str(served_status(s, "image"), "digest")));
	sharing_settle(s);
	served_says(s, "Ready", "True");
	s->rt.env = json_format(a, "{'TOOLKIT_IMAGE':'t:2','RUNTIME_IMAGE':'g:2'}");
	sharing_settle_under_calls(s);
	served_says(s, "Ready", "True");
}

static void a_promoted_image_needs_its_tag_beside_the_digest(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *tested = sharing_new(a);

	sharing_settle(tested);
	const char *tag = strrchr(json_get_str(served_status(tested, "image"), "ref"), ':');
	const char *digest = json_get_str(served_status(tested, "image"), "digest");
	struct served *s = sharing_new(a);

	served_spec(s,
		arena_printf(a, "{'sharedGateway':'team','image':'r/staging-store@%s'}", digest));
	sharing_settle(s);
	served_says(s, "Accepted", "False ImageMismatch");
	served_says(s, "Accepted", "NAME:TAG@DIGEST");
	served_spec(s, arena_printf(a, "{'image':'r/staging-store%s@%s'}", tag, digest));
	sharing_settle(s);
	served_says(s, "Built", "ImageProvided");
	served_says(s, "Ready", "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_refusal_names_the_field_and_the_remedy),
		cmocka_unit_test(a_release_that_no_secret_could_hold_twice_is_refused),
		cmocka_unit_test(a_member_that_needs_an_endpoint_of_the_gateway_is_warned),
		cmocka_unit_test(a_provided_image_with_the_same_documents_survives_an_upgrade),
		cmocka_unit_test(a_rollback_needs_the_hooks_of_its_image),
		cmocka_unit_test(a_rollback_to_an_image_of_its_own_pods_survives_an_upgrade),
		cmocka_unit_test(a_promoted_image_needs_its_tag_beside_the_digest),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
