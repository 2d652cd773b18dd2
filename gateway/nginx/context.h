/* The nginx module's state for one request, and the functions that pause and resume a request. */
#ifndef GATEWAY_NGINX_CONTEXT_H
#define GATEWAY_NGINX_CONTEXT_H

#include "gateway/core/http/hosts.h"
#include "gateway/core/limit/cost.h"
#include "gateway/nginx/apim.h"

/* Why the last attempt at a backend has failed; see telemetry/failure.h. */
struct backend_failure {
	const char *detail;	 /* for the log */
	const char *description; /* for the caller; NULL if the refusal's own is right */
	struct span message;	 /* the last one that nginx has logged during the attempt */
};

struct ctx {
	ngx_http_request_t *request;
	struct apim *apim; /* the revision of the configuration that serves the whole request */
	ngx_queue_t of_revision; /* its link in apim->requests */
	struct arena *arena;
	void *features[FEATURES]; /* each feature's private state; see ctx_state */

	/* Of a shared gateway. If no member serves the request, `apim` is the default member's. */
	struct host_selection selection;
	bool has_problem_errors; /* no member serves it, and the gateway has hosts */

	/* The request, as request.c finds it. */
	struct span id;		 /* X-Request-ID */
	struct span client;	 /* the client's IP address */
	struct span called_host; /* as in struct core_request */
	ngx_uint_t http_version; /* of the client */
	size_t head_bytes;	 /* the memory that the request line and headers take */
	bool is_https;		 /* the caller's scheme, which a trusted proxy may have reported */
	bool lacks_https;	 /* as in struct core_request */
	bool is_websocket;
	bool is_grpc;
	bool has_gzip_etag; /* in If-Match or If-None-Match; see compression.c */

	/* Results of its steps. */
	struct verdict verdict;
	struct mcp_exchange *mcp; /* NULL unless the request is for an MCP endpoint */
	struct span body;	  /* the request's body, once is_read is set */
	bool is_read;
	struct span hooked;		      /* a hash of what hooks send to the backend */
	const struct contract_target *target; /* the backend that is being tried */
	ngx_str_t sent_target; /* the client's target, once r->unparsed_uri holds the backend's */

	/* What the response was, for log and metrics. */
	enum refusal_id refusal;
	int fault;		     /* the fault code of an error response */
	ngx_uint_t operation_status; /* the status before conversion to MCP or gRPC, or 0 */
	const char *reason;
	struct cost cost;
	struct violations response_violations; /* violations that were logged, but not refused */
	const char *ejected;	/* the URL of a backend that this request got ejected */
	struct span backend_id; /* the response's X-Request-ID, if it differs from `id` */
	bool is_terminated;	/* the gateway has ended the call without a response of its own */
	bool is_broken_off;	/* the backend has failed after the head of its response */
	bool is_quiet;		/* a request for health or metrics */
	bool has_whole_body;	/* the end of the response has reached the body filter */
	/* The state in which the last attempt at a backend ended. */
	struct backend_failure failure;
	bool backend_has_timed_out;
	bool client_was_connected;
	bool upload_was_refused; /* by the gateway, while the backend was waiting for it */
	bool is_upload_lost;	 /* see body/delivery.h */

	/* Where request.c and response.c are in their steps. */
	size_t step;
	ngx_queue_t waiting; /* its link in the queue that request_wait was given */
	bool is_waiting;
	size_t response_step;
	enum refusal_id error;	       /* the cause of an error that a filter has raised */
	const char *error_description; /* optional */
	struct span page;	       /* replaces nginx's error page if is_page is set */
	ngx_chain_t *tail;	       /* the response's last bytes, while they are held back */
	bool is_page;
	bool page_sent;
	bool has_limit_headers;
};

struct ctx *ctx_get(const ngx_http_request_t *r); /* returns NULL if there is none yet */
struct ctx *ctx_ensure(ngx_http_request_t *r);	  /* returns NULL if out of memory */
void contexts_stop(struct apim *m);

/* Returns the revision that serves the request. The revision may be freed when the request ends, so
 * longer-lived state must point to its `root` instead. */
static inline struct apim *apim_of(const ngx_http_request_t *r)
{
	const struct ctx *ctx = ngx_http_get_module_ctx(r, ngx_http_apim_module);

	if (!ctx)
		ctx = ctx_get(r);
	return ctx ? ctx->apim : apim_root_of(r)->member->current;
}

/* ctx_state returns a feature's state for this request. Its first call allocates and zeroes that
 * state. `end` is optional, and is called with the ctx when the request has ended. */
void *ctx_state_new(struct ctx *ctx, enum feature feature, size_t size, void (*end)(void *ctx));
static inline void *ctx_state(
	struct ctx *ctx, enum feature feature, size_t size, void (*end)(void *ctx))
{
	return ctx->features[feature] ? ctx->features[feature]
				      : ctx_state_new(ctx, feature, size, end);
}

/* Returns the API whose error format and headers apply to the response, or NULL. A request that
 * matches no API gets those that all APIs have in common. The key manager's endpoints, /health
 * and port 80 get none. */
static inline const struct contract_api *ctx_response_api(const struct ctx *ctx)
{
	if (ctx->verdict.api)
		return ctx->verdict.api;
	if (ctx->is_quiet || ctx->verdict.kind == VERDICT_RELAY ||
		apim_location_of(ctx->request)->port80)
		return NULL;
	return ctx->apim->contract->common_api;
}

/* Returns the Host header as it is passed on, which is empty if there is none. */
static inline struct span request_host(const ngx_http_request_t *r)
{
	return r->headers_in.host ? span_of_ngx(&r->headers_in.host->value) : span_of("");
}

struct span request_target(const ngx_http_request_t *r);   /* as the client sent it */
uint64_t request_upstream_ms(const ngx_http_request_t *r); /* the total of all attempts */
uint64_t request_random(void);				   /* not suitable for secrets */

/* Pauses the request, and adds it to `queue` unless that is NULL. Resuming it repeats its current
 * step, which may finish this request and others too. */
void request_wait(struct ctx *ctx, ngx_queue_t *queue);
void request_resume(void *waiting);
void request_resume_all(ngx_queue_t *queue);

#endif
