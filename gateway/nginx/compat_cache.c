/* The part of compat.h that depends on the internals of proxy_cache. */
#include "gateway/nginx/compat.h"
#include "gateway/nginx/context.h"

/* What compat_cache_bound has replaced in one request. */
struct bound {
	off_t max_bytes;
	ngx_int_t (*filter_init)(void *request);
	ngx_event_pipe_input_filter_pt filter;
};

struct compat_cache_manager compat_cache_take_manager(ngx_cycle_t *cycle)
{
	ngx_path_t **paths = cycle->paths.elts;
	struct compat_cache_manager ret = { 0 };

	for (ngx_uint_t i = 0; i < cycle->paths.nelts; i++) {
		if (!paths[i]->manager)
			continue;
		ret = (struct compat_cache_manager){ paths[i]->manager, paths[i]->data,
			(char *)paths[i]->name.data };
		paths[i]->manager = NULL;
		paths[i]->loader = NULL;
	}
	return ret;
}

void compat_cache_mark_loaded(ngx_http_file_cache_t *cache)
{
	cache->sh->cold = 0;
}

time_t compat_cache_stored_at(const ngx_http_request_t *r)
{
	return r->cache->date;
}

void compat_cache_declare_length(ngx_http_request_t *r)
{
	if (r->method == NGX_HTTP_GET && r->headers_out.status == NGX_HTTP_OK &&
		r->headers_out.content_length_n < 0)
		r->headers_out.content_length_n = r->cache->length - (off_t)r->cache->body_start;
}

bool compat_cache_set_vary(ngx_http_request_t *r, struct span names)
{
	if (names.n > NGX_HTTP_CACHE_VARY_LEN)
		return false;
	r->cache->vary = span_to_ngx(names);
	return true;
}

void compat_cache_restrict(ngx_http_request_t *r, bool may_store, time_t age, time_t latest)
{
	ngx_http_cache_t *cache = r->cache;

	if (cache->valid_sec > 0)
		cache->valid_sec -= age;
	cache->valid_sec = ngx_min(cache->valid_sec, latest);
	/* These are the times of stale-while-revalidate and stale-if-error. */
	cache->updating_sec = 0;
	cache->error_sec = 0;
	if (!may_store || cache->valid_sec <= ngx_time())
		r->upstream->cacheable = 0;
	if (!r->upstream->cacheable)
		r->upstream->buffering = 0;
}

static struct bound *bound_of(const ngx_http_request_t *r)
{
	return ctx_state(ctx_get(r), FEATURE_CACHE, sizeof(struct bound), NULL);
}

/* An output filter would not do, because nginx goes on storing after the client has left. */
static ngx_int_t bound_filter(ngx_event_pipe_t *pipe, ngx_buf_t *input)
{
	ngx_http_request_t *r = pipe->input_ctx;
	const struct bound *bound = bound_of(r);

	if (pipe->cacheable && pipe->read_length > bound->max_bytes) {
		/* This unlinks the file. What the client has not received yet stays readable. */
		ngx_http_file_cache_free(r->cache, pipe->temp_file);
		r->upstream->cacheable = pipe->cacheable = 0;
		pipe->max_temp_file_size = 0;
	}
	return bound->filter(pipe, input);
}

/* The proxy module chooses the pipe's filter here, after the response's head has been sent. */
static ngx_int_t bound_filter_init(void *request)
{
	const ngx_http_request_t *r = request;
	struct bound *bound = bound_of(r);
	const ngx_int_t result = bound->filter_init(request);

	bound->filter = r->upstream->pipe->input_filter;
	r->upstream->pipe->input_filter = bound_filter;
	return result;
}

void compat_cache_bound(ngx_http_request_t *r, off_t max_bytes)
{
	*bound_of(r) = (struct bound){ max_bytes, r->upstream->input_filter_init, NULL };
	r->upstream->input_filter_init = bound_filter_init;
}
