/* What users see of a write that the API server refuses. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/plan.h"
#include "lib/plan/readiness.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "lib/svc/denied.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/service.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

static struct memory memory;
static enum err_code refusal; /* of every ConfigMap "copy"; ERR_NONE: it is written */

static void needs(const struct world *w UNUSED, struct needs *n UNUSED)
{
}

static void add_copy(struct plan *p)
{
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'copy'},'data':{'k':'v'}}"),
		0);
}

/* Ready as soon as the write has succeeded. */
static bool is_ready_at_once(const struct world *w UNUSED, struct plan *p, struct err *err UNUSED)
{
	add_copy(p);
	plan_check(p, check_ok(p->arena, COND_PROGRAMMED, REASON_APPLIED, "written"));
	plan_readiness(p);
	return true;
}

/* Follows a rollout. */
static bool is_progressing(const struct world *w UNUSED, struct plan *p, struct err *err UNUSED)
{
	add_copy(p);
	plan_check(p,
		check_progressing(p->arena, COND_PROGRAMMED, REASON_PROGRESSING, "is rolled out"));
	plan_requeue(p, 1000);
	plan_readiness(p);
	return true;
}

static bool has_no_status(const struct world *w UNUSED, struct plan *p, struct err *err UNUSED)
{
	add_copy(p);
	p->keep_status = true;
	return true;
}

static void shows_a_note(const struct world *w UNUSED, const struct err *why, struct plan *p)
{
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'note'},'data':{'why':%s}}",
			why->msg),
		0);
	plan_publish(p, SUBJECT_BUILD_PROGRESS, "refused");
	p->keep_status = true;
}

static const struct service ready = { "ready", "test", .needs = needs,
	.reconcile = is_ready_at_once };
static const struct service rollout = { "rollout", "test", .needs = needs,
	.reconcile = is_progressing };
static const struct service silent = { "silent", "test", .needs = needs,
	.reconcile = has_no_status };
static const struct service noting = { "noting", "test", .needs = needs, .reconcile = has_no_status,
	.show_refusal = shows_a_note };

static bool apply_unless_refused(
	void *self, struct arena *a, struct kube_apply *applies, size_t n, struct err *err)
{
	for (size_t i = 0; i < n; i++)
		if (refusal && str_eq(ref_of(applies[i].body).name, "copy"))
			return err_set(err, refusal, "admission webhook says no");
	return memory.kube.apply(self, a, applies, n, err);
}

static void start(struct arena *a)
{
	memory_init(&memory, a);
	memory_put(&memory, "{'kind':'Security','metadata':{'namespace':'shop','name':'s'}}");
	log_open("test", LOG_ERROR);
}

static struct outcome attempt(const struct service *s, struct arena *a, unsigned int number)
{
	struct msg wake = { .ref = { KIND_SECURITY, "shop", "s" }, .cause = "test" };
	struct runtime rt = { .service = s,
		.kube = memory_kube(&memory),
		.bus = memory_bus(&memory),
		.clock = memory_clock(&memory),
		.system_ns = "wso2-system",
		.instance = "test-0" };

	rt.kube.self = memory.kube.self;
	rt.kube.get = memory.kube.get;
	rt.kube.apply = apply_unless_refused;
	return runtime_reconcile(&rt, a, &wake, number);
}

static struct outcome look(const struct service *s, struct arena *a)
{
	return attempt(s, a, 1);
}

static const struct json *condition(const char *type)
{
	const struct json *root = memory_get(&memory, KIND_SECURITY, "shop", "s");

	json_foreach (c, json_path(root, "status", "conditions", NULL))
		if (str_eq(json_get_str(c, "type"), type))
			return c;
	return NULL;
}

static unsigned int events_with(const char *reason)
{
	unsigned int n = 0;

	vec_foreach (const struct slot *, event, &memory.store.slots[KIND_EVENT])
		n += str_eq(json_get_str(event->json, "reason"), reason);
	return n;
}

static void what_could_not_be_written_is_not_announced_as_ready(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	start(a);
	refusal = ERR_INVALID;
	for (int i = 0; i < 3; i++)
		assert_false(look(&ready, a).again);
	assert_int_equal(events_with(COND_READY), 0);
	assert_int_equal(events_with("Rejected"), 1);
	assert_string_equal(json_get_str(condition(COND_READY), "status"), "False");
	refusal = ERR_NONE;
	assert_false(look(&ready, a).again);
	assert_int_equal(events_with(COND_READY), 1);
	assert_string_equal(json_get_str(condition(COND_READY), "status"), "True");
}

static void a_refused_write_stalls_and_a_forbidden_one_is_tried_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	start(a);
	refusal = ERR_INVALID;
	assert_false(look(&rollout, a).again);
	assert_string_equal(json_get_str(condition(COND_STALLED), "status"), "True");
	assert_non_null(strstr(json_get_str(condition(COND_STALLED), "message"),
		"permit it in the policy of that webhook; if it demands a label, "
		"set that on this resource and list its key in config.inheritedLabels"));
	assert_null(condition(COND_RECONCILING));
	refusal = ERR_DENIED;
	assert_false(look(&rollout, a).again);
	assert_string_equal(json_get_str(condition(COND_RECONCILING), "status"), "True");
	assert_null(condition(COND_STALLED));
}

static void a_service_without_a_status_of_its_own_leaves_an_event(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	start(a);
	refusal = ERR_DENIED;
	assert_true(look(&silent, a).again);
	assert_int_equal(events_with("Forbidden"), 1);
	assert_null(condition(COND_PROGRAMMED));
}

static void a_service_shows_a_refused_write_in_its_own_way(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *note;

	start(a);
	refusal = ERR_DENIED;
	assert_false(look(&noting, a).again);
	note = memory_get(&memory, KIND_CONFIG_MAP, "shop", "note");
	assert_non_null(strstr(json_str(json_path(note, "data", "why", NULL)), "webhook says no"));
	assert_int_equal(memory_published(&memory, "build.result.shop.s"), 1);
	assert_int_equal(events_with("Forbidden"), 0);
}

static void a_lasting_refusal_is_requeued_without_further_writes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct ref root = { KIND_SECURITY, "shop", "s" };
	unsigned int writes;

	start(a);
	refusal = ERR_DENIED;
	assert_false(look(&ready, a).again);
	assert_non_null(json_path(store_get(&memory.store, root), "status", "requeue", "at", NULL));
	writes = memory.writes;
	memory.now_ms += 7000;
	assert_false(look(&ready, a).again);
	assert_int_equal(memory.writes, writes);
	refusal = ERR_NONE;
	assert_false(look(&ready, a).again);
	assert_null(json_path(store_get(&memory.store, root), "status", "requeue", NULL));
}

static void a_forbidden_write_stalls_after_five_minutes_and_is_still_retried(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct ref root = { KIND_SECURITY, "shop", "s" };

	start(a);
	refusal = ERR_DENIED;
	for (int minute = 0; minute < 8; minute++, memory.now_ms += 60 * 1000) {
		assert_false(look(&ready, a).again);
		assert_int_equal(condition(COND_STALLED) != NULL, minute >= 5);
		assert_int_equal(condition(COND_RECONCILING) != NULL, minute < 5);
		assert_non_null(
			json_path(store_get(&memory.store, root), "status", "requeue", NULL));
	}
	refusal = ERR_NONE;
	assert_false(look(&ready, a).again);
	assert_null(condition(COND_STALLED));
}

static void missing_rights_stall_after_five_minutes(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct err denial = { .code = ERR_DENIED,
		.msg = "secrets is forbidden: User \"x\" cannot get" };
	struct world w = { .arena = a,
		.root_ref = { KIND_SECURITY, "shop", "s" },
		.system_ns = "wso2-system",
		.attempt = 10 };

	start(a);
	struct runtime rt = { .service = &ready,
		.kube = memory_kube(&memory),
		.bus = memory_bus(&memory),
		.clock = memory_clock(&memory) };

	for (int minute = 0; minute < 8; minute++) {
		w.root = memory_get(&memory, KIND_SECURITY, "shop", "s");
		w.now_s = memory.now_ms / 1000 + minute * 60;
		assert_true(denied_show(&rt, &w, &denial));
		assert_int_equal(condition(COND_STALLED) != NULL, minute >= 5);
		assert_int_equal(condition(COND_RECONCILING) != NULL, minute < 5);
	}
}

static const struct json *status_member(const char *name)
{
	return json_path(memory_get(&memory, KIND_SECURITY, "shop", "s"), "status", name, NULL);
}

static void a_reconcile_that_keeps_failing_says_so_once(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	unsigned int writes;

	start(a);
	refusal = ERR_UNAVAILABLE;
	assert_true(attempt(&ready, a, 1).again);
	assert_null(condition(COND_RECONCILING));
	assert_true(attempt(&ready, a, 4).again);
	assert_non_null(condition(COND_RECONCILING));
	assert_string_equal(json_get_str(condition(COND_RECONCILING), "reason"), "Retrying");
	assert_non_null(strstr(json_str(status_member("problem")), "ConfigMap \"shop/copy\""));
	assert_string_equal(json_text(a, status_member("observedGeneration")), "-1");
	assert_non_null(status_member("requeue"));
	writes = memory.writes;
	memory.now_ms += 7000;
	assert_true(attempt(&ready, a, 5).again);
	assert_int_equal(memory.writes, writes);
	refusal = ERR_NONE;
	assert_false(attempt(&ready, a, 6).again);
	assert_null(condition(COND_RECONCILING));
	assert_null(status_member("problem"));
	assert_null(status_member("requeue"));
}

static bool has_a_bug(const struct world *w UNUSED, struct plan *p UNUSED, struct err *err)
{
	return err_set(err, ERR_BUG, "this cannot happen");
}

/* A service's name is its field manager, so it must equal that of the other services of a test. */
static const struct service buggy = { "ready", "test", .needs = needs, .reconcile = has_a_bug };

/* Reconciles once a minute. Each reconcile is a first attempt, as after a requeue. */
static void assert_stalls_after_five_minutes(const struct service *s, struct arena *a)
{
	unsigned int writes = memory.writes;

	for (int minute = 1; minute < 8; minute++) {
		memory.now_ms += 60 * 1000;
		assert_true(look(s, a).again);
		assert_int_equal(condition(COND_STALLED) != NULL, minute >= 5);
		assert_int_equal(condition(COND_RECONCILING) != NULL, minute < 5);
		assert_int_equal(memory.writes > writes, minute == 5);
		writes = memory.writes;
	}
	assert_string_equal(json_get_str(condition(COND_STALLED), "reason"), "Retrying");
}

static void a_failing_reconcile_stalls_five_minutes_after_it_began_to_fail(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct service slow = { "ready", "test", .needs = needs,
		.reconcile = is_progressing };

	start(a);
	refusal = ERR_UNAVAILABLE;
	assert_true(attempt(&ready, a, 4).again);
	assert_stalls_after_five_minutes(&ready, a);

	/* The time of a long rollout does not count. */
	refusal = ERR_NONE;
	assert_false(look(&slow, a).again);
	assert_null(condition(COND_STALLED));
	memory.now_ms += 600 * 1000;
	assert_true(look(&buggy, a).again);
	assert_stalls_after_five_minutes(&buggy, a);
}

static void the_failing_edit_of_a_stalled_object_stalls_it_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	start(a);
	refusal = ERR_INVALID;
	assert_false(look(&ready, a).again);
	assert_true(look(&buggy, a).again);
	assert_string_equal(json_get_str(condition(COND_STALLED), "reason"), "Rejected");

	memory_put(&memory,
		"{'kind':'Security','metadata':{'namespace':'shop','name':'s'},'spec':{'type':'jwt'}}");
	assert_non_null(condition(COND_STALLED));
	assert_true(look(&buggy, a).again);
	assert_stalls_after_five_minutes(&buggy, a);
	assert_int_equal(json_get_int(condition(COND_STALLED), "observedGeneration", 0), 2);
}

static bool times_out(const struct world *w UNUSED, struct plan *p UNUSED, struct err *err)
{
	memory.now_ms += 35000;
	return err_set(err, ERR_TIMEOUT, "no answer in time");
}

static void a_slow_failure_is_shown_at_once_and_the_object_stays_ready(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct service slow = { "ready", "test", .needs = needs, .reconcile = times_out };

	start(a);
	refusal = ERR_NONE;
	assert_false(look(&ready, a).again);
	assert_true(look(&slow, a).again);
	assert_non_null(condition(COND_RECONCILING));
	assert_string_equal(json_get_str(condition(COND_READY), "status"), "True");
	assert_int_equal(json_len(status_member("children")), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_could_not_be_written_is_not_announced_as_ready),
		cmocka_unit_test(a_refused_write_stalls_and_a_forbidden_one_is_tried_again),
		cmocka_unit_test(a_service_without_a_status_of_its_own_leaves_an_event),
		cmocka_unit_test(a_service_shows_a_refused_write_in_its_own_way),
		cmocka_unit_test(a_forbidden_write_stalls_after_five_minutes_and_is_still_retried),
		cmocka_unit_test(missing_rights_stall_after_five_minutes),
		cmocka_unit_test(a_lasting_refusal_is_requeued_without_further_writes),
		cmocka_unit_test(a_reconcile_that_keeps_failing_says_so_once),
		cmocka_unit_test(a_failing_reconcile_stalls_five_minutes_after_it_began_to_fail),
		cmocka_unit_test(the_failing_edit_of_a_stalled_object_stalls_it_again),
		cmocka_unit_test(a_slow_failure_is_shown_at_once_and_the_object_stays_ready),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
