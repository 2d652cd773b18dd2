/* The handlers with which publishers see, choose and undo the join of an import. */
#include "portal/identity/join.h"

#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/rest/intake.h"
#include "portal/rest/listed.h"
#include "portal/site/handlers.h"

static const char *state_name(const struct entry *e)
{
	static const char *const names[] = { [JOIN_NONE] = "none",
		[JOIN_WAITING] = "waiting",
		[JOIN_UNDECIDED] = "undecided",
		[JOIN_DONE] = "joined" };

	return entry_is_absent(e) ? "absent" : names[e->join];
}

/* Explains why an import has no running API. Returns NULL for any other entry. */
static const char *reason_of(struct txn *t, const struct entry *e, const struct vec *namesakes)
{
	struct arena *a = t->arena;
	const struct entry *first = namesakes->n > 0 ? namesakes->at[0] : NULL;

	if (e->join == JOIN_NONE || e->api.name)
		return NULL;
	if (e->gateway)
		return arena_printf(a,
			"The import has joined the API %s, which %s. Only publishers see it until that changes.",
			e->gateway,
			e->is_removed ? "no longer has this document" : "is not running");
	if (namesakes->n > 1)
		return arena_printf(a,
			"%zu running APIs have this title and version. Choose the one that the import describes.",
			namesakes->n);
	if (first && !intake_may_join(t, e->context, first))
		return arena_printf(a,
			"The API %s has this title and version, but belongs to a team and has the base path %s instead of %s. Choose the API that the import describes.",
			first->gateway, first->context, e->context);
	if (first && first->join == JOIN_DONE)
		return arena_printf(a,
			"The API %s has this title and version, but already has an import. To update that import, delete this one and import the project again.",
			first->gateway);
	if (e->join == JOIN_WAITING)
		return "The import will join the first API that runs with its title and version.";
	return "The import once matched several APIs, or has left its API. Choose the API that it describes.";
}

void site_join(struct txn *t)
{
	struct arena *a = t->arena;
	const struct entry *e = api_listed(t, t->params[0]);
	struct json *candidates = json_array(a);
	struct vec namesakes = { 0 };

	if (!e)
		return;
	if (!e->gateway)
		namesakes = catalog_namesakes(t->portal->catalog, a, e);
	vec_foreach (const struct entry *, api, &namesakes)
		if (api->join == JOIN_NONE)
			json_add(candidates, json_format(a, "{'id':%s,'gateway':%s,'context':%s}",
						     api->id, api->gateway, api->context));
	web_reply_json(a, &t->response, 200,
		json_format(a, "{'state':%s,'gateway':%s,'reason':%s,'candidates':%j}",
			state_name(e), e->gateway, reason_of(t, e, &namesakes), candidates));
}

static bool may_join(struct txn *t, const struct entry *import, const struct entry *api)
{
	if (import->join == JOIN_NONE)
		fault_reply(t, 409,
			"%s %s is not an import: put the import's id in the path, and this id in \"api\"",
			import->title, import->version);
	else if (import->join == JOIN_DONE)
		fault_reply(t, 409, "%s %s has joined API %s: undo that join first", import->title,
			import->version, import->gateway);
	else if (api->join == JOIN_DONE)
		fault_reply(
			t, 409, "API %s already has an import: undo that join first", api->gateway);
	else if (!import->is_join_stored)
		fault_reply(t, 503, "the import is being migrated: try again");
	else
		return true;
	return false;
}

void site_join_choose(struct txn *t)
{
	const struct entry *import = api_listed(t, t->params[0]);
	const struct json *id = json_get(t->json, "api");
	const struct entry *api = catalog_by_id(t->portal->catalog, json_str(id));

	if (!import)
		return;
	if (!api || !api->api.name) {
		fault_reply(t, 400, "api is %.100s: use the id of a running API",
			id ? json_text(t->arena, id) : "missing");
		return;
	}
	/* Repeating the request changes nothing. */
	if ((import == api && api->join == JOIN_DONE) ||
		(may_join(t, import, api) && join_store(t, import, api)))
		web_reply_json(t->arena, &t->response, 200,
			json_format(t->arena, "{'state':'joined','gateway':%s}", api->gateway));
}

void site_join_undo(struct txn *t)
{
	const struct entry *e = api_listed(t, t->params[0]);
	const char *id;

	if (!e)
		return;
	if (e->join != JOIN_DONE)
		fault_reply(t, 409, "%s %s has no join to undo", e->title, e->version);
	else if (join_undo(t, e, &id))
		web_reply_json(t->arena, &t->response, 200,
			json_format(t->arena, "{'state':'undecided','import':%s,'api':%s}", id,
				e->usage_id));
}
