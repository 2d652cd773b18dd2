/* Where a validation runs (ADR 46): a small one in place, any other in the worker's one thread. The
 * thread serves the clients in turn. */
#ifndef GATEWAY_NGINX_BODY_VALIDATION_H
#define GATEWAY_NGINX_BODY_VALIDATION_H

#include "gateway/core/validate/content.h"
#include "gateway/nginx/context.h"

struct body_block;

/* It lives in the request's arena. The caller sets the first five members, and zeroes the rest. */
struct validation {
	struct ctx *ctx;
	struct body_check check;
	struct span body;
	struct body_block *block; /* that has the body; NULL: the thread needs a copy */
	void (*resume)(
		void *ctx); /* the thread has finished; not called if the request has ended */

	struct body_result result;
	bool is_done;
	struct budget *budget;
	ngx_queue_t queue; /* its `next` is NULL unless it waits for the thread or runs there */
};

bool validation_configure(ngx_conf_t *cf, struct apim *m);

/* Starts it, once. True: the result is there. */
bool validation_run(struct validation *v);

/* False: the body is too large or costly for the event loop. */
bool validation_try_in_place(
	struct arena *a, struct body_check check, struct span body, struct body_result *ret);

#endif
