/* Subscriptions to an API that names neither security nor portal. */
#include "tests/unit/portal/rest/identity.h"

#define UNOFFERED ",'unoffered':true"
#define STORE "/api/am/store/v1"

static const char *status_of(struct scene *s, struct subscriber who)
{
	return text_of(subscription_ask(s, "GET", who).json, "status");
}

/* Subscribes a new application. `ns` is a namespace that its owner publishes, or NULL. */
static const char *status_as(struct scene *s, enum role role, const char *ns, const char *api)
{
	struct subscriber who;

	as(arena_printf(s->a, "user%zu", indexer_count(s->portal.applications)), role);
	if (ns)
		vec_add(s->a, &scene_caller.namespaces, arena_dup(s->a, ns));
	who.application = text_of(
		ask(s, "POST", STORE "/applications", "{'name':'till'}").json, "applicationId");
	who.subscription = subscription_make(s, who.application, api);
	as("admin", ROLE_ADMIN);
	return status_of(s, who);
}

static bool staff_waits(struct scene *s, const char *api)
{
	const bool waits = str_eq(status_as(s, ROLE_SUBSCRIBER, NULL, api), "ON_HOLD");

	assert_int_equal(
		json_get_bool(site(s, "GET", api, "/settings", NULL).json, "approval", !waits),
		waits);
	return waits;
}

static void only_its_publishers_subscribe_without_approval(void **state)
{
	struct scene *s = *state;
	const char *api = deploy(s, "prod", "v1", UNOFFERED);

	assert_true(staff_waits(s, api));
	assert_string_equal(status_as(s, ROLE_SUBSCRIBER, "staging", api), "ON_HOLD");
	assert_string_equal(status_as(s, ROLE_SUBSCRIBER, "prod", api), "UNBLOCKED");
	assert_string_equal(status_as(s, ROLE_PUBLISHER, NULL, api), "UNBLOCKED");
	assert_string_equal(status_as(s, ROLE_ADMIN, NULL, api), "UNBLOCKED");
}

static void an_import_offers_it_but_an_edit_does_not(void **state)
{
	struct scene *s = *state;
	const char *api = deploy(s, "prod", "v1", UNOFFERED);
	const char *path = arena_printf(s->a, "/api/am/publisher/v1/apis/%s", api);

	lifecycle(s, api, "Publish");
	for (int i = 0; i < 2; i++)
		assert_int_equal(ask(s, "PUT", path, "{'description':'Wages'}").status, 200);
	assert_true(staff_waits(s, api));
	assert_int_equal(
		import_project(s, "overwrite=true", "Payroll", "v1", "PUBLISHED").status, 200);
	assert_false(staff_waits(s, api));

	import(s, "v2", "");
	assert_false(staff_waits(s, deploy(s, "staging", "v2", UNOFFERED)));
}

static void a_publisher_can_lift_the_approval_or_require_it_of_everybody(void **state)
{
	struct scene *s = *state;
	const char *api = deploy(s, "prod", "v1", UNOFFERED);

	assert_int_equal(site(s, "PATCH", api, "/settings", "{'approval':false}").status, 200);
	settle(s);
	assert_false(staff_waits(s, api));
	assert_int_equal(site(s, "PATCH", api, "/settings", "{'approval':true}").status, 200);
	assert_string_equal(status_as(s, ROLE_PUBLISHER, NULL, api), "ON_HOLD");
}

static void existing_subscriptions_outlast_a_restore_and_a_recreation(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", deploy(s, "prod", "v1", ""));
	const struct json *key = key_new(s, ann);

	deploy(s, "prod", "v1", UNOFFERED);
	document_delete(s, "prod", "pay");
	assert_true(staff_waits(s, deploy(s, "prod", "v1", UNOFFERED)));
	assert_string_equal(status_of(s, ann), "UNBLOCKED");
	assert_false(is_revoked(s, key));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(only_its_publishers_subscribe_without_approval),
		SCENE_TEST(an_import_offers_it_but_an_edit_does_not),
		SCENE_TEST(a_publisher_can_lift_the_approval_or_require_it_of_everybody),
		SCENE_TEST(existing_subscriptions_outlast_a_restore_and_a_recreation),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
