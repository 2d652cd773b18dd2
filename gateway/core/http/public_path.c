#include "gateway/core/http/public_path.h"

#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/reading.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"

/* A path template of one backend, as one API publishes it. */
struct entry {
	const char *key;
	const struct contract_path *published; /* NULL if there are several */
};

struct public_paths {
	const struct contract *contract;
	const struct route_table *routes;
	struct map by_key;
	struct vec entries;
	const struct route_table *table; /* its templates are the keys */
};

const struct contract_operation *path_find_get(const struct contract_path *path)
{
	for (size_t i = 0; path && i < path->n_operations; i++)
		if (path->operations[i].method == METHOD_GET)
			return &path->operations[i];
	return NULL;
}

/* Puts the numbers of the API and the backend before a path, so that one table serves all. */
static const char *key_of(struct arena *a, size_t api, size_t backend, struct span path)
{
	return arena_printf(a, "/%zu-%zu%.*s", api, backend, path.n > 1 ? (int)path.n : 0, path.at);
}

static void entries_add(struct arena *a, struct public_paths *all, size_t api,
	const struct contract_path *path, const char *shape,
	const struct contract_endpoint *endpoint)
{
	for (size_t i = 0; i < endpoint->n_urls; i++) {
		const char *key = key_of(a, api, endpoint->targets[i], span_of(shape));
		struct entry *e = map_get(&all->by_key, span_of(key));

		if (!e) {
			e = arena_alloc(a, sizeof(*e));
			*e = (struct entry){ key, path };
			map_set(a, &all->by_key, span_of(key), e);
			vec_add(a, &all->entries, e);
		} else if (e->published != path) {
			e->published = NULL;
		}
	}
}

static void path_add(
	struct arena *a, struct public_paths *all, size_t api, const struct contract_path *path)
{
	const struct contract_operation *op = path_find_get(path);
	const char *shape;

	if (!op || !op->backend_path)
		return;
	shape = contract_template_shape(a, op->backend_path->template);
	if (op->endpoint != SIZE_MAX)
		entries_add(a, all, api, path, shape, &all->contract->endpoints[op->endpoint]);
	if (op->sandbox != SIZE_MAX)
		entries_add(a, all, api, path, shape, &all->contract->endpoints[op->sandbox]);
}

struct public_paths *public_paths_new(
	struct arena *a, const struct contract *c, const struct route_table *routes)
{
	struct public_paths *all = arena_alloc(a, sizeof(*all));
	struct contract_path *keys;
	size_t n = 0;

	*all = (struct public_paths){ .contract = c, .routes = routes };
	for (size_t i = 0; i < c->n_apis; i++)
		for (size_t k = 0; k < c->apis[i].n_paths; k++)
			path_add(a, all, i, &c->apis[i].paths[k]);
	if (all->entries.n == 0)
		return NULL;
	keys = arena_alloc(a, all->entries.n * sizeof(*keys));
	vec_foreach (const struct entry *, e, &all->entries)
		keys[n++].template = e->key;
	all->table = route_table_of_paths(a, keys, n);
	return all;
}

bool public_path_reaches(struct arena *a, const struct public_paths *all,
	const struct contract_api *api, const char *rest, const struct contract_operation *op)
{
	const struct span url =
		route_forward(a, &(struct route){ .rest = span_of(api->base_path) }, span_of(rest));
	struct target target;
	struct route route;
	const char *why;

	if (!target_read(a, url, &target, &why))
		return false;
	route_find(all->routes, &target, &route);
	route_fall_through(all->routes, &target, METHOD_GET, &route);
	return path_find_get(route.path) == op &&
	       !route_refusal(a, all->routes, &route, &target, METHOD_GET) &&
	       !(op->rivals && backend_path_find_rival(a, op, &route));
}

const char *public_path_find(struct arena *a, const struct public_paths *all,
	const struct contract_api *api, const struct contract_target *backend, struct span path)
{
	const struct contract *c = all->contract;
	const char *key = key_of(a, (size_t)(api - c->apis), (size_t)(backend - c->targets), path);
	struct route route = { 0 };
	struct target target;
	const char *why;

	if (target_read(a, span_of(key), &target, &why))
		route_find(all->table, &target, &route);
	const struct entry *e =
		route.path ? map_get(&all->by_key, span_of(route.path->template)) : NULL;
	const struct contract_operation *op = e ? path_find_get(e->published) : NULL;

	if (!op)
		return NULL;
	const char *rest = backend_path_reverse(a, op->backend_path, e->published->template, path);

	return rest && public_path_reaches(a, all, api, rest, op) ? rest : NULL;
}
