/* Clients whose application is gone without a record of its deletion. */
#include "portal/token/revocation/live.h"
#include "portal/token/revocation/orphans.h"
#include "tests/unit/portal/rest/clients.h"

static struct vec reported;

static void handle(struct txn *t)
{
	orphans_suspend(t, &reported);
}

static void suspend(struct scene *s, struct portal *replica, struct vec ids)
{
	struct txn t = { .arena = s->a, .portal = replica, .clock = &s->clock };

	reported = ids;
	txn_run(&t, handle, &s->kube);
	assert_int_equal(t.response.status, 204);
}

static struct vec one(struct scene *s, const char *id)
{
	struct vec ids = { 0 };

	vec_add(s->a, &ids, arena_dup(s->a, id));
	return ids;
}

static struct vec invented(struct scene *s, int first, int n)
{
	struct vec ids = { 0 };

	for (int i = first; i < first + n; i++)
		vec_add(s->a, &ids, arena_printf(s->a, "%08d-51c1-4d1c-9f0f-8a4d3c9be1aa", i));
	return ids;
}

static bool is_refused(struct scene *s, const char *application, enum key_type type)
{
	return live_text_refuses(s->a, ask(s, "GET", LIVE_PATH, NULL).text,
		arena_printf(s->a, "%s-1k.random", client_id(s->a, application, type)));
}

static size_t n_suspended(struct scene *s)
{
	const char *text = ask(s, "GET", LIVE_PATH, NULL).text;
	size_t n = 0;

	for (; (text = strstr(text, " suspended\n")); text++)
		n++;
	return n;
}

static void an_orphan_is_suspended_until_its_application_appears(void **state)
{
	struct scene *s = *state;
	const char *id = client_new(s, "ann", "till").application;
	const char *other = client_new(s, "ann", "scanner").application;
	const struct ref ref = { KIND_PORTAL_APPLICATION, "wso2", id };
	const struct json *saved = json_dup(s->a, memory_get(&s->memory, ref.kind, ref.ns, id));

	memory_delete(&s->memory, ref.kind, ref.ns, id);
	portal_cache_object(&s->portal, ref, NULL);
	assert_false(is_refused(s, id, KEY_PRODUCTION));
	suspend(s, &s->portal, one(s, id));
	suspend(s, &s->portal, invented(s, 0, 1));
	assert_true(is_refused(s, id, KEY_PRODUCTION));
	assert_true(is_refused(s, id, KEY_SANDBOX));
	assert_false(is_refused(s, other, KEY_PRODUCTION));
	portal_cache_object(&s->portal, ref, saved);
	assert_false(is_refused(s, id, KEY_PRODUCTION));
}

static void an_application_that_a_replica_has_not_seen_is_no_orphan(void **state)
{
	struct scene *s = *state;
	const char *id = client_new(s, "ann", "till").application;
	struct portal late;

	portal_init(&late, "wso2", "wso2-system", "https://wso2apim:32001");
	suspend(s, &late, one(s, id));
	assert_null(memory_get(&s->memory, KIND_CONFIG_MAP, "wso2", ORPHANS_CONFIG_MAP));
	assert_non_null(indexer_get(late.applications, s->a, "wso2", id));
	portal_fini(&late);
}

static void false_usage_suspends_at_most_1000_and_frees_nobody(void **state)
{
	struct scene *s = *state;

	suspend(s, &s->portal, invented(s, 0, 1));
	suspend(s, &s->portal, invented(s, 1, 1500));
	suspend(s, &s->portal, invented(s, 2000, 10));
	assert_int_equal(n_suspended(s), 1000);
	assert_true(is_refused(s, invented(s, 0, 1).at[0], KEY_PRODUCTION));
}

static void a_full_live_list_takes_no_orphan(void **state)
{
	struct scene *s = *state;
	const struct client eve = client_new(s, "eve", "loop");

	/* The list names each valid key below this revoked one. */
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2',"
		       "'name':'" PORTAL_REVOKED_PREFIX
		       "%s'},'data':{'revoked':'%s-%dk.* 1 0\\n'}}",
		       eve.application, eve.id, LIVE_FULL_BYTES / (2 + LIVE_HASH_DIGITS)));
	task_run(s, live_measure);
	suspend(s, &s->portal, invented(s, 0, 1));
	assert_null(memory_get(&s->memory, KIND_CONFIG_MAP, "wso2", ORPHANS_CONFIG_MAP));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(an_orphan_is_suspended_until_its_application_appears),
		SCENE_TEST(an_application_that_a_replica_has_not_seen_is_no_orphan),
		SCENE_TEST(false_usage_suspends_at_most_1000_and_frees_nobody),
		SCENE_TEST(a_full_live_list_takes_no_orphan),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
