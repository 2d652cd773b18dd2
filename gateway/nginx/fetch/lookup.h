/* Resolves a host: as an IP literal, from the hosts file, or by DNS, trying each name of the search
 * list. */
#ifndef GATEWAY_NGINX_FETCH_LOOKUP_H
#define GATEWAY_NGINX_FETCH_LOOKUP_H

#include "gateway/nginx/apim.h"

enum {
	/* For this long, calls may use expired addresses while the name is looked up again. Older
	 * addresses may belong to other pods by now. */
	LOOKUP_GRACE_MS = 5000,
	LOOKUP_TIMEOUT_MS = 3000, /* for each name of the search list */
};

struct address {
	ngx_sockaddr_t socket;
	socklen_t len;
};

static inline bool address_eq(const struct address *x, const struct address *y)
{
	return x->len == y->len && memcmp(&x->socket, &y->socket, x->len) == 0;
}

struct lookup_result {
	ngx_int_t state; /* NGX_OK or NGX_RESOLVE_*; NXDOMAIN only if none of the names exists */
	struct address *addresses;
	size_t n;
	time_t ttl_s;
	bool is_service; /* the name that resolved is that of a Service of the cluster */
};

struct lookup {
	/* The caller sets these. `done` may be called before lookup_start returns, and may free the
	 * lookup. */
	void (*done)(void *arg, const struct lookup_result *result);
	void *arg;
	ngx_msec_t timeout_ms; /* for each name */
	in_port_t port;

	const char *host; /* without the brackets of an IPv6 address */
	bool is_literal;
	const char **known; /* addresses that need no DNS query */
	const char **names; /* the names to query, built from the search list */
	size_t asked;	    /* an index into names; the last successful one is tried first */
	ngx_int_t failure;  /* the state to report if no name resolves */
	const struct resolv *resolv;
	ngx_resolver_t *resolver;
	ngx_resolver_ctx_t *running;
};

bool lookup_configure(ngx_conf_t *cf, struct apim *m); /* reads resolv.conf and hosts */
const char *host_without_brackets(struct arena *a, const char *host);
void lookup_init(struct lookup *l, struct arena *a, const struct apim *m, const char *host);
void lookup_start(struct lookup *l);
void lookup_cancel(struct lookup *l);

#endif
