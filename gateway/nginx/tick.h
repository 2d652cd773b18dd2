/* Aligns periodic timers to fire at the same moments, so that an idle worker wakes once for all of
 * them. Waking up costs more than the timers' work. */
#ifndef GATEWAY_NGINX_TICK_H
#define GATEWAY_NGINX_TICK_H

#include "gateway/nginx/apim.h"

enum {
	TICK_IDLE_MS = 2000,
};

/* Sets the timer to the next multiple of the period, which should divide TICK_IDLE_MS. */
void tick_schedule(ngx_event_t *timer, ngx_msec_t period_ms);

#endif
