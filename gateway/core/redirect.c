/* Rewrites the URLs in a backend's redirects, links and cookies. They contain the backend's own
 * host and path, which clients cannot reach.
 *
 * A URL without a host, or with the caller's, may mean a path of the backend or one of the gateway.
 * If the gateway serves that path, the URL is kept, unless location_means_backend decides
 * otherwise. */
#include "gateway/core/core.h"
#include "gateway/core/decision.h"
#include "gateway/core/forward.h"
#include "gateway/core/http/backend_path.h"
#include "gateway/core/http/header_rules.h"
#include "gateway/core/http/origin.h"
#include "gateway/core/http/public_path.h"
#include "gateway/core/http/settled.h"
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
	bool has_public_host;	 /* its host is the caller's, which the backend has received */
	bool may_mean_neighbour; /* another member of the gateway */
	struct origin origin;
	struct origin public_host; /* the client's Host header */
	struct span path;	   /* with query and fragment; begins with a slash */
	unsigned int status;	   /* of the response; 0 for a URL in a Link header */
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

/* Returns whether the URL already leads to the gateway, because it has no host, or the one that the
 * client used. */
static bool location_is_public(const struct location *l)
{
	return !l->has_origin || (l->has_public_host && location_has_public_port(l));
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

/* Returns the path of a URL without its query, its fragment and a last slash. */
static struct span url_bare_path(struct span url)
{
	struct span path = span_before(span_before(url, '#'), '?');

	if (path.n > 1 && path.at[path.n - 1] == '/')
		path.n--;
	return path;
}

/* Returns whether two URLs without an origin differ at most in a last slash and in what follows. */
static bool urls_are_alike(struct arena *a, struct span x, struct span y)
{
	return paths_are_equal(a, url_bare_path(x), url_bare_path(y));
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

/* Exchanges the backend's prefix of p in a path for the caller's. Returns NULL if p has no
 * prefixes, or if the path begins with another one. */
static const char *prefix_swap(
	struct arena *a, const struct backend_path *p, struct span forward, struct span path)
{
	struct path_prefixes prefixes;

	if (!backend_path_prefixes(a, p, forward, &prefixes) ||
		!path_has_prefix(path, prefixes.backend))
		return NULL;
	const struct span rest = span_from(path, strlen(prefixes.backend));
	const char *swapped = arena_printf(a, "%s%.*s", prefixes.caller, (int)rest.n, rest.at);

	return *swapped ? swapped : "/";
}

/* Undoes the prefix that the call's own operation has replaced, or returns NULL. This comes first,
 * because several routes may lead to one path of the backend. */
static const char *own_prefix_undo(const struct core *core, struct arena *a,
	const struct verdict *v, const struct contract_target *t, struct span path)
{
	const struct contract_operation *get = path_find_get(v->path);

	if (!get || !operation_has_target(core->contract, get, t))
		return NULL;
	const char *undone = prefix_swap(a, get->backend_path, v->forward, path);

	return undone && public_path_reaches(a, core->public_paths, v->api, undone, get) ? undone
											 : NULL;
}

/* Returns whether callers can GET a path of the backend at that same path below the base path. */
static bool path_is_published_unchanged(const struct core *core, struct arena *a,
	const struct verdict *v, const struct contract_target *t, struct span path)
{
	const char *url = arena_printf(a, "%s%.*s", v->api->base_path, (int)path.n, path.at);
	const struct contract_operation *op = path_find_get(documented_path(core, a, span_of(url)));

	return op && !op->backend_path &&
	       (!op->route || operation_has_target(core->contract, op, t));
}

/* Undoes `backendPath` in a path below the target. Returns NULL if there is nothing to undo. If the
 * path is certainly the backend's, the result need not be one at which callers can GET it. */
static const char *caller_path_find(const struct core *core, struct arena *a,
	const struct verdict *v, const struct contract_target *t, struct span path, bool is_certain)
{
	const struct backend_path *own = v->operation->backend_path;
	const struct span called = span_before(v->forward, '?');
	const struct span sent = own ? backend_path_apply(a, own, called) : called;
	const char *swapped = is_certain ? prefix_swap(a, own, v->forward, path) : NULL;

	/* A link to this call's next page keeps its path, even if other operations fit too. So does
	 * a redirect that adds a slash, which the client may follow with the same method. */
	if (own && paths_are_equal(a, path, sent))
		return arena_dupn(a, called.at, called.n);
	if (own && own->keeps_last_slash && urls_are_alike(a, path, sent))
		return arena_printf(a, "%.*s%s", (int)url_bare_path(called).n, called.at,
			url_bare_path(path).n < path.n ? "/" : "");
	if (!core->public_paths || (swapped && urls_are_alike(a, path, sent)))
		return swapped;
	const char *found = own_prefix_undo(core, a, v, t, path);

	if (found || path_is_published_unchanged(core, a, v, t, path))
		return found;
	found = public_path_find(a, core->public_paths, v->api, t, path);
	return found ? found : swapped;
}

/* Returns the whole prefixes that the gateway has exchanged in this call: the base path and the
 * target's path, each followed by its part of a `backendPath` that ends with "*". */
static struct path_prefixes call_prefixes(
	struct arena *a, const struct verdict *v, const struct contract_target *t)
{
	struct path_prefixes own;

	if (!backend_path_prefixes(a, v->operation->backend_path, v->forward, &own))
		return (struct path_prefixes){ v->api->base_path, t->path };
	return (struct path_prefixes){ arena_printf(a, "%s%s", v->api->base_path, own.caller),
		arena_printf(a, "%s%s", t->path, own.backend) };
}

static uint32_t prefix_count_segments(const char *prefix)
{
	return contract_template_segment(prefix, strchr(prefix, '\0'));
}

/* Returns the number of segments in the prefix if the path begins with it, and otherwise 0. */
static uint32_t prefix_match(struct span path, const char *prefix)
{
	return path_has_prefix(path, prefix) ? prefix_count_segments(prefix) : 0;
}

/* Returns whether a public prefix that matches n segments of the path is the better explanation of
 * it. The longer prefix wins: if /api goes to /api/v1, then /api/v1/orders is the backend's. */
static bool public_prefix_wins(uint32_t n, struct span path, struct path_prefixes own)
{
	return n > 0 && n >= prefix_match(path, own.backend);
}

/* Returns whether a public URL already has a prefix that the mapping could add. `as_sent` is the
 * gateway's path that serves the URL, or NULL. */
static bool location_has_public_prefix(const struct core *core, const struct verdict *v,
	const struct location *l, const struct contract_target *t, struct path_prefixes own,
	const struct contract_path *as_sent)
{
	const struct contract_operation *get = path_find_get(as_sent);
	const uint32_t n_base = prefix_match(l->path, v->api->base_path);
	uint32_t n_route = 0;

	/* One application may have several routes, such as /notes and a guarded /notes/admin. */
	if (get && operation_has_target(core->contract, get, t))
		n_route = prefix_count_segments(as_sent->template) -
			  str_ends(as_sent->template, "/*");
	return public_prefix_wins(n_base + n_route, l->path, own) ||
	       public_prefix_wins(prefix_match(l->path, own.caller), l->path, own);
}

/* Returns whether the URL means a path of the backend, even if the gateway serves that path too. */
static bool location_means_backend(struct arena *a, const struct verdict *v,
	const struct location *l, const struct contract_target *t, struct path_prefixes own)
{
	if (v->operation->traffic->redirects == REDIRECTS_ALL)
		return true;
	if (!verdict_is_for_application(v))
		return false;
	if (l->status / 100 == 2)
		return true;
	/* The first segment is enough: a route from /api/products to /v1/products adds /v1. */
	if (*own.backend && path_has_prefix(l->path,
				    arena_dupn(a, own.backend, 1 + strcspn(own.backend + 1, "/"))))
		return true;
	return urls_are_alike(a, l->path, verdict_backend_target(a, v, t));
}

/* Returns whether the URL only adds a last slash to the forwarded path, or removes it. Such a
 * redirect means the backend's path, even if that begins like the public prefix. */
static bool location_toggles_slash(struct arena *a, const struct verdict *v,
	const struct location *l, const struct contract_target *t)
{
	const struct span sent = span_before(verdict_backend_target(a, v, t), '?');

	return urls_are_alike(a, l->path, sent) &&
	       !paths_are_equal(a, span_before(l->path, '#'), sent);
}

/* Returns whether the gateway's URL is the one that was called, including its query. */
static bool url_is_called(const struct verdict *v, const char *url)
{
	struct span rest = span_before(span_of(url), '#');

	return url_skip(&rest, v->api->base_path) && rest.n == v->forward.n &&
	       memcmp(rest.at, v->forward.at, rest.n) == 0;
}

/* Returns whether a client that follows the redirect would repeat its call. */
static bool redirect_repeats_call(const struct verdict *v, unsigned int status, const char *url)
{
	const bool keeps_method =
		status == 307 || status == 308 || v->operation->method & (METHOD_GET | METHOD_HEAD);

	return status / 100 == 3 && keeps_method && url_is_called(v, url);
}

/* Translates a location below the target into the gateway's path, with query and fragment. Returns
 * NULL if it must stay unchanged. */
static const char *location_translate(const struct core *core, struct arena *a,
	const struct verdict *v, const struct location *l, const struct contract_target *t,
	struct path_prefixes own)
{
	const bool is_public = location_is_public(l);
	const char *base = v->api->base_path;
	struct span rest = l->path;

	if (!url_skip(&rest, t->path))
		return NULL;
	const struct contract_path *as_sent = is_public ? documented_path(core, a, l->path) : NULL;
	const bool is_certain = location_means_backend(a, v, l, t, own) &&
				(!is_public || location_toggles_slash(a, v, l, t) ||
					!location_has_public_prefix(core, v, l, t, own, as_sent));

	if (l->may_mean_neighbour && !is_certain)
		return NULL;
	const struct span path = span_before(span_before(rest, '#'), '?');
	const char *moved = caller_path_find(core, a, v, t, path, is_certain);

	if (moved)
		rest = span_of(
			arena_printf(a, "%s%.*s", moved, (int)(rest.n - path.n), rest.at + path.n));
	/* The result must begin with a slash, even if the API has no base path. */
	if (!*base && !span_starts_nocase(rest, "/"))
		base = "/";
	const char *rewritten = arena_printf(a, "%s%.*s", base, (int)rest.n, rest.at);

	/* Keep a URL that already works for clients. A backend that seems to redirect a call to
	 * itself means the gateway's path, as when /api/login sends browsers to the page /login. */
	if (as_sent && (!moved || path_find_get(as_sent)) &&
		(!is_certain || redirect_repeats_call(v, l->status, rewritten)))
		return NULL;
	if (is_certain && v->operation->traffic->redirects == REDIRECTS_ALL)
		return rewritten;
	return documented_path(core, a, span_of(rewritten)) ? rewritten : NULL;
}

/* Returns the X-Forwarded-Prefix that the backend has received, without a last slash, or "". */
static const char *forwarded_prefix(struct arena *a, const struct verdict *v)
{
	struct span value;

	if (!header_is_supplied(v, span_of("X-Forwarded-Prefix"), &value) || value.n == 0)
		return "";
	return arena_dupn(a, value.at, value.n - (value.at[value.n - 1] == '/'));
}

/* Returns whether the backend has built the URL from X-Forwarded-Prefix. */
static bool location_has_forwarded_prefix(struct arena *a, const struct verdict *v,
	const struct location *l, struct path_prefixes own)
{
	return (verdict_is_for_application(v) ||
		       v->operation->traffic->redirects == REDIRECTS_ALL) &&
	       public_prefix_wins(prefix_match(l->path, forwarded_prefix(a, v)), l->path, own);
}

/* Browsers would read "//x" or "/\x" as the URL of another host. */
static bool path_names_host(struct span path)
{
	return path.n > 1 && strchr("/\\\t", path.at[1]);
}

/* Returns the gateway's URL for a location of the target, or NULL if it must stay unchanged. */
static const char *location_map(const struct core *core, struct arena *a, const struct verdict *v,
	const struct location *l, const struct contract_target *t)
{
	if (!location_names_target(l, t))
		return NULL;
	const struct path_prefixes own = call_prefixes(a, v, t);
	const char *rewritten =
		location_has_forwarded_prefix(a, v, l, own) && !location_toggles_slash(a, v, l, t)
			? arena_dupn(a, l->path.at, l->path.n)
			: location_translate(core, a, v, l, t, own);

	if (!rewritten || path_names_host(span_of(rewritten)))
		return NULL;
	if (location_is_public(l) && span_is(l->path, rewritten))
		return NULL;
	/* Keep scheme and host, since the backend may be asking the client to switch to TLS. */
	if (l->is_https && location_is_public(l))
		return arena_printf(a, "%s%s", origin_text(a, &l->origin).at, rewritten);
	/* The backend redirects the forwarded URL to itself with https. Rewriting that would cause
	 * a loop, because the gateway would again connect without TLS. */
	if (l->is_https && !t->tls && url_is_called(v, rewritten))
		return NULL;
	return rewritten;
}

struct span core_redirect(const struct core *core, struct arena *a, const struct verdict *v,
	const struct public_site *site, unsigned int status, struct span location)
{
	const char *rewritten = NULL;
	struct location l;

	if (v->operation->traffic->redirects == REDIRECTS_NONE ||
		!location_parse(a, location, site->host, &l))
		return location;
	l.status = status;
	/* A backend that gets its own name as Host may have the public one in its configuration. */
	l.may_mean_neighbour = l.has_public_host && v->host.n == 0 && location_is_public(&l) &&
			       site->is_path_of_neighbour(site->arg, span_before(l.path, '#'));
	for (size_t i = 0; !rewritten && i < v->endpoint->n_urls; i++)
		rewritten = location_map(
			core, a, v, &l, &core->contract->targets[v->endpoint->targets[i]]);
	return rewritten ? span_of(rewritten) : location;
}

struct span core_redirect_keep_https(
	struct arena *a, const struct verdict *v, struct span host, struct span location)
{
	struct location l;

	if (v->operation->traffic->redirects == REDIRECTS_NONE ||
		!span_starts_nocase(location, "http://") || !location_parse(a, location, host, &l))
		return location;
	return location_is_public(&l) && !path_names_host(l.path) ? l.path : location;
}

bool core_redirect_hides_health(
	struct arena *a, const struct verdict *v, struct span host, struct span location)
{
	struct location l;

	return !*v->api->base_path && span_is(span_before(v->forward, '?'), "/health") &&
	       location_parse(a, location, host, &l) && location_is_public(&l) &&
	       span_is(span_before(l.path, '?'), "/health/");
}

struct span core_redirect_links(const struct core *core, struct arena *a, const struct verdict *v,
	const struct public_site *site, struct span links)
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
			const struct span rewritten = core_redirect(core, a, v, site, 0, url);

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
	const struct path_prefixes own = call_prefixes(a, v, t);

	/* A semicolon from the caller's path would begin another attribute. */
	if (path_has_prefix(path, own.backend) && !strchr(own.caller, ';'))
		return own;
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
