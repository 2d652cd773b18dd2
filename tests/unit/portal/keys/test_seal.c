/* Sealed texts: read by every replica, for one use, until they expire. */
#include "portal/keys/seal.h"
#include "portal/token/client.h"
#include "tests/unit/portal/token/scene.h"

static char *sealed; /* what was made, and what is opened */

static void seal(struct txn *t)
{
	sealed = seal_text(
		t, SEAL_REST_TOKEN, json_format(t->arena, "{'user':'admin'}"), t->now_s + 60);
	if (sealed)
		t->response.status = 200;
}

static enum seal_use use;
static const struct json *opened;

static void open_it(struct txn *t)
{
	opened = seal_open(t, use, sealed);
	if (!t->incomplete)
		t->response.status = 200;
}

static const struct json *read_as(struct scene *s, struct portal *replica, enum seal_use as)
{
	use = as;
	assert_int_equal(scene_run_on(s, replica, open_it).response.status, 200);
	return opened;
}

static void other_replica_reads_the_text(void **state)
{
	struct scene *s = *state;
	struct portal replica;

	portal_init(&replica, "wso2", "wso2-system", "https://wso2apim:32001");
	assert_int_equal(scene_run(s, seal).response.status, 200);
	assert_int_equal(
		strspn(sealed, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"),
		strlen(sealed));
	assert_string_equal(json_get_str(read_as(s, &replica, SEAL_REST_TOKEN), "user"), "admin");
	portal_fini(&replica);
}

static void text_is_nothing_for_another_use_or_after_its_time(void **state)
{
	struct scene *s = *state;

	(void)scene_run(s, seal);
	assert_null(read_as(s, &s->portal, SEAL_SESSION));
	s->memory.now_ms += 59 * 1000;
	assert_non_null(read_as(s, &s->portal, SEAL_REST_TOKEN));
	s->memory.now_ms += 1000;
	assert_null(read_as(s, &s->portal, SEAL_REST_TOKEN));
}

static void changed_text_is_refused_wherever_it_was_changed(void **state)
{
	struct scene *s = *state;

	(void)scene_run(s, seal);
	for (size_t i = 0; sealed[i]; i++) {
		char c = sealed[i];

		sealed[i] = c == 'A' ? 'B' : 'A';
		assert_null(read_as(s, &s->portal, SEAL_REST_TOKEN));
		sealed[i] = c;
	}
	sealed[strlen(sealed) - 4] = '\0';
	assert_null(read_as(s, &s->portal, SEAL_REST_TOKEN));
	sealed[4] = '\0';
	assert_null(read_as(s, &s->portal, SEAL_REST_TOKEN));
	sealed[0] = '\0';
	assert_null(read_as(s, &s->portal, SEAL_REST_TOKEN));
	sealed = NULL;
	assert_null(read_as(s, &s->portal, SEAL_REST_TOKEN));
}

static void mac_depends_on_purpose_and_text(struct txn *t)
{
	const char *mac = seal_mac(t, "one", "text");

	if (!mac)
		return;
	assert_int_equal(strlen(mac), SEAL_MAC_CHARACTERS);
	assert_string_equal(mac, seal_mac(t, "one", "text"));
	assert_string_not_equal(mac, seal_mac(t, "two", "text"));
	assert_string_not_equal(mac, seal_mac(t, "one", "texts"));
	t->response.status = 200;
}

static void mac_is_the_same_again(void **state)
{
	assert_int_equal(scene_run(*state, mac_depends_on_purpose_and_text).response.status, 200);
}

static struct application app;
static const char *secrets[3];

static void note_secret(struct txn *t)
{
	const char *secret = client_secret(t, &app, KEY_PRODUCTION);

	if (!secret)
		return;
	secrets[app.keys[KEY_PRODUCTION].generation - 1] = secret;
	t->response.status = 200;
}

static bool valid;
static const char *asked;

static void check_secret(struct txn *t)
{
	valid = client_secret_generation(t, &app, KEY_PRODUCTION, asked) > 0;
	if (!t->incomplete)
		t->response.status = 200;
}

static bool is_valid(struct scene *s, const char *secret)
{
	asked = secret;
	assert_int_equal(scene_run(s, check_secret).response.status, 200);
	return valid;
}

static void former_secret_is_valid_for_an_hour(void **state)
{
	struct scene *s = *state;
	struct client_key *k = &app.keys[KEY_PRODUCTION];

	app = (struct application){ .id = "0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa" };
	*k = (struct client_key){ .exists = true };
	while (k->generation < 3) {
		key_replace_secret(k, s->memory.now_ms / 1000);
		(void)scene_run(s, note_secret);
	}
	assert_true(is_valid(s, secrets[2]));
	assert_true(is_valid(s, secrets[1]));
	assert_false(is_valid(s, secrets[0]));
	assert_false(is_valid(s, ""));
	s->memory.now_ms += SECRET_GRACE_S * 1000LL;
	assert_true(is_valid(s, secrets[2]));
	assert_false(is_valid(s, secrets[1]));
	k->exists = false;
	assert_false(is_valid(s, secrets[2]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			other_replica_reads_the_text, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			text_is_nothing_for_another_use_or_after_its_time, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			changed_text_is_refused_wherever_it_was_changed, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(mac_is_the_same_again, scene_begin, scene_end),
		cmocka_unit_test_setup_teardown(
			former_secret_is_valid_for_an_hour, scene_begin, scene_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
