#include "portal/rest/apiview.h"

#include <string.h>

#include "lib/api/document/outline.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/plans.h"
#include "portal/core/txn.h"

bool is_old_family(const struct txn *t)
{
	return !str_eq(t->params[0], "v1");
}

struct json *api_item(struct arena *a, const struct entry *e, bool is_old)
{
	return json_format(a,
		is_old ? "{'id':%s,'name':%s,'description':%s,'context':%s,'version':%s,"
			 "'provider':%s,'status':%s,'thumbnailUri':null}"
		       : "{'id':%s,'name':%s,'description':%s,'context':%s,'version':%s,"
			 "'provider':%s,'lifeCycleStatus':%s,'type':'HTTP'}",
		e->id, e->title, e->description, e->context, e->version, e->provider,
		lifecycle_name(e->state));
}

static const char *visibility_word(enum visibility v)
{
	static const char *const words[] = { [VISIBLE_TO_ALL] = "PUBLIC",
		[VISIBLE_SIGNED_IN] = "PRIVATE",
		[VISIBLE_TO_ROLES] = "RESTRICTED" };

	return words[v];
}

static const struct {
	const char *member; /* the key in an OpenAPI path item */
	const char *verb;
} verbs[] = { { "get", "GET" }, { "post", "POST" }, { "put", "PUT" }, { "patch", "PATCH" },
	{ "delete", "DELETE" }, { "head", "HEAD" }, { "options", "OPTIONS" },
	{ "query", "QUERY" } };

const char *api_verb_member(const char *verb)
{
	for (size_t i = 0; i < ARRAY_LEN(verbs); i++)
		if (str_eq_nocase(verb, verbs[i].verb))
			return verbs[i].member;
	return NULL;
}

#define AUTH_NONE "None" /* the authType of an operation that needs no credentials */
#define AUTH_ANY "Application & Application User"

/* Returns an operation's authType, by the same rules that gateways apply. */
static const char *auth_type(const struct json *document, const struct json *operation)
{
	static const char disabled[] = "x-wso2-disable-security";
	const char *type = json_get_str(operation, "x-auth-type");
	bool is_open;

	/* The operation's own x-wso2-disable-security takes precedence. Without it, either
	 * x-auth-type "None" or the document's setting opens the operation. */
	if (json_get(operation, disabled))
		is_open = json_get_bool(operation, disabled, false);
	else
		is_open = str_eq(type, AUTH_NONE) || json_get_bool(document, disabled, false);
	if (is_open)
		return AUTH_NONE;
	return type && !str_eq(type, AUTH_NONE) ? type : AUTH_ANY;
}

/* Returns the scopes of an operation. A token needs any one of them. */
static struct json *scopes_of(
	struct arena *a, const struct json *document, const struct json *operation)
{
	const char *scope = json_get_str(operation, "x-scope");
	const struct json *security;
	struct json *list = json_array(a);

	if (scope) {
		json_add_str(a, list, scope);
		return list;
	}
	/* "security" looks like [{"oauth": ["read", "write"]}]. An operation without this field
	 * inherits the document's. */
	security = json_get(operation, "security");
	json_foreach (requirement, security ? security : json_get(document, "security"))
		json_foreach (scheme, requirement)
			json_foreach (word, scheme)
				if (json_str(word) && !json_has_str(list, json_str(word)))
					json_add_str(a, list, json_str(word));
	return list;
}

static struct json *operation_view(struct arena *a, const struct json *document, const char *path,
	const char *verb, const struct json *operation)
{
	const char *tier = json_get_str(operation, "x-throttling-tier");
	const char *auth = auth_type(document, operation);

	return json_format(a,
		"{'id':'','target':%s,'verb':%s,'authType':%s,'throttlingPolicy':%s,'scopes':%j}",
		path, verb, auth, tier ? tier : "Unlimited",
		str_eq(auth, AUTH_NONE) ? json_array(a) : scopes_of(a, document, operation));
}

/* Returns {target, verb, authType, throttlingPolicy, scopes} for each operation. */
static struct json *operations_view(struct arena *a, const struct json *document)
{
	struct json *list = json_array(a);

	json_foreach (path, json_get(document, "paths"))
		for (size_t i = 0; i < ARRAY_LEN(verbs); i++) {
			const struct json *operation = json_get(path, verbs[i].member);

			if (operation)
				json_add(list, operation_view(a, document, json_key(path),
						       verbs[i].verb, operation));
		}
	return list;
}

/* Returns the same for a running API, whose rules and policies can differ from its document. */
static struct json *served_operations_view(
	struct arena *a, const struct entry *e, const struct json *document)
{
	struct json *list = json_array(a);

	json_foreach (served, e->operations) {
		const char *path = operation_document_path(served);
		const char *verb = json_get_str(served, "method");
		const struct vec scopes = json_texts(a, json_get(served, "scopes"));
		struct json *v;

		if (!path || !verb)
			continue;
		v = operation_view(
			a, document, path, verb, outline_operation(a, document, verb, path));
		json_set(a, v, "scopes", json_of_texts(a, &scopes));
		if (json_get_bool(served, "open", false))
			json_set_str(a, v, "authType", AUTH_NONE);
		else if (str_eq(json_get_str(v, "authType"), AUTH_NONE))
			json_set_str(a, v, "authType", AUTH_ANY);
		json_add(list, v);
	}
	return list;
}

struct json *api_details(
	const struct txn *t, const struct entry *e, const struct json *document, bool is_old)
{
	struct arena *a = t->arena;
	struct json *v = api_item(a, e, is_old);

	json_set(a, v, is_old ? "tiers" : "policies", plans_names(a, e, &t->caller));
	json_set(a, v, "tags", json_of_texts(a, &e->tags));
	json_set(a, v, "transport", json_format(a, "[%s]", e->scheme));
	json_set_bool(a, v, "isDefaultVersion", false);
	json_set_str(a, v, "visibility", visibility_word(e->visibility));
	json_set(a, v, "visibleRoles", json_of_texts(a, &e->roles));
	if (is_old)
		return v;
	json_set(a, v, "securityScheme", json_of_texts(a, &e->security));
	json_set(a, v, "businessInformation", json_object(a));
	/* The portal does not reveal backends, and clients accept only an object or null here. */
	json_set(a, v, "endpointConfig", json_null(a));
	json_set(a, v, "operations",
		e->operations ? served_operations_view(a, e, document)
			      : operations_view(a, document));
	return v;
}

static struct json *tiers_view(struct arena *a, const struct json *names)
{
	struct json *list = json_array(a);

	json_foreach (name, names)
		json_add(list, json_format(a, "{'tierName':%s,'tierPlan':'FREE'}", json_str(name)));
	return list;
}

static struct json *urls_of(struct arena *a, const struct entry *e, const char *url)
{
	struct json *urls = json_object(a);

	json_set_str(a, urls, e->scheme, url);
	return urls;
}

struct json *api_offer(const struct txn *t, const struct entry *e, const char *url)
{
	struct arena *a = t->arena;
	struct json *v = api_item(a, e, false);
	struct json *scopes = json_array(a);
	struct json *urls = json_array(a);

	api_add_scopes(a, scopes, e, false);
	if (url)
		json_add(urls,
			json_format(a,
				"{'environmentName':'Default','environmentType':'hybrid','URLs':%j}",
				urls_of(a, e, url)));
	json_set(a, v, "tiers", tiers_view(a, plans_names(a, e, &t->caller)));
	json_set(a, v, "tags", json_of_texts(a, &e->tags));
	json_set(a, v, "transport", json_format(a, "[%s]", e->scheme));
	json_set_str(a, v, "authorizationHeader", "Authorization");
	json_set(a, v, "securityScheme", json_of_texts(a, &e->security));
	json_set(a, v, "scopes", scopes);
	json_set(a, v, "endpointURLs", urls);
	json_set(a, v, "businessInformation", json_object(a));
	json_set(a, v, "additionalProperties", json_object(a));
	return v;
}

static const char *join_with_commas(struct arena *a, const struct json *texts)
{
	const char *all = "";

	json_foreach (text, texts)
		if (json_str(text))
			all = *all ? arena_printf(a, "%s,%s", all, json_str(text)) : json_str(text);
	return all;
}

static bool has_scope(const struct json *list, const char *key)
{
	json_foreach (scope, list)
		if (str_eq(json_get_str(scope, "key"), key))
			return true;
	return false;
}

void api_add_scopes(struct arena *a, struct json *list, const struct entry *e, bool is_old)
{
	json_foreach (scope, e->scopes) {
		const char *name = json_get_str(scope, "name");
		const char *description = json_get_str(scope, "description");
		const struct json *roles = json_get(scope, "roles");
		struct json *v;

		if (!name || has_scope(list, name))
			continue;
		v = json_format(a, "{'key':%s,'name':%s,'description':%s}", name, name,
			description ? description : "");
		if (is_old)
			json_set_str(a, v, "roles", join_with_commas(a, roles));
		else
			json_set(a, v, "roles", roles ? json_dup(a, roles) : json_array(a));
		json_add(list, v);
	}
}

struct json *api_lifecycle(struct arena *a, enum lifecycle state)
{
	const char *action = lifecycle_actions(a, state);
	struct json *list = json_array(a);

	/* lifecycle_actions returns the names as one comma-separated text. */
	while (*action) {
		size_t n = strcspn(action, ",");
		const char *name = arena_dupn(a, action, n);
		enum lifecycle next;

		if (lifecycle_next(state, name, &next))
			json_add(list, json_format(a, "{'event':%s,'targetState':%s}", name,
					       lifecycle_name(next)));
		action += n;
		action += strspn(action, ", ");
	}
	return json_format(a, "{'state':%s,'availableTransitions':%j,'checkItems':[]}",
		lifecycle_name(state), list);
}
