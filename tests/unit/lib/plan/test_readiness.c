#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define PROGRESSING(type, reason)                                                                  \
	{                                                                                          \
		type, CHECK_PROGRESSING, reason, reason, PATIENCE_NONE, 0                          \
	}
#define FAILED(type, reason, patience)                                                             \
	{                                                                                          \
		type, CHECK_FAILED, reason, reason, patience, 0                                    \
	}

static struct world *world_new(struct arena *a, enum kind kind)
{
	struct world *w = arena_alloc(a, sizeof(*w));

	*w = (struct world){ .arena = a,
		.root_ref = { kind, "shop", "store" },
		.root = json_format(a, "{'metadata':{'generation':4}}"),
		.now_s = 1572256179 };
	return w;
}

/* Stores the status in the world, as the runtime would. */
static const struct plan *reconcile(struct world *w, const struct check *checks, size_t n)
{
	struct plan *p = plan_new(w->arena, w);

	for (size_t i = 0; i < n; i++)
		plan_check(p, checks[i]);
	plan_readiness(p);
	w->root = json_format(w->arena, "{'metadata':%j,'status':%j}",
		json_get(w->root, "metadata"), plan_status_json(p, NULL, NULL));
	return p;
}

static void checks_are_summed_up_by_their_roles(void **state UNUSED)
{
	static const struct {
		struct check checks[2];
		const char *ready, *reconciling, *stalled, *problem;
	} cases[] = {
		{ { FAILED(COND_EXPOSED, "AddressPending", PATIENCE_NONE) }, "True Ready", "", "",
			"AddressPending" },
		{ { FAILED(COND_UNUSED_FIELDS, "A", PATIENCE_NONE) }, "True Ready", "", "", NULL },
		{ { PROGRESSING(COND_BUILT, "A") }, "Unknown A", "True A", "", NULL },
		{ { PROGRESSING(COND_ACCEPTED, "Blocked"),
			  FAILED(COND_RESOLVED_REFS, "B", PATIENCE_NONE) },
			"False B", "", "True B", "B" },
		{ { FAILED(COND_BUILT, "A", PATIENCE_ENDLESS) }, "False A", "True A", "", "A" },
		/* The next image may mend the rollout. */
		{ { PROGRESSING(COND_BUILT, "A"), FAILED(COND_PROGRAMMED, "B", PATIENCE_NONE) },
			"False B", "True B", "", "B" },
		/* No retry of the pods mends an invalid edit. */
		{ { FAILED(COND_ACCEPTED, "A", PATIENCE_NONE),
			  FAILED(COND_PROGRAMMED, "B", PATIENCE_ENDLESS) },
			"False A", "", "True A", "A" },
		{ { PROGRESSING(COND_PROGRAMMED, "A"), FAILED(COND_EXPOSED, "B", PATIENCE_NONE) },
			"Unknown A", "True A", "", "B" },
		{ { PROGRESSING(CHECK_LIVE, "A") }, "True Ready", "True A", "", NULL },
		{ { PROGRESSING(CHECK_LIVE, "A"), FAILED(COND_EXPOSED, "B", PATIENCE_NONE) },
			"True Ready", "", "True B", "B" },
		{ { FAILED(COND_EXPOSED, "A", PATIENCE_LATE),
			  FAILED(COND_CONFIGURATION_VALID, "B", PATIENCE_NONE) },
			"True Ready", "", "True B", "B" },
		/* Two results of one type. */
		{ { FAILED(COND_EXPOSED, "A", PATIENCE_LATE),
			  FAILED(COND_EXPOSED, "B", PATIENCE_NONE) },
			"True Ready", "", "True B", "B" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const struct plan *p = reconcile(world_new(a, KIND_API), cases[i].checks, 2);
		const char *problem = json_get_str(p->status, "problem");

		assert_string_equal(test_condition(p, COND_READY), cases[i].ready);
		assert_string_equal(test_condition(p, COND_RECONCILING), cases[i].reconciling);
		assert_string_equal(test_condition(p, COND_STALLED), cases[i].stalled);
		assert_string_equal(
			problem ? problem : "", cases[i].problem ? cases[i].problem : "");
	}
}

static void patience_ends_with_a_requeue_and_starts_again_with_an_edit(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct check missing = FAILED(COND_RESOLVED_REFS, "A", PATIENCE_LATE);
	struct world *w = world_new(a, KIND_API);

	assert_int_equal(reconcile(w, &missing, 1)->revisit_s, PATIENCE_LATE);
	w->now_s += PATIENCE_LATE - 1;
	assert_int_equal(reconcile(w, &missing, 1)->revisit_s, 1);
	w->now_s += 1;
	assert_string_equal(test_condition(reconcile(w, &missing, 1), COND_STALLED), "True A");
	assert_string_equal(test_condition(reconcile(w, &missing, 1), COND_STALLED), "True A");
	w->root = json_format(
		a, "{'metadata':{'generation':5},'status':%j}", json_get(w->root, "status"));
	assert_string_equal(test_condition(reconcile(w, &missing, 1), COND_RECONCILING), "True A");
}

static void rule_stalls_visibly(enum kind kind, const struct condition_rule *r)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *reason = r->reason ? r->reason : "A";
	const struct check c = FAILED(r->type, reason, PATIENCE_NONE);
	struct world *w = world_new(a, kind);
	const struct plan *p = reconcile(w, &c, 1);

	assert_non_null(plan_condition_get(p, COND_STALLED));
	assert_true(status_has_failure(kind, w->root));
	assert_string_equal(json_get_str(p->status, "problem"), reason);
	assert_int_equal(test_events(p, reason), 1);
	assert_int_equal(reconcile(w, &c, 1)->events.n, 0);
}

static void each_stall_has_a_problem_and_one_event(void **state UNUSED)
{
	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		for (const struct condition_rule *r = condition_rules(kind); r->type; r++)
			if (r->role != ROLE_ADVISORY)
				rule_stalls_visibly(kind, r);
}

static void readers_find_each_failed_check_in_the_stored_status(void **state UNUSED)
{
	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		for (const struct condition_rule *r = condition_rules(kind); r->type; r++) {
			AUTO(arena_auto) struct arena *a = arena_new();
			const char *reason = r->reason ? r->reason : "A";
			const struct check c = FAILED(r->type, reason, PATIENCE_LATE);
			struct world *w = world_new(a, kind);

			reconcile(w, &c, 1);
			assert_int_equal(status_is_settled(w->root), r->role == ROLE_ADVISORY);
			if (!str_eq(r->type, CHECK_LIVE))
				assert_int_equal(
					status_check(kind, w->root, r).state, CHECK_FAILED);
		}
}

static void a_notice_is_no_failure_and_hides_none(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct check checks[] = {
		FAILED(COND_ROLLED_BACK, COND_ROLLED_BACK, PATIENCE_NONE),
		FAILED(CHECK_LIVE, COND_ROLLED_BACK, PATIENCE_NONE),
		FAILED(COND_EXPOSED, REASON_ADDRESS_PENDING, PATIENCE_NONE),
		FAILED(COND_DEFAULT_SECURITY, REASON_SECURITY_NOT_SET, PATIENCE_NONE),
		FAILED(COND_CERTIFICATES_VALID, REASON_CERT_EXPIRES_SOON, PATIENCE_ENDLESS),
		FAILED(COND_UNUSED_FIELDS, REASON_FIELDS_IGNORED, PATIENCE_NONE),
		FAILED(COND_BACKEND_UNAVAILABLE, REASON_NO_READY_PODS, PATIENCE_NONE),
	};
	struct world *w = world_new(a, KIND_API);

	reconcile(w, checks, ARRAY_LEN(checks) - 1);
	assert_false(status_has_failure(KIND_API, w->root));
	reconcile(w, checks, ARRAY_LEN(checks));
	assert_true(status_has_failure(KIND_API, w->root));
}

static void becoming_ready_is_one_event_and_progress_is_none(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct check building = PROGRESSING(COND_BUILT, "A");
	struct world *w = world_new(a, KIND_API);

	assert_int_equal(reconcile(w, &building, 1)->events.n, 0);
	assert_int_equal(test_events(reconcile(w, NULL, 0), COND_READY), 1);
	assert_int_equal(reconcile(w, NULL, 0)->events.n, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(checks_are_summed_up_by_their_roles),
		cmocka_unit_test(patience_ends_with_a_requeue_and_starts_again_with_an_edit),
		cmocka_unit_test(each_stall_has_a_problem_and_one_event),
		cmocka_unit_test(readers_find_each_failed_check_in_the_stored_status),
		cmocka_unit_test(a_notice_is_no_failure_and_hides_none),
		cmocka_unit_test(becoming_ready_is_one_event_and_progress_is_none),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
