/* A healthy object must get its reconcile while others hang or keep the service busy. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/cache.h"
#include "lib/svc/scheduler.h"
#include "lib/svc/service.h"
#include "tests/support/scheduled.h"
#include "tests/support/unit.h"

/* ---- slow reconciles ---- */

enum {
	HANG_MS = 10 * 1000,
	PROMPT_MS = 500,
	MANY = 100,
};

static unsigned int healthy_done;

static void need_document(const struct world *w, struct needs *n)
{
	need_input(n, KIND_CONFIG_MAP, w->root_ref.ns, "document");
}

/* As a write that an admission webhook holds until its timeout. */
static bool hang_if_slow(struct world *w, struct err *err UNUSED)
{
	const int64_t end_ms = scheduled->memory.now_ms + HANG_MS;

	while (str_starts(w->root_ref.name, "slow") && scheduled->memory.now_ms < end_ms)
		fiber_wait();
	return true;
}

static bool count_healthy(const struct world *w, struct plan *p, struct err *err UNUSED)
{
	p->keep_status = true;
	healthy_done += str_eq(w->root_ref.name, "healthy");
	return true;
}

static const struct service hanging = { "hanging", "test", .needs = need_document,
	.observe = hang_if_slow, .reconcile = count_healthy };
static const struct service hanging_serial = { "serial", "test", .needs = need_document,
	.observe = hang_if_slow, .reconcile = count_healthy, .serial = SERIAL_IN_CLUSTER };

static void run_for(struct scheduled *f, int64_t ms)
{
	for (const int64_t end_ms = f->memory.now_ms + ms; f->memory.now_ms < end_ms;)
		scheduled_step(f);
}

static void slow_objects_change(struct scheduled *f, const char *ns, int n)
{
	for (int i = 0; i < n; i++) {
		const char *name = arena_printf(f->arena, "slow-%d", i);

		scheduled_publish(f, arena_printf(f->arena, "cr.%s.%s", ns, name), ns, name);
	}
	run_for(f, PROMPT_MS);
}

/* How long a new message for a healthy object takes. */
static int64_t healthy_ms(struct scheduled *f, const char *ns)
{
	const int64_t start_ms = f->memory.now_ms;

	healthy_done = 0;
	scheduled_publish(f, "cr.healthy", ns, "healthy");
	while (healthy_done == 0)
		scheduled_step(f);
	return f->memory.now_ms - start_ms;
}

static void document_put(struct scheduled *f, const char *ns, const char *members)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'ConfigMap','metadata':{'namespace':'%s','name':'document'},%s}",
			ns, members));
}

static void a_slow_reconcile_delays_no_other_object(void **state UNUSED)
{
	struct scheduled f;

	scheduled_start(&f, &hanging);
	slow_objects_change(&f, "shop", 1);
	assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	scheduled_end(&f);
}

static void many_slow_objects_delay_no_other_namespace(void **state UNUSED)
{
	struct scheduled f;

	scheduled_start(&f, &hanging);
	slow_objects_change(&f, "hung", MANY);
	assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	scheduled_end(&f);
}

static void objects_that_were_slow_do_not_delay_their_namespace(void **state UNUSED)
{
	const struct service *const services[] = { &hanging, &hanging_serial };

	for (size_t i = 0; i < ARRAY_LEN(services); i++) {
		struct scheduled f;

		scheduled_start(&f, services[i]);
		slow_objects_change(&f, "shop", 2 * SCHEDULER_LANE);
		scheduled_run_all(&f);
		slow_objects_change(&f, "shop", 2 * SCHEDULER_LANE);
		assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
		scheduled_end(&f);
	}
}

static void a_serial_service_waits_only_until_a_reconcile_counts_as_slow(void **state UNUSED)
{
	struct scheduled f;

	scheduled_start(&f, &hanging_serial);
	slow_objects_change(&f, "hung", MANY);
	assert_in_range(healthy_ms(&f, "shop"), PROMPT_MS, SCHEDULER_SLOW_MS);
	assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	scheduled_end(&f);
}

static void slow_objects_with_large_documents_leave_memory_for_others(void **state UNUSED)
{
	struct scheduled f;

	scheduled_start(&f, &hanging);
	document_put(&f, "hung", "'binaryData':{'a.gz':''}");
	document_put(&f, "shop", "'data':{'a.yaml':'small'}");
	slow_objects_change(&f, "hung", 2);
	scheduled_run_all(&f);
	slow_objects_change(&f, "hung", MANY);
	assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	scheduled_end(&f);
}

/* Two hanging reconciles leave too little memory for the third, but enough for a small one. */
static void a_large_document_that_waits_for_memory_delays_no_other_namespace(void **state UNUSED)
{
	static const char *const hung[] = { "a", "b", "c" };
	struct scheduled f;

	scheduled_start(&f, &hanging);
	document_put(&f, "shop", arena_printf(f.arena, "'data':{'a.yaml':'%200000s'}", ""));
	for (size_t i = 0; i < ARRAY_LEN(hung); i++) {
		document_put(&f, hung[i], "'binaryData':{'a.gz':''},'data':{'b.yaml':'small'}");
		slow_objects_change(&f, hung[i], 1);
	}
	for (int i = 0; i < MANY; i++)
		assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	scheduled_end(&f);
}

/* The slow reconciles overlap, and together always hold more than two lanes' memory. */
static void documents_that_pass_a_large_one_do_not_starve_it(void **state UNUSED)
{
	const int overlapping = HANG_MS / PROMPT_MS;
	struct scheduled f;

	scheduled_start(&f, &hanging);
	document_put(&f, "shop", "'binaryData':{'a.gz':''}");
	healthy_done = 0;
	for (int i = 0; i < 3 * overlapping; i++) {
		const char *ns = arena_printf(f.arena, "busy-%d", i);

		document_put(&f, ns, arena_printf(f.arena, "'data':{'a.yaml':'%130000s'}", ""));
		slow_objects_change(&f, ns, 1);
		if (i == overlapping)
			scheduled_publish(&f, "cr.healthy", "shop", "healthy");
	}
	assert_int_equal(healthy_done, 1);
	scheduled_end(&f);
}

/* ---- memory under a steady load ---- */

enum {
	BUSY_OBJECTS = 12,
	BUSY_TURNS = 5,
	STEADY_STEPS = 1000,
};

static void need_own_document(const struct world *w, struct needs *n)
{
	const bool is_healthy = str_eq(w->root_ref.name, "healthy");

	need_input(n, KIND_CONFIG_MAP, w->root_ref.ns, is_healthy ? "large" : "document");
}

/* Works for some turns, and then asks for another reconcile, as an API with a pending build does.
 */
static bool work_and_repeat(struct world *w, struct err *err UNUSED)
{
	const struct ref ref = w->root_ref;

	if (str_eq(ref.name, "healthy"))
		return true;
	for (int i = 0; i < BUSY_TURNS + ref.name[0] % BUSY_TURNS; i++)
		fiber_wait();
	scheduled_publish(scheduled, arena_printf(scheduled->arena, "cr.%s.%s", ref.ns, ref.name),
		ref.ns, ref.name);
	return true;
}

static const struct service repeating = { "repeating", "test", .needs = need_own_document,
	.observe = work_and_repeat, .reconcile = count_healthy };

static void busy_namespace_start(struct scheduled *f, const char *ns)
{
	document_put(f, ns, arena_printf(f->arena, "'data':{'a.yaml':'%200000s'}", ""));
	for (int i = 0; i < BUSY_OBJECTS; i++) {
		const char *name = arena_printf(f->arena, "%c", 'a' + i);

		scheduled_publish(f, arena_printf(f->arena, "cr.%s.%s", ns, name), ns, name);
	}
}

static bool healthy_gets_its_turn(struct scheduled *f)
{
	healthy_done = 0;
	scheduled_publish(f, "cr.healthy", "shop", "healthy");
	for (int n = 0; n < STEADY_STEPS && healthy_done == 0; n++)
		scheduled_step(f);
	return healthy_done > 0;
}

/* One busy namespace fills its own lane, and four fill the memory of all lanes. */
static void a_large_document_gets_its_turn_among_busy_objects(void **state UNUSED)
{
	static const char *const busy[][5] = { { "shop" }, { "a", "b", "c", "d" } };

	for (size_t i = 0; i < ARRAY_LEN(busy); i++) {
		struct scheduled f;

		scheduled_start(&f, &repeating);
		memory_put(&f.memory,
			"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'large'},"
			"'binaryData':{'a.gz':''}}");
		for (const char *const *ns = busy[i]; *ns; ns++)
			busy_namespace_start(&f, *ns);
		run_for(&f, PROMPT_MS);
		if (!healthy_gets_its_turn(&f))
			fail_msg("row %zu: the large document was never reconciled", i);
		scheduled_end(&f);
	}
}

/* The healthy object is slow to read, so that younger reconciles overtake its own. */
static bool slow_get(void *self, struct arena *a, struct object *objects, size_t n, struct err *err)
{
	const int turns = str_eq(objects[0].ref.name, "healthy") ? STEADY_STEPS / 4 : BUSY_TURNS;

	for (int i = 0; i <= turns; i++)
		fiber_wait();
	return memory_kube(self).get(self, a, objects, n, err);
}

/* The cache does not keep a large object, so a busy namespace reads it without a pause. */
static void a_reconcile_waits_only_for_the_read_that_it_found(void **state UNUSED)
{
	static const struct service busy_readers = { "busy-readers", "test", .needs = need_document,
		.observe = work_and_repeat, .reconcile = count_healthy };
	struct scheduled f;

	scheduled_start(&f, &busy_readers);
	f.rt.cache = object_cache_new();
	f.rt.kube.get = slow_get;
	busy_namespace_start(&f, "shop");
	document_put(&f, "shop",
		arena_printf(f.arena, "'data':{'a.yaml':'%*s'}", OBJECT_CACHE_BYTES, ""));
	assert_true(healthy_gets_its_turn(&f));
	object_cache_free(f.rt.cache);
	scheduled_end(&f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_slow_reconcile_delays_no_other_object),
		cmocka_unit_test(many_slow_objects_delay_no_other_namespace),
		cmocka_unit_test(objects_that_were_slow_do_not_delay_their_namespace),
		cmocka_unit_test(a_serial_service_waits_only_until_a_reconcile_counts_as_slow),
		cmocka_unit_test(slow_objects_with_large_documents_leave_memory_for_others),
		cmocka_unit_test(a_large_document_that_waits_for_memory_delays_no_other_namespace),
		cmocka_unit_test(documents_that_pass_a_large_one_do_not_starve_it),
		cmocka_unit_test(a_large_document_gets_its_turn_among_busy_objects),
		cmocka_unit_test(a_reconcile_waits_only_for_the_read_that_it_found),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
