/* Frees memory and connection slots as a worker approaches its limits (ADR 130).
 *
 * The steps are, in this order: release empty buffers and trim the heap, end pending requests,
 * close connections without a call, and end calls if the kernel would otherwise kill the worker.
 * They run between two turns of the event loop, where no handler is using a connection. */
#ifndef GATEWAY_NGINX_OVERLOAD_RELIEF_H
#define GATEWAY_NGINX_OVERLOAD_RELIEF_H

#include "gateway/nginx/apim.h"

bool relief_start(struct apim *m, ngx_cycle_t *cycle);

#endif
