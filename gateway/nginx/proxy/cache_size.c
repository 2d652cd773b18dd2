#include "gateway/nginx/proxy/cache_size.h"

#include <glob.h>
#include <sys/file.h>

#include "gateway/nginx/compat.h"

enum {
	CHECK_MS = 500, /* the longest time between storing a response and the next check */
	MIN_FREE_BYTES = 64 * 1024 * 1024, /* room for the responses that are being stored */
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

/* The manager evicts a limited number of files in one run, and returns when it is due again. nginx
 * expects only one process to run it, so the workers lock the folder. */
static void cache_size_on_timer(ngx_event_t *timer)
{
	const struct cache_size *s = timer->data;
	const int folder = open(s->manager.folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	ngx_msec_t next_ms = CHECK_MS;

	if (folder >= 0 && flock(folder, LOCK_EX | LOCK_NB) == 0)
		next_ms = s->manager.run(s->manager.cache);
	if (folder >= 0)
		close(folder);
	ngx_add_timer(timer, next_ms);
}

/* Removes the files that a killed worker was writing. They are not in nginx's index, so nothing
 * would evict them. Only their names have a dot. */
static void orphans_remove(const char *folder)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	glob_t found;

	if (glob(arena_printf(a, "%s/*/*/*.*", folder), GLOB_NOSORT, NULL, &found) != 0)
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const int file = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC);

		if (file < 0)
			continue;
		/* The kernel grants a read lease only if no process has the file open for writing.
		 */
		if (fcntl(file, F_SETLEASE, F_RDLCK) == 0)
			unlink(found.gl_pathv[i]);
		close(file);
	}
	globfree(&found);
}

bool cache_size_start(struct apim *m, ngx_cycle_t *cycle)
{
	struct cache_size *s = cache_size_of(m);

	if (!s)
		return true;
	compat_cache_mark_loaded(s->manager.cache);
	orphans_remove(s->manager.folder);
	s->timer = (ngx_event_t){
		.handler = cache_size_on_timer, .data = s, .log = cycle->log, .cancelable = 1
	};
	return true;
}

bool cache_size_has_room(const struct apim *m)
{
	return ngx_fs_available((u_char *)cache_size_of(m)->manager.folder) > MIN_FREE_BYTES;
}

void cache_size_check_soon(const struct apim *m)
{
	ngx_event_t *timer = &cache_size_of(m)->timer;

	if (!timer->timer_set || timer->timer.key > ngx_current_msec + CHECK_MS)
		ngx_add_timer(timer, CHECK_MS);
}
