#include "gateway/core/encoded_slash.h"

#include "gateway/core/decision.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/reading.h"
#include "gateway/core/http/slashes.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

/* Decodes each "%2F" of a path, and keeps its other escapes. */
static struct span slashes_decode(struct arena *a, struct span path)
{
	char *decoded = arena_alloc(a, path.n + 1);
	size_t n = 0;

	while (path.n > 0) {
		const bool is_slash = span_starts_nocase(path, "%2F");

		decoded[n++] = is_slash ? '/' : path.at[0];
		path = span_from(path, is_slash ? strlen("%2F") : 1);
	}
	return (struct span){ decoded, n };
}

static const char *path_at_backend(
	struct arena *a, const struct contract_operation *op, const struct route *route)
{
	return path_merge_slashes(a, slashes_decode(a, backend_path_of_call(a, op, route))).at;
}

static bool backends_are_among(const struct contract_words *some, const struct contract_words *all)
{
	for (size_t i = 0; i < some->n; i++)
		if (!str_is_among(some->at[i], all->at, all->n))
			return false;
	return true;
}

bool encoded_slash_leaves_routes(const struct routed_call *call)
{
	const struct contract_operation *own = call->operation;
	struct arena *a = call->a;
	struct target decoded;
	struct route route;
	const char *why;

	if (!call->route->api->has_slashes_by_default || own->fixed_response ||
		!route_has_slash_in_parameter(call->route, call->target))
		return false;
	if (!target_read(a, slashes_decode(a, call->target->sent), &decoded, &why))
		return true;
	route_find(call->table, &decoded, &route);
	if (!route.path)
		route_merge_slashes(a, call->table, false, &decoded, &route);
	route_fall_through(call->table, &decoded, own->method, &route);
	const struct contract_operation *taker =
		route.path ? path_operation(route.path, own->method) : NULL;

	return !taker || !backends_are_among(&own->backends, &taker->backends) ||
	       !str_eq(path_at_backend(a, own, call->route), path_at_backend(a, taker, &route));
}
