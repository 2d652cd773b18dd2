#include "portal/rest/application/appview.h"

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/owner.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/mail/recipients.h"
#include "portal/rest/apiview.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/precondition.h"
#include "portal/token/client.h"

static const struct json *or_object(struct arena *a, const struct json *v)
{
	return v ? v : json_object(a);
}

static int64_t count_subscriptions(const struct txn *t, const struct application *app)
{
	int64_t n = 0;

	vec_foreach (const struct subscription *, s, &app->subscriptions)
		n += catalog_by_id(t->portal->catalog, s->api) != NULL;
	return n;
}

struct json *application_item(struct txn *t, const struct application *app, bool is_old)
{
	const char *group = owner_group(app->owner);
	struct json *v = json_format(t->arena,
		"{'applicationId':%s,'name':%s,'owner':%s,'description':%s,'status':'APPROVED',"
		"'groupId':%s,'tokenType':%s,'attributes':%j}",
		app->id, app->name, app->owner, app->description, group ? group : "",
		app->token_type, or_object(t->arena, app->attributes));

	json_set_str(t->arena, v, "contact", app->contact);
	json_set_str(t->arena, v, is_old ? "throttlingTier" : "throttlingPolicy", app->policy);
	if (is_old) {
		json_set_str(t->arena, v, "subscriber", app->owner);
	} else {
		json_set(t->arena, v, "groups",
			group ? json_format(t->arena, "[%s]", group) : json_array(t->arena));
		json_set_int(t->arena, v, "subscriptionCount", count_subscriptions(t, app));
	}
	return v;
}

struct json *key_view(struct txn *t, const struct application *app, enum key_type type)
{
	const struct client_key *k = &app->keys[type];
	const char *secret = client_secret(t, app, type);

	if (!secret)
		return NULL;
	return json_format(t->arena,
		"{'consumerKey':%s,'consumerSecret':%s,'keyState':'APPROVED','keyType':%s,"
		"'supportedGrantTypes':['client_credentials'],'callbackUrl':%s,'validityTime':%l,'groupId':null,'token':null}",
		client_id(t->arena, app->id, type), secret, key_type_name(type),
		k->callback ? k->callback : "", k->validity_s);
}

struct json *keys_view(struct txn *t, const struct application *app)
{
	struct json *keys = json_array(t->arena);

	for (int type = 0; type < KEY_TYPES; type++) {
		struct json *key;

		if (!app->keys[type].exists)
			continue;
		key = key_view(t, app, (enum key_type)type);
		if (!key)
			return NULL;
		json_add(keys, key);
	}
	return keys;
}

struct json *scopes_view(struct txn *t, const struct application *app, bool is_old)
{
	struct json *list = json_array(t->arena);

	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *api = catalog_by_id(t->portal->catalog, s->api);

		if (api)
			api_add_scopes(t->arena, list, api, is_old);
	}
	return list;
}

struct json *application_details(struct txn *t, const struct application *app, bool is_old)
{
	struct json *v = application_item(t, app, is_old);
	struct json *keys = keys_view(t, app);

	if (!keys)
		return NULL;
	json_set(t->arena, v, "keys", keys);
	if (is_old) {
		json_set_str(t->arena, v, "callbackUrl", "");
	} else {
		json_set(t->arena, v, "subscriptionScopes", scopes_view(t, app, false));
		json_set_bool(t->arena, v, "hashEnabled", false);
	}
	return v;
}

struct json *subscription_view(struct txn *t, const struct application *app,
	const struct subscription *s, const struct entry *api, bool is_old)
{
	const char *api_id = api ? api->id : s->api;
	struct json *v;

	if (is_old)
		return json_format(t->arena,
			"{'subscriptionId':%s,'applicationId':%s,'apiIdentifier':%s,'tier':%s,'status':%s}",
			s->id, app->id, api_id, s->policy, s->status);
	v = json_format(t->arena,
		"{'subscriptionId':%s,'applicationId':%s,'apiId':%s,'throttlingPolicy':%s,'status':%s,"
		"'apiInfo':%j,'applicationInfo':%j,'redirectionParams':null}",
		s->id, app->id, api_id, s->policy, s->status,
		api ? api_item(t->arena, api, false) : NULL, application_item(t, app, false));
	json_set_str(t->arena, v, "requestedThrottlingPolicy", s->requested_policy);
	json_set_str(t->arena, v, "reason", s->reason);
	json_set(t->arena, v, "decision", plan_decision_json(t->arena, &s->decision));
	return v;
}

void subscriber_view_complete(struct txn *t, struct json *row, const struct application *app,
	const struct subscription *s)
{
	json_set_str(t->arena, row, "etag", state_of_subscription(t, app, s, true).etag);
	json_set_bool(
		t->arena, row, "ownerIsBlocked", owner_is_blocked_elsewhere(t, app->owner, s));
	json_set_bool(t->arena, row, "ownerIsSuspended", suspension_of(t, app->owner));
	json_set_bool(t->arena, row, "lacksRecipient", recipients_of(t, app, s).n == 0);
}
