#include "portal/rest/sketch.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/txn.h"
#include "portal/project/project.h"
#include "portal/rest/apiview.h"

#define BASE_PATH "x-wso2-basePath"

static const char *text_with_fallback(const struct json *first, const struct json *second,
	const char *key, const char *second_key)
{
	const char *text = json_get_str(first, key);

	return str_empty(text) ? json_get_str(second, second_key) : text;
}

/* ---- api.yaml ---- */

static bool policies_are_names(struct txn *t, const struct json *policies)
{
	/* The invalid value is the field itself if it is not a list, or an item that is not a
	 * string. */
	const struct json *wrong = json_is_array(policies) ? NULL : policies;

	json_foreach (name, policies)
		if (!json_is_str(name))
			wrong = name;
	if (!wrong || json_is_null(policies))
		return true;
	fault_reply(t, 400, "policies: %s, expected a list of tiers: [\"Gold\"]",
		json_type_name(wrong));
	return false;
}

/* Copies the editable fields to api.yaml, which spells some of them differently from the REST
 * API. */
static void copy_editable_fields(struct arena *a, struct json *api, const struct json *fields)
{
	const struct json *policies = json_get(fields, "policies");
	const struct json *visibility = json_get(fields, "visibility");
	struct json *tiers = json_array(a);

	json_foreach (name, policies)
		if (json_str(name))
			json_add(tiers, json_format(a, "{'name':%s}", json_str(name)));
	if (json_len(tiers) > 0)
		json_set(a, api, "availableTiers", tiers);
	if (!str_empty(json_str(visibility)))
		json_set_str(a, api, "visibility", str_lower(a, json_str(visibility)));
	else if (visibility && !json_is_str(visibility) && !json_is_null(visibility))
		json_set(a, api, "visibility", json_dup(a, visibility)); /* to be refused later */
	if (json_get(fields, "visibleRoles"))
		json_set(a, api, "visibleRoles", json_dup(a, json_get(fields, "visibleRoles")));
	if (json_get(fields, "tags"))
		json_set(a, api, "tags", json_dup(a, json_get(fields, "tags")));
	if (json_get_str(fields, "description"))
		json_set_str(a, api, "description", json_get_str(fields, "description"));
}

/* Appends the version to the context, as in apictl's projects, unless it contains "{version}". */
static const char *context_of(struct arena *a, const struct json *fields, const char *version)
{
	const char *context = json_get_str(fields, "context");
	const char *slash = context && *context == '/' ? "" : "/";

	if (!context || !*context || strstr(context, "{version}"))
		return context;
	return arena_printf(a, "%s%s/%s", slash, context, version);
}

/* Responds with 400 for a required string that is missing or has another type. */
static void refuse_text(struct txn *t, const struct json *fields, const char *key)
{
	const struct json *given = json_get(fields, key);

	if (given && !json_is_str(given))
		fault_reply(t, 400, "%s: is a %s, expected a string", key, json_type_name(given));
	else
		fault_reply(t, 400, "%s is missing", key);
}

const struct json *sketch_api(struct txn *t, const struct json *fields, const struct json *document)
{
	const struct json *info = json_get(document, "info");
	const char *name = text_with_fallback(fields, info, "name", "title");
	const char *version = text_with_fallback(fields, info, "version", "version");
	const char *context;
	struct json *api;

	if (str_empty(name) || str_empty(version)) {
		refuse_text(t, fields, str_empty(name) ? "name" : "version");
		return NULL;
	}
	if (!policies_are_names(t, json_get(fields, "policies")))
		return NULL;
	context = context_of(t->arena, fields, version);
	api = json_prune(json_format(t->arena,
		"{'id':{'providerName':%s,'apiName':%s,'version':%s},'description':'','type':'HTTP',"
		"'context':%s,'contextTemplate':%s,'tags':[],'availableTiers':[{'name':'Unlimited'}],"
		"'status':'CREATED','transports':'http,https'}",
		t->caller.user, name, version, context, context));
	copy_editable_fields(t->arena, api, fields);
	return api;
}

const struct json *sketch_change(struct txn *t, const struct entry *e, const struct project *p)
{
	const struct json *current = api_details(t, e, project_published(t->arena, p), false);
	static const struct {
		const char *field;
		const char *remedy;
	} read_only[] = { { "name", "create a new API" },
		{ "version", "use copy-api for a new version" },
		{ "context", "change x-wso2-basePath with PUT .../swagger" },
		{ "endpointConfig", "change x-wso2-production-endpoints with PUT .../swagger" },
		{ "operations", "change them with PUT .../swagger" },
		{ "lifeCycleStatus", "use change-lifecycle" } };
	const char *visibility = json_get_str(t->json, "visibility");
	struct json *api;

	/* A read-only field may be sent with its current value, so that a client can send back what
	 * it has read. */
	for (size_t i = 0; i < ARRAY_LEN(read_only); i++) {
		const struct json *given = json_get(t->json, read_only[i].field);

		if (given && !json_equal(given, json_get(current, read_only[i].field))) {
			fault_reply(t, 400, "%s cannot be changed here: %s", read_only[i].field,
				read_only[i].remedy);
			return NULL;
		}
	}
	if (e->api.name && visibility &&
		!str_eq_nocase(visibility, json_get_str(current, "visibility"))) {
		fault_reply(t, 400,
			"visibility: %s %s runs in the cluster: set spec.portal.visibility of API %s/%s",
			e->title, e->version, e->api.ns, e->api.name);
		return NULL;
	}
	if (!policies_are_names(t, json_get(t->json, "policies")))
		return NULL;
	api = json_dup(t->arena, p->api);
	copy_editable_fields(t->arena, api, t->json);
	return api;
}

/* ---- the document ---- */

static bool add_operation(struct arena *a, struct json *paths, const struct json *o)
{
	const char *target = json_get_str(o, "target");
	const char *member = api_verb_member(json_get_str(o, "verb"));
	const char *scope = json_str(json_first(json_get(o, "scopes")));
	struct json *operation;

	if (str_empty(target) || !member)
		return false;
	operation = json_format(a, "{'responses':{'200':{'description':'OK'}}}");
	json_set_str(a, operation, "x-auth-type", json_get_str(o, "authType"));
	json_set_str(a, operation, "x-throttling-tier", json_get_str(o, "throttlingPolicy"));
	json_set_str(a, operation, "x-scope", scope);
	json_set(a, json_sub(a, paths, target), member, operation);
	return true;
}

/* Copies a backend's URL from endpointConfig to the document. `kind` is "production" or
 * "sandbox". */
static void add_backend(
	struct arena *a, struct json *document, const struct json *config, const char *kind)
{
	const char *url =
		json_get_str(json_get(config, arena_printf(a, "%s_endpoints", kind)), "url");

	if (url)
		json_set(a, document, arena_printf(a, "x-wso2-%s-endpoints", kind),
			json_format(a, "{'urls':[%s]}", url));
}

const struct json *sketch_document(struct txn *t, const struct json *fields)
{
	struct arena *a = t->arena;
	const char *version = json_get_str(fields, "version");
	struct json *document =
		json_format(a, "{'openapi':'3.0.1','info':{'title':%s,'version':%s},'paths':{}}",
			json_get_str(fields, "name"), version);
	struct json *paths = json_sub(a, document, "paths");

	json_set_str(a, document, BASE_PATH, context_of(a, fields, version));
	json_foreach (o, json_get(fields, "operations"))
		if (!add_operation(a, paths, o)) {
			fault_reply(t, 400,
				"operations: %.200s needs a target, and an HTTP method as verb: expected {\"target\":\"/menu\",\"verb\":\"GET\"}",
				json_text(a, o));
			return NULL;
		}
	add_backend(a, document, json_get(fields, "endpointConfig"), "production");
	add_backend(a, document, json_get(fields, "endpointConfig"), "sandbox");
	return document;
}

/* ---- versions ---- */

/* Finds the last path segment that equals the version. Only whole segments count, because the API's
 * name in the path may contain the same text. */
static const char *version_in(const char *path, const char *version)
{
	const size_t n = strlen(version);
	const char *found = NULL;

	for (const char *at = strstr(path, version); at; at = strstr(at + 1, version))
		if ((at == path || at[-1] == '/') && (at[n] == '\0' || at[n] == '/'))
			found = at;
	return found;
}

static void replace_version(
	struct arena *a, struct json *object, const char *key, const char *old, const char *new)
{
	const char *path = json_get_str(object, key);
	const char *at = path ? version_in(path, old) : NULL;

	if (at)
		json_set_str(a, object, key,
			arena_printf(a, "%.*s%s%s", (int)(at - path), path, new, at + strlen(old)));
}

void sketch_version(struct arena *a, struct project *p, const char *version)
{
	const char *old = arena_dup(a, project_version(p));
	struct json *api = json_dup(a, p->api);
	struct json *document = json_dup(a, p->document);

	replace_version(a, api, "context", old, version);
	replace_version(a, api, "contextTemplate", old, version);
	replace_version(a, document, BASE_PATH, old, version);
	replace_version(a, document, "basePath", old, version);
	json_set_str(a, json_sub(a, api, "id"), "version", version);
	json_set_str(a, api, "status", lifecycle_name(STATE_CREATED));
	json_set_str(a, json_sub(a, document, "info"), "version", version);
	project_set_api(a, p, api);
	project_set_document(a, p, document);
}
