/* Condition KeysAvailable, for an issuer that is found by OpenID discovery. */
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define CAUSE "https://i/.well-known/openid-configuration: OpenID discovery: timed out"

static const char *metrics;

static bool pod_reports(struct world *w, struct err *err UNUSED)
{
	w->observed = json_format(w->arena, "{'metrics':[%s]}", metrics);
	return true;
}

static void a_failed_discovery_is_in_the_status(void **state UNUSED)
{
	static const char policy[] =
		"{\"type\": \"jwt\", \"entries\": [{\"issuer\": \"https://i\", "
		"\"jwksURL\": \"https://i\", \"discovery\": true}]}";
	static struct service service;
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	service = *s->rt.service;
	service.observe = pod_reports;
	s->rt.service = &service;
	metrics = "\ngateway_issuer_keys_error{error=\"" CAUSE "\"} 1\n";
	served_put(s, "Secret", "default-security-jwt-security",
		arena_printf(a, "'data':{'security.json':'%s'}",
			base64_encode(a, policy, strlen(policy))));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_settle(s);
	assert_non_null(strstr(served_stage(s), "https://i"));
	assert_null(strstr(served_stage(s), "jwksUrl"));
	served_says(s, "Ready", "True");
	served_says(s, "KeysAvailable",
		"False FetchFailed: the gateway cannot fetch the keys at " CAUSE);
	metrics = "\n";
	served_reconcile_after(s, 20);
	served_says(s, "KeysAvailable", "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_failed_discovery_is_in_the_status),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
