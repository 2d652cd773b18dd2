/* Which reconciles run when. The services here yield in each one, as a call of the API server does.
 */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"
#include "lib/svc/cache.h"
#include "lib/svc/log.h"
#include "lib/svc/runtime.h"
#include "lib/svc/scheduler.h"
#include "lib/svc/service.h"
#include "tests/support/memory.h"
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

struct fixture {
	struct arena *arena;
	struct memory memory;
	struct runtime rt;
	struct scheduler *scheduler;
	struct vec deliveries; /* on the bus */
	size_t fetched;
	char settled[256]; /* what became of the messages, in order */
};

static struct fixture *now; /* whose bus is settled */

static void settle(const char *how, const struct delivery *d)
{
	size_t n = strlen(now->settled);

	(void)snprintf(now->settled + n, sizeof(now->settled) - n, "%s %s; ", how, d->subject);
}

static bool ack(void *self UNUSED, const struct delivery *d, struct err *err UNUSED)
{
	settle("ack", d);
	return true;
}

static bool nak(
	void *self UNUSED, const struct delivery *d, int64_t ms UNUSED, struct err *e UNUSED)
{
	settle("nak", d);
	return true;
}

static bool term(void *self UNUSED, const struct delivery *d, struct err *err UNUSED)
{
	settle("term", d);
	return true;
}

static bool fetch(void *self UNUSED, struct arena *a, size_t max, int timeout_ms, struct vec *ret,
	struct err *err UNUSED)
{
	assert_true(timeout_ms == 0 || scheduler_is_idle(now->scheduler));
	while (ret->n < max && now->fetched < now->deliveries.n)
		vec_add(a, ret, now->deliveries.at[now->fetched++]);
	return true;
}

static void advance_clock(void *arg UNUSED, int timeout_ms)
{
	now->memory.now_ms += timeout_ms;
}

static void step(struct fixture *f)
{
	struct err err;

	if (scheduler_fetch_is_due(f->scheduler))
		assert_true(scheduler_fetch(f->scheduler, 1000, &err));
	scheduler_step(f->scheduler);
}

static void run_all(struct fixture *f)
{
	do
		step(f);
	while (!scheduler_is_idle(f->scheduler) || f->fetched < f->deliveries.n);
}

static void start(struct fixture *f, const struct service *s)
{
	*f = (struct fixture){ .arena = arena_new() };
	now = f;
	story[0] = '\0';
	memory_init(&f->memory, f->arena);
	f->rt = (struct runtime){ .service = s,
		.kube = memory_kube(&f->memory),
		.bus = memory_bus(&f->memory),
		.clock = memory_clock(&f->memory),
		.system_ns = "wso2-system",
		.instance = "x" };
	f->rt.bus.ack = ack;
	f->rt.bus.nak = nak;
	f->rt.bus.term = term;
	f->rt.bus.fetch = fetch;
	f->scheduler = scheduler_new(&f->rt, (struct scheduler_wait){ advance_clock, NULL });
	log_open("test", LOG_ERROR);
}

static void end(struct fixture *f)
{
	scheduler_trim(f->scheduler);
	scheduler_free(f->scheduler);
	arena_free(f->arena);
}

static void publish(struct fixture *f, const char *subject, const char *ns, const char *name)
{
	struct delivery *d = arena_alloc(f->arena, sizeof(*d));
	struct msg wake = { .ref = { KIND_API, ns, name }, .cause = "test" };

	*d = (struct delivery){ .subject = subject, .attempt = 1 };
	msg_encode(f->arena, &wake, &d->data, &d->n);
	vec_add(f->arena, &f->deliveries, d);
}

static void comes(struct fixture *f, const char *subject, const char *name)
{
	publish(f, subject, "shop", name);
}

static void reconciles_of_different_objects_overlap(void **state UNUSED)
{
	struct fixture f;

	start(&f, &several);
	comes(&f, "cr.a", "a");
	comes(&f, "cr.b", "b");
	comes(&f, "cr.c", "c");
	comes(&f, "cr.d", "d");
	run_all(&f);
	assert_string_equal(story, "+a +b +c +d -a -b -c -d ");
	assert_string_equal(f.settled, "ack cr.a; ack cr.b; ack cr.c; ack cr.d; ");
	assert_int_equal(f.rt.counts.succeeded, 4);
	end(&f);
}

static void a_serial_service_reconciles_one_at_a_time(void **state UNUSED)
{
	struct fixture f;

	start(&f, &one_by_one);
	comes(&f, "cr.a", "a");
	comes(&f, "cr.b", "b");
	run_all(&f);
	assert_string_equal(story, "+a -a +b -b ");
	end(&f);
}

static void namespaces_overlap_if_only_each_is_serial(void **state UNUSED)
{
	struct service by_namespace = one_by_one;
	struct fixture f;

	by_namespace.serial = SERIAL_IN_NAMESPACE;
	start(&f, &by_namespace);
	comes(&f, "cr.a", "a");
	comes(&f, "cr.b", "b");
	publish(&f, "cr.c", "market", "c");
	run_all(&f);
	assert_string_equal(story, "+a +c -a -c +b -b ");
	end(&f);
}

static void a_serial_namespace_does_not_hide_the_messages_behind_it(void **state UNUSED)
{
	struct service by_namespace = one_by_one;
	struct fixture f;

	by_namespace.serial = SERIAL_IN_NAMESPACE;
	start(&f, &by_namespace);
	for (int i = 0; i < 2 * SCHEDULER_LANE; i++)
		comes(&f, arena_printf(f.arena, "cr.%d", i), arena_printf(f.arena, "%d", i));
	publish(&f, "cr.other", "market", "other");
	while (f.rt.counts.succeeded < SCHEDULER_LANE / 2)
		step(&f);
	assert_non_null(strstr(story, "-other"));
	end(&f);
}

static void reconciles_of_the_same_object_do_not_overlap(void **state UNUSED)
{
	struct fixture f;

	start(&f, &several);
	comes(&f, "cr.a", "a");
	comes(&f, "build.result.a", "a");
	comes(&f, "cr.b", "b");
	run_all(&f);
	assert_string_equal(story, "+a +b -a -b +a -a ");
	end(&f);
}

static void of_two_messages_of_a_subject_the_newer_counts(void **state UNUSED)
{
	struct fixture f;

	start(&f, &several);
	comes(&f, "cr.a", "a");
	comes(&f, "cr.b", "b");
	comes(&f, "cr.a", "a");
	run_all(&f);
	assert_string_equal(story, "+a +b -a -b ");
	assert_string_equal(f.settled, "ack cr.a; ack cr.a; ack cr.b; ");
	end(&f);
}

static void a_redelivery_does_not_acknowledge_its_message_early(void **state UNUSED)
{
	struct fixture f;

	start(&f, &several);
	comes(&f, "cr.broken", "broken");
	comes(&f, "cr.broken", "broken");
	vec_foreach (struct delivery *, d, &f.deliveries)
		d->id = "7";
	run_all(&f);
	assert_string_equal(f.settled, "nak cr.broken; ");
	end(&f);
}

static void a_failure_and_nonsense_do_not_stop_the_others(void **state UNUSED)
{
	struct fixture f;

	start(&f, &several);
	comes(&f, "cr.broken", "broken");
	comes(&f, "cr.nonsense", "n");
	((struct delivery *)f.deliveries.at[1])->n = 1;
	comes(&f, "cr.b", "b");
	run_all(&f);
	assert_string_equal(f.settled, "term cr.nonsense; nak cr.broken; ack cr.b; ");
	assert_int_equal(f.rt.counts.failed, 1);
	end(&f);
}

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
	const int64_t end_ms = now->memory.now_ms + HANG_MS;

	while (str_starts(w->root_ref.name, "slow") && now->memory.now_ms < end_ms)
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

static void run_for(struct fixture *f, int64_t ms)
{
	for (const int64_t end_ms = f->memory.now_ms + ms; f->memory.now_ms < end_ms;)
		step(f);
}

static void slow_objects_change(struct fixture *f, const char *ns, int n)
{
	for (int i = 0; i < n; i++) {
		const char *name = arena_printf(f->arena, "slow-%d", i);

		publish(f, arena_printf(f->arena, "cr.%s.%s", ns, name), ns, name);
	}
	run_for(f, PROMPT_MS);
}

/* How long a new message for a healthy object takes. */
static int64_t healthy_ms(struct fixture *f, const char *ns)
{
	const int64_t start_ms = f->memory.now_ms;

	healthy_done = 0;
	publish(f, "cr.healthy", ns, "healthy");
	while (healthy_done == 0)
		step(f);
	return f->memory.now_ms - start_ms;
}

static void document_put(struct fixture *f, const char *ns, const char *members)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'kind':'ConfigMap','metadata':{'namespace':'%s','name':'document'},%s}",
			ns, members));
}

static void a_slow_reconcile_delays_no_other_object(void **state UNUSED)
{
	struct fixture f;

	start(&f, &hanging);
	slow_objects_change(&f, "shop", 1);
	assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	end(&f);
}

static void many_slow_objects_delay_no_other_namespace(void **state UNUSED)
{
	struct fixture f;

	start(&f, &hanging);
	slow_objects_change(&f, "hung", MANY);
	assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	end(&f);
}

static void objects_that_were_slow_do_not_delay_their_namespace(void **state UNUSED)
{
	const struct service *const services[] = { &hanging, &hanging_serial };

	for (size_t i = 0; i < ARRAY_LEN(services); i++) {
		struct fixture f;

		start(&f, services[i]);
		slow_objects_change(&f, "shop", 2 * SCHEDULER_LANE);
		run_all(&f);
		slow_objects_change(&f, "shop", 2 * SCHEDULER_LANE);
		assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
		end(&f);
	}
}

static void a_serial_service_waits_only_until_a_reconcile_counts_as_slow(void **state UNUSED)
{
	struct fixture f;

	start(&f, &hanging_serial);
	slow_objects_change(&f, "hung", MANY);
	assert_in_range(healthy_ms(&f, "shop"), PROMPT_MS, SCHEDULER_SLOW_MS);
	assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	end(&f);
}

static void slow_objects_with_large_documents_leave_memory_for_others(void **state UNUSED)
{
	struct fixture f;

	start(&f, &hanging);
	document_put(&f, "hung", "'binaryData':{'a.gz':''}");
	document_put(&f, "shop", "'data':{'a.yaml':'small'}");
	slow_objects_change(&f, "hung", 2);
	run_all(&f);
	slow_objects_change(&f, "hung", MANY);
	assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	end(&f);
}

/* Two hanging reconciles leave too little memory for the third, but enough for a small one. */
static void a_large_document_that_waits_for_memory_delays_no_other_namespace(void **state UNUSED)
{
	static const char *const hung[] = { "a", "b", "c" };
	struct fixture f;

	start(&f, &hanging);
	document_put(&f, "shop", arena_printf(f.arena, "'data':{'a.yaml':'%200000s'}", ""));
	for (size_t i = 0; i < ARRAY_LEN(hung); i++) {
		document_put(&f, hung[i], "'binaryData':{'a.gz':''},'data':{'b.yaml':'small'}");
		slow_objects_change(&f, hung[i], 1);
	}
	for (int i = 0; i < MANY; i++)
		assert_in_range(healthy_ms(&f, "shop"), 0, PROMPT_MS);
	end(&f);
}

/* The slow reconciles overlap, and together always hold more than two lanes' memory. */
static void documents_that_pass_a_large_one_do_not_starve_it(void **state UNUSED)
{
	const int overlapping = HANG_MS / PROMPT_MS;
	struct fixture f;

	start(&f, &hanging);
	document_put(&f, "shop", "'binaryData':{'a.gz':''}");
	healthy_done = 0;
	for (int i = 0; i < 3 * overlapping; i++) {
		const char *ns = arena_printf(f.arena, "busy-%d", i);

		document_put(&f, ns, arena_printf(f.arena, "'data':{'a.yaml':'%130000s'}", ""));
		slow_objects_change(&f, ns, 1);
		if (i == overlapping)
			publish(&f, "cr.healthy", "shop", "healthy");
	}
	assert_int_equal(healthy_done, 1);
	end(&f);
}

static void a_backlog_that_advances_is_left_to_other_replicas(void **state UNUSED)
{
	struct fixture f;

	start(&f, &one_by_one);
	for (int i = 0; i < MANY; i++)
		comes(&f, arena_printf(f.arena, "cr.%d", i), arena_printf(f.arena, "%d", i));
	while (f.rt.counts.succeeded < SCHEDULER_LANE / 2)
		step(&f);
	assert_int_equal(f.fetched, SCHEDULER_LANE);
	end(&f);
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
	publish(now, arena_printf(now->arena, "cr.%s.%s", ref.ns, ref.name), ref.ns, ref.name);
	return true;
}

static const struct service repeating = { "repeating", "test", .needs = need_own_document,
	.observe = work_and_repeat, .reconcile = count_healthy };

static void busy_namespace_start(struct fixture *f, const char *ns)
{
	document_put(f, ns, arena_printf(f->arena, "'data':{'a.yaml':'%200000s'}", ""));
	for (int i = 0; i < BUSY_OBJECTS; i++) {
		const char *name = arena_printf(f->arena, "%c", 'a' + i);

		publish(f, arena_printf(f->arena, "cr.%s.%s", ns, name), ns, name);
	}
}

static bool healthy_gets_its_turn(struct fixture *f)
{
	healthy_done = 0;
	publish(f, "cr.healthy", "shop", "healthy");
	for (int n = 0; n < STEADY_STEPS && healthy_done == 0; n++)
		step(f);
	return healthy_done > 0;
}

/* One busy namespace fills its own lane, and four fill the memory of all lanes. */
static void a_large_document_gets_its_turn_among_busy_objects(void **state UNUSED)
{
	static const char *const busy[][5] = { { "shop" }, { "a", "b", "c", "d" } };

	for (size_t i = 0; i < ARRAY_LEN(busy); i++) {
		struct fixture f;

		start(&f, &repeating);
		memory_put(&f.memory,
			"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'large'},"
			"'binaryData':{'a.gz':''}}");
		for (const char *const *ns = busy[i]; *ns; ns++)
			busy_namespace_start(&f, *ns);
		run_for(&f, PROMPT_MS);
		if (!healthy_gets_its_turn(&f))
			fail_msg("row %zu: the large document was never reconciled", i);
		end(&f);
	}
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

static void read_by_three(struct fixture *f)
{
	f->rt.cache = object_cache_new();
	f->rt.kube.get = slow_get;
	gets_of_the_shared = 0;
	comes(f, "cr.a", "a");
	comes(f, "cr.b", "b");
	comes(f, "cr.c", "c");
	run_all(f);
	object_cache_free(f->rt.cache);
}

static void what_several_need_is_read_once(void **state UNUSED)
{
	struct fixture f;

	start(&f, &readers);
	memory_put(
		&f.memory, "{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'shared'}}");
	read_by_three(&f);
	assert_string_equal(story, "has a has b has c ");
	assert_int_equal(gets_of_the_shared, 1);
	end(&f);
}

static void who_waits_for_a_read_that_fails_reads_for_itself(void **state UNUSED)
{
	struct fixture f;

	start(&f, &readers);
	memory_put(
		&f.memory, "{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'shared'}}");
	f.memory.fail_call = 4; /* after the three roots: the first one's read */
	read_by_three(&f);
	assert_string_equal(story, "has b has c ");
	assert_string_equal(f.settled, "nak cr.a; ack cr.b; ack cr.c; ");
	end(&f);
}

/* The healthy object is slow to read, so that younger reconciles overtake its own. */
static bool slower_get(
	void *self, struct arena *a, struct object *objects, size_t n, struct err *err)
{
	const int turns = str_eq(objects[0].ref.name, "healthy") ? STEADY_STEPS / 4 : BUSY_TURNS;

	for (int i = 0; i < turns; i++)
		fiber_wait();
	return slow_get(self, a, objects, n, err);
}

/* The cache does not keep a large object, so a busy namespace reads it without a pause. */
static void a_reconcile_waits_only_for_the_read_that_it_found(void **state UNUSED)
{
	static const struct service busy_readers = { "busy-readers", "test",
		.needs = need_the_shared, .observe = work_and_repeat, .reconcile = count_healthy };
	struct fixture f;

	start(&f, &busy_readers);
	f.rt.cache = object_cache_new();
	f.rt.kube.get = slower_get;
	memory_put(&f.memory,
		arena_printf(f.arena,
			"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'shared'},"
			"'data':{'a.yaml':'%*s'}}",
			OBJECT_CACHE_BYTES, ""));
	busy_namespace_start(&f, "shop");
	assert_true(healthy_gets_its_turn(&f));
	object_cache_free(f.rt.cache);
	end(&f);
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
	struct fixture f;

	start(&f, &climbers);
	read_by_three(&f);
	assert_string_equal(f.settled, "ack cr.a; ack cr.b; ack cr.c; ");
	end(&f);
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
		cmocka_unit_test(a_slow_reconcile_delays_no_other_object),
		cmocka_unit_test(many_slow_objects_delay_no_other_namespace),
		cmocka_unit_test(objects_that_were_slow_do_not_delay_their_namespace),
		cmocka_unit_test(a_serial_service_waits_only_until_a_reconcile_counts_as_slow),
		cmocka_unit_test(slow_objects_with_large_documents_leave_memory_for_others),
		cmocka_unit_test(a_large_document_that_waits_for_memory_delays_no_other_namespace),
		cmocka_unit_test(documents_that_pass_a_large_one_do_not_starve_it),
		cmocka_unit_test(a_backlog_that_advances_is_left_to_other_replicas),
		cmocka_unit_test(a_large_document_gets_its_turn_among_busy_objects),
		cmocka_unit_test(what_several_need_is_read_once),
		cmocka_unit_test(who_waits_for_a_read_that_fails_reads_for_itself),
		cmocka_unit_test(a_reconcile_waits_only_for_the_read_that_it_found),
		cmocka_unit_test(waiting_for_anothers_read_is_no_round_of_its_own),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
