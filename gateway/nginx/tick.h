/* Periodic timers share their phase, so that an idle worker wakes once for all of them. A wake-up
 * costs more than the work of any such timer. */
#ifndef GATEWAY_NGINX_TICK_H
#define GATEWAY_NGINX_TICK_H

#include "gateway/nginx/apim.h"

enum {
	TICK_IDLE_MS = 2000,
};

/* Sets the timer to the next multiple of the period, which should divide TICK_IDLE_MS. */
void tick_schedule(ngx_event_t *timer, ngx_msec_t period_ms);

#endif
