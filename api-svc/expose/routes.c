#include "api-svc/expose/routes.h"

#include <string.h>

#include "api-svc/expose/httproute.h"
#include "api-svc/inputs/inputs.h"
#include "gateway/core/contract/contract.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

bool routes_want_ingress(const struct inputs *in)
{
	return in->conf.mode == OPERATOR_INGRESS || in->api.ingress_hostname;
}

bool routes_are_wanted(const struct inputs *in)
{
	return routes_want_ingress(in) || in->conf.mode == OPERATOR_ROUTE ||
	       in->conf.mode == OPERATOR_ISTIO || httproute_is_wanted(in);
}

bool routes_are_handed_over(const struct inputs *in)
{
	struct child recorded;

	return httproute_is_wanted(in) ||
	       world_child(in->world, KIND_HTTP_ROUTE, in->name, &recorded);
}

const char *routes_port(const struct json *object)
{
	const enum kind kind = ref_of(object).kind;
	const struct json *spec = json_get(object, "spec");
	const struct json *path =
		json_first(json_path(json_first(json_get(spec, "rules")), "http", "paths", NULL));

	if (kind == KIND_INGRESS)
		return json_str(json_path(path, "backend", "service", "port", "name", NULL));
	if (kind == KIND_ROUTE)
		return json_str(json_path(spec, "port", "targetPort", NULL));
	if (kind == KIND_VIRTUAL_SERVICE)
		return json_get(spec, "tls") ? "https" : "http";
	return kind == KIND_HTTP_ROUTE ? meta_annotation(object, ANNOTATION_PORT) : NULL;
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
	return (routes_want_ingress(in) && str_eq(c->ingress.port, "http")) ||
	       (c->mode == OPERATOR_ROUTE && str_eq(c->route.port, "http")) ||
	       (c->mode == OPERATOR_ISTIO && !c->istio.tls) ||
	       (httproute_is_wanted(in) && str_eq(httproute_port(in), "http")) ||
	       routes_live_call(in, KIND_NONE, "http");
}

bool routes_ingress_calls_https(const struct inputs *in)
{
	return routes_want_ingress(in) &&
	       !(routes_allow_http(in) && str_eq(in->conf.ingress.port, "http"));
}

int64_t routes_trusted_proxies(const struct inputs *in)
{
	return in->conf.trusted_proxies >= 0 ? in->conf.trusted_proxies
					     : in->conf.mode != OPERATOR_DEFAULT;
}

const char *routes_resource_path(const char *path)
{
	return str_starts(path, MCP_METADATA_PATH "/") && str_ends(path, MCP_PATH)
		       ? path + strlen(MCP_METADATA_PATH)
		       : path;
}

static const char *const all_paths[] = { "" };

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
		if (in->scan.documents[i].has_mcp)
			paths[(*ret_n)++] =
				arena_printf(in->arena, MCP_METADATA_PATH "%s" MCP_PATH, path);
	}
	return paths;
}

static void add(const struct inputs *in, struct vec *ret, struct route route)
{
	struct route *r = arena_alloc(in->arena, sizeof(*r));

	*r = route;
	vec_add(in->arena, ret, r);
}

/* ---- Ingress ---- */

static struct route ingress_for(const struct inputs *in, const char *const *paths, size_t n)
{
	struct arena *a = in->arena;
	const struct conf_ingress *c = &in->conf.ingress;
	const char *host = in->api.ingress_hostname ? in->api.ingress_hostname : c->host;
	const char *name = arena_printf(a, "%s-%s", c->resource, in->name);
	const char *port = routes_ingress_calls_https(in) ? "https" : "http";
	struct json *list = json_array(a);
	struct json *body;

	for (size_t i = 0; i < n; i++)
		json_add(list,
			json_format(a,
				"{'path':%s,'pathType':'Prefix','backend':{'service':{'name':%s,'port':{'name':%s}}}}",
				paths[i], in->name, port));
	body = json_format(a,
		"{'apiVersion':'networking.k8s.io/v1','kind':'Ingress',"
		"'metadata':{'name':%s,'labels':{'app':%s},'annotations':%j},"
		"'spec':{'rules':[{'host':%s,'http':{'paths':%j}}]}}",
		name, arena_printf(a, "%.63s", in->name), c->annotations, host, list);
	/* The administrator's annotations are for the port that httpsOnly has closed. */
	if (!str_eq(port, c->port))
		json_set_str(a, json_sub(a, json_sub(a, body, "metadata"), "annotations"),
			"nginx.ingress.kubernetes.io/backend-protocol", "HTTPS");
	if (c->tls_secret || in->conf.https_only)
		json_set(a, json_sub(a, body, "spec"), "tls",
			json_prune(json_format(
				a, "[{'hosts':[%s],'secretName':%s}]", host, c->tls_secret)));
	return (struct route){ KIND_INGRESS, name, host, paths, n, body };
}

/* ---- Route ---- */

/* `<resource>-<api><base path with / as ->`; what a name cannot hold becomes "-", and then digits
 * of the path's hash tell such names apart. */
static const char *route_name(struct arena *a, const char *stem, const char *path)
{
	char *name = arena_printf(a, "%s%s", stem, str_eq(path, "/") ? "" : path);
	bool changed = false;

	for (char *c = name; *c; c++) {
		bool fits = (*c >= 'a' && *c <= 'z') || (*c >= '0' && *c <= '9') || *c == '-' ||
			    *c == '.';

		changed = changed || (!fits && *c != '/');
		if (!fits)
			*c = '-';
	}
	if (!changed && name_is_subdomain(name))
		return name;
	return arena_printf(a, "%.200s-%.8s", stem, sha256_hex(a, path, strlen(path)));
}

/* Passing TLS through, a router sees the server's name alone. */
static void add_route(const struct inputs *in, const char *const *path, struct vec *ret)
{
	struct arena *a = in->arena;
	const struct conf_route *c = &in->conf.route;
	bool blind = str_eq(c->termination, "passthrough");
	const char *stem = arena_printf(a, "%s-%s", c->resource, in->name);
	const char *name = blind ? stem : route_name(a, stem, *path);
	struct json *body = json_format(a,
		"{'apiVersion':'route.openshift.io/v1','kind':'Route',"
		"'metadata':{'name':%s,'labels':{'app':%s},'annotations':%j},"
		"'spec':{'host':%s,'path':%s,'to':{'kind':'Service','name':%s,'weight':100},"
		"'port':{'targetPort':%s},'wildcardPolicy':'None'}}",
		name, arena_printf(a, "%.63s", in->name), c->annotations, c->host,
		blind ? NULL : *path, in->name, c->port);

	if (c->termination)
		json_set_str(a, json_sub(a, json_sub(a, body, "spec"), "tls"), "termination",
			c->termination);
	add(in, ret,
		(struct route){ KIND_ROUTE, name, c->host, blind ? all_paths : path, 1, body });
}

static void add_routes(const struct inputs *in, const char *const *paths, size_t n, struct vec *ret)
{
	if (str_eq(in->conf.route.termination, "passthrough"))
		n = 1;
	for (size_t i = 0; i < n; i++)
		add_route(in, &paths[i], ret);
}

/* ---- VirtualService ---- */

/* A short name is one of the VirtualService's namespace. */
static struct json *destination(const struct inputs *in, int64_t port)
{
	return json_format(
		in->arena, "[{'destination':{'host':%s,'port':{'number':%l}}}]", in->name, port);
}

/* Istio's prefix is one of characters: "/store" would also take "/storefront". */
static struct json *http_route(const struct inputs *in, const char *const *paths, size_t n)
{
	struct arena *a = in->arena;
	struct json *matches = json_array(a);
	struct json *route;

	for (size_t i = 0; i < n; i++) {
		if (str_eq(paths[i], "/")) {
			json_add(matches, json_format(a, "{'uri':{'prefix':'/'}}"));
			continue;
		}
		json_add(matches, json_format(a, "{'uri':{'exact':%s}}", paths[i]));
		json_add(matches,
			json_format(a, "{'uri':{'prefix':%s}}", arena_printf(a, "%s/", paths[i])));
	}
	route = json_format(
		a, "{'match':%j,'route':%j}", matches, destination(in, in->conf.http_port));
	json_set(a, route, "corsPolicy", json_dup(a, in->conf.istio.cors));
	return route;
}

static struct route virtual_service_for(const struct inputs *in, const char *const *paths, size_t n)
{
	struct arena *a = in->arena;
	const struct conf_istio *c = &in->conf.istio;
	const char *host = in->api.ingress_hostname ? in->api.ingress_hostname : c->host;
	struct json *body = json_format(a,
		"{'apiVersion':'networking.istio.io/v1','kind':'VirtualService',"
		"'metadata':{'name':%s,'labels':{'app':%s}},'spec':{'hosts':[%s],'gateways':[%s]}}",
		in->name, arena_printf(a, "%.63s", in->name), host, c->gateway);
	struct json *spec = json_sub(a, body, "spec");

	if (c->tls)
		json_set(a, spec, "tls",
			json_format(a, "[{'match':[{'port':%l,'sniHosts':[%s]}],'route':%j}]",
				c->tls_port, host, destination(in, in->conf.https_port)));
	else
		json_set(a, spec, "http", json_format(a, "[%j]", http_route(in, paths, n)));
	return (struct route){ KIND_VIRTUAL_SERVICE, in->name, host, c->tls ? all_paths : paths,
		c->tls ? 1 : n, body };
}

void routes_wanted(const struct inputs *in, struct vec *ret)
{
	size_t n = 0;
	const char *const *paths = in->scanned ? paths_of_documents(in, &n) : NULL;

	if (!paths || in->scan.n_documents < in->n_documents)
		return;
	if (routes_want_ingress(in))
		add(in, ret, ingress_for(in, paths, n));
	if (in->conf.mode == OPERATOR_ROUTE)
		add_routes(in, paths, n, ret);
	if (in->conf.mode == OPERATOR_ISTIO)
		add(in, ret, virtual_service_for(in, paths, n));
	if (httproute_is_wanted(in))
		add(in, ret, httproute_make(in, paths, n));
}

struct route routes_extend(const struct inputs *in, const struct route *r, const char *path)
{
	const char **paths = arena_alloc(in->arena, (r->n_paths + 1) * sizeof(*paths));

	for (size_t i = 0; i < r->n_paths; i++) {
		if (str_eq(r->paths[i], path))
			return *r;
		paths[i] = r->paths[i];
	}
	paths[r->n_paths] = path;
	if (r->kind == KIND_ROUTE || !*path)
		return *r;
	if (r->kind == KIND_HTTP_ROUTE)
		return httproute_make(in, paths, r->n_paths + 1);
	return r->kind == KIND_INGRESS ? ingress_for(in, paths, r->n_paths + 1)
				       : virtual_service_for(in, paths, r->n_paths + 1);
}

/* ---- objects that exist ---- */

struct route routes_read(struct arena *a, const struct json *object)
{
	const struct json *spec = json_get(object, "spec");
	const struct json *rule = json_first(json_get(spec, "rules"));
	const struct ref ref = ref_of(object);
	const char *host = json_get_str(rule ? rule : spec, "host");
	struct json *found = json_array(a);
	const char **paths;
	size_t n = 0;

	if (ref.kind == KIND_HTTP_ROUTE)
		return httproute_read(a, object);
	json_foreach (path, json_path(rule, "http", "paths", NULL))
		json_add(found, json_dup(a, path));
	json_foreach (match, json_get(json_first(json_get(spec, "http")), "match"))
		json_foreach (uri, json_get(match, "uri"))
			json_add(found, json_format(a, "{'path':%j}", uri));
	if (json_len(found) == 0)
		json_add(found, json_format(a, "{'path':%j}", json_get(spec, "path")));
	paths = arena_alloc(a, json_len(found) * sizeof(*paths));
	json_foreach (path, found)
		paths[n++] = json_get_str(path, "path") ? json_get_str(path, "path") : "";
	if (!host)
		host = json_str(json_first(json_get(spec, "hosts")));
	return (struct route){ ref.kind, ref.name, host ? host : "", paths, n, object };
}

const char *routes_common_host(const struct inputs *in, enum kind kind)
{
	if (kind == KIND_INGRESS)
		return in->conf.ingress.host;
	/* Without a host, a route would also get calls for the hosts of other namespaces. */
	if (kind == KIND_HTTP_ROUTE && !in->conf.http_route.host)
		return in->conf.allowed_hosts ? "" : HTTPROUTE_ANY_HOST;
	if (kind == KIND_HTTP_ROUTE)
		return in->conf.http_route.host;
	return kind == KIND_ROUTE ? in->conf.route.host : in->conf.istio.host;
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
