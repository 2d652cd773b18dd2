/* `apictl get-keys`: subscribes an application to an API, and prints an access token for it. */
#include "cli/apictl/cli/commands.h"
#include "cli/apictl/portal/lookup.h"
#include "cli/apictl/portal/session.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

#define APPLICATION "default-apictl-app"

enum {
	MAX_TEXT = 64 * 1024,
	VALIDITY_S = 3600,
};

static bool post(struct portal *p, const char *path, const struct json *body,
	const struct json **ret, struct err *err)
{
	const struct portal_request q = {
		.part = STORE, .method = "POST", .path = path, .body = body
	};
	struct portal_response r;

	if (!portal_send(p, &q, &r, err))
		return false;
	*ret = r.json;
	return true;
}

/* ---- the application ---- */

/* Chooses the tier Unlimited if it exists, and otherwise the first one. */
static const char *application_tier(const struct json *tiers)
{
	json_foreach (tier, json_get(tiers, "list"))
		if (str_eq(json_get_str(tier, "name"), "Unlimited"))
			return "Unlimited";
	return json_get_str(json_at(json_get(tiers, "list"), 0), "name");
}

static bool attributes_parse(
	struct cli *cli, const struct vec *given, struct json **ret, struct err *err)
{
	*ret = given->n ? json_object(cli->arena) : NULL;
	vec_foreach (const char *, pair, given) {
		const char *equals = strchr(pair, '=');

		if (!equals)
			return cli_misused(cli, err, "--attribute: \"%s\" is not NAME=VALUE", pair);
		json_set_str(cli->arena, *ret,
			arena_dupn(cli->arena, pair, (size_t)(equals - pair)), equals + 1);
	}
	return true;
}

static bool create_application(
	struct portal *p, const struct args *args, const struct json **ret, struct err *err)
{
	struct arena *a = p->cli->arena;
	struct json *given;
	const struct json *tiers;

	return attributes_parse(p->cli, &args->attributes, &given, err) &&
	       portal_get(p, STORE, "/throttling-policies/application", &tiers, err) &&
	       post(p, "/applications",
		       json_prune(json_format(a,
			       "{'name':'" APPLICATION "','throttlingPolicy':%s,"
			       "'description':'application of apictl get-keys','tokenType':%s,'attributes':%j}",
			       application_tier(tiers), p->token_type, given)),
		       ret, err);
}

/* Updates the application if `apictl set --token-type` has changed the type of token. */
static bool set_token_type(
	struct portal *p, const char *id, const struct json *application, struct err *err)
{
	struct arena *a = p->cli->arena;
	const struct portal_request q = {
		.part = STORE,
		.method = "PUT",
		.path = arena_printf(a, "/applications/%s", id),
		.body = json_prune(json_format(a,
			"{'name':%s,'throttlingPolicy':%s,'description':%s,'tokenType':%s,'attributes':%j}",
			json_get_str(application, "name"),
			json_get_str(application, "throttlingPolicy"),
			json_get_str(application, "description"), p->token_type,
			json_get(application, "attributes"))),
	};
	struct portal_response r;

	if (!p->token_type || str_eq_nocase(p->token_type, json_get_str(application, "tokenType")))
		return true;
	return portal_send(p, &q, &r, err);
}

/* ---- the subscription ---- */

static bool subscription_check_active(
	const struct portal *p, const struct json *subscription, struct err *err)
{
	const char *status = json_get_str(subscription, "status");

	if (!str_eq(status, "ON_HOLD") && !str_eq(status, "REJECTED") && !str_eq(status, "BLOCKED"))
		return true;
	return err_set(err, ERR_DENIED,
		"the subscription of " APPLICATION
		" in portal %s has status %s: its publisher has to accept it",
		p->env.name, status);
}

/* Subscribes the application with the API's first tier, unless it is already subscribed. Fails if
 * the subscription is not active. */
static bool subscribe(
	struct portal *p, const struct json *api, const char *application, struct err *err)
{
	struct arena *a = p->cli->arena;
	const char *id = json_get_str(api, "id");
	const struct json *details;
	const struct json *found;

	/* Without a limit, portals send the first 25. */
	if (!portal_get(p, STORE, arena_printf(a, "/subscriptions?apiId=%s&limit=1000", id), &found,
		    err))
		return false;
	json_foreach (s, json_get(found, "list"))
		if (str_eq(json_get_str(s, "applicationId"), application))
			return subscription_check_active(p, s, err);
	return portal_get(p, PUBLISHER, arena_printf(a, "/apis/%s", id), &details, err) &&
	       post(p, "/subscriptions",
		       json_format(a, "{'applicationId':%s,'apiId':%s,'throttlingPolicy':%s}",
			       application, id,
			       json_str(json_at(json_get(details, "policies"), 0))),
		       &found, err) &&
	       subscription_check_active(p, found, err);
}

/* ---- the keys ---- */

static const struct json *production_key(const struct json *list)
{
	json_foreach (key, list)
		if (str_eq(json_get_str(key, "keyType"), "PRODUCTION"))
			return key;
	return NULL;
}

/* Fetches or generates the application's production key. The secret is regenerated only if the
 * portal hides it, because another pipeline may be using it. */
static bool get_key(struct portal *p, const char *application, const struct json *details,
	const struct json **ret, struct err *err)
{
	struct arena *a = p->cli->arena;
	const char *path = arena_printf(a, "/applications/%s", application);
	const struct json *keys;

	*ret = production_key(json_get(details, "keys"));
	if (!*ret) {
		if (!portal_get(p, STORE, arena_printf(a, "%s/keys", path), &keys, err))
			return false;
		*ret = production_key(json_get(keys, "list"));
	}
	if (!*ret)
		return post(p, arena_printf(a, "%s/generate-keys", path),
			json_format(a,
				"{'keyType':'PRODUCTION','grantTypesToBeSupported':['client_credentials'],"
				"'validityTime':%d}",
				VALIDITY_S),
			ret, err);
	return !str_empty(json_get_str(*ret, "consumerSecret")) ||
	       post(p, arena_printf(a, "%s/keys/PRODUCTION/regenerate-secret", path), NULL, ret,
		       err);
}

static const char *scopes_of(struct arena *a, const struct json *details)
{
	struct str scopes;

	str_init(&scopes, a, MAX_TEXT);
	json_foreach (scope, json_get(details, "subscriptionScopes"))
		if (json_get_str(scope, "key"))
			str_addf(
				&scopes, "%s%s", scopes.len ? " " : "", json_get_str(scope, "key"));
	return scopes.ptr;
}

static bool get_token(struct portal *p, const char *application, const char **ret, struct err *err)
{
	const struct json *details;
	const struct json *key;
	const char *id;
	const char *secret;

	if (!portal_get(p, STORE, arena_printf(p->cli->arena, "/applications/%s", application),
		    &details, err) ||
		!set_token_type(p, application, details, err) ||
		!get_key(p, application, details, &key, err))
		return false;
	id = json_get_str(key, "consumerKey");
	secret = json_get_str(key, "consumerSecret");
	if (str_empty(id) || str_empty(secret))
		return err_set(err, ERR_UNAVAILABLE,
			"portal %s sent no keys for application " APPLICATION
			": delete it with 'apictl delete app -n " APPLICATION
			" -e %s', then try again",
			p->env.name, p->env.name);
	return portal_api_token(p, id, secret, scopes_of(p->cli->arena, details), ret, err);
}

static void warn_if_not_callable(struct portal *p, const struct json *api)
{
	if (str_eq(json_get_str(api, "lifeCycleStatus"), "BLOCKED"))
		(void)fprintf(stderr,
			"Warning: %s %s is blocked, so its gateway refuses the token; unblock it: apictl "
			"change-status api -a Re-Publish -n %s -e %s\n",
			json_get_str(api, "name"), json_get_str(api, "version"),
			json_get_str(api, "id"), p->env.name);
	api_warn_if_idle(p, api, "FILE");
}

/* Prints the token alone, for TOKEN=$(apictl get-keys ...). */
static bool get_keys(struct portal *p, const struct args *args, struct err *err)
{
	const struct json *application;
	const struct json *api = NULL;
	const char *token = NULL;
	const char *id;

	if (!api_find(p, args, &api, err) ||
		!application_find(p, APPLICATION, NULL, &application, &(size_t){ 0 }, err) ||
		(!application && !create_application(p, args, &application, err)))
		return false;
	id = json_get_str(application, "applicationId");
	if (str_empty(id))
		return err_set(err, ERR_UNAVAILABLE, "portal %s did not create the application",
			p->env.name);
	if (!subscribe(p, api, id, err) || !get_token(p, id, &token, err))
		return false;
	warn_if_not_callable(p, api);
	(void)fprintf(p->cli->out, "%s\n", token);
	return true;
}

bool get_keys_run(struct cli *cli, const struct args *args, struct err *err)
{
	return session_run(cli, args, get_keys, err);
}
