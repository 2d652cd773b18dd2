/* Deploys, imports and subscribes in a scene, for the tests of identities and joins. */
#ifndef TESTS_UNIT_PORTAL_REST_IDENTITY_H
#define TESTS_UNIT_PORTAL_REST_IDENTITY_H

#include "gateway/core/auth/revoked.h"
#include "lib/base/hash.h"
#include "portal/identity/task.h"
#include "tests/support/live.h"
#include "tests/unit/portal/rest/scene.h"

#define HR_ONLY "{'audience':{'visibility':'roles','roles':['hr']},'approval':true}"

/* Runs the background task until it has nothing left to do, and returns its last status. */
static inline int maintain(struct scene *s, struct portal *replica)
{
	for (int run = 0; run < 100; run++) {
		struct txn t = { .arena = s->a,
			.portal = replica,
			.clock = &s->clock,
			.now_s = s->memory.now_ms / 1000 };

		txn_run(&t, identity_maintain, &s->kube);
		if (t.response.status != 202)
			return t.response.status;
	}
	return 202;
}

static inline void settle(struct scene *s)
{
	assert_int_equal(maintain(s, &s->portal), 204);
}

static bool api_keeps_uid;

/* Writes a PortalAPI of the API "pay". Unless api_keeps_uid is set, each write has another owner,
 * as after a recreation. */
static inline void document_put(struct scene *s, const char *ns, const char *name, const char *spec)
{
	static int uid;

	/* Otherwise put would merge the two specs. */
	if (memory_get(&s->memory, KIND_PORTAL_API, ns, name))
		memory_delete(&s->memory, KIND_PORTAL_API, ns, name);
	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'%s',"
		       "'name':'%s','ownerReferences':[{'uid':'u%d'}]},'spec':{'api':'pay',%s}}",
		       ns, name, api_keeps_uid ? uid : ++uid, spec));
}

static inline void document_delete(struct scene *s, const char *ns, const char *name)
{
	memory_delete(&s->memory, KIND_PORTAL_API, ns, name);
	indexer_remove(s->portal.portal_apis, ns, name);
	settle(s);
}

/* Returns the listed id of a running document. */
static inline const char *id_at(struct scene *s, const char *ns, const char *context)
{
	vec_foreach (const struct entry *, e, catalog_entries(s->portal.catalog))
		if (e->api.name && str_eq(e->api.ns, ns) && str_eq(e->context, context))
			return arena_dup(s->a, e->id);
	return "not listed";
}

/* Runs Payroll in a namespace, and returns its listed id. */
static inline const char *deploy(
	struct scene *s, const char *ns, const char *version, const char *more)
{
	document_put(s, ns, "pay",
		arena_printf(s->a, "'title':'Payroll','version':'%s','context':'/pay'%s", version,
			more));
	settle(s);
	return id_at(s, ns, "/pay");
}

static inline struct answer site(
	struct scene *s, const char *method, const char *id, const char *rest, const char *body)
{
	return ask(s, method, arena_printf(s->a, "/api/portal/v1/apis/%s%s", id, rest), body);
}

static inline void lifecycle(struct scene *s, const char *id, const char *action)
{
	const char *path = arena_printf(
		s->a, "/api/am/publisher/v1/apis/change-lifecycle?apiId=%s&action=%s", id, action);

	assert_int_equal(ask(s, "POST", path, NULL).status, 200);
}

/* Creates and publishes Payroll through the REST API, and returns its id. */
static inline const char *import(struct scene *s, const char *version, const char *more)
{
	const struct answer made = ask(s, "POST", "/api/am/publisher/v1/apis",
		arena_printf(s->a, "{'name':'Payroll','version':'%s','context':'/pay'%s}", version,
			more));

	assert_int_equal(made.status, 201);
	lifecycle(s, text_of(made.json, "id"), "Publish");
	settle(s);
	return text_of(made.json, "id");
}

static inline bool outsider_sees(struct scene *s, const char *id)
{
	int status;

	as("eve", ROLE_SUBSCRIBER);
	status = site(s, "GET", id, "", NULL).status;
	as("admin", ROLE_ADMIN);
	return status == 200;
}

struct subscriber {
	const char *application;
	const char *subscription;
};

static inline const char *subscription_make(
	struct scene *s, const char *application, const char *api)
{
	const struct answer made = ask(s, "POST", "/api/am/store/v1/subscriptions",
		arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", application, api));

	assert_int_equal(made.status, 201);
	return text_of(made.json, "subscriptionId");
}

static inline struct subscriber subscriber_new(struct scene *s, const char *owner, const char *api)
{
	struct answer app;
	const char *id;

	as(owner, ROLE_ADMIN);
	app = ask(s, "POST", "/api/am/store/v1/applications",
		arena_printf(s->a, "{'name':'app%zu','owner':'%s'}",
			indexer_count(s->portal.applications), owner));
	id = text_of(app.json, "applicationId");
	as("admin", ROLE_ADMIN);
	return (struct subscriber){ id, subscription_make(s, id, api) };
}

static inline struct answer subscription_ask(
	struct scene *s, const char *method, struct subscriber who)
{
	return ask(s, method,
		arena_printf(s->a, "/api/am/store/v1/subscriptions/%s", who.subscription), NULL);
}

/* `verb` is "block" or "unblock". */
static inline void subscription_act(struct scene *s, const char *verb, struct subscriber who)
{
	const char *path = arena_printf(s->a,
		"/api/am/publisher/v1/subscriptions/%s-subscription?subscriptionId=%s", verb,
		who.subscription);

	assert_int_equal(ask(s, "POST", path, NULL).status, 200);
}

/* Returns the claims of a new API key, or NULL if it is refused. */
static inline const struct json *key_new(struct scene *s, struct subscriber who)
{
	const char *path = arena_printf(s->a,
		"/api/am/store/v1/applications/%s/api-keys/PRODUCTION/generate", who.application);
	const char *claims = strchr(text_of(ask(s, "POST", path, "{}").json, "apikey"), '.');
	struct err err;
	size_t n;

	if (!claims)
		return NULL;
	claims = base64url_decode(s->a, claims + 1, strcspn(claims + 1, "."), &n);
	return json_parse(s->a, claims, n, &err);
}

/* Returns the gateway that a new key opens, "" if the key names none, or "nothing". */
static inline const char *opens(struct scene *s, struct subscriber who)
{
	const struct json *api = json_first(json_get(key_new(s, who), "subscribedAPIs"));

	return api ? text_of(api, "gateway") : "nothing";
}

static inline const struct revoked *live_at(struct scene *s, const char *gateway)
{
	const char *text = ask(s, "GET", LIVE_PATH, NULL).text;

	return revoked_read_live(s->a, text, strlen(text), gateway);
}

static inline bool is_revoked(struct scene *s, const struct json *key)
{
	assert_non_null(key);
	return revoked_judge(live_at(s, NULL), s->a, text_of(key, "jti")) != LIVE_VALID;
}

#endif
