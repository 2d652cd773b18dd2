/* API keys that outlast a subscription: time, room and old data. tests/access has the rules. */
#include "portal/identity/task.h"
#include "portal/keys/marks.h"
#include "portal/token/revocation/live.h"
#include "portal/token/spared.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/clients.h"

#define SUBSCRIPTIONS "/api/am/store/v1/subscriptions"

/* An application that subscribes to the APIs shop/a0 and shop/a1. */
struct mover {
	struct client client;
	const char *old_api;
	const char *old_subscription;
};

static const char *subscribe(struct scene *s, struct client c, const char *api)
{
	const struct answer a = ask(s, "POST", SUBSCRIPTIONS,
		arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", c.application, api));

	assert_int_equal(a.status, 201);
	return text_of(a.json, "subscriptionId");
}

static void unsubscribe(struct scene *s, const char *id)
{
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, SUBSCRIPTIONS "/%s", id), NULL).status, 200);
}

static struct mover mover_new(struct scene *s)
{
	struct mover m = { .client = client_new(s, "ann", "till") };

	m.old_api = put_running(s, "Shop", "v1", "");
	m.old_subscription = subscribe(s, m.client, m.old_api);
	(void)subscribe(s, m.client, put_running(s, "Shop", "v2", ""));
	return m;
}

static void task_finish(struct scene *s, txn_fn *task)
{
	for (int run = 0; run < 10; run++) {
		struct txn t = { .arena = s->a,
			.portal = &s->portal,
			.clock = &s->clock,
			.now_s = s->memory.now_ms / 1000 };

		txn_run(&t, task, &s->kube);
		if (t.response.status == 204)
			return;
	}
	fail_msg("the task never finishes");
}

static size_t block_count(struct scene *s)
{
	size_t n = 0;

	for (const char *at = ask(s, "GET", LIVE_PATH, NULL).text; (at = strstr(at, "block:"));
		at++)
		n++;
	return n;
}

static struct application stored_application(struct scene *s, struct client c)
{
	struct application app;

	application_decode(
		s->a, memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", c.application), &app);
	return app;
}

/* ---- tests ---- */

static void one_line_serves_all_keys_and_repeats_and_ends_with_the_last_key(void **state)
{
	struct scene *s = *state;
	const struct mover m = mover_new(s);
	const char *endless = api_key_new(s, m.client);
	struct application app;

	assert_int_equal(
		api_key_post(s, m.client, "generate", "{'validityPeriod':60}").status, 200);
	unsubscribe(s, m.old_subscription);
	for (int i = 0; i < 10; i++) {
		const char *again = subscribe(s, m.client, m.old_api);

		assert_int_equal(block_count(s), 0);
		unsubscribe(s, again);
		assert_int_equal(block_count(s), 1);
	}
	app = stored_application(s, m.client);
	assert_int_equal(app.long_keys.n, 2);
	vec_foreach (const struct long_key *, k, &app.long_keys)
		assert_int_equal(json_len(k->subscriptions), 2);
	api_key_revoke(s, m.client, endless);
	s->memory.now_ms += MARKS_SKEW_S * 1000;
	assert_int_equal(block_count(s), 1);
	s->memory.now_ms += 60 * 1000;
	assert_int_equal(block_count(s), 0);
}

static void key_of_an_earlier_release_is_spared(void **state)
{
	struct scene *s = *state;
	const struct mover m = mover_new(s);
	const char *key = api_key_new(s, m.client);
	struct application app = stored_application(s, m.client);

	vec_foreach (struct long_key *, k, &app.long_keys)
		k->subscriptions = NULL;
	put(s, json_text(s->a, application_json(s->a, &app, "wso2")));
	unsubscribe(s, m.old_subscription);
	assert_false(is_revoked(s, key));
	assert_int_equal(block_count(s), 1);
	unsubscribe(s, ((const struct subscription *)app.subscriptions.at[1])->id);
	assert_true(is_revoked(s, key));
}

static void key_outlasts_the_old_api_by_years(void **state)
{
	struct scene *s = *state;
	const struct mover m = mover_new(s);
	const char *key = api_key_new(s, m.client);
	const struct ref old = { KIND_PORTAL_API, "shop", "a0" };

	task_finish(s, identity_maintain);
	memory_delete(&s->memory, old.kind, old.ns, old.name);
	portal_cache_object(&s->portal, old, NULL);
	unsubscribe(s, m.old_subscription);
	for (int year = 0; year < 3; year++) {
		task_finish(s, identity_maintain);
		task_finish(s, spared_keys_maintain);
		s->memory.now_ms += INT64_C(365) * 24 * 3600 * 1000;
	}
	assert_false(is_revoked(s, key));
	assert_int_equal(block_count(s), 1);
}

static void full_list_revokes_the_key_instead_of_growing(void **state)
{
	struct scene *s = *state;
	const struct client eve = client_new(s, "eve", "loop");
	const struct mover m = mover_new(s);
	const char *key = api_key_new(s, m.client);

	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2',"
		       "'name':'" PORTAL_REVOKED_PREFIX
		       "%s'},'data':{'revoked':'%s-%dk.* 1 0\\n'}}",
		       eve.application, eve.id, LIVE_FULL_BYTES / (2 + LIVE_HASH_DIGITS)));
	task_run(s, live_measure);
	unsubscribe(s, m.old_subscription);
	assert_true(is_revoked(s, key));
	assert_int_equal(block_count(s), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(one_line_serves_all_keys_and_repeats_and_ends_with_the_last_key),
		SCENE_TEST(key_of_an_earlier_release_is_spared),
		SCENE_TEST(key_outlasts_the_old_api_by_years),
		SCENE_TEST(full_list_revokes_the_key_instead_of_growing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
