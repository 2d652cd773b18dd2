/* Rewrites the URLs in a backend's redirects, links and cookies. They contain the backend's own
 * host and path, which clients cannot reach. */
#include "gateway/core/core.h"
#include "gateway/core/decision.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

enum {
	MAX_LINKS_BYTES = 64 * 1024,
};

/* Cuts off a prefix that ends at a boundary of the URL. */
static bool url_skip(struct span *url, const char *prefix)
{
	const struct span rest = span_from(*url, strlen(prefix));

	if (!span_starts_nocase(*url, prefix) || (rest.n > 0 && !strchr("/?#", rest.at[0])))
		return false;
	*url = rest;
	return true;
}

/* Cuts off the target's origin. Either scheme is accepted, because backends take it from
 * X-Forwarded-Proto. */
static bool url_skip_origin(struct arena *a, struct span *url, const struct contract_target *t)
{
	(void)(url_skip(url, "http:") || url_skip(url, "https:"));
	return url_skip(url, arena_printf(a, "//%s", t->authority)) ||
	       url_skip(url, arena_printf(a, "//%s:%u", t->host, t->port));
}

static bool path_is_documented(const struct core *core, struct arena *a, struct span url)
{
	struct route route = { 0 };
	struct target target;
	const char *why;

	if (target_read(a, span_before(url, '#'), &target, &why))
		route_find(core->routes, &target, &route);
	return route.path != NULL;
}

static struct span location_map(
	const struct core *core, struct arena *a, const struct verdict *v, struct span location)
{
	const bool is_path =
		span_starts_nocase(location, "/") && !span_starts_nocase(location, "//");
	const char *base = v->api->base_path;

	for (size_t i = 0; i < v->endpoint->n_urls; i++) {
		const struct contract_target *t = &core->contract->targets[v->endpoint->targets[i]];
		struct span rest = location, ours;

		if ((!is_path && !url_skip_origin(a, &rest, t)) || !url_skip(&rest, t->path))
			continue;
		ours = span_of(arena_printf(a, "%s%.*s",
			*base || span_starts_nocase(rest, "/") ? base : "/", (int)rest.n, rest.at));
		/* Browsers would read "//x" and its relatives as another host. */
		if (ours.n > 1 && strchr("/\\\t", ours.at[1]))
			break;
		/* A backend that insists on TLS would send the client in a circle. */
		if (!t->tls && span_starts_nocase(location, "https:") && rest.n == v->forward.n &&
			memcmp(rest.at, v->forward.at, rest.n) == 0)
			break;
		/* A bare path may already be meant for the outside. */
		if (path_is_documented(core, a, ours) &&
			!(is_path && path_is_documented(core, a, location)))
			return ours;
	}
	return location;
}

/* With `preserveHost`, the backend's URL names the caller's host. An https origin is then kept,
 * because the backend may be redirecting to TLS. */
struct span core_redirect(
	const struct core *core, struct arena *a, const struct verdict *v, struct span location)
{
	struct span path = location, ours;
	const bool is_tls = url_skip(&path, "https:");

	if (!is_tls)
		(void)url_skip(&path, "http:");
	if (v->host.n == 0 ||
		!url_skip(&path, arena_printf(a, "//%.*s", (int)v->host.n, v->host.at)))
		return location_map(core, a, v, location);
	ours = location_map(core, a, v, path);
	if (ours.at == path.at)
		return location;
	return span_of(arena_printf(
		a, "%.*s%s", is_tls ? (int)(location.n - path.n) : 0, location.at, ours.at));
}

struct span core_redirect_links(
	const struct core *core, struct arena *a, const struct verdict *v, struct span links)
{
	bool is_quoted = false;
	struct str s;

	str_init(&s, a, MAX_LINKS_BYTES);
	for (size_t i = 0; i < links.n; i++) {
		str_addc(&s, links.at[i]);
		if (is_quoted && links.at[i] == '\\' && i + 1 < links.n) {
			str_addc(&s, links.at[++i]);
		} else if (links.at[i] == '"') {
			is_quoted = !is_quoted;
		} else if (!is_quoted && links.at[i] == '<') {
			const struct span url = span_before(span_from(links, i + 1), '>');
			const struct span ours = core_redirect(core, a, v, url);

			str_addn(&s, ours.at, ours.n);
			i += url.n;
		}
	}
	return s.overflow ? links : (struct span){ s.ptr, s.len };
}

/* Maps a cookie's path to the gateway's. A cookie that covers the backend's whole path covers the
 * whole API. Returns NULL if the cookie is for an unrelated path. */
static const char *cookie_path_map(
	struct arena *a, struct span path, const char *inner, const char *base)
{
	struct span below = span_of(inner);

	if (!span_starts_nocase(path, "/"))
		return NULL;
	if (url_skip(&below, arena_dupn(a, path.at, path.n - (path.at[path.n - 1] == '/'))))
		return *base ? base : "/";
	return url_skip(&path, inner) ? arena_printf(a, "%s%.*s", base, (int)path.n, path.at)
				      : NULL;
}

struct span core_redirect_cookie(struct arena *a, const struct contract_api *api,
	const struct contract_target *t, struct span cookie)
{
	struct span rest = span_from(cookie, span_before(cookie, ';').n), path = span_of("");
	const char *ours;

	for (struct span attribute; span_next(&rest, ';', &attribute);) {
		const struct span name = span_before(attribute, '=');

		if (span_is_nocase(span_trim(name), "path")) /* the last one counts */
			path = span_trim(span_from(attribute, name.n + 1));
	}
	ours = cookie_path_map(a, path, t->path, api->base_path);
	if (!ours || span_starts_nocase(cookie, "__Host-")) /* browsers take that only for "/" */
		return cookie;
	rest = span_from(cookie, (size_t)(path.at - cookie.at) + path.n);
	return span_of(arena_printf(a, "%.*s%s%.*s", (int)(path.at - cookie.at), cookie.at, ours,
		(int)rest.n, rest.at));
}
