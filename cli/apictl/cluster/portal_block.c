#include "cli/apictl/cluster/portal_block.h"

#include "cli/apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/identity.h"
#include "portal/core/indexer.h"

/* The default of portal-svc's PORTAL_NAMESPACE. */
#define PORTAL_NAMESPACE "wso2"

static const char *copy_or_empty(struct arena *a, const char *s)
{
	return s ? arena_dup(a, s) : "";
}

/* Sets *ret to a catalog entry of the API if all of its entries are blocked or retired, and
 * otherwise to an empty entry. An API has one entry for each document. */
static void blocked_entry_find(
	struct arena *a, const struct vec *entries, struct ref api, struct entry *ret)
{
	*ret = (struct entry){ .id = NULL };
	vec_foreach (const struct entry *, e, entries) {
		if (!e->api.name || !ref_eq(e->api, api))
			continue;
		*ret = (struct entry){ .id = NULL };
		if (!lifecycle_blocks_calls(e->state))
			return;
		*ret = (struct entry){ .id = copy_or_empty(a, e->id),
			.title = copy_or_empty(a, e->title),
			.version = copy_or_empty(a, e->version),
			.state = e->state };
	}
}

/* Reads the ConfigMap with the ids of the API's documents. Returns NULL if there is none or the
 * user may not read it. The documents then have the ids of their PortalAPIs. */
static const struct json *identity_read(struct cli *cli, struct ref api)
{
	const char *gateway = arena_printf(cli->arena, "%s/%s", api.ns, api.name);
	struct object map = { .ref = { KIND_CONFIG_MAP, PORTAL_NAMESPACE,
				      identity_config_map(cli->arena, gateway) } };
	struct err ignored;

	return cli->kube.get(cli->kube.self, cli->arena, &map, 1, &ignored) ? map.json : NULL;
}

/* A lifecycle state that was set in the portal is stored in the portal's namespace, so the
 * PortalAPIs of the API's own namespace are not enough. */
bool portal_block_find(struct cli *cli, struct ref api, struct entry *ret, struct err *err)
{
	const struct kube_query all = { .kind = KIND_PORTAL_API, .recent = true };
	const struct json *portal_api = NULL;
	struct vec objects = { 0 };
	struct indexer *identities;
	struct indexer *index;
	struct catalog *catalog;

	*ret = (struct entry){ .id = NULL };
	if (!publish_get(cli, KIND_PORTAL_API, api.name, &portal_api, err))
		return false;
	if (!portal_api)
		return true;
	if (!cli->kube.list(cli->kube.self, cli->arena, &all, &objects, err))
		return false;
	index = indexer_new((struct indexer_options){ .leave_out = "document" });
	vec_foreach (const struct object *, o, &objects)
		indexer_put(index, o->json);
	identities = indexer_new((struct indexer_options){ .group = identity_group });
	indexer_put(identities, identity_read(cli, api));
	catalog = catalog_new(index, identities, PORTAL_NAMESPACE);
	blocked_entry_find(cli->arena, catalog_entries(catalog), api, ret);
	catalog_free(catalog);
	indexer_free(identities);
	indexer_free(index);
	return true;
}

bool portal_block_from_status(const struct json *api, struct entry *ret)
{
	const struct json *documents = json_path(api, "status", "portal", "documents", NULL);

	json_foreach (document, documents) {
		*ret = (struct entry){ .title = json_get_str(document, "title"),
			.version = json_get_str(document, "version") };
		if (!lifecycle_parse(json_get_str(document, "state"), &ret->state) ||
			!lifecycle_blocks_calls(ret->state))
			break;
		ret->id = ""; /* the status has no ids */
	}
	return documents != NULL;
}
