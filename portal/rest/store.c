#include "lib/api/policies.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/fault.h"
#include "portal/core/offer.h"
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
			api_offer(t->arena, e, offer_address(t->arena, t->portal, e).url));
}

/* A parsed document is several times as large as its text, so it does not outlive the handler. */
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

void rest_tiers(struct txn *t)
{
	const bool is_application = str_eq(t->params[1], "application");
	const struct vec *tiers =
		tiers_of(t->arena, is_application ? POLICY_APPLICATION : POLICY_SUBSCRIPTION);
	struct json *items = json_array(t->arena);
	struct page page;
	size_t n = 0;

	if (!page_read(t, &page))
		return;
	vec_foreach (const struct policy *, p, tiers)
		if (page_has(&page, n++))
			json_add(items,
				json_format(t->arena,
					"{'name':%s,'description':%s,'policyLevel':%s,'attributes':{},"
					"'requestCount':%l,'unitTime':%l,'tierPlan':'FREE','stopOnQuotaReach':true}",
					p->name, tier_text(t->arena, p), t->params[1], p->count,
					policy_unit_s(p) * 1000));
	page_of_items(t, &page, n, items);
}
