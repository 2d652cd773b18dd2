/* Determines the cost of a call to an API with the setting `cost`, and writes it to ctx->cost. The
 * meter sees the backend's response before hooks do, and changes nothing. */
#ifndef GATEWAY_NGINX_LIMIT_METER_H
#define GATEWAY_NGINX_LIMIT_METER_H

#include "gateway/nginx/context.h"

/* Returns whether the response's body is scanned. GET is not, because reading a stored response
 * repeats its usage. */
static inline bool meter_scans_body(const struct verdict *v)
{
	return v->operation && v->api->cost == COST_IN_LLM_BODY &&
	       !(v->operation->method & (METHOD_GET | METHOD_HEAD));
}

/* Installs the filter for the bodies of requests. */
void meter_init(void);

/* A step of the request, after its hooks. It begins to measure the body that the backend gets. */
ngx_int_t meter_measure_request(ngx_http_request_t *r, struct apim *m, struct ctx *ctx);

/* A step for the header of a backend's response. */
ngx_int_t meter_begin(ngx_http_request_t *r, struct ctx *ctx);

/* Scans a part of the body. Call it only if the request has state for FEATURE_METER. */
void meter_feed(struct ctx *ctx, const ngx_chain_t *in);

/* Settles the cost when the request has ended. */
void meter_end(const ngx_http_request_t *r, struct ctx *ctx);

#endif
