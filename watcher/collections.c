#include "watcher/collections.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/plan/world.h"
#include "watcher/compare.h"
#include "watcher/graph.h"

/* The node of an EndpointSlice is named "service/slice", and that of its collection "service". */
bool node_is_collection(const struct node *n)
{
	return n->kind == KIND_ENDPOINT_SLICE ? !strchr(node_name(n), '/')
					      : str_eq(node_name(n), ALL_NAMES);
}

/* Adds a part to the version of the object's collection, or takes it out again. */
static void part_toggle(struct index *ix, const struct node *n, uint64_t part)
{
	const char *name = node_name(n);
	const char *slash = strchr(name, '/');
	struct node *all = graph_node(ix, n->kind, arena_dupn(ix->scratch, n->key, n->ns_len),
		slash ? arena_dupn(ix->scratch, name, (size_t)(slash - name)) : ALL_NAMES);

	all->version ^= part;
	all->present = all->version != 0;
	compare_users(ix, all);
	graph_release(ix, all);
}

void collections_toggle(struct index *ix, const struct node *n)
{
	const char *slash = strchr(node_name(n), '/');

	part_toggle(ix, n, collection_part(slash ? slash + 1 : node_name(n), n->version));
}

void collections_set_membership(struct index *ix, struct node *api, uint64_t part)
{
	if (part != api->state)
		part_toggle(ix, api, api->state ^ part);
	api->state = part;
}

void collections_set_slice_ready(struct index *ix, struct node *slice, bool is_ready)
{
	const char *name = node_name(slice);
	struct node *service;

	if (is_ready == (slice->state > 0))
		return;
	slice->state = is_ready;
	service = graph_node(ix, KIND_READY_ENDPOINTS,
		arena_dupn(ix->scratch, slice->key, slice->ns_len),
		arena_dupn(ix->scratch, name, strcspn(name, "/")));
	service->state = is_ready ? service->state + 1 : service->state - 1;
	if (service->present != (service->state > 0)) {
		service->present = service->state > 0;
		service->version = slice->version;
		compare_users(ix, service);
	}
	graph_release(ix, service);
}
