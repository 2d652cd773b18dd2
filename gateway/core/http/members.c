#include "gateway/core/http/members.h"

#include "gateway/core/contract/contract.h"
#include "gateway/core/http/route.h"
#include "gateway/core/http/segment.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"

enum {
	MAX_PATHS_BYTES = 16 * 1024 * 1024, /* far more than the member's Secret can hold */
};

/* A trie over decoded segments. */
struct member_table {
	struct map children; /* struct member_table * */
	void *member;	     /* claims the paths from here on; may be NULL */
};

/* ---- conflicts ---- */

static size_t prefix_length(const char *path)
{
	return str_eq(path, "/") ? 0 : strlen(path);
}

bool base_path_contains(const char *outer, const char *inner)
{
	const size_t n = prefix_length(outer);

	return strncasecmp(outer, inner, n) == 0 && (inner[n] == '\0' || inner[n] == '/');
}

bool base_paths_overlap(const char *x, const char *y)
{
	return base_path_contains(x, y) || base_path_contains(y, x);
}

/* Unlike base_path_contains, this heeds the letter case, as the gateway's routing does. */
static bool path_is_routed_below(const char *outer, const char *inner)
{
	return base_path_contains(outer, inner) && strncmp(outer, inner, prefix_length(outer)) == 0;
}

/* Returns the literal prefix of a route that hides all of its calls, or NULL. */
static const char *hidden_prefix(struct arena *a, const struct contract_path *p)
{
	if (!path_is_wildcard_route(p) || p->n_operations > 0 || p->n_fallbacks > 0 ||
		strchr(p->template, '{'))
		return NULL;
	return arena_dupn(a, p->template, strlen(p->template) - strlen("/*"));
}

/* A literal segment beats a parameter, so only a template that begins with the prefix can take
 * calls from its hidden route. */
static bool prefix_has_operations(const struct contract_api *api, const char *prefix)
{
	for (size_t i = 0; i < api->n_paths; i++)
		if (api->paths[i].n_operations > 0 &&
			base_path_contains(prefix, api->paths[i].template))
			return true;
	return false;
}

/* All documents of an API have the same hosts. */
struct vec member_hosts_of(struct arena *a, const struct contract *c)
{
	struct vec hosts = { 0 };

	for (size_t i = 0; c->n_apis > 0 && i < c->apis[0].hosts.n; i++)
		vec_add(a, &hosts, arena_dup(a, c->apis[0].hosts.at[i]));
	return hosts;
}

struct member_paths member_paths_of(struct arena *a, const struct contract *c)
{
	struct member_paths paths = { .hosts = member_hosts_of(a, c) };

	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++) {
		vec_add(a, &paths.base, arena_dup(a, *api->base_path ? api->base_path : "/"));
		for (size_t i = 0; i < api->n_paths; i++) {
			const char *prefix = hidden_prefix(a, &api->paths[i]);

			if (prefix && !prefix_has_operations(api, prefix))
				vec_add(a, &paths.vacated,
					arena_printf(a, "%s%s", api->base_path, prefix));
		}
	}
	return paths;
}

const char *member_paths_write(struct arena *a, const struct member_paths *paths)
{
	struct str text;

	str_init(&text, a, MAX_PATHS_BYTES);
	vec_foreach (const char *, path, &paths->base)
		str_addf(&text, "%s\n", path);
	vec_foreach (const char *, host, &paths->hosts)
		str_addf(&text, "%s\n", host);
	return text.ptr;
}

struct member_paths member_paths_read(struct arena *a, const char *text)
{
	struct member_paths paths = { 0 };
	struct span rest = span_of(text);

	for (struct span line; span_next(&rest, '\n', &line);)
		if (line.n > 0)
			vec_add(a, line.at[0] == '/' ? &paths.base : &paths.hosts,
				arena_dupn(a, line.at, line.n));
	return paths;
}

static bool path_is_vacated(const struct member_paths *outer, const char *path)
{
	vec_foreach (const char *, vacated, &outer->vacated)
		if (path_is_routed_below(vacated, path))
			return true;
	return false;
}

static const char *hidden_route(struct arena *a, const char *outer, const char *inner)
{
	return arena_printf(a, "{path: %.200s/*, hidden: true}", inner + prefix_length(outer));
}

static const char *base_path_conflict(struct arena *a, const char *x, const char *y,
	const struct member_paths *const paths[2], const char *name)
{
	const bool is_inner = path_is_routed_below(y, x);
	const bool is_outer = path_is_routed_below(x, y);

	if (is_inner == is_outer)
		return arena_printf(a,
			"base path %.200s overlaps %.200s of API \"%s\"; change spec.basePath, or give both APIs their own spec.hosts",
			x, y, name);
	if (is_inner ? path_is_vacated(paths[1], x) : path_is_vacated(paths[0], y))
		return NULL;
	if (is_inner)
		return arena_printf(a,
			"base path %.200s lies below %.200s of API \"%s\"; add %s to spec.routes of that API, which must serve nothing below it",
			x, y, name, hidden_route(a, y, x));
	return arena_printf(a,
		"base path %.200s contains %.200s of API \"%s\"; keep or add %s in spec.routes, and serve nothing below it, or change spec.basePath",
		x, y, name, hidden_route(a, x, y));
}

const char *member_paths_conflict(struct arena *a, const struct member_paths *own,
	const struct member_paths *other, const char *name)
{
	const struct member_paths *const both[] = { own, other };

	if (!hosts_overlap(&own->hosts, &other->hosts))
		return NULL;
	vec_foreach (const char *, x, &own->base)
		vec_foreach (const char *, y, &other->base) {
			const char *conflict = base_paths_overlap(x, y)
						       ? base_path_conflict(a, x, y, both, name)
						       : NULL;

			if (conflict)
				return conflict;
		}
	return NULL;
}

static const char *metadata_path(struct arena *a, const struct contract_api *api)
{
	return arena_printf(a, MCP_METADATA_PATH "%s", api->base_path);
}

/* Returns a base path that overlaps the MCP metadata of `c`, or NULL. A member at the root need not
 * hide the metadata of another, because that is public. */
static const char *metadata_overlap(
	struct arena *a, const struct contract *c, const struct member_paths *other)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++)
		vec_foreach (const char *, path, &other->base)
			if (api->mcp && !str_eq(path, "/") &&
				base_paths_overlap(path, metadata_path(a, api)))
				return path;
	return NULL;
}

const char *member_contracts_conflict(
	struct arena *a, const struct contract *own, const struct contract *other, const char *name)
{
	const struct member_paths x = member_paths_of(a, own), y = member_paths_of(a, other);
	const char *path = metadata_overlap(a, other, &x);

	if (!path)
		path = metadata_overlap(a, own, &y);
	if (!path || !hosts_overlap(&x.hosts, &y.hosts))
		return member_paths_conflict(a, &x, &y, name);
	return arena_printf(a,
		"this API and API \"%s\" both claim %.200s, one of them for MCP metadata; choose another base path",
		name, path);
}

/* ---- selection ---- */

struct member_table *member_table_new(struct arena *a)
{
	return arena_alloc(a, sizeof(struct member_table));
}

static struct member_table *node_add(struct arena *a, struct member_table *t, struct span path)
{
	while (path.n > 1) {
		const struct span segment = segment_cut(&path);
		struct member_table *child = map_get(&t->children, segment);

		if (!child) {
			child = member_table_new(a);
			map_set(a, &t->children, segment, child);
		}
		t = child;
	}
	return t;
}

void member_table_add(
	struct arena *a, struct member_table *t, const struct contract *c, void *member)
{
	for (const struct contract_api *api = c->apis; api < c->apis + c->n_apis; api++) {
		node_add(a, t, span_of(api->base_path))->member = member;
		if (api->mcp)
			node_add(a, t, span_of(metadata_path(a, api)))->member = member;
	}
}

void member_table_add_path(struct arena *a, struct member_table *t, struct span path, void *member)
{
	struct member_table *node = node_add(a, t, path);

	if (!node->member)
		node->member = member;
}

/* The rest of the path is not examined, so that its faults get the member's format of errors. */
struct member_claim member_table_find(
	struct arena *a, const struct member_table *t, struct span path)
{
	struct member_claim claim = { t->member, 0 };

	for (size_t n = 1; t && t->children.n > 0 && path.n > 0; n++) {
		t = map_get(&t->children, segment_cut_decoded(a, &path));
		if (t && t->member)
			claim = (struct member_claim){ t->member, n };
	}
	return claim;
}
