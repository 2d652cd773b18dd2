#include "gateway/core/http/slashes.h"

#include "lib/base/arena.h"

struct span path_merge_slashes(struct arena *a, struct span path)
{
	char *out = arena_alloc(a, path.n + 1);
	size_t n = 0;

	for (size_t i = 0; i < path.n; i++)
		if (i == 0 || path.at[i] != '/' || path.at[i - 1] != '/')
			out[n++] = path.at[i];
	return (struct span){ out, n };
}

void route_merge_slashes(struct arena *a, const struct route_table *table, bool is_member,
	struct target *t, struct route *route)
{
	struct target merged = *t;
	struct route found;

	if (!memmem(t->sent.at, t->sent.n, "//", 2))
		return;
	merged.sent = path_merge_slashes(a, t->sent);
	merged.path = path_merge_slashes(a, t->path);
	route_find(table, &merged, &found);
	if (found.api && found.api->merges_slashes && (!is_member || found.api == route->api)) {
		*t = merged;
		*route = found;
	}
}
