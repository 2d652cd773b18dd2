#include "portal/rest/application/owned.h"

#include <stdlib.h>
#include <string.h>

#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/email.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/owner.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/suspension.h"
#include "portal/core/txn.h"
#include "portal/mail/recipients.h"
#include "portal/people/binding.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/application/claim.h"
#include "portal/rest/tiers.h"
#include "portal/token/longkey.h"
#include "portal/token/revocation/live.h"
#include "portal/token/revocation/revoke.h"
#include "portal/token/spared.h"

#define COUNTER_CONFIG_MAP "portal-numbers"

enum {
	KEY_SUFFIX_BYTES = 4, /* how much of a key's end its label shows */
	TEXT_MAX_BYTES = 4096,
	TOKEN_LIFE_S = 3600,
};

/* Reads an application from the API server. An application that the user may not access gets the
 * same 404 as a missing one. */
static bool load(struct txn *t, const char *id, bool allows_any_owner, struct application *ret)
{
	const struct json *object = NULL;

	if (str_empty(id)) {
		fault_reply(t, 400,
			"applicationId is missing: send the id from the list of applications");
		return false;
	}
	/* An id that is not a valid object name cannot exist, so it is not looked up. */
	if (name_is_subdomain(id) &&
		!txn_get(t, (struct ref){ KIND_PORTAL_APPLICATION, t->portal->ns, id }, &object))
		return false;
	application_decode(t->arena, object, ret);
	if (object && (allows_any_owner || t->caller.role == ROLE_ADMIN ||
			      owner_includes(ret->owner, &t->caller)))
		return true;
	fault_reply(t, 404, "there is no application%s: it may have been deleted or transferred",
		fault_detail(t, " \"%.200s\"", id));
	return false;
}

bool application_load_owned(struct txn *t, const char *id, struct application *ret)
{
	return load(t, id, false, ret);
}

bool application_load_any(struct txn *t, const char *id, struct application *ret)
{
	return load(t, id, true, ret);
}

void application_write(struct txn *t, const struct application *app)
{
	struct json *body = application_json(t->arena, app, t->portal->ns);

	if (app->object)
		txn_update(t, app->object, body);
	else
		txn_create(t, body);
}

void application_queue_event(struct txn *t, const struct application *app, const char *what)
{
	txn_event(t, what, arena_printf(t->arena, "%s/%s", app->owner, app->name),
		json_format(t->arena, "{'id':%s,'name':%s,'owner':%s,'user':%s}", app->id,
			app->name, app->owner, t->caller.user));
}

void client_key_queue_event(
	struct txn *t, const struct application *app, enum key_type type, const char *what)
{
	txn_event(t, what, arena_printf(t->arena, "%s/%s", app->owner, app->name),
		json_format(t->arena,
			"{'application':%s,'name':%s,'owner':%s,'type':%s,'consumerKey':%s,'user':%s}",
			app->id, app->name, app->owner, key_type_name(type),
			client_id(t->arena, app->id, type), t->caller.user));
}

static bool revoke_tokens(struct txn *t, struct application *app)
{
	for (int type = 0; type < KEY_TYPES; type++)
		if (!client_tokens_revoke(t, app, (enum key_type)type))
			return false;
	return true;
}

bool application_revoke_credentials(struct txn *t, struct application *app)
{
	/* The clients keep their generations, so that no later secret equals a revoked one. */
	for (int type = 0; type < KEY_TYPES; type++)
		app->keys[type].n_secrets = 0;
	return revoke_tokens(t, app) && long_keys_revoke_all(t, app);
}

bool subscription_has_credentials(const struct subscription *s)
{
	return subscription_is_active(s, KEY_SANDBOX) || s->keeps_credentials;
}

bool subscription_revoke(struct txn *t, struct application *app, struct subscription *s)
{
	if (!subscription_has_credentials(s))
		return true;
	s->keeps_credentials = false;
	return revoke_tokens(t, app) && long_keys_revoke_for(t, app, s);
}

bool subscription_revoke_sparing(struct txn *t, struct application *app, struct subscription *s)
{
	if (sparing_obstacle(t, app, s))
		return subscription_revoke(t, app, s);
	return revoke_tokens(t, app) && long_keys_spare_for(t, app, s);
}

bool key_type_read(struct txn *t, const char *text, enum key_type *ret)
{
	if (key_type_parse(text, ret))
		return true;
	fault_reply(t, 400, "there is no key type \"%.50s\": use PRODUCTION or SANDBOX",
		text ? text : "");
	return false;
}

bool key_name_is_valid(struct txn *t)
{
	const struct json *v = json_get(t->json, "name");

	return !v || json_is_null(v) || fault_require_name(t, "the key's name", json_str(v));
}

struct key_label key_label_make(const struct txn *t, const char *text)
{
	return (struct key_label){ json_get_str(t->json, "name"),
		text + strlen(text) - KEY_SUFFIX_BYTES };
}

/* ---- searching ---- */

/* A search through the cached applications, which are stored as JSON text. Each find_* callback
 * below gets one application, and returns true to continue the search. */
struct scan {
	struct txn *t;
	const char *text; /* only objects whose JSON contains this text are parsed */
	void *arg;	  /* the name for find_name, or the result of find_highest */
	const char *id;	  /* the result of find_name */
};

static bool decode_if_matching(struct scan *s, const char *text, size_t n, struct application *ret)
{
	struct err impossible; /* the cache contains only valid JSON */

	if (!memmem(text, n, s->text, strlen(s->text)))
		return false;
	application_decode(s->t->arena, json_parse(s->t->arena, text, n, &impossible), ret);
	return true;
}

static bool find_name(void *arg, const char *text, size_t n)
{
	struct scan *s = arg;
	struct application app;

	if (decode_if_matching(s, text, n, &app) && str_eq(app.name, s->arg))
		s->id = arena_dup(s->t->arena, app.id);
	return !s->id;
}

const char *application_named(struct txn *t, const char *owner, const char *name)
{
	/* Search for the name as it appears in JSON, with quotes and escapes. */
	struct scan s = { .t = t,
		.text = json_text(t->arena, json_string(t->arena, name)),
		.arg = arena_dup(t->arena, name) };

	indexer_each(t->portal->applications, owner, find_name, &s);
	return s.id;
}

void applications_each_own(struct txn *t, indexer_fn *fn, void *arg)
{
	const struct vec owners = owners_of_caller(t->arena, &t->caller);

	vec_foreach (const char *, owner, &owners)
		indexer_each(t->portal->applications, owner, fn, arg);
}

/* ---- numbers ---- */

static bool find_highest(void *arg, const char *text, size_t n)
{
	struct scan *s = arg;
	struct application app;
	int64_t *highest = s->arg;

	if (decode_if_matching(s, text, n, &app) && app.number > *highest)
		*highest = app.number;
	return true;
}

/* Takes the next application number from a ConfigMap that all replicas share. Concurrent writes
 * conflict, so no number is used twice. A lost counter restarts above the highest number in use. */
static bool next_number(struct txn *t, int64_t *ret)
{
	const struct ref ref = { KIND_CONFIG_MAP, t->portal->ns, COUNTER_CONFIG_MAP };
	struct scan s = { .t = t, .text = "", .arg = ret };
	const struct json *before;

	if (!txn_get(t, ref, &before))
		return false;
	*ret = integer_or(json_get_str(json_get(before, "data"), "last"), 1, INT64_MAX - 1, 0);
	if (*ret == 0)
		indexer_each(t->portal->applications, NULL, find_highest, &s);
	++*ret;
	txn_put_config_map(t, before, COUNTER_CONFIG_MAP,
		json_format(
			t->arena, "{'last':%s}", arena_printf(t->arena, "%lld", (long long)*ret)));
	return true;
}

/* Counts one application, and stops the iteration at the limit. */
static bool application_count(void *arg, const char *text UNUSED, size_t n UNUSED)
{
	return ++*(size_t *)arg < APPLICATION_MAX_PER_OWNER;
}

/* Checks the limit on an owner's applications. Each application can add lines to the live list,
 * which all users share. */
static bool owner_has_room(struct txn *t, const char *owner)
{
	const char *group = owner_group(owner);
	const size_t max = t->caller.role <= ROLE_CUSTOMER ? APPLICATION_MAX_PER_CUSTOMER
							   : APPLICATION_MAX_PER_OWNER;
	size_t n = 0;

	if (t->caller.role == ROLE_ADMIN)
		return true;
	indexer_each(t->portal->applications, owner, application_count, &n);
	if (n < max)
		return live_require_room(t, owner);
	fault_reply(t, 409, "%s \"%s\" has %zu applications, which is the limit: delete one",
		group ? "group" : "user", group ? group : owner, max);
	return false;
}

static bool owner_is_allowed(struct txn *t, const char *owner)
{
	const char *group = owner_group(owner);

	if (!fault_require_name(t, "the owner's name", group ? group : owner))
		return false;
	if (t->caller.role == ROLE_ADMIN || owner_includes(owner, &t->caller))
		return true;
	if (t->caller.role <= ROLE_CUSTOMER)
		fault_reply(t, 403,
			"a customer's application cannot belong to a group: leave owner out");
	else if (group)
		fault_reply(t, 403,
			"you are not a member of group \"%s\": choose one of your groups%s, or sign in again",
			group, fault_detail(t, " from /auth/me"));
	else
		fault_reply(t, 403, "only administrators can give an application to another user");
	return false;
}

bool application_new(struct txn *t, const char *owner, struct application *ret)
{
	*ret = (struct application){ .id = txn_uuid(t),
		.owner = owner,
		.policy = TIER_UNLIMITED,
		.description = "",
		.token_type = "JWT" };
	return owner_is_allowed(t, owner) && owner_has_room(t, owner) &&
	       next_number(t, &ret->number);
}

/* Returns the groups that determine which scopes a key may get. The key of a group's application
 * gets only that group, not the other groups of the member who created it. A user's key needs
 * groups only while their binding has none, and keeps `stored` if somebody else sent the request.
 */
static struct vec owner_groups(struct txn *t, const char *owner, struct vec stored)
{
	struct vec groups = { .n = 0 };

	if (owner && binding_watched(t, t->arena, owner).groups)
		return groups;
	if (!owner_group(owner))
		return str_eq(owner, t->caller.user) ? t->caller.groups : stored;
	vec_add(t->arena, &groups, arena_dup(t->arena, owner_group(owner)));
	return groups;
}

/* If the owner has another application of that name, responds with 409 and the remedy. */
static bool name_is_free(struct txn *t, const struct application *app, const char *remedy)
{
	const char *existing_id = application_named(t, app->owner, app->name);

	if (!existing_id || str_eq(existing_id, app->id))
		return true;
	fault_reply(t, 409, "%s already has an application \"%s\": %s",
		owner_text(t->arena, app->owner), app->name, remedy);
	return false;
}

/* Claims the current and requested plans of all subscriptions for the application's new owner,
 * because some plans allow only one subscription for each owner. */
static bool plans_claim_all(struct txn *t, const struct application *app)
{
	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

		if (e && (!plan_claim(t, app, e, plans_find(e->plans, s->policy)) ||
				 !plan_claim(t, app, e, plans_find(e->plans, s->requested_policy))))
			return false;
	}
	return true;
}

/* Checks that the application brings its new owner no access that a publisher has blocked. */
static bool subscriptions_may_move(struct txn *t, const struct application *app)
{
	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *e = catalog_by_id(t->portal->catalog, s->api);

		if (e && subscription_is_active(s, KEY_SANDBOX) &&
			owner_is_blocked(t, app->owner, e)) {
			fault_reply(t, 403,
				"a publisher of %s %s has blocked %s: remove that subscription before you change the owner",
				e->title, e->version, owner_text(t->arena, app->owner));
			return false;
		}
	}
	return true;
}

/* Returns whether the user, who may be NULL, is that owner or a member of that group. */
static bool user_is_of_owner(struct txn *t, const char *user, const char *owner)
{
	struct binding b;
	struct vec groups;

	if (str_eq(user, t->caller.user))
		return owner_includes(owner, &t->caller);
	if (!user || !owner_group(owner))
		return str_eq(user, owner);
	b = binding_watched(t, t->arena, user);
	groups = binding_groups(t->arena, &b, (struct vec){ .n = 0 });
	return vec_has_str(&groups, owner_group(owner));
}

/* Stops mail to the people who lose access to the application. The new owner replaces them, unless
 * that is a group, which has no address. */
static void recipients_transfer(struct txn *t, struct application *app, const char *owner)
{
	if (address_is_of_outsider(t, app->contact, owner))
		app->contact = binding_watched(t, t->arena, owner).email;
	vec_foreach (struct subscription *, s, &app->subscriptions)
		if (!user_is_of_owner(t, s->user, owner))
			s->user = owner_group(owner) ? NULL : owner;
}

bool application_transfer(struct txn *t, struct application *app, const char *owner)
{
	const char *remedy = arena_printf(t->arena, "rename this one first, in its settings%s",
		fault_detail(t,
			" or by sending {\"name\": \"NEW\"} to PUT /api/am/store/v1/applications/%s",
			app->id));

	if (owner_group(app->owner) && t->caller.role != ROLE_ADMIN) {
		fault_reply(t, 403,
			"application \"%s\" belongs to group \"%s\": ask an administrator to change its owner",
			app->name, owner_group(app->owner));
		return false;
	}
	/* An owner must not escape a suspension by giving the application away. */
	if (t->caller.role != ROLE_ADMIN && !suspension_require_none(t, app->owner))
		return false;
	if (!owner_is_allowed(t, owner))
		return false;
	/* The keys would stop working, and only an administrator could undo the transfer. */
	if (t->caller.role != ROLE_ADMIN && suspension_of(t, owner)) {
		fault_reply(t, 403,
			"the account of %s is suspended: ask a publisher to resume it first",
			owner_text(t->arena, owner));
		return false;
	}
	recipients_transfer(t, app, owner);
	app->former_owner = app->owner;
	app->owner_changed_s = t->now_s;
	app->owner = owner;
	/* The keys must not keep the former owner's groups, so owner_groups gets an empty list. */
	for (int type = 0; type < KEY_TYPES; type++)
		app->keys[type].groups = owner_groups(t, owner, (struct vec){ .n = 0 });
	return name_is_free(t, app, remedy) && owner_has_room(t, owner) &&
	       (t->caller.role == ROLE_ADMIN ||
		       (subscriptions_may_move(t, app) && plans_claim_all(t, app)));
}

/* ---- subscriptions and keys ---- */

/* Adds a subscription. Its id begins with the application's id, so any replica finds it without an
 * index. */
struct subscription *subscription_add(
	struct txn *t, struct application *app, const struct entry *api, const struct json *plan)
{
	/* A blocked user must not return with a team's application either. */
	const bool is_blocked =
		owner_is_blocked(t, app->owner, api) ||
		(owner_group(app->owner) && owner_is_blocked(t, t->caller.user, api));
	struct subscription *s = arena_alloc(t->arena, sizeof(*s));

	*s = (struct subscription){ .id = arena_printf(t->arena, "%s-%08x", app->id,
					    (unsigned int)t->clock->random(t->clock->self)),
		.api = api->id,
		.policy = json_get_str(plan, "name"),
		.status = is_blocked || json_get_bool(plan, "approval", true) ? "ON_HOLD"
									      : "UNBLOCKED",
		.since_s = t->now_s,
		.is_provisional = api->join != JOIN_NONE && !api->api.name };
	s->user = t->caller.user;
	if (subscription_is_waiting(s))
		subscription_request(s, NULL, t->now_s);
	subscription_rank_last(app, s);
	vec_add(t->arena, &app->subscriptions, s);
	return s;
}

struct client_key *key_prepare(struct txn *t, struct application *app, enum key_type type)
{
	struct client_key *k = &app->keys[type];

	if (!k->exists)
		*k = (struct client_key){ .exists = true, .validity_s = TOKEN_LIFE_S };
	k->groups = owner_groups(t, app->owner, k->groups);
	return k;
}

void key_renew(struct txn *t, struct application *app, enum key_type type)
{
	key_replace_secret(key_prepare(t, app, type), t->now_s);
}

/* ---- fields ---- */

static const char *text_of_either_key(const struct json *from, const char *key, const char *other)
{
	const char *text = json_get_str(from, key);

	return text ? text : json_get_str(from, other);
}

static bool read_attributes(struct txn *t, const struct json *from, struct application *app)
{
	const struct json *attributes = json_get(from, "attributes");

	if (!attributes || json_is_null(attributes))
		return true;
	if (!json_is_object(attributes)) {
		fault_reply(t, 400, "attributes: is a %s, expected an object with strings",
			json_type_name(attributes));
		return false;
	}
	json_foreach (v, attributes)
		if (!json_is_str(v)) {
			fault_reply(t, 400, "attributes.%.100s: is a %s, expected a string",
				json_key(v), json_type_name(v));
			return false;
		}
	app->attributes = attributes;
	return true;
}

static bool read_tier(struct txn *t, const struct json *from, struct application *app)
{
	const char *tier = text_of_either_key(from, "throttlingPolicy", "throttlingTier");

	if (str_empty(tier))
		return true;
	app->policy = tier;
	if (tier_exists(t->arena, POLICY_APPLICATION, tier))
		return true;
	fault_reply(t, 400, "there is no tier \"%.100s\" for applications: use one of %s", tier,
		tier_names(t->arena, POLICY_APPLICATION));
	return false;
}

static bool read_token_type(struct txn *t, const struct json *from, struct application *app)
{
	const char *type = json_get_str(from, "tokenType");

	if (str_empty(type) || str_eq_nocase(type, "DEFAULT"))
		return true;
	app->token_type = str_eq_nocase(type, "OAUTH") ? "OAUTH" : "JWT";
	/* An unknown type became "JWT" above, and so fails this comparison. */
	if (str_eq_nocase(type, app->token_type))
		return true;
	fault_reply(t, 400, "tokenType is \"%.50s\": use JWT or OAUTH", type);
	return false;
}

static bool read_name(struct txn *t, const struct json *from, struct application *app)
{
	const char *name = json_get_str(from, "name");
	const bool is_unchanged = app->object && (!name || str_eq(name, app->name));

	if (is_unchanged)
		return true;
	if (name)
		app->name = name;
	return fault_require_name(t, "the name", app->name) &&
	       name_is_free(t, app, "use that one, or another name");
}

static bool read_contact(struct txn *t, const struct json *from, struct application *app)
{
	const struct json *v = json_get(from, "contact");
	const char *text = json_str(v);

	if (!v || json_is_null(v))
		return true;
	app->contact = str_empty(text) ? NULL : text;
	if (text && (!*text || email_is_valid(text)))
		return true;
	fault_reply(t, 400,
		"contact is %.100s: use one email address such as \"team@example.com\", or \"\" for none",
		json_text(t->arena, v));
	return false;
}

bool application_parse_fields(struct txn *t, const struct json *from, struct application *app)
{
	const char *description = json_get_str(from, "description");

	if (description)
		app->description = description;
	if (strlen(app->description) > TEXT_MAX_BYTES) {
		fault_reply(t, 400, "description: expected up to %d bytes", TEXT_MAX_BYTES);
		return false;
	}
	return read_name(t, from, app) && read_contact(t, from, app) && read_tier(t, from, app) &&
	       read_token_type(t, from, app) && read_attributes(t, from, app);
}
