/* The password of the local user: generated, replaced, guessed. */
#include "lib/api/object.h"
#include "lib/base/str.h"
#include "portal/people/people.h"
#include "tests/unit/portal/people/scene.h"

static const char *user;
static const char *password;
static enum people_result answer;
static int64_t wait_s;

static void try(struct txn *t)
{
	struct caller c = { .user = NULL };

	answer = people_password(t, user, password, &c, &wait_s);
	if (t->incomplete)
		return;
	t->response.status = 200;
	if (answer == PEOPLE_OK) {
		assert_string_equal(c.user, user);
		assert_int_equal(c.role, ROLE_ADMIN);
	}
}

static enum people_result ask(struct scene *s, const char *peer, const char *as, const char *with)
{
	s->request.peer = peer;
	user = as;
	password = with;
	assert_int_equal(scene_run(s, try).response.status, 200);
	return answer;
}

static const char *stored(struct scene *s, const char *key)
{
	return data_entry(
		s->a, memory_get(&s->memory, KIND_SECRET, "wso2", "wso2apim-admin"), key, NULL);
}

static void password_is_generated_once(void **state)
{
	struct scene *s = *state;
	const char *first;

	(void)scene_run(s, people_ensure_local_user);
	assert_string_equal(stored(s, "username"), "admin");
	first = stored(s, "password");
	assert_int_equal(strlen(first), 32);
	(void)scene_run(s, people_ensure_local_user);
	assert_string_equal(stored(s, "password"), first);
	assert_int_equal(ask(s, "10.2.0.1", "admin", first), PEOPLE_OK);
	assert_int_equal(ask(s, "10.2.0.1", "Admin", first), PEOPLE_WRONG);
	assert_int_equal(ask(s, "10.2.0.1", "admin", ""), PEOPLE_WRONG);
}

static void secret_of_a_user_without_label_counts_at_once(void **state)
{
	struct scene *s = *state;

	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'username':'cm9vdA==','password':'c2VjcmV0'}}");
	assert_int_equal(ask(s, "10.2.0.2", "root", "secret"), PEOPLE_OK);
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'username':'cm9vdA==','password':'bmV3'}}");
	assert_int_equal(ask(s, "10.2.0.2", "root", "secret"), PEOPLE_WRONG);
	assert_int_equal(ask(s, "10.2.0.2", "root", "new"), PEOPLE_OK);
}

static void empty_password_turns_the_local_user_off(void **state)
{
	struct scene *s = *state;

	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'username':'cm9vdA==','password':''}}");
	assert_int_equal(ask(s, "10.2.0.3", "root", ""), PEOPLE_WRONG);
}

/* As of `echo secret | base64` and of files. */
static void line_break_at_the_end_is_no_part_of_the_password(void **state)
{
	struct scene *s = *state;

	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'username':'cm9vdAo=','password':'c2VjcmV0DQo='}}");
	assert_int_equal(ask(s, "10.2.0.6", "root", "secret"), PEOPLE_OK);
	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'username':'cm9vdAo=','password':'Cg=='}}");
	assert_int_equal(ask(s, "10.2.0.7", "root", ""), PEOPLE_WRONG);
	assert_int_equal(ask(s, "10.2.0.7", "root", "\n"), PEOPLE_WRONG);
}

static void short_password_waits_after_guesses(void **state)
{
	struct scene *s = *state;
	const char *right = "secret";

	memory_put(&s->memory,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2','name':'wso2apim-admin'},"
		"'data':{'username':'YWRtaW4=','password':'c2VjcmV0'}}");
	for (int i = 0; i < 5; i++)
		assert_int_equal(ask(s, "10.2.0.4", "admin", "admin"), PEOPLE_WRONG);
	assert_int_equal(ask(s, "10.2.0.4", "admin", right), PEOPLE_THROTTLED);
	assert_int_equal(wait_s, 1);
	assert_int_equal(ask(s, "10.2.0.5", "admin", right), PEOPLE_OK);
	s->memory.now_ms += 1000;
	assert_int_equal(ask(s, "10.2.0.4", "admin", right), PEOPLE_OK);
}

/* Behind a node port, all clients have the address of the node. */
static void generated_password_never_waits(void **state)
{
	struct scene *s = *state;

	(void)scene_run(s, people_ensure_local_user);
	for (int i = 0; i < 5; i++)
		assert_int_equal(ask(s, "10.2.0.8", "admin", "admin"), PEOPLE_WRONG);
	assert_int_equal(ask(s, "10.2.0.8", "admin", "admin"), PEOPLE_THROTTLED);
	assert_int_equal(ask(s, "10.2.0.8", "admin", stored(s, "password")), PEOPLE_OK);
}

static void flood_of_other_names_does_not_end_a_pause(void **state)
{
	struct scene *s = *state;

	(void)scene_run(s, people_ensure_local_user);
	for (int i = 0; i < 5; i++)
		assert_int_equal(ask(s, "10.2.0.9", "admin", "admin"), PEOPLE_WRONG);
	for (int i = 0; i < 8000; i++)
		(void)ask(s, "10.2.0.9", arena_printf(s->a, "user-%d", i), "guess");
	assert_int_equal(ask(s, "10.2.0.9", "admin", "admin"), PEOPLE_THROTTLED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(password_is_generated_once, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			secret_of_a_user_without_label_counts_at_once, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			empty_password_turns_the_local_user_off, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			line_break_at_the_end_is_no_part_of_the_password, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			short_password_waits_after_guesses, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			generated_password_never_waits, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			flood_of_other_names_does_not_end_a_pause, scene_begin, scene_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
