/* Finds out why an attempt at a backend has failed, for the call's line in the access log and for
 * its caller. Only the log gets addresses and other details. */
#ifndef GATEWAY_NGINX_TELEMETRY_FAILURE_H
#define GATEWAY_NGINX_TELEMETRY_FAILURE_H

#include "gateway/nginx/context.h"

/* Sets ctx->failure from the state of the current attempt. Call it before nginx closes the
 * connection. */
void failure_record(struct ctx *ctx);

/* Sets ctx->failure for a response that is discarded because of its status. */
void failure_record_status(struct ctx *ctx);

/* Sets ctx->failure for a response without a status line. */
void failure_record_not_http(struct ctx *ctx);

/* Sets ctx->failure for a backend that has no address. `state` is as in struct lookup_result. */
void failure_record_lookup(struct ctx *ctx, const char *host, ngx_int_t state);

#endif
