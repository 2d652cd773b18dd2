/* Applications, their keys and subscriptions. */
#include "portal/core/application.h"
#include "portal/project/archive.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/scene.h"

#define STORE "/api/am/store/v1"
#define PUBLISHER "/api/am/publisher/v1"

static const char *make(struct scene *s, const char *name)
{
	struct answer made = ask(s, "POST", STORE "/applications",
		arena_printf(s->a, "{'name':'%s','throttlingPolicy':'10PerMin'}", name));

	assert_int_equal(made.status, 201);
	return text_of(made.json, "applicationId");
}

static const struct json *spec(struct scene *s, const char *id)
{
	return json_get(memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", id), "spec");
}

static struct answer subscribe(struct scene *s, const char *app, const char *api, const char *tier)
{
	return ask(s, "POST", STORE "/subscriptions",
		arena_printf(s->a, "{'applicationId':'%s','apiId':'%s','throttlingPolicy':'%s'}",
			app, api, tier));
}

static void number_is_unique_across_replicas(void **state)
{
	struct scene *s = *state;
	struct portal other;
	struct web_request r = scene_request(s, "POST", STORE "/applications");
	struct answer made;

	make(s, "one");
	portal_init(&other, "wso2", "wso2-system", "https://wso2apim:32001");
	r.body = "{\"name\":\"two\"}";
	r.body_n = strlen(r.body);
	made = scene_send(s, &other, &r);
	assert_int_equal(made.status, 201);
	assert_int_equal(
		json_get_int(spec(s, text_of(made.json, "applicationId")), "number", 0), 2);
	assert_int_equal(json_get_int(spec(s, make(s, "three")), "number", 0), 3);
	portal_fini(&other);
	memory_delete(&s->memory, KIND_CONFIG_MAP, "wso2", "portal-numbers");
	assert_int_equal(json_get_int(spec(s, make(s, "four")), "number", 0), 4);
	put(s, "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2',"
	       "'name':'portal-numbers'},'data':{'last':'many'}}");
	assert_int_equal(json_get_int(spec(s, make(s, "five")), "number", 0), 5);
}

static void fields_are_checked(void **state)
{
	static const struct {
		const char *body;
		int status;
		const char *words;
	} cases[] = {
		{ "{}", 400, "the name is missing" },
		{ "{'name':'a','throttlingPolicy':'Gold'}", 400, "use one of Unlimited, 50PerMin" },
		{ "{'name':'a','tokenType':'SAML'}", 400, "use JWT or OAUTH" },
		{ "{'name':'a','attributes':{'x':1}}", 400, "attributes.x: is a number" },
		{ "{'name':'a','attributes':['x']}", 400, "attributes: is a list" },
		{ "{'name':'taken'}", 409, "already has an application \"taken\"" },
	};
	struct scene *s = *state;

	make(s, "taken");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct answer refused = ask(s, "POST", STORE "/applications", cases[i].body);

		assert_int_equal(refused.status, cases[i].status);
		if (!strstr(refused.description, cases[i].words))
			fail_msg("\"%s\" lacks \"%s\"", refused.description, cases[i].words);
	}
	assert_int_equal(
		json_get_int(ask(s, "GET", STORE "/applications", NULL).json, "count", 0), 1);
}

/* Two replicas may have made one each at the same moment. */
static void applications_of_one_name_can_be_changed(void **state)
{
	struct scene *s = *state;

	for (int i = 0; i < 2; i++)
		put(s, arena_printf(s->a,
			       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication',"
			       "'metadata':{'namespace':'wso2','name':'app%d'},"
			       "'spec':{'owner':'admin','name':'same','number':%d}}",
			       i, i + 1));
	for (int i = 0; i < 2; i++)
		assert_int_equal(ask(s, "PUT", arena_printf(s->a, STORE "/applications/app%d", i),
					 "{'name':'same','tokenType':'OAUTH'}")
					 .status,
			200);
	make(s, "other");
	assert_int_equal(ask(s, "PUT", STORE "/applications/app0", "{'name':'other'}").status, 409);
}

static void attributes_can_be_removed(void **state)
{
	struct scene *s = *state;
	const char *id = make(s, "mine");
	const char *path = arena_printf(s->a, STORE "/applications/%s", id);

	assert_int_equal(ask(s, "PUT", path, "{'attributes':{'team':'shop'}}").status, 200);
	assert_int_equal(ask(s, "PUT", path, "{'description':'new'}").status, 200);
	assert_string_equal(text_of(json_get(spec(s, id), "attributes"), "team"), "shop");
	assert_int_equal(ask(s, "PUT", path, "{'attributes':{}}").status, 200);
	assert_int_equal(json_len(json_get(spec(s, id), "attributes")), 0);
}

static void name_is_looked_up_for_the_user_of_the_request(void **state)
{
	static const char target[] = STORE "/applications?query=same&user=ann";
	struct scene *s = *state;
	const char *hers;

	as("ann", ROLE_SUBSCRIBER);
	hers = make(s, "same");
	as("admin", ROLE_ADMIN);
	make(s, "same");
	assert_string_equal(text_of(first_of(ask(s, "GET", target, NULL)), "applicationId"), hers);
	as("bob", ROLE_SUBSCRIBER);
	assert_int_equal(ask(s, "GET", target, NULL).status, 403);
}

static void subscription_waits_for_the_publisher(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", ",'approval':true");
	const char *app;
	const struct json *made;
	const char *list = arena_printf(s->a, PUBLISHER "/subscriptions?apiId=%s", api);

	as("ann", ROLE_SUBSCRIBER);
	app = make(s, "hers");
	made = subscribe(s, app, api, "Gold").json;
	assert_string_equal(text_of(made, "status"), "ON_HOLD");
	assert_true(has_event(s, "subscription.created"));
	as("pat", ROLE_PUBLISHER);
	assert_string_equal(
		text_of(first_of(ask(s, "GET", list, NULL)), "subscriptionStatus"), "ON_HOLD");
	assert_string_equal(
		text_of(ask(s, "POST",
				arena_printf(s->a,
					PUBLISHER
					"/subscriptions/unblock-subscription?subscriptionId=%s",
					text_of(made, "subscriptionId")),
				NULL)
				.json,
			"status"),
		"UNBLOCKED");
	assert_string_equal(
		text_of(ask(s, "POST",
				arena_printf(s->a,
					PUBLISHER
					"/subscriptions/block-subscription?subscriptionId=%s&blockState=PROD_ONLY_BLOCKED",
					text_of(made, "subscriptionId")),
				NULL)
				.json,
			"status"),
		"PROD_ONLY_BLOCKED");
}

static void subscriber_cannot_remove_a_block(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	const char *id;
	const char *path;
	struct answer refused;

	as("ann", ROLE_SUBSCRIBER);
	id = text_of(subscribe(s, make(s, "hers"), api, "Gold").json, "subscriptionId");
	path = arena_printf(s->a, STORE "/subscriptions/%s", id);
	as("pat", ROLE_PUBLISHER);
	assert_int_equal(
		ask(s, "POST",
			arena_printf(s->a,
				PUBLISHER "/subscriptions/block-subscription?subscriptionId=%s",
				id),
			NULL)
			.status,
		200);
	as("ann", ROLE_SUBSCRIBER);
	refused = ask(s, "DELETE", path, NULL);
	assert_int_equal(refused.status, 403);
	assert_non_null(strstr(refused.description, "Shop v1"));
	as("admin", ROLE_ADMIN);
	assert_int_equal(ask(s, "DELETE", path, NULL).status, 200);
}

static void subscription_needs_a_published_api_and_its_tier(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	const char *hidden = put_running(s, "New", "v1", ",'state':'CREATED'");
	const char *app = make(s, "mine");
	struct answer refused = subscribe(s, app, hidden, "Unlimited");

	assert_int_equal(refused.status, 400);
	assert_non_null(strstr(refused.description, "publish it first"));
	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'a1'},'spec':{'title':'New','version':'v1','api':'a1','state':'BLOCKED'}}");
	refused = subscribe(s, app, hidden, "Unlimited");
	assert_non_null(strstr(refused.description, "-a Re-Publish"));
	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'a1'},'spec':{'title':'New','version':'v1','api':'a1','state':'RETIRED'}}");
	refused = subscribe(s, app, hidden, "Unlimited");
	assert_non_null(strstr(refused.description, "use another version"));
	refused = subscribe(s, app, api, "Silver");
	assert_int_equal(refused.status, 400);
	assert_non_null(strstr(refused.description, "present plans (Unlimited, Gold"));
	assert_int_equal(subscribe(s, app, api, "Gold").status, 201);
	assert_int_equal(subscribe(s, app, api, "Gold").status, 200);
	assert_int_equal(subscribe(s, app, api, "Unlimited").status, 409);
	assert_int_equal(json_len(json_get(spec(s, app), "subscriptions")), 1);
	refused = ask(s, "DELETE",
		arena_printf(s->a, STORE "/subscriptions/%s",
			text_of(first_of(ask(s, "GET", STORE "/subscriptions", NULL)),
				"subscriptionId")),
		NULL);
	assert_int_equal(refused.status, 200);
	assert_true(has_event(s, "subscription.deleted"));
	assert_int_equal(json_len(json_get(spec(s, app), "subscriptions")), 0);
}

static void api_with_subscribers_is_not_deleted(void **state)
{
	struct scene *s = *state;
	const char *api;

	assert_int_equal(
		import_project(s, "overwrite=false", "Shop", "v1", "PUBLISHED").status, 200);
	api = text_of(first_of(ask(s, "GET", PUBLISHER "/apis", NULL)), "id");
	assert_int_equal(subscribe(s, make(s, "mine"), api, "Unlimited").status, 201);
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, PUBLISHER "/apis/%s", api), NULL).status, 409);
}

static void keys_are_made_read_and_renewed(void **state)
{
	struct scene *s = *state;
	const char *path = arena_printf(s->a, STORE "/applications/%s", make(s, "mine"));
	const char *generate = arena_printf(s->a, "%s/generate-keys", path);
	const char *key = arena_printf(s->a, "%s/keys/sandbox", path);
	struct answer made = ask(s, "POST", generate, "{'keyType':'SANDBOX','validityTime':60}");
	struct answer token;

	assert_int_equal(made.status, 200);
	assert_true(has_event(s, "key.generated"));
	assert_int_equal(json_get_int(json_get(made.json, "token"), "validityTime", 0), 60);
	assert_int_equal(ask(s, "POST", generate, "{'keyType':'SANDBOX'}").status, 409);
	assert_int_equal(ask(s, "POST", generate, "{'keyType':'TEST'}").status, 400);
	assert_int_equal(ask(s, "POST", generate, "{'validityTime':99999999}").status, 400);
	assert_int_equal(ask(s, "POST", generate, "{'validityTime':'\xE0\xB8\x90'}").status, 200);
	assert_string_equal(text_of(ask(s, "GET", key, NULL).json, "consumerSecret"),
		text_of(made.json, "consumerSecret"));
	assert_int_equal(
		ask(s, "PUT", key,
			"{'supportedGrantTypes':['password','client_credentials'],'callbackUrl':'https://a'}")
			.status,
		200);
	assert_int_equal(ask(s, "PUT", key, "{'supportedGrantTypes':['password']}").status, 400);
	assert_int_equal(
		json_len(json_get(ask(s, "GET", key, NULL).json, "supportedGrantTypes")), 1);
	token = ask(
		s, "POST", arena_printf(s->a, "%s/generate-token", key), "{'validityPeriod':30}");
	assert_int_equal(json_get_int(token.json, "validityTime", 0), 30);
	assert_int_equal(ask(s, "POST", arena_printf(s->a, "%s/generate-token", key),
				 "{'consumerSecret':'wrong'}")
				 .status,
		400);
	assert_int_equal(ask(s, "POST", arena_printf(s->a, "%s/map-keys", path),
				 arena_printf(s->a, "{'consumerKey':'%s'}",
					 text_of(made.json, "consumerKey")))
				 .status,
		200);
	assert_int_equal(ask(s, "POST", arena_printf(s->a, "%s/map-keys", path),
				 "{'consumerKey':'of another server'}")
				 .status,
		400);
}

static void a_request_for_an_api_key_has_no_field_that_is_ignored(void **state)
{
	static const char *const cases[][3] = {
		{ "", "{'validity_period':60}", "in seconds as validityPeriod" },
		{ "", "{'expiresIn':60}", "in seconds as validityPeriod" },
		{ "", "{'validityPeriod':60,'validityDays':1}",
			"validityDays: API keys do not have" },
		{ "", "{'apiId':'1'}", "in apiIds" },
		{ "", "{'keyType':'SANDBOX'}", "in the request's path" },
		{ "", "{'scopes':['read']}", "use validityPeriod, apiIds or name" },
		{ "", "{'additionalProperties':'permittedIP=10.0.0.1'}", "leave it out" },
		{ "?validityPeriod=60", "{}", "in its JSON body" },
	};
	struct scene *s = *state;
	const char *generate = arena_printf(
		s->a, STORE "/applications/%s/api-keys/PRODUCTION/generate", make(s, "mine"));

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct answer refusal = ask(
			s, "POST", arena_printf(s->a, "%s%s", generate, cases[i][0]), cases[i][1]);

		assert_int_equal(refusal.status, 400);
		assert_non_null(strstr(text_of(refusal.json, "description"), cases[i][2]));
	}
	assert_int_equal(
		ask(s, "POST", generate,
			"{'validityPeriod':-1,'additionalProperties':{'permittedIP':'','permittedReferer':null}}")
			.status,
		200);
}

static void api_keys_are_made_and_revoked(void **state)
{
	static const char *const refused[] = { "{'validityPeriod':0}", "{'validityPeriod':'60'}",
		"{'validityPeriod':1e12}", "{'validityDays':1}", "{'validityTime':60}",
		"{'additionalProperties':{'permittedIP':'10.0.0.1'}}" };
	struct scene *s = *state;
	const char *path = arena_printf(s->a, STORE "/applications/%s/api-keys/", make(s, "mine"));
	const char *generate = arena_printf(s->a, "%sPRODUCTION/generate", path);
	struct answer made = ask(s, "POST", generate,
		"{'validityPeriod':60,'additionalProperties':{'permittedIP':''}}");
	const char *key = arena_printf(s->a, "{'apikey':'%s'}", text_of(made.json, "apikey"));

	assert_int_equal(made.status, 200);
	assert_int_equal(json_get_int(made.json, "validityTime", 0), 60);
	assert_true(has_event(s, "apikey.generated"));
	assert_int_equal(json_get_int(ask(s, "POST", generate, NULL).json, "validityTime", 0), -1);
	for (size_t i = 0; i < ARRAY_LEN(refused); i++)
		assert_int_equal(ask(s, "POST", generate, refused[i]).status, 400);
	assert_int_equal(
		ask(s, "POST", arena_printf(s->a, "%sTEST/generate", path), NULL).status, 400);
	assert_int_equal(
		ask(s, "POST", arena_printf(s->a, "%sPRODUCTION/revoke", path), NULL).status, 400);
	assert_int_equal(
		ask(s, "POST", arena_printf(s->a, "%sSANDBOX/revoke", path), key).status, 400);
	assert_int_equal(
		ask(s, "POST", arena_printf(s->a, "%sPRODUCTION/revoke", path), key).status, 200);
	assert_true(has_event(s, "apikey.revoked"));
}

/* Returns whether gateways refuse the application's API key with that number. */
static bool key_is_revoked(struct scene *s, const char *app, enum key_type type, int number)
{
	return live_text_refuses(s->a, ask(s, "GET", LIVE_PATH, NULL).text,
		arena_printf(s->a, "%s-%dk.random", client_id(s->a, app, type), number));
}

static void api_key_covers_all_selected_apis_or_is_refused(void **state)
{
	static const char *const invalid[] = { "{'apiIds':[]}", "{'apiIds':'a'}", "{'apiIds':[7]}",
		"{'apiIds':['unknown']}" };
	struct scene *s = *state;
	const char *app = make(s, "mine");
	const char *generate =
		arena_printf(s->a, STORE "/applications/%s/api-keys/PRODUCTION/generate", app);
	const char *subscriptions[25];
	const char *apis[25];
	struct answer refusal;

	for (size_t i = 0; i < ARRAY_LEN(apis); i++) {
		apis[i] = put_running(s, arena_printf(s->a, "Department-number-%zu", i), "v1", "");
		subscriptions[i] = arena_printf(s->a, STORE "/subscriptions/%s",
			text_of(subscribe(s, app, apis[i], "Gold").json, "subscriptionId"));
	}
	refusal = ask(s, "POST", generate, NULL);
	assert_int_equal(refusal.status, 409);
	assert_non_null(strstr(refusal.description, "of these 25 APIs"));
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++)
		assert_int_equal(ask(s, "POST", generate, invalid[i]).status, 400);
	assert_int_equal(
		ask(s, "POST", generate, arena_printf(s->a, "{'apiIds':['%s']}", apis[0])).status,
		200);
	assert_int_equal(ask(s, "DELETE", subscriptions[1], NULL).status, 200);
	assert_false(key_is_revoked(s, app, KEY_PRODUCTION, 1));
	assert_int_equal(ask(s, "DELETE", subscriptions[0], NULL).status, 200);
	assert_true(key_is_revoked(s, app, KEY_PRODUCTION, 1));
}

static void api_keys_end_with_their_subscription_or_application(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	const char *app = make(s, "mine");
	const char *path = arena_printf(s->a, STORE "/applications/%s", app);
	const char *generate = arena_printf(s->a, "%s/api-keys/SANDBOX/generate", path);
	const char *subscription = text_of(subscribe(s, app, api, "Gold").json, "subscriptionId");

	assert_int_equal(ask(s, "POST", generate, NULL).status, 200);
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, STORE "/subscriptions/%s", subscription), NULL)
			.status,
		200);
	assert_true(key_is_revoked(s, app, KEY_SANDBOX, 1));
	assert_false(key_is_revoked(s, app, KEY_SANDBOX, 2));
	assert_int_equal(ask(s, "POST", generate, NULL).status, 200);
	assert_int_equal(ask(s, "DELETE", path, NULL).status, 200);
	assert_true(key_is_revoked(s, app, KEY_SANDBOX, 2));
}

static void subscription_to_an_api_that_is_gone_is_not_listed(void **state)
{
	struct scene *s = *state;
	const char *gone = put_running(s, "Gone", "v1", "");
	const char *app = make(s, "mine");
	const char *path = arena_printf(s->a, STORE "/applications/%s", app);
	const char *id = text_of(subscribe(s, app, gone, "Gold").json, "subscriptionId");

	assert_int_equal(subscribe(s, app, put_running(s, "Shop", "v1", ""), "Gold").status, 201);
	assert_int_equal(
		ask(s, "POST", arena_printf(s->a, "%s/generate-keys", path), NULL).status, 200);
	indexer_remove(s->portal.portal_apis, "shop", "a0");
	assert_int_equal(
		json_get_int(ask(s, "GET", STORE "/subscriptions", NULL).json, "count", 0), 1);
	assert_int_equal(json_get_int(ask(s, "GET", path, NULL).json, "subscriptionCount", 0), 1);
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, STORE "/subscriptions/%s", id), NULL).status,
		200);
	assert_non_null(strstr(ask(s, "GET", LIVE_PATH, NULL).text, "client:"));
}

static void application_moves_with_its_subscriptions(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	const char *gone = put_running(s, "Gone", "v1", "");
	const char *app = make(s, "Größe/1");
	struct answer zip;
	struct answer moved;

	subscribe(s, app, api, "Gold");
	subscribe(s, app, gone, "Gold");
	zip = ask(s, "GET",
		"/api/am/admin/v0.16/export/applications?appName=Größe/1&appOwner=admin", NULL);
	assert_int_equal(zip.status, 200);
	moved = upload(
		s, "POST", "/api/am/admin/v0.16/import/applications?appOwner=ann", zip.text, zip.n);
	assert_int_equal(moved.status, 201);
	assert_int_equal(upload(s, "POST", "/api/am/admin/v0.16/import/applications?appOwner=ann",
				 zip.text, zip.n)
				 .status,
		409);
	as("ann", ROLE_SUBSCRIBER);
	assert_int_equal(
		json_get_int(ask(s, "GET", STORE "/subscriptions", NULL).json, "count", 0), 2);
	as("admin", ROLE_ADMIN);
	indexer_remove(s->portal.portal_apis, "shop", "a1");
	moved = upload(
		s, "POST", "/api/am/admin/v0.16/import/applications?appOwner=bob", zip.text, zip.n);
	assert_int_equal(moved.status, 207);
	assert_string_equal(text_of(json_first(moved.json), "apiName"), "Gone");
}

/* Returns the API that the last request's event of that kind names, or "". */
static const char *event_api(const struct scene *s, const char *what)
{
	vec_foreach (const struct txn_event *, e, &s->events)
		if (str_eq(e->what, what) && e->api)
			return e->api;
	return "";
}

static void import_and_deletion_of_an_application_name_its_apis(void **state)
{
	struct scene *s = *state;
	const char *app = make(s, "mine");
	struct answer zip;

	subscribe(s, app, put_running(s, "Shop", "v1", ""), "Gold");
	zip = ask(s, "GET", "/api/am/admin/v0.16/export/applications?appName=mine", NULL);
	ask(s, "DELETE", arena_printf(s->a, STORE "/applications/%s", app), NULL);
	assert_string_equal(event_api(s, "subscription.deleted"), "shop/a0");
	upload(s, "POST", "/api/am/admin/v0.16/import/applications", zip.text, zip.n);
	assert_string_equal(event_api(s, "subscription.created"), "shop/a0");
}

static void archive_without_an_application_gets_a_reason(void **state)
{
	struct scene *s = *state;
	struct archive_file file = { "readme.txt", "x", 1 };
	struct vec files = { .n = 0 };
	struct answer refused;
	const char *bytes;
	size_t n;

	vec_add(s->a, &files, &file);
	bytes = archive_write(s->a, "mine", &files, &n);
	refused = upload(s, "POST", "/api/am/admin/v0.16/import/applications", bytes, n);
	assert_int_equal(refused.status, 400);
	assert_non_null(strstr(refused.description, "the archive has no application.json"));
}

static void import_into_an_application_keeps_what_it_has(void **state)
{
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");
	struct answer zip;

	subscribe(s, make(s, "mine"), api, "Gold");
	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'a0'},'spec':{'title':'Shop','version':'v1','api':'a0','state':'DEPRECATED'}}");
	zip = ask(s, "GET", "/api/am/admin/v0.16/export/applications?appName=mine", NULL);
	zip = upload(
		s, "POST", "/api/am/admin/v0.16/import/applications?update=true", zip.text, zip.n);
	assert_int_equal(zip.status, 201);
	assert_false(has_event(s, "application.created"));
}

static void unknown_subscription_is_named_in_the_refusal(void **state)
{
	struct scene *s = *state;
	struct answer missing = ask(s, "GET", STORE "/subscriptions/7", NULL);

	assert_int_equal(missing.status, 404);
	assert_string_equal(
		missing.description, "there is no subscription \"7\": it may have been removed");
}

static void deleted_application_is_gone(void **state)
{
	struct scene *s = *state;
	const char *path = arena_printf(s->a, STORE "/applications/%s", make(s, "mine"));

	assert_int_equal(
		ask(s, "POST", arena_printf(s->a, "%s/generate-keys", path), "{}").status, 200);
	assert_int_equal(ask(s, "DELETE", path, NULL).status, 200);
	assert_true(has_event(s, "application.deleted"));
	assert_int_equal(ask(s, "GET", path, NULL).status, 404);
	assert_int_equal(ask(s, "GET", STORE "/applications/../x", NULL).status, 501);
}

static struct scene *racing;
static const char *raced_path;
static int raced_status;

/* Another replica makes a key when the application is about to be deleted. */
static bool remove_after_a_key(
	void *self, struct arena *a, struct ref ref, const char *uid, struct err *err)
{
	racing->kube = memory_kube(&racing->memory);
	raced_status = ask(racing, "POST", raced_path, NULL).status;
	return racing->kube.remove(self, a, ref, uid, err);
}

static void key_is_not_made_while_its_application_is_deleted(void **state)
{
	struct scene *s = *state;
	const char *path;

	as("ann", ROLE_SUBSCRIBER);
	path = arena_printf(s->a, STORE "/applications/%s", make(s, "mine"));
	racing = s;
	raced_path = arena_printf(s->a, "%s/api-keys/PRODUCTION/generate", path);
	s->kube.remove = remove_after_a_key;
	assert_int_equal(ask(s, "DELETE", path, NULL).status, 200);
	assert_int_equal(raced_status, 404);
	assert_int_equal(ask(s, "GET", path, NULL).status, 404);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(number_is_unique_across_replicas),
		SCENE_TEST(fields_are_checked),
		SCENE_TEST(applications_of_one_name_can_be_changed),
		SCENE_TEST(attributes_can_be_removed),
		SCENE_TEST(name_is_looked_up_for_the_user_of_the_request),
		SCENE_TEST(subscription_waits_for_the_publisher),
		SCENE_TEST(subscriber_cannot_remove_a_block),
		SCENE_TEST(subscription_needs_a_published_api_and_its_tier),
		SCENE_TEST(api_with_subscribers_is_not_deleted),
		SCENE_TEST(keys_are_made_read_and_renewed),
		SCENE_TEST(a_request_for_an_api_key_has_no_field_that_is_ignored),
		SCENE_TEST(api_keys_are_made_and_revoked),
		SCENE_TEST(api_key_covers_all_selected_apis_or_is_refused),
		SCENE_TEST(api_keys_end_with_their_subscription_or_application),
		SCENE_TEST(subscription_to_an_api_that_is_gone_is_not_listed),
		SCENE_TEST(application_moves_with_its_subscriptions),
		SCENE_TEST(import_and_deletion_of_an_application_name_its_apis),
		SCENE_TEST(archive_without_an_application_gets_a_reason),
		SCENE_TEST(import_into_an_application_keeps_what_it_has),
		SCENE_TEST(unknown_subscription_is_named_in_the_refusal),
		SCENE_TEST(deleted_application_is_gone),
		SCENE_TEST(key_is_not_made_while_its_application_is_deleted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
