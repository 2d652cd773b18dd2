/* The nginx module around gateway/core: its configuration, and what a worker keeps. README.md has
 * the files in reading order. Workers share nothing but counters, and nothing here blocks. */
#ifndef GATEWAY_NGINX_APIM_H
#define GATEWAY_NGINX_APIM_H

/* nginx first: its headers define what ours must not redefine. */
#include <ngx_config.h>
#include <ngx_core.h>
#include <ngx_http.h>

#include "gateway/core/core.h"
#include "gateway/nginx/telemetry/text.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"

extern ngx_module_t ngx_http_apim_module;

static inline struct span span_of_ngx(const ngx_str_t *s)
{
	return (struct span){ (const char *)s->data, s->len };
}

static inline ngx_str_t span_to_ngx(struct span s)
{
	return (ngx_str_t){ s.n, (u_char *)(uintptr_t)s.at };
}

/* The data of a pool's clean-up with that handler, or NULL. */
static inline void *pool_find(const ngx_pool_t *pool, ngx_pool_cleanup_pt handler)
{
	const ngx_pool_cleanup_t *c = pool->cleanup;

	while (c && c->handler != handler)
		c = c->next;
	return c ? c->data : NULL;
}

/* Over an ngx_list_t of headers. `break` does not end it. */
/* NOLINTBEGIN(bugprone-macro-parentheses) */
#define header_foreach(h, list)                                                                    \
	for (const ngx_list_part_t *h##_part = &(list)->part; h##_part; h##_part = h##_part->next) \
		for (ngx_table_elt_t *h = h##_part->elts, *h##_end = h + h##_part->nelts;          \
			h < h##_end; h++)
/* NOLINTEND(bugprone-macro-parentheses) */

/* ---- configuration: http {} ---- */

struct apim {
	struct contract *contract;
	const char *fingerprint;	     /* first 12 digits of the contract's SHA-256 */
	struct arena *arena;		     /* of the contract and all that is derived from it */
	const char **auth_headers;	     /* of all APIs, each once, NULL at the end */
	ngx_resolver_t *resolver;	     /* NULL: no name server */
	const struct resolv *resolv;	     /* how names are looked up */
	const char *hosts_text;		     /* the hosts file */
	X509_STORE *trust;		     /* NULL: nothing uses TLS */
	struct ngx_thread_pool_s *validator; /* NULL: the contract has no schemas */
	ngx_ssl_t tls;			     /* for connections of the gateway's own */
	ngx_shm_zone_t *zone;		     /* of metrics */
	ngx_shm_zone_t *counters;	     /* of rate limits */
	ngx_shm_zone_t *changes;	     /* cache.c; NULL: no API keeps answers */
	const volatile unsigned char *state; /* first byte of the launcher's state file */
	struct trace_settings *tracing;	     /* NULL: nothing is traced */
	struct exporter *exporter;	     /* spans.c's, the same */
	const struct usage_counts *usage;    /* NULL: usage is not published */

	/* directives */
	ngx_str_t contract_file;
	ngx_str_t resolv_file;
	ngx_str_t hosts_file;
	ngx_str_t state_file;
	ngx_str_t credentials_dir;
	ngx_str_t revoked_file;
	ngx_str_t live_file;
	ngx_str_t usage_dir;
	ngx_str_t revision;
	ngx_uint_t revision_everywhere; /* 1: not only on /health */
	ngx_array_t *trust_files;	/* ngx_str_t */
	ngx_uint_t n_counters;
	ngx_uint_t proxies;	   /* trusted, in front of the gateway */
	ngx_uint_t budget_percent; /* 0: clients have no budgets */
	ngx_str_t *replicas_args;  /* name, address, port, key file; NULL: no others */

	struct replicas *replicas; /* NULL: limits count here only */
	struct live *live;	   /* live.c; NULL: there is no portal */
	const char *first_issuer;  /* jwks.c: whose keys the gateway was started with; NULL: none */
	const char *first_keys;

	/* per worker */
	struct core *core;
	struct revocations *revocations; /* revoked.c; NULL: no token could be on a list */
	struct fetchers *fetchers;	 /* jwks.c; NULL: no issuer publishes keys */
	struct backend *backends;
	struct watch *watch;	       /* NULL: the contract needs no credentials */
	struct assertions *assertions; /* watch.c; NULL: backends are told nothing of callers */
	struct hooks *hooks;	       /* hook.c; NULL: the contract has none */
	struct endpoint *endpoints;
};

struct apim *apim_of(ngx_http_request_t *r);
struct apim *apim_of_cycle(ngx_cycle_t *cycle);
ngx_int_t apim_health(ngx_http_request_t *r); /* a content handler */
/* What the launcher says. */
bool apim_is_draining(const struct apim *m); /* answers end their connections */
bool apim_is_ending(const struct apim *m);   /* for good, not only for new workers */

/* location {} */
struct apim_location {
	ngx_flag_t gateway;
	ngx_flag_t tokens; /* the key manager's endpoints only */
};

#endif
