#include "gateway/nginx/send.h"

#include "gateway/core/fault.h"
#include "gateway/core/problem.h"
#include "gateway/nginx/compat.h"
#include "gateway/nginx/header.h"

ngx_table_elt_t *response_header(const ngx_http_request_t *r, const char *name)
{
	header_foreach (h, &r->headers_out.headers)
		if (h->hash != 0 && header_is(h, name))
			return h;
	return NULL;
}

/* Nothing looks up response headers by hash, so any nonzero hash will do, as in nginx itself. */
bool response_header_push(ngx_http_request_t *r, const char *name, struct span value)
{
	ngx_table_elt_t *h = ngx_list_push(&r->headers_out.headers);

	if (h)
		*h = (ngx_table_elt_t){
			.hash = 1, .key = span_to_ngx(span_of(name)), .value = span_to_ngx(value)
		};
	return h != NULL;
}

/* nginx keeps pointers to some headers, and would still send them unless those are cleared too. */
void response_header_remove(ngx_http_headers_out_t *out, ngx_table_elt_t *h)
{
	h->hash = 0;
	if (out->location == h)
		out->location = NULL;
	if (out->etag == h)
		out->etag = NULL;
	if (out->last_modified == h) {
		out->last_modified = NULL;
		out->last_modified_time = -1;
	}
}

bool response_header_set(ngx_http_request_t *r, const char *name, struct span value)
{
	header_foreach (h, &r->headers_out.headers)
		if (header_is(h, name))
			response_header_remove(&r->headers_out, h);
	return response_header_add(r, name, value);
}

void response_set_type(ngx_http_request_t *r, struct span type)
{
	r->headers_out.content_type = span_to_ngx(type);
	r->headers_out.content_type_len = type.n;
	r->headers_out.content_type_lowcase = NULL;
	r->headers_out.charset.len = 0;
}

bool response_set(ngx_http_request_t *r, struct ctx *ctx, struct verdict *v)
{
	const struct contract_api *api = ctx_response_api(ctx);
	const bool is_problem =
		api ? api->errors == ERRORS_PROBLEM || api->error_body : ctx->has_problem_errors;

	if (is_problem && !ctx->is_grpc)
		problem_convert(ctx->arena, api ? api->error_template : NULL, ctx->id, v);
	else if (r->headers_in.headers.part.elts) /* the list exists only after the request line */
		fault_negotiate(ctx->arena, header_list(r, ctx->arena, "accept"), v);
	ctx->refusal = v->refusal;
	ctx->fault = v->fault_code;
	ctx->reason = v->reason;
	if (v->refusal == REFUSAL_UNAVAILABLE)
		ctx->verdict.detail =
			"no memory for the body or headers: raise the memory limit, or add replicas";
	r->headers_out.status = (ngx_uint_t)v->status;
	r->headers_out.status_line.len = 0;
	r->headers_out.content_length_n = (off_t)v->body.n;
	response_set_type(r, span_of(v->content_type));
	for (size_t i = 0; i < v->n_headers; i++)
		if (!response_header_push(r, v->headers[i].name, span_of(v->headers[i].value)))
			return false;
	return response_header_add(r, "Allow", v->allow);
}

ngx_int_t response_send_body(ngx_http_request_t *r, ngx_int_t rc, struct span body,
	ngx_http_output_body_filter_pt filter)
{
	ngx_buf_t *b;

	if (rc == NGX_ERROR || rc > NGX_OK || r->header_only)
		return rc;
	b = ngx_calloc_buf(r->pool);
	if (!b)
		return NGX_ERROR;
	b->pos = span_to_ngx(body).data;
	b->last = b->pos + body.n;
	b->memory = body.n > 0;
	b->last_buf = b->last_in_chain = 1;
	return filter(r, &(ngx_chain_t){ .buf = b });
}

ngx_int_t response_send(
	ngx_http_request_t *r, ngx_uint_t status, struct span type, struct span body)
{
	ngx_int_t rc;

	/* A client that waits for "100 Continue" may still send its body after an early response.
	 * That body could be mistaken for the next request, so close the connection. */
	if (compat_continue_suppress(r))
		r->keepalive = 0;
	rc = ngx_http_discard_request_body(r);
	if (rc != NGX_OK)
		return rc;
	r->headers_out.status = status;
	r->headers_out.content_length_n = (off_t)body.n;
	response_set_type(r, type);
	r->header_only |= body.n == 0;
	return response_send_body(r, ngx_http_send_header(r), body, ngx_http_output_filter);
}

ngx_int_t response_send_verdict(ngx_http_request_t *r)
{
	struct ctx *ctx = ctx_get(r);
	struct verdict *v = &ctx->verdict;

	return response_set(r, ctx, v)
		       ? response_send(r, (ngx_uint_t)v->status, span_of(v->content_type), v->body)
		       : NGX_ERROR;
}

ngx_int_t request_fail(struct ctx *ctx, enum refusal_id refusal)
{
	fault_set(ctx->arena, refusal, &ctx->verdict);
	ctx->request->content_handler = response_send_verdict;
	return NGX_DECLINED;
}

ngx_int_t response_refuse(struct ctx *ctx, enum refusal_id refusal, const char *remedy)
{
	ngx_http_clean_header(ctx->request);
	ctx->error = refusal;
	ctx->verdict.detail = remedy;
	return refusals[refusal].status;
}
