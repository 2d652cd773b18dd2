/* Measures the memory that the gateway's processes really use (ADR 130).
 *
 * The footprint is their anonymous and shared memory, a fixed amount for each socket, and the
 * socket buffers that the cgroup reports. The cgroup's usage would include the file cache, which
 * the kernel frees by itself. */
#ifndef GATEWAY_NGINX_OVERLOAD_FOOTPRINT_H
#define GATEWAY_NGINX_OVERLOAD_FOOTPRINT_H

#include "gateway/nginx/apim.h"

bool footprint_configure(ngx_conf_t *cf, struct apim *m);
bool footprint_start(struct apim *m, ngx_cycle_t *cycle);

/* Finds the gateway's processes and their shared pages again, if the last survey is older than
 * max_age_ms or a worker has started since. A survey can take a millisecond. */
void footprint_survey(ngx_msec_t max_age_ms);

/* Returns the bytes by which the counter tables could still grow at the last survey. They need a
 * reserve, because only the next survey notices that growth. */
int64_t footprint_reserved(void);

/* Returns the current footprint in bytes, within microseconds. Any thread may call it. */
int64_t footprint_measure(void);

#endif
