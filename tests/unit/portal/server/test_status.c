/* What the portal reports about publishers' changes, and the blocks that depend on an API's status.
 */
#include "lib/api/portal.h"
#include "portal/server/status.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/identity.h"

static const char *reported(struct scene *s, const char *key)
{
	struct txn t = { .arena = s->a, .portal = &s->portal, .clock = &s->clock };

	txn_run(&t, statuses_publish, &s->kube);
	assert_int_equal(t.response.status, 204);
	return text_of(json_get(memory_get(&s->memory, KIND_CONFIG_MAP, "wso2",
					portal_status_name(s->a, "prod", "pay")),
			       "data"),
		key);
}

static void as_team(struct scene *s)
{
	as("sam", ROLE_SUBSCRIBER);
	vec_add(s->a, &scene_caller.namespaces, arena_dup(s->a, "prod"));
}

static int team_block(struct scene *s, struct subscriber who, const char *state)
{
	as_team(s);
	return ask(s, "POST",
		arena_printf(s->a,
			"/api/am/publisher/v1/subscriptions/block-subscription?subscriptionId=%s&blockState=%s",
			who.subscription, state),
		NULL)
		.status;
}

static bool is_blocked(struct scene *s, const char *id)
{
	const char *text = ask(s, "GET", LIVE_PATH, NULL).text;
	const struct revoked *list = revoked_read_live(s->a, text, strlen(text), "prod/pay");

	return revoked_subscription_block(list, s->a, id,
		       revoked_document(list, "/pay").key.text) == LIVE_BLOCKS_CLIENT;
}

static void override_is_reported_with_its_user_until_it_ends(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");

	as_team(s);
	for (int i = 0; i < 2; i++) {
		lifecycle(s, id, "Block");
		assert_non_null(
			strstr(reported(s, "overrides"), "\"overriddenBy\":{\"state\":\"sam\"}"));
		lifecycle(s, id, "Re-Publish");
		assert_string_equal(reported(s, "overrides"), "");
	}
	site(s, "PATCH", id, "/settings", HR_ONLY);
	assert_non_null(strstr(reported(s, "overrides"), "\"roles\":[\"hr\"]"));
}

static void an_import_that_offers_the_api_is_reported(void **state)
{
	struct scene *s = *state;

	deploy(s, "prod", "v1", ",'unoffered':true");
	assert_string_equal(reported(s, "overrides"), "");
	import(s, "v1", "");
	assert_non_null(strstr(reported(s, "overrides"), "\"approval\":false"));
}

static void block_by_a_team_needs_a_current_image_and_revokes_nothing(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", deploy(s, "prod", "v1", ""));
	const struct json *key = key_new(s, ann);
	const char *production = text_of(key, "jti");
	const char *sandbox = arena_printf(s->a, "S%s", production + 1);

	assert_int_equal(team_block(s, ann, "PROD_ONLY_BLOCKED"), 200);
	assert_true(is_blocked(s, production));
	assert_false(is_blocked(s, sandbox));
	assert_int_equal(team_block(s, ann, "BLOCKED"), 200);
	assert_true(is_blocked(s, sandbox));
	assert_false(is_revoked(s, key));

	as("pat", ROLE_PUBLISHER);
	subscription_act(s, "block", ann);
	assert_true(is_revoked(s, key));
}

static void log_and_export_name_the_api_after_it_has_left(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");

	deploy(s, "prod", "v1", "");
	site(s, "DELETE", id, "/join", NULL);
	assert_true(has_event(s, "import.separated"));
	assert_string_equal(((struct txn_event *)s->events.at[0])->api, "prod/pay");
	subscriber_new(s, "ann", id_at(s, "prod", "/pay"));
	document_delete(s, "prod", "pay");
	assert_non_null(strstr(
		ask(s, "GET", "/api/portal/v1/subscriptions.csv", NULL).text, "\"prod\",\"pay\""));
}

static void only_blocked_and_retired_documents_are_listed_for_new_pods(void **state)
{
	static const char *const states[] = { "BLOCKED", "RETIRED", "DEPRECATED", "PUBLISHED" };
	struct scene *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(states); i++) {
		struct txn t = { .arena = s->a, .portal = &s->portal, .clock = &s->clock };

		deploy(s, "prod", "v1", arena_printf(s->a, ",'state':'%s'", states[i]));
		txn_run(&t, statuses_publish, &s->kube);
		const struct json *stored = memory_get(&s->memory, KIND_CONFIG_MAP, "wso2",
			portal_status_name(s->a, "prod", "pay"));
		const char *lines = json_get_str(json_get(stored, "data"), PORTAL_BLOCKS_FILE);
		const struct revoked *list =
			lines ? revoked_read_live(s->a, lines, strlen(lines), "prod/pay") : NULL;

		assert_int_equal(revoked_document(list, "/pay").is_blocked, i < 2);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(override_is_reported_with_its_user_until_it_ends),
		SCENE_TEST(an_import_that_offers_the_api_is_reported),
		SCENE_TEST(block_by_a_team_needs_a_current_image_and_revokes_nothing),
		SCENE_TEST(log_and_export_name_the_api_after_it_has_left),
		SCENE_TEST(only_blocked_and_retired_documents_are_listed_for_new_pods),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
