/* An import joins one running API, once. */
#include "gateway/core/auth/jwt/token.h"
#include "tests/unit/portal/rest/identity.h"

static const char *join_state(struct scene *s, const char *id)
{
	return text_of(site(s, "GET", id, "/join", NULL).json, "state");
}

static int choose(struct scene *s, const char *id, const char *api)
{
	const int status =
		site(s, "PUT", id, "/join", arena_printf(s->a, "{'api':'%s'}", api)).status;

	settle(s);
	return status;
}

static const char *status_of(struct scene *s, struct subscriber who)
{
	return text_of(subscription_ask(s, "GET", who).json, "status");
}

static bool is_bound(struct scene *s, const struct json *key, const char *gateway)
{
	const struct revoked *live = live_at(s, gateway);

	return revoked_is_bound(
		live, s->a, text_of(key, "jti"), revoked_document(live, "/pay").key.text);
}

/* Checks that neither a namesake, a release nor a deletion moves the import of staging's API. */
static void join_holds(struct scene *s, const char *id)
{
	const struct subscriber ann = subscriber_new(s, "ann", id);
	const char *prod;

	assert_int_equal(site(s, "PATCH", id, "/settings", HR_ONLY).status, 200);
	prod = deploy(s, "prod", "v1", "");
	assert_string_equal(deploy(s, "staging", "v2", ""), id);
	assert_string_equal(opens(s, ann), "staging/pay");
	document_delete(s, "staging", "pay");
	assert_string_equal(join_state(s, id), "absent");
	assert_string_equal(opens(s, ann), "staging/pay");
	assert_string_equal(id_at(s, "prod", "/pay"), prod);
	assert_int_equal(site(s, "PATCH", id, "/settings", "{'sunset':'2099-01-01'}").status, 200);
	assert_int_equal(
		site(s, "PATCH", id, "/settings", "{'audience':{'visibility':'public'}}").status,
		400);
	assert_false(outsider_sees(s, id));
	assert_string_equal(deploy(s, "staging", "v3", ""), id);
	assert_false(outsider_sees(s, id));
	assert_string_equal(status_of(s, ann), "ON_HOLD"); /* ann is not in hr */
}

static void import_before_the_deployment_stays_with_its_api(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");

	assert_string_equal(join_state(s, id), "waiting");
	assert_string_equal(deploy(s, "staging", "v1", ""), id);
	join_holds(s, id);
}

static const char *exported_document(struct scene *s)
{
	const struct answer zip =
		ask(s, "GET", "/api/am/admin/v0.16/export/api?name=Payroll&version=v1", NULL);
	struct project p;
	struct err err;

	assert_int_equal(zip.status, 200);
	assert_true(project_read(s->a, zip.text, zip.n, &p, &err));
	return json_text(s->a, p.document);
}

static void team_cannot_export_the_import_that_its_namesake_has_joined(void **state)
{
	struct scene *s = *state;

	assert_int_equal(
		import_project(s, "update=false", "Payroll", "v1", "PUBLISHED").status, 200);
	settle(s);
	deploy(s, "shop", "v1", "");
	assert_non_null(strstr(exported_document(s), "http://products"));
	as("sam", ROLE_SUBSCRIBER);
	vec_add(s->a, &scene_caller.namespaces, arena_dup(s->a, "shop"));
	assert_null(strstr(exported_document(s), "http://products"));
}

static void import_after_the_deployment_stays_with_its_api(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "staging", "v1", "");

	assert_string_equal(import(s, "v1", ""), id);
	join_holds(s, id);
}

static void later_imports_do_not_disturb_a_join(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");

	deploy(s, "prod", "v1", "");
	deploy(s, "prod", "v2", "");
	assert_string_not_equal(import(s, "v1", ""), id);
	assert_string_equal(import(s, "v2", ""), id);
	assert_string_equal(id_at(s, "prod", "/pay"), id);
}

static void early_key_is_bound_to_the_joined_api(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", import(s, "v1", ""));
	const struct json *key = key_new(s, ann);

	assert_string_equal(opens(s, ann), "");
	assert_false(is_bound(s, key, "staging/pay"));
	deploy(s, "staging", "v1", "");
	deploy(s, "prod", "v1", "");
	assert_true(is_bound(s, key, "staging/pay"));
	assert_false(is_bound(s, key, "prod/pay"));
	assert_false(is_revoked(s, key));
}

static void joining_holds_the_subscriptions_that_the_api_would_refuse(void **state UNUSED)
{
	static const struct {
		const char *api, *owner, *status;
	} cases[] = {
		{ "", "ann", "UNBLOCKED" },
		{ ",'approval':true", "ann", "ON_HOLD" },
		{ ",'state':'CREATED'", "ann", "ON_HOLD" },
		{ ",'visibility':'roles','roles':['hr']", "ann", "ON_HOLD" },
		{ ",'visibility':'roles','roles':['hr']", "group:hr", "UNBLOCKED" },
		{ ",'plans':[{'name':'Bronze'}]", "ann", "ON_HOLD" },
		{ ",'plans':[{'name':'Unlimited','approval':true}]", "ann", "ON_HOLD" },
		{ ",'plans':[{'name':'Unlimited','onePerOwner':true}]", "ann", "ON_HOLD" },
	};

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct json *key;
		struct subscriber last;
		struct scene *s;
		const char *id;
		void *scene;

		scene_begin(&scene);
		s = scene;
		id = import(s, "v1", "");
		for (int n = 0; n < 20; n++) /* more than one transaction reviews */
			last = subscriber_new(s, cases[i].owner, id);
		key = key_new(s, last);
		deploy(s, "prod", "v1", cases[i].api);
		assert_string_equal(status_of(s, last), cases[i].status);
		assert_int_equal(is_revoked(s, key), str_eq(cases[i].status, "ON_HOLD"));
		subscription_act(s, "unblock", last);
		assert_string_equal(opens(s, last), "prod/pay");
		scene_end(&scene);
	}
}

static void joining_keeps_the_restrictions_and_approvals_of_the_import(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");
	struct subscriber hr;

	assert_int_equal(site(s, "PATCH", id, "/settings", HR_ONLY).status, 200);
	hr = subscriber_new(s, "group:hr", id);
	subscription_act(s, "unblock", hr);
	deploy(s, "prod", "v1", ",'visibility':'roles','roles':['staff','hr']");
	assert_non_null(
		strstr(site(s, "GET", id, "/settings", NULL).text, "[\"hr\"]},\"approval\":true"));
	assert_string_equal(opens(s, hr), "prod/pay");
}

static void joining_lifts_no_block(void **state)
{
	struct scene *s = *state;

	import(s, "v1", "");
	deploy(s, "prod", "v1", ",'state':'BLOCKED'");
	assert_true(revoked_blocks_api(live_at(s, "prod/pay")));
}

static void publisher_chooses_among_namesakes(void **state)
{
	struct scene *s = *state;
	const char *staging = deploy(s, "staging", "v1", "");
	const char *prod = deploy(s, "prod", "v1", "");
	const char *id = import(s, "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", id);
	const struct subscriber bob = subscriber_new(s, "bob", prod);
	const struct subscriber eve = subscriber_new(s, "eve", prod);
	const struct answer why = site(s, "GET", id, "/join", NULL);

	subscription_act(s, "block", eve);
	subscription_make(s, eve.application, id);
	assert_non_null(strstr(text_of(why.json, "reason"), "2 running APIs"));
	assert_int_equal(json_len(json_get(why.json, "candidates")), 2);
	assert_non_null(strstr(ask(s, "GET", "/api/portal/v1/requests", NULL).text, id));
	assert_int_equal(choose(s, staging, prod), 409);
	document_delete(s, "staging", "pay");
	assert_string_equal(join_state(s, id), "undecided");
	assert_string_equal(opens(s, ann), "-");
	assert_int_equal(choose(s, id, staging), 400);

	assert_int_equal(
		site(s, "PUT", id, "/join", arena_printf(s->a, "{'api':'%s'}", prod)).status, 200);
	assert_string_equal(opens(s, ann), "nothing"); /* until the review */
	assert_int_equal(choose(s, id, prod), 200);
	assert_string_equal(id_at(s, "prod", "/pay"), prod);
	assert_string_equal(opens(s, ann), "prod/pay");
	assert_string_equal(opens(s, bob), "prod/pay");
	assert_string_equal(opens(s, eve), "nothing");
	assert_int_equal(
		json_get_int(ask(s, "GET",
				     arena_printf(s->a,
					     "/api/am/publisher/v1/subscriptions?apiId=%s", id),
				     NULL)
				     .json,
			"count", 0),
		3);

	assert_int_equal(site(s, "DELETE", prod, "/join", NULL).status, 200);
	assert_string_equal(opens(s, ann), "-");
	assert_string_equal(opens(s, bob), "prod/pay");
}

static void undoing_a_join_ends_its_access_and_keeps_the_restrictions(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");
	const struct json *key;
	struct subscriber hr;

	assert_int_equal(site(s, "DELETE", id, "/join", NULL).status, 409);
	deploy(s, "staging", "v1", "");
	assert_int_equal(site(s, "PATCH", id, "/settings", HR_ONLY).status, 200);
	hr = subscriber_new(s, "group:hr", id);
	subscription_act(s, "unblock", hr);
	key = key_new(s, hr);
	assert_int_equal(site(s, "DELETE", id, "/join", NULL).status, 200);
	settle(s);
	assert_string_equal(join_state(s, id), "undecided");
	assert_true(is_revoked(s, key));
	assert_false(outsider_sees(s, id));
	assert_false(outsider_sees(s, id_at(s, "staging", "/pay")));
	assert_int_equal(choose(s, id, deploy(s, "prod", "v1", "")), 200);
	assert_false(outsider_sees(s, id));
	assert_string_equal(status_of(s, hr), "ON_HOLD");
}

static void keys_that_undoing_a_join_revokes_are_named_before(void **state)
{
	struct scene *s = *state;
	const char *other = put_running(s, "Menu", "v1", "");
	const char *id = import(s, "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", other);
	const struct json *bystander = key_new(s, ann);
	const struct json *named;
	const struct json *key;

	deploy(s, "prod", "v1", "");
	subscription_make(s, ann.application, id);
	key = key_new(s, ann);
	for (int i = 0; i < 50; i++)
		subscriber_new(s, "ann", id);
	named = site(s, "GET", id, "/join/keys", NULL).json;
	assert_int_equal(json_get_int(named, "total", 0), 51);
	assert_int_equal(json_len(json_get(named, "applications")), 50);
	named = json_get(json_first(json_get(named, "applications")), "keys");
	assert_int_equal(json_len(named), 1);
	assert_string_equal(text_of(json_first(named), "id"), text_of(key, "jti"));
	assert_int_equal(json_len(json_get(json_first(named), "apis")), 2);
	assert_int_equal(site(s, "DELETE", id, "/join", NULL).status, 200);
	assert_true(is_revoked(s, key));
	assert_false(is_revoked(s, bystander));
}

static void api_keeps_its_own_id_and_subscribers_without_the_import(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	const struct subscriber ann =
		subscriber_new(s, "ann", import(s, "v1", ",'description':'Wages'"));
	const struct json *named = site(s, "GET", id, "/join/keys", NULL).json;
	const char *undone = text_of(site(s, "DELETE", id, "/join", NULL).json, "import");

	settle(s);
	assert_int_equal(json_get_int(named, "total", -1), 0);
	assert_string_equal(join_state(s, id), "none");
	assert_string_equal(opens(s, ann), "prod/pay");
	assert_string_equal(join_state(s, undone), "undecided");
	assert_string_equal(text_of(site(s, "GET", undone, "", NULL).json, "description"), "Wages");
}

static void deleting_an_import_keeps_the_restrictions_of_its_api(void **state)
{
	struct scene *s = *state;

	import(s, "v1", "");
	assert_int_equal(
		site(s, "PATCH", deploy(s, "prod", "v1", ""), "/settings", HR_ONLY).status, 200);
	/* The first import has its own id, and the second that of the API. */
	for (int i = 0; i < 2; i++) {
		const char *path = arena_printf(
			s->a, "/api/am/publisher/v1/apis/%s", id_at(s, "prod", "/pay"));

		assert_int_equal(ask(s, "DELETE", path, NULL).status, 200);
		assert_string_equal(join_state(s, id_at(s, "prod", "/pay")), "none");
		assert_false(outsider_sees(s, id_at(s, "prod", "/pay")));
		import(s, "v1", "");
	}
}

static void deleting_a_retired_import_revokes_all_its_keys(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");
	const struct json *keys[] = { key_new(s, subscriber_new(s, "ann", id)),
		key_new(s, subscriber_new(s, "bob", id)) };

	lifecycle(s, id, "Deprecate");
	lifecycle(s, id, "Retire");
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, "/api/am/publisher/v1/apis/%s", id), NULL)
			.status,
		200);
	assert_true(is_revoked(s, keys[0]));
	assert_true(is_revoked(s, keys[1]));
}

/* ---- importing before each release ---- */

static void assert_only_entry(struct scene *s, const char *id, const char *version)
{
	const char *path = arena_printf(s->a, "/api/am/publisher/v1/apis/%s/swagger", id);

	assert_int_equal(catalog_entries(s->portal.catalog)->n, 1);
	assert_string_equal(id_at(s, "prod", "/pay"), id);
	assert_string_equal(
		text_of(json_get(ask(s, "GET", path, NULL).json, "info"), "version"), version);
}

static void next_import_replaces_the_project_at_its_release(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");
	const struct subscriber ann = subscriber_new(s, "ann", deploy(s, "prod", "v1", ""));

	import(s, "v2", ",'visibility':'RESTRICTED','visibleRoles':['hr']");
	assert_true(outsider_sees(s, id));
	deploy(s, "prod", "v2", "");
	assert_only_entry(s, id, "v2");
	assert_false(outsider_sees(s, id));
	assert_string_equal(opens(s, ann), "prod/pay");

	lifecycle(s, id, "Block");
	import(s, "v3", ",'visibility':'PUBLIC','description':'Wages'");
	deploy(s, "prod", "v3", "");
	assert_only_entry(s, id, "v3");
	assert_string_equal(text_of(site(s, "GET", id, "", NULL).json, "description"), "Wages");
	assert_true(revoked_blocks_api(live_at(s, "prod/pay")));
	lifecycle(s, id, "Re-Publish");
	assert_false(outsider_sees(s, id));
}

static void unpublished_next_import_leaves_the_api_published(void **state)
{
	struct scene *s = *state;
	const char *id = deploy(s, "prod", "v1", "");
	const char *next = "{'name':'Payroll','version':'v2','context':'/pay'}";

	import(s, "v1", "");
	assert_int_equal(ask(s, "POST", "/api/am/publisher/v1/apis", next).status, 201);
	deploy(s, "prod", "v2", "");
	assert_only_entry(s, id, "v2");
	assert_true(outsider_sees(s, id));
}

static void next_import_with_subscribers_stays_undecided(void **state)
{
	struct scene *s = *state;
	const char *next = import(s, "v2", "");
	const struct subscriber ann = subscriber_new(s, "ann", next);

	import(s, "v1", "");
	deploy(s, "prod", "v1", "");
	deploy(s, "prod", "v2", "");
	assert_string_equal(join_state(s, next), "undecided");
	assert_string_equal(opens(s, ann), "-");
}

static size_t writes_before_crash;

/* Runs the background task, but cuts off the writes that begin with a record. */
static void maintain_until_crash(struct txn *t)
{
	identity_maintain(t);
	if (t->changes.n > writes_before_crash &&
		((const struct txn_change *)t->changes.at[0])->ref.kind == KIND_PORTAL_API) {
		t->changes.n = writes_before_crash;
		t->response.status = 503;
	}
}

static void replacement_is_finished_after_a_crash(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v0", "");

	deploy(s, "prod", "v0", "");
	for (writes_before_crash = 1; writes_before_crash <= 3; writes_before_crash++) {
		const char *version = arena_printf(s->a, "v%zu", writes_before_crash);
		struct txn t;

		import(s, version, ",'visibility':'RESTRICTED','visibleRoles':['hr']");
		document_put(s, "prod", "pay",
			arena_printf(s->a, "'title':'Payroll','version':'%s','context':'/pay'",
				version));
		do {
			t = (struct txn){ .arena = s->a, .portal = &s->portal, .clock = &s->clock };
			txn_run(&t, maintain_until_crash, &s->kube);
		} while (t.response.status == 202);
		assert_int_equal(t.response.status, 503);
		settle(s);
		assert_only_entry(s, id, version);
		assert_false(outsider_sees(s, id));
	}
}

/* ---- imports of earlier releases ---- */

static void released_import_put(struct scene *s, const char *id)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'wso2',"
		       "'name':'%s','annotations':{'" CATALOG_JOINED "':'true'}},"
		       "'spec':{'title':'Payroll','version':'v1','project':'p'}}",
		       id));
}

static void released_import_without_its_api_joins_no_other(void **state)
{
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "staging", "pay" });

	released_import_put(s, id);
	settle(s);
	assert_string_not_equal(deploy(s, "prod", "v1", ""), id);
	assert_string_equal(deploy(s, "staging", "v1", ""), id);
	assert_string_equal(join_state(s, id), "joined");
}

static void id_of_a_released_import_that_has_moved_is_not_given_out_again(void **state)
{
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "staging", "pay" });

	released_import_put(s, id);
	assert_string_equal(deploy(s, "prod", "v1", ""), id);
	assert_string_not_equal(deploy(s, "staging", "v1", ""), id);
}

static void changed_plan_binds_no_key_to_a_namesake(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", import(s, "v1", ""));
	const struct json *key = key_new(s, ann);
	const char *prod;
	const char *path;

	deploy(s, "staging", "v1", "");
	prod = deploy(s, "prod", "v1", ",'policies':['Unlimited','Gold']");
	path = arena_printf(s->a, "/api/am/store/v1/subscriptions/%s",
		subscription_make(s, ann.application, prod));
	assert_int_equal(ask(s, "PUT", path, "{'throttlingPolicy':'Gold'}").status, 200);
	assert_non_null(revoked_plan(live_at(s, "prod/pay"), s->a, text_of(key, "jti"),
		revoked_document(live_at(s, "prod/pay"), "/pay").key.text));
	assert_false(is_bound(s, key, "prod/pay"));
	assert_true(is_bound(s, key, "staging/pay"));
}

static void blocking_production_leaves_only_sandbox_keys_bound(void **state)
{
	struct scene *s = *state;
	const struct subscriber ann = subscriber_new(s, "ann", import(s, "v1", ""));
	const struct json *key = key_new(s, ann);
	const char *generate = arena_printf(s->a,
		"/api/am/store/v1/applications/%s/api-keys/SANDBOX/generate", ann.application);
	const char *sandbox_key = text_of(ask(s, "POST", generate, "{}").json, "apikey");
	const char *block = arena_printf(s->a,
		"/api/am/publisher/v1/subscriptions/block-subscription?subscriptionId=%s&blockState=PROD_ONLY_BLOCKED",
		ann.subscription);

	deploy(s, "prod", "v1", "");
	assert_int_equal(ask(s, "POST", block, NULL).status, 200);
	assert_false(is_bound(s, key, "prod/pay"));
	assert_true(is_bound(s, token_payload(s->a, span_of(sandbox_key)), "prod/pay"));
}

static void teams_configure(struct scene *s)
{
	put(s, "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-people'},"
	       "'data':{'namespacePublishers':'team=shop'}}");
}

static void namesake_put(struct scene *s, const char *ns, const char *version, const char *context)
{
	document_put(s, ns, "pay",
		arena_printf(
			s->a, "'title':'Payroll','version':'%s','context':'%s'", version, context));
	settle(s);
}

static void import_joins_a_teams_api_only_at_its_own_base_path(void **state UNUSED)
{
	static const char *const cases[][3] = { { "shop", "/other", "undecided" },
		{ "shop", "/pay", "joined" }, { "shop", "/pay/v1", "joined" },
		{ "prod", "/other", "joined" } };

	for (size_t i = 0; i < 2 * ARRAY_LEN(cases); i++) {
		const char *const *c = cases[i / 2];
		const char *id;
		void *s;

		scene_begin(&s);
		teams_configure(s);
		if (i % 2)
			namesake_put(s, c[0], "v1", c[1]);
		id = import(s, "v1", "");
		namesake_put(s, c[0], "v1", c[1]);
		assert_string_equal(join_state(s, id), c[2]);
		scene_end(&s);
	}
}

static void later_version_follows_a_publishers_choice_of_a_teams_api(void **state)
{
	struct scene *s = *state;
	const char *id = import(s, "v1", "");

	teams_configure(s);
	namesake_put(s, "shop", "v1", "/other");
	assert_non_null(
		strstr(site(s, "GET", id, "/join", NULL).text, "/other instead of /pay/v1"));
	assert_int_equal(choose(s, id, id_at(s, "shop", "/other")), 200);
	import(s, "v2", "");
	namesake_put(s, "shop", "v2", "/other");
	assert_int_equal(catalog_entries(s->portal.catalog)->n, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(import_before_the_deployment_stays_with_its_api),
		SCENE_TEST(import_after_the_deployment_stays_with_its_api),
		SCENE_TEST(later_imports_do_not_disturb_a_join),
		SCENE_TEST(early_key_is_bound_to_the_joined_api),
		cmocka_unit_test(joining_holds_the_subscriptions_that_the_api_would_refuse),
		SCENE_TEST(joining_keeps_the_restrictions_and_approvals_of_the_import),
		SCENE_TEST(joining_lifts_no_block),
		SCENE_TEST(publisher_chooses_among_namesakes),
		SCENE_TEST(undoing_a_join_ends_its_access_and_keeps_the_restrictions),
		SCENE_TEST(keys_that_undoing_a_join_revokes_are_named_before),
		SCENE_TEST(api_keeps_its_own_id_and_subscribers_without_the_import),
		SCENE_TEST(deleting_an_import_keeps_the_restrictions_of_its_api),
		SCENE_TEST(deleting_a_retired_import_revokes_all_its_keys),
		SCENE_TEST(team_cannot_export_the_import_that_its_namesake_has_joined),
		SCENE_TEST(next_import_replaces_the_project_at_its_release),
		SCENE_TEST(unpublished_next_import_leaves_the_api_published),
		SCENE_TEST(next_import_with_subscribers_stays_undecided),
		SCENE_TEST(replacement_is_finished_after_a_crash),
		SCENE_TEST(released_import_without_its_api_joins_no_other),
		SCENE_TEST(id_of_a_released_import_that_has_moved_is_not_given_out_again),
		SCENE_TEST(changed_plan_binds_no_key_to_a_namesake),
		SCENE_TEST(blocking_production_leaves_only_sandbox_keys_bound),
		SCENE_TEST(import_joins_a_teams_api_only_at_its_own_base_path),
		SCENE_TEST(later_version_follows_a_publishers_choice_of_a_teams_api),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
