/* The nginx module around gateway/core: its configuration, and what a worker keeps. README.md has
 * the files in reading order. Workers share nothing but counters, and nothing here blocks. */
#ifndef GATEWAY_NGINX_APIM_H
#define GATEWAY_NGINX_APIM_H

/* nginx first: its headers define what ours must not redefine. */
#include <ngx_config.h>
#include <ngx_core.h>
#include <ngx_http.h>

#include "gateway/core/core.h"
#include "gateway/shared/text.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/vec.h"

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

/* The rows of the table in features.c. They are configured, started and loaded in this order, and
 * stopped in the reverse order. */
enum feature {
	FEATURE_LOG,
	FEATURE_POD_MEMORY,
	FEATURE_WORKERS,
	FEATURE_CGROUP,
	FEATURE_FOOTPRINT,
	FEATURE_HEADROOM,
	FEATURE_RELIEF,
	FEATURE_CALLS,
	FEATURE_PENDING,
	FEATURE_CONTEXTS,
	FEATURE_COMPAT,
	FEATURE_METRICS,
	FEATURE_SERIES,
	FEATURE_LOOKUP,
	FEATURE_TRUST,
	FEATURE_FETCH,
	FEATURE_REPLICAS,
	FEATURE_COUNTERS,
	FEATURE_CORE,
	FEATURE_CLIENT,
	FEATURE_CERTIFICATES,
	FEATURE_BUDGET,
	FEATURE_CREDENTIALS,
	FEATURE_INTROSPECTION,
	FEATURE_JWKS,
	FEATURE_AUTHORIZATION,
	FEATURE_CHALLENGE,
	FEATURE_REVOCATION_POLL,
	FEATURE_REVOCATION_FILES,
	FEATURE_BODY,
	FEATURE_HOLD,
	FEATURE_SIZE_LIMIT,
	FEATURE_OVERRIDE_SEARCH,
	FEATURE_VALIDATION,
	FEATURE_HOOKS,
	FEATURE_RESPONSE_BUFFER,
	FEATURE_METER,
	FEATURE_PROMPT,
	FEATURE_MCP,
	FEATURE_UPSTREAM,
	FEATURE_CACHE,
	FEATURE_CACHE_SIZE,
	FEATURE_TRACES,
	FEATURE_USAGE,
	FEATURES,
};

/* One API object in one worker, with the state that outlives its revisions.
 *
 * Every gateway has a default member, which gets the requests that no other member claims. In a
 * dedicated pod, that is the pod's API. In a shared pod, its contract has no APIs.
 *
 * A deleted member is freed with its last revision. An API that returns under the same name is
 * another member, so both can exist for a while. */
struct apim_member {
	const char *name;	  /* of the API; NULL for the default member */
	struct arena *arena;	  /* is freed with the member */
	struct apim *current;	  /* for new requests; NULL if it serves nothing */
	void *features[FEATURES]; /* the private state of each, made on demand */
	size_t n_holds;		  /* its revisions, and one until it is deleted */
	const char *log_suffix;	  /* ends its lines in the error log */
	size_t retired_bytes;	  /* scratch space of revision/revision.c */
	ngx_msec_t deleted_ms;	  /* 0 until it is deleted */
	uint32_t id;		  /* the same in all workers; telemetry/series.c assigns it */
	bool is_leaving;	  /* its responses end their connections */
	bool has_changes;	  /* of the revision or of files, which are not reported yet */
};

/* One revision in one worker: a contract, and the features' state for it. It begins as a copy of
 * the root, which is nginx's configuration and has the state that outlives revisions. The root
 * serves no request, and its contract is only the one that nginx started with.
 *
 * Features read this struct, and write only their own slot. */
struct apim {
	struct apim *root;
	struct apim_member *member; /* the root has the default member */
	struct contract *contract;
	struct contract_shared *shared;
	const char *contract_path;
	const char *fingerprint;	     /* first 12 digits of the contract's SHA-256 */
	struct arena *arena;		     /* of the contract and all that is derived from it */
	const char **auth_headers;	     /* of all APIs, each once, NULL at the end */
	const volatile unsigned char *state; /* first byte of the launcher's state file */
	void *features[FEATURES]; /* the private state of each; NULL: it is off, or has none */
	struct apim *next; /* the list of a worker's revisions begins at the root, latest first */

	/* of a revision */
	struct core *core;
	ngx_queue_t requests; /* struct ctx */
	size_t n_holds;	      /* its other users */
	size_t loaded_bytes;  /* see revision/room.h */
	size_t retired_bytes; /* 0: it has not been replaced */

	/* of the root */
	const char **environment;     /* the master's: nginx removes it from workers */
	ngx_shm_zone_t *progress;     /* see revision/progress.h */
	ngx_atomic_t *served;	      /* by worker and slot: a hash of what is served */
	const char *ns;		      /* of a shared gateway and its members */
	struct vec hosts;	      /* its list (struct host *) */
	const char *certificates_dir; /* of those hosts */

	/* directives */
	ngx_str_t contract_file;
	ngx_str_t offer_file;
	ngx_str_t resolv_file;
	ngx_str_t hosts_file;
	ngx_str_t state_file;
	ngx_str_t credentials_dir;
	ngx_str_t revoked_file;
	ngx_str_t live_file;
	ngx_str_t memory_limit_file;
	ngx_str_t memory_stat_file;
	ngx_str_t usage_dir;
	ngx_str_t revision;
	ngx_uint_t revision_everywhere; /* 1: not only on /health */
	ngx_array_t *trust_files;	/* ngx_str_t */
	ngx_array_t *mounted_files;	/* ngx_keyval_t: path and hash; NULL: none */
	ngx_uint_t n_counters;
	ngx_uint_t memory_mib;	   /* the pod's limit at the start, or 0 if it has none */
	ngx_uint_t proxies;	   /* trusted, in front of the gateway */
	ngx_uint_t checks_peer;	   /* the connection's address must pass sourceRanges, too */
	ngx_uint_t requires_https; /* of callers whose scheme a trusted proxy reports */
	ngx_uint_t budget_percent; /* 0: clients have no budgets */
	ngx_str_t *replicas_args;  /* name, address, port, key file; NULL: no others */
};

static inline struct apim *apim_root_of(const ngx_http_request_t *r)
{
	return ngx_http_get_module_main_conf(r, ngx_http_apim_module);
}

static inline struct apim *apim_of_cycle(ngx_cycle_t *cycle)
{
	return ngx_http_cycle_get_module_main_conf(cycle, ngx_http_apim_module);
}

static inline bool apim_is_shared(const struct apim *m)
{
	return m->root->contract->n_apis == 0;
}

static inline bool apim_is_current(const struct apim *m)
{
	return m->member->current == m;
}

static inline bool feature_is_on(const struct apim *m, enum feature feature)
{
	return m->features[feature] != NULL;
}

/* Responses end their connections: around a reload, and before the gateway exits. */
static inline bool apim_is_draining(const struct apim *m)
{
	return m->state && *m->state != 0;
}

static inline bool apim_is_ending(const struct apim *m)
{
	return m->state && *m->state == 1;
}

/* The text of a directive, or `otherwise` if it is not given. */
static inline const char *apim_text(const struct apim *m, const ngx_str_t *s, const char *otherwise)
{
	return s->len > 0 ? arena_dupn(m->arena, s->data, s->len) : otherwise;
}

/* location {} */
struct apim_location {
	ngx_flag_t gateway;
	ngx_flag_t tokens;	     /* the key manager's endpoints only */
	const struct port80 *port80; /* NULL for all other listeners */
};

static inline const struct apim_location *apim_location_of(const ngx_http_request_t *r)
{
	return ngx_http_get_module_loc_conf(r, ngx_http_apim_module);
}

#endif
