#include "api-svc/expose/routes.h"

#include <string.h>

#include "api-svc/expose/httproute.h"
#include "api-svc/expose/route_kinds.h"
#include "api-svc/inputs/inputs.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

bool routes_are_wanted(const struct inputs *in)
{
	for (const struct route_kind *k = route_kinds; k->kind != KIND_NONE; k++)
		if (k->is_wanted(in))
			return true;
	return false;
}

bool routes_are_handed_over(const struct inputs *in)
{
	struct child recorded;

	return httproute_is_wanted(in) ||
	       world_child(in->world, KIND_HTTP_ROUTE, in->name, &recorded);
}

const char *routes_port(const struct json *object)
{
	const struct route_kind *k = route_kind_find(ref_of(object).kind);

	return k ? k->port(object) : NULL;
}

bool routes_live_call(const struct inputs *in, enum kind kind, const char *port)
{
	if (!routes_are_handed_over(in))
		return false;
	json_foreach (c, json_path(in->world->root, "status", "children", NULL)) {
		const enum kind has = kind_by_name(json_get_str(c, "kind"));
		const struct json *live =
			world_get(in->world, has, in->ns, json_get_str(c, "name"));

		if (live && (kind == KIND_NONE || kind == has) && str_eq(routes_port(live), port))
			return true;
	}
	return false;
}

bool routes_allow_http(const struct inputs *in)
{
	const struct conf *c = &in->conf;

	if (!c->https_only)
		return true;
	if (c->mode == OPERATOR_DEFAULT)
		return false;
	for (const struct route_kind *k = route_kinds; k->kind != KIND_NONE; k++)
		if (k->is_wanted(in) && k->calls_http(in))
			return true;
	return routes_live_call(in, KIND_NONE, "http");
}

bool routes_mode_allows_http(const struct inputs *in, enum operator_mode mode)
{
	for (const struct route_kind *k = route_kinds; k->kind != KIND_NONE; k++)
		if (k->mode == mode && k->calls_http(in))
			return true;
	return !in->conf.https_only;
}

int64_t routes_trusted_proxies(const struct conf *c, enum operator_mode mode)
{
	return c->trusted_proxies >= 0 ? c->trusted_proxies : mode != OPERATOR_DEFAULT;
}

const char *routes_resource_path(const char *path)
{
	return str_starts(path, MCP_METADATA_PATH "/") ? path + strlen(MCP_METADATA_PATH) : path;
}

/* The base paths, then those of MCP metadata. NULL as long as one is not known. */
static const char *const *paths_of_documents(const struct inputs *in, size_t *ret_n)
{
	const size_t n = in->scan.n_documents;
	const char **paths = arena_alloc(in->arena, 2 * n * sizeof(*paths) + 1);

	*ret_n = n;
	for (size_t i = 0; i < n; i++) {
		const char *path = in->scan.documents[i].base_path;

		if (!path)
			return NULL;
		paths[i] = *path ? path : "/";
		if (in->scan.documents[i].mcp_path)
			paths[(*ret_n)++] = arena_printf(in->arena, MCP_METADATA_PATH "%s%s", path,
				in->scan.documents[i].mcp_path);
	}
	return paths;
}

static void add(const struct inputs *in, struct vec *ret, struct route route)
{
	struct route *r = arena_alloc(in->arena, sizeof(*r));

	*r = route;
	vec_add(in->arena, ret, r);
}

/* Adds the object that has paths[first], unless an earlier path has already led to it. */
static void group_add_route(const struct inputs *in, const struct route_kind *k,
	const char *const *paths, size_t n, size_t first, struct vec *ret)
{
	const char **group;
	size_t n_group = 0;

	for (size_t i = 0; i < first; i++)
		if (k->paths_share_object(in, paths[i], paths[first]))
			return;
	group = arena_alloc(in->arena, n * sizeof(*group));
	for (size_t i = first; i < n; i++)
		if (k->paths_share_object(in, paths[i], paths[first]))
			group[n_group++] = paths[i];
	add(in, ret, k->make(in, group, n_group));
}

/* Passing TLS through, a router sees no path, so one object is enough. */
static void kind_add_routes(const struct inputs *in, const struct route_kind *k,
	const char *const *paths, size_t n, struct vec *ret)
{
	if (k->paths_share_object)
		for (size_t i = 0; i < n; i++)
			group_add_route(in, k, paths, n, i, ret);
	else if (!k->has_one_path || !k->ends_tls(in))
		add(in, ret, k->make(in, paths, n));
	else
		for (size_t i = 0; i < n; i++)
			add(in, ret, k->make(in, &paths[i], 1));
}

void routes_wanted(const struct inputs *in, struct vec *ret)
{
	size_t n = 0;
	const char *const *paths = in->scanned ? paths_of_documents(in, &n) : NULL;

	if (!paths || in->scan.n_documents < in->n_documents)
		return;
	for (const struct route_kind *k = route_kinds; k->kind != KIND_NONE; k++)
		if (k->is_wanted(in))
			kind_add_routes(in, k, paths, n, ret);
}

struct route routes_extend(const struct inputs *in, const struct route *r, const char *path)
{
	const struct route_kind *k = route_kind_find(r->kind);
	const char **paths = arena_alloc(in->arena, (r->n_paths + 1) * sizeof(*paths));

	for (size_t i = 0; i < r->n_paths; i++) {
		if (str_eq(r->paths[i], path))
			return *r;
		paths[i] = r->paths[i];
	}
	paths[r->n_paths] = path;
	return k->has_one_path || !*path ? *r : k->make(in, paths, r->n_paths + 1);
}

/* ---- objects that exist ---- */

struct route routes_read(struct arena *a, const struct json *object)
{
	return route_kind_find(ref_of(object).kind)->read(a, object);
}

struct vec routes_by_host(struct arena *a, const struct route *r)
{
	const struct json *hosts = json_path(r->body, "spec", "hostnames", NULL);
	const size_t n = json_len(hosts) > 0 ? json_len(hosts) : 1;
	struct route *all = arena_alloc(a, n * sizeof(*all));
	struct vec ret = { 0 };

	all[0] = *r;
	vec_add(a, &ret, &all[0]);
	json_foreach (host, hosts)
		if (json_is_str(host) && host != json_first(hosts)) {
			all[ret.n] = *r;
			all[ret.n].host = json_str(host);
			vec_add(a, &ret, &all[ret.n]);
		}
	return ret;
}

void routes_list_hosts(struct arena *a, const struct route *r, struct vec *ret)
{
	const struct json *parent = json_first(json_path(r->body, "spec", "parentRefs", NULL));
	const char *listener = json_get_str(parent, "sectionName");
	const char *gateway = "";
	const struct vec all = routes_by_host(a, r);

	if (parent)
		gateway = arena_printf(a, " at Gateway %s/%s%s%s",
			json_get_str(parent, "namespace"), json_get_str(parent, "name"),
			listener ? "/" : "", listener ? listener : "");
	vec_foreach (const struct route *, one, &all) {
		char *host = arena_printf(a, "%s for %s%s", kind_info(r->kind)->kind,
			str_empty(one->host) ? "*" : one->host, gateway);

		if (!vec_has_str(ret, host))
			vec_add(a, ret, host);
	}
}

/* Returns the host in a text of routes_list_hosts. */
static struct span text_host(const char *text)
{
	const char *word = strstr(text, " for ");

	return span_before(span_of(word ? word + strlen(" for ") : text), ' ');
}

/* Returns the text without its host, which leaves what identifies the proxy. */
static const char *text_proxy(struct arena *a, const char *text)
{
	const struct span host = text_host(text);

	return arena_printf(a, "%.*s%s", (int)(host.at - text), text, host.at + host.n);
}

bool routes_cover(
	struct arena *a, const struct vec *texts, const struct vec *hosts, const char *other)
{
	const struct span host = text_host(other);

	if (hosts->n == 0 || vec_has_str(hosts, arena_dupn(a, host.at, host.n)))
		return vec_has_str(texts, other);
	vec_foreach (const char *, text, texts)
		if (str_eq(text_proxy(a, text), text_proxy(a, other)))
			return true;
	return false;
}

struct vec routes_wanted_hosts(const struct inputs *in)
{
	struct vec routes = { 0 }, hosts = { 0 };

	routes_wanted(in, &routes);
	vec_foreach (const struct route *, r, &routes)
		routes_list_hosts(in->arena, r, &hosts);
	return hosts;
}
