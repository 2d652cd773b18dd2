#include "cli/apictl/cli/commands.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

static struct err err;
static char output[2048];

/* Runs `status store` for an API with these conditions ("" for none at all), in a cluster that has
 * these PortalAPIs, too. */
static bool status_listed(
	struct arena *a, const char *conditions, int observed, const char *const *listed, size_t n)
{
	struct memory memory;
	struct cli cli = { .arena = a, .ns = "shop" };
	const struct args args = { .name = "store", .replicas = -1 };
	bool ok;

	memory_init(&memory, a);
	for (size_t i = 0; i < n; i++)
		memory_put(&memory, listed[i]);
	memory_put(&memory,
		arena_printf(a,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':'store','namespace':'shop'},"
			"'status':{'observedGeneration':%d,'endpoint':'172.30.1.10','image':{'ref':'reg/store:v1'},"
			"'backendHosts':['app.other.svc'],'conditions':%s}}",
			observed, conditions));
	memset(output, 0, sizeof(output));
	cli.kube = memory_kube(&memory);
	cli.out = fmemopen(output, sizeof(output) - 1, "w");
	ok = status_run(&cli, &args, &err);
	(void)fclose(cli.out);
	return ok;
}

static bool status(struct arena *a, const char *conditions, int observed)
{
	return status_listed(a, conditions, observed, NULL, 0);
}

#define CONDITION(type, status, reason, message)                                                   \
	"{'type':'" type "','status':'" status "','reason':'" reason "','message':'" message "'}"
#define ACCEPTED                                                                                   \
	CONDITION("Accepted", "True", "Valid", "")                                                 \
	"," CONDITION("ResolvedRefs", "True", "Resolved", "")
#define FINISHED                                                                                   \
	ACCEPTED "," CONDITION("Built", "True", "BuildSucceeded", "built") "," CONDITION(          \
		"Programmed", "True", "Applied", "rolled out") "," CONDITION("Exposed", "True",    \
		"AddressAssigned", "")
#define ALL_YES                                                                                    \
	"built       yes   reg/store:v1\n"                                                         \
	"deployed    yes   rolled out\n"                                                           \
	"reachable   yes   172.30.1.10\n"

static void finished_api_needs_nothing(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(status(a, "[" FINISHED "]", 1));
	assert_string_equal(output, ALL_YES);
}

static void first_obstacle_has_a_next_step(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status(a,
		"[" ACCEPTED "," CONDITION("Built", "False", "BuildFailed", "line 3") "," CONDITION(
			"Programmed", "Unknown", "NotStarted", "no gateway") "]",
		1));
	assert_non_null(strstr(output, "built       no   line 3\n"));
	assert_string_equal(err.msg,
		"api \"store\" has Built=False (BuildFailed); correct the document: apictl update api store -n shop "
		"--from-file=FILE");
}

static void reason_of_a_refusal_is_shown_whole(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status(a,
		"[" CONDITION("Accepted", "False", "InvalidDefinition", "line 7: add paths") "]",
		1));
	assert_non_null(strstr(output, "accepted    no   line 7: add paths\n"));
	assert_false(status(a,
		"[" CONDITION("Accepted", "True", "Valid", "") "," CONDITION(
			"ResolvedRefs", "False", "SecurityNotFound", "create Security jwt") "]",
		1));
	assert_null(strstr(output, "accepted"));
	assert_non_null(strstr(output, "resolved    no   create Security jwt\n"));
}

static void missing_document_is_the_obstacle_and_not_what_waits_for_it(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status(a,
		"[" CONDITION("Accepted", "Unknown", "Blocked",
			"waiting for documents") "," CONDITION("ResolvedRefs", "False",
			"DefinitionNotFound", "create ConfigMap x") "]",
		1));
	assert_non_null(strstr(output, "resolved    no   create ConfigMap x\n"));
	assert_non_null(strstr(err.msg, "ResolvedRefs=False (DefinitionNotFound); create the"));
}

static void missing_tier_is_an_obstacle(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status(a,
		"[" FINISHED "," CONDITION("PoliciesResolved", "False", "PolicyNotFound",
			"no policy for throttling tier gold") "]",
		1));
	assert_string_equal(
		output, ALL_YES "policies    no    no policy for throttling tier gold\n");
	assert_string_equal(err.msg,
		"api \"store\" has PoliciesResolved=False (PolicyNotFound); create the missing RateLimiting, or "
		"choose another; see kubectl describe api store -n shop");
}

static void warnings_are_shown_with_their_remedy(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(status(a,
		"[" FINISHED "," CONDITION("PoliciesResolved", "True", "Resolved",
			"") "," CONDITION("DocumentWarnings", "True", "UnknownExtension",
			"x-wso2-throtling-tier: unknown") "," CONDITION("ConfigurationValid",
			"False", "InvalidConfiguration",
			"ConfigMap has errors") "," CONDITION("UnusedFields", "True",
			"FieldsIgnored", "spec.x: no effect") "]",
		1));
	assert_string_equal(output, ALL_YES
		"settings    no    ConfigMap has errors\n"
		"unused      yes   spec.x: no effect\n"
		"warnings    yes   x-wso2-throtling-tier: unknown; to change the document: apictl update api store -n "
		"shop --from-file=FILE\n");
}

/* ---- the portal ---- */

#define LISTED(ns, name, api, state)                                                               \
	"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'name':'" name           \
	"','namespace':'" ns "'},'spec':{'title':'Store','version':'v1','api':'" api               \
	"','state':'" state "'}}"
#define IMPORTED(state)                                                                                \
	"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'name':'an-id','namespace':" \
	"'wso2'},'spec':{'title':'Store','version':'v1','state':'" state "'}}"

static void api_that_the_portal_blocks_is_not_callable(void **state)
{
	static const char *const listed[] = { LISTED("shop", "store", "store", "PUBLISHED"),
		IMPORTED("BLOCKED") };
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status_listed(a, "[" FINISHED "]", 1, listed, ARRAY_LEN(listed)));
	assert_string_equal(output, ALL_YES
		"callable    no    its state in the portal is BLOCKED: calls get 401 with code 900907\n");
	assert_string_equal(err.msg,
		"api \"store\" is BLOCKED in the portal; unblock it: apictl change-status api -a Re-Publish -n "
		"\"Store\" -v \"v1\" -e ENV");
}

static void retired_api_needs_another_state(void **state)
{
	static const char *const listed[] = { LISTED("shop", "store", "store", "RETIRED") };
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status_listed(a, "[" FINISHED "]", 1, listed, ARRAY_LEN(listed)));
	assert_non_null(strstr(err.msg, "spec.portal.state"));
}

static void api_with_an_open_document_is_callable(void **state)
{
	static const char *const listed[] = { LISTED("shop", "store", "store", "BLOCKED"),
		LISTED("shop", "store.2", "store", "PUBLISHED"),
		LISTED("other", "store", "store", "BLOCKED") };
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_true(status_listed(a, "[" FINISHED "]", 1, listed, ARRAY_LEN(listed)));
	assert_string_equal(output, ALL_YES);
}

static void deployment_of_somebody_else_is_named(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status(a,
		"[" ACCEPTED
		"," CONDITION("Built", "True", "BuildSucceeded", "") "," CONDITION("Programmed",
			"False", "Rejected", "Deployment shop/store exists and is not ours") "]",
		1));
	assert_non_null(strstr(output, "deployed    no    Deployment shop/store exists"));
	assert_non_null(strstr(err.msg, "correct what \"deployed\" names"));
}

static void gateway_without_an_address_is_reached_by_a_tunnel(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status(a,
		"[" ACCEPTED "," CONDITION("Built", "True", "ImageExists", "") "," CONDITION(
			"Programmed", "True", "Applied", "") "," CONDITION("Exposed", "False",
			"AddressPending", "waits") "]",
		1));
	assert_non_null(strstr(err.msg, "kubectl port-forward service/store -n shop 9095"));
}

static void unknown_reason_leads_to_kubectl(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status(a, "[" CONDITION("Accepted", "False", "Strange", "why") "]", 1));
	assert_non_null(strstr(err.msg, "see kubectl describe api store -n shop"));
}

static void change_that_the_operator_has_not_seen_is_said(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_false(status(a, "[" ACCEPTED "]", 0));
	assert_non_null(strstr(err.msg, "has not seen the last change"));
	assert_false(status(a, "[]", -1));
	assert_non_null(strstr(err.msg, "kubectl get pods -n wso2-system"));
	assert_string_equal(output, "");
}

static void an_expired_certificate_fails_and_an_unreachable_gateway_does_not(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_false(status(a,
		"[" FINISHED
		"," CONDITION("CertificatesValid", "False", "CertificateExpired", "expired") "]",
		1));
	assert_non_null(strstr(err.msg, "CertificatesValid=False (CertificateExpired)"));
	assert_true(status(a,
		"[" FINISHED
		"," CONDITION("KeysAvailable", "Unknown", "GatewayUnreachable", "no answer") "]",
		1));
}

static void a_backend_without_a_ready_pod_has_a_row_and_no_error(void **state UNUSED)
{
	static const char dead[] = ALL_YES
		"backends    no    Service \"app\" has no ready pod; see kubectl describe service app -n other\n";
	static const char *const cases[][3] = {
		{ "ClusterIP", "", dead },
		{ "ClusterIP", "{'conditions':{'ready':false}}", dead },
		{ "ClusterIP", "{'conditions':{'ready':false}},{'conditions':{'ready':true}}",
			ALL_YES },
		{ "ClusterIP", "{}", ALL_YES },
		{ "ExternalName", "", ALL_YES },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *const objects[] = {
			arena_printf(a,
				"{'kind':'Service','metadata':{'namespace':'other','name':'app'},'spec':{'type':'%s'}}",
				cases[i][0]),
			arena_printf(a,
				"{'kind':'EndpointSlice','metadata':{'namespace':'other','name':'app-1',"
				"'labels':{'" LABEL_SERVICE_NAME "':'app'}},'endpoints':[%s]}",
				cases[i][1]),
		};

		assert_true(status_listed(a, "[" FINISHED "]", 1, objects, ARRAY_LEN(objects)));
		assert_string_equal(output, cases[i][2]);
	}
}

static void public_signing_key_is_shown(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	assert_true(status(a,
		"[" FINISHED
		"," CONDITION("KeyCompromised", "True", "SampleKey", "anybody can sign") "]",
		1));
	assert_string_equal(output, ALL_YES "insecure    yes   anybody can sign\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(finished_api_needs_nothing),
		cmocka_unit_test(first_obstacle_has_a_next_step),
		cmocka_unit_test(reason_of_a_refusal_is_shown_whole),
		cmocka_unit_test(missing_document_is_the_obstacle_and_not_what_waits_for_it),
		cmocka_unit_test(missing_tier_is_an_obstacle),
		cmocka_unit_test(warnings_are_shown_with_their_remedy),
		cmocka_unit_test(api_that_the_portal_blocks_is_not_callable),
		cmocka_unit_test(retired_api_needs_another_state),
		cmocka_unit_test(api_with_an_open_document_is_callable),
		cmocka_unit_test(deployment_of_somebody_else_is_named),
		cmocka_unit_test(gateway_without_an_address_is_reached_by_a_tunnel),
		cmocka_unit_test(unknown_reason_leads_to_kubectl),
		cmocka_unit_test(change_that_the_operator_has_not_seen_is_said),
		cmocka_unit_test(an_expired_certificate_fails_and_an_unreachable_gateway_does_not),
		cmocka_unit_test(a_backend_without_a_ready_pod_has_a_row_and_no_error),
		cmocka_unit_test(public_signing_key_is_shown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
