#include "cli/manifests/review/websockets.h"

#include "cli/manifests/review/findings.h"
#include "cli/manifests/review/release.h"
#include "gateway/core/contract/contract.h"

static bool contract_limits_cost(const struct contract *c)
{
	for (enum limit_list list = 0; list < LIMIT_LISTS; list++)
		for (size_t i = 0; i < c->limits.n[list]; i++)
			if (c->limits.lists[list][i].counts_cost)
				return true;
	return false;
}

static bool contract_meters_get(const struct contract *c)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		for (size_t i = 0; api->cost != COST_NOWHERE && i < api->n_paths; i++)
			if (api->paths[i].methods & METHOD_GET)
				return true;
	return false;
}

void websockets_review(struct review *r, const struct contract *c)
{
	if (release_is_previous(r->cluster) && contract_limits_cost(c) && contract_meters_get(c))
		review_add(r, TOOLKIT_WARNING, "ChangedByUpgrade",
			"after the upgrade, a WebSocket gets 403 if a limit on cost applies to it; "
			"if this API serves WebSockets, move them to an API without cost");
}
