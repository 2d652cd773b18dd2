/* Pauses the reading of a request's body while the pod has no memory for more of it. A request gets
 * 503 once its pauses add up to ten seconds. */
#ifndef GATEWAY_NGINX_BODY_PAUSE_H
#define GATEWAY_NGINX_BODY_PAUSE_H

#include "gateway/nginx/context.h"

struct pause_handlers {
	bool (*reserve)(struct ctx *ctx); /* tries to get the memory */
	void (*resume)(struct ctx *ctx);  /* called once `reserve` has succeeded */
	void (*drop)(struct ctx *ctx);	  /* frees the body before the request is refused */
};

/* The pauses of one body. It must start out zeroed. */
struct pause {
	struct ctx *ctx; /* NULL while the body is not paused */
	const struct pause_handlers *handlers;
	ngx_queue_t queue;
	ngx_msec_t began_at_ms;
	ngx_msec_t waited_ms; /* in earlier pauses */
};

/* Calls `reserve`, and returns true if it has succeeded. Otherwise it pauses the request, and the
 * caller must call pause_keep. A body that has no memory yet (is_new) lets paused ones go first. */
bool pause_reserve(
	struct pause *p, struct ctx *ctx, const struct pause_handlers *handlers, bool is_new);

/* Gives the buffers that did not fit back to nginx. It ends the request if the client has left. */
void pause_keep(ngx_http_request_t *r, ngx_chain_t *in);

/* Removes a body from the queue, if it is paused. Call it when the request ends. */
void pause_cancel(struct pause *p);

bool pause_queue_is_empty(void);

#endif
