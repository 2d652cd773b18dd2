/* Ready, Reconciling, Stalled, status.problem and the Events of an API agree with each other. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/served.h"
#include "tests/support/unit.h"

static unsigned int events_with(const struct served *s, const char *reason)
{
	unsigned int n = 0;

	vec_foreach (const struct slot *, event, &s->memory.store.slots[KIND_EVENT])
		n += str_eq(json_get_str(event->json, "reason"), reason);
	return n;
}

static void too_few_replicas_stall_with_a_problem_and_one_event(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_settle(s);
	served_spec(s, "{'replicas':4}");
	served_settle(s);
	served_says(s, "Reconciling", "True TooFewReplicas");
	assert_int_equal(events_with(s, "TooFewReplicas"), 0);
	served_reconcile_after(s, 301);
	served_reconcile_after(s, 5);
	served_says(s, "Stalled", "True TooFewReplicas");
	served_assert_has(s, served_status(s, "problem"), "1 of at least 4 pods");
	assert_int_equal(events_with(s, "TooFewReplicas"), 1);
}

static void a_rollback_that_stalls_is_not_reconciling_while_volumes_sync(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct served *s = served_new(a);

	served_configure(s, "revoked", "{'list':'one'}");
	served_configure(s, "mgw-deployment-configs",
		"{'mgwConfigMaps':'[{name: revoked, mountLocation: /etc/gateway/revoked}]'}");
	served_settle(s);
	const char *first = arena_dup(a, json_get_str(served_status(s, "image"), "digest"));

	served_document(s, "v2", "");
	served_settle(s);
	served_spec(s, arena_printf(a, "{'rollbackTo':'%s'}", first));
	served_settle(s);
	served_configure(s, "revoked", "{'list':'two'}");
	served_reconcile(s);
	served_assert_has(s, served_status(s, "volumes"), "changedAt");
	served_says(s, "Stalled", "True RolledBack");
	served_says(s, "Reconciling", "absent");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(too_few_replicas_stall_with_a_problem_and_one_event),
		cmocka_unit_test(a_rollback_that_stalls_is_not_reconciling_while_volumes_sync),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
