#include "gateway/core/http/hosts.h"

#include <ctype.h>

#include "gateway/core/http/members.h"
#include "gateway/core/http/origin.h"
#include "lib/api/host.h"
#include "lib/base/arena.h"
#include "lib/base/map.h"
#include "lib/base/str.h"

/* What a gateway serves at one host, besides the members without hosts. */
struct site {
	struct member_table *members;
	const char *redirect_to;
	/* The site of a Service has one of these, which replaces the caller's Host. */
	const char *exact_host;
	const char *service_host;
};

struct host_table {
	struct arena *arena;
	const char *ns;
	struct member_table *everywhere; /* the members without hosts */
	/* Each of these maps has struct site *. */
	struct map listed;   /* by host_key */
	struct map services; /* by the member's name */
	struct map dropped;  /* by host_key; their sites are empty */
};

static struct site *site_add(struct arena *a, struct map *sites, struct span key)
{
	struct site *site = arena_alloc(a, sizeof(*site));

	site->members = member_table_new(a);
	map_set(a, sites, key, site);
	return site;
}

struct host_table *host_table_new(struct arena *a, const struct vec *hosts, const char *ns)
{
	struct host_table *t = arena_alloc(a, sizeof(*t));

	*t = (struct host_table){ .arena = a, .ns = ns, .everywhere = member_table_new(a) };
	vec_foreach (const struct host *, h, hosts)
		site_add(a, &t->listed, host_key(h->name))->redirect_to = h->redirect_to;
	return t;
}

static struct site *service_add(struct host_table *t, const char *name, const struct vec *hosts)
{
	struct site *site = site_add(t->arena, &t->services, span_of(name));

	site->exact_host = arena_dup(t->arena, hosts_first_exact(hosts));
	if (!site->exact_host)
		site->service_host = arena_printf(t->arena, "%s.%s.svc", name, t->ns);
	return site;
}

/* Returns the tables (struct member_table *) of a member's hosts, and notes the dropped ones. */
static struct vec tables_ensure(
	struct arena *tmp, struct host_table *t, const char *name, const struct vec *hosts)
{
	struct vec tables = { 0 };

	if (hosts->n == 0)
		vec_add(tmp, &tables, t->everywhere);
	else
		vec_add(tmp, &tables, service_add(t, name, hosts)->members);
	vec_foreach (const char *, host, hosts) {
		const struct site *site = map_get(&t->listed, host_key(host));

		if (site)
			vec_add(tmp, &tables, site->members);
		else
			(void)site_add(t->arena, &t->dropped, host_key(host));
	}
	return tables;
}

void host_table_add(struct host_table *t, const char *name, const struct contract *c,
	const char *base_paths, void *member)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct member_paths unserved = member_paths_read(tmp, c ? NULL : base_paths);
	const struct vec hosts = c ? member_hosts_of(tmp, c) : unserved.hosts;
	const struct vec tables = tables_ensure(tmp, t, name, &hosts);

	vec_foreach (struct member_table *, table, &tables) {
		if (c)
			member_table_add(t->arena, table, c, member);
		vec_foreach (const char *, path, &unserved.base)
			member_table_add_path(t->arena, table, span_of(path), member);
	}
}

/* ---- selection ---- */

/* Matches NAME, NAME.NAMESPACE and NAME.NAMESPACE.svc, which any cluster domain may follow. */
static const struct site *service_find(const struct host_table *t, struct span name)
{
	const struct span service = span_before(name, '.');
	const struct span domain = span_from(name, service.n + 1);
	const struct span ns = span_before(domain, '.');

	if (ns.n > 0 && !span_is(ns, t->ns))
		return NULL;
	if (ns.n < domain.n && !span_is(span_before(span_from(domain, ns.n + 1), '.'), "svc"))
		return NULL;
	return map_get(&t->services, service);
}

static const struct site *site_find(const struct host_table *t, struct span name)
{
	const struct site *site = map_get(&t->listed, name);

	if (!site)
		site = service_find(t, name);
	if (!site)
		site = map_get(&t->dropped, name);
	return site ? site : map_get(&t->listed, host_wildcard_key(name));
}

static bool target_agrees(const struct host_request *r, struct span name)
{
	return r->target_host.n == 0 || span_eq_nocase(r->target_host, name);
}

/* Finds the site of a request, which may have none. Returns false if its host is malformed. nginx
 * accepts names such as "x@a.example" and "%61.example", which a backend may read as another
 * host. */
static bool request_find_site(const struct host_table *t, const struct host_request *r,
	const struct site **ret, uint16_t *ret_port)
{
	char buffer[MAX_HOST_BYTES];
	struct origin address;

	if (r->host.n == 0)
		return r->target_host.n == 0;
	if (r->host.at[0] == '[')
		return origin_parse_authority(r->host, &address) && target_agrees(r, address.host);
	const struct span sent = span_before(r->host, ':');
	const struct span name = host_fold(sent, buffer);

	if (name.n == 0 || !target_agrees(r, name) ||
		!origin_parse_port(span_from(r->host, sent.n + 1), ret_port))
		return false;
	*ret = site_find(t, name);
	return true;
}

/* Returns the Host that the site's members get instead of the caller's, or NULL. Any domain may
 * follow a Service's name, so the caller's would let it choose a host that the member does not
 * list. The Service's port does not belong to an exact host. */
static const char *site_host(struct arena *a, const struct site *site, struct span sent)
{
	const struct span port = span_from(sent, span_before(sent, ':').n);

	if (site->exact_host)
		return arena_dup(a, site->exact_host);
	if (site->service_host)
		return arena_printf(a, "%s%.*s", site->service_host, (int)port.n, port.at);
	for (size_t i = 0; i < sent.n; i++)
		if (isupper((unsigned char)sent.at[i]))
			return str_lower(a, arena_dupn(a, sent.at, sent.n));
	return NULL;
}

struct host_selection host_table_select(
	struct arena *a, const struct host_table *t, const struct host_request *r)
{
	const struct span path = span_before(r->target, '?');
	struct host_selection selection = { 0 };
	const struct site *site = NULL;
	struct member_claim claim;

	if (path.n == 0 || path.at[0] != '/' || span_is(path, "/health") ||
		span_is(path, "/health/"))
		return selection;
	/* A gateway without a list refuses no Host, but a member may still have hosts there. */
	if (t->listed.n + t->services.n > 0 && !request_find_site(t, r, &site, &selection.port))
		selection.is_malformed = t->listed.n > 0;
	selection.redirect_to = site ? site->redirect_to : NULL;
	if (selection.is_malformed || selection.redirect_to)
		return selection;
	claim = member_table_find(a, t->everywhere, path);
	if (site) {
		const struct member_claim own = member_table_find(a, site->members, path);

		if (own.member && own.n_segments >= claim.n_segments) {
			claim = own;
			selection.host = site_host(a, site, r->host);
		}
	}
	selection.member = claim.member;
	return selection;
}

struct span host_to_pass_on(struct arena *a, const struct host_selection *s, struct span sent)
{
	const struct span host = s->host ? span_of(s->host) : sent;
	const struct span name = span_before(host, ':');

	if (name.n < 2 || name.at[name.n - 1] != '.')
		return host;
	return span_of(arena_printf(
		a, "%.*s%.*s", (int)name.n - 1, name.at, (int)(host.n - name.n), host.at + name.n));
}
