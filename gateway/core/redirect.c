/* Rewrites the URLs in a backend's redirects, links and cookies. They contain the backend's own
 * host and path, which clients cannot reach. */
#include "gateway/core/core.h"
#include "gateway/core/decision.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/origin.h"
#include "gateway/core/http/public_path.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_LINKS_BYTES = 64 * 1024,
};

/* Removes the prefix from *url and returns true, if "/", "?", "#" or nothing follows the prefix. */
static bool url_skip(struct span *url, const char *prefix)
{
	const struct span rest = span_from(*url, strlen(prefix));

	if (!span_starts_nocase(*url, prefix) || (rest.n > 0 && !strchr("/?#", rest.at[0])))
		return false;
	*url = rest;
	return true;
}

/* Returns whether the path begins with these segments. Like a browser, it distinguishes case. */
static bool path_has_prefix(struct span path, const char *prefix)
{
	struct span rest = path;

	return url_skip(&rest, prefix) && memcmp(path.at, prefix, strlen(prefix)) == 0;
}

/* Returns the document's path for a URL of the gateway, or NULL. */
static const struct contract_path *documented_path(
	const struct core *core, struct arena *a, struct span url)
{
	struct route route = { 0 };
	struct target target;
	const char *why;

	if (!target_read(a, span_before(url, '#'), &target, &why))
		return NULL;
	route_find(core->routes, &target, &route);
	route_fall_through(core->routes, &target, METHOD_GET, &route);
	return route.path;
}

/* A URL in a backend's response. */
struct location {
	bool has_origin;
	bool is_https;
	bool has_public_host; /* its host is the one that `preserveHost` sent to the backend */
	struct origin origin;
	struct origin public_host; /* the client's Host header; zero without `preserveHost` */
	struct span path;	   /* with query and fragment; begins with a slash */
};

/* Returns false for a relative path, and for a scheme other than http and https. */
static bool location_parse(
	struct arena *a, struct span url, struct span public_host, struct location *ret)
{
	*ret = (struct location){ .path = url };
	ret->has_origin = origin_parse(url, &ret->origin, &ret->path);
	if (!ret->has_origin)
		return span_starts_nocase(url, "/") && !span_starts_nocase(url, "//");
	if (!span_starts_nocase(ret->path, "/"))
		ret->path = span_of(arena_printf(a, "/%.*s", (int)ret->path.n, ret->path.at));
	ret->has_public_host = origin_parse_authority(public_host, &ret->public_host) &&
			       origin_has_host(&ret->origin, ret->public_host.host);
	ret->is_https = span_is_nocase(ret->origin.scheme, "https");
	return ret->is_https || ret->origin.scheme.n == 0 ||
	       span_is_nocase(ret->origin.scheme, "http");
}

/* Returns whether the URL has the default port, or the one that the client used. */
static bool location_has_public_port(const struct location *l)
{
	return origin_has_port(&l->origin, 0) || origin_has_port(&l->origin, l->public_host.port);
}

/* Returns whether the location points to this backend. Host and port may each be the backend's or
 * the public one, because backends such as nginx combine the request's host with their own port. */
static bool location_names_target(const struct location *l, const struct contract_target *t)
{
	if (!l->has_origin)
		return true;
	return (l->has_public_host || origin_has_host(&l->origin, span_of(t->host))) &&
	       (location_has_public_port(l) || origin_has_port(&l->origin, t->port));
}

/* Compares two paths without regard to their percent-encoding. */
static bool paths_are_equal(struct arena *a, struct span x, struct span y)
{
	struct target first, second;
	const char *why;

	return target_read(a, x, &first, &why) && target_read(a, y, &second, &why) &&
	       first.path.n == second.path.n &&
	       memcmp(first.path.at, second.path.at, first.path.n) == 0;
}

static bool operation_has_target(const struct contract *c, const struct contract_operation *op,
	const struct contract_target *t)
{
	const size_t endpoints[] = { op->endpoint, op->sandbox };

	for (size_t i = 0; i < ARRAY_LEN(endpoints); i++)
		for (size_t k = 0;
			endpoints[i] != SIZE_MAX && k < c->endpoints[endpoints[i]].n_urls; k++)
			if (&c->targets[c->endpoints[endpoints[i]].targets[k]] == t)
				return true;
	return false;
}

/* Undoes the prefix that the call's own operation has replaced, or returns NULL. This comes first,
 * because several routes may lead to one path of the backend. */
static const char *own_prefix_undo(const struct core *core, struct arena *a,
	const struct verdict *v, const struct contract_target *t, struct span path)
{
	const struct contract_operation *get = path_find_get(v->path);
	struct path_prefixes prefixes;

	if (!get || !operation_has_target(core->contract, get, t) ||
		!backend_path_prefixes(a, get->backend_path, v->forward, &prefixes) ||
		!path_has_prefix(path, prefixes.backend))
		return NULL;
	const struct span rest = span_from(path, strlen(prefixes.backend));
	const char *undone = arena_printf(a, "%s%.*s", prefixes.caller, (int)rest.n, rest.at);

	undone = *undone ? undone : "/";
	return public_path_reaches(a, core->public_paths, v->api, undone, get) ? undone : NULL;
}

/* Undoes `backendPath` in a path below the target. Returns NULL if there is nothing to undo. */
static const char *caller_path_find(const struct core *core, struct arena *a,
	const struct verdict *v, const struct contract_target *t, struct span path)
{
	const struct backend_path *own = v->operation ? v->operation->backend_path : NULL;
	const struct span called = span_before(v->forward, '?');

	/* A link to this call's next page keeps its path, even if other operations fit too. */
	if (own && paths_are_equal(a, path, backend_path_apply(a, own, called)))
		return arena_dupn(a, called.at, called.n);
	if (!core->public_paths)
		return NULL;
	const char *undone = own_prefix_undo(core, a, v, t, path);

	if (undone)
		return undone;
	const char *unchanged = arena_printf(a, "%s%.*s", v->api->base_path, (int)path.n, path.at);
	const struct contract_operation *op =
		path_find_get(documented_path(core, a, span_of(unchanged)));

	if (op && !op->backend_path && (!op->route || operation_has_target(core->contract, op, t)))
		return NULL; /* the API also publishes the backend's own path */
	return public_path_find(a, core->public_paths, v->api, t, path);
}

/* Returns the gateway's URL for a location below the target, or NULL if it must stay unchanged. */
static const char *location_map(const struct core *core, struct arena *a, const struct verdict *v,
	const struct location *l, const struct contract_target *t)
{
	/* The URL already leads to the gateway if it has no host, or the one that the client used.
	 */
	const bool is_public =
		!l->has_origin || (l->has_public_host && location_has_public_port(l));
	const char *base = v->api->base_path;
	struct span rest = l->path;
	const char *rewritten;

	if (!location_names_target(l, t) || !url_skip(&rest, t->path))
		return NULL;
	const struct span path = span_before(span_before(rest, '#'), '?');
	const char *moved = caller_path_find(core, a, v, t, path);
	const struct contract_path *as_sent = is_public ? documented_path(core, a, l->path) : NULL;

	if (moved)
		rest = span_of(
			arena_printf(a, "%s%.*s", moved, (int)(rest.n - path.n), rest.at + path.n));
	/* The result must begin with a slash, even if the API has no base path. */
	if (!*base && !span_starts_nocase(rest, "/"))
		base = "/";
	rewritten = arena_printf(a, "%s%.*s", base, (int)rest.n, rest.at);
	/* Browsers would read "//x" or "/\x" as the URL of another host. */
	if (rewritten[1] && strchr("/\\\t", rewritten[1]))
		return NULL;
	/* Rewrite only to a path of the API, and keep a URL that already works for clients. */
	if (!documented_path(core, a, span_of(rewritten)) ||
		(as_sent && (!moved || path_find_get(as_sent))))
		return NULL;
	/* Keep scheme and host, since the backend may be asking the client to switch to TLS. */
	if (l->is_https && is_public)
		return arena_printf(a, "%s%s", origin_text(a, &l->origin).at, rewritten);
	/* The backend redirects the forwarded URL to itself with https. Rewriting that would cause
	 * a loop, because the gateway would again connect without TLS. */
	if (l->is_https && !t->tls && rest.n == v->forward.n &&
		memcmp(rest.at, v->forward.at, rest.n) == 0)
		return NULL;
	return rewritten;
}

struct span core_redirect(
	const struct core *core, struct arena *a, const struct verdict *v, struct span location)
{
	const char *rewritten = NULL;
	struct location l;

	if (!location_parse(a, location, v->host, &l))
		return location;
	for (size_t i = 0; !rewritten && i < v->endpoint->n_urls; i++)
		rewritten = location_map(
			core, a, v, &l, &core->contract->targets[v->endpoint->targets[i]]);
	return rewritten ? span_of(rewritten) : location;
}

struct span core_redirect_links(
	const struct core *core, struct arena *a, const struct verdict *v, struct span links)
{
	bool is_quoted = false;
	struct str s;

	str_init(&s, a, MAX_LINKS_BYTES);
	/* Copy the Link header, and rewrite each <URL> that is outside a quoted string. */
	for (size_t i = 0; i < links.n; i++) {
		str_addc(&s, links.at[i]);
		if (is_quoted && links.at[i] == '\\' && i + 1 < links.n) {
			str_addc(&s, links.at[++i]);
		} else if (links.at[i] == '"') {
			is_quoted = !is_quoted;
		} else if (!is_quoted && links.at[i] == '<') {
			const struct span url = span_before(span_from(links, i + 1), '>');
			const struct span rewritten = core_redirect(core, a, v, url);

			str_addn(&s, rewritten.at, rewritten.n);
			i += url.n;
		}
	}
	return s.overflow ? links : (struct span){ s.ptr, s.len };
}

/* Returns whether the backend has already put the base path into a cookie's Path. That is assumed
 * only if the API sends X-Forwarded-Prefix, because a backend's own paths may begin the same way.
 */
static bool cookie_path_is_public(
	const struct verdict *v, struct span path, struct path_prefixes prefixes)
{
	/* With the base path /shop and the backend /shop/v1, Path=/shop/v1 is the backend's own. */
	return header_rules_set(verdict_traffic(v)->request_headers, "X-Forwarded-Prefix") &&
	       path_has_prefix(path, prefixes.caller) &&
	       path_has_prefix(span_of(prefixes.caller), prefixes.backend);
}

/* Translates a cookie's Path attribute from the backend's path to the API's base path. A cookie
 * that covers the backend's whole path covers the whole API. Returns NULL if the cookie is for an
 * unrelated path. */
static const char *cookie_path_map(
	struct arena *a, struct span path, const char *backend_path, const char *base)
{
	struct span backend_rest = span_of(backend_path);
	size_t n_without_slash;

	if (!span_starts_nocase(path, "/"))
		return NULL;
	n_without_slash = path.at[path.n - 1] == '/' ? path.n - 1 : path.n;
	/* The cookie covers the whole backend, as Path=/app/ does for the backend /app/v1. */
	if (url_skip(&backend_rest, arena_dupn(a, path.at, n_without_slash)))
		return *base ? base : "/";
	/* The cookie may cover a part of the backend, as Path=/app/v1/cart does. */
	return url_skip(&path, backend_path) ? arena_printf(a, "%s%.*s", base, (int)path.n, path.at)
					     : NULL;
}

/* Returns the whole prefixes between which a cookie's Path is translated. They include those that
 * the operation has replaced, unless the cookie is for more than that operation's paths. */
static struct path_prefixes cookie_prefixes(
	struct arena *a, const struct verdict *v, const struct contract_target *t, struct span path)
{
	struct path_prefixes own;

	if (v->operation &&
		backend_path_prefixes(a, v->operation->backend_path, v->forward, &own)) {
		own.caller = arena_printf(a, "%s%s", v->api->base_path, own.caller);
		own.backend = arena_printf(a, "%s%s", t->path, own.backend);
		/* A semicolon from the caller's path would begin another attribute. */
		if (path_has_prefix(path, own.backend) && !strchr(own.caller, ';'))
			return own;
	}
	return (struct path_prefixes){ v->api->base_path, t->path };
}

struct span core_redirect_cookie(struct arena *a, const struct verdict *v,
	const struct contract_target *t, struct span cookie)
{
	struct span rest = span_from(cookie, span_before(cookie, ';').n);
	struct span path = span_of("");
	const char *rewritten;

	for (struct span attribute; span_next(&rest, ';', &attribute);) {
		const struct span name = span_before(attribute, '=');

		if (span_is_nocase(span_trim(name), "path")) /* the last one counts */
			path = span_trim(span_from(attribute, name.n + 1));
	}
	const struct path_prefixes prefixes = cookie_prefixes(a, v, t, path);

	rewritten = cookie_path_map(a, path, prefixes.backend, prefixes.caller);
	/* Browsers require Path=/ for cookies with the prefix __Host-. */
	if (!rewritten || span_starts_nocase(cookie, "__Host-") ||
		cookie_path_is_public(v, path, prefixes))
		return cookie;
	rest = span_from(cookie, (size_t)(path.at - cookie.at) + path.n);
	return span_of(arena_printf(a, "%.*s%s%.*s", (int)(path.at - cookie.at), cookie.at,
		rewritten, (int)rest.n, rest.at));
}
