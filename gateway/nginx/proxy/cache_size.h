/* Keeps the response cache within its size. nginx would start two processes for that in every pod,
 * the cache manager and the cache loader, although most pods cache nothing. A worker runs the
 * manager's function on a timer instead, once it has stored a response. The loader is not needed,
 * because the launcher empties the cache's folder before nginx starts. */
#ifndef GATEWAY_NGINX_PROXY_CACHE_SIZE_H
#define GATEWAY_NGINX_PROXY_CACHE_SIZE_H

#include "gateway/nginx/apim.h"

bool cache_size_configure(ngx_conf_t *cf, struct apim *m);
bool cache_size_start(struct apim *m, ngx_cycle_t *cycle);

/* Returns whether the disk has room for another response. nginx aborts a response that it fails to
 * store. */
bool cache_size_has_room(const struct apim *m);

/* Schedules a check of the size, because this worker may be about to store a response. */
void cache_size_check_soon(const struct apim *m);

#endif
