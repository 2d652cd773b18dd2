#include "gateway/nginx/auth/revocation_files.h"

#include <sys/stat.h>

#include "gateway/core/auth/live/reliance.h"
#include "gateway/core/auth/revoked.h"
#include "gateway/nginx/auth/first_list.h"
#include "gateway/nginx/auth/revocation_poll.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/map.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

#define BLOCKS_FILE "blocked-documents" /* api-svc mounts it among the credentials */

struct list {
	const char *path;    /* NULL: not configured */
	struct arena *arena; /* of the list in use; NULL: none yet */
	const struct revoked *revoked;
	struct map views; /* of the live list: a struct revoked for each API */
	const char *hash;
	struct file_version seen;
};

struct revocations {
	struct apim *apim;
	struct list user;
	struct list live;
	struct list blocks; /* applies while there is no live list */
	bool is_known;	    /* it has read a list of the portal since the gateway became ready */
};

static struct revocations *revocations_of(const struct apim *m)
{
	return m->features[FEATURE_REVOCATION_FILES];
}

/* Returns the portal's list as one API sees it. `api` may be NULL. */
static const struct revoked *live_view(struct list *l, const char *api)
{
	if (!l->arena || !api)
		return l->revoked;
	if (!map_get(&l->views, span_of(api)))
		map_set(l->arena, &l->views, span_of(api),
			revoked_for_api(l->arena, l->revoked, api));
	return map_get(&l->views, span_of(api));
}

void revocation_files_apply(const struct apim *m)
{
	struct revocations *v = revocations_of(m);

	core_set_revoked(m->core, v->user.revoked);
	core_set_live(m->core, live_view(&v->live, m->contract->object));
	if (!v->live.revoked)
		reliance_set_blocks(m->core, live_view(&v->blocks, m->contract->object));
}

void revocation_files_describe(struct arena *a, const struct apim *m, struct json *hashes)
{
	const struct list *l = &revocations_of(m)->user;

	if (l->hash)
		json_set_str(a, hashes, l->path, l->hash);
}

static void list_reload(const struct revocations *v, struct list *l)
{
	/* The poller may have added a line to the portal's list. */
	const size_t max_bytes =
		l == &v->live ? LIVE_MAX_BYTES + 2 * LIVE_HEADER_BYTES : REVOKED_MAX_BYTES;
	struct arena *a;
	const char *text;
	struct err err;
	size_t n;

	if (!l->path || (!file_has_changed(l->path, &l->seen) && l->arena) || l->seen.inode == 0)
		return;
	a = arena_new();
	text = file_read(a, l->path, max_bytes, &n, &err);
	if (!text) {
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "revoked tokens cannot be read: %s",
			err.msg);
		arena_free(a);
		return;
	}
	arena_free(l->arena);
	l->arena = a;
	l->views = (struct map){ 0 };
	if (l == &v->user)
		l->hash = arena_printf(a, "%.16s", sha256_hex(a, text, n));
	l->revoked = l == &v->user ? revoked_read(a, text, n) : revoked_read_live(a, text, n, NULL);
	for (const struct apim *m = v->apim->next; m; m = m->next) {
		revocation_files_apply(m);
		m->member->has_changes |= l == &v->user;
	}
	ngx_log_error(NGX_LOG_NOTICE, ngx_cycle->log, 0, "%uz revoked tokens and keys in \"%s\"",
		revoked_count(l->revoked), l->path);
}

void revocation_files_poll(const struct apim *m)
{
	struct revocations *v = revocations_of(m);
	const bool is_stored = first_list_progress(v->apim) == FIRST_LIST_STORED;

	list_reload(v, &v->user);
	list_reload(v, &v->live);
	if (!v->live.revoked)
		list_reload(v, &v->blocks);
	v->is_known = is_stored && v->live.revoked;
}

void revocation_files_catch_up(const struct apim *m)
{
	struct revocations *v = revocations_of(m);

	if (!v->is_known)
		list_reload(v, &v->live);
}

bool revocation_files_start(struct apim *m, ngx_cycle_t *cycle)
{
	const ngx_str_t *file = &m->revoked_file;
	struct revocations *v = ngx_pcalloc(cycle->pool, sizeof(*v));

	if (!v)
		return false;
	v->apim = m;
	if (file->len > 0)
		v->user.path = arena_dupn(m->arena, (const char *)file->data, file->len);
	v->live.path = revocation_poll_file(m);
	v->blocks.path =
		arena_printf(m->arena, "%s/" BLOCKS_FILE, apim_text(m, &m->credentials_dir, ""));
	m->features[FEATURE_REVOCATION_FILES] = v;
	if (!v->live.path) /* there is no list to wait for */
		v->live.revoked = revoked_read(m->arena, "", 0);
	revocation_files_poll(m);
	return true;
}

void revocation_files_stop(struct apim *m)
{
	struct revocations *v = revocations_of(m);

	if (!v)
		return;
	arena_free(v->user.arena);
	arena_free(v->live.arena);
	arena_free(v->blocks.arena);
	m->features[FEATURE_REVOCATION_FILES] = NULL;
}
