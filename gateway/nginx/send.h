/* Responses that the gateway writes itself. */
#ifndef GATEWAY_NGINX_SEND_H
#define GATEWAY_NGINX_SEND_H

#include "gateway/nginx/context.h"

/* Refuses the request. A step of request.c returns the result. */
ngx_int_t request_fail(struct ctx *ctx, enum refusal_id refusal);

/* Discards the backend's response in favour of an error, and gives the log its remedy. A step of
 * response.c returns the result. */
ngx_int_t response_refuse(struct ctx *ctx, enum refusal_id refusal, const char *remedy);

/* These send a complete response from a content handler. The rest of the request's body is read and
 * dropped. */
ngx_int_t response_send(
	ngx_http_request_t *r, ngx_uint_t status, struct span type, struct span body);
ngx_int_t response_send_verdict(ngx_http_request_t *r);

/* Sends a whole body through `filter`. rc is the result of sending the header. */
ngx_int_t response_send_body(ngx_http_request_t *r, ngx_int_t rc, struct span body,
	ngx_http_output_body_filter_pt filter);

/* Sets the status, type, length and headers from the verdict. Returns false if out of memory. */
bool response_set(ngx_http_request_t *r, struct ctx *ctx, struct verdict *v);
bool response_header_push(ngx_http_request_t *r, const char *name, struct span value);
/* Adds a header that may occur only once, in place of any others with its name. */
bool response_header_set(ngx_http_request_t *r, const char *name, struct span value);
void response_header_remove(ngx_http_headers_out_t *out, ngx_table_elt_t *h);
void response_set_type(ngx_http_request_t *r, struct span type);
ngx_table_elt_t *response_header(const ngx_http_request_t *r, const char *name); /* or NULL */

/* Adds a header, unless its value is empty. */
static inline bool response_header_add(ngx_http_request_t *r, const char *name, struct span value)
{
	return value.n == 0 || response_header_push(r, name, value);
}

#endif
