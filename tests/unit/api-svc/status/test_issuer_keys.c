/* Condition KeysAvailable, for an issuer that is found by OpenID discovery. */
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/world.h"
#include "lib/svc/service.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

#define CAUSE "https://i/.well-known/openid-configuration: OpenID discovery: timed out"

#define FAILING "\ngateway_issuer_keys_error{error=\"" CAUSE "\"} 1\n"

static const char *metrics;

static bool pod_reports(struct world *w, struct err *err UNUSED)
{
	w->observed = json_format(w->arena, "{'metrics':[%s]}", metrics);
	return true;
}

static struct served *served_with_issuer(struct arena *a, const char *first_metrics)
{
	static const char policy[] =
		"{\"type\": \"jwt\", \"entries\": [{\"issuer\": \"https://i\", "
		"\"jwksURL\": \"https://i\", \"discovery\": true}]}";
	static struct service service;
	struct served *s = served_new(a);

	service = *s->rt.service;
	service.observe = pod_reports;
	s->rt.service = &service;
	metrics = first_metrics;
	served_put(s, "Secret", "default-security-jwt-security",
		arena_printf(a, "'data':{'security.json':'%s'}",
			base64_encode(a, policy, strlen(policy))));
	served_document(s, "v1", "x-wso2-disable-security: false");
	served_settle(s);
	return s;
}

static void a_failed_discovery_is_in_the_status(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_issuer(a, FAILING);

	assert_int_equal(json_get_int(served_status(s, "requeue"), "intervalSeconds", 0), 20);
	assert_non_null(strstr(served_stage(s), "https://i"));
	assert_null(strstr(served_stage(s), "jwksUrl"));
	served_says(s, "Ready", "True");
	served_says(s, "KeysAvailable",
		"False FetchFailed: the gateway cannot fetch the keys at " CAUSE);
	metrics = "\n";
	served_reconcile_after(s, 20);
	served_says(s, "KeysAvailable", "True");
}

static void healthy_keys_need_no_requeue(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_issuer(a, "\n");

	served_says(s, "KeysAvailable", "True");
	assert_null(served_status(s, "requeue"));
	assert_non_null(served_status(s, STATUS_ISSUERS_HASH));
}

/* Returns whether the message is redelivered. */
static bool key_check_deliver(struct served *s, unsigned int attempt)
{
	const struct msg m = { .ref = { KIND_API, "shop", "store" }, .is_key_check = true };

	return runtime_reconcile(&s->rt, s->arena, &m, attempt).again;
}

static void a_check_reconciles_only_if_the_pod_contradicts_the_status(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_with_issuer(a, "\n");

	served_document(s, "v1", "[ no YAML");
	assert_false(key_check_deliver(s, 1));
	served_says(s, "Accepted", "True");
	served_document(s, "v1", "x-wso2-disable-security: false");
	metrics = FAILING;
	assert_true(key_check_deliver(s, 1));
	assert_false(key_check_deliver(s, 2));
	served_says(s, "KeysAvailable", "False FetchFailed");
	served_says(s, "Ready", "True");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_failed_discovery_is_in_the_status),
		cmocka_unit_test(healthy_keys_need_no_requeue),
		cmocka_unit_test(a_check_reconciles_only_if_the_pod_contradicts_the_status),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
