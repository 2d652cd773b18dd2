/* A replica pauses between its plan and its writes, while another one reconciles newer inputs. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "lib/msg/msg.h"
#include "lib/svc/service.h"
#include "tests/support/copier.h"
#include "tests/support/unit.h"

static struct copier f;
static void (*meanwhile)(void);

static void original_set(const char *value)
{
	memory_put(&f.memory,
		arena_printf(f.arena,
			"{'kind':'ConfigMap','metadata':{'namespace':'shop','name':'original'},'data':{'k':'%s'}}",
			value));
}

static const char *copy_get(void)
{
	return json_str(json_path(
		memory_get(&f.memory, KIND_CONFIG_MAP, "shop", "copy"), "data", "k", NULL));
}

static bool reconcile_and_pause(const struct world *w, struct plan *p, struct err *err)
{
	const bool ok = copier.reconcile(w, p, err);

	meanwhile();
	return ok;
}

static struct outcome paused_look(unsigned int attempt, void (*other_replica)(void))
{
	const struct msg msg = { .ref = { KIND_SECURITY, "shop", "s" }, .cause = "test" };
	struct service pausing = copier;
	struct runtime rt = f.rt;

	pausing.reconcile = reconcile_and_pause;
	rt.service = &pausing;
	meanwhile = other_replica;
	return runtime_reconcile(&rt, f.arena, &msg, attempt);
}

static void newer_input_is_copied(void)
{
	original_set("new");
	assert_false(copier_look(&f, "original").again);
}

static void newer_input_is_copied_without_a_status(void)
{
	struct json *root = json_dup(f.arena, copier_root(&f));
	struct slot *slot = store_slot(&f.memory.store, ref_of(root));

	newer_input_is_copied();
	slot->json = root;
}

static void assert_newer_copy_stays(bool is_first_write, void (*other_replica)(void))
{
	for (unsigned int attempt = 1; attempt <= 5; attempt += 4) {
		AUTO(arena_auto) struct arena *a = arena_new();

		copier_start(&f, a);
		if (!is_first_write) {
			original_set("first");
			copier_look(&f, NULL);
		}
		original_set("old");
		assert_true(paused_look(attempt, other_replica).again);
		assert_string_equal(copy_get(), "new");
	}
}

static void a_child_that_was_updated_meanwhile_is_kept(void **state UNUSED)
{
	assert_newer_copy_stays(false, newer_input_is_copied);
	assert_newer_copy_stays(false, newer_input_is_copied_without_a_status);
}

static void a_child_that_was_created_meanwhile_is_kept(void **state UNUSED)
{
	assert_newer_copy_stays(true, newer_input_is_copied);
	assert_newer_copy_stays(true, newer_input_is_copied_without_a_status);
}

static void a_recorded_child_is_written_without_reading_the_inputs_again(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	copier_start(&f, a);
	original_set("first");
	copier_look(&f, NULL);
	original_set("second");
	f.memory.reads = 0;
	copier_look(&f, "original");
	assert_string_equal(copy_get(), "second");
	assert_int_equal(f.memory.reads, 3); /* the root, the input and the child */
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_child_that_was_updated_meanwhile_is_kept),
		cmocka_unit_test(a_child_that_was_created_meanwhile_is_kept),
		cmocka_unit_test(a_recorded_child_is_written_without_reading_the_inputs_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
