/* Plans and suspensions, from the REST API to the gateway's reader of the list. */
#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/auth/revoked.h"
#include "portal/core/application.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/customers.h"

#define SITE "/api/portal/v1"

static const struct revoked *list_of(struct scene *s, const char *gateway)
{
	const struct answer list = ask(s, "GET", LIVE_PATH, NULL);

	return revoked_read_live(s->a, list.text, list.n, gateway);
}

static const char *plan_at(struct scene *s, const char *gateway, const char *client)
{
	const struct live_document document = revoked_document(list_of(s, "shop/a0"), "/a0");

	return revoked_plan(list_of(s, gateway), s->a, client, document.key.text);
}

static struct answer post(
	struct scene *s, const char *application, const char *path, const char *body)
{
	return ask(s, "POST", arena_printf(s->a, STORE "/applications/%s/%s", application, path),
		body);
}

static const char *id_of(struct scene *s, struct answer issued, const char *member)
{
	assert_int_equal(issued.status, 200);
	return json_get_str(token_payload(s->a, span_of(text_of(issued.json, member))), "jti");
}

static int suspend(struct scene *s, const char *body)
{
	const struct caller before = scene_caller;
	int status;

	as("pat", ROLE_PUBLISHER);
	status = ask(s, "POST", SITE "/customers/suspend", body).status;
	scene_caller = before;
	return status;
}

static void list_has_only_changed_plans_and_no_names(void **state)
{
	struct scene *s = *state;
	const char *app = application_add(s);
	const char *client = client_id(s->a, app, KEY_SANDBOX);
	const struct answer subscribed =
		subscribe(s, app, put_running(s, "Shop", "v1", ""), "Unlimited");
	const size_t before = ask(s, "GET", LIVE_PATH, NULL).n;

	assert_null(plan_at(s, "shop/a0", client));
	change(s, subscribed, "{'throttlingPolicy':'Gold'}");
	assert_int_equal(ask(s, "GET", LIVE_PATH, NULL).n, before + strlen("hash: Gold\n") + 24);
	assert_null(plan_at(s, "shop/a0", client_id(s->a, application_add(s), KEY_SANDBOX)));
	assert_null(plan_at(s, "test/a0", client));
	assert_null(plan_at(s, "shop/a0", "P_"));
	assert_string_equal(plan_at(s, "shop/a0", client), "Gold");
	change(s, subscribed, "{'throttlingPolicy':'Unlimited'}");
	assert_string_equal(plan_at(s, "shop/a0", client), "Unlimited");
}

static void suspension_revokes_keys_and_tokens_until_it_ends(void **state)
{
	struct scene *s = *state;
	const char *app = application_add(s);
	const char *ids[2];

	post(s, app, "generate-keys", "{'keyType':'PRODUCTION'}");
	decide(s, subscribe(s, app, put_running(s, "Shop", "v1", ""), "Gold"),
		"block-subscription?blockState=BLOCKED");
	ids[0] = id_of(s, post(s, app, "keys/PRODUCTION/generate-token", "{}"), "accessToken");
	ids[1] = id_of(s, post(s, app, "api-keys/SANDBOX/generate", "{}"), "apikey");
	assert_int_equal(suspend(s, "{'owner':'admin','reason':'late'}"), 204);
	assert_true(has_event(s, "owner.suspended"));
	assert_int_equal(post(s, app, "keys/PRODUCTION/generate-token", "{}").status, 403);
	for (size_t i = 0; i < ARRAY_LEN(ids); i++)
		assert_int_equal(
			revoked_judge(list_of(s, "shop/a0"), s->a, ids[i]), LIVE_SUSPENDED);
	ask(s, "POST", SITE "/customers/resume", "{'owner':'admin'}");
	for (size_t i = 0; i < ARRAY_LEN(ids); i++)
		assert_int_equal(revoked_judge(list_of(s, "shop/a0"), s->a, ids[i]), LIVE_VALID);
}

static void suspension_outlasts_the_owners_applications(void **state)
{
	struct scene *s = *state;
	const char *app;

	as("ann", ROLE_PUBLISHER);
	vec_add(s->a, &scene_caller.groups, arena_dup(s->a, "sales"));
	app = application_add(s);
	assert_int_equal(suspend(s, "{'owner':'ann'}"), 400);
	assert_int_equal(suspend(s, "{'owner':7,'reason':'late'}"), 400);
	assert_int_equal(suspend(s, "{'owner':'an','reason':'late'}"), 404);
	assert_int_equal(suspend(s, "{'owner':'pat','reason':'late'}"), 403); /* pat asks */
	assert_int_equal(suspend(s, "{'owner':'ann','reason':'late'}"), 204);
	assert_non_null(strstr(
		ask(s, "POST",
			arena_printf(s->a,
				"/api/am/admin/v0.16/applications/%s/change-owner?owner=group:sales",
				app),
			NULL)
			.description,
		"suspended"));
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, STORE "/applications/%s", app), NULL).status,
		200);
	assert_non_null(strstr(ask(s, "GET", SITE "/customers", NULL).text, "\"late\""));
	assert_int_equal(
		post(s, application_add(s), "api-keys/PRODUCTION/generate", "{}").status, 403);
	as("bob", ROLE_CUSTOMER);
	assert_int_equal(
		post(s, application_add(s), "api-keys/PRODUCTION/generate", "{}").status, 200);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(list_has_only_changed_plans_and_no_names),
		SCENE_TEST(suspension_revokes_keys_and_tokens_until_it_ends),
		SCENE_TEST(suspension_outlasts_the_owners_applications),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
