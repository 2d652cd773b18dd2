#include "tests/sim/script.h"

#include "api-svc/shared/packs.h"
#include "compiler/conf.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/sim/hosts.h"
#include "tests/sim/platform.h"
#include "tests/sim/releases.h"
#include "tests/sim/sim.h"
#include "tests/sim/user.h"

enum {
	SECURITIES = 2,
	TIERS = 3,
	PLAN_TIER = 2, /* the one of type subscription */
	ENDPOINTS = 2,
	DOCUMENTS = 3, /* contents of a document */
	SETTING_EDITS = 8,
	GATEWAYS = 2, /* SharedGateways, in the namespace shop */
	GATEWAY_EDITS = 8,
	ROLLED_OUT_S = 90, /* after so long, most gateways run */
};

const char *script_certificate;

/* What a user knows of an API. */
struct entry {
	const char *ns;
	const char *name;
	bool exists;
	int document;
	int security;	     /* -1: the default one */
	int endpoint;	     /* -1: a URL */
	const char *gateway; /* NULL: its own pods */
	int replicas;
	int timeout_s; /* a setting; 0: none */
	bool image;    /* is given: nothing is built */
};

struct user {
	struct sim *sim;
	struct arena *arena;
	struct chance chance;
	int64_t now_us;
	struct entry *apis;
	size_t n;
	struct vec retiring; /* const char *: the namespaces whose plan was ever deleted */
};

/* ---- deeds ---- */

/* An edit by hand of something that the operator made. */
static void spoil(struct sim *s, struct task *t)
{
	const struct json *live = store_get(&s->store, t->ref);
	struct json *next;

	if (!live)
		return;
	next = json_dup(s->arena, live);
	if (t->ref.kind == KIND_DEPLOYMENT)
		json_set_int(
			s->arena, json_sub(s->arena, next, "spec"), "progressDeadlineSeconds", 7);
	else if (t->ref.kind == KIND_SERVICE)
		json_set_str(s->arena, json_sub(s->arena, next, "spec"), "type", "NodePort");
	else if (json_first(json_get(next, "data")))
		json_set_str(s->arena, json_sub(s->arena, next, "data"),
			json_key(json_first(json_get(live, "data"))), "c3BvaWxlZA==");
	sim_trace(s, "user", "spoils %s", ref_text(s->arena, t->ref));
	store_update(&s->store, t->ref, next, "kubectl-edit");
}

static void restore(struct sim *s, struct task *t)
{
	sim_trace(s, "user", "restores namespace %s from a backup", t->ref.ns);
	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		vec_foreach (const struct slot *, x, &s->store.slots[kind])
			if (str_eq(x->ref.ns, t->ref.ns))
				store_restore(&s->store, x->ref);
}

/* ---- planning them ---- */

static void plan(struct user *u, void (*run)(struct sim *, struct task *), struct ref ref,
	const struct json *object)
{
	sim_at(u->sim, u->now_us, (struct task){ .run = run, .ref = ref, .data = object });
}

static void plan_put(struct user *u, const struct json *object)
{
	plan(u, user_applies, ref_of(object), object);
}

static void plan_removal(struct user *u, enum kind kind, const char *ns, const char *name)
{
	plan(u, user_deletes, (struct ref){ kind, ns, name }, NULL);
}

static const char *numbered(struct user *u, const char *prefix, size_t i)
{
	return arena_printf(u->arena, "%s%zu", prefix, i);
}

static size_t any(struct user *u, size_t n)
{
	return (size_t)chance_of(&u->chance, n);
}

/* ---- objects ---- */

static const char *script_build_namespace(const struct user *u)
{
	return u->sim->script % 8 == 0 || u->sim->script % 8 == 3 ? BUILD_NS : NULL;
}

static bool script_shares_gateways(const struct user *u)
{
	return u->sim->script % 8 == 3 || u->sim->script % 16 == 10 || u->sim->script % 16 == 12;
}

static void put_gateway(struct user *u, size_t i)
{
	const int replicas = 1 + (int)any(u, 2);
	const int drain_s = 5 + (int)any(u, 2); /* a change replaces the pods */

	plan_put(u,
		json_format(u->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'SharedGateway','metadata':{'name':%s,"
			"'namespace':'shop'},'spec':{'replicas':%d,'drainSeconds':%d}}",
			numbered(u, "shared", i), replicas, drain_s));
}

static void put_configuration(struct user *u, bool good)
{
	plan_put(u,
		json_prune(json_format(u->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'controller-config',"
			"'namespace':'" SYSTEM_NS
			"'},'data':{'operatorMode':'default','trustSampleCertificate':'true',"
			"'dockerRegistry':%s,'buildNamespace':%s,'builder':%s}}",
			good ? "http://registry:5000/gateways" : "", script_build_namespace(u),
			u->sim->script % 5 == 2 ? "direct" : NULL)));
}

/* As the portal writes it when it is installed. */
static void put_portal(struct user *u)
{
	plan_put(u,
		json_format(u->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'" PORTAL_CONFIG_MAP
			"','namespace':'" SYSTEM_NS "'},'data':{'issuer':'https://portal/token',"
			"'audience':'http://a','jwksURL':'https://portal/jwks',"
			"'liveURL':'https://portal/live'}}"));
}

static void put_document(struct user *u, const struct entry *e, bool good)
{
	const char *endpoint = e->endpoint < 0 ? "\"http://" SCRIPT_SERVICE "\""
					       : numbered(u, "te", (size_t)e->endpoint);
	const char *security =
		e->security < 0 ? ""
				: arena_printf(u->arena, "security: [{sec%d: []}]\n", e->security);
	const char *text = arena_printf(u->arena,
		"openapi: %s\ninfo: {title: %s, version: v1.0.0}\nx-wso2-basePath: /%s/%s/v1\n"
		"x-wso2-production-endpoints: {urls: [%s]}\n%s"
		"paths:\n  /r%d:\n    get: {responses: {\"200\": {description: all}}}\n",
		good ? "3.0.0" : "[3", e->name, e->ns, e->name, endpoint, security, e->document);
	struct json *data = json_object(u->arena);

	json_set_str(u->arena, data, "swagger.yaml", text);
	plan_put(u,
		json_format(u->arena,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'namespace':%s},'data':%j}",
			arena_printf(u->arena, "%s-swagger", e->name), e->ns, data));
}

static void put_api(struct user *u, struct entry *e)
{
	struct json *api = json_format(u->arena,
		"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':%s,'namespace':%s},"
		"'spec':{'definition':{'configmapName':%s,'type':'swagger'},'replicas':%d}}",
		e->name, e->ns, arena_printf(u->arena, "%s-swagger", e->name),
		e->gateway ? 1 : e->replicas);

	json_set_str(u->arena, json_sub(u->arena, api, "spec"), "sharedGateway", e->gateway);
	/* Without a type, an API cannot leave a deleted SharedGateway. */
	if (script_shares_gateways(u) && !e->gateway)
		json_set(u->arena, json_sub(u->arena, api, "spec"), "service",
			json_format(u->arena, "{'type':'LoadBalancer'}"));
	if (e->image)
		json_set_str(u->arena, json_sub(u->arena, api, "spec"), "image", "gateway:given");
	else if (e->timeout_s > 0)
		json_set_int(
			u->arena, json_sub(u->arena, api, "spec"), "timeoutSeconds", e->timeout_s);
	e->exists = true;
	plan_put(u, api);
}

static void put_certificate(struct user *u, const char *ns, size_t i)
{
	struct json *data = json_object(u->arena);

	json_set_str(u->arena, data, "server.pem", script_certificate);
	plan_put(u,
		json_format(u->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,'namespace':%s},"
			"'type':'Opaque','data':%j}",
			numbered(u, "cert", i), ns, data));
}

static void put_security(struct user *u, const char *ns, const char *name, size_t cert, size_t how)
{
	plan_put(u,
		json_format(u->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'Security','metadata':{'name':%s,"
			"'namespace':%s},'spec':{'type':'JWT','issuer':%s,'audience':'http://a',"
			"'certificate':%s}}",
			name, ns, numbered(u, "https://issuer-", how), numbered(u, "cert", cert)));
}

static void put_tier(struct user *u, const char *ns, size_t i)
{
	static const char *const types[] = { "advance", "application", "subscription" };

	plan_put(u,
		json_format(u->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'RateLimiting','metadata':{'name':%s,"
			"'namespace':%s},'spec':{'type':%s,'timeUnit':'min','unitTime':1,"
			"'requestCount':{'limit':%d}}}",
			numbered(u, "tier", i), ns, types[i % 3], 5 + (int)any(u, 3)));
}

static void put_endpoint(struct user *u, const char *ns, size_t i)
{
	plan_put(u,
		json_format(u->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'TargetEndpoint','metadata':{'name':%s,"
			"'namespace':%s},'spec':{'protocol':'http','port':%d,'targetPort':9090,"
			"'mode':'privateJet','deploy':{'name':%s,'dockerImage':'products:1','count':1}}}",
			numbered(u, "te", i), ns, 80 + (int)any(u, 2), numbered(u, "backend", i)));
}

/* The backend of documents with a URL, which calls port 80. */
static void put_service(struct user *u, const char *ns, int port)
{
	plan_put(
		u, json_format(u->arena,
			   "{'apiVersion':'v1','kind':'Service','metadata':{'name':'" SCRIPT_SERVICE
			   "','namespace':%s},"
			   "'spec':{'ports':[{'port':%d}]}}",
			   ns, port));
}

/* ---- edits ---- */

/* A script ends with the right port, with a wrong one, or without the Service. */
static void edit_service(struct user *u, uint64_t step)
{
	if (step % 3 == 0)
		plan_removal(u, KIND_SERVICE, "shop", SCRIPT_SERVICE);
	else
		put_service(u, "shop", step % 3 == 1 ? 80 : 8080);
}

static struct entry *any_api(struct user *u)
{
	return &u->apis[any(u, u->n)];
}

static void edit_document(struct user *u, struct entry *e)
{
	if (!e->exists)
		return;
	e->document = (int)any(u, DOCUMENTS);
	if (any(u, 3) == 0)
		e->security = (int)any(u, SECURITIES + 1) - 1;
	if (any(u, 3) == 0)
		e->endpoint = (int)any(u, ENDPOINTS + 1) - 1;
	put_document(u, e, any(u, 8) != 0);
}

static void edit_api(struct user *u, struct entry *e)
{
	if (any(u, 4) == 0) {
		e->exists = false;
		plan_removal(u, KIND_API, e->ns, e->name);
		/* The operator may or may not have made it the API's. */
		plan_removal(
			u, KIND_CONFIG_MAP, e->ns, arena_printf(u->arena, "%s-swagger", e->name));
		return;
	}
	e->replicas = 1 + (int)any(u, 3);
	if (!e->exists)
		put_document(u, e, true);
	put_api(u, e);
}

static void edit_security(struct user *u, const char *ns)
{
	size_t i = any(u, SECURITIES);

	switch (any(u, 5)) {
	case 0:
		plan_removal(u, KIND_SECURITY, ns, numbered(u, "sec", i));
		break;
	case 1:
		plan_removal(u, KIND_SECRET, ns, numbered(u, "cert", i));
		break;
	case 2:
		put_certificate(u, ns, i);
		break;
	default:
		put_security(u, ns, numbered(u, "sec", i), any(u, SECURITIES), any(u, 2));
	}
}

static void edit_tier(struct user *u, const char *ns)
{
	size_t i = any(u, TIERS);

	if (any(u, 2) != 0) {
		put_tier(u, ns, i);
		return;
	}
	plan_removal(u, KIND_RATE_LIMITING, ns, numbered(u, "tier", i));
	if (i == PLAN_TIER && !vec_has_str(&u->retiring, ns))
		vec_add(u->arena, &u->retiring, arena_dup(u->arena, ns));
}

static void edit_endpoint(struct user *u, const char *ns)
{
	size_t i = any(u, ENDPOINTS);

	if (any(u, 3) == 0)
		plan_removal(u, KIND_TARGET_ENDPOINT, ns, numbered(u, "te", i));
	else
		put_endpoint(u, ns, i);
}

static void meddle(struct user *u, const struct entry *e)
{
	const struct ref children[] = {
		{ KIND_DEPLOYMENT, e->ns, e->name },
		{ KIND_SERVICE, e->ns, e->name },
		{ KIND_HPA, e->ns, arena_printf(u->arena, "%s-hpa", e->name) },
		{ KIND_CONFIG_MAP, e->ns, arena_printf(u->arena, "%s-dockerfile", e->name) },
		{ KIND_CONFIG_MAP, e->ns, arena_printf(u->arena, "%s-swagger-mgw", e->name) },
		{ KIND_SECRET, e->ns, arena_printf(u->arena, "%s-mgw-conf", e->name) },
		{ KIND_JOB, e->ns, arena_printf(u->arena, "%s-kaniko", e->name) },
		{ KIND_CONFIG_MAP, e->ns, "policy-configmap" },
		{ KIND_SECRET, e->ns, "sec0-security" },
		{ KIND_DEPLOYMENT, e->ns, "backend0" },
	};
	struct ref r = children[any(u, ARRAY_LEN(children))];

	if (r.kind == KIND_JOB && script_build_namespace(u))
		r = (struct ref){ KIND_JOB, BUILD_NS,
			arena_printf(u->arena, "%s.%s", r.ns, r.name) };
	plan(u, r.kind == KIND_JOB || any(u, 2) == 0 ? user_deletes : spoil, r, NULL);
}

static void edit(struct user *u)
{
	struct entry *e = any_api(u);

	switch (any(u, 10)) {
	case 0:
	case 1:
	case 2:
		edit_document(u, e);
		break;
	case 3:
	case 4:
		edit_api(u, e);
		break;
	case 5:
		edit_security(u, e->ns);
		break;
	case 6:
		edit_tier(u, e->ns);
		break;
	case 7:
		edit_endpoint(u, e->ns);
		break;
	case 8:
		meddle(u, e);
		break;
	default:
		put_configuration(u, any(u, 2) == 0);
	}
}

/* Quick edits and undos of settings, some of which pods refuse: issuer 2 is GATEWAYS_BAD_ISSUER. */
static void edit_settings(struct user *u)
{
	for (int i = 0; i < SETTING_EDITS; i++) {
		struct entry *e = any_api(u);

		u->now_us += (int64_t)any(u, (size_t)3 * US_PER_S);
		e->timeout_s = (int)any(u, 3);
		if (e->security >= 0 && any(u, 2) == 0)
			put_security(
				u, e->ns, numbered(u, "sec", (size_t)e->security), 0, any(u, 3));
		else if (e->exists)
			put_api(u, e);
	}
}

/* Chooses a SharedGateway or the API's own pods. A member cannot have an unknown image. */
static void gateway_choose(struct user *u, struct entry *e)
{
	const size_t i = any(u, GATEWAYS + 1);

	e->gateway = i < GATEWAYS && !e->image && str_eq(e->ns, "shop") ? numbered(u, "shared", i)
									: NULL;
}

static void edit_sharing(struct user *u)
{
	struct entry *e = any_api(u);
	const size_t i = any(u, GATEWAYS);

	switch (any(u, 10)) {
	case 0:
		plan_removal(u, KIND_SHARED_GATEWAY, "shop", numbered(u, "shared", i));
		break;
	case 1:
	case 2:
		put_gateway(u, i);
		break;
	case 3:
		plan_removal(u, KIND_SECRET, "shop",
			arena_printf(u->arena, "shared%zu.release-%zu", i, any(u, RELEASE_PACKS)));
		break;
	default:
		gateway_choose(u, e);
		if (e->exists)
			put_api(u, e);
	}
}

/* Moves running APIs. Some moves have time to end, and others are overtaken by the next edit. */
static void edit_running_gateways(struct user *u)
{
	for (int i = 0; i < GATEWAY_EDITS; i++) {
		const size_t longest_s = any(u, 2) == 0 ? 3 : 30;

		edit_sharing(u);
		u->now_us += (int64_t)any(u, longest_s * US_PER_S);
	}
}

/* ---- the whole ---- */

static void begin(struct user *u, const struct script_size *size)
{
	u->n = size->apis;
	u->apis = arena_alloc(u->arena, (u->n + 1) * sizeof(*u->apis));
	for (size_t i = 0; i < u->n; i++)
		u->apis[i] = (struct entry){ .ns = any(u, 4) ? "shop" : "market",
			.name = numbered(u, "api", i),
			.document = (int)any(u, DOCUMENTS),
			.security = (int)any(u, SECURITIES + 1) - 1,
			.endpoint = (int)any(u, ENDPOINTS + 1) - 1,
			.replicas = 1,
			.image = any(u, 8) == 0 };
	for (size_t i = 0; script_shares_gateways(u) && i < u->n; i++)
		gateway_choose(u, &u->apis[i]);
}

/* Everything that may be named is there. */
static void mend(struct user *u)
{
	static const char *const namespaces[] = { "shop", "market" };

	put_configuration(u, true);
	put_certificate(u, SYSTEM_NS, 0);
	put_security(u, SYSTEM_NS, "default-security-jwt", 0, 0);
	for (size_t n = 0; n < ARRAY_LEN(namespaces); n++) {
		for (size_t i = 0; i < SECURITIES; i++) {
			put_certificate(u, namespaces[n], i);
			put_security(u, namespaces[n], numbered(u, "sec", i), i, i);
		}
		for (size_t i = 0; i < ENDPOINTS; i++)
			put_endpoint(u, namespaces[n], i);
	}
	for (size_t i = 0; script_shares_gateways(u) && i < GATEWAYS; i++)
		put_gateway(u, i);
	for (size_t i = 0; i < u->n; i++)
		if (u->apis[i].exists)
			put_document(u, &u->apis[i], true);
}

static int64_t plan_platform(const struct user *u)
{
	struct ref *refs = arena_alloc(u->arena, u->n * sizeof(*refs));
	struct vec apis = { 0 };

	for (size_t i = 0; i < u->n; i++) {
		refs[i] = (struct ref){ KIND_API, u->apis[i].ns, u->apis[i].name };
		vec_add(u->arena, &apis, &refs[i]);
	}
	return platform_plan(u->sim, &apis, u->now_us);
}

int64_t script_plan(struct sim *s, const struct script_size *size)
{
	struct user u = { .sim = s,
		.arena = s->arena,
		.chance = { .state = s->script * UINT64_C(7919) },
		.now_us = s->now_us + US_PER_S };

	begin(&u, size);
	if (any(&u, 2) == 0)
		mend(&u);
	for (size_t i = 0; i < u.n; i++) {
		u.now_us += (int64_t)any(&u, US_PER_S);
		put_document(&u, &u.apis[i], true);
		put_api(&u, &u.apis[i]);
	}
	for (size_t i = 0; i < size->edits; i++) {
		/* In every second script somebody installs the portal, and in some removes it. */
		if (s->script % 2 == 1 && i == size->edits / 4)
			put_portal(&u);
		if (s->script % 8 == 1 && i == size->edits / 2)
			plan_removal(&u, KIND_CONFIG_MAP, SYSTEM_NS, PORTAL_CONFIG_MAP);
		u.now_us += (int64_t)any(&u, (size_t)size->pace_us);
		edit(&u);
		if (script_shares_gateways(&u) && i % 2 == 1)
			edit_sharing(&u);
		if (i % 4 == 3)
			edit_service(&u, s->script + i);
	}
	u.now_us += US_PER_S;
	mend(&u);
	if (s->script % 4 >= 2) {
		u.now_us += (int64_t)ROLLED_OUT_S * US_PER_S;
		if (script_shares_gateways(&u))
			edit_running_gateways(&u);
		/* The edits that follow overlap with the adoption. */
		if (s->script % 4 == 3)
			plan(&u, restore, (struct ref){ .ns = "shop" }, NULL);
		edit_settings(&u);
		u.now_us += US_PER_S;
		mend(&u);
	}
	/* A gateway keeps a deleted plan only if it has had it, which depends on the faults. */
	vec_foreach (const char *, ns, &u.retiring)
		put_tier(&u, ns, PLAN_TIER);
	if (s->script % 3 == 1)
		releases_plan(s, u.now_us);
	if (s->script < SCRIPT_FIRST_WITH_PLATFORM)
		return u.now_us;
	const int64_t end_us = plan_platform(&u);

	return s->script % 16 == 7 ? hosts_plan(s, end_us) : end_us;
}
