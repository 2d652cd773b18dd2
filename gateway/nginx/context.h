/* What the module keeps for one request, and how a request pauses. */
#ifndef GATEWAY_NGINX_CONTEXT_H
#define GATEWAY_NGINX_CONTEXT_H

#include "gateway/nginx/apim.h"

struct ctx {
	ngx_http_request_t *request;
	struct apim *apim; /* its revision, from the first step to the log */
	ngx_queue_t of_revision;
	struct arena *arena;
	void *features[FEATURES]; /* the private state of each: see ctx_state */

	/* The request, as request.c finds it. */
	struct span id;		   /* X-Request-ID; empty if nginx refused the request itself */
	struct span client;	   /* its address */
	struct span forwarded_for; /* as it came; only if the contract has a response cache */
	ngx_uint_t http_version;   /* of the client */
	size_t head_bytes;	   /* in memory */
	bool is_websocket;
	bool is_grpc;
	bool has_gzip_etag; /* in a condition; see compression.c */

	/* Results of its steps. */
	struct verdict verdict;
	struct mcp_exchange *mcp; /* NULL: the request is for no MCP endpoint */
	struct span body;	  /* when is_read */
	bool is_read;
	struct span hooked;		      /* a hash of what hooks send to the backend */
	const struct contract_target *target; /* that is being tried */
	ngx_str_t sent_target; /* the client's: r->unparsed_uri is the backend's then */

	/* What the response was, for log and metrics. */
	enum refusal_id refusal;
	int fault;
	ngx_uint_t operation_status; /* before it became a result of MCP or gRPC; 0: it did not */
	const char *reason;
	struct violations response_violations; /* that were only reported */
	const char *ejected; /* the URL of a backend that it has caused to be ejected */
	bool is_quiet;	     /* health and metrics */

	/* Where request.c and response.c are in their steps. */
	size_t step;
	ngx_queue_t waiting;
	bool is_waiting;
	size_t response_step;
	enum refusal_id error;	       /* the cause of an error that a filter has raised */
	const char *error_description; /* optional */
	struct span page;	       /* replaces nginx's own body when is_page */
	ngx_chain_t *tail;	       /* the last bytes of the body, until its end */
	bool is_page;
	bool page_sent;
	bool has_limit_headers;
};

struct ctx *ctx_get(const ngx_http_request_t *r); /* NULL when there is none */
struct ctx *ctx_ensure(ngx_http_request_t *r);	  /* NULL when memory is short */
void contexts_stop(struct apim *m);

/* The request's revision. Do not keep the pointer beyond the request: keep its root. */
static inline struct apim *apim_of(const ngx_http_request_t *r)
{
	const struct ctx *ctx = ngx_http_get_module_ctx(r, ngx_http_apim_module);

	if (!ctx)
		ctx = ctx_get(r);
	return ctx ? ctx->apim : apim_root_of(r)->current;
}

/* A feature's state for this request. The first call makes it, zeroed. `end` is optional, and is
 * called with the ctx when the request has ended. */
void *ctx_state_new(struct ctx *ctx, enum feature feature, size_t size, void (*end)(void *ctx));
static inline void *ctx_state(
	struct ctx *ctx, enum feature feature, size_t size, void (*end)(void *ctx))
{
	return ctx->features[feature] ? ctx->features[feature]
				      : ctx_state_new(ctx, feature, size, end);
}

/* The API whose error format and headers the response has; NULL: none. A request that matches no
 * API gets those that all APIs have in common. The key manager's endpoints and /health get none. */
static inline const struct contract_api *ctx_response_api(const struct ctx *ctx)
{
	if (ctx->verdict.api)
		return ctx->verdict.api;
	return ctx->is_quiet || ctx->verdict.kind == VERDICT_RELAY
		       ? NULL
		       : ctx->apim->contract->common_api;
}

struct span request_target(const ngx_http_request_t *r);   /* as the client sent it */
uint64_t request_upstream_ms(const ngx_http_request_t *r); /* all tries of the backend together */
uint64_t request_random(void);				   /* differs, and is no secret */

/* The request pauses, in a queue or in none. When it is resumed it repeats its step. That may end
 * it, and other requests too. */
void request_wait(struct ctx *ctx, ngx_queue_t *queue);
void request_resume(void *waiting);
void request_resume_all(ngx_queue_t *queue);

#endif
