/* Reads the container's cgroup while the gateway runs. The launcher names the files. */
#ifndef GATEWAY_NGINX_OVERLOAD_CGROUP_H
#define GATEWAY_NGINX_OVERLOAD_CGROUP_H

#include "gateway/nginx/apim.h"

bool cgroup_start(struct apim *m, ngx_cycle_t *cycle);

/* Returns the current memory limit, or 0 if there is none. GATEWAY_MEMORY_MIB takes precedence. */
size_t cgroup_read_limit_mib(void);

/* Returns the bytes in socket buffers that count towards the limit, which they do only with cgroup
 * v2. Any thread may call it. */
int64_t cgroup_read_socket_bytes(void);

#endif
