/* Delays writes briefly, so that they can be batched. An exiting worker writes at once. */
#ifndef GATEWAY_NGINX_TELEMETRY_FLUSH_H
#define GATEWAY_NGINX_TELEMETRY_FLUSH_H

#include "gateway/nginx/context.h"

/* This struct must have static storage. `write` sends the buffered data, of which there may be
 * none. */
struct flush {
	ngx_event_t event;
	void (*write)(void);
	ngx_msec_t period_ms; /* see tick.h */
};

void flush_later(struct flush *f);

#endif
