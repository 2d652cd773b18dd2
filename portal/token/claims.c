#include "portal/token/claims.h"

#include <string.h>

#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/http/url.h"
#include "lib/json/json.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/owner.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/binding.h"
#include "portal/people/provider.h"

#define TENANT "carbon.super" /* WSO2's default tenant, to which all users belong */
#define NO_GATEWAY "-"	      /* matches no "<namespace>/<API>" */
#define APPLICATION_SCOPE "am_application_scope"

enum {
	TIER_BYTES = 100, /* the size of one member of tierInfo */
};

const char *claims_issuer(const struct txn *t)
{
	return arena_printf(t->arena, "%s/oauth2/token", t->portal->url);
}

/* ---- subscriptions ---- */

/* Returns whether the URL has the API's id, or is at or below its base path. The host is ignored,
 * because a gateway has many names. */
static bool resource_matches_api(struct arena *a, const char *resource, const struct entry *e)
{
	const size_t n = strlen(e->context);
	struct url url;

	if (str_starts(resource, RESOURCE_ID_PREFIX))
		return entry_has_id(e, resource + strlen(RESOURCE_ID_PREFIX));
	if (n == 0 || strchr(resource, '#') || !url_parse(a, resource, &url))
		return false;
	return str_starts(url.path, e->context) && (url.path[n] == '\0' || url.path[n] == '/');
}

static bool api_is_requested(struct arena *a, const struct vec *resources, const struct entry *e)
{
	if (!resources || resources->n == 0)
		return true;
	vec_foreach (const char *, url, resources)
		if (resource_matches_api(a, url, e))
			return true;
	return false;
}

/* One step of a stable insertion sort. */
static void insert_by_rank(struct arena *a, struct vec *apis, struct subscribed *added)
{
	vec_add(a, apis, added);
	for (size_t i = apis->n - 1; i > 0; i--) {
		struct subscribed *before = apis->at[i - 1];

		if (before->subscription->rank <= added->subscription->rank)
			return;
		apis->at[i] = before;
		apis->at[i - 1] = added;
	}
}

typedef bool subscription_filter_fn(const struct application *app, const struct subscription *s,
	const struct entry *e, enum key_type type);

static struct vec apis_select(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *resources, subscription_filter_fn *is_wanted)
{
	struct vec apis = { .n = 0 };

	for (size_t i = app->subscriptions.n; i > 0; i--) {
		const struct subscription *s = app->subscriptions.at[i - 1];
		const struct entry *e = catalog_by_id(t->portal->catalog, s->api);
		struct subscribed *found;

		if (!e || e->state == STATE_RETIRED || !is_wanted(app, s, e, type) ||
			!api_is_requested(t->arena, resources, e))
			continue;
		found = arena_alloc(t->arena, sizeof(*found));
		*found = (struct subscribed){ e, s };
		insert_by_rank(t->arena, &apis, found);
	}
	return apis;
}

struct vec claims_apis(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *resources)
{
	return apis_select(t, app, type, resources, subscription_grants);
}

static bool subscription_is_blocked(const struct application *app, const struct subscription *s,
	const struct entry *e, enum key_type type)
{
	return subscription_has_block(s) && !subscription_is_active(s, type) && e->gateway &&
	       !e->is_removed && s == application_subscription_to(app, e);
}

struct vec claims_blocked_apis(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *resources)
{
	return apis_select(t, app, type, resources, subscription_is_blocked);
}

/* ---- scopes ---- */

static bool scopes_have(struct arena *a, const char *scopes, const char *name)
{
	return strstr(arena_printf(a, " %s ", scopes), arena_printf(a, " %s ", name)) != NULL;
}

struct vec claims_owner_groups(struct txn *t, const struct application *app, enum key_type type)
{
	const struct binding b = binding_watched(t, t->arena, app->owner);

	if (owner_group(app->owner))
		return app->keys[type].groups;
	return binding_groups(t->arena, &b, app->keys[type].groups);
}

bool claims_scope_is_declared(const struct vec *apis, const char *name)
{
	vec_foreach (const struct subscribed *, s, apis)
		json_foreach (scope, s->api->scopes)
			if (str_eq(json_get_str(scope, "name"), name))
				return true;
	return false;
}

bool claims_scope_is_free(const struct json *scope)
{
	const struct json *listed = json_get(scope, "roles");

	return json_first(listed) ? json_has_str(listed, PORTAL_ALL_SUBSCRIBERS)
				  : str_eq(json_get_str(scope, "name"), PORTAL_DEFAULT_SCOPE);
}

/* Returns whether the owner gets the API's scopes that have no groups. A suspension is ignored,
 * because the owner's tokens must work again when it ends. */
static bool owner_gets_unlisted_scopes(
	struct txn *t, const struct caller *owner, const struct entry *e)
{
	const struct binding binding = binding_watched(t, t->arena, owner->user);
	struct caller with_roles = *owner;
	struct provider p;

	if (binding_is_local(&binding))
		return true;
	if (!provider_get(t, &p))
		return false;
	vec_foreach (const char *, group, &owner->groups)
		if (list_has(p.unlisted_scope_groups, group))
			return true;
	with_roles.role = provider_role(&p, &owner->groups);
	with_roles.namespaces = provider_namespaces(t->arena, &p, &owner->groups);
	return caller_publishes(&with_roles, e->gateway) ||
	       list_has(p.unlisted_scope_groups, PORTAL_ALL_SUBSCRIBERS);
}

static bool owner_gets_scope(
	struct txn *t, const struct caller *owner, const struct entry *e, const struct json *scope)
{
	const struct json *listed = json_get(scope, "roles");

	if (claims_scope_is_free(scope))
		return true;
	vec_foreach (const char *, group, &owner->groups)
		if (json_has_str(listed, group))
			return true;
	return !json_first(listed) && owner_gets_unlisted_scopes(t, owner, e);
}

bool claims_scope_is_denied(
	struct txn *t, const struct caller *owner, const struct entry *e, const char *name)
{
	json_foreach (scope, e->scopes)
		if (str_eq(json_get_str(scope, "name"), name) &&
			!owner_gets_scope(t, owner, e, scope))
			return true;
	return false;
}

/* A token has one list of scopes for all its APIs, so each of them must allow a scope. */
static bool scope_is_allowed(
	struct txn *t, const struct caller *owner, const struct vec *apis, const char *name)
{
	vec_foreach (const struct subscribed *, s, apis)
		if (claims_scope_is_denied(t, owner, s->api, name))
			return false;
	return true;
}

const char *claims_scope(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *apis, const char *scope)
{
	const struct caller owner = { .user = app->owner,
		.groups = claims_owner_groups(t, app, type) };
	char *rest = arena_dup(t->arena, scope ? scope : "");
	struct str granted;
	char *word;

	str_init(&granted, t->arena, strlen(rest) + sizeof(APPLICATION_SCOPE " default"));
	str_add(&granted, APPLICATION_SCOPE);
	while ((word = strsep(&rest, " ")))
		if (*word && claims_scope_is_declared(apis, word) &&
			!scopes_have(t->arena, granted.ptr, word) &&
			scope_is_allowed(t, &owner, apis, word))
			str_addf(&granted, " %s", word);
	if (str_eq(granted.ptr, APPLICATION_SCOPE) &&
		scope_is_allowed(t, &owner, apis, PORTAL_DEFAULT_SCOPE))
		str_add(&granted, " " PORTAL_DEFAULT_SCOPE);
	return granted.ptr;
}

struct vec claims_apis_with_scope(struct txn *t, const struct vec *apis, const char *granted)
{
	struct vec known = { .n = 0 };

	if (str_eq(granted, APPLICATION_SCOPE) || str_eq(granted, APPLICATION_SCOPE " default"))
		return *apis;
	vec_foreach (struct subscribed *, s, apis)
		if (s->api->api.name || s->api->scopes)
			vec_add(t->arena, &known, s);
	return known;
}

const char *claims_response_scope(struct txn *t, const char *granted, const char *requested)
{
	/* `granted` begins with APPLICATION_SCOPE. Omit it if only other scopes were requested,
	 * unless that would leave the list empty. */
	if (str_empty(requested) || str_eq(granted, APPLICATION_SCOPE) ||
		scopes_have(t->arena, requested, APPLICATION_SCOPE))
		return granted;
	return granted + strlen(APPLICATION_SCOPE " ");
}

/* ---- claims ---- */

static struct json *api_claim(struct arena *a, const struct subscribed *s)
{
	const struct entry *e = s->api;
	struct json *claim = json_format(a,
		"{'name':%s,'version':%s,'context':%s,'publisher':%s,"
		"'subscriberTenantDomain':'" TENANT "','subscriptionTier':%s}",
		e->title, e->version, e->context, e->provider, s->subscription->policy);

	/* The gateway of a waiting import is not known yet. The live list binds such a token after
	 * the join. */
	if (e->join != JOIN_WAITING)
		json_set_str(a, claim, "gateway", e->gateway ? e->gateway : NO_GATEWAY);
	return claim;
}

/* Adds the claims subscribedAPIs and tierInfo, with as many APIs as fit into max_bytes. */
static void add_apis(struct arena *a, struct json *claims, const struct vec *apis, size_t max_bytes)
{
	struct json *list = json_array(a);
	struct json *tiers = json_object(a);
	size_t n = strlen(json_text(a, claims));

	vec_foreach (const struct subscribed *, s, apis) {
		struct json *claim = api_claim(a, s);

		n += strlen(json_text(a, claim)) + 1; /* with a comma */
		if (!json_get(tiers, s->subscription->policy))
			n += TIER_BYTES;
		if (n > max_bytes)
			break;
		json_add(list, claim);
		json_set(a, tiers, s->subscription->policy,
			json_format(a,
				"{'stopOnQuotaReach':true,'spikeArrestLimit':0,'spikeArrestUnit':null}"));
	}
	json_set(a, claims, "subscribedAPIs", list);
	json_set(a, claims, "tierInfo", tiers);
}

struct json *claims_of(struct txn *t, const struct application *app, enum key_type type,
	const struct vec *apis, size_t max_bytes)
{
	const char *client = client_id(t->arena, app->id, type);
	struct json *claims = json_format(t->arena,
		"{'iss':%s,'sub':%s,'client_id':%s,'consumerKey':%s,'keytype':%s,"
		"'application':{'owner':%s,'tier':%s,'name':%s,'id':%l,'uuid':null}}",
		claims_issuer(t), arena_printf(t->arena, "%s@" TENANT, app->owner), client, client,
		key_type_name(type), app->owner, app->policy, app->name, app->number);

	add_apis(t->arena, claims, apis, max_bytes);
	return claims;
}
