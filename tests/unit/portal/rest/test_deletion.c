/* Applications that are deleted behind the portal's back. */
#include "portal/core/owner.h"
#include "portal/rest/application/deletion.h"
#include "tests/unit/portal/rest/customers.h"

static const char *application_with_key(struct scene *s)
{
	const char *id;

	as("ann", ROLE_SUBSCRIBER);
	id = application_add(s);
	assert_int_equal(subscribe(s, id, put_running(s, id, "v1", ""), "Gold").status, 201);
	assert_int_equal(ask(s, "POST",
				 arena_printf(s->a,
					 STORE "/applications/%s/api-keys/PRODUCTION/generate", id),
				 "{}")
				 .status,
		200);
	return id;
}

/* Runs the task until it has nothing to do, and returns how many deletions it has announced. */
static int task_finish(struct scene *s, struct portal *replica)
{
	int n_events = 0;

	for (int run = 0; run < 10; run++) {
		struct txn t = { .arena = s->a,
			.portal = replica,
			.clock = &s->clock,
			.now_s = s->memory.now_ms / 1000 };

		txn_run(&t, deletions_finish, &s->kube);
		s->events = t.events;
		n_events += has_event(s, "application.deleted");
		if (t.response.status == 204)
			return n_events;
	}
	fail_msg("the task never finishes");
	return 0;
}

static const char *revoked_ids(struct scene *s, const char *id)
{
	return json_str(json_path(memory_get(&s->memory, KIND_CONFIG_MAP, "wso2",
					  arena_printf(s->a, PORTAL_REVOKED_PREFIX "%s", id)),
		"data", "revoked", NULL));
}

static void a_deletion_that_only_a_new_list_reveals_is_recorded_by_one_replica(void **state)
{
	struct scene *s = *state;
	const char *id = application_with_key(s);
	const struct ref ref = { KIND_PORTAL_APPLICATION, "wso2", id };
	struct portal other;

	portal_init(&other, "wso2", "wso2-system", "https://wso2apim:32001");
	portal_cache_object(&other, ref, memory_get(&s->memory, ref.kind, ref.ns, id));
	memory_delete(&s->memory, ref.kind, ref.ns, id);
	indexer_list_begins(s->portal.applications);
	indexer_list_ends(s->portal.applications);
	portal_cache_object(&other, ref, NULL);
	assert_int_equal(task_finish(s, &s->portal), 1);
	assert_int_equal(task_finish(s, &other), 0);
	assert_false(str_empty(revoked_ids(s, id)));
	assert_string_equal(owner_remembered(s->a, &s->portal, id), "ann");
	portal_fini(&other);
}

static void an_application_that_exists_again_keeps_its_keys(void **state)
{
	struct scene *s = *state;
	const char *id = application_with_key(s);

	portal_cache_object(&s->portal, (struct ref){ KIND_PORTAL_APPLICATION, "wso2", id }, NULL);
	assert_int_equal(task_finish(s, &s->portal), 0);
	assert_null(revoked_ids(s, id));
}

static void a_deletion_by_a_request_is_not_recorded_twice(void **state)
{
	struct scene *s = *state;
	const char *id = application_with_key(s);

	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, STORE "/applications/%s", id), NULL).status,
		200);
	assert_true(has_event(s, "application.deleted"));
	assert_int_equal(task_finish(s, &s->portal), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(a_deletion_that_only_a_new_list_reveals_is_recorded_by_one_replica),
		SCENE_TEST(an_application_that_exists_again_keeps_its_keys),
		SCENE_TEST(a_deletion_by_a_request_is_not_recorded_twice),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
