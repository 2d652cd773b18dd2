/* The counters of rate limits, in one shared memory zone that all workers use and that survives a
 * reload.
 *
 * The lock (memory.h) is held only for a few memory accesses, because keys are computed beforehand.
 */
#ifndef GATEWAY_NGINX_LIMIT_COUNTERS_H
#define GATEWAY_NGINX_LIMIT_COUNTERS_H

#include "gateway/core/limit/count.h"
#include "gateway/nginx/context.h"

bool counters_configure(ngx_conf_t *cf, struct apim *m);
const unsigned char *counters_secret(const struct apim *m); /* the same in all replicas */
uint64_t counters_evicted(const struct apim *m);

/* Returns how much more memory the tables will occupy once they are full. */
size_t counters_untouched_bytes(const struct apim *m);

/* Gives a revision the keys of its member. If it has a quota, the process gateway-quotas loads and
 * stores the member's counts until the revision is freed. */
bool counters_load(struct apim *m, struct err *err);
struct core_counters counters_of(const struct apim *m);

/* Returns whether a revision's stored quotas have been loaded, or the wait for the bus has timed
 * out. */
bool counters_are_loaded(const struct apim *m);
bool counters_are_stored(const struct apim *m); /* the bus is reachable */
/* Returns whether some quota counters did not fit into the store on the bus. */
bool counters_overflow_store(const struct apim *m);
/* Counts the namespace's stored counters of plans with countTogether. Returns false if the revision
 * does not store them. */
bool counters_count_shared(const struct apim *m, uint64_t *ret);

/* Logs a warning, at most once a minute, if counters have been evicted. */
void counters_complain(ngx_http_request_t *r, const struct apim *m);

/* Charges the bytes of a finished request to its limits. */
void counters_charge(ngx_http_request_t *r, struct apim *m, const struct ctx *ctx);

/* Gives the call back to its plan's quota if the status is a 5xx. It does so only once. */
void counters_refund(ngx_http_request_t *r, struct ctx *ctx, ngx_uint_t status);

#endif
