/* Which reconciles run when. The services here yield in each one, as a call of the API server does.
 */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/cache.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/scheduler.h"
#include "lib/svc/service.h"
#include "tests/support/scheduled.h"
#include "tests/support/unit.h"

static char story[256];

static void note(const char *what, const struct world *w)
{
	size_t n = strlen(story);

	(void)snprintf(story + n, sizeof(story) - n, "%s%s ", what, w->root_ref.name);
}

static void no_needs(const struct world *w UNUSED, struct needs *n UNUSED)
{
}

static bool wait_a_turn(struct world *w, struct err *err UNUSED)
{
	note("+", w);
	fiber_wait();
	assert_string_equal(log_context_get().key, ref_text(w->arena, w->root_ref));
	return true;
}

static bool decide(const struct world *w, struct plan *p, struct err *err)
{
	note("-", w);
	p->keep_status = true;
	return !str_eq(w->root_ref.name, "broken") || err_set(err, ERR_UNAVAILABLE, "no");
}

static const struct service several = {
	.name = "several",
	.about = "test",
	.needs = no_needs,
	.observe = wait_a_turn,
	.reconcile = decide,
};

static const struct service one_by_one = {
	.name = "one-by-one",
	.about = "test",
	.needs = no_needs,
	.observe = wait_a_turn,
	.reconcile = decide,
	.serial = SERIAL_IN_CLUSTER,
};

static void start(struct scheduled *f, const struct service *s)
{
	story[0] = '\0';
	scheduled_start(f, s);
}

static void comes(struct scheduled *f, const char *subject, const char *name)
{
	scheduled_publish(f, subject, "shop", name);
}

static void reconciles_of_different_objects_overlap(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &several);
	comes(&f, "cr.a", "a");
	comes(&f, "cr.b", "b");
	comes(&f, "cr.c", "c");
	comes(&f, "cr.d", "d");
	scheduled_run_all(&f);
	assert_string_equal(story, "+a +b +c +d -a -b -c -d ");
	assert_string_equal(f.settled, "ack cr.a; ack cr.b; ack cr.c; ack cr.d; ");
	assert_int_equal(f.rt.counts.succeeded, 4);
	scheduled_end(&f);
}

static void a_serial_service_reconciles_one_at_a_time(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &one_by_one);
	comes(&f, "cr.a", "a");
	comes(&f, "cr.b", "b");
	scheduled_run_all(&f);
	assert_string_equal(story, "+a -a +b -b ");
	scheduled_end(&f);
}

static void namespaces_overlap_if_only_each_is_serial(void **state UNUSED)
{
	struct service by_namespace = one_by_one;
	struct scheduled f;

	by_namespace.serial = SERIAL_IN_NAMESPACE;
	start(&f, &by_namespace);
	comes(&f, "cr.a", "a");
	comes(&f, "cr.b", "b");
	scheduled_publish(&f, "cr.c", "market", "c");
	scheduled_run_all(&f);
	assert_string_equal(story, "+a +c -a -c +b -b ");
	scheduled_end(&f);
}

static void a_serial_namespace_does_not_hide_the_messages_behind_it(void **state UNUSED)
{
	struct service by_namespace = one_by_one;
	struct scheduled f;

	by_namespace.serial = SERIAL_IN_NAMESPACE;
	start(&f, &by_namespace);
	for (int i = 0; i < 2 * SCHEDULER_LANE; i++)
		comes(&f, arena_printf(f.arena, "cr.%d", i), arena_printf(f.arena, "%d", i));
	scheduled_publish(&f, "cr.other", "market", "other");
	while (f.rt.counts.succeeded < SCHEDULER_LANE / 2)
		scheduled_step(&f);
	assert_non_null(strstr(story, "-other"));
	scheduled_end(&f);
}

static void reconciles_of_the_same_object_do_not_overlap(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &several);
	comes(&f, "cr.a", "a");
	comes(&f, "build.result.a", "a");
	comes(&f, "cr.b", "b");
	scheduled_run_all(&f);
	assert_string_equal(story, "+a +b -a -b +a -a ");
	scheduled_end(&f);
}

static void of_two_messages_of_a_subject_the_newer_counts(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &several);
	comes(&f, "cr.a", "a");
	comes(&f, "cr.b", "b");
	comes(&f, "cr.a", "a");
	scheduled_run_all(&f);
	assert_string_equal(story, "+a +b -a -b ");
	assert_string_equal(f.settled, "ack cr.a; ack cr.a; ack cr.b; ");
	scheduled_end(&f);
}

static void a_redelivery_does_not_acknowledge_its_message_early(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &several);
	comes(&f, "cr.broken", "broken");
	comes(&f, "cr.broken", "broken");
	vec_foreach (struct delivery *, d, &f.deliveries)
		d->id = "7";
	scheduled_run_all(&f);
	assert_string_equal(f.settled, "nak cr.broken; ");
	scheduled_end(&f);
}

static void a_failure_and_nonsense_do_not_stop_the_others(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &several);
	comes(&f, "cr.broken", "broken");
	comes(&f, "cr.nonsense", "n");
	((struct delivery *)f.deliveries.at[1])->n = 1;
	comes(&f, "cr.b", "b");
	scheduled_run_all(&f);
	assert_string_equal(f.settled, "term cr.nonsense; nak cr.broken; ack cr.b; ");
	assert_int_equal(f.rt.counts.failed, 1);
	scheduled_end(&f);
}

static void a_backlog_that_advances_is_left_to_other_replicas(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &one_by_one);
	for (int i = 0; i < 100; i++)
		comes(&f, arena_printf(f.arena, "cr.%d", i), arena_printf(f.arena, "%d", i));
	while (f.rt.counts.succeeded < SCHEDULER_LANE / 2)
		scheduled_step(&f);
	assert_int_equal(f.fetched, SCHEDULER_LANE);
	scheduled_end(&f);
}

/* ---- what several read ---- */

static unsigned int gets_of_the_shared;

static bool slow_get(void *self, struct arena *a, struct object *objects, size_t n, struct err *err)
{
	struct kube_ops at_once = memory_kube(self);

	for (size_t i = 0; i < n; i++)
		gets_of_the_shared += str_eq(objects[i].ref.name, "shared");
	fiber_wait();
	return at_once.get(self, a, objects, n, err);
}

static void need_the_shared(const struct world *w, struct needs *n)
{
	need_input(n, KIND_CONFIG_MAP, w->root_ref.ns, "shared");
}

static bool find_the_shared(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	p->keep_status = true;
	note(world_get(w, KIND_CONFIG_MAP, "shop", "shared") ? "has " : "misses ", w);
	return true;
}

static const struct service readers = {
	.name = "readers",
	.about = "test",
	.needs = need_the_shared,
	.reconcile = find_the_shared,
};

static void read_by_three(struct scheduled *f)
{
	f->rt.cache = object_cache_new();
	f->rt.kube.get = slow_get;
	gets_of_the_shared = 0;
	comes(f, "cr.a", "a");
	comes(f, "cr.b", "b");
	comes(f, "cr.c", "c");
	scheduled_run_all(f);
	object_cache_free(f->rt.cache);
}

static void what_several_need_is_read_once(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &readers);
	memory_put(
		&f.memory, "{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'shared'}}");
	read_by_three(&f);
	assert_string_equal(story, "has a has b has c ");
	assert_int_equal(gets_of_the_shared, 1);
	scheduled_end(&f);
}

static void who_waits_for_a_read_that_fails_reads_for_itself(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &readers);
	memory_put(
		&f.memory, "{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'shared'}}");
	f.memory.fail_call = 4; /* after the three roots: the first one's read */
	read_by_three(&f);
	assert_string_equal(story, "has b has c ");
	assert_string_equal(f.settled, "nak cr.a; ack cr.b; ack cr.c; ");
	scheduled_end(&f);
}

enum {
	STEPS = 6 /* each input names the next one */
};

static void need_step_by_step(const struct world *w, struct needs *n)
{
	const char *ns = w->root_ref.ns;

	for (int i = 0; i < STEPS; i++) {
		const char *name = arena_printf(n->arena, "step-%d", i);

		need_input(n, KIND_CONFIG_MAP, ns, name);
		if (!world_find(w, KIND_CONFIG_MAP, ns, name))
			return;
	}
}

static const struct service climbers = {
	.name = "climbers",
	.about = "test",
	.needs = need_step_by_step,
	.reconcile = find_the_shared,
};

static void waiting_for_anothers_read_is_no_round_of_its_own(void **state UNUSED)
{
	struct scheduled f;

	start(&f, &climbers);
	read_by_three(&f);
	assert_string_equal(f.settled, "ack cr.a; ack cr.b; ack cr.c; ");
	scheduled_end(&f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reconciles_of_different_objects_overlap),
		cmocka_unit_test(a_serial_service_reconciles_one_at_a_time),
		cmocka_unit_test(namespaces_overlap_if_only_each_is_serial),
		cmocka_unit_test(a_serial_namespace_does_not_hide_the_messages_behind_it),
		cmocka_unit_test(reconciles_of_the_same_object_do_not_overlap),
		cmocka_unit_test(of_two_messages_of_a_subject_the_newer_counts),
		cmocka_unit_test(a_failure_and_nonsense_do_not_stop_the_others),
		cmocka_unit_test(a_redelivery_does_not_acknowledge_its_message_early),
		cmocka_unit_test(a_backlog_that_advances_is_left_to_other_replicas),
		cmocka_unit_test(what_several_need_is_read_once),
		cmocka_unit_test(who_waits_for_a_read_that_fails_reads_for_itself),
		cmocka_unit_test(waiting_for_anothers_read_is_no_round_of_its_own),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
