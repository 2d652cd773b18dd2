/* Runs validations (ADR 46): small ones inline on the event loop, and all others in the worker's
 * single validation thread, which serves clients in turn. */
#ifndef GATEWAY_NGINX_BODY_VALIDATION_H
#define GATEWAY_NGINX_BODY_VALIDATION_H

#include "gateway/core/validate/content.h"
#include "gateway/nginx/context.h"

struct body_block;

/* One validation. It lives in the request's arena. The caller sets the first five members, and
 * zeroes the rest. */
struct validation {
	struct ctx *ctx;
	struct body_check check;
	struct span body;
	struct body_block *block; /* holds the body; if NULL, the thread gets a copy */
	/* Called when the thread has finished, unless the request has ended in the meantime. */
	void (*resume)(void *ctx);

	struct body_result result;
	bool is_done;
	struct budget *budget;
	ngx_queue_t queue; /* its `next` is NULL unless it waits for the thread or runs there */
};

bool validation_configure(ngx_conf_t *cf, struct apim *m);

/* Starts the validation unless it has already started. Returns true once the result is
 * available. */
bool validation_run(struct validation *v);

/* Validates a body inline. Returns false if it is too large or too costly for the event loop. */
bool validation_try_in_place(
	struct arena *a, struct body_check check, struct span body, struct body_result *ret);

#endif
