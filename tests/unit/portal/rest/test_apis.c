/* APIs from import to retirement, beside those that run in the cluster. */
#include "portal/project/archive.h"
#include "portal/rest/apiview.h"
#include "portal/rest/record.h"
#include "tests/unit/portal/rest/scene.h"

#define PUBLISHER "/api/am/publisher/v1"

static const struct json *only(struct scene *s)
{
	struct answer all = ask(s, "GET", PUBLISHER "/apis", NULL);

	assert_int_equal(json_get_int(all.json, "count", 0), 1);
	return first_of(all);
}

static int act(struct scene *s, const char *id, const char *action)
{
	return ask(s, "POST",
		arena_printf(
			s->a, PUBLISHER "/apis/change-lifecycle?action=%s&apiId=%s", action, id),
		NULL)
		.status;
}

static struct project exported(struct scene *s, const char *query)
{
	struct answer zip =
		ask(s, "GET", arena_printf(s->a, "/api/am/admin/v0.15/export/api?%s", query), NULL);
	struct project p;
	struct err err = { .msg = "" };

	if (!project_read(s->a, zip.text, zip.n, &p, &err))
		fail_msg("%d %s %s", zip.status, zip.description, err.msg);
	return p;
}

/* ---- import and export ---- */

static void import_comes_back_as_it_was(void **state)
{
	struct scene *s = *state;
	struct project p;
	const char *bytes;
	size_t n;

	project_new(s->a,
		json_format(s->a, "{'id':{'providerName':'admin','apiName':'Käse','version':'1.0'},"
				  "'context':'/k','status':'PUBLISHED','mine':'kept'}"),
		json_format(s->a, "{'swagger':'2.0','info':{'title':'Käse','version':'1.0'}}"), &p);
	project_set_file(s->a, &p, "Docs/Über.md", "# text", 6);
	bytes = project_write(s->a, &p, &n);
	assert_int_equal(upload(s, "POST", "/api/am/admin/v0.15/import/api", bytes, n).status, 200);
	assert_true(has_event(s, "api.imported"));
	assert_string_equal(text_of(only(s), "lifeCycleStatus"), "PUBLISHED");
	p = exported(s, "name=Käse&version=1.0");
	assert_string_equal(text_of(p.api, "mine"), "kept");
	assert_memory_equal(project_file(&p, "Docs/Über.md")->bytes, "# text", 6);
	assert_string_equal(
		text_of(exported(s, "name=Käse&version=1.0&preserveStatus=false").api, "status"),
		"CREATED");
	assert_non_null(project_file(
		&(struct project){
			.files = exported(s, "name=Käse&version=1.0&format=JSON").files },
		"Meta-information/api.json"));
	assert_int_equal(
		ask(s, "GET", "/api/am/admin/v0.16/export/api?name=Kas&version=1.0", NULL).status,
		404);
}

static void second_import_needs_update(void **state)
{
	struct scene *s = *state;
	const char *id;

	assert_int_equal(
		import_project(s, "overwrite=true", "Shop", "v1", "PUBLISHED").status, 404);
	assert_int_equal(
		import_project(s, "overwrite=false", "Shop", "v1", "PUBLISHED").status, 200);
	id = text_of(only(s), "id");
	assert_int_equal(
		import_project(s, "overwrite=false", "Shop", "v1", "PUBLISHED").status, 409);
	assert_int_equal(import_project(s, "overwrite=true", "Shop", "v1", "CREATED").status, 200);
	assert_string_equal(text_of(only(s), "id"), id);
	assert_string_equal(text_of(only(s), "lifeCycleStatus"), "CREATED");
	assert_int_equal(act(s, id, "Publish"), 200);
	assert_int_equal(act(s, id, "Deprecate"), 200);
	assert_int_equal(
		import_project(s, "overwrite=true", "Shop", "v1", "PUBLISHED").status, 409);
}

static void import_joins_a_running_api_and_keeps_its_state(void **state)
{
	struct scene *s = *state;
	const char *id = put_running(s, "Online-Store", "v1", "");

	assert_int_equal(
		import_project(s, "overwrite=false", "Online-Store", "v1", "CREATED").status, 200);
	assert_string_equal(text_of(only(s), "id"), id);
	assert_string_equal(text_of(only(s), "lifeCycleStatus"), "PUBLISHED");
	assert_string_equal(text_of(only(s), "context"), "/a0");
	assert_int_equal(
		ask(s, "DELETE", arena_printf(s->a, PUBLISHER "/apis/%s", id), NULL).status, 200);
	assert_true(has_event(s, "api.deleted"));
	assert_string_equal(text_of(only(s), "id"), id);
}

static void provider_is_the_callers_unless_an_administrator_keeps_it(void **state)
{
	struct scene *s = *state;

	as("pat", ROLE_PUBLISHER);
	assert_int_equal(
		import_project(s, "preserveProvider=true", "Shop", "v1", "CREATED").status, 403);
	assert_int_equal(
		import_project(s, "preserveProvider=false", "Shop", "v1", "CREATED").status, 200);
	assert_string_equal(text_of(only(s), "provider"), "pat");
}

static void context_of_another_import_is_refused(void **state)
{
	struct scene *s = *state;
	struct answer refused;

	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'wso2',"
	       "'name':'other'},'spec':{'title':'Other','version':'v1','context':'/Shop/v1'}}");
	refused = import_project(s, "overwrite=false", "Shop", "v1", "CREATED");
	assert_int_equal(refused.status, 409);
	assert_non_null(strstr(refused.description, "belongs to Other v1"));
	assert_int_equal(
		import_project(s, "overwrite=false", "Shop", "v1/x", "CREATED").status, 200);
}

static void context_of_a_running_api_is_free(void **state)
{
	struct scene *s = *state;

	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'other'},'spec':{'title':'Other','version':'v1','context':'/Shop/v1','api':'other'}}");
	assert_int_equal(import_project(s, "overwrite=false", "Shop", "v1", "CREATED").status, 200);
}

static void bad_archives_get_a_reason(void **state)
{
	struct scene *s = *state;
	struct answer refused = upload(s, "POST", "/api/am/admin/v0.16/import/api", "PK", 2);

	assert_int_equal(refused.status, 400);
	assert_non_null(strstr(refused.description, "not a zip archive"));
	refused = ask(s, "POST", "/api/am/admin/v0.16/import/api", NULL);
	assert_int_equal(refused.status, 400);
	assert_non_null(strstr(refused.description, "part \"file\""));
}

static void project_that_kubernetes_cannot_store_is_refused_with_its_size(void **state)
{
	struct scene *s = *state;
	char *noise = arena_alloc(s->a, 1000000);
	uint32_t x = 1;
	struct project p;
	struct answer refused;
	const char *bytes;
	size_t n;

	for (size_t i = 0; i < 1000000; i++) { /* what cannot be packed */
		x = x * 1664525 + 1013904223;
		noise[i] = (char)(x >> 24);
	}
	project_new(s->a, json_format(s->a, "{'id':{'apiName':'A','version':'1'}}"),
		json_format(s->a, "{'swagger':'2.0','info':{'title':'A','version':'1'}}"), &p);
	project_set_file(s->a, &p, "libs/large.jar", noise, 1000000);
	bytes = project_write(s->a, &p, &n);
	refused = upload(s, "POST", "/api/am/admin/v0.16/import/api", bytes, n);
	assert_int_equal(refused.status, 413);
	assert_non_null(strstr(refused.description, "the limit is 1048576: remove"));
	assert_null(first_of(ask(s, "GET", PUBLISHER "/apis", NULL)));
}

/* ---- states ---- */

static void state_of_a_running_api_is_kept_beside_it(void **state)
{
	struct scene *s = *state;
	const char *id = put_running(s, "Shop", "v1", "");
	struct answer history;
	struct answer refused;

	assert_int_equal(act(s, id, "Block"), 200);
	assert_true(has_event(s, "api.state"));
	assert_string_equal(text_of(only(s), "lifeCycleStatus"), "BLOCKED");
	assert_int_equal(act(s, id, "Publish"), 400);
	assert_int_equal(act(s, id, "Re-Publish"), 200);
	history =
		ask(s, "GET", arena_printf(s->a, PUBLISHER "/apis/%s/lifecycle-history", id), NULL);
	assert_int_equal(json_get_int(history.json, "count", 0), 2);
	assert_string_equal(text_of(first_of(history), "postState"), "BLOCKED");
	refused = ask(s, "DELETE", arena_printf(s->a, PUBLISHER "/apis/%s", id), NULL);
	assert_int_equal(refused.status, 409);
	assert_non_null(strstr(refused.description, "apictl delete api a0 -n shop"));
	history = ask(s, "GET", arena_printf(s->a, PUBLISHER "/apis/%s/lifecycle-state", id), NULL);
	assert_string_equal(text_of(history.json, "state"), "PUBLISHED");
	assert_int_equal(json_len(json_get(history.json, "availableTransitions")), 6);
}

static void state_in_the_cluster_counts_once_it_changes(void **state)
{
	static const char *const states[] = { "PUBLISHED", "BLOCKED" };
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "a" });

	for (size_t i = 0; i < ARRAY_LEN(states); i++) {
		put(s, arena_printf(s->a,
			       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':"
			       "{'namespace':'shop','name':'a'},'spec':{'title':'Shop','version':'v1',"
			       "'api':'a','state':'%s'}}",
			       states[i]));
		assert_string_equal(text_of(only(s), "lifeCycleStatus"), states[i]);
		assert_int_equal(act(s, id, "Deprecate"), 200);
		assert_string_equal(text_of(only(s), "lifeCycleStatus"), "DEPRECATED");
	}
	assert_int_equal(act(s, id, "Retire"), 200);
	assert_string_equal(text_of(only(s), "lifeCycleStatus"), "RETIRED");
}

/* ---- two of the same name and version ---- */

static void id_names_one_of_two_with_the_same_name(void **state)
{
	static const char *const families[] = { "publisher/v0.15", "publisher/v1", "store/v1" };
	struct scene *s = *state;
	const char *ids[] = { put_running(s, "Shop", "v1", ""), put_running(s, "Shop", "v1", "") };

	for (size_t i = 0; i < 2 * ARRAY_LEN(families); i++) {
		const char *path = arena_printf(s->a, "/api/am/%s/apis", families[i / 2]);
		const char *id = ids[i % 2];
		struct answer found =
			ask(s, "GET", arena_printf(s->a, "%s?query=id:%s", path, id), NULL);
		struct answer one = ask(s, "GET", arena_printf(s->a, "%s/%s", path, id), NULL);

		assert_int_equal(json_get_int(found.json, "count", 0), 1);
		assert_string_equal(text_of(first_of(found), "id"), id);
		assert_int_equal(one.status, 200);
		assert_string_equal(text_of(one.json, "id"), id);
		assert_string_equal(text_of(one.json, "context"), i % 2 ? "/a1" : "/a0");
	}
}

/* ---- deletion ---- */

/* A new application of its own subscribes; the application's id. */
static const char *subscribe(struct scene *s, const char *name, const char *api)
{
	struct answer app = ask(s, "POST", "/api/am/store/v1/applications",
		json_text(s->a, json_format(s->a, "{'name':%s}", name)));
	const char *id = text_of(app.json, "applicationId");

	assert_int_equal(
		ask(s, "POST", "/api/am/store/v1/subscriptions",
			json_text(s->a,
				json_format(s->a, "{'applicationId':%s,'apiId':%s}", id, api)))
			.status,
		201);
	return id;
}

static void retired_api_is_deleted_with_its_subscriptions(void **state)
{
	struct scene *s = *state;
	struct answer refused;
	const char *apps[2];
	const char *path;
	const char *id;

	assert_int_equal(
		import_project(s, "overwrite=false", "Shop", "v1", "PUBLISHED").status, 200);
	id = text_of(only(s), "id");
	path = arena_printf(s->a, PUBLISHER "/apis/%s", id);
	as("ann", ROLE_SUBSCRIBER);
	apps[0] = subscribe(s, "one", id);
	apps[1] = subscribe(s, "two", id);
	as("pat", ROLE_PUBLISHER);
	refused = ask(s, "DELETE", path, NULL);
	assert_int_equal(refused.status, 409);
	assert_non_null(strstr(refused.description, "2 applications have subscribed"));
	assert_int_equal(act(s, id, "Deprecate"), 200);
	assert_int_equal(ask(s, "DELETE", path, NULL).status, 409);
	assert_int_equal(act(s, id, "Retire"), 200);
	assert_int_equal(ask(s, "DELETE", path, NULL).status, 200);
	assert_true(has_event(s, "subscription.deleted"));
	assert_null(first_of(ask(s, "GET", PUBLISHER "/apis", NULL)));
	as("ann", ROLE_SUBSCRIBER);
	for (size_t i = 0; i < ARRAY_LEN(apps); i++)
		assert_null(first_of(ask(s, "GET",
			arena_printf(
				s->a, "/api/am/store/v1/subscriptions?applicationId=%s", apps[i]),
			NULL)));
}

static void api_of_the_cluster_is_deleted_there_whatever_its_subscriptions_are(void **state)
{
	static const char *const actions[] = { "Deprecate", "Retire" };
	struct scene *s = *state;
	const char *id = put_running(s, "Shop", "v1", "");
	struct answer refused;

	assert_int_equal(
		import_project(s, "overwrite=false", "Shop", "v1", "PUBLISHED").status, 200);
	(void)subscribe(s, "one", id);
	for (size_t i = 0; i <= ARRAY_LEN(actions); i++) {
		refused = ask(s, "DELETE", arena_printf(s->a, PUBLISHER "/apis/%s", id), NULL);
		assert_int_equal(refused.status, 409);
		assert_non_null(strstr(refused.description, "\"apictl delete api a0 -n shop\""));
		if (i < ARRAY_LEN(actions))
			assert_int_equal(act(s, id, actions[i]), 200);
	}
}

/* ---- where callers reach the gateway ---- */

/* The URL that the store gives for API a, with this in its status; "": none. */
static const char *url_with(struct scene *s, const char *id, const char *status)
{
	struct answer offer;

	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':"
		       "{'namespace':'shop','name':'a'},'status':%s}",
		       status));
	offer = ask(s, "GET", arena_printf(s->a, "/api/am/store/v1/apis/%s", id), NULL);
	return text_of(json_get(json_first(json_get(offer.json, "endpointURLs")), "URLs"), "https");
}

static void offer_has_the_url_that_callers_use(void **state)
{
	static const char document[] =
		"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
		"'name':'a'},'spec':{'title':'Shop','version':'v1','context':'%s','api':'a','document':'%s'}}";
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "a" });
	const char *path = arena_printf(s->a, "/api/am/store/v1/apis/%s/swagger", id);
	struct answer got;

	put(s, arena_printf(s->a, document, "/shop/v1",
		       "{\\\"openapi\\\":\\\"3.0.0\\\",\\\"servers\\\":[{\\\"url\\\":\\\"/shop/v1\\\"}]}"));
	assert_string_equal(url_with(s, id, "{'endpoint':'<pending>'}"), "");
	assert_non_null(strstr(ask(s, "GET", path, NULL).text, "\"url\":\"/shop/v1\""));
	assert_string_equal(
		url_with(s, id, "{'endpoint':'fd00::1'}"), "https://[fd00::1]:9095/shop/v1");
	assert_string_equal(url_with(s, id, "{'endpoint':'172.30.1.13,gw.example'}"),
		"https://172.30.1.13:9095/shop/v1");
	got = ask(s, "GET", path, NULL);
	assert_string_equal(text_of(json_first(json_get(got.json, "servers")), "url"),
		"https://172.30.1.13:9095/shop/v1");
	put(s, arena_printf(s->a, document, "/",
		       "{\\\"swagger\\\":\\\"2.0\\\",\\\"basePath\\\":\\\"/\\\"}"));
	got = ask(s, "GET", path, NULL);
	assert_string_equal(text_of(got.json, "host"), "172.30.1.13:9095");
	assert_string_equal(text_of(got.json, "basePath"), "/");
	assert_string_equal(
		url_with(s, id, "{'endpoint':'172.30.1.13'}"), "https://172.30.1.13:9095");
	assert_string_equal(
		url_with(s, id, "{'endpoint':'gw.example','children':[{'kind':'Ingress'}]}"),
		"https://gw.example");
	assert_string_equal(
		url_with(s, id, "{'endpoint':'gw.example','children':[{'kind':'HTTPRoute'}]}"),
		"https://gw.example");
}

static void offer_without_tls_says_so(void **state)
{
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "a" });
	struct answer got;

	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'a'},'spec':{'title':'Shop','version':'v1','context':'/shop','api':'a',"
	       "'scheme':'http','port':9000}}");
	assert_string_equal(url_with(s, id, "{'endpoint':'172.30.1.13'}"), "");
	got = ask(s, "GET", arena_printf(s->a, "/api/am/store/v1/apis/%s", id), NULL);
	assert_string_equal(
		text_of(json_get(json_first(json_get(got.json, "endpointURLs")), "URLs"), "http"),
		"http://172.30.1.13:9000/shop");
	assert_string_equal(json_str(json_first(json_get(got.json, "transport"))), "http");
}

/* ---- without a project ---- */

static void script_creates_changes_and_copies_an_api(void **state)
{
	static const char *const fixed[] = { "{'operations':[]}", "{'context':'/pasta'}",
		"{'endpointConfig':{'production_endpoints':{'url':'http://pasta'}}}",
		"{'lifeCycleStatus':'PUBLISHED'}" };
	struct scene *s = *state;
	struct answer made = ask(s, "POST", PUBLISHER "/apis",
		"{'name':'Pizza','version':'1.0','context':'pizza','policies':['Gold'],'visibility':'PUBLIC',"
		"'endpointConfig':{'production_endpoints':{'url':'http://pizza'}},'operations':"
		"[{'target':'/menu','verb':'GET','authType':'None','scopes':['read']}]}");
	const char *path = arena_printf(s->a, PUBLISHER "/apis/%s", text_of(made.json, "id"));
	struct answer got = ask(s, "GET", path, NULL);
	struct json *changed;

	assert_int_equal(made.status, 201);
	assert_string_equal(text_of(got.json, "context"), "/pizza/1.0");
	assert_string_equal(
		text_of(json_first(json_get(got.json, "operations")), "authType"), "None");
	changed = json_dup(s->a, got.json);
	json_set(s->a, changed, "policies", json_format(s->a, "['Unlimited','Gold']"));
	assert_int_equal(ask(s, "PUT", path, json_text(s->a, changed)).status, 200);
	assert_int_equal(json_len(json_get(ask(s, "GET", path, NULL).json, "policies")), 2);
	assert_string_equal(text_of(json_first(json_get(got.json, "operations")), "verb"), "GET");
	for (size_t i = 0; i < ARRAY_LEN(fixed); i++) {
		struct answer refused = ask(s, "PUT", path, fixed[i]);

		assert_int_equal(refused.status, 400);
		assert_non_null(strstr(refused.description, " cannot be changed here: "));
	}
	assert_non_null(strstr(
		ask(s, "GET", arena_printf(s->a, "%s/swagger", path), NULL).text, "http://pizza"));
	made = ask(s, "POST",
		arena_printf(s->a, PUBLISHER "/apis/copy-api?newVersion=2.0&apiId=%s",
			text_of(made.json, "id")),
		NULL);
	assert_int_equal(made.status, 201);
	assert_string_equal(text_of(made.json, "context"), "/pizza/2.0");
	assert_int_equal(json_get_int(ask(s, "GET", PUBLISHER "/apis", NULL).json, "count", 0), 2);
}

static void copy_changes_the_version_only(void **state)
{
	struct scene *s = *state;
	const char *id = text_of(ask(s, "POST", PUBLISHER "/apis",
					 "{'name':'Shop1','version':'1','context':'shop1'}")
					 .json,
		"id");
	struct answer made = ask(s, "POST",
		arena_printf(s->a, PUBLISHER "/apis/copy-api?newVersion=2&apiId=%s", id), NULL);

	assert_string_equal(text_of(made.json, "context"), "/shop1/2");
}

/* With a typo, an API for some would be shown to all. */
static void unknown_tier_is_refused(void **state)
{
	struct scene *s = *state;
	const char *path =
		arena_printf(s->a, PUBLISHER "/apis/%s", put_running(s, "Shop", "v1", ""));
	struct answer refused = ask(s, "PUT", path, "{'policies':['Gold','Platinum']}");

	assert_int_equal(refused.status, 400);
	assert_non_null(strstr(refused.description, "\"Platinum\""));
	assert_non_null(strstr(refused.description, "use one of Unlimited, Gold, Silver, Bronze"));
	assert_int_equal(ask(s, "PUT", path, "{'policies':'Platinum'}").status, 400);
	assert_int_equal(ask(s, "PUT", path, "{'policies':[{'name':'Platinum'}]}").status, 400);
	assert_int_equal(ask(s, "PUT", path, "{'policies':null}").status, 200);
	assert_int_equal(ask(s, "PUT", path, "{'policies':['Gold']}").status, 200);
	assert_int_equal(
		ask(s, "POST", PUBLISHER "/apis",
			"{'name':'a','version':'1','context':'/a','policies':['Platinum']}")
			.status,
		400);
}

static const struct json *operation_of(const struct json *api, const char *target)
{
	json_foreach (o, json_get(api, "operations"))
		if (str_eq(json_get_str(o, "target"), target))
			return o;
	return NULL;
}

static void operations_show_scopes_and_who_may_call(void **state)
{
	static const struct {
		const char *target;
		const char *scopes;
		const char *type;
	} expected[] = {
		{ "/own", "[\"read\",\"all\"]", "Application & Application User" },
		{ "/root", "[\"any\"]", "Application & Application User" },
		{ "/open", "[]", "None" },
		{ "/none", "[]", "None" },
		{ "/closed", "[\"one\"]", "Application & Application User" },
	};
	struct scene *s = *state;
	const struct json *document = json_format(s->a,
		"{'security':[{'jwt':['any']}],'paths':{'/root':{'get':{}},"
		"'/own':{'get':{'security':[{'jwt':['read']},{'jwt':['read','all']}]}},"
		"'/open':{'get':{'x-wso2-disable-security':true}},'/none':{'get':{'x-auth-type':'None'}},"
		"'/closed':{'get':{'x-scope':'one','x-auth-type':'None','x-wso2-disable-security':false}}}}");
	const struct entry *e = catalog_by_id(s->portal.catalog, put_running(s, "Shop", "v1", ""));
	const struct json *api = api_details(&(struct txn){ .arena = s->a }, e, document, false);

	for (size_t i = 0; i < ARRAY_LEN(expected); i++) {
		const struct json *o = operation_of(api, expected[i].target);

		assert_string_equal(json_text(s->a, json_get(o, "scopes")), expected[i].scopes);
		assert_string_equal(text_of(o, "authType"), expected[i].type);
	}
}

static void unknown_visibility_is_refused(void **state)
{
	struct scene *s = *state;
	struct answer made = ask(s, "POST", PUBLISHER "/apis",
		"{'name':'A','version':'1','visibility':'RESTRICTD'}");

	assert_int_equal(made.status, 400);
	assert_non_null(strstr(made.description, "use public, private or restricted"));
}

static void answer_to_a_change_is_the_api_as_it_is_listed(void **state)
{
	struct scene *s = *state;
	const char *running =
		put_running(s, "Shop", "v1", ",'scheme':'http','security':['jwt'],'tags':['a']");
	const char *made = text_of(
		ask(s, "POST", PUBLISHER "/apis",
			"{'name':'New','version':'1','operations':[{'target':'/a','verb':'GET'}]}")
			.json,
		"id");
	const char *const ids[] = { running, made };

	for (size_t i = 0; i < ARRAY_LEN(ids); i++) {
		const char *path = arena_printf(s->a, PUBLISHER "/apis/%s", ids[i]);
		struct answer changed = ask(s, "PUT", path, "{'description':'better'}");

		assert_int_equal(changed.status, 200);
		assert_string_equal(changed.text, ask(s, "GET", path, NULL).text);
	}
}

static void operation_needs_target_and_verb(void **state)
{
	static const char *const operations[] = { "{'target':'/a'}", "{'verb':'GET'}",
		"{'target':'/a','verb':'FETCH'}", "'/a'" };
	struct scene *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(operations); i++) {
		struct answer refused = ask(s, "POST", PUBLISHER "/apis",
			arena_printf(s->a, "{'name':'A','version':'1','operations':[%s]}",
				operations[i]));

		assert_int_equal(refused.status, 400);
		assert_non_null(strstr(refused.description, "operations: "));
	}
}

static void additional_properties_are_an_object(void **state)
{
	static const char document[] =
		"{\"swagger\":\"2.0\",\"info\":{\"title\":\"A\",\"version\":\"1\"}}";
	struct scene *s = *state;
	struct web_request r = scene_request(s, "POST", PUBLISHER "/apis/import-openapi");
	struct answer refused;

	web_add(s->a, &r.form, "inlineAPIDefinition", document);
	web_add(s->a, &r.form, "additionalProperties", "[{\"name\":\"B\"}]");
	refused = scene_send(s, &s->portal, &r);
	assert_int_equal(refused.status, 400);
	assert_non_null(strstr(refused.description, "additionalProperties: is a list"));
}

static void export_by_name_needs_an_id_if_there_are_several(void **state)
{
	struct scene *s = *state;
	struct answer refused;

	put_running(s, "Shop", "v1", "");
	put_running(s, "Shop", "v1", "");
	refused = ask(s, "GET", "/api/am/admin/v0.16/export/api?name=Shop&version=v1", NULL);
	assert_int_equal(refused.status, 409);
	assert_non_null(strstr(refused.description, "2 APIs are named Shop v1"));
}

static void document_and_picture_are_replaced(void **state)
{
	static const char document[] =
		"openapi: 3.0.1\ninfo: {title: Menu, version: v1}\npaths: {/a: {get: {}}}";
	static const char picture[] = "\x89PNG\r\n\x1a\n....";
	struct scene *s = *state;
	struct answer made =
		upload(s, "POST", PUBLISHER "/apis/import-openapi", document, sizeof(document) - 1);
	const char *path = arena_printf(s->a, PUBLISHER "/apis/%s", text_of(made.json, "id"));
	const char *image = arena_printf(s->a, "%s/thumbnail", path);

	assert_int_equal(made.status, 201);
	assert_string_equal(text_of(made.json, "name"), "Menu");
	assert_int_equal(ask(s, "GET", image, NULL).status, 404);
	assert_int_equal(upload(s, "PUT", image, "<svg/>", 6).status, 415);
	assert_int_equal(upload(s, "PUT", image, picture, sizeof(picture) - 1).status, 200);
	assert_int_equal(ask(s, "GET", image, NULL).n, sizeof(picture) - 1);
	assert_int_equal(
		upload(s, "PUT", arena_printf(s->a, "%s/swagger", path),
			"swagger: '2.0'\ninfo: {title: Menu, version: v1}\npaths: {/b: {get: {}}}",
			70)
			.status,
		200);
	assert_non_null(strstr(ask(s, "GET", path, NULL).text, "\"/b\""));
	assert_int_equal(ask(s, "GET", image, NULL).status, 200);
	made = upload(s, "POST", PUBLISHER "/apis/validate-openapi", "info: 1", 7);
	assert_false(json_get_bool(made.json, "isValid", true));
}

static void missing_field_is_named(void **state)
{
	static const struct {
		const char *method;
		const char *target;
		const char *body;
		const char *words;
	} cases[] = {
		{ "POST", PUBLISHER "/apis/change-lifecycle?action=Publish", NULL,
			"apiId is missing" },
		{ "GET", PUBLISHER "/subscriptions", NULL, "apiId is missing" },
		{ "POST", PUBLISHER "/subscriptions/block-subscription", NULL,
			"subscriptionId is missing" },
		{ "POST", "/api/am/store/v1/subscriptions", "{'applicationId':'x'}",
			"apiId is missing" },
		{ "POST", "/api/am/store/v0.15/applications/generate-keys", "{}",
			"applicationId is missing" },
		{ "GET", "/api/am/admin/v0.16/export/api?name=Shop", NULL, "version is missing" },
		{ "GET", "/api/am/admin/v0.16/export/applications", NULL, "appName is missing" },
		{ "POST", PUBLISHER "/apis", "{'name':'A','version':1}",
			"version: is a number, expected a string" },
	};
	struct scene *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct answer refused = ask(s, cases[i].method, cases[i].target, cases[i].body);

		if (refused.status != 400 || !strstr(refused.description, cases[i].words))
			fail_msg("%d \"%s\" lacks \"%s\"", refused.status, refused.description,
				cases[i].words);
	}
}

static void what_is_not_there_says_what_is(void **state)
{
	struct scene *s = *state;
	struct answer missing = ask(s, "GET", "/api/am/store/v1/apis/7/comments", NULL);

	assert_int_equal(missing.status, 501);
	assert_non_null(strstr(missing.description,
		"it implements apis, throttling-policies, applications, subscriptions"));
	assert_int_equal(ask(s, "PATCH", "/api/am/publisher/v1/api-products", "{}").status, 501);
	assert_non_null(strstr(ask(s, "GET", "/api/am/analytics", NULL).description,
		"it implements admin, publisher and store"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(import_comes_back_as_it_was),
		SCENE_TEST(second_import_needs_update),
		SCENE_TEST(import_joins_a_running_api_and_keeps_its_state),
		SCENE_TEST(provider_is_the_callers_unless_an_administrator_keeps_it),
		SCENE_TEST(context_of_another_import_is_refused),
		SCENE_TEST(context_of_a_running_api_is_free),
		SCENE_TEST(bad_archives_get_a_reason),
		SCENE_TEST(project_that_kubernetes_cannot_store_is_refused_with_its_size),
		SCENE_TEST(state_of_a_running_api_is_kept_beside_it),
		SCENE_TEST(state_in_the_cluster_counts_once_it_changes),
		SCENE_TEST(id_names_one_of_two_with_the_same_name),
		SCENE_TEST(retired_api_is_deleted_with_its_subscriptions),
		SCENE_TEST(api_of_the_cluster_is_deleted_there_whatever_its_subscriptions_are),
		SCENE_TEST(offer_has_the_url_that_callers_use),
		SCENE_TEST(offer_without_tls_says_so),
		SCENE_TEST(script_creates_changes_and_copies_an_api),
		SCENE_TEST(copy_changes_the_version_only),
		SCENE_TEST(unknown_tier_is_refused),
		SCENE_TEST(operations_show_scopes_and_who_may_call),
		SCENE_TEST(unknown_visibility_is_refused),
		SCENE_TEST(answer_to_a_change_is_the_api_as_it_is_listed),
		SCENE_TEST(operation_needs_target_and_verb),
		SCENE_TEST(additional_properties_are_an_object),
		SCENE_TEST(export_by_name_needs_an_id_if_there_are_several),
		SCENE_TEST(document_and_picture_are_replaced),
		SCENE_TEST(missing_field_is_named),
		SCENE_TEST(what_is_not_there_says_what_is),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
