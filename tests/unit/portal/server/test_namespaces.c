/* Crosses every route with an own and a foreign API of a namespace publisher. test_rights.c fails
 * if the table lacks a route. */
#include "tests/unit/portal/server/rights.h"

#define SAMS_APPLICATION "00000000-0000-4000-8000-000000000000"

struct side {
	const char *ns;
	const char *title; /* also the name of its subscriber */
	const char *application;
	const char *visibility;
};

/* The own namespace is a prefix of the foreign ones. */
static const struct side sides[] = {
	{ "shop", "Orders", "10000000-0000-4000-8000-000000000000", "roles" },
	{ "shop-hr", "Payroll", "20000000-0000-4000-8000-000000000000", "roles" },
	{ "shop-web", "Menu", "30000000-0000-4000-8000-000000000000", "public" },
};
static const struct side *const own = &sides[0];

/* The portals of one test share their parsed keys, because parsing takes longer than a request. */
static struct keyring_cache *shared_keys;

/* One request by sam. */
struct trial {
	const char *method;
	const char *path;
	const struct side *side;
	enum role role;
	bool has_namespace;
};

static const char *api_id(struct scene *s, const struct side *side)
{
	return catalog_id(s->a, (struct ref){ KIND_PORTAL_API, side->ns, "api" });
}

static void application_put(
	struct scene *s, const char *id, const char *owner, const char *subscriptions)
{
	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication','metadata':{'namespace':'wso2','name':'%s'},"
		       "'spec':{'owner':'%s','name':'app','subscriptions':[%s]}}",
		       id, owner, subscriptions));
}

static void side_put(struct scene *s, const struct side *side)
{
	struct arena *a = s->a;
	const char *owner = arena_printf(a, "%s-user", side->title);
	const char *record = "{'owner':%s,'api':%s,'gateway':%s,'calls':{'Gold':{'succeeded':7}}}";
	const char *gateway = arena_printf(a, "%s/api", side->ns);

	put(s, arena_printf(a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'%s','name':'api'},'spec':"
		       "{'title':'%s','version':'v1','context':'/a','api':'api','visibility':'%s','policies':['Unlimited','Gold']}}",
		       side->ns, side->title, side->visibility));
	application_put(s, side->application, owner,
		arena_printf(a, "{'id':'%s-1','api':'%s','status':'ON_HOLD'}", side->application,
			api_id(s, side)));
	/* The own API's subscriber has also called the foreign ones. */
	json_set_str(a, s->bills,
		arena_printf(a, "%s%s", month_owner_filter(a, "2026-11", "Orders-user"), side->ns),
		json_text(a, json_format(a, record, "Orders-user", side->title, gateway)));
}

static const char *trial_target(struct scene *s, struct trial t)
{
	const char *path = path_for(s, t.path, SAMS_APPLICATION, SAMS_APPLICATION "-1");
	const char *at = strstr(path, ID);

	if (strchr(path, '?'))
		return path;
	if (at)
		path = arena_printf(s->a, "%.*s/%s%s", (int)(at - path), path, api_id(s, t.side),
			at + strlen(ID));
	return arena_printf(s->a,
		"%s?apiId=%s&subscriptionId=%s-1&action=Block&throttlingPolicy=Gold", path,
		api_id(s, t.side), t.side->application);
}

static void keys_share(struct scene *s)
{
	token_of(s, "sam", ROLE_NONE, all_scopes);
	shared_keys = s->portal.keyring;
}

/* Sends the request to a new portal, and returns "<status> <body>". */
static const char *trial_run(struct arena *a, struct trial t)
{
	struct answer answer;
	const char *body, *result;
	struct scene *s;
	void *state;

	scene_begin(&state);
	s = state;
	s->portal.keyring = shared_keys;
	s->bills = json_object(s->a);
	for (size_t i = 0; i < ARRAY_LEN(sides); i++)
		side_put(s, &sides[i]);
	application_put(s, SAMS_APPLICATION, "sam",
		strstr(t.path, "{subscription}")
			? arena_printf(s->a,
				  "{'id':'" SAMS_APPLICATION "-1','api':'%s','status':'BLOCKED'}",
				  api_id(s, t.side))
			: "");
	if (t.has_namespace)
		put(s, "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2','name':'portal-people'},"
		       "'data':{'namespacePublishers':'team-sam=shop'}}");
	body = str_ends(t.path, "/settings")
		       ? "{'approval':true}"
		       : arena_printf(s->a, "{'applicationId':'" SAMS_APPLICATION "','apiId':'%s'}",
				 api_id(s, t.side));
	answer = ask_as(
		s, token_of(s, "sam", t.role, all_scopes), t.method, trial_target(s, t), body);
	result = arena_printf(a, "%d %s", answer.status, answer.text);
	scene_end(&state);
	return result;
}

static bool has_status_of(struct arena *a, const char *result, struct trial t, enum role role)
{
	t.role = role;
	t.has_namespace = false;
	return strncmp(result, trial_run(a, t), strlen("200")) == 0;
}

static bool names_an_api(const char *path)
{
	return strstr(path, ID) || str_ends(path, "/subscriber-keys") ||
	       (str_starts(path, "/api/am/") && !str_ends(path, "/validate-openapi"));
}

static bool result_is_right(struct arena *a, char cell, struct trial t, const char *result)
{
	/* Only sam's own subscription may name the hidden API. */
	if (strstr(result, "shop-") || strstr(result, "Menu-user") ||
		(strstr(result, "Payroll") && !strstr(t.path, "{subscription}")))
		return false;
	/* Wrong passwords are counted for the whole process. */
	if (str_eq(t.path, "/auth/password") && str_eq(t.method, "POST"))
		return str_starts(result, "401") || str_starts(result, "429");
	if (cell == 'p')
		return str_starts(result, "403");
	if (cell != 'n')
		return has_status_of(
			a, result, t, t.side == own && cell != 's' ? ROLE_PUBLISHER : t.role);
	if (t.side != own && names_an_api(t.path))
		return strstr(result, "outside the user's namespaces") ||
		       strstr(result, "there is no ");
	return has_status_of(a, result, t, ROLE_PUBLISHER);
}

static void every_route_has_the_role_of_its_api(void **state)
{
	keys_share(*state);
	for (size_t c = 0; c < ARRAY_LEN(rights) * ARRAY_LEN(methods); c++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const size_t row = c / ARRAY_LEN(methods), m = c % ARRAY_LEN(methods);
		const char cell = rights[row].cells[m];

		for (size_t i = 0; cell != '.' && i < 2 * ARRAY_LEN(sides); i++) {
			const struct trial t = { methods[m], rights[row].path, &sides[i / 2],
				i % 2 ? ROLE_SUBSCRIBER : ROLE_CUSTOMER, true };
			const char *result = trial_run(a, t);

			if (!result_is_right(a, cell, t, result))
				fail_msg("%s %s for %s as %s: %s", t.method, t.path, t.side->title,
					role_name(t.role), result);
		}
	}
}

static void person_without_another_role_has_only_the_own_apis(void **state)
{
	static const struct {
		const char *method, *path;
		size_t side;
		const char *expected;
	} cases[] = {
		{ "GET", "/api/portal/v1/managed-apis", 0, "\"title\":\"Orders\"" },
		{ "GET", "/api/portal/v1/requests", 0, "Orders-user" },
		{ "GET", "/api/portal/v1/customers", 0, "Orders-user" },
		{ "GET", "/api/portal/v1/customers?month=2026-11", 0, "\"calls\":7," },
		{ "GET", "/api/portal/v1/customers?q=Menu-user", 0, "\"total\":0" },
		{ "GET", "/api/portal/v1/subscriptions.csv", 0, "Orders-user" },
		{ "GET", "/api/portal/v1/usage/2026-11.csv", 0, "shop/api" },
		{ "GET", ADMIN "/export/api?name=Orders&version=v1", 0, "200 PK" },
		{ "GET", ADMIN "/export/api?name=Menu&version=v1", 2, "404 " },
		{ "POST", STORE "/subscriptions", 0, "201 " },
		{ "POST", STORE "/subscriptions", 2, "403 " },
		{ "POST", "/api/portal/v1/apis" ID "/call", 2, "403 " },
	};
	struct scene *s = *state;

	keys_share(s);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *result =
			trial_run(s->a, (struct trial){ cases[i].method, cases[i].path,
						&sides[cases[i].side], ROLE_NONE, true });

		if (!strstr(result, cases[i].expected) || strstr(result, "Payroll"))
			fail_msg("%s %s: %s", cases[i].method, cases[i].path, result);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(every_route_has_the_role_of_its_api),
		SCENE_TEST(person_without_another_role_has_only_the_own_apis),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
