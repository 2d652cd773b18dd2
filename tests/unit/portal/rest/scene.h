/* Requests to the REST API, over an API server in memory. */
#ifndef TESTS_UNIT_PORTAL_REST_SCENE_H
#define TESTS_UNIT_PORTAL_REST_SCENE_H

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "portal/core/txn.h"
#include "portal/keys/keyring.h"
#include "portal/project/project.h"
#include "portal/rest/rest.h"
#include "portal/site/site.h"
#include "portal/token/routes.h"
#include "portal/usage/month.h"
#include "tests/support/keyring.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"
#include "tests/unit/portal/stored.h"

struct scene {
	struct arena *a;
	struct memory memory;
	struct kube_ops kube;
	struct clock_ops clock;
	struct portal portal;
	struct vec events;  /* struct txn_event *, of the last request */
	struct vec totals;  /* const char *: the daily totals that are stored */
	struct json *bills; /* maps the subjects of monthly totals to their texts */
	int failing_read;   /* if not 0, counts down to a read of totals that fails */
};

struct answer {
	int status;
	const char *text;
	size_t n;
	const struct json *json; /* NULL: it is none */
	const char *description; /* of a refusal, else "" */
	struct vec headers;
};

static struct caller scene_caller;

static inline bool scene_identify(struct txn *t)
{
	t->caller = scene_caller;
	return true;
}

static inline void as(const char *user, enum role role)
{
	scene_caller = (struct caller){ .user = user, .role = role };
}

static inline void scene_read_totals(void *self, struct arena *a, struct txn_totals *wanted)
{
	struct scene *s = self;

	if (s->failing_read > 0 && --s->failing_read == 0)
		wanted->failure = "the bus is down";
	else if (str_starts(wanted->filter, MONTH_PREFIX))
		stored_bills_read(s->bills, a, wanted);
	else
		wanted->texts = s->totals;
}

static inline struct answer scene_send(
	struct scene *s, struct portal *replica, const struct web_request *request)
{
	static const struct route_table *const tables[] = { &rest_routes, &site_routes,
		&token_routes };
	static const struct router router = { tables, ARRAY_LEN(tables), scene_identify };
	struct txn t = { .arena = s->a,
		.portal = replica,
		.router = &router,
		.request = request,
		.usage = &(struct totals_ops){ s, scene_read_totals },
		.clock = &s->clock,
		.now_s = s->memory.now_ms / 1000 };
	struct answer answer;
	struct err ignored;

	txn_run(&t, router_handle, &s->kube);
	response_join(s->a, &t.response);
	s->events = t.events;
	answer = (struct answer){ .status = t.response.status,
		.text = t.response.body ? t.response.body : "",
		.n = t.response.body_n,
		.headers = t.response.headers };
	answer.json = json_parse(s->a, answer.text, answer.n, &ignored);
	answer.description = json_get_str(answer.json, "description");
	answer.description = answer.description ? answer.description : "";
	return answer;
}

/* target: path and query, as they are after decoding; "&" divides fields. */
static inline struct web_request scene_request(
	struct scene *s, const char *method, const char *target)
{
	char *path = arena_dup(s->a, target);
	char *query = strchr(path, '?');
	struct web_request r = { .method = method, .path = path, .body = "", .peer = "10.0.0.1" };
	char *field;

	if (query)
		*query++ = '\0';
	while (query && (field = strsep(&query, "&"))) {
		char *value = strchr(field, '=');

		*value = '\0';
		web_add(s->a, &r.query, field, value + 1);
	}
	return r;
}

/* body: JSON with single quotes, or NULL. */
static inline struct answer ask(
	struct scene *s, const char *method, const char *target, const char *body)
{
	struct web_request r = scene_request(s, method, target);

	if (body) {
		r.body = json_text(s->a, json_format(s->a, body));
		r.body_n = strlen(r.body);
	}
	return scene_send(s, &s->portal, &r);
}

static inline struct answer upload(
	struct scene *s, const char *method, const char *target, const char *bytes, size_t n)
{
	struct web_request r = scene_request(s, method, target);
	struct web_file file = { "file", "api-artifact123.zip", bytes, n };

	vec_add(s->a, &r.files, &file);
	return scene_send(s, &s->portal, &r);
}

static inline const char *text_of(const struct json *v, const char *member)
{
	const char *text = json_get_str(v, member);

	return text ? text : "";
}

static inline const struct json *first_of(struct answer a)
{
	return json_first(json_get(a.json, "list"));
}

static inline bool has_event(const struct scene *s, const char *what)
{
	vec_foreach (const struct txn_event *, e, &s->events)
		if (str_eq(e->what, what))
			return true;
	return false;
}

/* ---- what there is ---- */

static inline void put(struct scene *s, const char *text)
{
	struct ref r = ref_of(json_format(s->a, text));

	memory_put(&s->memory, text);
	portal_cache_object(&s->portal, r, memory_get(&s->memory, r.kind, r.ns, r.name));
}

/* An API that a gateway serves; its id. */
static inline const char *put_running(
	struct scene *s, const char *title, const char *version, const char *more)
{
	const char *name = arena_printf(s->a, "a%zu", indexer_count(s->portal.portal_apis));

	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':"
		       "{'namespace':'shop','name':'%s'},'spec':{'title':'%s','version':'%s',"
		       "'context':'/%s','api':'%s','policies':['Unlimited','Gold']%s}}",
		       name, title, version, name, name, more));
	return catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", name });
}

/* The archive of a project as apictl makes it. */
static inline struct answer import_project(struct scene *s, const char *query, const char *title,
	const char *version, const char *status)
{
	struct project p;
	const char *bytes;
	size_t n;

	project_new(s->a,
		json_format(s->a,
			"{'id':{'providerName':'admin','apiName':%s,'version':%s},'context':%s,"
			"'availableTiers':[{'name':'Unlimited'}],'status':%s,'tags':[],'uriTemplates':[]}",
			title, version, arena_printf(s->a, "/%s/%s", title, version), status),
		json_format(s->a,
			"{'swagger':'2.0','info':{'title':%s,'version':%s},'paths':{'/p':{'get':{}}},"
			"'x-wso2-production-endpoints':{'urls':['http://products']}}",
			title, version),
		&p);
	bytes = project_write(s->a, &p, &n);
	return upload(s, "POST", arena_printf(s->a, "/api/am/admin/v0.16/import/api?%s", query),
		bytes, n);
}

static inline int scene_begin(void **state)
{
	struct arena *a = arena_new();
	struct scene *s = arena_alloc(a, sizeof(*s));

	s->a = a;
	memory_init(&s->memory, a);
	s->memory.now_ms = 1797000000000;
	s->kube = memory_kube(&s->memory);
	s->clock = memory_clock(&s->memory);
	portal_init(&s->portal, "wso2", "wso2-system", "https://wso2apim:32001");
	keyring_put(&s->memory, &s->portal);
	as("admin", ROLE_ADMIN);
	*state = s;
	return 0;
}

static inline int scene_end(void **state)
{
	struct scene *s = *state;

	portal_fini(&s->portal);
	arena_free(s->a);
	return 0;
}

#define SCENE_TEST(f) cmocka_unit_test_setup_teardown(f, scene_begin, scene_end)

#endif
