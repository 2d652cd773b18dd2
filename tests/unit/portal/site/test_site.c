/* What the pages ask: searching operations, and calls to gateways. */
#include "lib/api/document/published.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "tests/unit/portal/site/site.h"

static int setup(void **state)
{
	struct scene *s;

	site_setup(state);
	s = *state;
	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'store'},'spec':{'title':'Store','version':'v1','context':'/store','api':'store',"
	       "'description':'Fruit and shoes','operations':["
	       "{'method':'GET','path':'/products','summary':'All products'},"
	       "{'method':'GET','path':'/shops/{id}/open'},"
	       "{'method':'POST','path':'/orders','summary':'Order something'}]}}");
	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'staff',"
	       "'name':'pay'},'spec':{'title':'Payroll','version':'v1','context':'/','api':'pay',"
	       "'scheme':'http','port':9000,'visibility':'roles','roles':['staff'],"
	       "'operations':[{'method':'GET','path':'/orders'}]}}");
	return 0;
}

/* ---- search ---- */

/* "Store: GET /products" for each API that is found. */
static const char *found(struct scene *s, const char *q)
{
	struct str text;
	struct txn t;

	s->request = (struct web_request){ .method = "GET", .path = APIS, .body = "" };
	web_add(s->a, &s->request.query, "q", q);
	t = scene_run(s, router_handle);
	assert_int_equal(t.response.status, 200);
	str_init(&text, s->a, 1000);
	json_foreach (api, json_get(reply_of(s, &t), "apis")) {
		str_addf(&text, "%s:", json_get_str(api, "title"));
		json_foreach (o, json_get(api, "operations"))
			str_addf(&text, " %s %s", json_get_str(o, "method"),
				json_get_str(o, "path"));
	}
	return text.ptr;
}

/* Repeats the last request. */
static const struct json *first_api(struct scene *s)
{
	struct txn t = scene_run(s, router_handle);

	return json_first(json_get(reply_of(s, &t), "apis"));
}

static void search_finds_apis_and_operations(void **state)
{
	struct scene *s = *state;

	assert_string_equal(found(s, ""), "Store:");
	assert_string_equal(found(s, "SHOES"), "Store:");
	assert_string_equal(found(s, "order"), "Store: POST /orders");
	assert_string_equal(found(s, "store products"), "Store: GET /products");
	assert_string_equal(found(s, "/store/products"), "Store: GET /products");
	assert_string_equal(found(s, "/shops/7/open"), "Store: GET /shops/{id}/open");
	assert_string_equal(found(s, "store payroll"), "");
}

static void hidden_apis_are_not_found(void **state)
{
	struct scene *s = *state;

	assert_string_equal(found(s, "payroll"), "");
	vec_add(s->a, &caller.groups, arena_dup(s->a, "staff"));
	assert_string_equal(found(s, "payroll"), "Payroll:");
}

static void put_hooks(struct scene *s)
{
	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'hooks'},'spec':{'title':'Admin','version':'v1','context':'/admin','category':'Tools',"
	       "'description':'Has webhooks','digest':'sha256:0f','api':'hooks','operations':["
	       "{'method':'POST','path':'/places','summary':'Create a place','fields':'id passenger_name'},"
	       "{'method':'GET','path':'/webhooks','summary':'List all webhooks'},"
	       "{'method':'GET','path':'/webhooks/{id}'},{'method':'PUT','path':'/webhooks/{id}'},"
	       "{'method':'DELETE','path':'/webhooks/{id}'},"
	       "{'method':'POST','path':'/webhooks/{id}/test','summary':'Test a webhook'},"
	       "{'method':'POST','path':'/webhooks','summary':'Set up a webhook'},"
	       "{'method':'POST','path':'/pay','tags':['Payments']}]}}");
}

static void search_ranks_operations_and_counts_them(void **state)
{
	struct scene *s = *state;

	put_hooks(s);
	assert_string_equal(
		found(s, "create webhook"), "Admin: POST /webhooks POST /webhooks/{id}/test");
	assert_true(str_starts(found(s, "webhook"), "Admin: GET /webhooks POST /webhooks "));
	assert_int_equal(json_get_int(first_api(s), "matches", 0), 6);
	assert_int_equal(json_len(json_get(first_api(s), "operations")), 5);
	web_add(s->a, &s->request.query, "api", json_get_str(first_api(s), "id"));
	assert_int_equal(json_len(json_get(first_api(s), "operations")), 6);
}

static void search_finds_tags_and_fields(void **state)
{
	struct scene *s = *state;

	put_hooks(s);
	assert_string_equal(found(s, "Payments"), "Admin: POST /pay");
	assert_string_equal(found(s, "passenger"), "Admin: POST /places");
	assert_string_equal(json_get_str(json_first(json_get(first_api(s), "operations")), "field"),
		"passenger_name");
}

static void search_prefers_whole_summaries_and_tolerates_typos(void **state)
{
	struct scene *s = *state;

	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'box'},'spec':{'title':'Box','version':'v1','context':'/box','api':'box','operations':["
	       "{'method':'PUT','path':'/files/upload','summary':'Upload part of file','tags':['Uploads']},"
	       "{'method':'POST','path':'/files/content','summary':'Upload file','tags':['Uploads']},"
	       "{'method':'GET','path':'/bookings/{id}','summary':'Get a booking'},"
	       "{'method':'DELETE','path':'/bookings/{id}','summary':'Delete a booking',"
	       "'description':'Deletes a booking, cancelling the hold.'}]}}");
	assert_string_equal(found(s, "upload file"), "Box: POST /files/content PUT /files/upload");
	assert_string_equal(found(s, "cancel booking"), "Box: DELETE /bookings/{id}");
	assert_string_equal(found(s, "bookng"), "Box: GET /bookings/{id} DELETE /bookings/{id}");
	assert_string_equal(found(s, "delete bokoing"), "Box: DELETE /bookings/{id}");
	assert_string_equal(found(s, "bokng"), "");
}

static void catalogue_is_ordered_and_filtered_by_category(void **state)
{
	struct scene *s = *state;

	put_hooks(s);
	assert_string_equal(found(s, ""), "Admin:Store:");
	web_add(s->a, &s->request.query, "category", "Other");
	assert_null(first_api(s));
}

static void put_parcels(
	struct scene *s, const char *version, const char *state, const char *summary)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
		       "'name':'%s'},'spec':{'title':'Parcels','version':'%s','context':'/%s','api':'%s',"
		       "'state':'%s','operations':[{'method':'GET','path':'/parcels','summary':'%s'}]}}",
		       version, version, version, version, state, summary));
}

static void search_prefers_the_newest_version_that_accepts_subscribers(void **state)
{
	struct scene *s = *state;

	put_parcels(s, "v1", "DEPRECATED", "Track");
	put_parcels(s, "v2", "PUBLISHED", "Track one parcel");
	put_parcels(s, "v10", "PUBLISHED", "Track one parcel");
	put_parcels(s, "v11", "DEPRECATED", "Track one parcel");
	assert_true(str_starts(found(s, "track"), "Parcels: GET /parcels"));
	assert_string_equal(json_get_str(first_api(s), "version"), "v10");
}

static void search_finds_the_section_on_authentication(void **state)
{
	struct scene *s = *state;

	assert_string_equal(found(s, "store authentication"), "Store:");
	assert_true(json_get_bool(first_api(s), "authentication", false));
	assert_string_equal(found(s, "api key"), "Store:");
	assert_string_equal(found(s, "store"), "Store:");
	assert_false(json_get_bool(first_api(s), "authentication", true));
}

static void catalogue_has_pages_and_the_figures_of_its_cards(void **state)
{
	struct scene *s = *state;

	put_hooks(s);
	assert_string_equal(found(s, ""), "Admin:Store:");
	web_add(s->a, &s->request.query, "offset", "1");
	assert_string_equal(json_get_str(first_api(s), "title"), "Store");
	assert_int_equal(json_get_int(first_api(s), "operationCount", 0), 3);
	assert_int_equal(json_len(json_get(first_api(s), "preview")), 3);
	assert_string_equal(json_get_str(json_get(first_api(s), "plan"), "name"), "Unlimited");
}

static void only_publishers_see_namespaces_and_digests(void **state)
{
	struct scene *s = *state;
	const char *path = arena_printf(s->a, APIS "/%s",
		catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "hooks" }));

	put_hooks(s);
	assert_null(strstr(text_at(s, path), "\"shop\""));
	assert_null(strstr(text_at(s, APIS), "\"shop\""));
	assert_null(strstr(text_at(s, path), "sha256:0f"));
	caller.role = ROLE_PUBLISHER;
	assert_non_null(strstr(text_at(s, path), "\"namespace\":\"shop\""));
	assert_non_null(strstr(text_at(s, path), "sha256:0f"));
}

/* ---- texts ---- */

static void catalogue_is_there_as_text(void **state)
{
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "store" });
	const char *markdown = arena_printf(s->a, APIS "/%s/markdown", id);
	const char *entities = text_at(s, "/api/portal/v1/catalog-info.yaml");

	assert_non_null(strstr(text_at(s, "/llms.txt"),
		arena_printf(s->a, "- [Store v1](https://portal%s): Fruit and shoes\n", markdown)));
	assert_non_null(strstr(text_at(s, markdown), "- `POST /orders`: Order something\n"));
	assert_non_null(strstr(entities, "\"name\":\"store-v1\""));
	assert_null(strstr(entities, "payroll"));
}

static void markdown_has_parameters_and_bodies_of_a_packed_document(void **state)
{
	struct scene *s = *state;
	const struct json *document = json_format(s->a,
		"{'openapi':'3.1.0','paths':{'/a':{'parameters':[{'name':'dry','in':'query','schema':"
		"{'type':'boolean'}}],'post':{'requestBody':{'content':{'application/json':{'schema':"
		"{'$ref':'#/components/schemas/A'}}}}}}},'components':{'schemas':{'A':{'required':['name'],"
		"'properties':{'id':{'readOnly':true},'name':{'type':'string','description':'Full'},"
		"'parent':{'$ref':'#/components/schemas/A'}}}}}}");
	const char *text;

	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
		       "'name':'a'},'spec':{'title':'A','version':'v1','context':'/a','api':'a','document':'%s',"
		       "'operations':[{'method':'POST','path':'/a'}]}}",
		       published_pack(s->a, json_text(s->a, document))));
	text = text_at(s, arena_printf(s->a, APIS "/%s/markdown",
				  catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "a" })));
	assert_non_null(strstr(text, "  - Parameters\n    - `dry` (boolean, in query)\n"
				     "  - Request body\n    - `name` (string, required): Full\n"));
	assert_non_null(strstr(text, "`parent.parent.name`"));
	assert_null(strstr(text, "`id`"));
}

static void markdown_lists_every_scope_of_an_operation(void **state)
{
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "a" });

	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
	       "'name':'a'},'spec':{'title':'A','version':'v1','context':'/a','api':'a','operations':["
	       "{'method':'GET','path':'/a','scopes':['read','write']},"
	       "{'method':'PUT','path':'/a','scopes':['read','write'],'allScopes':true}]}}");
	assert_non_null(strstr(text_at(s, arena_printf(s->a, APIS "/%s/markdown", id)),
		"- `GET /a` (scope read or write)\n- `PUT /a` (scope read and write)\n"));
}

static void markdown_keeps_variants_apart(void **state)
{
	struct scene *s = *state;
	const struct json *document = json_format(s->a,
		"{'openapi':'3.1.0','paths':{'/a#pay':{'post':{'requestBody':{'content':{'application/json':{'schema':"
		"{'properties':{'currency':{'enum':['eur','gbp']},'source':{'oneOf':["
		"{'title':'Card','properties':{'name':{}}},{'title':'Bank','properties':{'name':{}}}]}}}}}}}}}}");

	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'shop',"
		       "'name':'a'},'spec':{'title':'A','version':'v1','context':'/a','api':'a','document':'%s',"
		       "'operations':[{'method':'POST','path':'/a','documentPath':'/a#pay'}]}}",
		       published_pack(s->a, json_text(s->a, document))));
	assert_non_null(strstr(
		text_at(s, arena_printf(s->a, APIS "/%s/markdown",
				   catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "a" }))),
		"    - `currency` (any, one of \"eur\" \"gbp\")\n    - `source` (any)\n"
		"    - Variant Card\n      - `source.name` (any)\n"
		"    - Variant Bank\n      - `source.name` (any)\n"));
}

/* ---- calls ---- */

static struct txn_fetch fetched;

static void gateway(void *self, struct arena *a, struct txn_fetch *f)
{
	(void)self;
	vec_add(a, &f->lines, arena_dup(a, "X-Made-By:  test"));
	f->status = 201;
	f->body = "<b>made</b>";
	f->body_n = strlen(f->body);
	f->took_ms = 7;
	if (str_ends(f->url, "/down")) {
		f->status = 0;
		f->body = f->url;
	}
	fetched = *f;
}

static struct txn call(struct scene *s, const char *ns, const char *name, const char *body)
{
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, ns, name });

	s->fetch = (struct fetch_ops){ NULL, gateway };
	fetched = (struct txn_fetch){ .url = NULL };
	s->request = (struct web_request){ .method = "POST",
		.path = arena_printf(s->a, APIS "/%s/call", id),
		.peer = "192.0.2.1",
		.body = json_text(s->a, json_format(s->a, body)) };
	s->request.body_n = strlen(s->request.body);
	return scene_run(s, router_handle);
}

static void call_goes_to_the_gateway_and_comes_back_as_data(void **state)
{
	struct scene *s = *state;
	struct txn t = call(s, "shop", "store",
		"{'method':'PUT','path':'/orders?x=1','headers':{'Authorization':'Bearer t'},'body':'{}'}");
	const struct json *reply = reply_of(s, &t);

	assert_int_equal(t.response.status, 200);
	assert_string_equal(fetched.url, "https://store.shop.svc:9095/store/orders?x=1");
	assert_string_equal(fetched.method, "PUT");
	assert_string_equal(fetched.form, "{}");
	assert_string_equal(fetched.headers[1], "Authorization: Bearer t");
	assert_non_null(fetched.headers[2]);
	assert_string_equal(fetched.headers[2], "X-Forwarded-For: 192.0.2.1");
	assert_int_equal(json_get_int(reply, "status", 0), 201);
	assert_int_equal(json_get_int(reply, "ms", 0), 7);
	assert_string_equal(json_get_str(reply, "body"), "<b>made</b>");
	assert_string_equal(json_str(json_at(json_first(json_get(reply, "headers")), 1)), "test");
}

static void failed_call_does_not_name_the_service(void **state)
{
	const struct txn t = call(*state, "shop", "store", "{'method':'GET','path':'/down'}");

	assert_int_equal(t.response.status, 502);
	assert_null(strstr(t.response.body, ".svc"));
	assert_non_null(strstr(t.cause, "store.shop.svc"));
}

static void body_in_base64_keeps_every_byte(void **state)
{
	call(*state, "shop", "store", "{'method':'POST','path':'/orders','bodyBase64':'YQD/'}");
	assert_int_equal(fetched.form_n, 3);
	assert_memory_equal(fetched.form, "a\0\xff", 3);
}

static void gateway_without_tls_is_called_at_its_port(void **state)
{
	struct scene *s = *state;

	caller.role = ROLE_ADMIN;
	assert_int_equal(
		call(s, "staff", "pay", "{'method':'GET','path':'/orders'}").response.status, 200);
	assert_string_equal(fetched.url, "http://pay.staff.svc:9000/orders");
}

static void what_is_not_a_call_is_refused(void **state)
{
	static const char *const bodies[] = {
		"{}",
		"{'method':'POST','path':'/orders','bodyBase64':'!'}",
		"{'method':'TRACE','path':'/orders'}",
		"{'method':'GET','path':'orders'}",
		"{'method':'GET','path':'/a b'}",
		"{'method':'GET','path':'/a\\nb'}",
		"{'method':'GET','path':'/','headers':{'Host':'x'}}",
		"{'method':'GET','path':'/','headers':{'X-A':'b\\r\\nHost: x'}}",
		"{'method':'GET','path':'/','headers':{'X-A':7}}",
		"{'method':'GET','path':'/','headers':{'':'x'}}",
		"{'method':'GET','path':'/','headers':{'x-forwarded-for':'192.0.2.9'}}",
		"{'method':'GET','path':'/','headers':{'Forwarded':'for=192.0.2.9'}}",
	};
	struct scene *s = *state;

	for (size_t i = 0; i < ARRAY_LEN(bodies); i++) {
		assert_int_equal(call(s, "shop", "store", bodies[i]).response.status, 400);
		assert_null(fetched.url);
	}
	assert_int_equal(
		call(s, "staff", "pay", "{'method':'GET','path':'/'}").response.status, 404);
	assert_null(fetched.url);
	caller = (struct caller){ .user = NULL };
	assert_int_equal(
		call(s, "shop", "store", "{'method':'GET','path':'/'}").response.status, 401);
	assert_null(fetched.url);
}

#define a_test(name) cmocka_unit_test_setup_teardown(name, setup, scene_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		a_test(search_finds_apis_and_operations),
		a_test(hidden_apis_are_not_found),
		a_test(search_ranks_operations_and_counts_them),
		a_test(search_prefers_whole_summaries_and_tolerates_typos),
		a_test(search_finds_tags_and_fields),
		a_test(catalogue_is_ordered_and_filtered_by_category),
		a_test(search_prefers_the_newest_version_that_accepts_subscribers),
		a_test(search_finds_the_section_on_authentication),
		a_test(catalogue_has_pages_and_the_figures_of_its_cards),
		a_test(only_publishers_see_namespaces_and_digests),
		a_test(markdown_lists_every_scope_of_an_operation),
		a_test(markdown_keeps_variants_apart),
		a_test(catalogue_is_there_as_text),
		a_test(markdown_has_parameters_and_bodies_of_a_packed_document),
		a_test(failed_call_does_not_name_the_service),
		a_test(body_in_base64_keeps_every_byte),
		a_test(call_goes_to_the_gateway_and_comes_back_as_data),
		a_test(gateway_without_tls_is_called_at_its_port),
		a_test(what_is_not_a_call_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
