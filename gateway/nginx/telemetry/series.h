/* The metric counters of each member, and of its operations, APIs and backends, in shared memory.
 * They are looked up by name, so all workers share them, and they survive changes of the
 * configuration. */
#ifndef GATEWAY_NGINX_TELEMETRY_SERIES_H
#define GATEWAY_NGINX_TELEMETRY_SERIES_H

#include "gateway/core/auth/external/authorization.h"
#include "gateway/core/fault.h"
#include "gateway/hook/hook.h"
#include "gateway/nginx/apim.h"
#include "gateway/nginx/client/budget_kind.h"

enum {
	STATUS_CLASSES = 5, /* 1xx … 5xx */
	DURATION_BUCKETS = 12,
};

enum upstream_error {
	UPSTREAM_NAME,	  /* its name could not be resolved */
	UPSTREAM_CONNECT, /* no connection, or it broke before an answer came */
	UPSTREAM_TIMEOUT,
	UPSTREAM_ERRORS,
};

struct member_series {
	ngx_atomic_t responses[STATUS_CLASSES];
	ngx_atomic_t faults[FAULTS_MAX];
	ngx_atomic_t over_budget[BUDGET_KINDS];
	ngx_atomic_t upstream[UPSTREAM_ERRORS];
	ngx_atomic_t hooks[2][HOOK_OUTCOMES]; /* of requests, of responses */
	ngx_atomic_t authorizations[AUTHORIZATION_OUTCOMES];
	ngx_atomic_t authorization_ms;
	ngx_atomic_t cache_hits;
	ngx_atomic_t cache_misses;
	ngx_atomic_t duration[DURATION_BUCKETS + 1]; /* the last one has no upper bound */
	ngx_atomic_t duration_ms;
};

union series {
	struct {
		ngx_atomic_t requests[STATUS_CLASSES];
		ngx_atomic_t reports[2]; /* requests and responses that passed with violations */
		ngx_atomic_t ms;	 /* the sum of the requests' durations */
		size_t id;		 /* the same in all workers and revisions */
	} operation;
	struct {
		ngx_atomic_t responses[2]; /* from the cache, from the backend */
		ngx_atomic_t cost[2];	   /* reported, estimated */
		ngx_atomic_t missing_costs;
	} api;
	struct {
		/* Index 0 counts those without a response. */
		ngx_atomic_t attempts[1 + STATUS_CLASSES];
		ngx_atomic_t ms;
		ngx_atomic_t ejections;
		ngx_atomic_t ejected_until_ms; /* by ngx_current_msec, in any worker */
	} backend;
};

/* A revision's counters, in arrays parallel to the lists of its contract. */
struct series_index {
	struct member_series *member;
	union series **operations; /* the last is for requests without an operation */
	union series **apis;
	union series **backends;
};

bool series_configure(ngx_conf_t *cf, struct apim *m);
bool series_load(struct apim *m, struct err *err);

static inline const struct series_index *series_of(const struct apim *m)
{
	return m->features[FEATURE_SERIES];
}

#endif
