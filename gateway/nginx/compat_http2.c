/* The part of compat.h that batches the writes of HTTP/2. Like compat.c, this file depends on
 * nginx's internals, and needs a review for each new nginx version. */
#include "gateway/nginx/compat.h"

/* Replaces ngx_ssl_send_chain. While other streams are open, it copies the frames into the TLS
 * buffer without their flush flags, so only a full buffer is written. nginx's write handler then
 * flushes the rest, by calling this function without a chain.
 *
 * Nothing is delayed after GOAWAY, because nginx may close the connection in the same turn. */
static ngx_chain_t *frames_send(ngx_connection_t *c, ngx_chain_t *in, off_t limit)
{
	const ngx_http_v2_connection_t *h2c = c->data;

	if (!in || h2c->processing < 2 || h2c->goaway)
		return ngx_ssl_send_chain(c, in, limit);
	for (; in; in = in->next) {
		ngx_buf_t bytes = { .pos = in->buf->pos, .last = in->buf->last, .memory = 1 };
		const ngx_chain_t *rest;

		if (ngx_buf_special(in->buf) || bytes.pos == bytes.last)
			continue;
		rest = ngx_ssl_send_chain(c, &(ngx_chain_t){ .buf = &bytes }, limit);
		in->buf->pos = bytes.pos;
		if (rest)
			return rest == NGX_CHAIN_ERROR ? NGX_CHAIN_ERROR : in;
	}
	ngx_post_event(c->write, &ngx_posted_events);
	return NULL;
}

void compat_http2_batch_writes(const ngx_http_request_t *r)
{
	if (r->stream && compat_client_connection(r)->send_chain == ngx_ssl_send_chain)
		compat_client_connection(r)->send_chain = frames_send;
}

void compat_http2_body_timeout_set(ngx_http_request_t *r, struct arena *a, ngx_msec_t timeout_ms)
{
	const size_t bytes = ngx_http_max_module * sizeof(*r->loc_conf);
	ngx_http_core_loc_conf_t *conf = arena_alloc(a, sizeof(*conf));
	ngx_event_t *read = r->connection->read;

	/* nginx restarts the timer from the location's configuration, so the request gets a copy.
	 */
	*conf = *(ngx_http_core_loc_conf_t *)ngx_http_get_module_loc_conf(r, ngx_http_core_module);
	conf->client_body_timeout = timeout_ms;
	r->loc_conf = memcpy(arena_alloc(a, bytes), r->loc_conf, bytes);
	r->loc_conf[ngx_http_core_module.ctx_index] = conf;
	if (read->timer_set)
		ngx_add_timer(read, timeout_ms);
}
