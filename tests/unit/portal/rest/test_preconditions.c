/* Requests with If-Match, against each change that may come between a page and its decision. */
#include "tests/unit/portal/rest/customers.h"

#define SITE "/api/portal/v1"
#define PLANS ",'plans':[{'name':'free'},{'name':'paid','approval':true}]"

struct step {
	const char *method;
	const char *target; /* followed by the subscription's id */
	const char *body;
};

/* The decisions of a publisher, and the requests of the owner. */
static const struct step steps[] = {
	{ "POST", PUBLISHER "/subscriptions/block-subscription?subscriptionId=", "{}" },
	{ "POST", PUBLISHER "/subscriptions/unblock-subscription?subscriptionId=", "{}" },
	{ "POST",
		PUBLISHER
		"/subscriptions/change-business-plan?throttlingPolicy=free&subscriptionId=",
		"{}" },
	{ "POST",
		PUBLISHER
		"/subscriptions/change-business-plan?throttlingPolicy=paid&subscriptionId=",
		"{}" },
	{ "PUT", STORE "/subscriptions/", "{'throttlingPolicy':'free'}" },
	{ "PUT", STORE "/subscriptions/", "{'throttlingPolicy':'paid'}" },
};

static struct answer ask_if(
	struct scene *s, struct portal *replica, const char *etag, struct step step)
{
	struct web_request r = scene_request(s, step.method, step.target);

	r.body = json_text(s->a, json_format(s->a, step.body));
	r.body_n = strlen(r.body);
	if (etag)
		web_add(s->a, &r.headers, "If-Match", etag);
	return scene_send(s, replica, &r);
}

static int step_take(struct scene *s, struct step step, const char *id, const char *etag)
{
	step.target = arena_printf(s->a, "%s%s", step.target, id);
	return ask_if(s, &s->portal, etag, step).status;
}

static const struct json *page_of(struct scene *s, const char *application)
{
	return ask(s, "GET", arena_printf(s->a, SITE "/applications/%s", application), NULL).json;
}

static const struct json *row_of(struct scene *s, const char *api)
{
	return first_of(
		ask(s, "GET", arena_printf(s->a, PUBLISHER "/subscriptions?apiId=%s", api), NULL));
}

static const char *state_text(struct scene *s, const struct json *row)
{
	return arena_printf(s->a, "%s %s %s", text_of(row, "subscriptionStatus"),
		text_of(row, "throttlingPolicy"), text_of(row, "requestedThrottlingPolicy"));
}

/* The page is loaded after the step `first`, and takes `late` after somebody has taken `between`.
 */
static void history_check(struct scene *s, struct step first, struct step between, struct step late)
{
	const char *api = put_running(s, "Shop", "v1", PLANS);
	const char *application = application_add(s);
	const char *plan = str_eq(first.method, "POST") ? "paid" : "free";
	const char *id = text_of(subscribe(s, application, api, plan).json, "subscriptionId");
	const char *shown, *present, *etag;
	int status;

	step_take(s, first, id, NULL);
	shown = state_text(s, row_of(s, api));
	etag = text_of(str_eq(late.method, "POST")
			       ? row_of(s, api)
			       : json_first(json_get(page_of(s, application), "subscriptions")),
		"etag");
	step_take(s, between, id, NULL);
	present = state_text(s, row_of(s, api));
	status = step_take(s, late, id, etag);
	if ((status == 412) == str_eq(shown, present))
		fail_msg("%s got %d for \"%s\", which is now \"%s\"", late.target, status, shown,
			present);
	if (status == 412)
		assert_string_equal(state_text(s, row_of(s, api)), present);
}

static void a_decision_is_refused_exactly_if_its_row_has_changed(void **state UNUSED)
{
	const size_t n = ARRAY_LEN(steps);

	for (size_t i = 0; i < n * n * n; i++) {
		void *scene;

		scene_begin(&scene);
		history_check(scene, steps[i % n], steps[i / n % n], steps[i / n / n]);
		scene_end(&scene);
	}
}

static void a_new_key_keeps_the_tag_of_an_application_and_a_subscription_does_not(void **state)
{
	struct scene *s = *state;
	const char *id = application_add(s);
	const char *path = arena_printf(s->a, STORE "/applications/%s", id);
	const char *etag = text_of(page_of(s, id), "etag");

	assert_int_equal(
		ask(s, "POST", arena_printf(s->a, SITE "/applications/%s/keys", id), "{}").status,
		201);
	assert_string_equal(text_of(page_of(s, id), "etag"), etag);
	subscribe(s, id, put_running(s, "Shop", "v1", PLANS), "free");
	assert_int_equal(
		ask_if(s, &s->portal, etag, (struct step){ "DELETE", path, "{}" }).status, 412);
	assert_int_equal(
		ask_if(s, &s->portal, "*", (struct step){ "DELETE", path, "{}" }).status, 200);
}

static void a_replica_with_an_old_cache_refuses_old_settings(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	const char *path = arena_printf(s->a, SITE "/apis/%s/settings", api);
	const struct answer shown = ask(s, "GET", path, NULL);
	const char *etag = web_get(&shown.headers, "ETag");
	const struct step approval = { "PATCH", path, "{'approval':true}" };
	const struct json *listed = memory_get(&s->memory, KIND_PORTAL_API, "shop", "a0");
	struct portal other;

	portal_init(&other, "wso2", "wso2-system", "https://wso2apim:32001");
	portal_cache_object(&other, ref_of(listed), listed);
	const struct answer restricted = ask_if(s, &s->portal, etag,
		(struct step){ "PATCH", path,
			"{'audience':{'roles':['hr'],'visibility':'roles'},'sunset':'2099-01-01'}" });

	assert_int_equal(restricted.status, 200);
	assert_int_equal(ask_if(s, &other, etag, approval).status, 412);
	assert_int_equal(
		ask_if(s, &other, web_get(&restricted.headers, "ETag"), approval).status, 200);
	portal_fini(&other);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_decision_is_refused_exactly_if_its_row_has_changed),
		SCENE_TEST(a_new_key_keeps_the_tag_of_an_application_and_a_subscription_does_not),
		SCENE_TEST(a_replica_with_an_old_cache_refuses_old_settings),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
