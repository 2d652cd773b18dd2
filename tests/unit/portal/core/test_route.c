/* Routes: who is answered, and with what refusal. */
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "tests/support/unit.h"

static void tell(struct txn *t)
{
	web_reply_text(&t->response, 200, "text/plain", t->params[0] ? t->params[0] : "");
}

static void tell_name(struct txn *t)
{
	web_reply_text(&t->response, 200, "text/plain", json_get_str(t->json, "name"));
}

static const struct route routes[] = {
	{ "GET", "/open", ROLE_NONE, NULL, BODY_NONE, false, "", tell, NULL, false, false },
	{ "GET", "/apis/{id}", ROLE_SUBSCRIBER, "apim:subscribe", BODY_NONE, false, "", tell, NULL,
		false, false },
	{ "DELETE", "/apis/{id}", ROLE_PUBLISHER, "apim:api_delete apim:api_create", BODY_NONE,
		false, "", tell, NULL, false, false },
	{ "POST", "/{version:v0.15|v1}/things", ROLE_NONE, NULL, BODY_JSON, false, "", tell_name,
		"name! ?limit colour ?kind!", false, false },
	{ "GET", "/apis/" ROUTE_ALL_BELOW, ROLE_NONE, NULL, BODY_NONE, false, NULL, tell, NULL,
		false, false },
};

static struct caller visitor;

static bool identify(struct txn *t)
{
	t->caller = visitor;
	return true;
}

static const struct route_table table = { routes, ARRAY_LEN(routes) };
static const struct route_table *const tables[] = { &table };
static const struct router router = { tables, 1, identify };

static struct web_response ask(
	struct arena *a, const char *method, const char *path, const char *body)
{
	struct web_request request = { .method = method, .path = path, .body = body };
	struct portal portal = { .is_loading = false };
	struct txn t = { .arena = a, .portal = &portal, .router = &router, .request = &request };

	request.body_n = strlen(body);
	router_handle(&t);
	return t.response;
}

static void path_finds_its_handler(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	visitor = (struct caller){ .user = "ann", .role = ROLE_SUBSCRIBER };
	assert_int_equal(ask(a, "GET", "/open", "").status, 200);
	assert_string_equal(ask(a, "GET", "/apis/a%b", "").body, "a%b");
	assert_int_equal(ask(a, "HEAD", "/apis/7", "").status, 200);
	assert_int_equal(ask(a, "GET", "/apis", "").status, 404);
	assert_string_equal(ask(a, "GET", "/apis/", "").body, "");
	assert_string_equal(ask(a, "GET", "/apis/7/docs/8", "").body, "");
	assert_int_equal(ask(a, "GET", "/ope", "").status, 404);
	assert_int_equal(ask(a, "POST", "/v2/things", "{}").status, 404);
}

static void other_method_gets_those_that_there_are(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct web_response r = ask(a, "PATCH", "/apis/7", "");

	(void)state;
	assert_int_equal(r.status, 405);
	assert_string_equal(web_get(&r.headers, "Allow"), "GET, DELETE");
}

static void right_depends_on_role_and_scope(void **state)
{
	static const struct {
		struct caller caller;
		int get;
		int remove;
	} cases[] = {
		{ { .user = NULL }, 401, 401 },
		{ { .user = "ann", .role = ROLE_SUBSCRIBER }, 200, 403 },
		{ { .user = "ann", .role = ROLE_PUBLISHER }, 200, 200 },
		{ { .user = "ann", .role = ROLE_ADMIN, .scope = "apim:api_view" }, 403, 403 },
		{ { .user = "ann", .role = ROLE_ADMIN, .scope = "x apim:api_create" }, 403, 200 },
		{ { .user = "ann", .role = ROLE_ADMIN, .scope = "apim:subscribe" }, 200, 403 },
		{ { .user = "ann", .role = ROLE_ADMIN, .scope = "" }, 403, 403 },
	};
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		visitor = cases[i].caller;
		assert_int_equal(ask(a, "GET", "/apis/7", "").status, cases[i].get);
		assert_int_equal(ask(a, "DELETE", "/apis/7", "").status, cases[i].remove);
	}
}

static void body_is_an_object_or_refused(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)state;
	assert_string_equal(ask(a, "POST", "/v1/things", "{\"name\":\"x\"}").body, "x");
	assert_int_equal(ask(a, "POST", "/v1/things", "[]").status, 400);
	assert_int_equal(ask(a, "POST", "/v1/things", "{").status, 400);
}

static void body_to_a_wrong_path_is_read_for_a_better_answer(void **state)
{
	const struct route none = { .body = BODY_NONE };

	(void)state;
	assert_int_equal(router_max_body(NULL), ROUTE_MAX_BODY);
	assert_int_equal(router_max_body(&none), ROUTE_MAX_BODY);
}

static void document_lists_every_route(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *paths = json_get(router_openapi(&router, a, "https://portal"), "paths");

	(void)state;
	assert_int_equal(json_len(paths), 3);
	assert_non_null(json_path(paths, "/{version}/things", "post", NULL));
	assert_non_null(json_path(paths, "/apis/{id}", "delete", "security", NULL));
	assert_null(json_path(paths, "/open", "get", "security", NULL));
}

static void document_names_the_fields(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *o = json_path(router_openapi(&router, a, "https://portal"), "paths",
		"/{version}/things", "post", NULL);

	(void)state;
	assert_string_equal(json_text(a, json_path(o, "requestBody", "content", "application/json",
						 "schema", NULL)),
		"{\"type\":\"object\",\"properties\":{\"name\":{},\"colour\":{}},\"required\":[\"name\"]}");
	assert_string_equal(json_text(a, json_get(o, "parameters")),
		"[{\"name\":\"version\",\"in\":\"path\",\"required\":true,\"schema\":{\"type\":\"string\"}},"
		"{\"name\":\"limit\",\"in\":\"query\",\"required\":false,\"schema\":{\"type\":\"string\"}},"
		"{\"name\":\"kind\",\"in\":\"query\",\"required\":true,\"schema\":{\"type\":\"string\"}}]");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(path_finds_its_handler),
		cmocka_unit_test(other_method_gets_those_that_there_are),
		cmocka_unit_test(right_depends_on_role_and_scope),
		cmocka_unit_test(body_is_an_object_or_refused),
		cmocka_unit_test(body_to_a_wrong_path_is_read_for_a_better_answer),
		cmocka_unit_test(document_lists_every_route),
		cmocka_unit_test(document_names_the_fields),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
