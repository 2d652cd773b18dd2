/* Divides long work on the event loop into time slices. A worker grants one slice between two polls
 * of its sockets, so other requests are delayed by one slice at most. Client addresses take turns,
 * and a request without competition gets every slice. */
#ifndef GATEWAY_NGINX_CLIENT_TIMESLICE_H
#define GATEWAY_NGINX_CLIENT_TIMESLICE_H

#include "gateway/nginx/context.h"

struct timeslice {
	/* The caller sets these two. `resume` gets the ctx, and must not end a request. */
	struct ctx *ctx;
	void (*resume)(void *ctx);

	struct budget *budget;
	ngx_queue_t queue;
};

/* Returns true if the caller may work now. Otherwise it must try again when `resume` is called. t
 * must live in the request's arena. */
bool timeslice_take(struct timeslice *t);
void timeslice_spend(uint64_t ns);

#endif
