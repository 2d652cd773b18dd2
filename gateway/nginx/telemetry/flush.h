/* What is gathered is written together, soon: at once by a worker that ends. */
#ifndef GATEWAY_NGINX_TELEMETRY_FLUSH_H
#define GATEWAY_NGINX_TELEMETRY_FLUSH_H

#include "gateway/nginx/context.h"

/* Of static storage; write sends what was gathered, which may be nothing. */
struct flush {
	ngx_event_t event;
	void (*write)(void);
	ngx_msec_t period_ms; /* see tick.h */
};

void flush_later(struct flush *f);

#endif
