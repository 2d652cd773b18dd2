/* The Secret of the installation: made once, rotated in time, the same for all replicas. */
#include "lib/base/str.h"
#include "tests/unit/portal/token/scene.h"

static char *kids[KEYRING_ROLES];

static void note_kids(struct txn *t)
{
	const struct keyring *k = keyring_get(t);

	if (!k)
		return;
	for (int i = 0; i < KEYRING_ROLES; i++)
		kids[i] = arena_dup(t->arena, k->keys[i].kid);
	t->response.status = 200;
}

static const struct json *secret(struct scene *s)
{
	return memory_get(&s->memory, KIND_SECRET, "wso2", "wso2apim-keys");
}

static void first_use_makes_the_secret_with_its_label(void **state)
{
	struct scene *s = *state;

	assert_int_equal(scene_run(s, note_kids).response.status, 200);
	assert_string_equal(meta_label(secret(s), "app.kubernetes.io/part-of"), "apim.wso2.com");
	assert_string_not_equal(kids[KEYRING_CURRENT], kids[KEYRING_NEXT]);
	assert_null(kids[KEYRING_PREVIOUS]);
}

static struct scene *raced;
static struct portal *other;

/* Another replica makes the Secret between our look and our write. */
static void note_kids_late(struct txn *t)
{
	struct scene *s = raced;

	note_kids(t);
	if (t->incomplete || !s)
		return;
	raced = NULL;
	assert_int_equal(scene_run_on(s, other, keyring_maintain).response.status, 204);
}

static void replica_that_loses_the_race_has_the_keys_of_the_winner(void **state)
{
	struct scene *s = *state;
	struct portal replica;
	char *ours;

	portal_init(&replica, "wso2", "wso2-system", "https://wso2apim:32001");
	other = &replica;
	raced = s;
	assert_int_equal(scene_run(s, note_kids_late).response.status, 200);
	ours = kids[KEYRING_CURRENT];
	assert_int_equal(scene_run_on(s, &replica, note_kids).response.status, 200);
	assert_string_equal(ours, kids[KEYRING_CURRENT]);
	portal_fini(&replica);
}

static void known_keys_cost_no_request_to_the_api_server(void **state)
{
	struct scene *s = *state;
	unsigned int calls;

	(void)scene_run(s, note_kids);
	calls = s->memory.calls;
	assert_int_equal(scene_run(s, note_kids).response.status, 200);
	assert_int_equal(s->memory.calls, calls);
}

static void key_signs_only_after_it_was_published_for_a_rotation(void **state)
{
	struct scene *s = *state;
	char *current;
	char *next;
	char *api_keys;

	(void)scene_run(s, note_kids);
	current = kids[KEYRING_CURRENT];
	next = kids[KEYRING_NEXT];
	api_keys = kids[KEYRING_API_KEYS];
	s->memory.now_ms += (KEYRING_ROTATION_S - 1) * 1000LL;
	(void)scene_run(s, keyring_maintain);
	(void)scene_run(s, note_kids);
	assert_string_equal(kids[KEYRING_CURRENT], current);

	s->memory.now_ms += 1000;
	assert_int_equal(scene_run(s, keyring_maintain).response.status, 204);
	(void)scene_run(s, note_kids);
	assert_string_equal(kids[KEYRING_PREVIOUS], current);
	assert_string_equal(kids[KEYRING_CURRENT], next);
	assert_string_not_equal(kids[KEYRING_NEXT], next);
	assert_string_equal(kids[KEYRING_API_KEYS], api_keys);
}

static void damaged_secret_is_named(void **state)
{
	struct scene *s = *state;
	struct txn t;

	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-keys'},"
		"'data':{'master':'AAAA'}}");
	t = scene_run(s, note_kids);
	assert_int_equal(t.response.status, 500);
	assert_non_null(strstr(t.response.body, "Secret wso2/wso2apim-keys is damaged"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			first_use_makes_the_secret_with_its_label, scene_begin_empty, scene_end),
		cmocka_unit_test_setup_teardown(
			replica_that_loses_the_race_has_the_keys_of_the_winner, scene_begin_empty,
			scene_end),
		cmocka_unit_test_setup_teardown(
			known_keys_cost_no_request_to_the_api_server, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			key_signs_only_after_it_was_published_for_a_rotation, scene_begin,
			scene_end),
		cmocka_unit_test_setup_teardown(
			damaged_secret_is_named, scene_begin_empty, scene_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
