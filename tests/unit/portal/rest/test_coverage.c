/* Which APIs a token covers when not all subscriptions fit. */
#include "tests/unit/portal/rest/clients.h"

static const char *subscribe(struct scene *s, struct client c, int number, const char *settings)
{
	const char *api = put_running(s, arena_printf(s->a, "Orders %02d", number), "v1", settings);
	const struct answer a = ask(s, "POST", "/api/am/store/v1/subscriptions",
		arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", c.application, api));

	assert_int_equal(a.status, 201);
	return text_of(a.json, "subscriptionId");
}

/* Returns a set of the numbers of the APIs in a new token. */
static uint64_t covered(struct scene *s, struct client c)
{
	uint64_t set = 0;

	json_foreach (api, json_get(payload_of(s, token_new(s, c)), "subscribedAPIs"))
		set |= UINT64_C(1) << strtol(text_of(api, "name") + strlen("Orders "), NULL, 10);
	return set;
}

/* Stores the application as earlier releases did. */
static void ranks_remove(struct scene *s, struct client c)
{
	struct application app;

	application_decode(
		s->a, memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", c.application), &app);
	vec_foreach (struct subscription *, sub, &app.subscriptions)
		sub->rank = 0;
	put(s, json_text(s->a, application_json(s->a, &app, "wso2")));
}

static void new_or_approved_subscription_displaces_no_other(void **state)
{
	struct scene *s = *state;
	const struct client c = client_new(s, "ann", "central");
	const char *waiting = subscribe(s, c, 0, ",'approval':true");
	uint64_t before = 0;

	for (int i = 1; i < 50; i++) {
		(void)subscribe(s, c, i, "");
		if (i == 10)
			ranks_remove(s, c);
		assert_int_equal(covered(s, c) & before, before);
		before = covered(s, c);
	}
	assert_in_range(before, UINT64_C(1) << 20, UINT64_C(1) << 48);
	as("pat", ROLE_PUBLISHER);
	assert_int_equal(
		ask(s, "POST",
			arena_printf(s->a,
				"/api/am/publisher/v1/subscriptions/unblock-subscription?subscriptionId=%s",
				waiting),
			NULL)
			.status,
		200);
	assert_int_equal(covered(s, c), before);
}

static void full_token_keeps_what_it_covered_before_the_upgrade(void **state)
{
	struct scene *s = *state;
	const struct client c = client_new(s, "ann", "central");
	uint64_t before;

	for (int i = 0; i < 50; i++)
		(void)subscribe(s, c, i, "");
	ranks_remove(s, c);
	before = covered(s, c);
	assert_true(before >> 49);
	(void)subscribe(s, c, 50, "");
	assert_int_equal(covered(s, c), before);
}

static void token_of_get_keys_covers_the_newest_subscription(void **state)
{
	struct scene *s = *state;
	const struct client c = client_new(s, "ann", "default-apictl-app");

	for (int i = 0; i < 50; i++)
		(void)subscribe(s, c, i, "");
	assert_true(covered(s, c) >> 49);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(new_or_approved_subscription_displaces_no_other),
		SCENE_TEST(full_token_keeps_what_it_covered_before_the_upgrade),
		SCENE_TEST(token_of_get_keys_covers_the_newest_subscription),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
