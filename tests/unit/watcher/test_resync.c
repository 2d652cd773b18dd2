#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"
#include "watcher/loop.h"

enum {
	RESYNC_S = 600,
	RESYNCS = 6,
};

struct scene {
	int64_t now_us;
	int relists;
};

static int64_t scene_us(void *self)
{
	return ((struct scene *)self)->now_us;
}

static int64_t scene_ms(void *self)
{
	return scene_us(self) / 1000;
}

static uint64_t no_jitter(void *self UNUSED)
{
	return 0;
}

static bool has_no_bus(void *self UNUSED)
{
	return false;
}

static bool no_events(void *self UNUSED, int timeout_ms UNUSED, struct err *err UNUSED)
{
	return true;
}

static void relist_count(void *self)
{
	((struct scene *)self)->relists++;
}

static void objects_add(struct arena *a, struct loop *w, int n)
{
	struct json *object = json_object(a);
	struct json *meta = json_sub(a, object, "metadata");

	json_set_str(a, meta, "namespace", "shop");
	json_set_str(a, meta, "resourceVersion", "1");
	for (int i = 0; i < n; i++) {
		json_set_str(a, meta, "name", arena_printf(a, "c%d", i));
		index_upsert(w->index, KIND_CONFIG_MAP, object, "1");
	}
}

static int relists_with(int objects)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct scene s = { 0 };
	struct memory cluster;
	struct loop w = { .clock = { &s, scene_ms, scene_us, no_jitter },
		.ops = { &s, .connected = has_no_bus, .run_watches = no_events, relist_count },
		.ns = "wso2-system",
		.identity = "pod-a",
		.relist_s = RESYNC_S };

	memory_init(&cluster, a);
	w.kube = memory_kube(&cluster);
	loop_init(&w);
	objects_add(a, &w, objects);
	for (int i = 0; i < RESYNCS; i++) {
		s.now_us += RESYNC_S * 1000000LL;
		loop_once(&w);
	}
	assert_int_equal(w.metrics.comparisons, RESYNCS - s.relists);
	loop_fini(&w);
	return s.relists;
}

static void a_small_cluster_is_listed_at_every_resync(void **state UNUSED)
{
	assert_int_equal(relists_with(10000), RESYNCS);
}

static void a_large_cluster_is_listed_less_often_and_compared_in_between(void **state UNUSED)
{
	assert_int_equal(relists_with(25000), RESYNCS / 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_small_cluster_is_listed_at_every_resync),
		cmocka_unit_test(a_large_cluster_is_listed_less_often_and_compared_in_between),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
