#include "gateway/nginx/auth/revocation_files.h"

#include <sys/stat.h>

#include "gateway/core/auth/revoked.h"
#include "gateway/nginx/auth/revocation_poll.h"
#include "lib/base/file.h"
#include "lib/base/str.h"

enum {
	LOOK_MS = 1000,
	LOOK_SOON_MS = 20, /* until the first request to the portal has ended */
};

struct list {
	const char *path;    /* NULL: not configured */
	struct arena *arena; /* of the list in use; NULL: none yet */
	struct file_version seen;
};

struct revocations {
	struct apim *apim;
	struct list user;
	struct list live;
	bool is_known; /* that request had ended before the last look */
	ngx_event_t timer;
};

static struct revocations *revocations_of(const struct apim *m)
{
	return m->features[FEATURE_REVOCATION_FILES];
}

static void list_reload(const struct revocations *v, struct list *l)
{
	struct core *core = v->apim->core;
	const struct revoked *r;
	struct arena *a;
	const char *text;
	struct err err;
	size_t n;

	if (!l->path || (!file_has_changed(l->path, &l->seen) && l->arena) || l->seen.inode == 0)
		return;
	a = arena_new();
	text = file_read(a, l->path, REVOKED_MAX_BYTES, &n, &err);
	if (!text) {
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "revoked tokens cannot be read: %s",
			err.msg);
		arena_free(a);
		return;
	}
	if (l == &v->live)
		core_set_live(core, r = revoked_read_live(a, text, n, v->apim->contract->object));
	else
		core_set_revoked(core, r = revoked_read(a, text, n));
	ngx_log_error(NGX_LOG_NOTICE, ngx_cycle->log, 0, "%uz revoked tokens and keys in \"%s\"",
		revoked_count(r), l->path);
	arena_free(l->arena);
	l->arena = a;
}

static void look(struct revocations *v)
{
	bool is_tried = revocation_poll_is_tried(v->apim);

	list_reload(v, &v->user);
	list_reload(v, &v->live);
	v->is_known = is_tried;
	ngx_add_timer(&v->timer, is_tried ? LOOK_MS : LOOK_SOON_MS);
}

static void on_timer(ngx_event_t *ev)
{
	if (!ngx_exiting)
		look(ev->data);
}

static bool takes_tokens(const struct contract *c)
{
	return c->n_issuers > 0 || c->n_schemes > 0;
}

bool revocation_files_start(struct apim *m, ngx_cycle_t *cycle)
{
	const ngx_str_t *file = &m->revoked_file;
	struct revocations *v;

	if ((file->len == 0 || !takes_tokens(m->contract)) && !revocation_poll_file(m))
		return true;
	v = ngx_pcalloc(cycle->pool, sizeof(*v));
	if (!v)
		return false;
	v->apim = m;
	if (file->len > 0)
		v->user.path = arena_dupn(m->arena, (const char *)file->data, file->len);
	v->live.path = revocation_poll_file(m);
	m->features[FEATURE_REVOCATION_FILES] = v;
	v->timer =
		(ngx_event_t){ .handler = on_timer, .data = v, .log = cycle->log, .cancelable = 1 };
	look(v);
	return true;
}

bool revocation_files_are_read(const struct apim *m)
{
	return !revocations_of(m) || revocations_of(m)->is_known;
}

void revocation_files_stop(struct apim *m)
{
	struct revocations *v = revocations_of(m);

	if (!v)
		return;
	if (v->timer.timer_set)
		ngx_del_timer(&v->timer);
	core_set_revoked(m->core, NULL);
	core_set_live(m->core, NULL);
	arena_free(v->user.arena);
	arena_free(v->live.arena);
	m->features[FEATURE_REVOCATION_FILES] = NULL;
}
