/* A memory budget that all workers share, derived from the pod's memory limit.
 *
 * After 16 MiB for nginx itself, half of the limit is the budget. It covers buffered bodies, large
 * request headers, and retired revisions: old configurations that still serve requests. The other
 * half is left for large validations, connections and the compiler. The usage is counted in shared
 * memory, and survives reloads.
 */
#ifndef GATEWAY_NGINX_POD_MEMORY_H
#define GATEWAY_NGINX_POD_MEMORY_H

#include "gateway/nginx/apim.h"

bool pod_memory_configure(ngx_conf_t *cf, struct apim *m);
bool pod_memory_start(struct apim *m, ngx_cycle_t *cycle);
void pod_memory_stop(struct apim *m);

/* Derives the budget from a new limit, which is 0 if there is none. Reserved bytes stay reserved.
 */
void pod_memory_set_limit(size_t mib);

/* Returns the pod's limit in bytes, divided by the number of workers. */
size_t pod_memory_worker_limit(void);

/* Returns the budget that the token caches of this worker's named members divide. */
struct cache_budget *pod_memory_cache_budget(void);

size_t pod_memory_budget(void);
size_t pod_memory_used(void);

/* Reserves n bytes. Fails unless `spare` bytes would remain free. */
bool pod_memory_take(size_t n, size_t spare);
void pod_memory_return(size_t n); /* call it after freeing the bytes */

/* Returns how many bytes this worker's retired revisions may use. */
size_t pod_memory_retired_max(void);
/* Records how many bytes this worker's retired revisions use now. */
void pod_memory_retired_set(size_t n);

/* Estimates the memory that the validation of a body takes, besides the body itself.
 * n_separators counts the places where a form's next value may begin, and is 0 for JSON. */
size_t pod_memory_validation_bytes(size_t body_bytes, size_t n_separators);

/* The validation thread holds this lock during a large validation. The pod runs one such validation
 * per 128 MiB of its limit, and further ones block. */
void pod_memory_validation_lock(void);
void pod_memory_validation_unlock(void);

#endif
