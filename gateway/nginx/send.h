/* Responses that the gateway writes itself. */
#ifndef GATEWAY_NGINX_SEND_H
#define GATEWAY_NGINX_SEND_H

#include "gateway/nginx/context.h"

/* What a step of request.c returns to refuse the request. */
ngx_int_t request_fail(struct ctx *ctx, enum refusal_id refusal);

/* For content handlers. The rest of the request's body is read and dropped. */
ngx_int_t response_send(
	ngx_http_request_t *r, ngx_uint_t status, struct span type, struct span body);
ngx_int_t response_send_verdict(ngx_http_request_t *r);

/* A whole body. rc is the result of sending the header. */
ngx_int_t response_send_body(ngx_http_request_t *r, ngx_int_t rc, struct span body,
	ngx_http_output_body_filter_pt filter);

/* Sets status, type, length and headers. False when memory is short. */
bool response_set(ngx_http_request_t *r, struct ctx *ctx, struct verdict *v);
bool response_header_push(ngx_http_request_t *r, const char *name, struct span value);
void response_header_remove(ngx_http_headers_out_t *out, ngx_table_elt_t *h);
void response_set_type(ngx_http_request_t *r, struct span type);
ngx_table_elt_t *response_header(const ngx_http_request_t *r, const char *name); /* or NULL */

/* Leaves out an empty value. */
static inline bool response_header_add(ngx_http_request_t *r, const char *name, struct span value)
{
	return value.n == 0 || response_header_push(r, name, value);
}

#endif
