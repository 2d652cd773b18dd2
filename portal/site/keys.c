/* The handlers for the page that shows an application and its keys. These handlers return a secret
 * only once, when it is created. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/identity/join.h"
#include "portal/rest/application/owned.h"
#include "portal/rest/listed.h"
#include "portal/rest/precondition.h"
#include "portal/site/api.h"
#include "portal/site/handlers.h"
#include "portal/token/claims.h"
#include "portal/token/client.h"
#include "portal/token/coverage.h"
#include "portal/token/longkey.h"
#include "portal/token/revocation/live.h"
#include "portal/token/revocation/revoke.h"
#include "portal/token/spared.h"

enum {
	DAY_S = 24 * 3600,
	MAX_DAYS = 3660,
	MAX_APPLICATIONS = 50, /* in one dialog */
};

/* Describes an API key, with the APIs that accept it through an active subscription. A publisher's
 * view has only the APIs that this publisher manages. */
static struct json *api_key_json(
	struct txn *t, const struct application *app, const struct long_key *k, bool is_publisher)
{
	const struct vec covered = long_key_subscriptions(t, app, k);
	struct arena *a = t->arena;
	struct json *apis = json_array(a);

	vec_foreach (const struct subscription *, s, &covered) {
		const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

		if (e && !site_api_refuses_keys(e) && subscription_grants(app, s, e, k->type) &&
			(!is_publisher || caller_publishes(&t->caller, e->gateway)))
			json_add(apis,
				json_format(a,
					"{'id':%s,'title':%s,'version':%s,'state':%s,'subscription':%s,'qualifier':%s}",
					e->id, e->title, e->version, lifecycle_name(e->state),
					s->id, site_qualifier(t, e)));
	}
	return json_format(a,
		"{'id':%s,'kind':'apiKey','keyType':%s,'issued':%l,'expires':%l,'name':%s,'suffix':%s,'apis':%j}",
		k->id, key_type_name(k->type), k->issued_s, k->expires_s, k->label.name,
		k->label.suffix, apis);
}

static struct json *keys_json(struct txn *t, const struct application *app)
{
	struct arena *a = t->arena;
	struct json *list = json_array(a);

	for (enum key_type type = 0; type < KEY_TYPES; type++) {
		const struct client_key *k = &app->keys[type];

		for (const struct key_secret *s = k->secrets; s < k->secrets + k->n_secrets; s++)
			json_add(list,
				json_format(a,
					"{'id':%s,'kind':'secret','keyType':%s,'consumerKey':%s,'issued':%l,'expires':%l,'name':%s,'suffix':%s}",
					secret_id(a, app->id, type, s->generation),
					key_type_name(type), client_id(a, app->id, type),
					s->issued_s, s->expires_s, s->label.name, s->label.suffix));
	}
	vec_foreach (const struct long_key *, k, &app->long_keys)
		json_add(list, api_key_json(t, app, k, false));
	return list;
}

/* Returns whether the API is known to refuse every sandbox key. A mock answers any type of key. */
static bool api_lacks_sandbox(const struct entry *e)
{
	json_foreach (operation, e->operations)
		if (json_get_bool(operation, "sandbox", false) ||
			json_get_bool(operation, "mock", false))
			return false;
	return e->api.name && e->operations;
}

/* Returns the API's scopes that no token of the application gets. */
static struct json *withheld_scopes(struct txn *t, struct application app, const struct entry *e)
{
	struct arena *a = t->arena;
	struct subscribed subscribed = { .api = e };
	struct json *names = json_array(a);
	struct vec apis = { 0 };

	/* The first secret determines the groups, so this copy of the application gets one. */
	if (!app.keys[KEY_PRODUCTION].exists)
		(void)key_prepare(t, &app, KEY_PRODUCTION);
	vec_add(a, &apis, &subscribed);
	json_foreach (scope, e->scopes) {
		const char *name = json_get_str(scope, "name");
		const char *granted = claims_scope(t, &app, KEY_PRODUCTION, &apis, name);

		if (name &&
			!strstr(arena_printf(a, " %s ", granted), arena_printf(a, " %s ", name)))
			json_add_str(a, names, name);
	}
	return names;
}

static struct json *subscriptions_json(struct txn *t, const struct application *app)
{
	struct json *list = json_array(t->arena);

	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

		if (e)
			json_add(list,
				json_format(t->arena,
					"{'id':%s,'etag':%s,'status':%s,'policy':%s,'requestedPolicy':%s,'policyChanged':%l,'since':%l,"
					"'formerPolicy':%s,'reason':%s,'decision':%j,'withheldScopes':%j,'mayRemove':%b,"
					"'api':{'id':%s,'title':%s,'version':%s,'state':%s,'sunset':%l,'security':%j,"
					"'plans':%j,'successor':%j,'qualifier':%s,'lacksSandbox':%b,'takesPortalKeys':%b}}",
					s->id, state_of_subscription(t, app, s, false).etag,
					s->status, s->policy, s->requested_policy,
					s->policy_changed_s, s->since_s, s->former_policy,
					s->reason, plan_decision_json(t->arena, &s->decision),
					withheld_scopes(t, *app, e),
					!subscription_has_block(s) ||
						caller_publishes(&t->caller, e->gateway),
					e->id, e->title, e->version, lifecycle_name(e->state),
					e->sunset_s, json_of_texts(t->arena, &e->security),
					plans_of_subscriber(t->arena, e, &t->caller, s->policy),
					site_successor(t, e), site_qualifier(t, e),
					api_lacks_sandbox(e), site_api_takes_keys(e)));
	}
	return list;
}

void site_application(struct txn *t)
{
	struct application app;

	if (application_load_owned(t, t->params[0], &app) && long_keys_forget_revoked(t, &app))
		web_reply_json(t->arena, &t->response, 200,
			json_format(t->arena,
				"{'id':%s,'etag':%s,'name':%s,'owner':%s,'contact':%s,'keys':%j,'subscriptions':%j,'suspensionReason':%s}",
				app.id, state_of_application(t, &app).etag, app.name, app.owner,
				app.contact, keys_json(t, &app), subscriptions_json(t, &app),
				json_get_str(suspension_of(t, app.owner), "reason")));
}

/* Returns the API keys that the owner's unsubscription, or else this publisher's action, would
 * stop. A key that is not revoked stops only at the subscription's API. */
static struct json *affected_keys_json(struct txn *t, const struct application *app,
	const struct subscription *s, bool is_publisher)
{
	const struct entry *e = catalog_remembered(t->portal->catalog, s->api);
	const bool revokes_all = is_publisher ? caller_publishes_all(&t->caller)
					      : sparing_obstacle(t, app, s) != NULL;
	struct json *list = json_array(t->arena);

	vec_foreach (const struct long_key *, k, &app->long_keys) {
		struct json *key;

		if (!subscription_has_credentials(s) || !long_key_covers(k, s, e))
			continue;
		key = api_key_json(t, app, k, is_publisher);
		json_set_bool(t->arena, key, "revoked",
			revokes_all || (!is_publisher && !long_key_has_other_use(t, app, k, s)));
		json_add(list, key);
	}
	return list;
}

static void affected_keys_reply(struct txn *t, const char *id, bool is_publisher)
{
	struct subscription *s;
	struct application app;

	if (!subscription_load(t, id, is_publisher, &app, &s) || !long_keys_forget_revoked(t, &app))
		return;
	web_reply_json(t->arena, &t->response, 200,
		json_format(t->arena, "{'keys':%j,'hasCredentials':%b,'obstacle':%s}",
			affected_keys_json(t, &app, s, is_publisher),
			subscription_has_credentials(s),
			is_publisher ? NULL : sparing_obstacle(t, &app, s)));
}

void site_subscription_keys(struct txn *t)
{
	affected_keys_reply(t, t->params[0], false);
}

void site_subscriber_keys(struct txn *t)
{
	affected_keys_reply(t, web_get(&t->request->query, "subscriptionId"), true);
}

void site_join_keys(struct txn *t)
{
	struct arena *a = t->arena;
	const struct entry *e = api_listed(t, t->params[0]);
	struct json *list = json_array(a);
	struct vec ids;

	if (!e)
		return;
	ids = join_subscribers(t, e);
	for (size_t i = 0; i < ids.n && i < MAX_APPLICATIONS; i++) {
		struct application app;

		application_decode(
			a, indexer_get(t->portal->applications, a, t->portal->ns, ids.at[i]), &app);
		if (!long_keys_forget_revoked(t, &app))
			return;
		json_add(list,
			json_format(a, "{'name':%s,'owner':%s,'keys':%j}", app.name, app.owner,
				affected_keys_json(t, &app,
					application_subscription_to(&app, e->record), true)));
	}
	web_reply_json(a, &t->response, 200,
		json_format(a, "{'applications':%j,'total':%l}", list, (int64_t)ids.n));
}

/* Refuses unknown fields, because a misspelt one would create a secret for production that never
 * expires. */
static bool fields_are_known(struct txn *t)
{
	json_foreach (v, t->json) {
		const char *field = json_key(v);
		/* The types of validityDays and name are checked where they are read. */
		const bool is_known = str_eq(field, "validityDays") || str_eq(field, "name") ||
				      (str_eq(field, "keyType") && json_is_str(v));

		if (!is_known) {
			fault_reply(t, 400,
				"%.50s: unknown field or wrong type, expected name, keyType (a string) or validityDays (a number)",
				field);
			return false;
		}
	}
	return true;
}

static bool read_expiry(struct txn *t, int64_t *ret_s)
{
	const struct json *v = json_get(t->json, "validityDays");
	int64_t days = 0;

	if (v && (!json_int(v, &days) || days < 0 || days > MAX_DAYS)) {
		fault_reply(t, 400,
			"validityDays is %.50s: use 1 to %d, or 0 for a secret that does not expire",
			json_text(t->arena, v), MAX_DAYS);
		return false;
	}
	*ret_s = days > 0 ? t->now_s + days * DAY_S : 0;
	return true;
}

void site_secret_add(struct txn *t)
{
	const char *type_name = json_get_str(t->json, "keyType");
	struct application app;
	enum key_type type;
	int64_t expires_s;
	const char *secret;

	if (!application_load_owned(t, t->params[0], &app) || !fields_are_known(t) ||
		!key_name_is_valid(t) ||
		!key_type_read(t, type_name ? type_name : "PRODUCTION", &type) ||
		!read_expiry(t, &expires_s) || !live_require_room(t, app.owner))
		return;
	if (!key_add_secret(key_prepare(t, &app, type), t->now_s, expires_s)) {
		fault_reply(t, 409,
			"application \"%s\" already has two valid secrets: revoke the one that is no longer used",
			app.name);
		return;
	}
	secret = client_secret(t, &app, type);
	if (!secret)
		return;
	/* Label the new secret, which is the last in the list. */
	app.keys[type].secrets[app.keys[type].n_secrets - 1].label = key_label_make(t, secret);
	application_write(t, &app);
	client_key_queue_event(t, &app, type, "key.generated");
	web_reply_json(t->arena, &t->response, 201,
		json_format(t->arena, "{'id':%s,'consumerKey':%s,'consumerSecret':%s,'expires':%l}",
			secret_id(t->arena, app.id, type, app.keys[type].generation),
			client_id(t->arena, app.id, type), secret, expires_s));
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
}

/* Revokes the client secret or API key with that id. Returns false if the handler must return (see
 * txn.h). */
static bool revoke_key(struct txn *t, struct application *app, const char *id)
{
	for (enum key_type type = 0; type < KEY_TYPES; type++)
		for (size_t i = 0; i < app->keys[type].n_secrets; i++) {
			if (!str_eq(id, secret_id(t->arena, app->id, type,
						app->keys[type].secrets[i].generation)))
				continue;
			if (!client_secret_revoke(t, app, type, i))
				return false;
			client_key_queue_event(t, app, type, "key.revoked");
			return true;
		}
	vec_foreach (const struct long_key *, k, &app->long_keys) {
		if (!str_eq(id, k->id))
			continue;
		if (!long_key_revoke_id(t, app, id, k->expires_s))
			return false;
		api_key_queue_event(t, app, k->type, id, "apikey.revoked");
		return true;
	}
	fault_reply(t, 404, "application \"%s\" has no such key%s: it may be revoked already",
		app->name, fault_detail(t, " (\"%.100s\")", id));
	return false;
}

void site_key_revoke(struct txn *t)
{
	struct application app;

	if (!application_load_owned(t, t->params[0], &app) || !revoke_key(t, &app, t->params[1]))
		return;
	application_write(t, &app);
	t->response.status = 204;
}

void site_leaked_key_revoke(struct txn *t)
{
	const char *text = json_get_str(t->json, "apikey");
	const struct json *claims = text ? long_key_claims(t, text) : NULL;
	const struct json *application = json_get(claims, "application");

	if (!claims)
		fault_reply(t, 400,
			"the text%s is not an API key of this portal: send the whole key, not its id, a token or a client secret",
			fault_detail(t, " in apikey"));
	else if (long_key_revoke_presented(t, claims))
		/* The response reveals only what the key itself contains. */
		web_reply_json(t->arena, &t->response, 200,
			json_format(t->arena, "{'id':%s,'application':%s,'owner':%s}",
				json_get_str(claims, "jti"), json_get_str(application, "name"),
				json_get_str(application, "owner")));
}
