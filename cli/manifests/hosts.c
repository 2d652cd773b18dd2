#include "cli/manifests/hosts.h"

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "gateway/core/http/members.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/plan/world.h"

static struct vec list_of(const struct inputs *in, const struct vec *assumed)
{
	struct vec list = { 0 };

	if (world_get(in->world, KIND_SHARED_GATEWAY, in->ns, in->api.shared_gateway))
		return gateways_spec(in, in->api.shared_gateway).listed_hosts;
	vec_foreach (const char *, name, assumed) {
		struct host *host = arena_alloc(in->arena, sizeof(*host));

		host->name = name;
		vec_add(in->arena, &list, host);
	}
	return list;
}

const struct host_table *hosts_table(const struct inputs *in, const struct vec *assumed)
{
	struct arena *a = in->arena;
	const struct vec list = list_of(in, assumed);
	struct host_table *table = host_table_new(a, &list, in->ns);
	struct member_paths root = { .hosts = in->api.hosts };

	vec_add(a, &root.base, arena_dup(a, "/"));
	host_table_add(table, in->name, NULL, member_paths_write(a, &root), table);
	return table;
}

struct host_selection hosts_select(
	struct arena *a, const struct host_table *table, const char *host)
{
	return host_table_select(
		a, table, &(struct host_request){ .host = span_of(host), .target = span_of("/") });
}
