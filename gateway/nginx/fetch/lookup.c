/* Resolves host names without blocking. nginx's resolver knows neither the hosts file nor the
 * search list of resolv.conf, so this file adds both. */
#include "gateway/nginx/fetch/lookup.h"

#include "gateway/core/limit/condition.h"
#include "gateway/nginx/fetch/resolv.h"

enum {
	MAX_ADDRESSES = 256,
	KNOWN_TTL_S = 300, /* for IP literals and entries of the hosts file */
};

struct lookup_config {
	struct resolv resolv;
	const char *hosts_text;
	ngx_resolver_t *resolver; /* NULL if there is no name server */
};

static void name_resolve(struct lookup *l);

static bool make_resolver(ngx_conf_t *cf, struct arena *a, struct lookup_config *config)
{
	const struct resolv *resolv = &config->resolv;
	static u_char without_ipv6[] = "ipv6=off";
	ngx_str_t names[RESOLV_MAX_SERVERS + 1];
	ngx_uint_t n = 0;

	for (size_t i = 0; i < resolv->n_servers; i++) {
		const char *server = resolv->servers[i];
		/* An IPv6 address has several colons, and nginx needs it in brackets. */
		bool is_ipv6 = strchr(server, ':') != strrchr(server, ':') && server[0] != '[';

		server = arena_printf(a, is_ipv6 ? "[%s]" : "%s", server);
		names[n++] = (ngx_str_t){ strlen(server), (u_char *)(uintptr_t)server };
	}
	if (n == 0)
		return true;
	/* Asking for IPv6 addresses that cannot be reached only costs time. */
	if (!resolv_has_ipv6(a, resolv_read(a, "/proc/net/if_inet6")))
		names[n++] = (ngx_str_t){ sizeof(without_ipv6) - 1, without_ipv6 };
	config->resolver = ngx_resolver_create(cf, names, n);
	return config->resolver != NULL;
}

bool lookup_configure(ngx_conf_t *cf, struct apim *m)
{
	struct lookup_config *config = arena_alloc(m->arena, sizeof(*config));

	resolv_parse(m->arena,
		resolv_read(m->arena, apim_text(m, &m->resolv_file, "/etc/resolv.conf")),
		&config->resolv);
	config->hosts_text = resolv_read(m->arena, apim_text(m, &m->hosts_file, "/etc/hosts"));
	m->features[FEATURE_LOOKUP] = config;
	return make_resolver(cf, m->arena, config);
}

const char *host_without_brackets(struct arena *a, const char *host)
{
	return host[0] == '[' ? arena_dupn(a, host + 1, strlen(host) - 2) : host;
}

void lookup_init(struct lookup *l, struct arena *a, const struct apim *m, const char *host)
{
	const struct lookup_config *config = m->features[FEATURE_LOOKUP];
	unsigned char ignored[ADDRESS_BYTES];

	l->host = host_without_brackets(a, host);
	l->is_literal = address_parse(span_of(l->host), ignored);
	/* An IP address is looked up in a one-line hosts file that maps it to itself. */
	l->known = resolv_hosts(a,
		l->is_literal ? arena_printf(a, "%s %s", l->host, l->host) : config->hosts_text,
		l->host);
	l->names = resolv_candidates(a, &config->resolv, l->host);
	l->resolv = &config->resolv;
	l->resolver = config->resolver;
}

static void result_add(
	struct lookup_result *r, const struct sockaddr *from, socklen_t len, in_port_t port)
{
	struct address *to = &r->addresses[r->n++];

	ngx_memcpy(&to->socket, from, len);
	ngx_inet_set_port(&to->socket.sockaddr, port);
	to->len = len;
}

/* Tries the next name of the DNS search list. After a timeout or the last name, it reports the
 * failure instead. */
static void name_failed(struct lookup *l, ngx_int_t state)
{
	if (state != NGX_RESOLVE_NXDOMAIN)
		l->failure = state;
	if (state != NGX_RESOLVE_TIMEDOUT && l->names[++l->asked]) {
		name_resolve(l);
		return;
	}
	l->asked = 0;
	l->done(l->arg, &(struct lookup_result){ .state = l->failure });
}

static void name_on_answer(ngx_resolver_ctx_t *answer)
{
	struct address addresses[MAX_ADDRESSES];
	struct lookup *l = answer->data;
	struct lookup_result r = { answer->state, addresses, 0, answer->valid - ngx_time(),
		resolv_name_is_service(l->resolv, l->names[l->asked]) };

	while (r.state == NGX_OK && r.n < answer->naddrs && r.n < MAX_ADDRESSES)
		result_add(&r, answer->addrs[r.n].sockaddr, answer->addrs[r.n].socklen, l->port);
	lookup_cancel(l); /* frees `answer` */
	if (r.state == NGX_OK)
		l->done(l->arg, &r);
	else
		name_failed(l, r.state);
}

static void name_resolve(struct lookup *l)
{
	l->running = l->resolver ? ngx_resolve_start(l->resolver, NULL) : NULL;
	if (l->running && l->running != NGX_NO_RESOLVER) {
		l->running->name = span_to_ngx(span_of(l->names[l->asked]));
		l->running->handler = name_on_answer;
		l->running->data = l;
		l->running->timeout = l->timeout_ms;
		/* On failure, nginx frees the context. */
		if (ngx_resolve_name(l->running) == NGX_OK)
			return;
	}
	l->running = NULL;
	name_failed(l, NGX_RESOLVE_SERVFAIL);
}

void lookup_start(struct lookup *l)
{
	struct address addresses[MAX_ADDRESSES];
	struct lookup_result r = { NGX_OK, addresses, 0, KNOWN_TTL_S,
		resolv_name_is_service(l->resolv, l->host) };

	for (const char **text = l->known; *text; text++) {
		struct sockaddr_in v4 = { .sin_family = AF_INET };
		struct sockaddr_in6 v6 = { .sin6_family = AF_INET6 };

		if (inet_pton(AF_INET, *text, &v4.sin_addr) == 1)
			result_add(&r, (struct sockaddr *)&v4, sizeof(v4), l->port);
		else if (inet_pton(AF_INET6, *text, &v6.sin6_addr) == 1)
			result_add(&r, (struct sockaddr *)&v6, sizeof(v6), l->port);
	}
	l->failure = NGX_RESOLVE_NXDOMAIN;
	if (r.n > 0)
		l->done(l->arg, &r);
	else
		name_resolve(l);
}

void lookup_cancel(struct lookup *l)
{
	if (l->running)
		ngx_resolve_name_done(l->running);
	l->running = NULL;
}
