/* Requests to the token service, over an API server in memory. */
#ifndef TESTS_UNIT_PORTAL_TOKEN_SCENE_H
#define TESTS_UNIT_PORTAL_TOKEN_SCENE_H

#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "portal/core/txn.h"
#include "portal/keys/keyring.h"
#include "portal/token/client.h"
#include "portal/token/routes.h"
#include "tests/support/keyring.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

#define APPLICATION "0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa"
#define OTHER_APPLICATION "1b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa"

struct scene {
	struct arena *a;
	struct memory memory;
	struct kube_ops kube;
	struct clock_ops clock;
	struct portal portal;
	struct web_request request;
	const char *entry; /* id of the API that applications subscribed to */
};

static inline struct txn scene_run_on(struct scene *s, struct portal *replica, txn_fn *handler)
{
	static const struct route_table *const tables[] = { &token_routes };
	static const struct router router = { tables, 1, NULL };
	struct txn t = { .arena = s->a,
		.portal = replica,
		.router = &router,
		.request = &s->request,
		.clock = &s->clock,
		.now_s = s->memory.now_ms / 1000 };

	txn_run(&t, handler, &s->kube);
	return t;
}

static inline struct txn scene_run(struct scene *s, txn_fn *handler)
{
	return scene_run_on(s, &s->portal, handler);
}

/* ---- HTTP ---- */

struct answer {
	int status;
	const char *text;
	const struct json *json; /* NULL: it is none */
	struct vec headers;
};

static inline struct answer scene_ask_on(struct scene *s, struct portal *replica)
{
	struct web_response r = scene_run_on(s, replica, router_handle).response;
	struct answer answer = { .status = r.status, .text = r.body, .headers = r.headers };
	struct err ignored;

	if (r.body)
		answer.json = json_parse(s->a, r.body, r.body_n, &ignored);
	return answer;
}

/* basic: "name:secret" or NULL. */
static inline void scene_request(
	struct scene *s, const char *method, const char *path, const char *basic)
{
	s->request = (struct web_request){
		.method = method, .path = path, .body = "", .peer = "10.0.0.1"
	};
	if (basic)
		web_add(s->a, &s->request.headers, "Authorization",
			arena_printf(s->a, "Basic %s", base64_encode(s->a, basic, strlen(basic))));
}

/* form: "name=value&name=value", as it is after decoding. */
static inline struct answer scene_post(
	struct scene *s, const char *path, const char *basic, const char *form)
{
	char *rest = arena_dup(s->a, form);
	char *field;

	scene_request(s, "POST", path, basic);
	while ((field = strsep(&rest, "&"))) {
		char *value = strchr(field, '=');

		*value = '\0';
		web_add(s->a, &s->request.form, field, value + 1);
	}
	return scene_ask_on(s, &s->portal);
}

static inline struct answer scene_get(struct scene *s, const char *path)
{
	scene_request(s, "GET", path, NULL);
	return scene_ask_on(s, &s->portal);
}

static inline const char *text_of(struct answer a, const char *member)
{
	const char *text = json_get_str(a.json, member);

	return text ? text : "";
}

/* ---- what there is ---- */

/* As the watch does. */
static inline void scene_learn(struct scene *s, enum kind kind, const char *ns, const char *name)
{
	portal_cache_object(
		&s->portal, (struct ref){ kind, ns, name }, memory_get(&s->memory, kind, ns, name));
}

static inline void scene_put(struct scene *s, const char *text)
{
	struct ref r = ref_of(json_format(s->a, text));

	memory_put(&s->memory, text);
	scene_learn(s, r.kind, r.ns, r.name);
}

static inline struct application scene_application(struct scene *s)
{
	struct application app;

	application_decode(
		s->a, memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", APPLICATION), &app);
	return app;
}

/* As another replica writes it: ours does not know yet. */
static inline void scene_store(struct scene *s, const struct application *app)
{
	char *text = json_text(s->a, application_json(s->a, app, "wso2"));

	for (char *c = text; *c; c++) /* memory_put reads single quotes */
		*c = *c == '"' ? '\'' : *c;
	memory_put(&s->memory, text);
}

static inline void scene_write(struct scene *s, const struct application *app)
{
	scene_store(s, app);
	scene_learn(s, KIND_PORTAL_APPLICATION, "wso2", app->id);
}

static struct application *asked_app;
static const char *told_secret;

static inline void tell_secret(struct txn *t)
{
	told_secret = client_secret(t, asked_app, KEY_PRODUCTION);
	if (told_secret)
		t->response.status = 200;
}

/* "id:secret" of the application's key for production. */
static inline const char *scene_client(struct scene *s, const char *application)
{
	struct application app;

	application_decode(
		s->a, memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", application), &app);
	asked_app = &app;
	assert_int_equal(scene_run(s, tell_secret).response.status, 200);
	return arena_printf(
		s->a, "%s:%s", client_id(s->a, application, KEY_PRODUCTION), told_secret);
}

/* Without the Secret of the keys. */
static inline int scene_begin_empty(void **state)
{
	struct arena *a = arena_new();
	struct scene *s = arena_alloc(a, sizeof(*s));

	s->a = a;
	memory_init(&s->memory, a);
	s->memory.now_ms = 1797000000000;
	s->kube = memory_kube(&s->memory);
	s->clock = memory_clock(&s->memory);
	scene_request(s, "GET", "/", NULL);
	portal_init(&s->portal, "wso2", "wso2-system", "https://wso2apim:32001");
	*state = s;
	return 0;
}

static inline int scene_begin(void **state)
{
	struct scene *s;

	(void)scene_begin_empty(state);
	s = *state;
	keyring_put(&s->memory, &s->portal);
	return 0;
}

/* And user admin with password "secret", an API, an application that subscribed to it, and one that
 * has not. */
static inline int scene_begin_shop(void **state)
{
	struct scene *s;

	(void)scene_begin(state);
	s = *state;
	scene_put(s,
		"{'apiVersion':'v1','kind':'Secret','metadata':{'namespace':'wso2',"
		"'name':'wso2apim-admin','labels':{'app.kubernetes.io/part-of':'apim.wso2.com'}},"
		"'data':{'username':'YWRtaW4=','password':'c2VjcmV0'}}");
	scene_put(s,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':"
		"{'namespace':'shop','name':'online-store'},'spec':{'title':'Online-Store',"
		"'version':'v1.0.0','context':'/store/v1.0.0','provider':'admin',"
		"'state':'PUBLISHED','policies':['Unlimited'],'api':'online-store',"
		"'scopes':[{'name':'read','roles':['*']},{'name':'write','roles':['staff']}]}}");
	s->entry = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "online-store" });
	scene_put(s, arena_printf(s->a,
			     "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication',"
			     "'metadata':{'namespace':'wso2','name':'" APPLICATION "'},'spec':"
			     "{'owner':'ann','name':'shop window','number':7,'policy':'Unlimited',"
			     "'keys':[{'type':'PRODUCTION','generation':1,'validitySeconds':3600}],"
			     "'subscriptions':[{'id':'1','api':'%s','policy':'Gold'}]}}",
			     s->entry));
	scene_put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication',"
		     "'metadata':{'namespace':'wso2','name':'" OTHER_APPLICATION "'},'spec':"
		     "{'owner':'bob','name':'other','number':8,"
		     "'keys':[{'type':'PRODUCTION','generation':1}]}}");
	return 0;
}

static inline int scene_end(void **state)
{
	struct scene *s = *state;

	portal_fini(&s->portal);
	arena_free(s->a);
	return 0;
}

#endif
