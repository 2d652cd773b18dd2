/* Long work on the event loop, in slices. A worker grants one slice between two polls of its
 * sockets, so other requests wait for one at most. Addresses take turns. Nothing idles: alone, a
 * request gets every slice. */
#ifndef GATEWAY_NGINX_CLIENT_TIMESLICE_H
#define GATEWAY_NGINX_CLIENT_TIMESLICE_H

#include "gateway/nginx/context.h"

struct timeslice {
	/* The caller's. resume gets the ctx, and must not end a request. */
	struct ctx *ctx;
	void (*resume)(void *ctx);

	struct budget *budget;
	ngx_queue_t queue;
};

/* False: ask again after `resume`. t lives in the request's arena. */
bool timeslice_take(struct timeslice *t);
void timeslice_spend(uint64_t ns);

#endif
