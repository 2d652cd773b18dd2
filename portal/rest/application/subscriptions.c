/* The REST handlers with which subscribers and publishers manage subscriptions.
 *
 * A subscription gives an application access to an API, and is stored inside that application. Its
 * plan, which WSO2's REST API calls a "tier" or "throttling policy", sets its limits. If the plan
 * needs approval, the subscription is ON_HOLD until a publisher makes it UNBLOCKED (active) or
 * REJECTED.
 *
 * When a helper fails, the handler just returns: an error response has been set, or the handler
 * will be repeated after an object has been read (portal/core/txn.h). */
#include <string.h>

#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/mail/notice.h"
#include "portal/mail/recipients.h"
#include "portal/rest/apiview.h"
#include "portal/rest/application/appview.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/application/claim.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/application/subscribers.h"
#include "portal/rest/handlers.h"
#include "portal/rest/listed.h"
#include "portal/rest/page.h"
#include "portal/rest/precondition.h"
#include "portal/token/revocation/live.h"

enum {
	UUID_CHARACTERS = 36,
	MAX_REASON = 1000, /* bytes */
};

/* ---- lists ---- */

struct listing {
	struct txn *t;
	const struct entry *api; /* NULL selects all APIs */
	struct page page;
	size_t n; /* the matches so far, on all pages */
	struct json *list;
};

/* Lists an application's subscriptions. Those to a deleted API are hidden, but apply again if the
 * API returns. */
static void list_application(struct listing *l, const struct application *app)
{
	struct txn *t = l->t;

	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

		/* Count every match in l->n, but list only those on the requested page. */
		if (e && (!l->api || e == l->api) && page_has(&l->page, l->n++))
			json_add(l->list, subscription_view(t, app, s, e, is_old_family(t)));
	}
}

static bool list_one(void *arg, const char *text, size_t n)
{
	struct listing *l = arg;
	struct application app;
	struct err impossible; /* the cache contains only valid JSON */

	/* Avoid parsing an application whose JSON does not mention the API. */
	if (l->api && !l->api->other_id && !memmem(text, n, l->api->id, strlen(l->api->id)))
		return true;
	application_decode(l->t->arena, json_parse(l->t->arena, text, n, &impossible), &app);
	list_application(l, &app);
	return true;
}

void rest_subscriptions(struct txn *t)
{
	const struct vec *query = &t->request->query;
	const char *api = web_get(query, "apiId");
	const char *application = web_get(query, "applicationId");
	struct listing l = { .t = t, .list = json_array(t->arena) };
	const struct entry *e;
	struct application app;

	api = api ? api : web_get(query, "apiIdentifier");
	if (!page_read(t, &l.page))
		return;
	if (!str_empty(api)) {
		e = api_listed(t, api);
		if (!e)
			return;
		l.api = e;
	}
	if (str_empty(application))
		applications_each_own(t, list_one, &l);
	else if (application_load_owned(t, application, &app))
		list_application(&l, &app);
	else
		return;
	page_of_items(t, &l.page, l.n, l.list);
}

static void subscriber_add(struct listing *l, const char *text, size_t n)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct arena *a = l->t->arena;
	const struct subscription *s;
	struct application app;
	struct err impossible;
	struct json *row;

	application_decode(scratch, json_parse(scratch, text, n, &impossible), &app);
	s = application_subscription_to(&app, l->api);
	if (!s)
		return;
	app.contact = contact_for_publishers(l->t, &app);
	row = json_prune(json_format(a,
		"{'subscriptionId':%s,'applicationInfo':%j,'throttlingPolicy':%s,"
		"'requestedThrottlingPolicy':%s,'subscriptionStatus':%s,'reason':%s,'keepsCredentials':%b}",
		s->id, application_item(l->t, &app, false), s->policy, s->requested_policy,
		s->status, s->reason, s->keeps_credentials));
	subscriber_view_complete(l->t, row, &app, s);
	json_add(l->list, row);
}

/* Counts a subscriber, but parses it only if it is on the requested page. */
static bool list_subscriber(void *arg, const char *text, size_t n)
{
	struct listing *l = arg;

	if (page_has(&l->page, l->n++))
		subscriber_add(l, text, n);
	return true;
}

void rest_subscribers(struct txn *t)
{
	const struct entry *e = api_managed(t, web_get(&t->request->query, "apiId"));
	struct listing l = { .t = t, .list = json_array(t->arena) };

	if (!e || !page_read(t, &l.page))
		return;
	l.api = e;
	indexer_each_tagged(t->portal->applications, e->id, NULL, list_subscriber, &l);
	if (e->other_id)
		indexer_each_tagged(
			t->portal->applications, e->other_id, e->id, list_subscriber, &l);
	page_of_items(t, &l.page, l.n, l.list);
}

/* ---- single subscriptions ---- */

static bool caller_manages(struct txn *t, const struct subscription *s)
{
	return caller_publishes(&t->caller, catalog_gateway(t->portal->catalog, s->api));
}

bool subscription_load(struct txn *t, const char *id, bool is_publisher, struct application *app,
	struct subscription **ret)
{
	const char *application;
	bool is_loaded;

	if (str_empty(id)) {
		fault_reply(t, 400,
			"subscriptionId is missing: send the id from the list of subscriptions");
		return false;
	}
	application = arena_dupn(t->arena, id, strnlen(id, UUID_CHARACTERS));
	is_loaded = is_publisher ? application_load_any(t, application, app)
				 : application_load_owned(t, application, app);
	if (is_loaded)
		vec_foreach (struct subscription *, s, &app->subscriptions)
			if (str_eq(s->id, id) && (!is_publisher || caller_manages(t, s))) {
				*ret = s;
				return true;
			}
	fault_reply(t, 404, "there is no subscription%s: it may have been removed",
		fault_detail(t, " \"%.100s\"", id));
	return false;
}

/* Works like subscription_load, and then checks the request's precondition. */
static bool subscription_load_to_change(struct txn *t, const char *id, bool is_publisher,
	struct application *app, struct subscription **ret)
{
	return subscription_load(t, id, is_publisher, app, ret) &&
	       precondition_check(t, state_of_subscription(t, app, *ret, is_publisher));
}

static void reply(
	struct txn *t, const struct application *app, const struct subscription *s, int status)
{
	web_reply_json(t->arena, &t->response, status,
		subscription_view(
			t, app, s, catalog_by_id(t->portal->catalog, s->api), is_old_family(t)));
}

void rest_subscription(struct txn *t)
{
	struct subscription *s;
	struct application app;

	if (subscription_load(t, t->params[1], false, &app, &s))
		reply(t, &app, s, 200);
}

/* Refuses the removal of a blocked subscription, because subscribing again would lift the block. */
static bool may_remove(struct txn *t, const struct subscription *s)
{
	const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

	if (!subscription_has_block(s) || caller_manages(t, s))
		return true;
	fault_reply(t, 403,
		"a publisher of %s blocked the subscription: ask the publisher to unblock it",
		e ? arena_printf(t->arena, "%s %s", e->title, e->version) : "the API");
	return false;
}

void rest_unsubscribe(struct txn *t)
{
	struct subscription *gone;
	struct application app;

	if (!subscription_load_to_change(t, t->params[1], false, &app, &gone) ||
		!may_remove(t, gone) || !subscription_leave(t, &app, gone))
		return;
	application_write(t, &app);
	web_reply_json(t->arena, &t->response, 200, json_object(t->arena));
}

/* ---- subscribing ---- */

/* Returns a string from the request's body, from `key` or else from `fallback_key`. */
static const char *body_field(const struct txn *t, const char *key, const char *fallback_key)
{
	const char *text = json_get_str(t->json, key);

	return text ? text : json_get_str(t->json, fallback_key);
}

bool reason_read(struct txn *t, const char **ret)
{
	const struct json *v = json_get(t->json, "reason");
	const char *text = v ? json_str(v) : web_get(&t->request->query, "reason");
	bool is_valid;

	*ret = str_empty(text) ? NULL : text;
	if (text)
		is_valid = strlen(text) <= MAX_REASON;
	else
		is_valid = !v || json_is_null(v); /* the reason is optional */
	if (is_valid)
		return true;
	fault_reply(t, 400, "reason: expected a text of up to %d bytes", MAX_REASON);
	return false;
}

/* Returns the action that publishes an API in this state, or NULL if there is none. */
static const char *publishing_action(enum lifecycle from)
{
	static const char *const actions[] = { "Publish", "Re-Publish" };
	enum lifecycle next;

	for (size_t i = 0; i < ARRAY_LEN(actions); i++)
		if (lifecycle_next(from, actions[i], &next))
			return actions[i];
	return NULL;
}

static bool accepts_subscriptions(struct txn *t, const struct entry *e)
{
	const char *action = entry_is_deprecated(e) ? NULL : publishing_action(e->state);
	const char *remedy = "use another version";

	if (e->state == STATE_PUBLISHED || e->state == STATE_PROTOTYPED)
		return true;
	if (action)
		remedy = arena_printf(t->arena,
			"publish it first, \"apictl change-status api -a %s -n %s -v %s\"", action,
			e->title, e->version);
	fault_reply(t, 400, "%s %s is %s and accepts no new subscriptions: %s", e->title,
		e->version, lifecycle_name(e->state), remedy);
	return false;
}

/* Returns the offered plan of that name, or the default plan for an empty name. Sets an error
 * response and returns NULL if there is none. */
static const struct json *plan_choose(struct txn *t, const struct entry *e, const char *name)
{
	const struct json *plans = plans_offered(t->arena, e, &t->caller);
	const struct json *chosen = str_empty(name) ? json_first(plans) : plans_find(plans, name);
	const char *all = NULL;

	if (!caller_require_role(t, ROLE_CUSTOMER, e->gateway))
		return NULL;
	if (chosen)
		return chosen;
	json_foreach (plan, plans)
		all = all ? arena_printf(t->arena, "%s, %s", all, json_get_str(plan, "name"))
			  : json_get_str(plan, "name");
	if (all)
		fault_reply(t, 400,
			"%s %s does not offer this plan%s: choose one of its present plans%s",
			e->title, e->version, fault_detail(t, " (\"%.100s\")", name),
			fault_detail(t, " (%s)", all));
	else
		fault_reply(t, 409,
			"%s %s has no plan that its gateway enforces: ask the publisher to check spec.portal.plans",
			e->title, e->version);
	return NULL;
}

void rest_subscribe(struct txn *t)
{
	const struct entry *e = api_listed(t, body_field(t, "apiId", "apiIdentifier"));
	const char *policy = body_field(t, "throttlingPolicy", "tier");
	const struct json *plan;
	struct subscription *s;
	struct application app;
	const char *reason;

	if (!e || !reason_read(t, &reason) ||
		!application_load_owned(t, json_get_str(t->json, "applicationId"), &app))
		return;
	s = application_subscription_to(&app, e);
	/* Subscribing is idempotent, because two pipelines may do it at the same time. */
	if (s && (str_empty(policy) || str_eq(s->policy, policy))) {
		reply(t, &app, s, 200);
		return;
	}
	if (s) {
		fault_reply(t, 409,
			"application \"%s\" is already subscribed with the plan %s: change that subscription%s",
			app.name, plans_title(e, s->policy),
			fault_detail(t, " with PUT /api/am/store/v1/subscriptions/%s", s->id));
		return;
	}
	if (!accepts_subscriptions(t, e))
		return;
	plan = plan_choose(t, e, policy);
	if (!plan)
		return;
	if (app.subscriptions.n >= APPLICATION_MAX_SUBSCRIPTIONS) {
		fault_reply(t, 400,
			"application \"%s\" has %d subscriptions, which is the limit: remove one, or use another application",
			app.name, APPLICATION_MAX_SUBSCRIPTIONS);
		return;
	}
	if (!live_require_room(t, app.owner) || !plan_claim(t, &app, e, plan))
		return;
	s = subscription_add(t, &app, e, plan);
	if (subscription_is_waiting(s)) {
		s->reason = reason;
		notice_request(t, &app, s);
	}
	application_write(t, &app);
	subscription_queue_event(t, &app, s, "subscription.created");
	reply(t, &app, s, 201);
}

/* ---- changing the plan ---- */

/* Finds the plan to change to. If the name is that of the current plan, this succeeds with *ret set
 * to NULL, even if the API no longer offers that plan. Sets an error response and returns false if
 * the name is invalid. */
static bool plan_read(struct txn *t, const struct entry *e, const struct subscription *s,
	const char *name, const struct json **ret)
{
	*ret = NULL;
	if (str_empty(name)) {
		fault_reply(t, 400, "throttlingPolicy is missing: send the name of a plan");
		return false;
	}
	if (str_eq(name, s->policy))
		return true;
	*ret = plan_choose(t, e, name);
	return *ret != NULL;
}

/* Changes the plan. Gateways learn of the change from token/revocation/live.c. */
static void plan_set(struct txn *t, struct subscription *s, const char *name)
{
	s->former_policy = s->policy;
	s->policy = name;
	s->policy_changed_s = t->now_s;
}

static void change_finish(
	struct txn *t, const struct application *app, const struct subscription *s)
{
	application_write(t, app);
	subscription_queue_event(t, app, s, "subscription.changed");
	reply(t, app, s, 200);
}

/* Changes or requests a plan for the subscriber. WSO2's clients send both the current and the new
 * plan. Choosing the current plan withdraws a pending request. */
void rest_subscription_update(struct txn *t)
{
	const char *name = body_field(t, "requestedThrottlingPolicy", "throttlingPolicy");
	const struct json *plan;
	const struct entry *e;
	struct subscription *s;
	struct application app;
	const char *reason;

	if (!reason_read(t, &reason) ||
		!subscription_load_to_change(t, t->params[1], false, &app, &s))
		return;
	if (!str_eq(s->status, "UNBLOCKED")) {
		fault_reply(t, 409,
			"the subscription has status %s: only a publisher can change its plan",
			s->status);
		return;
	}
	e = api_listed(t, s->api);
	if (!e || !plan_read(t, e, s, name, &plan))
		return;
	/* Only the first change of a plan adds a line to the live list. */
	if (plan && s->policy_changed_s == 0 && !live_require_room(t, app.owner))
		return;
	if (!plan_claim(t, &app, e, plan))
		return;
	s->user = t->caller.user;
	/* A plan that needs approval is only requested. Any other new plan applies at once. */
	s->requested_policy = json_get_bool(plan, "approval", false) ? name : NULL;
	s->reason = NULL;
	if (s->requested_policy) {
		subscription_request(s, reason, t->now_s);
		notice_request(t, &app, s);
	} else if (plan) {
		plan_set(t, s, name);
	}
	change_finish(t, &app, s);
}

/* Lets a publisher change the plan. Choosing another plan than the requested one declines the
 * request. */
void rest_subscription_move(struct txn *t)
{
	const struct vec *query = &t->request->query;
	const char *name = web_get(query, "throttlingPolicy");
	const struct json *plan;
	const struct entry *e;
	struct subscription *s;
	struct application app;
	const char *reason;

	if (!reason_read(t, &reason) ||
		!subscription_load_to_change(t, web_get(query, "subscriptionId"), true, &app, &s))
		return;
	e = api_listed(t, s->api);
	if (!e || !plan_read(t, e, s, name, &plan))
		return;
	if (s->requested_policy) {
		subscription_decide(s, str_eq(name, s->requested_policy), reason, t->now_s);
		notice_decision(t, &app, s);
	}
	if (plan)
		plan_set(t, s, name);
	change_finish(t, &app, s);
}

/* ---- blocking and approving ---- */

/* Stops the existing credentials of a subscription that is being blocked. They may cover other
 * namespaces, so only a global publisher revokes them. */
static bool credentials_stop(struct txn *t, struct application *app, struct subscription *s)
{
	if (caller_publishes_all(&t->caller))
		return subscription_revoke(t, app, s);
	if (subscription_has_credentials(s))
		s->keeps_credentials = true;
	return true;
}

/* Blocks or unblocks a subscription. Blocking also declines a pending request, and unblocking
 * approves a subscription that is on hold or was rejected. */
static void change_status(struct txn *t, const char *status, bool is_block)
{
	const char *id = web_get(&t->request->query, "subscriptionId");
	struct subscription *s;
	struct application app;
	const char *reason;
	bool decides_request;

	if (!reason_read(t, &reason) || !subscription_load_to_change(t, id, true, &app, &s))
		return;
	if (is_block && str_eq(s->status, "ON_HOLD"))
		status = "REJECTED";
	if (is_block && !credentials_stop(t, &app, s))
		return;
	if (!is_block && !blocked_owners_remove(t, app.owner, s))
		return;
	if (is_block)
		decides_request = subscription_is_waiting(s);
	else
		decides_request = str_eq(s->status, "ON_HOLD") || str_eq(s->status, "REJECTED");
	if (decides_request) {
		const bool is_approved = !is_block;

		if (is_approved)
			subscription_rank_last(&app, s);
		subscription_decide(s, is_approved, reason, t->now_s);
		notice_decision(t, &app, s);
	}
	if (!is_block)
		s->keeps_credentials = false;
	const bool changes_block = !str_eq(s->status, status) && !str_eq(status, "REJECTED") &&
				   (is_block || subscription_has_block(s));

	s->status = status;
	if (changes_block)
		notice_block(t, &app, s);
	change_finish(t, &app, s);
}

void rest_subscription_block(struct txn *t)
{
	const char *state = web_get(&t->request->query, "blockState");

	if (str_empty(state) || str_eq(state, "BLOCKED"))
		change_status(t, "BLOCKED", true);
	else if (str_eq(state, "PROD_ONLY_BLOCKED"))
		change_status(t, "PROD_ONLY_BLOCKED", true);
	else
		fault_reply(
			t, 400, "blockState is \"%.50s\": use BLOCKED or PROD_ONLY_BLOCKED", state);
}

void rest_subscription_unblock(struct txn *t)
{
	change_status(t, "UNBLOCKED", false);
}
