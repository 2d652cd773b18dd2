/* Revoking an API key by presenting it. */
#include "tests/unit/portal/rest/clients.h"

static struct answer present(struct scene *s, const char *key)
{
	as("pat", ROLE_PUBLISHER);
	return ask(s, "POST", "/api/portal/v1/keys/revoke",
		arena_printf(s->a, "{'apikey':'%s'}", key));
}

static void publisher_revokes_exactly_the_key_that_is_presented_whole(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	const char *other = api_key_new(s, ann);
	const char *key = api_key_new(s, ann);
	const char *token = token_new(s, ann);
	const char *const wrong[] = { "", jti_of(s, key), arena_dupn(s->a, key, strlen(key) - 4),
		token, ann.secret };

	for (size_t i = 0; i < ARRAY_LEN(wrong); i++)
		assert_int_equal(present(s, wrong[i]).status, 400);
	assert_false(is_revoked(s, key));
	for (int again = 0; again < 2; again++) {
		assert_string_equal(text_of(present(s, key).json, "id"), jti_of(s, key));
		assert_true(has_event(s, "apikey.revoked"));
		assert_true(is_revoked(s, key));
	}
	assert_false(is_revoked(s, other));
	assert_false(is_revoked(s, token));
}

static void key_of_a_lost_application_can_be_revoked(void **state)
{
	struct scene *s = *state;
	const struct client ann = client_new(s, "ann", "shop");
	const struct ref ref = { KIND_PORTAL_APPLICATION, "wso2", ann.application };
	const char *key = api_key_new(s, ann);
	struct err err;

	assert_true(s->kube.remove(s->kube.self, s->a, ref,
		meta_uid(memory_get(&s->memory, ref.kind, ref.ns, ref.name)), &err));
	assert_int_equal(present(s, key).status, 200);
	assert_true(is_revoked(s, key));
}

static void client_revokes_only_its_own_keys_at_the_oauth_endpoint(void **state)
{
	struct scene *s = *state;
	const struct client eve = client_new(s, "eve", "shop");
	const struct client ann = client_new(s, "ann", "shop");
	const char *key = api_key_new(s, ann);

	assert_int_equal(oauth_post(s, eve, "/oauth2/revoke", "token", key).status, 400);
	assert_false(is_revoked(s, key));
	token_revoke(s, ann, key);
	assert_true(is_revoked(s, key));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(publisher_revokes_exactly_the_key_that_is_presented_whole),
		SCENE_TEST(key_of_a_lost_application_can_be_revoked),
		SCENE_TEST(client_revokes_only_its_own_keys_at_the_oauth_endpoint),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
