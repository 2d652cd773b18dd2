/* The REST handlers of the store, in which subscribers find APIs and tiers. */
#include "lib/api/limit/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/offer.h"
#include "portal/core/plans.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/rest/apiview.h"
#include "portal/rest/handlers.h"
#include "portal/rest/listed.h"
#include "portal/rest/page.h"
#include "portal/rest/record.h"
#include "portal/rest/search.h"
#include "portal/rest/tiers.h"

void rest_offers(struct txn *t)
{
	struct json *list = json_array(t->arena);
	struct page page;
	struct vec found;

	if (!page_read(t, &page))
		return;
	found = search(t->arena, catalog_entries(t->portal->catalog),
		web_get(&t->request->query, "query"), api_is_offered, t);
	for (size_t i = page.offset; i < found.n && page_has(&page, i); i++)
		json_add(list, api_item(t->arena, found.at[i], is_old_family(t)));
	page_of_items(t, &page, found.n, list);
}

void rest_offer(struct txn *t)
{
	const struct entry *e = api_listed(t, t->params[1]);

	if (e)
		web_reply_json(t->arena, &t->response, 200,
			api_offer(t, e, offer_address(t->arena, t->portal, e).url));
}

/* Responds with the document, rewritten for the gateway. It is parsed in a scratch arena, because
 * the parsed form is several times as large as the text. */
void rest_offer_document(struct txn *t)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const struct entry *e = api_listed(t, t->params[1]);
	struct json *document;

	if (!e || !record_document_copy(t, scratch, e, &document))
		return;
	if (!json_is_object(document)) {
		fault_reply(t, 404, "%s %s has no OpenAPI document yet", e->title, e->version);
		return;
	}
	offer_rewrite_document(scratch, t->portal, e, document);
	web_reply_json(t->arena, &t->response, 200, document);
}

static struct json *tier_view(struct txn *t, const char *name, const char *description,
	int64_t count, int64_t window_s, bool is_soft)
{
	return json_format(t->arena,
		"{'name':%s,'description':%s,'policyLevel':%s,'attributes':{},"
		"'requestCount':%l,'unitTime':%l,'tierPlan':'FREE','stopOnQuotaReach':%b}",
		name, description ? description : "", t->params[1], count, window_s * 1000,
		!is_soft);
}

/* Adds an API's plans to the tiers. If several APIs have a plan of the same name, the first is
 * listed. */
static void tiers_add_plans(struct txn *t, const struct entry *e, struct json *tiers)
{
	if (!e->plans || !api_is_offered(t, e))
		return;
	json_foreach (plan, plans_offered(t->arena, e, &t->caller)) {
		const struct json *limit = json_get(plan, "limit");
		const char *name = json_get_str(plan, "name");

		if (!plans_find(tiers, name))
			json_add(tiers, tier_view(t, name, json_get_str(plan, "description"),
						json_get_int(limit, "count", 0),
						json_get_int(limit, "seconds", 0),
						json_get_bool(limit, "soft", false)));
	}
}

void rest_tiers(struct txn *t)
{
	const bool is_application = str_eq(t->params[1], "application");
	const struct vec *built_in =
		tiers_of(t->arena, is_application ? POLICY_APPLICATION : POLICY_SUBSCRIPTION);
	struct json *tiers = json_array(t->arena);
	struct json *items = json_array(t->arena);
	struct page page;
	size_t n = 0;

	if (!page_read(t, &page))
		return;
	if (is_application || t->caller.role > ROLE_CUSTOMER)
		vec_foreach (const struct policy *, p, built_in)
			json_add(tiers, tier_view(t, p->name, tier_text(t->arena, p), p->count,
						policy_unit_s(p), false));
	if (!is_application)
		vec_foreach (const struct entry *, e, catalog_entries(t->portal->catalog))
			tiers_add_plans(t, e, tiers);
	json_foreach (tier, tiers)
		if (page_has(&page, n++))
			json_add(items, json_dup(t->arena, tier));
	page_of_items(t, &page, n, items);
}
