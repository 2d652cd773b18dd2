/* Who may what: every resource, every method, every role, by the portal's own routes and with real
 * tokens. A new route needs a cell in rights.h. */
#include "tests/unit/portal/server/rights.h"

static enum role least(char cell)
{
	return cell == 'c'	    ? ROLE_CUSTOMER
	       : cell == 's'	    ? ROLE_SUBSCRIBER
	       : strchr("np", cell) ? ROLE_PUBLISHER
	       : cell == 'a'	    ? ROLE_ADMIN
				    : ROLE_NONE;
}

static bool is_right(char cell, enum role role, int status, int of_nobody)
{
	if (cell == '.')
		return status == 405;
	if (cell == '*')
		return status == of_nobody && status != 405 && status != 500;
	if (role < least(cell))
		return status == (role == ROLE_NONE ? 401 : 403);
	return status != 401 && status != 403 && status != 405 && status < 500;
}

static void every_cell_is_as_the_table_has_it(void **state)
{
	static const char *const users[] = { NULL, "cus", "ann", "pat", "admin" };
	struct scene *s = *state;
	const char *callers[ROLE_ADMIN + 1];

	for (enum role role = ROLE_NONE; role <= ROLE_ADMIN; role++)
		callers[role] = token_of(s, users[role], role, all_scopes);
	for (size_t i = 0; i < ARRAY_LEN(rights); i++)
		for (size_t m = 0; m < ARRAY_LEN(methods); m++) {
			const char *path = path_for(s, rights[i].path, ID + 1, ID + 1);
			int of_nobody = 0;

			for (enum role role = ROLE_NONE; role <= ROLE_ADMIN; role++) {
				int status =
					ask_as(s, callers[role], methods[m], path, "{}").status;

				of_nobody = role == ROLE_NONE ? status : of_nobody;
				if (!is_right(rights[i].cells[m], role, status, of_nobody))
					fail_msg("%s %s as %s: %d", methods[m], path,
						role_name(role), status);
			}
		}
}

static void table_has_every_route(void **state)
{
	struct scene *s = *state;
	const char *params[TXN_MAX_PARAMS];
	const char *allow;

	for (size_t i = 0; i < portal_router.n; i++)
		for (const struct route *r = portal_router.tables[i]->at;
			r < portal_router.tables[i]->at + portal_router.tables[i]->n; r++) {
			bool found = false;

			for (size_t c = 0; c < ARRAY_LEN(rights) * ARRAY_LEN(methods); c++)
				found = found ||
					router_find(&portal_router, s->a,
						methods[c % ARRAY_LEN(methods)],
						path_for(s, rights[c / ARRAY_LEN(methods)].path,
							ID + 1, ID + 1),
						params, &allow) == r;
			if (!found)
				fail_msg("%s %s is not in the table of rights", r->method, r->path);
		}
}

/* A token for programs may do what its scopes allow. */
static void scopes_of_the_originals_clients_are_enough(void **state)
{
	struct scene *s = *state;
	const char *login = token_of(s, "admin", ROLE_ADMIN,
		"apim:api_delete apim:api_view apim:app_import_export apim:app_owner_change "
		"apim:subscribe apim:api_publish apim:api_import_export");
	const char *get_keys =
		token_of(s, "admin", ROLE_ADMIN, "apim:api_view apim:subscribe apim:api_publish");
	const char *other = token_of(s, "admin", ROLE_ADMIN, "openid");

	for (size_t c = 0; c < ARRAY_LEN(rights) * ARRAY_LEN(methods); c++) {
		const char *method = methods[c % ARRAY_LEN(methods)];
		const char *row = rights[c / ARRAY_LEN(methods)].path;
		const char *path = path_for(s, row, ID + 1, ID + 1);

		if (least(rights[c / ARRAY_LEN(methods)].cells[c % ARRAY_LEN(methods)]) ==
				ROLE_NONE ||
			!str_starts(path, "/api/"))
			continue;
		assert_int_not_equal(ask_as(s, login, method, path, "{}").status, 403);
		if (str_starts(path, STORE) || str_starts(path, OLD) ||
			(str_starts(path, PUBLISHER "/apis") && str_eq(method, "GET") &&
				!str_ends(path, "/export")))
			assert_int_not_equal(ask_as(s, get_keys, method, path, "{}").status, 403);
		assert_int_equal(ask_as(s, other, method, path, "{}").status, 403);
	}
}

/* By its id, by every route that takes one. */
static void somebody_elses_application_is_not_found(void **state)
{
	struct scene *s = *state;
	const char *ann = token_of(s, "ann", ROLE_SUBSCRIBER, all_scopes);
	const char *others[] = { token_of(s, "bob", ROLE_SUBSCRIBER, all_scopes),
		token_of(s, "pat", ROLE_PUBLISHER, all_scopes) };
	const char *api = put_running(s, "Shop", "v1", "");
	const char *id =
		text_of(ask_as(s, ann, "POST", STORE "/applications", "{'name':'hers'}").json,
			"applicationId");
	const char *body = arena_printf(s->a,
		"{'name':'mine','applicationId':'%s','apiId':'%s','keyType':'PRODUCTION','apikey':'a.b.c'}",
		id, api);
	const char *subscription = text_of(
		ask_as(s, ann, "POST", STORE "/subscriptions", body).json, "subscriptionId");
	const char *key = text_of(
		ask_as(s, ann, "POST",
			arena_printf(s->a, STORE "/applications/%s/generate-keys", id), "{}")
			.json,
		"consumerKey");
	const char *before;

	assert_string_not_equal(key, "");
	body = arena_printf(s->a, "{'consumerKey':'%s',%s", key, body + 1);
	before = json_text(s->a, memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", id));
	for (size_t c = 0; c < ARRAY_LEN(rights) * ARRAY_LEN(methods); c++) {
		const char *method = methods[c % ARRAY_LEN(methods)];
		const char *row = rights[c / ARRAY_LEN(methods)].path;
		const char *path = path_for(s, row, id, subscription);

		if (!strchr("cs", rights[c / ARRAY_LEN(methods)].cells[c % ARRAY_LEN(methods)]))
			continue;
		if (str_ends(path, "/generate-keys") || str_ends(path, "/subscriptions"))
			path = arena_printf(s->a, "%s?applicationId=%s", path, id);
		else if (!strchr(row, '{') && !str_ends(path, "/regenerate-consumersecret"))
			continue; /* names none */
		for (size_t i = 0; i < ARRAY_LEN(others); i++) {
			int status = ask_as(s, others[i], method, path, body).status;

			if (status != 404)
				fail_msg("%s %s: %d", method, path, status);
		}
	}
	assert_string_equal(before,
		json_text(s->a, memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", id)));
}

/* By every route, also by those that are added later. */
static void customer_learns_nothing_of_what_is_not_offered(void **state)
{
	struct scene *s = *state;
	const char *token = token_of(s, "cus", ROLE_CUSTOMER, all_scopes);
	const char *apis[] = { put_running(s, "Payroll", "v1", ",'visibility':'public'"),
		put_running(s, "Shop", "v1",
			",'plans':[{'name':'Gold'},{'name':'free','customers':true}]") };
	const char *id =
		text_of(ask_as(s, token, "POST", STORE "/applications", "{'name':'own'}").json,
			"applicationId");
	size_t n_offers = 0;

	for (size_t c = 0; c < ARRAY_LEN(rights) * ARRAY_LEN(methods) * ARRAY_LEN(apis); c++) {
		const char *api = apis[c % ARRAY_LEN(apis)];
		const char *method = methods[c / ARRAY_LEN(apis) % ARRAY_LEN(methods)];
		const char *path =
			path_for(s, rights[c / ARRAY_LEN(apis) / ARRAY_LEN(methods)].path, id, id);
		const char *at = strstr(path, ID);
		const char *text;

		if (str_eq(method, "DELETE"))
			continue;
		if (at)
			path = arena_printf(
				s->a, "%.*s/%s%s", (int)(at - path), path, api, at + strlen(ID));
		text = ask_as(s, token, method, path,
			arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", id, api))
			       .text;
		if (strstr(text, "Payroll") || strstr(text, "Gold"))
			fail_msg("%s %s: %s", method, path, text);
		n_offers += strstr(text, "\"free\"") != NULL;
	}
	assert_true(n_offers > 3);
}

static int status_with(struct scene *s, const char *authorization, const char *path)
{
	struct web_request r = scene_request(s, "GET", path);
	struct txn t = { .arena = s->a,
		.portal = &s->portal,
		.router = &portal_router,
		.request = &r,
		.clock = &s->clock,
		.now_s = s->memory.now_ms / 1000 };

	web_add(s->a, &r.headers, "Authorization", authorization);
	txn_run(&t, router_handle, &s->kube);
	return t.response.status;
}

static void credentials_that_are_sent_have_to_be_good(void **state)
{
	struct scene *s = *state;

	assert_int_equal(status_with(s, "Basic YWRtaW46d3Jvbmc=", STORE "/apis"), 401);
	assert_int_equal(status_with(s, "Bearer wrong", STORE "/apis"), 401);
	assert_int_equal(status_with(s, "wrong", STORE "/apis"), 401);
	/* For whatever stands before the portal. */
	assert_int_equal(status_with(s, "Basic YWRtaW46d3Jvbmc=", "/openapi.json"), 200);
}

static void suspended_person_only_reads_and_revokes_by_every_route(void **state)
{
	struct scene *s = *state;
	const char *token = token_of(s, "ada", ROLE_ADMIN, all_scopes);

	assert_int_equal(ask(s, "POST", "/api/portal/v1/customers/suspend",
				 "{'owner':'ada','reason':'has left'}")
				 .status,
		204);
	for (size_t c = 0; c < ARRAY_LEN(rights) * ARRAY_LEN(methods); c++) {
		const char *method = methods[c % ARRAY_LEN(methods)];
		const char *path = path_for(s, rights[c / ARRAY_LEN(methods)].path, ID + 1, ID + 1);
		const char cell = rights[c / ARRAY_LEN(methods)].cells[c % ARRAY_LEN(methods)];
		const bool is_allowed =
			cell == 'c' && (str_eq(method, "GET") || str_ends(path, "/revoke") ||
					       str_ends(path, "/keys/any"));

		if (least(cell) != ROLE_NONE &&
			(ask_as(s, token, method, path, "{}").status != 403) != is_allowed)
			fail_msg("%s %s", method, path);
	}
	assert_string_equal(ask_as(s, token, "GET", "/auth/me", "{}").text,
		"{\"user\":\"ada\",\"role\":\"customer\",\"groups\":[],\"suspensionReason\":\"has left\"}");
	assert_int_equal(
		ask(s, "POST", "/api/portal/v1/customers/resume", "{'owner':'ada'}").status, 204);
	assert_string_equal(
		text_of(ask_as(s, token, "GET", "/auth/me", "{}").json, "role"), "admin");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(every_cell_is_as_the_table_has_it),
		SCENE_TEST(table_has_every_route),
		SCENE_TEST(scopes_of_the_originals_clients_are_enough),
		SCENE_TEST(somebody_elses_application_is_not_found),
		SCENE_TEST(customer_learns_nothing_of_what_is_not_offered),
		SCENE_TEST(credentials_that_are_sent_have_to_be_good),
		SCENE_TEST(suspended_person_only_reads_and_revokes_by_every_route),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
