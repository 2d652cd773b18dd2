#include "gateway/nginx/tick.h"

void tick_schedule(ngx_event_t *timer, ngx_msec_t period_ms)
{
	/* Ticks are counted from the first call, so that the pods of a node do not all wake
	 * together. */
	static ngx_msec_t first_ms;

	if (first_ms == 0)
		first_ms = ngx_current_msec;
	if (timer->timer_set) /* ngx_add_timer does not move a running timer by less than 300 ms */
		ngx_del_timer(timer);
	ngx_add_timer(timer, period_ms - (ngx_current_msec - first_ms) % period_ms);
}
