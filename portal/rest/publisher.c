/* The REST handlers with which publishers list APIs, delete them and change their state. */
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/people/people.h"
#include "portal/rest/apiview.h"
#include "portal/rest/application/blocked_owners.h"
#include "portal/rest/application/subscribers.h"
#include "portal/rest/handlers.h"
#include "portal/rest/listed.h"
#include "portal/rest/page.h"
#include "portal/rest/precondition.h"
#include "portal/rest/record.h"
#include "portal/rest/search.h"

static bool is_visible(const void *arg, const struct entry *e)
{
	const struct txn *t = arg;

	return people_may_see(&t->caller, e);
}

void rest_apis(struct txn *t)
{
	const bool is_search = str_ends(t->request->path, "/search");
	struct json *list = json_array(t->arena);
	struct page page;
	struct vec found;

	if (!page_read(t, &page))
		return;
	found = search(t->arena, catalog_entries(t->portal->catalog),
		web_get(&t->request->query, "query"), is_visible, t);
	for (size_t i = page.offset; i < found.n && page_has(&page, i); i++) {
		struct json *item = api_item(t->arena, found.at[i], is_old_family(t));

		/* WSO2's search also finds other things than APIs, so clients check the type. */
		if (is_search)
			json_set_str(t->arena, item, "type", "API");
		json_add(list, item);
	}
	page_of_items(t, &page, found.n, list);
}

void rest_api(struct txn *t)
{
	const struct entry *e = api_listed(t, t->params[1]);
	const struct json *document = NULL;

	if (e && (is_old_family(t) || record_document(t, e, &document)))
		web_reply_json(
			t->arena, &t->response, 200, api_details(t, e, document, is_old_family(t)));
}

/* Checks that the API can be deleted, and otherwise responds with 409. An API that runs in the
 * cluster cannot be deleted here, because api-svc would list it again. A project that was imported
 * for such an API can be deleted if nobody has subscribed. */
static bool may_delete(struct txn *t, const struct entry *e)
{
	const bool is_import = e->join != JOIN_NONE;
	const size_t n = subscribers_of(t, e).n;

	if (e->api.name && (!is_import || n > 0))
		fault_reply(t, 409,
			"%s %s runs in the cluster: delete it there with \"apictl delete api %s -n %s\", %s",
			e->title, e->version, e->api.name, e->api.ns,
			is_import ? "then retire and delete its import here"
				  : "which also removes it from the portal");
	else if (n > 0 && e->state != STATE_RETIRED)
		fault_reply(t, 409,
			"%zu applications have subscribed to %s %s: deprecate and retire it, or remove the subscriptions first",
			n, e->title, e->version);
	else
		return true;
	return false;
}

void rest_api_delete(struct txn *t)
{
	const struct entry *e = api_managed(t, t->params[1]);
	struct record r;

	if (!e || !record_open(t, e, &r) || !may_delete(t, e) ||
		!subscribers_change(t, e, subscription_delete))
		return;
	if (e->api.name && !record_leave_state(t, &r))
		return;
	txn_event(t, "api.deleted", e->id,
		json_format(t->arena, "{'id':%s,'name':%s,'version':%s,'user':%s}", e->id, e->title,
			e->version, t->caller.user));
	web_reply_json(t->arena, &t->response, 200, json_object(t->arena));
	if (!e->api.name || e->other_id) /* otherwise the state record has replaced it */
		record_delete(t, &r);
	if (!e->gateway || e->other_id) /* otherwise the document keeps this id */
		blocked_owners_delete(t, r.id);
}

void rest_api_action(struct txn *t)
{
	const struct vec *query = &t->request->query;
	const char *action = web_get(query, "action");
	const char *checks = web_get(query, "lifecycleChecklist");
	const struct entry *e = api_managed(t, web_get(query, "apiId"));
	enum lifecycle next;
	struct record r;

	if (!e || !record_open(t, e, &r) ||
		!precondition_check(t, state_of_api(t, e, entry_settings(t->arena, e))))
		return;
	if (!lifecycle_next(e->state, action, &next)) {
		fault_reply(t, 400,
			"%s %s is %s: action \"%.50s\" is not allowed in this state; allowed actions: %s",
			e->title, e->version, lifecycle_name(e->state), action ? action : "",
			lifecycle_actions(t->arena, e->state));
		return;
	}
	if (checks && strstr(checks, ":true")) {
		fault_reply(t, 501,
			"lifecycleChecklist is not supported: change other versions and subscriptions one by one");
		return;
	}
	record_set_state(t, &r, next);
	record_write(t, &r);
	web_reply_json(t->arena, &t->response, 200,
		json_format(t->arena, "{'workflowStatus':'APPROVED','lifecycleState':%j}",
			api_lifecycle(t->arena, next)));
}

void rest_api_lifecycle(struct txn *t)
{
	const struct entry *e = api_managed(t, t->params[1]);

	if (e)
		web_reply_json(t->arena, &t->response, 200, api_lifecycle(t->arena, e->state));
}

void rest_api_history(struct txn *t)
{
	const struct entry *e = api_managed(t, t->params[1]);
	struct record r;

	if (e && record_open(t, e, &r))
		page_of_all_items(t, r.history);
}
