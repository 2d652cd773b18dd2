#include "bus-access/quota/tenant.h"
#include "lib/base/arena.h"
#include "lib/bus/topology.h"
#include "tests/support/unit.h"

enum {
	MIB = 1024 * 1024,
	BATCH = 16000,
};

/* Whole logs, until a batch is refused. Returns the tenant's MiB, rounded. */
static size_t tenant_fill(struct tenants *ts, const char *ns)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct tenant *t = tenants_find(ts, span_of(ns));

	for (int i = 0;; i++) {
		const char *subject = arena_printf(a, "log-%d", i / BUS_QUOTA_BATCHES);

		if (!tenant_has_room(ts, t, subject, BATCH))
			return (t->stored_bytes + MIB / 2) / MIB;
		tenant_account(ts, t, subject, BATCH);
	}
}

static void tenants_begin(struct tenants *ts)
{
	tenants_init(ts);
	ts->capacity_bytes = (size_t)128 * MIB;
	for (const char *ns = "abcd"; *ns; ns++)
		(void)tenants_ensure(ts, (struct span){ ns, 1 });
}

static void each_namespace_keeps_a_part_whatever_the_others_store(void **state UNUSED)
{
	struct tenants ts;

	tenants_begin(&ts);
	assert_float_equal(tenants_used_ratio(&ts), 0, 0.01);
	assert_int_equal(tenant_fill(&ts, "a"), 64);
	assert_float_equal(tenants_used_ratio(&ts), 1, 0.01);
	assert_int_equal(tenant_fill(&ts, "b"), 32);
	assert_int_equal(tenant_fill(&ts, "c"), 8);
	assert_int_equal(tenant_fill(&ts, "d"), 8);
	assert_float_equal(tenants_used_ratio(&ts), 112.0 / 96, 0.01);
	tenants_release(&ts);
	assert_int_equal(ts.stored_bytes, 0);
}

static void a_full_namespace_can_replace_its_batches(void **state UNUSED)
{
	struct tenants ts;
	struct tenant *t;
	size_t before;

	tenants_begin(&ts);
	(void)tenant_fill(&ts, "a");
	t = tenants_find(&ts, span_of("a"));
	before = ts.stored_bytes;
	assert_true(tenant_has_room(&ts, t, "log-0", BATCH));
	tenant_account(&ts, t, "log-0", BATCH - 100);
	assert_int_equal(ts.stored_bytes, before - 100);
	tenants_release(&ts);
}

static void a_full_store_evicts_the_api_that_was_deleted_first(void **state UNUSED)
{
	struct tenant *a, *b, *owner = NULL;
	struct tenants ts;

	tenants_begin(&ts);
	(void)tenant_fill(&ts, "a");
	(void)tenant_fill(&ts, "b");
	a = tenants_find(&ts, span_of("a"));
	b = tenants_find(&ts, span_of("b"));
	assert_null(tenants_find_evictable(&ts, b, "new", BATCH, &owner));
	b->logs->deleted_s = 2;
	assert_null(tenants_find_evictable(&ts, a, "new", BATCH, &owner));
	a->logs->next->deleted_s = 1;
	assert_ptr_equal(tenants_find_evictable(&ts, b, "new", BATCH, &owner), a->logs->next);
	assert_false(tenant_has_room(&ts, b, "new", BATCH));
	tenant_forget_log(&ts, owner, a->logs->next);
	assert_true(tenant_has_room(&ts, b, "new", BATCH));
	tenants_release(&ts);
}

static bool request_is_queued(struct tenants *ts, const char *ns)
{
	struct bus_request *r = calloc(1, sizeof(*r));

	if (!r)
		abort();
	r->bytes = BATCH;
	if (tenant_enqueue(ts, tenants_find(ts, span_of(ns)), r))
		return true;
	free(r);
	return false;
}

static void a_flood_delays_another_namespace_by_one_request(void **state UNUSED)
{
	struct tenant *t = NULL;
	struct tenants ts;
	size_t queued = 0;

	tenants_begin(&ts);
	for (int i = 0; i < 1000; i++)
		queued += request_is_queued(&ts, "a");
	assert_in_range(queued, 128, 140);
	assert_true(request_is_queued(&ts, "c"));
	for (const char *turn = "acaa"; *turn; turn++) {
		free(tenants_dequeue(&ts, &t));
		assert_int_equal(t->ns[0], *turn);
	}
	tenants_release(&ts);
	assert_int_equal(ts.queued_bytes, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_namespace_keeps_a_part_whatever_the_others_store),
		cmocka_unit_test(a_full_namespace_can_replace_its_batches),
		cmocka_unit_test(a_flood_delays_another_namespace_by_one_request),
		cmocka_unit_test(a_full_store_evicts_the_api_that_was_deleted_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
