#include "gateway/nginx/proxy/cache_size.h"

#include "gateway/nginx/compat.h"

enum {
	CHECK_MS = 500, /* the longest time between storing a response and the next check */
};

struct cache_size {
	struct compat_cache_manager manager;
	ngx_event_t timer;
};

static struct cache_size *cache_size_of(const struct apim *m)
{
	return m->features[FEATURE_CACHE_SIZE];
}

bool cache_size_configure(ngx_conf_t *cf, struct apim *m)
{
	struct cache_size *s = arena_alloc(m->arena, sizeof(*s));

	s->manager = compat_cache_take_manager(cf->cycle);
	m->features[FEATURE_CACHE_SIZE] = s->manager.run ? s : NULL;
	return true;
}

/* The manager evicts a limited number of files in one run, and returns when it is due again. */
static void cache_size_on_timer(ngx_event_t *timer)
{
	const struct cache_size *s = timer->data;

	ngx_add_timer(timer, s->manager.run(s->manager.cache));
}

bool cache_size_start(struct apim *m, ngx_cycle_t *cycle)
{
	struct cache_size *s = cache_size_of(m);

	if (!s)
		return true;
	compat_cache_mark_loaded(s->manager.cache);
	s->timer = (ngx_event_t){
		.handler = cache_size_on_timer, .data = s, .log = cycle->log, .cancelable = 1
	};
	return true;
}

void cache_size_check_soon(const struct apim *m)
{
	ngx_event_t *timer = &cache_size_of(m)->timer;

	if (!timer->timer_set || timer->timer.key > ngx_current_msec + CHECK_MS)
		ngx_add_timer(timer, CHECK_MS);
}
