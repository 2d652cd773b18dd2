#include "portal/site/api.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/caller.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/offer.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/people.h"
#include "portal/rest/precondition.h"
#include "portal/site/handlers.h"

enum {
	MAX_DESCRIPTION = 400, /* bytes, in a summary */
};

bool site_lists(const struct txn *t, const struct entry *e)
{
	return e->state == STATE_DEPRECATED ? people_may_open(&t->caller, e)
					    : people_may_see(&t->caller, e);
}

/* Returns whether the caller may see internal details, such as namespaces and image digests. */
static bool sees_cluster(const struct txn *t, const struct entry *e)
{
	return caller_publishes(&t->caller, e->gateway);
}

const char *site_qualifier(const struct txn *t, const struct entry *e)
{
	const char *qualifier = NULL;

	vec_foreach (const struct entry *, other, catalog_entries(t->portal->catalog)) {
		if (other == e || !entries_are_namesakes(other, e) ||
			!people_may_open(&t->caller, other))
			continue;
		if (!e->api.name)
			return "imported";
		if (other->api.name && str_eq(other->api.ns, e->api.ns))
			return e->gateway;
		qualifier = e->api.ns;
	}
	return qualifier;
}

bool site_api_refuses_keys(const struct entry *e)
{
	bool has_consumers = false;

	json_foreach (o, e->operations) {
		const struct json *key = json_get(o, "apiKey");

		if (key && !json_get_bool(key, "consumersOnly", false))
			return false;
		has_consumers |= key != NULL;
	}
	return has_consumers || (e->security.n > 0 && !vec_has_str(&e->security, "apiKey"));
}

bool site_api_takes_keys(const struct entry *e)
{
	return vec_has_str(&e->security, "apiKey") && !site_api_refuses_keys(e);
}

struct json *site_api_summary(struct txn *t, const struct entry *e)
{
	const char *qualifier = site_qualifier(t, e);
	struct arena *a = t->arena;

	return json_format(a,
		"{'id':%s,'title':%s,'version':%s,'context':%s,'description':%s,'state':%s,'category':%s,"
		"'provider':%s,'namespace':%s,'hasGateway':%b,'tags':%j,'deprecated':%l,'sunset':%l,'qualifier':%s}",
		e->id, e->title, e->version, e->context,
		arena_printf(a, "%.*s", MAX_DESCRIPTION, e->description), lifecycle_name(e->state),
		e->category, e->provider,
		e->api.name && (qualifier || sees_cluster(t, e)) ? e->api.ns : NULL,
		e->api.name != NULL, json_of_texts(a, &e->tags), e->deprecated_s, e->sunset_s,
		qualifier);
}

struct json *site_operation(struct arena *a, const struct json *operation)
{
	struct json *copy = json_dup(a, operation);

	json_remove(copy, "fields");
	json_remove(copy, "description");
	return copy;
}

struct json *site_successor(struct txn *t, const struct entry *e)
{
	const struct entry *next =
		entry_is_deprecated(e) ? catalog_successor(t->portal->catalog, e) : NULL;

	if (!next || !people_may_open(&t->caller, next))
		return NULL;
	return json_format(t->arena, "{'id':%s,'title':%s,'version':%s,'qualifier':%s}", next->id,
		next->title, next->version, site_qualifier(t, next));
}

static struct json *versions_of(struct txn *t, const struct entry *api)
{
	struct json *list = json_array(t->arena);

	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (e == api || (str_eq(e->title, api->title) && site_lists(t, e)))
			json_add(list, json_format(t->arena,
					       "{'id':%s,'version':%s,'state':%s,'qualifier':%s}",
					       e->id, e->version, lifecycle_name(e->state),
					       site_qualifier(t, e)));
	return list;
}

/* Returns the ids of the APIs that name this one as their successor. */
static struct json *predecessors_of(struct txn *t, const struct entry *api)
{
	struct json *ids = json_array(t->arena);

	vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
		if (entry_is_deprecated(e) && catalog_successor(t->portal->catalog, e) == api &&
			people_may_open(&t->caller, e))
			json_add_str(t->arena, ids, e->id);
	return ids;
}

/* Returns whether clients see the portal's generated certificate, which is its own CA. That
 * requires a port (a second colon) in the portal's URL: a URL without one leads to an Ingress,
 * which has another certificate. */
static bool portal_is_self_signed(struct txn *t)
{
	const struct json *data = json_get(
		indexer_get(t->portal->secrets, t->arena, t->portal->ns, PORTAL_TLS_SECRET),
		"data");
	const char *certificate = json_get_str(data, "tls.crt");

	return certificate && str_eq(certificate, json_get_str(data, "ca.crt")) &&
	       strchr(t->portal->url, ':') != strrchr(t->portal->url, ':');
}

void site_token_service(struct txn *t)
{
	web_reply_json(t->arena, &t->response, 200,
		json_format(t->arena, "{'url':%s,'selfSigned':%b}",
			arena_printf(t->arena, "%s/oauth2/token", t->portal->url),
			portal_is_self_signed(t)));
}

static struct json *api_details(struct txn *t, const struct entry *e)
{
	struct arena *a = t->arena;
	const struct offer_address address = offer_address(a, t->portal, e);
	struct json *api = site_api_summary(t, e);
	struct json *operations = json_array(a);

	json_foreach (o, e->operations)
		json_add(operations, site_operation(a, o));
	json_set(a, api, "operations", operations);
	json_set(a, api, "security", json_of_texts(a, &e->security));
	json_set(a, api, "policies", plans_names(a, e, &t->caller));
	json_set(a, api, "plans", plans_offered(a, e, &t->caller));
	json_set(a, api, "successor", site_successor(t, e));
	json_set(a, api, "predecessors", predecessors_of(t, e));
	json_set(a, api, "versions", versions_of(t, e));
	json_set(a, api, "limit", e->limit ? json_dup(a, e->limit) : NULL);
	json_set_str(a, api, "description", e->description);
	json_set_str(a, api, "digest", sees_cluster(t, e) ? e->digest : NULL);
	json_set_str(a, api, "object", sees_cluster(t, e) ? e->api.name : NULL);
	json_set_str(a, api, "errors", e->errors);
	json_set_bool(a, api, "limitHeaders", e->has_limit_headers);
	json_set_str(a, api, "authHeader", e->auth_header);
	json_set_str(a, api, "mcpPath", e->mcp_path);
	json_set_str(a, api, "address", address.url);
	json_set_bool(a, api, "selfSigned", address.is_self_signed);
	json_set_bool(a, api, "takesPortalKeys", site_api_takes_keys(e));
	json_set_bool(a, api, "approval", e->approval);
	json_set_bool(a, api, "mayManage", caller_publishes(&t->caller, e->gateway));
	if (caller_publishes(&t->caller, e->gateway)) {
		struct json *settings = entry_settings(a, e);

		json_set_str(a, api, "etag", state_of_api(t, e, settings).etag);
		json_set(a, api, "settings", settings);
	}
	return api;
}

void site_api(struct txn *t)
{
	const struct entry *e = catalog_by_id(t->portal->catalog, t->params[0]);

	if (e && people_may_open(&t->caller, e))
		web_reply_json(t->arena, &t->response, 200, api_details(t, e));
	else
		fault_reply(t, 404, "there is no API%s%s",
			fault_detail(t, " \"%.100s\"", t->params[0]),
			t->caller.user
				? " here that you may see: it may be deleted, blocked, restricted to some groups, or not offered to customers"
				: " here that is visible without signing in: sign in");
}
